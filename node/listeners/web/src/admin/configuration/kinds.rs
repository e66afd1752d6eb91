//! What is special about the entries of the other kinds of configured object.

use quorate_alerts::{Rule, RuleKind};
use quorate_api::{self as api, configuration::stored_secret};
use quorate_core::reply::MASK;
use quorate_core::{ApplicationId, ClientId, Sealed, SigningKeyId, State};
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::defaults::Omitted;
use super::objects::{Declared, RecordOf, named, save, use_names};
use super::sections::{Job, Written};
use super::tree;
use crate::admin::configured::StoredSettings;
use crate::admin::user_name;
use crate::failure::Failure;
use crate::site::Site;

impl Declared for api::RiskPolicy {}

impl Declared for api::Scope {}

impl Declared for api::SyslogProfile {}

impl Declared for api::AddressSource {
    fn adjust(_: &Site, source: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["url"] = source.url.is_some().then(stored_secret).into();
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["kind"])
    }
}

impl Declared for api::AlertReceiver {
    /// Without a URL, a webhook would be taken for a mailbox that lacks its address.
    const STAND_IN: Option<(&'static str, &'static str)> = Some(("url", "https://webhook.invalid"));

    fn adjust(_: &Site, receiver: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["url"] = receiver.url.is_some().then(stored_secret).into();
        entry["secret"] = placeholder(&receiver.secret);
        Ok(())
    }
}

impl Declared for api::AlertRule {
    fn complete(entry: &mut Value) {
        let kind = RuleKind::iter().find(|kind| entry["rule"] == kind.into_str());
        for (name, default) in kind.into_iter().flat_map(|kind| Rule::of(kind).thresholds()) {
            tree::set_if_absent(entry, name, default);
        }
    }

    /// A rule that gets another condition loses the thresholds of the previous one.
    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&[]).whole(&[""])
    }
}

impl Declared for api::SyslogServer {
    fn adjust(_: &Site, server: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["key_pem"] = server.certificate_pem.is_some().then(stored_secret).into();
        Ok(())
    }
}

impl Declared for api::AttestationSource {
    /// The uploaded metadata file is not kept, so its reduced form stands for it and for its models.
    fn adjust(_: &Site, source: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["metadata"] = "".into();
        if source.catalogue.metadata.is_some() {
            entry["metadata"] = quorate_app::webauthn::reduced_metadata(&source.catalogue).into();
            entry["models"] = json!({});
        }
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&[]).whole(&["models"])
    }
}

impl Declared for api::Captcha {
    fn adjust(_: &Site, captcha: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["secret_key"] = placeholder(&captcha.secret_key);
        Ok(())
    }
}

impl Declared for api::Directory {
    const ACTIONS: &'static [&'static str] = &["settings_patch"];

    fn adjust(_: &Site, _: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        tree::set(entry, "settings.account_password", stored_secret());
        if entry["settings"]["client_certificate_pem"].is_string() {
            tree::set(entry, "settings.client_key_pem", stored_secret());
        }
        // A new directory without this setting would get a schedule.
        tree::set_if_absent(entry, "settings.sync_every_s", 0);
        if let Some(Value::Array(accounts)) = entry.pointer_mut("/settings/netlogon/accounts") {
            accounts.iter_mut().for_each(|it| it["password"] = stored_secret());
        }
        Ok(())
    }

    fn resemble(initial: &mut StoredSettings<Self>, directory: &RecordOf<Self>, _: &State) {
        initial.adapter.clone_from(&directory.adapter);
        initial.domain.clone_from(&directory.domain);
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["domain", "settings"]).whole(&["settings"])
    }
}

impl Declared for api::Gateway {
    const ACTIONS: &'static [&'static str] = &["settings_patch"];
    const KEPT_SECRET: Option<&'static str> = Some("");
    const STAND_IN: Option<(&'static str, &'static str)> = Some(("settings.kind", "console"));

    fn adjust(site: &Site, gateway: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        // A new gateway without these settings would get its provider's limits.
        tree::set_if_absent(entry, "at_once", 0);
        if site.replica.state().level().has(quorate_core::LevelRule::DailyLimits) {
            tree::set_if_absent(entry, "daily_limit", 0);
        }
        for path in site.administrator.configured.gateway_shown(gateway)?.secrets {
            mark_gateway_secret(&mut entry["settings"], &path);
        }
        Ok(())
    }

    fn resemble(initial: &mut StoredSettings<Self>, gateway: &RecordOf<Self>, _: &State) {
        initial.adapter.clone_from(&gateway.adapter);
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["at_once", "channels", "daily_limit", "settings"]).whole(&["settings"])
    }
}

/// The adapter's paths leave out the names of variants, which are tables with a single key.
fn mark_gateway_secret(value: &mut Value, path: &str) {
    let (key, rest) = path.split_once('.').unwrap_or((path, ""));
    match value {
        Value::Object(fields) if fields.contains_key(key) => mark_gateway_secret(&mut fields[key], rest),
        Value::Object(fields) if fields.len() == 1 => fields.values_mut().for_each(|it| mark_gateway_secret(it, path)),
        Value::String(_) => *value = stored_secret(),
        _ => {}
    }
}

