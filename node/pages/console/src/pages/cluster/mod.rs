//! The cluster: its nodes as they are now, leadership, new nodes, and upgrades.

pub(crate) mod alert_words;
mod appliance;
mod authority;
pub(crate) mod certificates;
mod links;
mod live;
pub(crate) mod node;
pub(crate) mod words;

use std::sync::Arc;

use quorate_api::{JoinToken, UpgradeStatus};
use quorate_app::common_level;
use quorate_app::nodes::{OrderError, Survey};
use quorate_core::tightening;
use quorate_core::{Level, Node, NodeId};
use quorate_message::{Message, msg};

use crate::prelude::*;

const JOIN: &str = "/cluster/join";
const ABOUT_JOIN: Text = t("A join token lets one new node join the cluster and receive all data.");

pub(super) fn routes(routes: Routes) -> Routes {
    let (read, manage) = (Permission::ReadCluster, Permission::ManageCluster);
    appliance::routes(authority::routes(routes))
        .page("/cluster", read, show)
        .page("/cluster/live", read, live::update)
        .page("/cluster/certificates", read, certificates::show)
        .page("/cluster/nodes/{node}", read, node::show)
        .change("/cluster/nodes/{node}/hand-over", manage, hand_over)
        .change("/cluster/nodes/{node}/lead", manage, node::lead)
        .dangerous("/cluster/nodes/{node}/restart", manage, node::restart)
        .dangerous("/cluster/nodes/{node}/drain", manage, node::drain)
        .change("/cluster/nodes/{node}/undo-drain", manage, node::undo_drain)
        .dangerous("/cluster/nodes/{node}/remove", manage, node::remove)
        .dangerous("/cluster/nodes/{node}/promote", manage, node::promote)
        .dangerous("/cluster/nodes/{node}/demote", manage, node::demote)
        .change("/cluster/join-tokens/{token}/delete", manage, delete_join_token)
        .page(JOIN, manage, join)
        .dangerous(JOIN, manage, join)
        .dangerous("/cluster/upgrade", manage, finalize)
}

/// The node whose number is in the path.
fn named(visit: &Visit) -> Result<Arc<Node>, Refused> {
    let id = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    Ok(visit.state().node(NodeId(id)).ok_or(ProblemKind::NotFound)?.clone())
}

async fn show(visit: Visit) -> Outcome {
    let survey = visit.survey().await?;
    let tokens = visit.api(LIST_JOIN_TOKENS).all().await?;
    let upgrade = visit.api(SHOW_UPGRADE).call().await?;
    let live = live::part(&visit, &survey).await?;
    let may = visit.may(Permission::ManageCluster) && survey.status.count_without_replicas() > 1;
    let hand_over = survey.status.leader.filter(|_| may).map(|leader| {
        let address = format!("/cluster/nodes/{}/hand-over", leader.0);
        Action::new(t("Transfer leadership"), address)
    });
    let pause = match visit.query.has("paused") {
        true => Link::new(t("Resume updates"), "/cluster"),
        false => Link::new(t("Pause updates"), "/cluster?paused=1"),
    };
    let upgrade = upgrade_card(&visit, &survey, &upgrade);
    let cards = Html::all([certificates::card(&visit, &survey), upgrade]).within("columns");
    let add = Link::new(t("Add a node"), JOIN).class("button primary");
    let page = Page::new(t("Cluster"))
        .action(pause.class("button quiet scripted"))
        .action(Link::new(t("Simulate an outage"), "/outages").class("button"))
        .action(Html::all(hand_over))
        .action(add.only_if(survey.status.count_without_replicas() < 3 && visit.may(Permission::ManageCluster)));
    visit.show(page.part(live).part(cards).part(join_tokens(&visit, &tokens)))
}

async fn hand_over(visit: Visit) -> Outcome {
    let leader = named(&visit)?;
    match visit.console.nodes.hand_over(visit.actor(), leader.id).await {
        Ok(()) => {
            let sentence = t("{node} has transferred leadership.").with("node", &leader.name);
            visit.done(&format!("/cluster?handed_ms={}", visit.reader.now_ms), sentence)
        }
        Err(error) => not_carried_out(&visit, error),
    }
}

fn not_carried_out(visit: &Visit, error: OrderError) -> Outcome {
    let sentence = match error {
        OrderError::NotAllowed => return Err(ProblemKind::Forbidden.into()),
        OrderError::NoAnswer => t("The node did not respond in time. Check the cluster status before you try again."),
        OrderError::NoSuccessor => t("No other node could take over. Check their clocks, disks and lag."),
        OrderError::Needed(Some(why)) => msg::would_stop_logins(why).text(),
        OrderError::Needed(None) => {
            t("Another node is down, so a restart would stop all logins. Bring that node back first.")
        }
        OrderError::WouldNotStart(english, message) => {
            t("The node was not restarted, because it would fail to start: {why}.")
                .with("why", message.unwrap_or_else(|| Message::verbatim(english)))
        }
    };
    let page = Page::new(t("The action failed")).under(t("Cluster"), "/cluster");
    visit.show(page.part(Notice::bad(sentence)))
}

