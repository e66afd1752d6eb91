//! Wrong codes that a device has saved and keeps sending. Only the first one counts towards a lock.
//!
//! A remembered code is rejected even if it has become right. Otherwise, sending it in every timestep would be a series
//! of guesses that are never counted.

use crate::{limits, stored::state::State, values::ids::LoginDigest};

impl State {
    /// Whether the wrong code with this keyed digest has been counted.
    pub fn knows_wrong_code(&self, code: LoginDigest) -> bool {
        self.memory.wrong_codes.find_at(&code, self.expiry_time_ms()).is_some()
    }

    pub(crate) fn remember_wrong_code(&mut self, code: LoginDigest) {
        let expires_ms = self.stamp.ms.saturating_add(limits::WRONG_CODE_MS);
        self.memory.wrong_codes.insert(code, (), expires_ms);
        self.memory.wrong_codes.evict_above(limits::WRONG_CODES);
    }
}