impl Declared for api::GeoProfile {
    fn complete(entry: &mut Value) {
        let allows_all = entry["allow"].as_array().is_none_or(Vec::is_empty);
        tree::set_if_absent(entry, "allow_others", allows_all);
    }
}

impl Declared for api::OauthClient {
    const ACTIONS: &'static [&'static str] = &["retire_previous_secrets"];

    fn adjust(_: &Site, client: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["unscoped"] = client.scopes.is_none().then_some(true).into();
        Ok(())
    }

    fn not_exported(_: &Value) -> Option<&'static str> {
        Some("unscoped")
    }

    /// A document that does not mention the scopes must not lift their limit.
    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["client", "portal", "role", "scopes", "unscoped"])
    }
}

impl Declared for api::ReplyRule {
    const KEPT_SECRET: Option<&'static str> = Some(MASK);

    fn adjust(site: &Site, rule: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        use_names::<ClientId>(site, entry, "when.clients");
        use_names::<ApplicationId>(site, entry, "when.applications");
        entry["when"]["user"] = rule.when.user.map(|id| user_name(&site.replica.state(), id)).into();
        for (index, _) in rule.attributes.iter().enumerate().filter(|(_, it)| it.secret.is_some()) {
            entry["attributes"][index]["value"] = stored_secret();
        }
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&[]).whole(&["when"])
    }

    fn write(job: &Job<'_>, mut entry: Value) -> Written {
        // Unlike the other conditions, a request that leaves them out keeps them.
        tree::set_if_absent(&mut entry, "when.client_labels", json!([]));
        save::<Self>(job, &entry)
    }
}

impl Declared for api::ResetProfile {
    const ACTIONS: &'static [&'static str] = &["allow_resets"];

    fn complete(entry: &mut Value) {
        let is_local = entry["directories"].as_array().is_none_or(Vec::is_empty);
        tree::set_if_absent(entry, "local_users", is_local);
    }
}

impl Declared for api::RoleMapping {
    fn adjust(_: &Site, mapping: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["unscoped"] = mapping.scopes.is_none().then_some(true).into();
        Ok(())
    }

    fn not_exported(_: &Value) -> Option<&'static str> {
        Some("unscoped")
    }

    /// A document that does not mention the scopes must not lift their limit.
    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["directory", "group", "role", "scopes", "unscoped"])
    }
}

impl Declared for api::Rule {
    fn adjust(site: &Site, _: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        use_names::<ClientId>(site, entry, "when.client");
        use_names::<ApplicationId>(site, entry, "application");
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["application", "refuse"]).whole(&["when"])
    }

    fn write(job: &Job<'_>, mut entry: Value) -> Written {
        // Unlike the other conditions, a request that leaves them out keeps them.
        tree::set_if_absent(&mut entry, "when.places", json!([]));
        tree::set_if_absent(&mut entry, "when.client_labels", json!([]));
        save::<Self>(job, &entry)
    }
}

impl Declared for api::SigningKey {
    const ACTIONS: &'static [&'static str] = &["certificate_pem", "valid_days"];

    /// The certificate belongs to a private key that never leaves this cluster.
    fn adjust(_: &Site, _: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        tree::remove(entry, "certificate_pem");
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["active_from_ms", "algorithm", "purpose"])
    }

    fn write(job: &Job<'_>, mut entry: Value) -> Written {
        let exists = named::<SigningKeyId>(job.site, job.name).is_some();
        for fixed in ["algorithm", "purpose"] {
            if exists && job.differing.iter().all(|path| path != fixed) {
                tree::remove(&mut entry, fixed);
            }
        }
        save::<Self>(job, &entry)
    }

    fn is_implied(site: &Site, key: &RecordOf<Self>) -> bool {
        let state = site.replica.state();
        state
            .active_key(key.purpose, key.algorithm, site.clock.now_ms())
            .is_some_and(|active| active.id == key.id)
    }
}

impl Declared for api::TlsProfile {
    fn adjust(_: &Site, profile: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        if profile.own_ca.is_some() {
            tree::remove(entry, "certificate_pem");
        } else {
            tree::remove(entry, "key_type");
            entry["key_pem"] = stored_secret();
        }
        Ok(())
    }

    fn omitted(_: &Value) -> Omitted {
        Omitted::kept(&["certificate_pem", "key_type", "server_name"])
    }
}

impl Declared for api::Upstream {
    fn adjust(_: &Site, upstream: &RecordOf<Self>, entry: &mut Value) -> Result<(), Failure> {
        entry["secret"] = placeholder(&upstream.secret);
        Ok(())
    }
}

fn placeholder(secret: &Sealed) -> Value {
    (!secret.0.is_empty()).then(stored_secret).into()
}
