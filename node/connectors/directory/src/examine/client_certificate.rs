//! What the test says about the client certificate.
//!
//! A server that rejects or misses one often just closes the connection, and in TLS 1.3 only after the handshake.

use std::time::Duration;

use quorate_message::msg;
use quorate_outbound::CertificateRequest;
use tokio::time::Instant;

use super::{Outcome, Step, Walk};
use crate::{clock, failure::Failure, limits::CERTIFICATE_WARNING_S};

impl Walk<'_> {
    /// Reports the configured certificate, if there is one.
    pub(super) fn client_certificate(&mut self, request: &CertificateRequest) {
        let Some(leaf) = &self.directory.client_certificate else {
            return;
        };
        let end = jiff::Timestamp::from_second(leaf.expires_s).unwrap_or_default();
        let details = msg::client_certificate_valid_until(&leaf.subject, end.strftime("%Y-%m-%d"));
        let warning = match leaf.expires_s.saturating_sub(clock::now_s()) {
            _ if !request.was_made() => Some(msg::client_certificate_not_requested()),
            ..CERTIFICATE_WARNING_S => Some(msg::replace_client_certificate()),
            _ => None,
        };
        let (outcome, says) = match warning {
            Some(warning) => (Outcome::Warning, msg::with_advice(details, warning)),
            None => (Outcome::Passed, details),
        };
        self.note(Step::ClientCertificate, outcome, Duration::ZERO, says);
    }

    /// Passes a result on, unless a server that asked for a certificate has ended the connection. That is reported.
    pub(super) fn unless_rejected<T>(
        &mut self,
        request: &CertificateRequest,
        begun: Instant,
        done: Result<T, Failure>,
    ) -> Option<Result<T, Failure>> {
        let failure = match done {
            Err(failure @ (Failure::Tls { .. } | Failure::Closed(_))) if request.was_made() => failure,
            other => return Some(other),
        };
        let advice = match self.directory.client_certificate {
            Some(_) => msg::check_client_certificate(),
            None => msg::configure_client_certificate(),
        };
        let says = msg::with_advice(failure.message(), advice);
        self.note(Step::ClientCertificate, Outcome::Failed, begun.elapsed(), says);
        None
    }
}
