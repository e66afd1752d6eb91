//! What bars a login, whatever the user proves.

use crate::{
    command::Failure,
    login::{Proven, attempt::Attempt},
    plan::Refused,
    stored::records::User,
    values::level::Level,
};

impl Attempt {
    /// Why the user cannot log in now, whatever is proven; none for an unknown user. `decide` checks this too. Here it
    /// avoids a challenge that could only end in a reject.
    pub fn barred(&self) -> Option<Failure> {
        let user = self.user()?;
        if !self.client.enabled {
            Some(Failure::ClientDisabled)
        } else if !self.plan.application().enabled {
            Some(Failure::ApplicationDisabled)
        } else if self.account_bar.is_some() {
            self.account_bar
        } else if self.lacks_directory(user) {
            Some(Failure::DisabledInDirectory)
        } else if let Some(refused) = self.plan.refused() {
            Some(refused.failure())
        } else if self.plan.is_locked(user, self.now_ms) {
            Some(Failure::Locked)
        } else if self.password_delayed {
            Some(Failure::PasswordDelayed)
        } else {
            self.isolation_bars
        }
    }

    /// As [`Attempt::barred`], for a login that asks for its next factor after these proofs.
    pub fn barred_after(&self, proofs: &[Proven]) -> Option<Failure> {
        let (failure, user) = (self.barred()?, self.user()?);
        let may_defer = proofs.is_empty() && self.previous_proofs().is_empty() && self.level >= Level::FOURTH;
        let is_deferred = may_defer && self.plan.defers(failure.reason(), &self.client, user, self.now_ms);
        (!is_deferred).then_some(failure)
    }

    /// Whether the user's phone may be asked about this login.
    pub fn may_ask_phone(&self) -> bool {
        let user = self.user();
        user.is_some_and(|user| self.plan.may_ask_phone(&self.client, user, &self.policy))
    }

    fn lacks_directory(&self, user: &User) -> bool {
        user.origin.is_some() && self.directory.is_none() && self.plan.needs_directory(self.method)
    }

    /// Whether the user's directory bars the user, or cannot be asked.
    pub fn is_barred_by_directory(&self) -> bool {
        self.user()
            .is_some_and(|it| !it.is_active() || self.lacks_directory(it))
    }

    /// Whether the user's network is blocked, for every user. Then nothing is checked, and no directory is asked.
    pub fn is_blocked(&self) -> bool {
        self.plan.refused() == Some(Refused::NetworkBlocked)
    }

    /// Whether the login relies on a single sign-on session that no longer counts. Its input was then meant for another
    /// factor than the one that is due, and must not be counted as wrong.
    pub fn has_lost_sso(&self) -> bool {
        self.plan.sso().is_none() && self.request.browser.is_some_and(|browser| browser.sso.is_some())
    }
}
