//! The test of an email server's form, and what it offers when it fails.

use quorate_api::Gateway;

use crate::objects::draft::{ConnectionTest, Failure, Remedy};
use crate::prelude::*;

const SMTP: u16 = 25;
const SUBMISSION: u16 = 587;
const SUBMISSION_TLS: u16 = 465;

pub(super) const TEST: ConnectionTest<Gateway> = ConnectionTest {
    of_new: TEST_NEW_GATEWAY,
    of_change: TEST_GATEWAY_CHANGE,
    covers: "/settings/kind/smtp",
    remedy,
};

fn remedy(typed: &Values, failure: &Failure<'_>) -> Option<Remedy> {
    let field = |name| format!("settings.kind.smtp.{name}");
    match failure.pin(typed, &field("pins")).filter(|_| failure.step == "tls") {
        Some(pin) => Some(pin.set(&field("trust.ca_pem"), "").set(&field("trust.ca_file"), "")),
        None => reconnect(typed, failure),
    }
}

fn reconnect(typed: &Values, failure: &Failure<'_>) -> Option<Remedy> {
    let rows = (0..quorate_ui::limits::ROWS).map(|row| format!("settings.kind.smtp.servers[{row}]"));
    let row = rows
        .filter(|row| typed.has(&format!("{row}.host")))
        .nth(failure.server)?;
    let (port_field, tls_field) = (format!("{row}.port"), format!("{row}.tls"));
    let port = typed.get(&port_field).parse().unwrap_or(SUBMISSION);
    let (uses_starttls, port) = match (failure.step, typed.get(&tls_field), port) {
        _ if failure.says("host_not_resolved") || failure.says("name_server_silent") => return None,
        ("connect", _, SUBMISSION) | ("tls", "starttls", _) => (false, SUBMISSION_TLS),
        ("connect", _, SUBMISSION_TLS) => (true, SMTP),
        ("connect", ..) => (true, SUBMISSION),
        // A server that expects a handshake sends no greeting.
        ("greeting", "starttls" | "none", _) => (false, port),
        ("tls", "implicit", _) | ("authenticate" | "sender", "none", _) => (true, port),
        _ => return None,
    };
    let remedy = Remedy::reconnect(uses_starttls, port).set(&port_field, port);
    Some(remedy.set(&tls_field, if uses_starttls { "starttls" } else { "implicit" }))
}
