//! The stored form of a configured object.

use std::{fmt::Debug, ops::Deref};

use minicbor::{Decode, Decoder, Encode, Encoder, decode, encode};

use crate::{
    stored::{permissions::Permission, proxy::HttpProxy, state::State, violation::Violations},
    values::{codec, ids::Revision, level::Level},
};

/// An object that administrators configure: what they chose, and what the cluster keeps beside it. The settings read
/// like fields of the object: `client.name`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record<Id, S> {
    /// Opaque; never reused.
    pub id: Id,
    /// What an administrator can choose.
    pub settings: S,
    /// Whether it is in use. Its kind says what becomes of logins that need a disabled one.
    pub enabled: bool,
    /// Set by every administrative change.
    pub revision: Revision,
    /// Counts disables, if the kind has a place for it ([`Places::epoch`]), else 0. What was remembered under an
    /// earlier epoch is void.
    pub epoch: u32,
}

/// What administrators choose about one kind of object. A new setting is one more field, with the next free number, and
/// a line of `check` if it has bounds.
pub trait Settings: Clone + Debug + PartialEq + Send + Sync + 'static + Encode<()> + for<'b> Decode<'b, ()> {
    /// What messages call an object of this kind, such as "reset profile".
    const WHAT: &'static str;
    /// The permission that every change to such an object needs.
    const PERMISSION: Permission;
    /// Where a stored record has the fields that are not settings. New kinds have them before all settings.
    const PLACES: Places = Places::new(1, 2, None);

    /// The name of the object; unique among its kind.
    fn name(&self) -> &str;

    /// The proxy for the object's requests. Its level, key rotation and export follow from this.
    fn proxy(&self) -> Option<&HttpProxy> {
        None
    }

    /// The same proxy, for key rotation.
    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        None
    }

    /// The lowest level that knows these values: what a later release has added needs its level.
    fn required_level(&self) -> Level {
        Level::FIRST
    }

    /// Every rule that the settings break in this state.
    fn check(&self, state: &State) -> Violations;
}

/// Where a stored record has the fields that are not settings: in the middle, because settings were added later. The ID
/// comes first, and the settings take the other places in their order, so a new one always comes last.
#[derive(Debug, Clone, Copy)]
pub struct Places {
    /// The place of [`Record::enabled`].
    pub enabled: usize,
    /// The place of [`Record::revision`], behind `enabled`.
    pub revision: usize,
    /// The place of [`Record::epoch`], behind `revision`.
    pub epoch: Option<usize>,
}

impl Places {
    pub(crate) const fn new(enabled: usize, revision: usize, epoch: Option<usize>) -> Self {
        Places {
            enabled,
            revision,
            epoch,
        }
    }
}

impl<Id, S> Record<Id, S> {
    /// A new object, enabled.
    pub(crate) fn new(id: Id, settings: S, revision: Revision) -> Self {
        Record {
            id,
            settings,
            enabled: true,
            revision,
            epoch: 0,
        }
    }
}

impl<Id, S> Deref for Record<Id, S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.settings
    }
}

impl<Ctx, Id: Encode<()>, S: Settings> Encode<Ctx> for Record<Id, S> {
    fn encode<W: encode::Write>(&self, encoder: &mut Encoder<W>, _: &mut Ctx) -> Result<(), encode::Error<W::Error>> {
        let (id, settings) = (codec::to_bytes(&self.id), codec::to_bytes(&self.settings));
        let (enabled, revision) = (codec::to_bytes(&self.enabled), codec::to_bytes(&self.revision));
        let epoch = codec::to_bytes(&self.epoch);
        let mut items = codec::items(&settings).map_err(encode::Error::message)?;
        items.insert(0, &id);
        items.insert(S::PLACES.enabled, &enabled);
        items.insert(S::PLACES.revision, &revision);
        if let Some(place) = S::PLACES.epoch {
            items.insert(place, &epoch);
        }
        codec::write_items(encoder, &items)
    }
}

impl<'b, Ctx, Id, S> Decode<'b, Ctx> for Record<Id, S>
where
    Id: for<'a> Decode<'a, ()>,
    S: Settings,
{
    fn decode(decoder: &mut Decoder<'b>, _: &mut Ctx) -> Result<Self, decode::Error> {
        let mut items = codec::read_items(decoder)?;
        // From behind, so that the others keep their places.
        let epoch = S::PLACES.epoch.map(|place| codec::take(&mut items, place));
        Ok(Record {
            epoch: epoch.transpose()?.unwrap_or(0),
            revision: codec::take(&mut items, S::PLACES.revision)?,
            enabled: codec::take(&mut items, S::PLACES.enabled)?,
            id: codec::take(&mut items, 0)?,
            settings: codec::from_items(&items)?,
        })
    }
}
