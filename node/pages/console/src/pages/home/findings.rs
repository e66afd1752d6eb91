//! What is broken and what to do about it, the worst first.

use std::cmp::Reverse;

use quorate_analysis::weakest::Fix;
use quorate_app::nodes::{Heads, Survey, recent_returns};

use super::impaired;
use crate::pages::cluster::alert_words::condition;
use crate::pages::cluster::words;
use crate::prelude::*;
use crate::{isolation, ways_in};

const DEADLINE_RULE: &str = "enrolment_deadline";

/// Conditions that have a finding of their own. Their alerts would repeat it, and outlast it by a minute.
const SEEN_DIRECTLY: &[&str] = &[
    "quorum_lost",
    "member_down",
    "replica_down",
    "clock_fenced",
    "disk_full",
    "job_failing",
    "directory_down",
    "gateway_down",
    "service_down",
    DEADLINE_RULE,
    "member_isolated",
    "isolation_code_reused",
    "isolation_needs_review",
];

pub(super) struct Finding {
    /// Bad if logins fail or evidence is at stake.
    pub(super) tone: Tone,
    pub(super) what: Text,
    pub(super) remedy: Text,
    /// The page that has more; may be empty.
    pub(super) address: String,
    /// The label of the button that leads there.
    pub(super) action: Text,
    pub(super) since_ms: Option<u64>,
    /// For what only this page notices, so that no node knows when it started.
    noticed_ms: Option<u64>,
}

impl Finding {
    pub(super) fn new(tone: Tone, what: Text, remedy: Text, address: impl Into<String>) -> Self {
        let address = address.into();
        Self {
            tone,
            what,
            remedy,
            address,
            action: t("Details"),
            since_ms: None,
            noticed_ms: None,
        }
    }

    pub(super) fn since(self, since_ms: Option<u64>) -> Self {
        Self { since_ms, ..self }
    }

    pub(super) fn time(&self) -> Text {
        match self.noticed_ms {
            Some(at_ms) => t("Checked at {time}").with("time", Text::Clock(at_ms)),
            None => words::since(self.since_ms),
        }
    }

    fn noticed(self, noticed_ms: Option<u64>) -> Self {
        Self { noticed_ms, ..self }
    }

    pub(super) fn action(self, action: Text) -> Self {
        Self { action, ..self }
    }
}

/// The sentence on top, whether logins work unless that sentence says so, and the other faults.
pub(super) fn of(
    visit: &Visit,
    survey: &Survey,
    failure_spike: Option<Finding>,
) -> (Finding, Option<Badge>, Vec<Finding>) {
    let mut found = of_nodes(survey, visit.reader.now_ms);
    let (of_logins, of_other_services) = impaired::findings(&visit.state(), survey);
    found.extend(of_logins);
    let alarms = isolation::alarms(visit, &survey.status);
    let logins = if found.iter().any(|it| it.tone == Tone::Bad) {
        Badge(Tone::Bad, t("Some logins fail"))
    } else if failure_spike.is_some() || !alarms.is_empty() {
        Badge(Tone::Warning, t("Some logins may fail"))
    } else {
        Badge(Tone::Good, t("Logins work"))
    };
    found.extend(failure_spike);
    for (what, meaning) in alarms {
        found.push(Finding::new(Tone::Warning, what, meaning, isolation::PATH));
    }
    found.extend(of_returns(visit));
    if survey.heads() == Heads::Different {
        let (tone, what, remedy) = words::heads(survey);
        found.insert(
            0,
            Finding::new(tone, what, remedy, "/cluster").noticed(Some(visit.reader.now_ms)),
        );
    }
    let logins = (!found.is_empty()).then_some(logins);
    found.sort_by_key(|finding| Reverse(finding.tone));
    let works = t("Logins work at all sites");
    let first = match found.is_empty() {
        true => Finding::new(Tone::Good, works, margin(visit, survey), "/cluster"),
        false => found.remove(0),
    };
    found.extend(of_other_services);
    found.extend(of_upkeep(survey));
    (first, logins, found)
}

/// What an administrator should decide or do, although nothing is broken.
pub(super) fn tasks(visit: &Visit, survey: &Survey, ways_in: Option<Finding>) -> Html {
    let mut tasks = Vec::from_iter(ways_in.into_iter().chain(of_deadlines(survey)));
    let unprotected = crate::pages::policy::unprotected_admins(visit).filter(|_| visit.may(Permission::ManagePolicy));
    tasks.extend(unprotected.map(|(what, remedy)| Finding::new(Tone::Neutral, what, remedy, "/policy")));
    let is_empty = tasks.is_empty();
    Card::new(t("Tasks")).part(Html::of(Tasks(tasks))).only_if(!is_empty)
}

#[derive(Template)]
#[template(path = "pages/home/tasks.html")]
struct Tasks(Vec<Finding>);

/// A device that was set up before the cluster grew may know only one node, and no node can tell.
fn margin(visit: &Visit, survey: &Survey) -> Text {
    let has_devices = visit.state().clients().any(|it| it.enabled && !it.secrets.is_empty());
    let mut sentences = vec![words::margin(survey)];
    if has_devices && words::spare_nodes(survey) > Some(0) {
        sentences.push(t(
            "Make sure that every RADIUS device has the addresses of several nodes, or of a load balancer.",
        ));
    }
    Text::Joined(sentences, " ")
}

