//! PINs: digits known only to the user, typed in front of every code if the policy requires it.

use std::sync::Arc;

use quorate_core::change::SetPin;
use quorate_core::method::{self, Code, SALT_BYTES};
use quorate_core::{Actor, Change, Pin, Revision, User, UserId, limits as core_limits};
use quorate_message::msg;
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::Users;
use crate::administer::AdminError;

impl Users {
    /// Sets or removes a user's PIN. Challenges whose code was proven with the old PIN end.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] unless it has 4 to 12 digits and is not easy to guess.
    pub async fn set_pin(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        pin: Option<Zeroizing<String>>,
    ) -> Result<Arc<User>, AdminError> {
        let pin = pin.map(|typed| self.sealed_pin(user, &typed)).transpose()?;
        let change = Change::SetPin(SetPin { user, expected, pin });
        self.change_one_user(actor, user, change).await
    }

    fn sealed_pin(&self, user: UserId, typed: &str) -> Result<Pin, AdminError> {
        let bounds = core_limits::PIN_DIGITS;
        let typed = Code::read(typed.as_bytes());
        let digits = u8::try_from(typed.len()).ok().filter(|digits| bounds.contains(digits));
        let digits = digits.filter(|_| typed.iter().all(u8::is_ascii_digit));
        let Some(digits) = digits else {
            let hint = msg::use_range_digits(bounds.start(), bounds.end());
            return Err(AdminError::field("pin", msg::has_invalid_format(), hint));
        };
        if is_guessed_first(&typed) {
            let hint = msg::avoid_sequences();
            return Err(AdminError::field("pin", msg::is_too_easy_to_guess(), hint));
        }
        let salt: [u8; SALT_BYTES] = self.submitter.random();
        let verifier = Zeroizing::new(method::verifiers(salt, [&*typed]));
        Ok(Pin {
            verifier: self.submitter.seal(Field::UserPin, user.0, &verifier),
            digits,
        })
    }
}

/// 1111, 1234, 4321, 2468: the difference between neighbouring digits is always the same.
fn is_guessed_first(digits: &[u8]) -> bool {
    let steps: Vec<u8> = digits.windows(2).map(|pair| pair[1].wrapping_sub(pair[0])).collect();
    steps.windows(2).all(|pair| pair[0] == pair[1])
}

#[cfg(test)]
mod tests {
    use super::is_guessed_first;

    #[test]
    fn digit_sequences_are_easy_to_guess() {
        for easy in ["0000", "1234", "987654", "2468"] {
            assert!(is_guessed_first(easy.as_bytes()), "{easy}");
        }
        for good in ["4711", "1235", "0001", "80915"] {
            assert!(!is_guessed_first(good.as_bytes()), "{good}");
        }
    }
}
