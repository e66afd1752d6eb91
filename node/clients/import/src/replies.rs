//! The reply rules of an import: one for each user and each group to whose accepts FreeRADIUS added something.

use std::collections::BTreeSet;

use quorate_api::{
    ConfiguredObject, FieldProblem, ReplyAttribute, ReplyConditions, ReplyRule, ReplyRuleSettings, ReplyTexts,
};

use crate::formats::{ImportedAttribute, ImportedReply, ReplyOwner, Report};
use crate::{Destination, ErrorImpact, Phase, rows};

/// What became of the reply rules.
#[derive(Debug, Default)]
pub struct ReplyRuleCounts {
    pub created: u64,
    pub there: u64,
    pub left_out: u64,
    /// The first of those that the node refused, with the reasons.
    pub first_left_out: Vec<(String, String)>,
}

/// The rules to create, in their order. Attributes that no rule can send are marked as invalid in the report.
pub fn rules_of(replies: Vec<ImportedReply>, report: &mut Report) -> Vec<ReplyRuleSettings> {
    let rules = replies.into_iter().map(|reply| {
        let (name, when) = match reply.whose {
            ReplyOwner::User(user) => {
                let user = user.to_string();
                let when = ReplyConditions {
                    user: Some(user.clone()),
                    ..ReplyConditions::default()
                };
                (format!("radreply-{user}"), when)
            }
            ReplyOwner::Group(group) => {
                let name = format!("radgroupreply-{group}");
                let groups = vec![group];
                let when = ReplyConditions {
                    groups,
                    ..ReplyConditions::default()
                };
                (name, when)
            }
        };
        let is_message = |one: &ImportedAttribute| one.name.eq_ignore_ascii_case("Reply-Message");
        let (messages, attributes): (Vec<_>, Vec<_>) = reply.attributes.into_iter().partition(is_message);
        let lines: Vec<String> = messages.iter().map(|one| escaped(&one.value)).collect();
        ReplyRuleSettings {
            name: Some(name),
            when: Some(when),
            attributes: Some(attributes.iter().filter_map(|one| attribute(one, report)).collect()),
            messages: ReplyTexts {
                accept: (!lines.is_empty()).then(|| lines.join(" ")),
                ..ReplyTexts::default()
            },
            last: Some(reply.last),
            ..ReplyRuleSettings::default()
        }
    });
    let is_empty = |rule: &ReplyRuleSettings| rule.attributes.iter().all(Vec::is_empty) && rule.messages.is_empty();
    rules.filter(|rule| !is_empty(rule)).collect()
}

fn attribute(read: &ImportedAttribute, report: &mut Report) -> Option<ReplyAttribute> {
    let attribute = quorate_core::ReplyAttribute {
        name: read.name.as_str().into(),
        tag: read.tag,
        value: escaped(&read.value).into(),
        adds: read.adds,
        secret: None,
    };
    let problems: Vec<FieldProblem> = attribute
        .check()
        .into_iter()
        .map(|violation| FieldProblem::new(&read.name, violation.problem, violation.hint))
        .collect();
    rows::refuse(report, read.row, &problems);
    problems.is_empty().then(|| ReplyAttribute {
        name: attribute.name.into(),
        tag: attribute.tag,
        value: attribute.value.into(),
        add: attribute.adds,
    })
}

/// Braces begin a placeholder in Quorate, but not in FreeRADIUS.
fn escaped(text: &str) -> String {
    text.replace('{', "{{").replace('}', "}}")
}

/// Creates the rules one by one. Those whose name exists stay as they are.
///
/// # Errors
/// No node answers, or this is not the time or the caller for reply rules. What was created until then stays.
pub async fn send<D: Destination>(api: &D, rules: &[ReplyRuleSettings]) -> Result<ReplyRuleCounts, D::Error> {
    let mut made = ReplyRuleCounts::default();
    if rules.is_empty() {
        return Ok(made);
    }
    let there = api.reply_rules().await?;
    let there: BTreeSet<String> = there.into_iter().map(|rule| rule.name).collect();
    for (done, rule) in rules.iter().enumerate() {
        api.progress(Phase::ReplyRules, done, rules.len());
        let name = rule.name.clone().unwrap_or_default();
        if there.contains(&name) {
            made.there += 1;
            continue;
        }
        let Err(error) = api.call(ReplyRule::CREATE.without_preview(), &[], Some(rule)).await else {
            made.created += 1;
            continue;
        };
        let ErrorImpact::Invalid(why) = D::setback(&error) else {
            return Err(D::interrupted(error, Phase::ReplyRules));
        };
        made.left_out += 1;
        if made.first_left_out.len() < quorate_core::limits::IMPORT_LEFT_OUT_SHOWN {
            made.first_left_out.push((name, why));
        }
    }
    Ok(made)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replies_become_rules_in_their_order_without_what_no_rule_can_send() {
        let file = include_bytes!("../../import/tests/fixtures/freeradius-replies.sql");
        let import = crate::formats::read(file, &crate::formats::Options::default()).expect("a dump");
        let mut report = import.report;
        let rules = rules_of(import.replies, &mut report);
        let shown: Vec<_> = rules
            .iter()
            .map(|rule| {
                let attributes = rule.attributes.iter().flatten();
                let values: Vec<&str> = attributes.map(|one| one.value.as_str()).collect();
                (rule.name.as_deref().unwrap_or_default(), values.join(" "), rule.last)
            })
            .collect();
        let expected = [
            ("radreply-alice", "10.8.0.7", false),
            ("radreply-bob", "contractors", true),
            ("radgroupreply-staff", "VLAN IEEE-802 20 OU=staff;", false),
            ("radgroupreply-guests", "VLAN IEEE-802 30", true),
        ];
        assert_eq!(
            shown,
            expected.map(|(name, values, last)| (name, values.to_owned(), Some(last)))
        );
        assert_eq!(rules[0].messages.accept.as_deref(), Some("Welcome {{back}}"));
        let wrong: Vec<String> = report.wrong().map(|row| row.outcome.sentence()).collect();
        for (sentence, part) in wrong.iter().zip([
            "Tunnel-Password contains a secret",
            "op must be =, := or += to send an attribute",
            "value is computed by FreeRADIUS",
            "Shoe-Size is not an attribute that is allowed in an Access-Accept",
        ]) {
            assert!(sentence.starts_with(part), "{sentence}");
        }
        assert_eq!(wrong.len(), 4);
    }
}
