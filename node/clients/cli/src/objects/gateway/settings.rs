//! The options that describe a gateway's servers or provider, and their form in the API.

use std::path::PathBuf;

use clap::Args;
use quorate_outbound::host_and_port;
use serde_json::{Map, Value, json};

use crate::{
    exit::{Done, Failure, OrFail},
    options::pair,
    pem_file::PemFile,
    terminal,
};

#[derive(Debug, Args)]
pub struct ServerOptions {
    /// File with the settings as JSON; - for standard input
    #[arg(long, value_name = "FILE", conflicts_with_all = ["mail_or_smpp", "preset", "console"])]
    pub(super) settings: Option<PathBuf>,
    /// Mail server: starttls://host, tls://host or plain://host, with :port if it is not the default; repeat in order
    /// of preference
    #[arg(
        long,
        value_name = "URL",
        group = "mail_or_smpp",
        conflicts_with_all = ["smpp", "preset", "console"]
    )]
    pub(super) smtp: Vec<String>,
    /// SMPP server (SMSC): tls://host or plain://host, with :port if it is not 2775; repeat in order of preference
    #[arg(
        long,
        value_name = "URL",
        group = "mail_or_smpp",
        conflicts_with_all = ["preset", "console"]
    )]
    pub(super) smpp: Vec<String>,
    /// Sender: an email address, or for SMPP a phone number or a name [default for SMPP: set by the server]
    #[arg(long, value_name = "ADDRESS")]
    pub(super) from: Option<String>,
    /// User name on the server; for SMPP the system_id
    #[arg(long)]
    pub(super) user: Option<String>,
    /// Read the password from standard input
    #[arg(long)]
    pub(super) password_stdin: bool,
    /// File with the CA certificates to trust for the server
    #[arg(long, value_name = "FILE")]
    pub(super) ca: Option<PemFile>,
    /// Use the preset for this provider; see `quorate gateway presets`
    #[arg(long, value_name = "ID", conflicts_with = "console")]
    pub(super) preset: Option<String>,
    /// Set a field of the preset; repeat for more
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair("sender=+4930123"), requires = "preset")]
    field: Vec<(String, String)>,
    /// Read the value of this preset field from standard input
    #[arg(long, value_name = "NAME", requires = "preset")]
    secret_stdin: Option<String>,
    /// For testing: print messages, including their codes, on the node's standard output instead of sending them
    #[arg(long)]
    pub(super) console: bool,
    /// Only send to phone numbers that start with these digits, such as 90; repeat for more [default: all]
    #[arg(long, value_name = "DIGITS", conflicts_with = "settings")]
    pub(super) country_code: Vec<String>,
    /// Only send to this email domain. A leading dot, as in .example.org, matches all subdomains; repeat for more
    /// [default: all]
    #[arg(long, value_name = "DOMAIN", conflicts_with = "settings")]
    pub(super) mail_domain: Vec<String>,
    /// Maximum average number of messages per minute, which is also the largest burst
    #[arg(long, value_name = "N", conflicts_with = "settings")]
    pub(super) rate: Option<u32>,
}

impl ServerOptions {
    /// The settings as the API takes them; `None` if no option says what the gateway is.
    pub fn read(&self) -> Done<Option<Value>> {
        if let Some(settings) = self.read_file()? {
            return Ok(Some(settings));
        }
        let mut settings = self.limits();
        if self.console {
            settings.insert("kind".to_owned(), "console".into());
        } else if !self.smtp.is_empty() {
            settings.insert("kind".to_owned(), json!({ "smtp": self.mail()? }));
        } else if !self.smpp.is_empty() {
            settings.insert("kind".to_owned(), json!({ "smpp": self.message_centre()? }));
        } else if let Some(preset) = &self.preset {
            settings.insert("preset".to_owned(), preset.as_str().into());
            settings.insert("fields".to_owned(), self.fields()?);
        } else {
            return Ok(None);
        }
        Ok(Some(Value::Object(settings)))
    }

    pub(super) fn read_file(&self) -> Done<Option<Value>> {
        let Some(file) = &self.settings else { return Ok(None) };
        let parsed = serde_json::from_str(&terminal::text_from(file)?).map(Some);
        parsed.or_fail(format!("{} is not valid JSON", file.display()))
    }

    /// The settings that every type of gateway has. They can be changed without repeating the others.
    pub fn limits(&self) -> Map<String, Value> {
        let mut settings = Map::new();
        let lists = [
            ("country_codes", &self.country_code),
            ("mail_domains", &self.mail_domain),
        ];
        for (name, list) in lists.into_iter().filter(|(_, list)| !list.is_empty()) {
            settings.insert(name.to_owned(), list.clone().into());
        }
        if let Some(rate) = self.rate {
            settings.insert("rate".to_owned(), json!({ "per_minute": rate, "burst": rate }));
        }
        settings
    }

    fn mail(&self) -> Done<Value> {
        let servers: Vec<Value> = self.smtp.iter().map(|url| server(url)).collect::<Result<_, _>>()?;
        let mut mail = json!({ "servers": servers, "from": self.from });
        if let Some(user) = &self.user {
            let password = terminal::secret_from_stdin("password")?;
            mail["authentication"] = json!({ "plain": { "user": user, "password": password.as_str() } });
            mail["allow_clear_authentication"] = is_agreed_to_be_clear(&servers).into();
        }
        if let Some(ca) = &self.ca {
            mail["trust"] = json!({ "ca_pem": ca.certificates()? });
        }
        Ok(mail)
    }

