//! Which record of the audit log has locked its user.

use crate::{
    audit::{AuditRecord, Entry},
    stored::{
        records::{PhoneAnswer, Policy, User},
        state::State,
    },
    values::outcome::Verdict,
};

impl Policy {
    /// When a lock that starts now ends.
    pub(crate) fn lock_end_ms(&self, now_ms: u64) -> u64 {
        now_ms.saturating_add(self.lock_ms)
    }
}

impl State {
    /// The user whose present lock has started with this wrong code or denial.
    pub fn locked_by(&self, record: &AuditRecord) -> Option<&User> {
        let (user, client, application) = match &record.entry {
            Entry::Login(login) if matches!(login.verdict, Verdict::Reject(reason) if reason.is_wrong_code()) => {
                (login.user?, login.client, login.application)
            }
            Entry::PhoneAnswered(phone) if phone.answer != PhoneAnswer::Approved => {
                let question = self.sent_code(phone.token)?.question.as_ref()?;
                (phone.user, phone.client, question.application)
            }
            _ => return None,
        };
        let (user, at_ms) = (self.user(user)?, record.at_ms);
        let end_ms = self.policy_in(client, application, user).lock_end_ms(at_ms);
        let mut ends = user.lock_ends_ms(at_ms);
        ends.any(|it| it == end_ms).then_some(user)
    }
}
