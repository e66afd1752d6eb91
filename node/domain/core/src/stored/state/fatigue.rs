//! Push fatigue: anyone who knows a password must not be able to ask its user's phones until one approves.
//!
//! Questions and denials add to the *strain* on a user. At [`limits::STRAIN_MAX`] the phones are quiet: no login asks
//! them. The strain ends [`limits::QUIET_MS`] after it last rose, and with an approval, an unlock or a new password.
//! Logins that find the phones quiet do not prolong that. Each machine has a strain of its own, and all machines
//! together have another, with a higher limit.

use crate::{
    limits,
    machine::MachineId,
    stored::{
        configured::ClientId,
        records::{PhoneAnswer, TokenKind},
        state::{SendCount, State},
    },
    values::{
        digest::digest_16,
        ids::{TokenId, UserId},
        level::Level,
    },
};

impl State {
    /// Whether no login at this client and machine may ask this user's phones.
    pub fn are_phones_quiet(&self, user: UserId, client: ClientId, machine: Option<MachineId>, now_ms: u64) -> bool {
        let mut strains = self.strains(user, client, machine, now_ms).into_iter();
        strains.any(|(_, strain, most)| strain >= most)
    }

    /// Counts the question that a token was just asked, or has just answered, if it is a phone.
    pub(crate) fn note_strain(&mut self, user: UserId, token: TokenId) {
        let counts = self.level() >= Level::SECOND && self.token(token).is_some_and(|it| it.kind == TokenKind::Push);
        let sent = self.sent_code(token).filter(|_| counts);
        let Some(question) = sent.and_then(|sent| sent.question.as_ref()) else {
            return;
        };
        let added = match question.answer {
            Some(PhoneAnswer::Reported) => limits::STRAIN_MAX,
            _ if !question.is_unbidden() => return,
            None => 1,
            Some(PhoneAnswer::Approved) => return self.forget_strain(user),
            Some(PhoneAnswer::Denied | PhoneAnswer::WrongNumber) => limits::STRAIN_OF_DENIAL,
        };
        let expires_ms = self.stamp.ms.saturating_add(limits::QUIET_MS);
        for (count, strain, _) in self.strains(user, question.client, question.machine, self.stamp.ms) {
            self.memory
                .send_counts
                .insert(count, strain.saturating_add(added), expires_ms);
        }
    }

    pub(crate) fn forget_strain(&mut self, user: UserId) {
        self.memory.send_counts.remove(&count_of(user));
        self.memory.send_counts.remove(&count_of(user).for_machines());
    }

    /// Each counter with its value and its limit. [`Self::forget_strain`] cannot find the counters of single machines,
    /// so none of them counts for more than that of all machines.
    fn strains(
        &self,
        user: UserId,
        client: ClientId,
        machine: Option<MachineId>,
        now_ms: u64,
    ) -> Vec<(SendCount, u32, u32)> {
        let of_all = self.strain(count_of(user).at(self, client), now_ms);
        let budgets = count_of(user).budgets(self, client, machine, limits::STRAIN_MAX);
        let with_value = |(count, most)| (count, self.strain(count, now_ms).min(of_all), most);
        budgets.into_iter().map(with_value).collect()
    }

    fn strain(&self, count: SendCount, now_ms: u64) -> u32 {
        let strain = self.memory.send_counts.find_at(&count, now_ms);
        strain.copied().unwrap_or(0)
    }
}

fn count_of(user: UserId) -> SendCount {
    SendCount(digest_16(b"strain on user", &[&user.0.to_be_bytes()]))
}
