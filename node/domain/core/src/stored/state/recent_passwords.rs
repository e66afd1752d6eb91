//! Passwords that Quorate has set in a directory that still accepts the previous one.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::state::State,
    values::ids::{Sealed, UserId},
};

/// A password that Quorate has recently set in a directory.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecentPassword {
    /// The sealed verifier.
    #[n(0)]
    pub verifier: Sealed,
    /// When it was set, in ms since 1970 by the directory's clock. If the directory reports a later time, the password
    /// has been changed again there, and this verifier no longer applies.
    #[n(1)]
    pub set_ms: u64,
}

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