    fn message_centre(&self) -> Done<Value> {
        let servers: Vec<Value> = self.smpp.iter().map(|url| smpp_server(url)).collect::<Result<_, _>>()?;
        let password = terminal::secret_from_stdin("password")?;
        let mut centre = json!({ "servers": servers, "system_id": self.user, "password": password.as_str() });
        centre["allow_clear_authentication"] = is_agreed_to_be_clear(&servers).into();
        if let Some(from) = &self.from {
            centre["sender"] = smpp_sender(from);
        }
        if let Some(ca) = &self.ca {
            centre["trust"] = json!({ "ca_pem": ca.certificates()? });
        }
        Ok(centre)
    }

    pub(super) fn fields(&self) -> Done<Value> {
        let fields = self.field.iter().cloned();
        let mut fields = Map::from_iter(fields.map(|(name, value)| (name, Value::from(value))));
        if let Some(name) = &self.secret_stdin {
            fields.insert(name.clone(), terminal::secret_from_stdin(name)?.as_str().into());
        }
        Ok(Value::Object(fields))
    }
}

/// Whether the password may be sent unencrypted: writing `plain://` counts as consent.
pub(super) fn is_agreed_to_be_clear(servers: &[Value]) -> bool {
    servers.iter().any(|it| it["tls"] == "none" || it["tls"] == false)
}

pub(super) fn server(url: &str) -> Done<Value> {
    let parsed = split_server(url).and_then(|(scheme, host, given)| {
        let (tls, port) = match (scheme.as_deref(), given) {
            (Some("tls" | "smtps"), _) | (None, Some(465)) => ("implicit", 465),
            (Some("starttls" | "smtp") | None, _) => ("starttls", 587),
            (Some("plain"), _) => ("none", 25),
            _ => return None,
        };
        Some(json!({ "host": host, "port": given.unwrap_or(port), "tls": tls }))
    });
    parsed.ok_or_else(|| {
        let advice = "use starttls://host, tls://host or plain://host, optionally with :port";
        Failure::refused(format!("{url} is not the URL of a mail server")).advise(advice)
    })
}

pub(super) fn smpp_server(url: &str) -> Done<Value> {
    let parsed = split_server(url).and_then(|(scheme, host, port)| {
        let tls = match scheme.as_deref() {
            Some("tls") | None => true,
            Some("plain") => false,
            Some(_) => return None,
        };
        Some(json!({ "host": host, "port": port.unwrap_or(2775), "tls": tls }))
    });
    parsed.ok_or_else(|| {
        let advice = "use tls://host or plain://host, with :port if it is not 2775";
        Failure::refused(format!("{url} is not the URL of an SMPP server")).advise(advice)
    })
}

/// Scheme, host and port.
fn split_server(url: &str) -> Option<(Option<String>, &str, Option<u16>)> {
    let (scheme, rest) = quorate_address::url::split_scheme(url);
    let (host, port) = host_and_port(rest.trim_end_matches('/'))?;
    Some((scheme, host, port))
}

/// The sender with its type of address, derived from its form: `+4930123`, a short number or a name.
pub(super) fn smpp_sender(from: &str) -> Value {
    let digits = from.strip_prefix('+').unwrap_or(from);
    let is_number = digits.bytes().all(|byte| byte.is_ascii_digit());
    let (address, ton, npi) = match (is_number, from.starts_with('+')) {
        (true, true) => (digits, "international", "isdn"),
        (true, false) => (from, "unknown", "unknown"),
        (false, _) => (from, "alphanumeric", "unknown"),
    };
    json!({ "address": address, "ton": ton, "npi": npi })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_shows_what_kind_it_is() {
        for (from, address, ton, npi) in [
            ("+4930123", "4930123", "international", "isdn"),
            ("22666", "22666", "unknown", "unknown"),
            ("Example", "Example", "alphanumeric", "unknown"),
            ("4You", "4You", "alphanumeric", "unknown"),
        ] {
            assert_eq!(smpp_sender(from), json!({ "address": address, "ton": ton, "npi": npi }));
        }
    }

    #[test]
    fn whoever_writes_plain_agrees_to_a_password_in_the_clear() {
        for (urls, wanted) in [
            (&["plain://mail.example.org"][..], true),
            (&["tls://mail.example.org", "plain://mail.example.org:2525"], true),
            (&["starttls://mail.example.org", "tls://mail.example.org"], false),
        ] {
            let servers: Vec<_> = urls.iter().map(|url| server(url).ok().unwrap()).collect();
            assert_eq!(is_agreed_to_be_clear(&servers), wanted, "{urls:?}");
        }
        let is_clear = |url| is_agreed_to_be_clear(&[smpp_server(url).unwrap()]);
        assert!(is_clear("plain://smsc.example.org"));
        assert!(!is_clear("tls://smsc.example.org"));
    }

    #[test]
    fn a_message_centre_is_named_with_or_without_port() {
        let read = |url: &str| smpp_server(url).ok();
        let wanted = |port: u16, tls: bool| Some(json!({ "host": "smsc.example.org", "port": port, "tls": tls }));
        assert_eq!(read("tls://smsc.example.org:3550"), wanted(3550, true));
        assert_eq!(read("plain://smsc.example.org"), wanted(2775, false));
        assert_eq!(read("smsc.example.org:3550"), wanted(3550, true));
        for wrong in ["starttls://smsc.example.org", "tls://smsc.example.org:x"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }
}
