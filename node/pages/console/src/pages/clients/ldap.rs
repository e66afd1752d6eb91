//! The form of an LDAP client.

use quorate_core::LdapOptions;
use serde_json::Value;

use crate::prelude::*;

pub(super) fn fields(visit: &Visit) -> Vec<Field> {
    let state = visit.state();
    let directories = state.directories().map(|it| (&it.name, it.name.text()));
    let binds = vec![
        Field::duration("ldap.remember_bind_ms", t("Accept a repeated bind for"))
            .initially(LdapOptions::default().remember_ms)
            .if_empty(0)
            .hint(t("Many clients bind several times with the same code.")),
        Field::verbatim("separator", t("Separator between password and code")),
        Field::number("code_length", t("Code length"))
            .if_empty(0)
            .default_text(t("automatic")),
        Field::switch("modes.passcode_only", t("Code only (the device checks the password)")),
        Field::switch("ldap.allow_plaintext", t("Allow binds without TLS")),
    ];
    vec![
        Field::choice("ldap.directory", t("Directory for searches"), directories)
            .or_none("–".text())
            .if_empty(""),
        Field::list("ldap.exempt_dns", t("Service accounts"))
            .example("cn=wiki,ou=services,dc=example,dc=org")
            .hint(t("One DN per line. These accounts need no second factor.")),
        Field::folded(t("How users enter their factors"), binds),
        Field::folded(t("Timeouts"), super::retries()),
        Field::hidden("protocol", "ldap"),
    ]
}

/// A bind has only two possible modes, so the form has one switch for them.
pub(super) fn complete_modes(request: &mut Value) {
    let modes = &mut request["modes"];
    modes["one_step"] = (modes["passcode_only"] == false).into();
    modes["two_step"] = false.into();
}
