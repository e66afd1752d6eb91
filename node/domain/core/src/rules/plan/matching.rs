//! Whether a rule's conditions hold, and which is the first that does not.

use crate::{
    plan::{LoginContext, is_in_any},
    stored::{
        configured::{AttributeTest, Rule, When},
        records::{AttributeKind, UserName},
    },
    values::{glob, level::Level},
};

/// Why a rule does not apply to a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Mismatch {
    /// The rule is disabled.
    Disabled,
    /// The login comes through another client.
    Client,
    /// The user name does not match the pattern.
    User,
    /// The user's address is in none of the networks.
    Network,
    /// The client does not report the user's address, or not in a readable form.
    NoAddress,
    /// The user's address is in none of the places, or its location is unknown.
    Place,
    /// This attribute has another value, or is missing.
    Attribute(AttributeKind),
    /// The user is in none of the groups.
    Group,
}

/// The first condition that does not hold. Cheap conditions come first, because this runs for every verdict on every
/// node.
pub(super) fn mismatch(rule: &Rule, context: &LoginContext<'_>, level: Level) -> Option<Mismatch> {
    let When {
        client,
        groups,
        user,
        networks,
        attributes,
        places,
    } = &rule.when;
    if !rule.enabled {
        return Some(Mismatch::Disabled);
    }
    if client.is_some_and(|client| client != context.client.id) {
        return Some(Mismatch::Client);
    }
    let is_named = |pattern: &str| context.name.is_some_and(|name| is_named_like(name, pattern));
    if !user.as_deref().is_none_or(is_named) {
        return Some(Mismatch::User);
    }
    if !networks.is_empty() {
        match context.address(level) {
            None => return Some(Mismatch::NoAddress),
            Some(address) if networks.iter().any(|network| network.contains(address)) => (),
            Some(_) => return Some(Mismatch::Network),
        }
    }
    if !places.is_empty()
        && !context
            .location
            .is_some_and(|it| places.iter().any(|place| place.matches(&it)))
    {
        return Some(Mismatch::Place);
    }
    if let Some(test) = attributes.iter().find(|test| !holds(test, context)) {
        return Some(Mismatch::Attribute(test.kind));
    }
    let is_member = groups.is_empty() || context.user.is_some_and(|user| is_in_any(user, groups));
    (!is_member).then_some(Mismatch::Group)
}

/// Whether a name matches the pattern of a rule.
pub fn is_named_like(name: &UserName, pattern: &str) -> bool {
    match pattern.contains('@') {
        true => glob::is_like(&format!("{}@{}", name.name, name.domain), pattern),
        false => glob::is_like(&name.name, pattern),
    }
}

fn holds(test: &AttributeTest, context: &LoginContext<'_>) -> bool {
    let text = context.attribute(test.kind).and_then(|value| test.kind.text(value));
    text.is_some_and(|text| glob::is_like(&text, &test.value))
}