/// A warning if one thing alone is enough to log in somewhere, or a note if that is not known.
pub(super) async fn of_ways_in(visit: &Visit) -> Option<Finding> {
    let analysis = &visit.services.administrator.analysis;
    let found = analysis.known_weakest_ways(visit.actor()).await?;
    let causes = quorate_analysis::weakest::causes(&found.ways);
    if let Some(cause) = causes.first().filter(|it| it.ways[0].is_single_factor()) {
        let state = visit.state();
        let client = state.client(cause.ways[0].client).map_or("console", |it| &it.name);
        let (what, remedy) = (
            ways_in::single_factor(cause.users, client),
            t("See which settings fix this."),
        );
        // Proxied users and computers are not counted. Any other way without users waits for the first new user.
        let is_relayed = matches!(
            cause.ways[0].fix(),
            Some(Fix::ProxiedRealms(_) | Fix::Computers(_) | Fix::MacBypass(_) | Fix::ExemptDns(_))
        );
        let tone = if cause.users > 0 || is_relayed {
            Tone::Warning
        } else {
            Tone::Neutral
        };
        return Some(Finding::new(tone, what, remedy, ways_in::PATH));
    }
    let what = match found.unexamined_users {
        0 => return None,
        // Home does not wait for a search.
        users if users == visit.state().user_count() as u64 => t("The check for weak ways in has not finished."),
        users => ways_in::left_out(users),
    };
    let remedy = t("Open the report for the current result.");
    Some(Finding::new(Tone::Neutral, what, remedy, ways_in::PATH))
}

fn of_nodes(survey: &Survey, now_ms: u64) -> Vec<Finding> {
    let mut found = Vec::new();
    for node in &survey.nodes {
        let Some((what, remedy)) = words::trouble(node) else {
            continue;
        };
        let mut at_site = survey.reports().filter(|(member, _)| member.site == node.member.site);
        let is_only_late = node.report.is_none() && node.member.release.is_some();
        let is_replica = node.member.kind == quorate_app::MemberKind::Replica;
        let is_minor = is_only_late || is_replica || at_site.any(|(_, report)| report.serves);
        let tone = if is_minor { Tone::Warning } else { Tone::Bad };
        let finding = Finding::new(tone, what, remedy, words::address(&node.member))
            .since(words::trouble_since_ms(node))
            .noticed(is_only_late.then_some(now_ms));
        found.push(finding.action(t("Check {node}").with("node", &node.member.name)));
    }
    found
}

fn of_returns(visit: &Visit) -> Vec<Finding> {
    let mut found = Vec::new();
    for report in recent_returns(&visit.state(), visit.reader.now_ms) {
        let (tone, rule) = match (report.reused_codes, report.withdrawn, report.lost_entries) {
            (0, 0, 0) => continue,
            (0, ..) => (Tone::Warning, "isolation_needs_review"),
            _ => (Tone::Bad, "isolation_code_reused"),
        };
        let remedy = t("Read the report of the isolation, and contact the users in it.");
        found.push(Finding::new(tone, condition(rule), remedy, isolation::PATH).since(report.returned_ms));
    }
    found
}

/// The leader has counted the users for its alert, which names the date.
fn of_deadlines(survey: &Survey) -> Vec<Finding> {
    let firing = survey.reports().flat_map(|(_, report)| &report.alerts.firing);
    let findings = firing.filter(|it| it.rule == DEADLINE_RULE).map(|alert| {
        Finding::new(
            Tone::Neutral,
            condition(DEADLINE_RULE),
            alert.message.text(),
            "/rollout",
        )
        .since(Some(alert.since_ms))
    });
    findings.collect()
}

/// What needs attention although logins work.
fn of_upkeep(survey: &Survey) -> Vec<Finding> {
    let mut found = Vec::new();
    let mut note = |what, remedy, address: &str, since_ms| {
        found.push(Finding::new(Tone::Warning, what, remedy, address).since(since_ms))
    };
    for (member, report) in survey.reports() {
        if report.jobs().iter().any(|job| job.state.is_failing()) {
            let what = t("A background job is failing on {node}").with("node", &member.name);
            note(
                what,
                t("See the node’s page for details."),
                &words::address(member),
                report.alerts.jobs_failing_since_ms,
            );
        }
    }
    let mut firing = Vec::from_iter(survey.reports().flat_map(|(_, report)| {
        // Earlier releases do not list their failing services.
        let is_unlisted = |rule: &str| report.impaired.is_none() && matches!(rule, "directory_down" | "gateway_down");
        let alerts = report.alerts.firing.iter();
        alerts.filter(move |it| !SEEN_DIRECTLY.contains(&it.rule.as_str()) || is_unlisted(&it.rule))
    }));
    firing.sort_by_key(|alert| (&alert.rule, alert.since_ms));
    firing.dedup_by_key(|alert| &alert.rule);
    for alert in firing {
        note(condition(&alert.rule), "".text(), "/alerts", Some(alert.since_ms));
    }
    found
}
