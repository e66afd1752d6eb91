//! Describes settings in one line each, with the keys of the file, so that nodes can be compared. A secret appears
//! only as the place where it is kept.

use quorate_adapters::web_push::PushSettings;
use quorate_alerts::{WebhookSettings, syslog::ServerSettings};
use quorate_https::Acme;
use quorate_outbound::ServerUrl;
use sha2::{Digest, Sha256};

use super::Backup;
use super::write::{self, Writer};

pub fn backup(backup: Option<&Backup>) -> String {
    line(|out| write::backup(out, backup))
}

pub fn web_push(push: &PushSettings) -> String {
    line(|out| write::web_push(out, push))
}

pub fn acme(acme: &Acme) -> String {
    line(|out| write::acme(out, acme))
}

pub fn syslog(server: &ServerSettings) -> String {
    line(|out| write::syslog(out, server))
}

/// The rest of the URL may be a secret. Two bytes of its hash show whether nodes have the same one.
pub fn webhook(webhook: &WebhookSettings) -> String {
    let host = ServerUrl::parse(&webhook.url).map(|url| url.host).unwrap_or_default();
    let hash = data_encoding::HEXLOWER.encode(&Sha256::digest(&webhook.url)[..2]);
    format!("{host} (#{hash})")
}

pub fn alert<'a>(rule: &str, thresholds: impl IntoIterator<Item = (&'a str, u64)>) -> String {
    let mut pairs = Vec::from_iter(thresholds.into_iter().map(|(name, value)| format!("{name} = {value}")));
    pairs.sort();
    format!("{rule} ({})", pairs.join(", "))
}

fn line(write: impl FnOnce(&mut Writer)) -> String {
    let mut section = Writer(String::new());
    write(&mut section);
    Vec::from_iter(section.0.lines().skip(1)).join(", ").replace('"', "")
}
