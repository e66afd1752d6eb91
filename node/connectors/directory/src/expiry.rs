//! When a controller's TLS certificate expires.

use quorate_message::{Message, msg};
use quorate_outbound::Leaf;

use crate::{clock, limits::CERTIFICATE_WARNING_S};

/// The end of a certificate's validity.
#[derive(Debug, Clone, Copy)]
pub struct CertificateExpiry {
    at_s: i64,
    lifetime_s: i64,
}

impl CertificateExpiry {
    pub(crate) fn of(leaf: &Leaf) -> Self {
        Self {
            at_s: leaf.expires_s,
            lifetime_s: leaf.expires_s.saturating_sub(leaf.valid_from_s),
        }
    }

    /// When a short-lived certificate should have been renewed, in ms since 1970. Tools do that after two thirds of its
    /// life, so it is always close to its end.
    #[must_use]
    pub fn overdue_ms(self) -> Option<u64> {
        let margin_s = self.lifetime_s.max(0) / 4;
        (margin_s < CERTIFICATE_WARNING_S).then(|| self.at_ms().saturating_sub(margin_s.cast_unsigned() * 1_000))
    }

    /// In ms since 1970.
    #[must_use]
    pub fn at_ms(self) -> u64 {
        u64::try_from(self.at_s).unwrap_or(0).saturating_mul(1_000)
    }

    /// Whether it is time to replace the certificate.
    #[must_use]
    pub fn is_near(self) -> bool {
        self.at_s.saturating_sub(clock::now_s()) < CERTIFICATE_WARNING_S.min(self.lifetime_s / 4)
    }

    /// The date, with advice if it is near.
    #[must_use]
    pub fn message(self, controller: &str) -> Message {
        let end = jiff::Timestamp::from_second(self.at_s).unwrap_or(jiff::Timestamp::MAX);
        let date = msg::controller_certificate_expires(controller, end.strftime("%Y-%m-%d"));
        match self.is_near() {
            true => msg::with_advice(date, msg::replace_client_certificate()),
            false => date,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_lived_certificate_is_near_its_end_only_in_its_last_quarter() {
        let is_near = |left_days: i64, lifetime_days: i64| {
            let (at_s, lifetime_s) = (clock::now_s() + left_days * 86_400, lifetime_days * 86_400);
            CertificateExpiry { at_s, lifetime_s }.is_near()
        };
        assert_eq!(
            [is_near(7, 8), is_near(1, 8), is_near(29, 365), is_near(31, 365)],
            [false, true, true, false]
        );
    }
}
