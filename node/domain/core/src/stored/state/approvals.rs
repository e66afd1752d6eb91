//! Logins that wait for approval, by their users and by their approvers.

use crate::{
    limits,
    method::has_suspension,
    stored::{
        configured::ClientId,
        records::{Evaluation, WaitingLogin},
        state::{Memory, RememberedVerdict, SendCount, State, memory::Spent},
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, UserId},
        level::Level,
        outcome::{Reason, Verdict},
    },
};

impl State {
    /// The user's last login through this client that needed approval, while it is remembered.
    pub fn waiting_login(&self, user: UserId, client: ClientId) -> Option<&WaitingLogin> {
        self.memory.waiting.find(&(user, client))
    }

    /// The user's last logins that needed approval, one for each client.
    pub(crate) fn waiting_logins_of(&self, user: UserId) -> impl Iterator<Item = &WaitingLogin> {
        let all = (user, ClientId(0))..=(user, ClientId(u64::MAX));
        self.memory.waiting.rows().range(all).map(|(_, row)| &row.value)
    }

    /// The logins that this user was asked to approve, open or not.
    pub fn logins_put_to(&self, approver: UserId) -> impl Iterator<Item = &WaitingLogin> {
        let all = (approver, UserId(0), ClientId(0))..=(approver, UserId(u64::MAX), ClientId(u64::MAX));
        let keys = self.memory.approvers.rows().range(all);
        keys.filter_map(|((_, user, client), ..)| self.waiting_login(*user, *client))
            .filter(move |waiting| waiting.approver(approver).is_some())
    }

    /// The waiting login whose factors this very request has proven before.
    pub(crate) fn waiting_since(&self, judged: &Evaluation, now_ms: u64) -> Option<&WaitingLogin> {
        let waiting = self.waiting_login(judged.user?.0, judged.client)?;
        let client = self.client(judged.client)?;
        // After the verdict it is a new login, unless the device may have missed the accept of this request.
        let may_be_missed = |accepted| {
            let is_outdated =
                client.ldap.is_some() && self.level >= Level::FOURTH && !self.has_same_terms(waiting, judged);
            accepted && !client.has_prompts(judged.facts.network.as_deref()) && !is_outdated
        };
        let is_same = |resent| waiting.proven.resent == Some(resent);
        let is_resent = waiting.accepted.is_none_or(may_be_missed)
            && now_ms < waiting.question.asked_ms.saturating_add(client.same_login_ms())
            && self.resent_as(judged).is_some_and(is_same);
        (waiting.proven.request == judged.fingerprint || is_resent).then_some(waiting)
    }

    /// Whether the application and the user's tokens are as they were when approval was asked for. An application may
    /// repeat a bind for minutes, so this is required of an approved one as of any other.
    fn has_same_terms(&self, waiting: &WaitingLogin, judged: &Evaluation) -> bool {
        judged.application == waiting.question.application
            && waiting.terms(self).is_some()
            && !has_suspension(self.tokens_of(waiting.user), self.stamp.ms)
    }

    /// What stays the same if a device signs this request again. API clients name their repetitions.
    pub(crate) fn resent_as(&self, judged: &Evaluation) -> Option<Fingerprint> {
        let client = self
            .client(judged.client)
            .filter(|client| self.kind_of(client).signs_repetitions())?;
        Some(Fingerprint(match judged.conversation.zip(judged.proof) {
            Some((conversation, proof)) if client.has_prompts(judged.facts.network.as_deref()) => {
                digest_16(b"resent", &[&conversation.0, &proof.0])
            }
            // A login that has waited for a phone has its digest there.
            Some((_, proof)) => proof.0,
            None => judged.login?.0,
        }))
    }

    /// The counters of messages that a request for approval adds to, each with its limit.
    pub(crate) fn approval_budgets(&self, judged: &Evaluation, user: UserId, now_ms: u64) -> Vec<(SendCount, u32)> {
        let (machine, most) = (self.machine_of_login(judged), self.policy().sends_per_user);
        SendCount::of_user(user, now_ms).budgets(self, judged.client, machine, most)
    }

    /// Spends the conversation of a login that now waits, and counts it as a message of its user.
    pub(crate) fn hold_back(&mut self, judged: &Evaluation, user: UserId) {
        let now_ms = self.stamp.ms;
        for (count, _) in self.approval_budgets(judged, user, now_ms) {
            self.memory.count(&[count], now_ms);
        }
        self.spend_without_verdict(judged, user);
    }

    /// Spends the conversation of a login that continues in another one.
    pub(super) fn spend_without_verdict(&mut self, judged: &Evaluation, user: UserId) {
        let now_ms = self.stamp.ms;
        let Some((conversation, proof)) = judged.conversation.zip(judged.proof) else {
            return;
        };
        let remembered = RememberedVerdict {
            earns_offline: false,
            verdict: Verdict::Reject(Reason::ConversationSpent),
            client: judged.client,
            user,
            epochs: 0,
            password: 0,
        };
        self.memory.spend(conversation, Spent { proof, remembered }, now_ms);
    }
}

impl Memory {
    pub fn put_waiting(&mut self, value: WaitingLogin) {
        let (user, client) = (value.user, value.question.client);
        let expires_ms = value.expires_ms.saturating_add(limits::CONVERSATION_MEMORY_MS);
        for approver in &value.approvers {
            self.approvers.insert((approver.user, user, client), (), expires_ms);
        }
        self.waiting.insert((user, client), value, expires_ms);
    }
}
