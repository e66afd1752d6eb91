//! Values and texts with placeholders, in the syntax of message texts: `{user}`; `{{` and `}}` are braces.

use std::borrow::Cow;

use super::Login;
use crate::{
    plan::memberships,
    stored::{
        configured::Origin,
        records::{Group, User},
    },
};

/// The placeholders that say something about the user.
pub(super) const ABOUT_USER: [&str; 9] = [
    "user",
    "name",
    "domain",
    "display_name",
    "mail",
    "mobile",
    "language",
    "group",
    "groups",
];

/// The placeholders that strangers may see.
pub(super) const ABOUT_CLIENT: [&str; 2] = ["client", "application"];

enum Part<'t> {
    Text(&'t str),
    Value(&'t str),
}

/// The first placeholder that is not `known`, or an open brace.
pub(super) fn mistake(template: &str, known: impl Fn(&str) -> bool) -> Option<&str> {
    parts(template).find_map(|part| match part {
        Part::Value(name) if !known(separated(name).0) => Some(name),
        Part::Value(_) | Part::Text(_) => None,
    })
}

/// Whether the text has a placeholder.
pub(super) fn is_fixed(template: &str) -> bool {
    parts(template).all(|part| matches!(part, Part::Text(_)))
}

/// What the template is without its placeholders.
pub(super) fn fixed_text(template: &str) -> String {
    let text = parts(template).filter_map(|part| match part {
        Part::Text(text) => Some(text),
        Part::Value(_) => None,
    });
    text.collect()
}

/// The values that the template stands for: one, or one for each group with `{group}`. `keep` says which characters a
/// placeholder's value may have; others are left out.
///
/// # Errors
/// The placeholder that has no value for this login.
pub(super) fn fill<'t>(
    template: &'t str,
    login: &Login<'_>,
    named: &[Group],
    keep: fn(char) -> bool,
) -> Result<Vec<String>, &'t str> {
    let groups = groups(login, named);
    let is_for_each = parts(template).any(|part| matches!(part, Part::Value("group")));
    let turns: Vec<Option<&str>> = match is_for_each {
        true if groups.is_empty() => return Err("group"),
        true => groups.iter().copied().map(Some).collect(),
        false => vec![None],
    };
    let filled = turns.into_iter().map(|group| {
        let part = |part| match part {
            Part::Text(text) => Ok(text.to_owned()),
            Part::Value(name) => {
                let value = value(name, login, group, &groups).ok_or(name)?;
                Ok(value.chars().filter(|character| keep(*character)).collect())
            }
        };
        parts(template).map(part).collect::<Result<String, _>>()
    });
    filled.collect()
}

fn value<'a>(name: &str, login: &Login<'a>, group: Option<&'a str>, groups: &[&str]) -> Option<Cow<'a, str>> {
    let user = || login.user.map(|user| &user.name);
    let origin = |field: fn(&Origin) -> &str| login.user?.origin.as_deref().map(field);
    let text: Cow<'a, str> = match separated(name) {
        ("client", _) => (*login.client.name).into(),
        ("application", _) => (*login.application.name).into(),
        ("user", _) => user()?.to_string().into(),
        ("name", _) => (*user()?.name).into(),
        ("domain", _) => (*user()?.domain).into(),
        ("display_name", _) => (*login.user?.display_name).into(),
        ("mail", _) => origin(|origin| &origin.mail)?.into(),
        ("mobile", _) => origin(|origin| &origin.mobile)?.into(),
        ("language", _) => login.user.map(User::language)?.into(),
        ("group", _) => group?.into(),
        ("groups", separator) => groups.join(separator).into(),
        _ => return None,
    };
    (!text.is_empty()).then_some(text)
}

/// The user's groups that the rule names, or all of them if it names none.
fn groups<'a>(login: &Login<'a>, named: &[Group]) -> Vec<&'a str> {
    let is_meant =
        |(group, directory): &(&Group, _)| named.is_empty() || named.iter().any(|one| one.means(group, *directory));
    let meant = login.user.into_iter().flat_map(memberships).filter(is_meant);
    let mut groups: Vec<&str> = meant.map(|(group, _)| &**group).collect();
    groups.sort_unstable();
    groups.dedup_by(|one, other| one.eq_ignore_ascii_case(other));
    groups
}

/// `{groups}` separates by commas, and `{groups;}` by the character before the brace.
fn separated(name: &str) -> (&str, &str) {
    match name.strip_prefix("groups") {
        Some("") => ("groups", ","),
        Some(separator @ (";" | "," | ":" | "+" | "|")) => ("groups", separator),
        _ => (name, ""),
    }
}

/// The parts in their order. An open brace is a placeholder that no one knows.
fn parts(template: &str) -> impl Iterator<Item = Part<'_>> {
    let mut rest = template;
    std::iter::from_fn(move || {
        let (part, length) = match rest.find(['{', '}']) {
            _ if rest.is_empty() => return None,
            None => (Part::Text(rest), rest.len()),
            Some(0) if rest.starts_with("{{") || rest.starts_with("}}") => (Part::Text(&rest[..1]), 2),
            Some(0) if rest.starts_with('}') => (Part::Text(&rest[..1]), 1),
            Some(0) => match rest.find('}') {
                Some(end) => (Part::Value(rest[1..end].trim()), end + 1),
                None => (Part::Value(rest), rest.len()),
            },
            Some(place) => (Part::Text(&rest[..place]), place),
        };
        rest = &rest[length..];
        Some(part)
    })
}
