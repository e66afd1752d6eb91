//! The test of a directory's form, and what it offers when it fails.

use quorate_address::url::{self, UrlParts};
use quorate_api::Directory;

use crate::objects::draft::{ConnectionTest, Failure, Remedy};
use crate::prelude::*;

const LDAP: u16 = 389;
const LDAPS: u16 = 636;

pub(super) const TEST: ConnectionTest<Directory> = ConnectionTest {
    of_new: TEST_NEW_DIRECTORY,
    of_change: TEST_DIRECTORY_CHANGE,
    covers: "/settings",
    remedy,
};

fn remedy(typed: &Values, failure: &Failure<'_>) -> Option<Remedy> {
    if let Some(base) = failure.argument("base_found", "found") {
        return Some(Remedy::new(t("Use the base DN {base}").with("base", base)).set("settings.base", base));
    }
    if failure.step == "groups" {
        return Some(Remedy::new(t("Try without groups")).set("settings.groups", ""));
    }
    match failure.pin(typed, "settings.pins") {
        Some(pin) => Some(pin.set("settings.ca_pem", "")),
        None => reconnect(typed, failure),
    }
}

fn reconnect(typed: &Values, failure: &Failure<'_>) -> Option<Remedy> {
    let lines = typed.get("settings.controllers").lines().map(str::trim);
    let mut servers = Vec::from_iter(lines.filter(|line| !line.is_empty()).map(url::controller));
    let server = UrlParts::parse(servers.get(failure.server)?).ok()?;
    let is_ldaps = server.scheme == "ldaps";
    let port = server.port.unwrap_or(if is_ldaps { LDAPS } else { LDAP });
    let (uses_starttls, port) = match (failure.step, is_ldaps, port) {
        ("connect", _, LDAPS) | ("TLS", true, LDAPS) => (true, LDAP),
        ("connect", ..) | ("TLS", false, LDAP) => (false, LDAPS),
        ("TLS", ..) => (is_ldaps, port),
        ("service account" | "base", ..) if server.scheme == "plain" => (port != LDAPS, port),
        _ => return None,
    };
    let scheme = if uses_starttls { "starttls" } else { "ldaps" };
    let host = server
        .port
        .and(server.authority.rsplit_once(':'))
        .map_or(server.authority, |(host, _)| host);
    servers[failure.server] = format!("{scheme}://{host}:{port}");
    Some(Remedy::reconnect(uses_starttls, port).set("settings.controllers", servers.join("\n")))
}
