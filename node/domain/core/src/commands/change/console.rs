//! The change to the console's settings.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    stored::{event::AdminEvent, permissions::Permission, records::ConsoleSettings, state::State},
    values::{ids::Revision, level::Level, outcome::Refusal},
};

/// Replaces the settings of the console.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetConsole {
    /// The expected revision; none accepts any.
    #[n(0)]
    pub expected: Option<Revision>,
    /// The new settings; their revision is ignored.
    #[n(1)]
    pub settings: ConsoleSettings,
}

impl Decide for SetConsole {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetConsole, Permission::ManagePolicy)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.console().revision, self.expected)?;
        self.settings.check(state).refuse()?;
        let mut settings = self.settings.clone();
        settings.revision = revision;
        let event = AdminEvent::ConsoleSet(settings);
        Ok(Effect::admin(Object::Policy, "console", event))
    }

    fn required_level(&self) -> Level {
        Level::SECOND
    }
}
