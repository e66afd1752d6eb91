//! Logins that wait for a new password in their user's directory.

use crate::{
    limits,
    stored::{
        configured::ClientId,
        records::{Evaluation, RenewingLogin},
        state::State,
    },
    values::ids::UserId,
};

impl State {
    /// The user's last such login through this client, unless it has expired or a disable or a lock has ended it.
    pub(crate) fn renewing_login(&self, user: UserId, client: ClientId, now_ms: u64) -> Option<&RenewingLogin> {
        let login = self.memory.renewing.find_at(&(user, client), now_ms)?;
        (self.epochs(client, user) == Some(login.epochs)).then_some(login)
    }

    /// The login whose factors this very request has proven before, while it has no verdict.
    pub(crate) fn renewing_since(&self, judged: &Evaluation, now_ms: u64) -> Option<&RenewingLogin> {
        let login = self.renewing_login(judged.user?.0, judged.client, now_ms)?;
        let resent_until_ms = login
            .admitted_ms
            .saturating_add(self.client(judged.client)?.same_login_ms());
        let is_resent = now_ms < resent_until_ms && login.resent.is_some() && login.resent == self.resent_as(judged);
        let is_same = login.request == judged.fingerprint || is_resent;
        (is_same && !self.is_spent(login.conversation())).then_some(login)
    }

    /// Stores the login, and spends the conversation that has proven its factors.
    pub(crate) fn begin_renewal(&mut self, judged: &Evaluation, mut login: RenewingLogin) {
        self.spend_without_verdict(judged, login.user);
        // An enrolment in the same entry may have changed them.
        login.epochs = self.epochs(judged.client, login.user).unwrap_or(login.epochs);
        // It must not outlive the memory of its own verdict.
        let expires_ms = login.admitted_ms.saturating_add(limits::CONVERSATION_MEMORY_MS);
        self.memory
            .renewing
            .insert((login.user, judged.client), login, expires_ms);
    }
}
