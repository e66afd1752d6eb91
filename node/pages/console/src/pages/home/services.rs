//! Nodes, background jobs, directories and gateways, each in the worst state that any node reports.

use std::collections::BTreeMap;

use quorate_app::nodes::{Connection, Health, JobState, Survey};
use quorate_core::{DirectoryId, GatewayId, State};

use crate::objects::connections;
use crate::pages::cluster::{node, words};
use crate::prelude::*;

pub(super) fn cards(visit: &Visit, survey: &Survey) -> Html {
    let state = visit.state();
    let what_if = Link::new(t("Simulate an outage"), "/outages").class("button small");
    let cards = [
        card(t("Nodes"), nodes(visit, survey)).action(what_if),
        card(t("Background jobs"), jobs(survey)),
        card(t("Directories"), directories(&state, survey)),
        card(t("Message gateways"), gateways(&state, survey)),
    ];
    Html::of(Cards(Html::all(cards)))
}

/// An update of the headline replaces them too.
#[derive(Template)]
#[template(path = "pages/home/services.html")]
struct Cards(Html);

fn card(title: Text, lines: Vec<Html>) -> Card {
    Card::new(title).part(match lines.is_empty() {
        true => t("None in use.").within("muted"),
        false => Html::all(lines).within("home-lines"),
    })
}

fn line(name: impl IntoHtml, standing: impl IntoHtml) -> Html {
    name.within("home-name").and(standing).within("row")
}

fn nodes(visit: &Visit, survey: &Survey) -> Vec<Html> {
    let lines = survey.nodes.iter().map(|one| {
        let restart = node::restart_button(visit, survey, one).map(|button| button.class("small"));
        let standing = words::standing(one).html().and(Html::all(restart));
        line(words::name(survey, &one.member), standing)
    });
    lines.collect()
}

/// The jobs that are simply running share one line. A node's page lists them all.
fn jobs(survey: &Survey) -> Vec<Html> {
    let mut jobs = Vec::from_iter(survey.reports().flat_map(|(_, report)| report.jobs()));
    jobs.sort_by(|a, b| (&a.name, &b.state).cmp(&(&b.name, &a.state)));
    jobs.dedup_by(|a, b| a.name == b.name);
    let (running, others): (Vec<_>, Vec<_>) = jobs.iter().partition(|job| job.state == JobState::Running);
    let rest = if others.is_empty() {
        t("All jobs")
    } else {
        t("All other jobs")
    };
    let rest = running.first().map(|job| line(rest, words::job_state(&job.state)));
    let others = others
        .iter()
        .map(|job| line(words::job(job), words::job_state(&job.state)));
    others.chain(rest).collect()
}

fn directories(state: &State, survey: &Survey) -> Vec<Html> {
    let mut lines = Vec::new();
    for directory in state.directories() {
        let mut worst = BTreeMap::new();
        for controller in controllers(survey, directory.id).into_iter().flatten() {
            let so_far = worst.entry(&controller.name).or_insert(controller.health);
            *so_far = controller.health.max(*so_far);
        }
        let link = Link::new(&directory.name, format!("/directories/{}", directory.id)).html();
        for (name, health) in worst {
            let name = link.clone().and(name.within("muted"));
            lines.push(line(name, connections::health(health)));
        }
    }
    lines
}

fn gateways(state: &State, survey: &Survey) -> Vec<Html> {
    let lines = state.gateways().filter(|one| one.enabled).map(|one| {
        let link = Link::new(&one.name, format!("/gateways/{}", one.id));
        line(link, connections::health(gateway(survey, one.id)))
    });
    lines.collect()
}

/// The controllers of a directory, as each node sees them.
fn controllers(survey: &Survey, directory: DirectoryId) -> Vec<&[Connection]> {
    let all = survey.reports().flat_map(|(_, report)| &report.directories);
    all.filter(|(id, _)| *id == directory)
        .map(|(_, view)| view.as_slice())
        .collect()
}

fn gateway(survey: &Survey, gateway: GatewayId) -> Health {
    let all = survey.reports().flat_map(|(_, report)| &report.gateways);
    let views = all.filter(|(id, _)| *id == gateway).map(|(_, view)| view.health);
    views.max().unwrap_or(Health::Untried)
}
