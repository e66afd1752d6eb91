//! What only directories have: a change that forgets remembered passwords, and an encoding of their own. In the log,
//! their settings follow the ID without an array around them.

use minicbor::{Decode, Decoder, Encode, Encoder, decode, encode};

use crate::{
    audit::ChangeKind,
    change::{
        Configure, Create, Decide, Effect, Terms,
        configured::{revised, saved},
    },
    stored::{
        configured::{DirectoryId, DirectorySettings, PasswordMemory},
        permissions::Permission,
        state::State,
    },
    values::{codec, ids::Revision, outcome::Refusal},
};

/// Forgets all remembered passwords of the directory's users.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ForgetPasswords {
    #[n(0)]
    pub directory: DirectoryId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl Decide for ForgetPasswords {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ForgetPasswords, Permission::ManageDirectories)
    }

    /// The new revision refuses passwords that were judged before this change and would be stored after it.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut directory = revised(self.directory, self.expected, state, revision)?;
        directory.settings.memory.forgotten_ms = state.stamp().ms;
        Ok(saved(directory))
    }
}

/// Where the settings have the domain and the memory of passwords.
const DOMAIN: usize = 1;
const MEMORY: usize = 4;

/// Encodes the creation of a directory: the ID and the settings in one array, of the memory only the hours.
pub(super) fn encode_created<Ctx, W: encode::Write>(
    create: &Create<DirectoryId, DirectorySettings>,
    encoder: &mut Encoder<W>,
    _: &mut Ctx,
) -> Result<(), encode::Error<W::Error>> {
    let (id, settings) = (codec::to_bytes(&create.id), codec::to_bytes(&create.settings));
    let hours = codec::to_bytes(&create.settings.memory.hours);
    let mut items = codec::items(&settings).map_err(encode::Error::message)?;
    items[MEMORY] = &hours;
    items.insert(0, &id);
    codec::write_items(encoder, &items)
}

pub(super) fn decode_created<Ctx>(
    decoder: &mut Decoder<'_>,
    _: &mut Ctx,
) -> Result<Create<DirectoryId, DirectorySettings>, decode::Error> {
    let mut items = codec::read_items(decoder)?;
    Ok(Create {
        id: codec::take(&mut items, 0)?,
        settings: decode_settings(items)?,
    })
}

/// Encodes new settings of a directory in the same way, without the domain.
pub(super) fn encode_configured<Ctx, W: encode::Write>(
    configure: &Configure<DirectoryId, DirectorySettings>,
    encoder: &mut Encoder<W>,
    _: &mut Ctx,
) -> Result<(), encode::Error<W::Error>> {
    let (id, expected) = (codec::to_bytes(&configure.id), codec::to_bytes(&configure.expected));
    let settings = codec::to_bytes(&configure.settings);
    let hours = codec::to_bytes(&configure.settings.memory.hours);
    let mut items = codec::items(&settings).map_err(encode::Error::message)?;
    items[MEMORY] = &hours;
    items.remove(DOMAIN);
    items.splice(0..0, [&id[..], &expected[..]]);
    codec::write_items(encoder, &items)
}

pub(super) fn decode_configured<Ctx>(
    decoder: &mut Decoder<'_>,
    _: &mut Ctx,
) -> Result<Configure<DirectoryId, DirectorySettings>, decode::Error> {
    let mut items = codec::read_items(decoder)?;
    let (id, expected) = (codec::take(&mut items, 0)?, codec::take(&mut items, 0)?);
    let no_domain = codec::to_bytes(&"");
    codec::put(&mut items, DOMAIN, &no_domain)?;
    Ok(Configure {
        id,
        expected,
        settings: decode_settings(items)?,
    })
}

fn decode_settings(mut items: Vec<&[u8]>) -> Result<DirectorySettings, decode::Error> {
    let hours = codec::take(&mut items, MEMORY)?;
    let memory = codec::to_bytes(&PasswordMemory { hours, forgotten_ms: 0 });
    let mut items = items;
    codec::put(&mut items, MEMORY, &memory)?;
    codec::from_items(&items)
}
