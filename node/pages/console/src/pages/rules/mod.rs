//! Rules, and what a draft of one would have done to last week's logins.

pub(super) mod labels;

use std::collections::BTreeMap;

use quorate_api::{Rule, RuleSettings, WhatIf};
use quorate_core::ConfiguredKind;
use quorate_ui::words;
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::objects::{Hooks, Kind, Titles, Trial, change, names, review};
use crate::pages::applications;
use crate::prelude::*;
use crate::{groups, limits};

const WEEK_MS: u64 = 7 * 86_400_000;

pub(super) static RULES: Kind<Rule> = Kind {
    stored: ConfiguredKind::Rule,
    titles: Titles {
        list: t("Rules"),
        lead: t(
            "The first matching rule chooses a login’s application. If none matches, the client’s default applies.",
        ),
        add: t("Add a rule"),
        created: t("Rule created"),
        changed: t("Rule changed"),
        disabled: t("Rule disabled"),
        enabled: t("Rule enabled"),
        deleted: t("Rule deleted"),
    },
    columns: &[
        (t("Position"), |_, rule| rule.position.to_string().text()),
        (t("If"), conditions),
        (t("Then"), |visit, rule| {
            let application = rule.application.as_ref().and_then(|id| names::of(visit, id));
            application.map_or(t("Reject the login"), Text::Plain)
        }),
    ],
    fields,
    hooks: Hooks {
        request: |_, request| request["refuse"] = request["application"].is_null().into(),
        question: |visit, rule, request| {
            let saved = rule.and_then(|it| it.when.client_labels.as_deref());
            let mut warnings = warnings(rule, &request);
            warnings.extend(labels::added_and_unused(visit, saved, &request));
            Box::pin(async { Ok(review::question(warnings)) })
        },
        overview: |visit, rule| Box::pin(async { Ok(labels::unused(visit, rule.when.client_labels.as_deref())) }),
        trial: Some(Trial {
            field: |address| Field::part(Html::of(LiveTrial(address.to_owned()))),
            run: |visit, request| Box::pin(trial(visit, request)),
        }),
        ..Hooks::NONE
    },
};

/// A rule whose conditions were left empty would replace the application of every client.
fn warnings(rule: Option<&Rule>, request: &Value) -> Vec<Notice> {
    let is_set = |value: &Value| !(value.is_null() || [json!(""), json!([]), json!({})].contains(value));
    let has_conditions = |when: &Value| when.as_object().is_some_and(|all| all.values().any(is_set));
    let is_widened = rule.is_none_or(|rule| has_conditions(&json!(rule.when))) && !has_conditions(&request["when"]);
    let sentence = t("This rule has no conditions, so it applies to every user and every client.");
    Vec::from_iter(is_widened.then(|| Notice::warning(sentence)))
}

fn conditions(visit: &Visit, Rule { when, .. }: &Rule) -> Text {
    let own = [
        (t("Client"), when.client.as_slice()),
        (t("Client labels"), when.client_labels.as_deref().unwrap_or_default()),
        (t("Groups"), &when.groups),
        (t("Name"), when.user.as_slice()),
        (t("Networks"), &when.networks),
        (t("Locations"), when.places.as_deref().unwrap_or_default()),
    ];
    let attributes = when.attributes.iter();
    let attributes = attributes.map(|(name, value)| (name.text(), std::slice::from_ref(value)));
    in_one_line(visit, own.into_iter().chain(attributes))
}

/// The conditions of a rule or a reply rule, each with its label. A condition without values is not set.
pub(crate) fn in_one_line<'a>(visit: &Visit, conditions: impl IntoIterator<Item = (Text, &'a [String])>) -> Text {
    let set = conditions.into_iter().filter(|(_, values)| !values.is_empty());
    let name = |id: &String| names::of(visit, id).unwrap_or_else(|| id.clone());
    let line =
        |(label, values): (Text, &[String])| Text::Joined(vec![label, Text::list(values.iter().map(name))], ": ");
    let lines = Vec::from_iter(set.map(line));
    match lines.is_empty() {
        true => t("Every login"),
        false => Text::Joined(lines, " · "),
    }
}

pub(crate) fn position_field() -> Field {
    Field::number("position", t("Position"))
        .hint(t("Lower numbers come first."))
        .default_text(t("after the last rule"))
        .not_copied()
}

pub(crate) fn groups_field() -> Field {
    groups::several("when.groups", t("Groups")).hint(t("Any one match is enough."))
}

