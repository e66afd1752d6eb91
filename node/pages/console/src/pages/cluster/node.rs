//! One node: its services and jobs, its restart, its role, and its removal.

use quorate_app::MemberKind;
use quorate_app::nodes::{NodeAction, NodeReport, Survey, Surveyed};
use quorate_core::{Level, Node};
use quorate_ui::kept;

use super::{appliance, live, named, words};
use crate::prelude::*;

pub(super) async fn show(visit: Visit) -> Outcome {
    let survey = visit.survey().await?;
    let is_named = |node: &&Surveyed| visit.segment(0).parse() == Ok(node.member.id.0);
    let node = survey.nodes.iter().find(is_named).ok_or(ProblemKind::NotFound)?;
    let upgrade = appliance::link(&visit, node).await;
    let (member, report) = (&node.member, node.report.as_ref());
    let vitals = live::vital_names().into_iter().zip(live::vitals(node));
    let address = match member.is_outbound_only() {
        true => t("No open port (only dials out)"),
        false => member.cluster.text(),
    };
    let facts = vitals
        .fold(Facts::default(), |facts, (name, value)| facts.with(name, value))
        .with(t("Running since"), report.map(|report| Text::Time(report.started_ms)))
        .with("RADIUS", &member.radius)
        .with("HTTPS", &member.https)
        .with(t("Cluster"), address);
    let trouble = words::trouble(node).map(|(what, remedy)| Notice::warning(what).part(remedy));
    let page = Page::new(&member.name)
        .under(t("Cluster"), "/cluster")
        .lead(words::place(&survey, member))
        .badge(words::standing(node))
        .action(Html::all(lead_button(&visit, &survey, node)))
        .action(Html::all(drain_button(&visit, &survey, node)))
        .action(Html::all(restart_button(&visit, &survey, node)))
        .action(Html::all(upgrade))
        .action(Html::all(role_button(&visit, &survey, node)))
        .action(Html::all(remove_button(&visit, &survey, node)))
        .part(Html::all(trouble))
        .part(Card::new(t("Service")).part(facts));
    visit.show(page.part(Html::all(report.map(jobs))))
}

fn jobs(report: &NodeReport) -> Card {
    let mut jobs = report.jobs();
    jobs.sort_by_key(|job| !job.state.is_failing());
    let rows = jobs.iter().map(|job| {
        let state = words::because(words::job_state(&job.state), job.state.failure());
        let last = job.last_success_ms.map_or("–".text(), Text::Time);
        [words::job(job).html(), state, last.html()]
    });
    Card::new(t("Background jobs")).part(Table::new([t("Job"), t("Status"), t("Last success")], rows))
}

pub(crate) fn restart_button(visit: &Visit, survey: &Survey, node: &Surveyed) -> Option<Action> {
    let question = match survey.resilience().after(NodeAction::Stop, node.member.id).is_ok() {
        true => t("Restart {node}? It completes its current logins first, and the other nodes keep running."),
        false => t("Restart {node}? No logins will be answered until it is back."),
    };
    let button = Action::new(t("Restart"), words::address(&node.member) + "/restart");
    let is_offered = visit.may(Permission::ManageCluster) && node.report.is_some();
    is_offered.then(|| button.confirmed(question.with("node", &node.member.name)))
}

fn lead_button(visit: &Visit, survey: &Survey, node: &Surveyed) -> Option<Action> {
    let member = &node.member;
    let may_lead = member.kind == MemberKind::Voter && !member.witness && node.report.is_some();
    let is_offered = may_lead && survey.status.leader != Some(member.id) && visit.may(Permission::ManageCluster);
    is_offered.then(|| Action::new(t("Make leader"), words::address(member) + "/lead"))
}

pub(super) async fn lead(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    visit.api_here(HAND_OVER_TO_NODE).call().await?;
    let address = format!("/cluster?handed_ms={}", visit.reader.now_ms);
    visit.done(&address, t("{node} is the leader").with("node", &node.name))
}

/// Not for the last node in service: behind a balancer, no one could reach the console to undo it.
fn drain_button(visit: &Visit, survey: &Survey, node: &Surveyed) -> Option<Action> {
    let report = node.report.as_ref().filter(|_| visit.may(Permission::ManageCluster))?;
    let address = words::address(&node.member);
    if report.draining {
        return Some(Action::new(t("Return to service"), address + "/undo-drain"));
    }
    let is_offered = report.serves && survey.resilience().has_another_in_service(node.member.id);
    is_offered.then(|| Action::new(t("Drain"), address + "/drain"))
}

