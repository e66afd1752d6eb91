//! Alerts: which are active, by which rules, and whether they arrive.

mod administrators;
pub(super) mod receivers;
pub(super) mod rules;
pub(super) mod syslog;

use std::collections::BTreeMap;

use quorate_alerts::RuleKind;
use quorate_app::nodes::Survey;

use crate::objects::connections;
use crate::pages::cluster::alert_words::{condition, threshold};
use crate::pages::{cluster::words, node_settings};
use crate::prelude::*;

const SEND_TEST: Text = t("Send a test alert");

pub(super) fn routes(routes: Routes) -> Routes {
    administrators::routes(routes).page("/alerts", Permission::ReadCluster, show)
}

async fn show(visit: Visit) -> Outcome {
    let survey = visit.survey().await?;
    let lead = t("When a problem needs attention, each node sends an alert by email, webhook or syslog.");
    let page = Page::new(t("Alerts")).lead(lead);
    let administrators = administrators::card(&visit).part(node_settings::overridden_in(&survey, &["mail"]));
    let cards = [
        active(&survey),
        administrators,
        receivers(&visit, &survey),
        rules(&visit, &survey),
    ];
    visit.show(page.part(words::unreported(&survey)).part(Html::all(cards)))
}

fn active(survey: &Survey) -> Card {
    let rows = survey.reports().flat_map(|(member, report)| {
        report.alerts.firing.iter().map(move |alert| {
            let text = alert.message.as_ref().map_or_else(|| alert.text.text(), ToText::text);
            let what = words::because(Badge(Tone::Bad, condition(&alert.rule)), text);
            let help = alert.rule.parse::<RuleKind>().map(RuleKind::help);
            let help = help.ok().map(|it| Link::new(t("What to do"), it.path()));
            [
                what,
                words::link(member),
                Text::Time(alert.since_ms).html(),
                Html::all(help),
            ]
        })
    });
    let table = Table::new([t("Alert"), t("Node"), t("Since"), t("Actions")], rows);
    Card::new(t("Active alerts")).part(table.or(t("No active alerts")))
}

/// Equal rules share a row, so a node that lacks one stands out.
fn rules(visit: &Visit, survey: &Survey) -> Card {
    let mut nodes = BTreeMap::<_, Vec<_>>::new();
    for (member, report) in survey.reports() {
        for rule in &report.alerts.rules {
            nodes.entry(rule).or_default().push(&member.name);
        }
    }
    let rows = nodes.into_iter().map(|((label, settings), names)| {
        let settings = Text::list(
            settings
                .iter()
                .filter(|it| it.0 != "interval_s" && it.1 > 0)
                .map(|(name, value)| threshold(name, *value)),
        );
        let nodes = match survey.nodes.iter().all(|node| names.contains(&&node.member.name)) {
            true => Badge(Tone::Good, t("All nodes")),
            false => Badge(Tone::Warning, t("Only on {nodes}").with("nodes", Text::list(names))),
        };
        let important = Badge(Tone::Neutral, t("Important")).only_if(label.parse().is_ok_and(RuleKind::is_important));
        [
            rule_link(visit, label).and(important).within("row"),
            settings.within("muted"),
            nodes.html(),
        ]
    });
    let table = Table::new([t("Rule"), t("Settings"), t("Nodes")], rows);
    let add = Link::new(t("Add an alert rule"), "/alert-rules/new").class("button small");
    Card::new(t("Rules in effect"))
        .action(add.only_if(visit.may(Permission::ManageCluster)))
        .part(node_settings::overridden_in(survey, &["alert"]))
        .part(table.or(t("No alert rules are configured, so no alerts are sent.")))
}

/// Leads to the cluster's rule for a condition, or to the form that replaces the built-in one.
fn rule_link(visit: &Visit, label: &str) -> Html {
    let address = match visit.state().alert_rules().find(|it| *it.rule == *label) {
        Some(stored) => format!("/alert-rules/{}", stored.id),
        None if visit.may(Permission::ManageCluster) => format!("/alert-rules/new?rule={label}"),
        None => return condition(label).html(),
    };
    Link::new(condition(label), address).html()
}

fn receivers(visit: &Visit, survey: &Survey) -> Card {
    let mut all = Vec::from_iter(survey.reports().flat_map(|(member, report)| {
        let receivers = report.alerts.targets.iter().chain(&report.syslog);
        receivers.map(move |to| (connections::name(to), member, to))
    }));
    all.sort_by_key(|(name, ..)| *name);
    let rows = all
        .into_iter()
        .map(|(name, member, to)| cells![name, words::link(member), words::connection(to)]);
    let table = Table::new([t("Receiver"), t("Node"), t("Status")], rows);
    let add = Link::new(t("Add a receiver"), "/alert-receivers/new").class("button small");
    Card::new(t("Receivers"))
        .action(add.only_if(visit.may(Permission::ManageCluster)))
        .part(node_settings::overridden_in(survey, &["webhook", "syslog"]))
        .part(table.or(receivers::RECEIVERS.titles.lead.clone()))
}
