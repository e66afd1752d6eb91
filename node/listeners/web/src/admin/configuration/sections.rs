//! The sections of the document.

use quorate_api::{self as api, Confidential};
use quorate_core::{Actor, Permission};
use serde_json::Value;

use super::defaults::Omitted;
use super::objects::Objects;
use super::templates::Templates;
use super::{appearance, singles};
use crate::failure::Failure;
use crate::site::Site;

/// Each comes after those that it usually refers to. An entry that is refused is tried again after the others.
pub(super) const SECTIONS: &[&dyn Section] = &[
    &singles::POLICY,
    &singles::Roles,
    &singles::RETENTION,
    &appearance::APPEARANCE,
    &Templates,
    &singles::MESSAGES,
    &Objects::<api::AddressSource>::ALL,
    &Objects::<api::Captcha>::ALL,
    &singles::CONSOLE,
    // An uploaded certificate need not cover the portals that are added after it.
    &singles::HTTPS,
    &Objects::<api::Directory>::ALL,
    &Objects::<api::Scope>::ALL,
    &Objects::<api::RoleMapping>::ALL,
    &Objects::<api::Gateway>::ALL,
    &Objects::<api::GeoProfile>::ALL,
    &Objects::<api::SyslogProfile>::ALL,
    &Objects::<api::SigningKey>::ALL,
    &Objects::<api::TlsProfile>::ALL,
    &Objects::<api::Upstream>::ALL,
    &Objects::<api::RiskPolicy>::ALL,
    &Objects::<api::AttestationSource>::ALL,
    &Objects::<api::Application>::ALL,
    &Objects::<api::Client>::ALL,
    &Objects::<api::Portal>::ALL,
    &Objects::<api::ResetProfile>::ALL,
    &Objects::<api::OauthClient>::ALL,
    &Objects::<api::Rule>::ALL,
    &Objects::<api::ReplyRule>::ALL,
    &Objects::<api::AlertRule>::ALL,
    &Objects::<api::AlertReceiver>::ALL,
    &Objects::<api::SyslogServer>::ALL,
    &singles::BACKUP,
    &singles::WEB_PUSH,
    &singles::SITES,
];

/// A list of named entries, or a single entry with an empty name.
pub(super) trait Section {
    fn key(&self) -> &'static str;

    /// The permission that a change needs.
    fn permission(&self) -> Permission;

    /// The fields that together name an entry; none if there is only one.
    fn naming_fields(&self) -> &'static [&'static str] {
        &["name"]
    }

    /// A field that is optional in requests, but not in a document.
    fn required_field(&self) -> Option<&'static str> {
        None
    }

    /// A valid value for a missing field or secret that selects a variant, so that the fields next to it can be
    /// checked.
    fn stand_in(&self, _path: &str) -> Option<&'static str> {
        None
    }

    fn is_list(&self) -> bool {
        !self.naming_fields().is_empty()
    }

    /// The names of the entries that exist.
    fn names(&self, site: &Site) -> Vec<String>;

    /// The current settings of an entry, if it exists.
    fn show(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure>;

    /// Removes what another section exports too.
    fn exported(&self, entry: Value) -> Value {
        entry
    }

    /// The default settings of an existing entry.
    fn defaults(&self, site: &Site, name: &str) -> Result<Option<Value>, Failure> {
        self.show(&site.at(Default::default()), name)
    }

    /// Adds the defaults that depend on other settings of the entry.
    fn complete(&self, _entry: &mut Value) {}

    fn omitted(&self, _entry: &Value) -> Omitted {
        Omitted::kept(&[])
    }

    /// What a request has in place of a secret to keep it; none if it leaves the field out.
    fn kept_secret(&self) -> Option<&'static str> {
        None
    }

    /// Creates or changes an entry.
    fn write(&self, job: &Job<'_>, entry: Value) -> Written;

    /// Whether pruning deletes this entry if the document does not list it.
    fn is_prunable(&self, _site: &Site, _name: &str) -> bool {
        false
    }

    /// Deletes an entry that [`Section::is_prunable`].
    fn delete(&self, _site: &Site, _actor: Actor, _name: &str) -> Result<(), Failure> {
        Ok(())
    }
}

/// The secret that was generated for a new object, if any.
pub(super) type Written = Result<Option<Confidential>, Failure>;

/// The creation or change of one entry.
#[derive(Clone, Copy)]
pub(super) struct Job<'a> {
    /// Its changes are staged.
    pub site: &'a Site,
    pub actor: Actor,
    pub name: &'a str,
    /// The ID for a new object.
    pub id: u64,
    /// The paths at which the document differs from an existing entry.
    pub differing: &'a [String],
}

impl Job<'_> {
    /// Plans are not audited, so they must not tell anyone else whether a guessed secret is the stored one.
    pub(super) fn may_compare_secrets(&self) -> bool {
        self.site
            .administrator
            .permit(self.actor, Permission::ExportSecrets)
            .is_ok()
    }
}

#[cfg(test)]
mod tests {
    use strum::IntoEnumIterator;

    #[test]
    fn every_kind_of_configured_object_has_a_section() {
        for kind in quorate_core::ConfiguredKind::iter() {
            assert!(
                super::SECTIONS.iter().any(|section| section.key() == kind.into_str()),
                "{kind:?}"
            );
        }
    }
}
