//! Groups that a user has left, and that may still restrict the user (ADR 80). They never grant anything.

use minicbor::{Decode, Encode};

use crate::stored::{
    configured::{Application, ApplicationId},
    records::{Group, User, Wave},
};

#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Departures {
    /// Memberships that the user's directory has stopped showing, each with the time in ms since 1970. They count only
    /// if that has emptied the group.
    #[n(0)]
    pub groups: Vec<(Group, u64)>,
    /// The waves that the user has left after their deadline, without a token, by the names of their groups.
    #[n(1)]
    pub waves: Vec<(ApplicationId, Box<str>)>,
}

impl Group {
    /// Whether this group, as a rule or a wave names it, has lost all its members, and the user was among the last.
    pub fn has_lost(&self, user: &User) -> bool {
        let mut left = user.departures.iter().flat_map(|it| &it.groups);
        left.any(|departure| self.is_emptied_by(user, departure))
    }

    pub(crate) fn is_emptied_by(&self, user: &User, (group, left_ms): &(Group, u64)) -> bool {
        let Some(directory) = user.origin.as_ref().map(|it| it.directory) else {
            return false;
        };
        let Some(emptied_since_ms) = self.name().binding(directory).and_then(|it| it.emptied_since_ms) else {
            return false;
        };
        emptied_since_ms <= *left_ms && self.may_mean(group, Some(directory))
    }
}

impl User {
    /// Whether the user has left this wave after its deadline.
    pub(crate) fn has_missed(&self, application: &Application, wave: &Wave) -> bool {
        let mut missed = self.departures.iter().flat_map(|it| &it.waves);
        missed.any(|(id, name)| *id == application.id && name.eq_ignore_ascii_case(&wave.group))
    }

    pub(crate) fn edit_departures(&mut self, edit: impl FnOnce(&mut Departures)) {
        let mut departures = self.departures.clone().unwrap_or_default();
        edit(&mut departures);
        self.departures = (*departures != Departures::default()).then_some(departures);
        self.rare.shrink();
    }
}