pub(super) async fn drain(visit: Visit) -> Outcome {
    set_draining(visit, true, t("{node} is draining. This takes a few seconds.")).await
}

pub(super) async fn undo_drain(visit: Visit) -> Outcome {
    set_draining(visit, false, t("{node} is back in service.")).await
}

async fn set_draining(visit: Visit, draining: bool, sentence: Text) -> Outcome {
    let node = named(&visit)?;
    let address = format!("/cluster/nodes/{}", node.id.0);
    match visit.console.nodes.set_draining(visit.actor(), node.id, draining).await {
        Ok(()) => visit.done(&address, sentence.with("node", &node.name)),
        Err(error) => super::not_carried_out(&visit, error),
    }
}

fn role_button(visit: &Visit, survey: &Survey, node: &Surveyed) -> Option<Action> {
    let (member, address) = (&node.member, words::address(&node.member));
    let (button, question, is_possible) = match member.kind {
        MemberKind::Replica => (
            Action::new(t("Promote to voter"), address + "/promote"),
            t("Promote {node}? It will count towards the quorum, and may become the leader."),
            node.report.is_some() && !member.is_outbound_only(),
        ),
        MemberKind::Voter | MemberKind::Learner => (
            Action::new(t("Demote to replica"), address + "/demote"),
            t("Demote {node}? It will keep serving logins, but will no longer count towards the quorum."),
            !member.witness && survey.resilience().after(NodeAction::Remove, member.id).is_ok(),
        ),
    };
    let is_offered = is_possible && visit.may(Permission::ManageCluster) && visit.state().level() >= Level::FOURTH;
    let sentences = [question.with("node", &member.name)]
        .into_iter()
        .chain(few_voters(survey, node));
    is_offered.then(|| button.confirmed(Text::Joined(sentences.collect(), " ")))
}

pub(super) async fn promote(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    visit.api_here(PROMOTE_NODE).call().await?;
    visit.done("/cluster", t("{node} is now a voter.").with("node", &node.name))
}

pub(super) async fn demote(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    visit.api_here(DEMOTE_NODE).call().await?;
    visit.done("/cluster", t("{node} is now a replica.").with("node", &node.name))
}

fn remove_button(visit: &Visit, survey: &Survey, node: &Surveyed) -> Option<Action> {
    let question = t("Permanently remove {node}? It can rejoin only as a new node with an empty data directory.");
    let button = Action::new(t("Remove from the cluster"), words::address(&node.member) + "/remove").class("danger");
    let after = survey.resilience().after(NodeAction::Remove, node.member.id);
    let is_offered = visit.may(Permission::ManageCluster) && after.is_ok();
    let journal = [
        t("This node may hold logins from an isolation, which would never reach the audit log."),
        t("Let it return first, or stop it and run “quorate isolation export” there."),
    ];
    let may_hold_journal = survey.may_hold_journal(node.member.id, &visit.state(), visit.reader.now_ms);
    let mut sentences = vec![question.with("node", &node.member.name)];
    sentences.extend(journal.into_iter().filter(|_| may_hold_journal));
    sentences.extend(few_voters(survey, node));
    is_offered.then(|| button.confirmed(Text::Joined(sentences, " ")))
}

/// The warning if fewer than three voters remain without this one.
fn few_voters(survey: &Survey, node: &Surveyed) -> Option<Text> {
    let voters = survey.nodes.iter().filter(|it| it.member.kind == MemberKind::Voter);
    let warning = t("Fewer than three voters will remain, so the failure of any voter will stop logins.");
    (node.member.kind == MemberKind::Voter && voters.count() <= 3).then_some(warning)
}

pub(super) async fn restart(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    match visit.console.nodes.restart(visit.actor(), node.id).await {
        Ok(()) => gone(&visit, &node, t("{node} is restarting. This takes a few seconds.")),
        Err(error) => super::not_carried_out(&visit, error),
    }
}

pub(super) async fn remove(visit: Visit) -> Outcome {
    let node = named(&visit)?;
    visit.api_here(REMOVE_NODE).call().await?;
    let sentence = t("{node} was removed. Remove its address from your devices and load balancers.");
    gone(&visit, &node, sentence)
}

/// If it is this node that goes away, it could not answer after a redirect.
fn gone(visit: &Visit, node: &Node, sentence: Text) -> Outcome {
    let sentence = sentence.with("node", &node.name);
    let page = Page::new(&node.name).under(t("Cluster"), "/cluster");
    match node.id == visit.console.node {
        true => visit.show(page.part(Notice::good(sentence))).map(kept::send_directly),
        false => visit.done("/cluster", sentence),
    }
}
