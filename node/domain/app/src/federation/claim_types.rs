//! Turns the values that attribute rules give into a claim of the right JSON type.

use quorate_core::audit::FederationProblem as Problem;
use quorate_core::federation::{AttributeRule, AttributeSource, ClaimType};
use serde_json::Value;

use super::Rejection;

/// The claim of these rules, which have the same name; `None` if it is not sent.
pub(super) fn claim(
    rules: &[&AttributeRule],
    typed_claims: bool,
    values: Vec<String>,
) -> Result<Option<Value>, Rejection> {
    let named = rules.iter().find_map(|rule| rule.claim_type);
    let first = values.first().map(String::as_str);
    Ok(
        match named.unwrap_or_else(|| implied(rules, typed_claims, values.len())) {
            ClaimType::List => (first.is_some() || named.is_some() || typed_claims).then(|| values.into()),
            ClaimType::Text => first.map(Value::from),
            ClaimType::Json => first.map(serde_json::from_str::<Value>).transpose().map_err(|_| {
                let name = rules.first().map_or("", |rule| &*rule.name);
                Rejection::new(Problem::Attribute, format_args!("{name} is not valid JSON"))
            })?,
        },
    )
}

/// A claim that can have a value for each of several groups is always a list, so that all users get the same type.
fn implied(rules: &[&AttributeRule], typed_claims: bool, count: usize) -> ClaimType {
    let lists_groups = rules.iter().any(|it| matches!(it.source, AttributeSource::Groups(_)));
    let is_conditional = rules.iter().any(|it| it.if_group.is_some());
    match count > 1 || lists_groups || (is_conditional && (rules.len() > 1 || !typed_claims)) {
        true => ClaimType::List,
        false => ClaimType::Text,
    }
}