fn fields(visit: &Visit, rule: Option<&Rule>) -> Vec<Field> {
    let state = visit.state();
    let free_name = (1..)
        .map(|number| format!("rule-{number}"))
        .find(|name| state.rule_by_name(name).is_none());
    let clients = state.clients().map(|client| (client.id, client.name.text()));
    let conditions = vec![
        Field::choice("when.client", t("Client"), clients).or_none(t("Any client")),
        Field::line("when.user", t("User name pattern")).example("adm-*"),
        groups_field(),
        labels::field(),
        Field::list("when.networks", t("Networks")).hint(t("Compared with the user’s own IP address.")),
        Field::list("when.places", t("Locations")).hint(t(
            "Countries (DE), regions (US-CA) or AS numbers (AS3320). An unknown location never matches.",
        )),
        Field::pairs("when.attributes", t("RADIUS attributes")).example("NAS-Port-Type = 19"),
    ];
    let mut outcomes = names::applications(visit);
    // A new rule must not start as one that rejects everyone, or that accepts a single factor.
    let has_two_factors = |id: &str| {
        state
            .applications()
            .any(|it| it.id.to_string() == id && it.factors.len() > 1)
    };
    let usual = outcomes.iter().find(|it| has_two_factors(&it.0)).or(outcomes.first());
    let usual = usual.filter(|_| rule.is_none()).map(|it| it.0.clone());
    outcomes.push((String::new(), t("Reject the login")));
    let outcome = Field::choice("application", t("Application"), outcomes)
        .initially(usual)
        .without_default();
    vec![
        Field::line("name", t("Name")).initially(free_name).required(),
        position_field(),
        Field::group(t("If"), conditions).hint(t("All conditions that you specify must match.")),
        Field::group(t("Then"), vec![outcome]),
    ]
}

/// The place in the form where the draft is tried while it is typed.
#[derive(Template)]
#[template(path = "pages/rules/trial.html")]
struct LiveTrial(String);

/// Last week's logins that would go another way with this request.
async fn trial(visit: &Visit, mut request: Value) -> Result<Html, Refused> {
    change::take(&mut request, change::CONFIRM_WITHIN);
    let draft = serde_json::from_value(request).map_err(Refused::internal)?;
    let mut question = WhatIf {
        rules: with_draft(visit.api(Rule::LIST).all().await?, visit.segment(0), draft),
        since_ms: Some(visit.reader.now_ms.saturating_sub(WEEK_MS)),
        ..WhatIf::default()
    };
    let deadline = match visit.is_live() {
        true => Instant::now() + limits::LIVE_TRIAL,
        false => Instant::now() + limits::TRIAL,
    };
    let (mut changes, mut logins, mut unavailable) = (BTreeMap::<_, u64>::new(), 0, 0);
    loop {
        let answer = visit.api(WHAT_IF).send(&question).await?;
        for change in answer.changes {
            let key = [change.user, change.client, change.from, change.to];
            *changes.entry(key).or_default() += change.logins;
        }
        (logins, unavailable, question.after) = (logins + answer.logins, unavailable + answer.unavailable, answer.next);
        if answer.next.is_none() || Instant::now() > deadline {
            break;
        }
    }
    let is_partial = question.after.is_some() || unavailable > 0;
    let partial = is_partial.then(|| Notice::warning(t("Only some of last week’s logins could be evaluated.")));
    Ok(Html::all(partial).and(changed(changes, logins)))
}

/// The rules in force, with the draft in place of the one that it changes.
fn with_draft(rules: Vec<Rule>, id: &str, mut draft: RuleSettings) -> Vec<RuleSettings> {
    let changed = rules.iter().find(|rule| rule.id == id);
    draft.position = draft.position.or(changed.map(|rule| rule.position));
    let others = rules.into_iter().filter(|rule| rule.enabled && rule.id != id);
    let others = others.map(|rule| RuleSettings {
        name: Some(rule.name),
        position: Some(rule.position),
        when: Some(rule.when),
        application: rule.application,
        refuse: rule.refuse,
    });
    others.chain([draft]).collect()
}

fn changed(changes: BTreeMap<[String; 4], u64>, logins: u64) -> Notice {
    let sentence = t("Logins from last week that would be handled differently: {changed} of {all}.");
    let sentence = sentence.with("changed", changes.values().sum::<u64>());
    let notice = Notice::new(Tone::Neutral, sentence.with("all", logins));
    let mut changes = Vec::from_iter(changes);
    changes.sort_by_key(|(_, logins)| std::cmp::Reverse(*logins));
    let shown = changes.iter().take(limits::OBJECTS_PER_PAGE);
    let rows = shown.map(|([user, client, from, to], logins)| cells![user, client, plan(from), plan(to), logins]);
    let columns = [t("User"), t("Client"), t("Current"), t("With this rule"), t("Logins")];
    let table = Table::new(columns, rows).only_if(!changes.is_empty());
    let more = changes.len().saturating_sub(limits::OBJECTS_PER_PAGE);
    let more = t("… and {n} more").with("n", more).only_if(more > 0);
    notice.part(table).part(more)
}

/// The API writes a plan as a reason, or as an application with its factors in brackets.
fn plan(written: &str) -> Text {
    let Some((application, factors)) = written.trim_end_matches(')').rsplit_once(" (") else {
        return words::reason_of(written).map_or(written.text(), |reason| words::reason(reason).name);
    };
    let factors = factors.split(", ").map(|ways| applications::factor(ways.split('+')));
    Text::Joined(vec![application.text(), Text::Joined(factors.collect(), " + ")], ": ")
}
