//! The change to how the pages look.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    stored::{event::AdminEvent, permissions::Permission, records::Appearance, state::State},
    values::{ids::Revision, level::Level, outcome::Refusal},
};

/// Replaces the appearance.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetAppearance {
    /// The new one, with the revision of the one that it replaces.
    #[n(0)]
    pub appearance: Appearance,
}

impl Decide for SetAppearance {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetAppearance, Permission::ManagePolicy)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.appearance().revision, Some(self.appearance.revision))?;
        self.appearance.check().refuse()?;
        let mut appearance = self.appearance.clone();
        appearance.revision = revision;
        let event = AdminEvent::AppearanceSet(appearance.into());
        Ok(Effect::admin(Object::Appearance, "appearance", event))
    }

    fn required_level(&self) -> Level {
        match self.appearance.helpdesk {
            Some(_) => Level::THIRD,
            None => Level::SECOND,
        }
    }
}
