//! Passwords that Quorate has set in a directory that still accepts the previous one.

use crate::{command::RecentPassword, limits, stored::state::State, values::ids::UserId};

impl State {
    /// The password that Quorate has set for this user, for as long as the directory may accept the previous one.
    pub fn recent_password(&self, user: UserId, now_ms: u64) -> Option<&RecentPassword> {
        self.memory.recent_passwords.find_at(&user, now_ms)
    }

    pub(crate) fn keep_recent_password(&mut self, user: UserId, value: RecentPassword) {
        let expires_ms = self.stamp.ms.saturating_add(limits::PREVIOUS_PASSWORD_MS);
        self.memory.recent_passwords.insert(user, value, expires_ms);
    }
}
