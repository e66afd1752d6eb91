//! What the audit may say about the sealed connection of a directory or gateway.
//!
//! A text gets in only if its setting is listed here. Operators put keys into headers, bodies and the paths of URLs, and
//! the audit is neither sealed nor ever corrected.

use std::collections::BTreeMap;

use data_encoding::HEXLOWER;
use quorate_core::limits::{OUTLINE_PATH_BYTES, OUTLINE_VALUE_BYTES, OUTLINE_VALUES};
use quorate_core::{Level, Outline};
use serde_json::Value;
use sha2::{Digest, Sha256};
use url::{Position, Url};
use zeroize::Zeroizing;

/// Settings whose texts are no secret.
const OPEN: &str = "account address authentication base ca_file coding computer controllers country_codes \
    default_country display_name domain filter from from_name grant helo_name host id kind language long_messages \
    mail mail_domains manager member_attribute member_filter method mobile name node npi nt_hash_attribute phone pins \
    reference reply_to scope send_codes_to sent_in system_id system_type tls ton unique_id user user_filter";

/// Settings in which operators choose the names, too.
const FREE: [&str; 4] = ["body", "headers", "parameters", "secrets"];

use super::ConfiguredObjects;

impl ConfiguredObjects {
    /// The outline of an adapter's settings, which are JSON; none while some member could not read it.
    pub(super) fn outline(&self, settings: &[u8]) -> Option<Outline> {
        let settings = serde_json::from_slice(settings).ok()?;
        (self.submitter.state().level() >= Level::SECOND).then(|| outline(settings))
    }
}

fn outline(settings: Value) -> Outline {
    let mut found = BTreeMap::new();
    gather("", settings, &mut found);
    let lines = found.into_iter().map(|(path, values)| {
        let mut text = values.join(", ");
        text.truncate(text.floor_char_boundary(OUTLINE_VALUE_BYTES));
        (path, text)
    });
    let fitting = lines.filter(|(path, _)| path.len() <= OUTLINE_PATH_BYTES);
    Outline(fitting.take(OUTLINE_VALUES).collect())
}

/// The entries of a list share their path.
fn gather(path: &str, value: Value, found: &mut BTreeMap<String, Vec<String>>) {
    let text = match value {
        Value::Object(fields) => {
            for (name, value) in fields.into_iter().filter(|(name, _)| !FREE.contains(&&**name)) {
                gather(format!("{path}.{name}").trim_start_matches('.'), value, found);
            }
            None
        }
        Value::Array(entries) => return entries.into_iter().for_each(|entry| gather(path, entry, found)),
        Value::String(text) => open_part(path.rsplit('.').next().unwrap_or(path), &Zeroizing::new(text)),
        Value::Bool(_) | Value::Number(_) => Some(value.to_string()),
        Value::Null => None,
    };
    if let Some(text) = text {
        found.entry(path.to_owned()).or_default().push(text);
    }
}

fn open_part(setting: &str, text: &str) -> Option<String> {
    match setting {
        _ if text.is_empty() => None,
        "ca_pem" | "client_certificate_pem" => Some(format!("SHA-256 {}", HEXLOWER.encode(&Sha256::digest(text)))),
        "url" | "token_url" => {
            let url = Url::parse(text).ok().filter(Url::has_host)?;
            let server = &url[Position::BeforeHost..Position::AfterPort];
            Some(format!("{}://{server}/…", url.scheme()))
        }
        _ => OPEN.split(' ').any(|open| open == setting).then(|| text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_what_cannot_hold_a_secret_gets_in() {
        let found = outline(json!({
            "account_password": "secret",
            "of_a_later_release": "secret",
            "servers": [{"host": "a", "port": 25}, {"host": "b", "port": 587}],
            "http": {
                "url": "https://me:secret@sms.example.org:8443/secret?key=secret",
                "headers": [{"name": "secret", "value": "secret"}],
                "parameters": {"user": "secret"},
                "body": {"json": {"pin": 1234}},
            },
        }));
        let expected = [
            ("http.url", "https://sms.example.org:8443/…"),
            ("servers.host", "a, b"),
            ("servers.port", "25, 587"),
        ];
        assert_eq!(
            found.0,
            expected.map(|(path, value)| (path.to_owned(), value.to_owned()))
        );
    }
}
