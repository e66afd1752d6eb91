//! The settings of a client that apply only to the LDAP front end.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, list, name_or_id},
    limits,
    stored::{
        configured::{ClientSettings, DirectoryId},
        records::EntryName,
        state::State,
        violation::Violations,
    },
    values::outcome::Field,
};

/// The settings of an application that logs users in with LDAP binds.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct LdapOptions {
    /// The directory that searches are passed to. Without one, only binds are answered.
    #[n(0)]
    pub directory: Option<DirectoryId>,
    /// The DNs of service accounts. Their binds are passed to the directory, and need no second factor.
    #[n(1)]
    pub exempt_dns: Box<[EntryName]>,
    /// For how long an accepted bind can be repeated with the same code, in ms.
    #[n(2)]
    pub remember_ms: u64,
    /// Whether binds are accepted without TLS.
    #[n(3)]
    pub allows_plaintext: bool,
}

impl Default for LdapOptions {
    fn default() -> Self {
        LdapOptions {
            directory: None,
            exempt_dns: Box::default(),
            remember_ms: 10_000,
            allows_plaintext: false,
        }
    }
}

impl LdapOptions {
    /// The DNs under which the service accounts were last seen, in the order of `exempt_dns`.
    pub fn current_exempt_dns(&self) -> impl Iterator<Item = &str> {
        let directory = self.directory.unwrap_or_default();
        self.exempt_dns.iter().map(move |name| name.current(directory))
    }

    pub(super) fn check(&self, client: &ClientSettings, state: &State, found: &mut Violations) {
        let field = |name: &str| Field::Settings.named(format!("ldap.{name}"));
        if !client.secrets.is_empty() {
            found.add(Field::Secrets, msg::is_not_for_ldap(), msg::create_another_client());
        }
        if client.modes.two_step {
            found.add(Field::Modes, msg::is_not_for_ldap(), msg::use_ldap_modes());
        }
        match self.directory {
            Some(id) if state.directory(id).is_none() => found.add(field("directory"), msg::does_not_exist(), None),
            None if !self.exempt_dns.is_empty() => {
                let hint = msg::choose_directory_for_exempt_dns();
                found.add(field("directory"), msg::is_missing(), hint);
            }
            _ => {}
        }
        found.count(field("exempt_dns"), self.exempt_dns.len(), limits::EXEMPT_DNS);
        for (place, dn) in self.exempt_dns.iter().take(limits::EXEMPT_DNS).enumerate() {
            if dn.len() > limits::EXEMPT_DN_BYTES || !dn.contains('=') || dn.contains(char::is_control) {
                let field = field(&format!("exempt_dns[{place}]"));
                found.add(field, msg::is_invalid(), msg::use_service_account_dn());
            }
        }
        if self.remember_ms > limits::REMEMBER_BIND_MS_MAX {
            found.add(
                field("remember_bind_ms"),
                msg::is_too_long(),
                msg::use_at_most_five_minutes(),
            );
        }
    }

    pub(super) fn audit_values(&self, state: &State, values: &mut Values) {
        let LdapOptions {
            directory,
            exempt_dns,
            remember_ms,
            allows_plaintext,
        } = self;
        values.put("ldap.directory", list(directory.map(|id| name_or_id(state, id))));
        values.put("ldap.exempt_dns", list(exempt_dns));
        values.put("ldap.remember_bind_ms", duration(*remember_ms));
        values.put("ldap.allow_plaintext", flag(*allows_plaintext));
    }
}

impl ClientSettings {
    /// Whether both are LDAP clients and list the same network, so that their binds could not be told apart.
    pub fn shares_ldap_network_with(&self, other: &ClientSettings) -> bool {
        self.ldap.is_some() && other.ldap.is_some() && self.networks.iter().any(|it| other.networks.contains(it))
    }
}
