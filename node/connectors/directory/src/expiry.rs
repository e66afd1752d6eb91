//! When a controller's TLS certificate expires.

use quorate_message::{Message, msg};

use crate::{clock, limits::CERTIFICATE_WARNING_S};

/// The end of a certificate's validity, in seconds since 1970.
#[derive(Debug, Clone, Copy)]
pub struct CertificateExpiry(pub(crate) i64);

impl CertificateExpiry {
    /// In ms since 1970.
    #[must_use]
    pub fn at_ms(self) -> u64 {
        u64::try_from(self.0).unwrap_or(0).saturating_mul(1_000)
    }

    /// Whether it is time to replace the certificate.
    #[must_use]
    pub fn is_near(self) -> bool {
        self.0.saturating_sub(clock::now_s()) < CERTIFICATE_WARNING_S
    }

    /// The date, with advice if it is near.
    #[must_use]
    pub fn message(self, controller: &str) -> Message {
        let end = jiff::Timestamp::from_second(self.0).unwrap_or(jiff::Timestamp::MAX);
        let date = msg::controller_certificate_expires(controller, end.strftime("%Y-%m-%d"));
        match self.is_near() {
            true => msg::with_advice(date, msg::replace_client_certificate()),
            false => date,
        }
    }
}
