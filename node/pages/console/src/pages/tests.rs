//! Rules for all pages. Some are checked in the sources, because a page cannot be built without a running node.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use quorate_core::ConfiguredKind;
use quorate_core::audit::ChangeKind;
use serde_json::Value;
use strum::IntoEnumIterator;

use super::{MENU, audit, menu};
use crate::prelude::Text;

/// The start of a file's path, the schemas that its forms send, and the schemas that they show. The first match counts.
const FORMS: &[(&str, &str, &str)] = &[
    ("access", "ChangeRole CreateApiToken", "RoleRule ApiToken"),
    ("address_sources", "AddressSourceSettings", "AddressSource"),
    ("alerts/receivers", "AlertReceiverSettings", "AlertReceiver"),
    ("alerts/rules", "AlertRuleSettings", "AlertRule"),
    ("alerts/syslog", "SyslogServerSettings", "SyslogServer"),
    ("applications", "ApplicationSettings", "Application"),
    ("attestation_sources/metadata", "AttestationSourceSettings", ""),
    ("attestation_sources", "AttestationSourceSettings", "AttestationSource"),
    ("audit", "SetRetention", "Retention"),
    ("backups", "ChangeBackupSchedule", "BackupSchedule"),
    ("captchas", "CaptchaSettings ChangeConsole", "Captcha ConsoleSettings"),
    ("clients/batch", "ApplyClientBatch", ""),
    ("clients/bulk", "", ""),
    ("clients/import", "", ""),
    ("clients", "ClientSettings RotateSecret", "Client"),
    ("cluster", "CreateJoinToken CertifyNode", ""),
    ("console_settings", "ChangeConsole", "ConsoleSettings"),
    ("directories/fields", "DirectorySettings", "Directory"),
    ("directories/invitations", "DirectorySettings", "Directory"),
    ("directories", "ExamineDirectory", ""),
    ("explain", "Explain", ""),
    ("gateways/mod", "TestGateway", ""),
    ("https", "ChangeHttps", "HttpsSettings"),
    ("key", "RotateKey Unseal", ""),
    ("machines", "CreateMachineToken", ""),
    (
        "node_settings",
        "ChangeSites ChangeWebPush",
        "SiteSettings WebPushSettings",
    ),
    ("oauth_clients", "OauthClientSettings RotateOauthSecret", "OauthClient"),
    ("person/edit", "ChangeUser ChangeAccess SetPassword SetPin", "User"),
    ("person", "CreateUser", "User"),
    ("policy", "ChangePolicy", "Policy"),
    ("portals/geo", "GeoProfileSettings", "GeoProfile"),
    ("portals/syslog", "SyslogProfileSettings", "SyslogProfile"),
    ("portals", "PortalSettings", "Portal"),
    ("reply_rules", "ReplyRuleSettings", "ReplyRule"),
    ("reset_profiles", "ResetProfileSettings", "ResetProfile"),
    ("risk_policies", "RiskPolicySettings", "RiskPolicy"),
    ("role_mappings", "RoleMappingSettings", "RoleMapping"),
    ("rules", "RuleSettings", "Rule"),
    ("scopes", "ScopeSettings", "Scope"),
    ("signing_keys", "SigningKeySettings", "SigningKey"),
    ("texts", "SetText SetDefaultLanguage", "MessageText DefaultLanguage"),
    ("tls_profiles", "TlsProfileSettings", "TlsProfile"),
    ("token/forms", "ChangeToken VerifyToken ResyncToken", "Token"),
    ("token", "CreateToken", ""),
    ("upstreams", "UpstreamSettings", "Upstream"),
    ("web_push", "ChangeWebPush", "WebPushSettings"),
    // The API has no schema for the settings of a gateway.
    ("gateways", "", ""),
    // These pages read their forms themselves.
    ("account", "", ""),
    ("appearance", "", ""),
    ("exports", "", ""),
    ("imports", "", ""),
    ("reports/evidence", "", ""),
    ("rollout", "", ""),
    ("setup", "", ""),
];

/// The functions and closures with which pages make a field from its path.
const SHORTHANDS: &str = "code generated kinds limit message profile written";

/// Fields that a handler takes out of its form and does not send under this name.
const NOT_SENT: &str =
    "confirmed expected_head file lacking format owner preset product protocol risk_switch step_up value";

/// Fields that the API accepts but does not show.
const NOT_SHOWN: &str = "account_password allow_resets code codes email keep_current key_pem mail mobile \
    new_portal.url new_tls_profile.server_name password pin \
    retire_previous_secrets secret secret_key url valid_days";

#[test]
fn every_kind_of_object_is_in_the_menu_once() {
    for stored in ConfiguredKind::iter() {
        let entries = menu::kinds(MENU).filter(|kind| kind.stored() == stored);
        assert_eq!(entries.count(), 1, "{stored:?}");
    }
}

#[test]
fn every_change_has_a_title_in_the_audit() {
    for change in ChangeKind::iter() {
        assert!(matches!(audit::change_words(MENU, change), Text::Own(..)), "{change:?}");
    }
}

