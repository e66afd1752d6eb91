//! What is broken and what to do about it, the worst first.

use std::cmp::Reverse;

use quorate_app::nodes::{Connection, Heads, Health, JobState, Survey};

use super::services;
use crate::pages::cluster::words;
use crate::prelude::*;
use crate::ways_in;

pub(super) struct Finding {
    /// Bad if logins fail or evidence is at stake.
    pub(super) tone: Tone,
    pub(super) what: Text,
    pub(super) remedy: Text,
    /// The page that has more; may be empty.
    pub(super) address: String,
}

impl Finding {
    pub(super) fn new(tone: Tone, what: Text, remedy: Text, address: impl Into<String>) -> Self {
        let address = address.into();
        Self {
            tone,
            what,
            remedy,
            address,
        }
    }
}

/// The sentence on top, and the others.
pub(super) fn of(visit: &Visit, survey: &Survey, failure_spike: Option<Finding>) -> (Finding, Vec<Finding>) {
    let mut found = of_nodes(survey);
    found.extend(of_connections(visit, survey));
    found.extend(failure_spike);
    found.sort_by_key(|finding| Reverse(finding.tone));
    let works = t("Logins work at all sites");
    let first = match found.is_empty() {
        true => Finding::new(Tone::Good, works, words::margin(survey), "/cluster"),
        false => found.remove(0),
    };
    found.extend(of_upkeep(survey));
    (first, found)
}

/// A warning if one thing alone is enough to log in somewhere.
pub(super) async fn of_ways_in(visit: &Visit) -> Option<Finding> {
    let analysis = &visit.services.administrator.analysis;
    let found = analysis.known_weakest_ways(visit.actor()).await?;
    let count = found.ways.iter().filter(|way| way.is_single_factor()).count();
    let (what, remedy) = (ways_in::single_factor(count as u64), t("See which settings fix this."));
    (count > 0).then(|| Finding::new(Tone::Warning, what, remedy, ways_in::PATH))
}

fn of_nodes(survey: &Survey) -> Vec<Finding> {
    let mut found = Vec::new();
    if survey.heads() == Heads::Different {
        let (tone, what, remedy) = words::heads(survey);
        found.push(Finding::new(tone, what, remedy, "/cluster"));
    }
    for node in &survey.nodes {
        let Some((what, remedy)) = words::trouble(node) else {
            continue;
        };
        let mut at_site = survey.reports().filter(|(member, _)| member.site == node.member.site);
        let is_only_late = node.report.is_none() && node.member.release.is_some();
        let is_minor = is_only_late || at_site.any(|(_, report)| report.serves);
        let tone = if is_minor { Tone::Warning } else { Tone::Bad };
        found.push(Finding::new(tone, what, remedy, words::address(&node.member)));
    }
    found
}

fn of_connections(visit: &Visit, survey: &Survey) -> Vec<Finding> {
    let (state, mut found) = (visit.state(), Vec::new());
    let mut note = |tone, what: Text, name: &str, address: String| {
        let remedy = t("Run its test to see which step fails.");
        found.push(Finding::new(tone, what.with("name", name), remedy, address));
    };
    let is_down = |one: &Connection| one.health == Health::Down;
    for directory in state.directories() {
        let views = services::controllers(survey, directory.id);
        let (tone, what) = if views.iter().any(|view| view.iter().all(is_down)) {
            (Tone::Bad, t("The directory {name} is not responding"))
        } else if views.iter().any(|view| view.iter().any(is_down)) {
            (Tone::Warning, t("A server of the directory {name} is not responding"))
        } else {
            continue;
        };
        note(tone, what, &directory.name, format!("/directories/{}", directory.id));
    }
    for gateway in state.gateways() {
        if services::gateway(survey, gateway.id) == Health::Down {
            let what = t("The message gateway {name} is not delivering");
            note(Tone::Warning, what, &gateway.name, format!("/gateways/{}", gateway.id));
        }
    }
    found
}

/// What needs attention although logins work.
fn of_upkeep(survey: &Survey) -> Vec<Finding> {
    let mut found = Vec::new();
    let mut note = |what, remedy, address: &str| found.push(Finding::new(Tone::Warning, what, remedy, address));
    for (member, report) in survey.reports() {
        if report.jobs.iter().any(|(_, state)| *state > JobState::CatchingUp) {
            let what = t("A background job is failing on {node}").with("node", &member.name);
            note(what, t("See the node’s page for details."), &words::address(member));
        }
    }
    let mut receivers = survey
        .reports()
        .flat_map(|(_, it)| it.syslog.iter().chain(&it.alerts.targets));
    if receivers.any(|receiver| receiver.health == Health::Down) {
        let what = t("Alerts or syslog messages are not being delivered");
        note(what, t("Check the receivers."), "/alerts");
    }
    let firing: usize = survey.reports().map(|(_, report)| report.alerts.firing.len()).sum();
    if firing > 0 {
        let what = t("{n} alert is active|{n} alerts are active").with("n", firing);
        note(what, "".text(), "/alerts");
    }
    found
}
