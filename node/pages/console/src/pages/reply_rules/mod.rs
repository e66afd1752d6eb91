//! Reply rules: the attributes and texts that replies carry.

use quorate_api::{Client, ReplyConditions, ReplyRule};
use quorate_core::ConfiguredKind;
use quorate_core::reply::dictionary;

use crate::objects::{Hooks, Kind, Titles, change::take, names};
use crate::pages::{applications, rules};
use crate::prelude::*;

const PLACEHOLDERS: &str =
    "{user} {name} {domain} {display_name} {mail} {mobile} {language} {group} {groups} {client} {application}";

pub(super) static REPLY_RULES: Kind<ReplyRule> = Kind {
    stored: ConfiguredKind::ReplyRule,
    titles: Titles {
        list: t("Reply rules"),
        lead: t("Reply rules add attributes, such as a VLAN or privilege level, to replies. All matching rules apply."),
        add: t("Add a reply rule"),
        created: t("Reply rule created"),
        changed: t("Reply rule changed"),
        disabled: t("Reply rule disabled"),
        enabled: t("Reply rule enabled"),
        deleted: t("Reply rule deleted"),
    },
    columns: &[
        (t("Position"), |_, rule| rule.position.to_string().text()),
        (t("If"), conditions),
        (t("RADIUS attributes"), |_, rule| attributes(rule)),
    ],
    fields,
    hooks: Hooks {
        // The API shows IDs and takes names. This field has another path, so that it shows the name.
        request: |_, request| {
            request["when"]["user"] = take(request, "user");
        },
        question: |visit, rule, request| {
            let saved = rule.and_then(|it| it.when.client_labels.as_deref());
            let warnings = rules::labels::added_and_unused(visit, saved, &request);
            Box::pin(async { Ok(crate::objects::review::question(warnings)) })
        },
        overview: |visit, rule| {
            Box::pin(async { Ok(rules::labels::unused(visit, rule.when.client_labels.as_deref())) })
        },
        ..Hooks::NONE
    },
};

fn conditions(visit: &Visit, ReplyRule { when, .. }: &ReplyRule) -> Text {
    let conditions = [
        (t("Clients"), when.clients.as_slice()),
        (t("Client labels"), when.client_labels.as_deref().unwrap_or_default()),
        (t("Applications"), &when.applications),
        (t("Groups"), &when.groups),
        (t("Name"), when.user.as_slice()),
    ];
    rules::in_one_line(visit, conditions)
}

fn attributes(rule: &ReplyRule) -> Text {
    let attributes = rule.attributes.iter();
    Text::list(attributes.map(|one| format!("{} = {}", one.name, one.value)))
}

fn fields(visit: &Visit, rule: Option<&ReplyRule>) -> Vec<Field> {
    let proposed = ReplyConditions {
        clients: visit.query.all("client").map(str::to_owned).collect(),
        ..ReplyConditions::default()
    };
    let when = rule.map_or(&proposed, |rule| &rule.when);
    let name = |id: &str| names::of(visit, id).unwrap_or(id.to_owned());
    let conditions = vec![
        Field::picks(
            "when.clients",
            t("Clients"),
            visit.state().clients().map(|it| (it.id, it.name.text())),
        )
        .initially(when.clients.clone())
        .hint(t("Any one match is enough.")),
        rules::labels::field(),
        rules::groups_field(),
        Field::line("user", t("User"))
            .initially(when.user.as_deref().map(name))
            .without_default(),
        Field::picks("when.applications", t("Applications"), names::applications(visit)),
    ];
    let known = dictionary::all()
        .filter(|one| one.refused.is_none())
        .map(|one| one.name().into_owned());
    let attribute = vec![
        Field::line("name", t("Attribute"))
            .example("Filter-Id")
            .suggesting(known),
        Field::verbatim("value", t("Value")),
        Field::number("tag", t("Tunnel tag")),
        Field::switch("add", t("Add even if already set")),
    ];
    let reply = vec![
        Field::rows("attributes", t("RADIUS attributes"), attribute)
            .hint(t("Placeholders: {list}").with("list", PLACEHOLDERS)),
        Field::switch("last", t("Skip all later reply rules")),
    ];
    vec![
        Field::line("name", t("Name")).required(),
        rules::position_field(),
        Field::group(t("If"), conditions).hint(t("All conditions that you specify must match.")),
        Field::group(t("Then"), reply),
        applications::message_fields("messages"),
    ]
}

/// The rules that can add to the replies to this client, apart from those for single people.
pub(crate) async fn of_client(visit: &Visit, client: &Client) -> Result<Card, Refused> {
    let mut rules = visit.api(ReplyRule::LIST).all().await?;
    rules.retain(|rule| rule.enabled && rule.when.user.is_none());
    let state = visit.state();
    let stored = state.client_by_name(&client.name);
    rules.retain(|rule| {
        let pair = state.reply_rule_by_name(&rule.name).zip(stored);
        pair.is_some_and(|(rule, client)| rule.when.covers(client))
    });
    let link = |rule: &ReplyRule| Link::new(&rule.name, format!("/reply-rules/{}", rule.id));
    let rows = rules.iter().map(|rule| cells![link(rule), attributes(rule)]);
    let table = Table::new([t("Name"), t("RADIUS attributes")], rows).or(t("No reply rules apply to this client."));
    let address = format!("/reply-rules/new?client={}", client.id);
    let add = Link::new(&REPLY_RULES.titles.add, address).class("button small");
    let add = add.only_if(visit.may(REPLY_RULES.permission()));
    Ok(Card::new(&REPLY_RULES.titles.list).action(add).part(table))
}
