//! The options of `quorate gateway set` as a JSON merge patch (RFC 7396) for a gateway's settings.

use serde_json::{Map, Value, json};

use super::settings::{ServerOptions, is_agreed_to_be_clear, server, smpp_sender, smpp_server};
use crate::{
    exit::{Done, Failure},
    options::filled,
    terminal,
};

type Patch = Map<String, Value>;

/// The type of a gateway with these settings, or that a patch gives it: `smtp`, `smpp`, `http` or `console`.
pub fn type_of(settings: &Value) -> Option<&str> {
    match &settings["kind"] {
        _ if settings["preset"].is_string() => Some("http"),
        Value::Object(kinds) => kinds
            .iter()
            .find(|(_, it)| !it.is_null())
            .map(|(name, _)| name.as_str()),
        kind => kind.as_str(),
    }
}

impl ServerOptions {
    /// What the options change in the `current` settings.
    pub fn patch(&self, current: &Value) -> Done<Patch> {
        let mut patch = match self.read_file()? {
            Some(Value::Object(patch)) => patch,
            Some(_) => return Err(Failure::refused("the settings must be a JSON object")),
            None => self.limits_patch(),
        };
        let names_server = !self.smtp.is_empty() || !self.smpp.is_empty();
        if names_server || self.from.is_some() || self.user.is_some() || self.password_stdin || self.ca.is_some() {
            patch.insert("kind".to_owned(), self.server_patch(current)?);
        } else if self.console {
            patch.insert("kind".to_owned(), "console".into());
        } else if let Some(preset) = &self.preset {
            patch.insert("preset".to_owned(), preset.as_str().into());
            patch.insert("fields".to_owned(), self.fields()?);
        }
        // A gateway has one type, so a preset or another type replaces the current one.
        if patch.contains_key("preset") {
            patch.entry("kind").or_insert(Value::Null);
        } else if let (Some(Value::Object(kinds)), Some(previous)) = (patch.get_mut("kind"), type_of(current))
            && !kinds.is_empty()
        {
            kinds.entry(previous).or_insert(Value::Null);
        }
        Ok(patch)
    }

    fn limits_patch(&self) -> Patch {
        let mut patch = self.limits();
        for (name, list) in [
            ("country_codes", &self.country_code),
            ("mail_domains", &self.mail_domain),
        ] {
            if !list.is_empty() {
                patch.insert(name.to_owned(), filled(list.clone()).into());
            }
        }
        if self.rate == Some(0) {
            patch.insert("rate".to_owned(), Value::Null);
        }
        patch
    }

    fn server_patch(&self, current: &Value) -> Done<Value> {
        let kind = match type_of(current) {
            _ if self.settings.is_some() || self.console || self.preset.is_some() => None,
            _ if !self.smtp.is_empty() => Some("smtp"),
            _ if !self.smpp.is_empty() => Some("smpp"),
            kind => kind.filter(|kind| ["smtp", "smpp"].contains(kind)),
        };
        let Some(kind) = kind else {
            let problem = "--from, --user, --password-stdin and --ca apply only to SMTP and SMPP gateways";
            return Err(Failure::refused(problem).advise("for other gateways, use --preset or --settings"));
        };
        let password = self.password_stdin.then(|| terminal::secret_from_stdin("password"));
        let password = password.transpose()?.map(|password| json!(password.as_str()));
        let mut patch = match kind {
            "smtp" => self.mail_patch(&current["kind"]["smtp"], password),
            _ => present([
                ("system_id", self.user.as_deref().map(Value::from)),
                ("password", password),
                ("sender", self.from.as_deref().map(sender_or_none)),
            ]),
        };
        let mail_servers = self.smtp.iter().map(|url| server(url));
        let servers = mail_servers.chain(self.smpp.iter().map(|url| smpp_server(url)));
        let servers = servers.collect::<Done<Vec<_>>>()?;
        if !servers.is_empty() {
            patch["allow_clear_authentication"] = is_agreed_to_be_clear(&servers).into();
            patch["servers"] = servers.into();
        }
        if let Some(ca) = &self.ca {
            // A gateway trusts either CAs or pinned certificates.
            patch["trust"] = json!({ "ca_pem": ca.certificates()?, "ca_file": null });
            patch["pins"] = Value::Null;
        }
        Ok(json!({ kind: patch }))
    }

    fn mail_patch(&self, current: &Value, password: Option<Value>) -> Value {
        let mut methods = current["authentication"].as_object().into_iter().flatten();
        let (method, account) = methods
            .next()
            .map_or(("plain", &Value::Null), |(name, it)| (name.as_str(), it));
        let user = self.user.as_deref().or(account["user"].as_str());
        let authentication = match (self.user.as_deref(), password) {
            (None, None) => None,
            (Some(""), _) => Some(Value::Null),
            (_, Some(password)) if method == "xoauth2" => {
                Some(json!({ "xoauth2": null, "plain": { "user": user, "password": password } }))
            }
            (_, password) => {
                let account = present([("user", user.map(Value::from)), ("password", password)]);
                Some(json!({ method: account }))
            }
        };
        present([
            ("from", self.from.as_deref().map(Value::from)),
            ("authentication", authentication),
        ])
    }
}

fn sender_or_none(from: &str) -> Value {
    if from.is_empty() {
        Value::Null
    } else {
        smpp_sender(from)
    }
}

/// An object with the fields that have a value.
fn present<const N: usize>(fields: [(&str, Option<Value>); N]) -> Value {
    Value::from_iter(fields.into_iter().filter_map(|(name, value)| Some((name, value?))))
}
