//! Whether a rule's conditions hold, and which is the first that does not.

use crate::{
    plan::{LoginContext, is_in_any},
    stored::{
        configured::{AttributeTest, Rule, RuleAction, When},
        records::{AttributeKind, EntryName, User, UserName, may_be_in_any},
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
        client: _,
        client_labels: _,
        groups,
        user,
        networks,
        attributes,
        places,
    } = &rule.when;
    if !rule.enabled {
        return Some(Mismatch::Disabled);
    }
    if !rule.when.covers(context.client) {
        return Some(Mismatch::Client);
    }
    let is_refusal = rule.then == RuleAction::Refuse;
    let is_named = |pattern: &EntryName| {
        context.name.is_some_and(|name| is_named_like(name, pattern))
            || (is_refusal && context.user.is_some_and(|user| pattern.has_matched(user)))
    };
    if !user.as_ref().is_none_or(is_named) {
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
    let is_in = |user: &User| match is_refusal {
        true => may_be_in_any(user, groups.iter()),
        false => is_in_any(user, groups),
    };
    let is_member = groups.is_empty() || context.user.is_some_and(is_in);
    (!is_member).then_some(Mismatch::Group)
}

/// Whether the user may be in an unconfirmed successor of one of the rule's groups, or among an emptied one's last
/// members.
pub(super) fn is_unconfirmed_member(rule: &Rule, context: &LoginContext<'_>) -> bool {
    let Some(user) = context.user else {
        return false;
    };
    let mut groups = rule.when.groups.iter();
    groups.any(|group| (group.is_bound() && group.may_have(user)) || group.has_lost(user))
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
