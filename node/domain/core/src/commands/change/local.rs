//! What administrators record about a user in addition to what a directory says.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        user::{revised_user, saved},
    },
    limits, names,
    stored::{
        permissions::Permission,
        records::{Group, Local},
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Sets the user's local groups, enrolment deadline and language. Users of a directory have these too.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetLocal {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The complete new record.
    #[n(2)]
    pub local: Local,
}

impl Decide for SetLocal {
    fn required_level(&self) -> Level {
        if self.local.enrol_by_extends {
            return LevelRule::Rollouts.level();
        }
        if self.local.attributes.is_some() {
            return Level::THIRD;
        }
        let level = self.local.manager.map_or(Level::FIRST, |_| Level::SECOND);
        level.max(Group::required_level(&self.local.groups))
    }

    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetLocal, Permission::ManageUsers).of(self.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        let groups = &self.local.groups;
        let sorted = groups.is_sorted_by(|former, next| former < next);
        let bounded = groups.len() <= limits::GROUPS_PER_USER && groups.iter().all(|group| names::is_name(group));
        require(sorted && bounded, Field::Groups)?;
        let language = &self.local.language;
        require(language.is_empty() || names::is_language(language), Field::Language)?;
        self.local.attributes.iter().try_for_each(|all| all.check().refuse())?;
        user.local = (self.local != Local::default()).then(|| Box::new(self.local.clone()));
        Ok(saved(user))
    }
}
