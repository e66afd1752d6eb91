//! Accepting what a configured name matches now, after its directory has changed.
//!
//! This changes what an object means, so it needs the same authority as any other change to that object.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms},
    stored::{
        configured::{ConfiguredKind, ConfiguredRecord, Settings},
        event::Event,
        permissions::Permission,
        records::{Binding, Role},
        references,
        state::State,
    },
    values::{
        ids::{Fingerprint, Revision},
        level::{Level, LevelRule},
        outcome::Refusal,
    },
};

/// Binds a name to the entries that have it now, and forgets the others.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ConfirmReference {
    #[n(0)]
    pub object: Object,
    /// See [`references::Finding::digest`].
    #[n(1)]
    pub finding: Fingerprint,
}

impl Decide for ConfirmReference {
    fn required_level(&self) -> Level {
        LevelRule::BoundNames.level()
    }

    /// A directory's bases and filters decide who its users and staff are.
    fn terms(&self, _: &State) -> Terms {
        let permission = self
            .object
            .configured()
            .map_or(Permission::ManagePolicy, ConfiguredKind::permission);
        let role = matches!(self.object, Object::Directory(_)).then_some(Role::SuperAdmin);
        Terms::new(ChangeKind::ConfirmReference, permission).with_role(role)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut record = ConfiguredRecord::find(self.object, state).ok_or(Refusal::NotFound)?;
        let mut all = references::findings(state).into_iter();
        let finding = all.find(|it| it.object == self.object && it.can_be_confirmed() && it.digest() == self.finding);
        let finding = finding.ok_or(Refusal::Conflict)?;
        let mut binding = finding.binding.confirmed();
        // A group that is gone has no successor to confirm, but its last members can be released.
        if binding.is_none() && finding.binding.emptied_since_ms.is_some() {
            binding = Some(Binding {
                emptied_since_ms: None,
                ..finding.binding.clone()
            });
        }
        let binding = binding.ok_or(Refusal::Conflict)?;
        record.with_name(finding.kind, finding.name, |it| {
            it.set_binding(binding.directory, Some(binding.clone()))
        });
        if let ConfiguredRecord::RoleMapping(mapping) = &record {
            mapping.settings.check(state).refuse()?;
        }
        let name = record.as_any().object_name().to_owned();
        Ok(Effect::new(
            self.object,
            name,
            vec![Event::Saved(record.revised(revision))],
        ))
    }
}