fn join_tokens(visit: &Visit, tokens: &[JoinToken]) -> Card {
    let state = visit.state();
    let rows = tokens.iter().map(|token| {
        let standing = match token.spent_by {
            Some(_) => Badge(Tone::Neutral, t("Used")),
            None if token.expires_ms <= visit.reader.now_ms => Badge(Tone::Neutral, t("Expired")),
            None => Badge(Tone::Warning, t("Waiting for a node")),
        };
        let node = token.spent_by.and_then(|id| Some(&state.node(NodeId(id))?.name));
        let may_delete = token.spent_by.is_none() && visit.may(Permission::ManageCluster);
        let delete = Action::new(t("Delete"), format!("/cluster/join-tokens/{}/delete", token.id));
        let delete = delete
            .confirmed(t("Delete this join token? Its join command will stop working."))
            .class("small")
            .only_if(may_delete);
        cells![standing, node, Text::Time(token.expires_ms), delete]
    });
    let add = Link::new(t("Add a node"), JOIN).class("button small");
    let add = add.only_if(visit.may(Permission::ManageCluster));
    let table = Table::new([t("Status"), t("Node"), t("Valid until"), t("Actions")], rows);
    Card::new(t("Join tokens")).lead(ABOUT_JOIN).action(add).part(table)
}

async fn delete_join_token(visit: Visit) -> Outcome {
    visit.api_here(DELETE_JOIN_TOKEN).call().await?;
    visit.done("/cluster", t("The join token was deleted. No node had used it."))
}

async fn join(visit: Visit) -> Outcome {
    let page = Page::new(t("Add a node")).under(t("Cluster"), "/cluster");
    let page = page.lead(ABOUT_JOIN);
    let fields = vec![
        Field::duration("lifetime_s", t("Valid for")).by_default(quorate_api::limits::JOIN_TOKEN_LIFETIME_S),
        Field::line("address", t("Address to connect to"))
            .example("node1.example.org:7443")
            .hint(t("The default is this node’s cluster address.")),
        Field::switch("witness", t("Witness"))
            .hint(t("A witness votes, but has no application key and serves no logins.")),
    ];
    let form = Form::new(&visit, JOIN, t("Create a join token"), fields);
    if !visit.is_post {
        return visit.show(page.part(form));
    }
    match visit.api(CREATE_JOIN_TOKEN).form(&form).await {
        Ok(created) => {
            let line = Shown::new(t("Join command (shown only once)"), created.command.expose());
            let until = Facts::default().with(t("Valid until"), Text::Time(created.join_token.expires_ms));
            let card = Card::new(t("Paste this into the new node’s setup page, or run it on that node"));
            visit.show(page.part(card.part(line).part(until)))
        }
        Err(refused) => visit.show(page.part(form.refused(&refused))),
    }
}

fn upgrade_card(visit: &Visit, survey: &Survey, upgrade: &UpgradeStatus) -> Card {
    let card = Card::new(t("Upgrade")).lead(t("Install the new version and restart, one node at a time."));
    let card = card.part(Facts::default().with(t("Cluster level"), upgrade.level));
    let card = card.part(Html::all(appliance::turn(visit)));
    let state = visit.state();
    let shared = || visit.services.identity_provider.affected_by_ownership(&state);
    let stricter = tightening::pending(&state, &shared)
        .into_iter()
        .map(|(change, affected)| {
            let users =
                (!affected.users.is_empty()).then(|| t("Affected users: {count}").with("count", affected.users.len()));
            let clients = (!affected.clients.is_empty()).then(|| Text::list(&affected.clients));
            let parts = [change.message().text()].into_iter().chain(clients).chain(users);
            Notice::warning(Text::Joined(parts.collect(), " · "))
        });
    let card = card.part(Html::all(stricter));
    match (upgrade.next, common_level(&survey.status, visit.state().level())) {
        (Some(_), _) if visit.may(Permission::ManageCluster) => {
            let question = t("New features become available. After this, no node can return to an earlier version.");
            card.part(Action::new(t("Finish the upgrade"), "/cluster/upgrade").confirmed(question))
        }
        (_, Err(holdouts)) => {
            let outdated = holdouts.outdated.iter().map(|(node, version)| {
                let sentence = t("{node} still runs version {version}: upgrade it");
                sentence.with("node", node).with("version", version)
            });
            let silent = |node| {
                t("{node} does not answer: start or reconnect it, and remove it only if it is lost").with("node", node)
            };
            let replica = |node| t("The replica {node} does not answer").with("node", node);
            let reasons = outdated.chain(holdouts.silent.iter().map(silent));
            let reasons = reasons.chain(holdouts.silent_replicas.iter().map(replica));
            let may_force =
                holdouts.outdated.is_empty() && holdouts.silent.is_empty() && state.level() < Level::CURRENT;
            let force = Action::new(t("Finish without these replicas"), "/cluster/upgrade?force=1").confirmed(t(
                "After this, no node can return to an earlier version. A replica that has one stops until you upgrade it.",
            ));
            card.part(Notice::warning(Text::Joined(reasons.collect(), "; ")))
                .part(force.only_if(may_force && visit.may(Permission::ManageCluster)))
        }
        _ => card,
    }
}

async fn finalize(visit: Visit) -> Outcome {
    visit
        .api(FINALIZE_UPGRADE)
        .query("force", visit.query.has("force"))
        .call()
        .await?;
    visit.done("/cluster", t("The upgrade is complete."))
}