#[test]
fn imports_between_pages_form_no_cycle() {
    let mut imports = BTreeMap::<String, BTreeSet<String>>::new();
    for (file, source) in sources() {
        let (page, name) = file.split_once('/').unwrap();
        let parent = if name == "mod.rs" { "super::" } else { "super::super::" };
        let paths = ["pages::", parent].map(|start| source.split(start).skip(1));
        let others = paths.into_iter().flatten().flat_map(first_names);
        let others = others.filter(|other| *other != page).map(str::to_owned);
        imports.entry(page.to_owned()).or_default().extend(others);
    }
    // Each round removes the pages that import no remaining page.
    for _ in 0..imports.len() {
        let remaining = BTreeSet::from_iter(imports.keys().cloned());
        imports.retain(|_, used| !used.is_disjoint(&remaining));
    }
    assert!(imports.is_empty(), "there is a cycle among {imports:?}");
}

/// A field may be nested in a group that is declared elsewhere, so its path only has to be the end of a known path.
#[test]
fn every_form_field_has_a_path_that_the_api_knows() {
    let document: Value = serde_json::from_str(include_str!("../../../../../docs/openapi.json")).unwrap();
    let schemas = &document["components"]["schemas"];
    let has = |names: &str, path: &str| {
        let mut known = names.split(' ').flat_map(|name| paths(schemas, &schemas[name]));
        names.is_empty() || known.any(|known| known.ends_with(&format!(".{path}")))
    };
    for (file, source) in sources() {
        for path in field_paths(&source).filter(|path| !is_in(NOT_SENT, path)) {
            let form = FORMS.iter().find(|form| file.starts_with(form.0));
            let (_, sent, shown) = form.unwrap_or_else(|| panic!("add {file} to FORMS"));
            assert!(has(sent, path), "{file}: {path} is not in {sent}");
            let is_shown = is_in(NOT_SHOWN, path) || has(shown, path);
            assert!(is_shown, "{file}: {path} is not in {shown}");
        }
    }
}

/// The Rust files in the folders of all pages, such as `audit/mod.rs`, each with its content.
fn sources() -> Vec<(String, String)> {
    let list = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().map(|it| it.unwrap().path());
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/pages");
    let files = list(root.clone()).flat_map(list);
    let files = files.filter(|file| file.extension().is_some_and(|it| it == "rs"));
    let name = |file: &Path| file.strip_prefix(&root).unwrap().display().to_string();
    let sources = Vec::from_iter(files.map(|it| (name(&it), fs::read_to_string(it).unwrap())));
    assert!(!sources.is_empty());
    sources
}

/// `a` for `a::x`, and `a` and `b` for `{a::x, b}`.
fn first_names(path: &str) -> impl Iterator<Item = &str> {
    let list = path.strip_prefix('{').and_then(|list| list.split(';').next());
    let paths = list.map_or(vec![path], |list| list.split(',').collect()).into_iter();
    paths.filter_map(|path| path.trim().split(|c: char| !is_in_name(c)).next())
}

/// The path in every `Field::kind("path", …)`, and in every call of one of the [`SHORTHANDS`].
fn field_paths(source: &str) -> impl Iterator<Item = &str> {
    source.match_indices('(').filter_map(|(at, _)| {
        let argument = source[at + 1..].trim_start().trim_start_matches("&format!(");
        let (path, after) = argument.strip_prefix('"')?.split_once('"')?;
        let before = source[..at].trim_end_matches(is_in_name);
        let is_field =
            before.ends_with("Field::") || before.ends_with("groups::") || is_in(SHORTHANDS, &source[before.len()..at]);
        let is_heading = after.starts_with(".text()");
        path.split('[').next().filter(|_| is_field && !is_heading)
    })
}

fn is_in(list: &str, name: &str) -> bool {
    list.split(' ').any(|listed| listed == name)
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// All paths within a schema, each step after a dot. The items of a list have the path of the list.
fn paths(schemas: &Value, schema: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for (name, inner) in schema["properties"].as_object().into_iter().flatten() {
        found.push(format!(".{name}"));
        found.extend(paths(schemas, inner).iter().map(|path| format!(".{name}{path}")));
    }
    let named = schema["$ref"]
        .as_str()
        .and_then(|it| schemas.get(it.rsplit('/').next()?));
    let variants = schema["oneOf"].as_array().into_iter().flatten();
    let inner = variants.chain(named).chain(schema.get("items"));
    found.extend(inner.flat_map(|inner| paths(schemas, inner)));
    found
}

/// The test of scopes in `cluster-tests` calls every route in this file.
#[test]
fn the_routes_are_those_that_were_reviewed() {
    let (file, routes) = (
        concat!(env!("CARGO_MANIFEST_DIR"), "/routes.txt"),
        super::routes().describe(),
    );
    if std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write") {
        std::fs::write(file, &routes).unwrap();
    }
    let reviewed = std::fs::read_to_string(file).unwrap();
    assert_eq!(reviewed, routes, "QUORATE_GOLDEN=write updates the file");
}
