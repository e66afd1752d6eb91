//! What keeps privacyIDEA from accepting a token's code alone (`check_all` and `check_pin` in its source).

use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use crate::formats::{fields, model::ImportedToken};

/// The entries in a token's info that count its uses, each with the entry that limits them.
pub(super) const COUNTERS: [[&str; 2]; 2] = [
    ["count_auth", "count_auth_max"],
    ["count_auth_success", "count_auth_success_max"],
];

pub(super) struct TokenState {
    pub(super) is_active: bool,
    pub(super) failures: Option<u64>,
    pub(super) max_failures: Option<u64>,
    pub(super) rollout: Option<String>,
    pub(super) pin_hash: Option<Zeroizing<String>>,
}

impl TokenState {
    /// Gives the token its state and its PIN. `info` finds an entry of the token's info.
    pub(super) fn apply<'i>(
        &self,
        token: &mut ImportedToken,
        info: impl Fn(&str) -> Option<&'i str>,
        notes: &mut Vec<Message>,
    ) -> Result<(), FieldError> {
        let has_failed = self
            .failures
            .zip(self.max_failures)
            .is_some_and(|(count, max)| count >= max);
        let is_enrolled = self.rollout.as_deref().is_none_or(|state| state == "enrolled");
        token.enabled = self.is_active && !has_failed && is_enrolled;
        for [count, max] in COUNTERS {
            let number = |name| fields::optional(name, info(name), fields::number).map(Option::unwrap_or_default);
            match (number(count)?, number(max)?) {
                (_, 0) => {}
                (count, max) if count >= max => token.enabled = false,
                _ => notes.push(msg::restriction_not_imported(max)),
            }
        }
        if !token.enabled {
            notes.push(msg::token_stays_disabled());
        }
        token.pin_hash.clone_from(&self.pin_hash);
        if token.pin_hash.is_some() {
            notes.push(msg::pin_may_be_lost());
        }
        Ok(())
    }
}
