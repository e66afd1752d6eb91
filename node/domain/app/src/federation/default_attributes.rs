//! The attribute rules of a new SAML client that has no template and no rules of its own.
//!
//! Metadata can ask for these fields under other names, but it cannot ask for other fields.

use quorate_core::Level;
use quorate_core::federation::{AttributeRule, AttributeSource, NameFormat};
use quorate_core::limits::ATTRIBUTE_RULES;
use quorate_saml::RequestedAttribute;
use strum::IntoEnumIterator;

/// Each field with the last parts of its usual names: in LDAP, as an OID, and as a claim type of Microsoft.
const FIELDS: [(&str, &[&str]); 5] = [
    ("username", &["uid", "0.9.2342.19200300.100.1.1"]),
    ("email", &["mail", "emailaddress", "0.9.2342.19200300.100.1.3"]),
    (
        "display_name",
        &["displayname", "cn", "2.16.840.1.113730.3.1.241", "2.5.4.3"],
    ),
    ("given_name", &["givenname", "first_name", "firstname", "2.5.4.42"]),
    ("surname", &["sn", "last_name", "lastname", "2.5.4.4"]),
];

/// A rule for each field, under every name by which the metadata requests it, or else under its own.
#[must_use]
pub fn default_attributes(requested: &[RequestedAttribute], level: Level) -> Vec<AttributeRule> {
    let mut rules = Vec::<AttributeRule>::new();
    for (field, names) in FIELDS {
        let rule = |name: &str| AttributeRule::new(name, AttributeSource::Field(field.into()));
        let is_for_field = |asked: &&RequestedAttribute| {
            let last = asked.name.rsplit([':', '/']).next().unwrap_or_default();
            names.iter().chain([&field]).any(|name| name.eq_ignore_ascii_case(last))
        };
        let count = rules.len();
        // One rule above the limit is enough for the settings to be refused.
        for asked in requested.iter().filter(is_for_field) {
            if rules.len() <= ATTRIBUTE_RULES && rules.iter().all(|it| *it.name != *asked.name) {
                let format = NameFormat::iter().find(|it| asked.format.as_deref() == Some(it.uri()));
                rules.push(AttributeRule {
                    name_format: format.filter(|_| level >= Level::FOURTH),
                    ..rule(&asked.name)
                });
            }
        }
        if rules.len() == count {
            rules.push(rule(field));
        }
    }
    rules
}
