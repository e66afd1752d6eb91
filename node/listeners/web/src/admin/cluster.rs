//! The cluster and its nodes.

use std::time::Duration;

use quorate_api::{
    AdmittedNode, ClusterStatus, LinkCondition, LinkStatus, NodeHealth, NodeRole, NodeStatus, Nothing, ProblemKind,
    TimeAhead,
};
use quorate_app::nodes::possibly_isolated;
use quorate_app::{
    AuditGrowth, HandOverError, LinkState, LinkTrouble, Member, MemberHealth, MemberKind, NodeLink, ProposeError,
};
use quorate_core::{Node, NodeId};
use quorate_message::{Message, msg};
use tokio::time::Instant;

use super::configured::gateways;
use super::{audit, isolation, pending};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<ClusterStatus> {
    Ok(Reply::plain(status(&call.site).await))
}

pub(crate) async fn remove_node(call: Call<Nothing>) -> Answer<Nothing> {
    let (node, cluster) = (node(&call.site, call.name())?, &call.site.administrator.cluster);
    let resilience = call.site.nodes.confirmed_resilience().await?;
    cluster.remove_node(call.actor, node, &resilience).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn promote_node(call: Call<Nothing>) -> Answer<Nothing> {
    let node = call.site.administrator.cluster.find_node(call.name())?;
    call.site.nodes.promote(call.actor, node.id).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn demote_node(call: Call<Nothing>) -> Answer<Nothing> {
    let node = call.site.administrator.cluster.find_node(call.name())?;
    call.site.nodes.demote(call.actor, node.id).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn hand_over_to_node(call: Call<Nothing>) -> Answer<Nothing> {
    let node = call.site.administrator.cluster.find_node(call.name())?;
    match call.site.nodes.hand_over_to(call.actor, node.id, call.deadline).await {
        Ok(()) => Ok(Reply::plain(Nothing)),
        Err(HandOverError::NoLeader) => Err(Failure::new(ProblemKind::NoQuorum)),
        Err(HandOverError::Unknown) => Err(Failure::new(ProblemKind::OutcomeUnknown).detail(msg::no_successor())),
        Err(HandOverError::Refused(why)) => Err(Failure::conflict(msg::request_refused(Message::verbatim(why)))),
    }
}

/// A node by number or name. A removed node has no record, but is still found so that its removal can be repeated.
fn node(site: &Site, text: &str) -> Result<NodeId, Failure> {
    let (cluster, members) = (&site.administrator.cluster, site.replica.status().members);
    let is_leaving = |member: &&Member| member.name == text && cluster.is_removed(member.id);
    let removed = text.parse().ok().map(NodeId).filter(|id| cluster.is_removed(*id));
    match removed.or_else(|| Some(members.iter().find(is_leaving)?.id)) {
        Some(id) => Ok(id),
        None => Ok(cluster.find_node(text)?.id),
    }
}

pub(crate) async fn hand_over(call: Call<Nothing>) -> Answer<ClusterStatus> {
    let handed = call.site.nodes.hand_over_here(call.actor, call.deadline).await;
    handed.map_err(|late| {
        Failure::new(ProblemKind::OutcomeUnknown)
            .detail(msg::no_successor())
            .because(late)
    })?;
    // Another election may follow at once, as several voters miss the heartbeats. Each `status` waits for a leader.
    loop {
        let status = status(&call.site).await;
        if status.leader.is_some() || !status.quorum || Instant::now() >= call.deadline {
            return Ok(Reply::plain(status));
        }
    }
}

async fn status(site: &Site) -> ClusterStatus {
    // Checked first, so that the status below is at least as recent as this result.
    let confirmed = site
        .replica
        .barrier(Instant::now() + limits::READY + 2 * site.replica.round_trip())
        .await;
    let (seen, state) = (site.replica.status(), site.replica.state());
    let growth = AuditGrowth::of(&state, site.clock.now_ms());
    let absent = possibly_isolated(&state, &seen, site.clock.now_ms());
    ClusterStatus {
        cluster_id: data_encoding::HEXLOWER.encode(&seen.cluster),
        node: seen.node.0,
        leader: seen.leader.map(|leader| leader.0),
        term: seen.term,
        quorum: confirmed != Err(ProposeError::NoLeader),
        behind: matches!(confirmed, Err(ProposeError::Behind { .. })),
        last_log_index: seen.last_log,
        committed_index: seen.committed,
        applied_index: seen.applied,
        snapshot_index: seen.snapshot,
        clock_in_time: seen.clock.in_time,
        clock_ahead_ms: seen.clock.ahead_ms,
        time_ahead: quorate_app::TimeAhead::of(&state, &seen, site.clock.now_ms()).map(time_ahead),
        disk_short: seen.disk.short,
        majority_disk_short: seen.disk.majority_short,
        audit_fills_disk_in_ms: seen.disk.free_bytes.and_then(|free| growth.fills_in_ms(free)),
        disk_free_bytes: seen.disk.free_bytes,
        disk_waiting_ms: seen.disk.waiting_ms,
        level: state.level().0,
        audit: audit::extent(site),
        pending_changes: pending::waiting(&state),
        backups: (site.backup_status)(),
        gateways: gateways::health(site),
        links: seen.network.links.iter().map(link).collect(),
        cloned_nodes: seen.network.cloned.iter().map(|id| id.0).collect(),
        blocked_nodes: seen.network.blocked.iter().map(blocked_node).collect(),
        nodes_in_conflict: seen.network.in_conflict.iter().map(|id| id.0).collect(),
        nodes: seen.members.iter().map(|member| shape(member, &seen)).collect(),
        membership_changing: !seen.transition.is_empty(),
        isolation: isolation::own(site),
        possibly_isolated: absent.into_iter().map(isolation::isolated_node).collect(),
        not_started: site
            .administrator
            .cluster
            .not_started()
            .iter()
            .map(|node| admitted(node))
            .collect(),
    }
}

fn admitted(node: &Node) -> AdmittedNode {
    AdmittedNode {
        id: node.id.0,
        name: node.name.to_string(),
        admitted_ms: node.admitted_ms,
    }
}

fn link(link: &NodeLink) -> LinkStatus {
    let (measured, relay) = match link.state {
        LinkState::Working {
            round_trip_us,
            loss_permille,
        } => (Some((round_trip_us, loss_permille)), None),
        LinkState::Broken { relay } => (None, Some(relay.0)),
    };
    LinkStatus {
        from: link.ends[0].0,
        to: link.ends[1].0,
        condition: match link.state.trouble() {
            None => LinkCondition::Working,
            Some(LinkTrouble::Slow) => LinkCondition::Slow,
            Some(LinkTrouble::Lossy) => LinkCondition::Lossy,
            Some(LinkTrouble::Broken) => LinkCondition::Broken,
        },
        protocol: measured.is_some().then_some(match link.uses_tcp {
            true => quorate_api::LinkProtocol::Tcp,
            false => quorate_api::LinkProtocol::Udp,
        }),
        round_trip_ms: measured.map(|(us, _)| us as f64 / 1_000.0),
        loss_percent: measured.map(|(_, permille)| f64::from(permille) / 10.0),
        relay,
    }
}

fn time_ahead(ahead: quorate_app::TimeAhead) -> TimeAhead {
    TimeAhead {
        by_ms: ahead.by_ms,
        until_ms: ahead.until_ms,
        remedy: ahead.remedy.to_string(),
    }
}

fn blocked_node((id, why): (&NodeId, &quorate_app::Blocked)) -> quorate_api::BlockedNode {
    quorate_api::BlockedNode {
        id: id.0,
        reason: why.into_str().to_owned(),
        reason_text: why.message().to_string(),
    }
}

fn shape(member: &Member, seen: &quorate_app::ClusterStatus) -> NodeStatus {
    NodeStatus {
        id: member.id.0,
        name: member.name.clone(),
        site: member.site.clone(),
        witness: member.witness,
        role: match member.kind {
            MemberKind::Voter if seen.leader == Some(member.id) => NodeRole::Leader,
            MemberKind::Voter => NodeRole::Voter,
            MemberKind::Learner => NodeRole::Learner,
            MemberKind::Replica => NodeRole::Replica,
        },
        cluster: member.cluster.clone(),
        radius: member.radius.clone(),
        https: member.https.clone(),
        down_since_ms: member.down_since_ms,
        datagram_bytes: member.datagram_bytes,
        version: member.release.as_ref().map(|release| release.version.to_string()),
        lag: member.lag,
        health: seen.network.health.get(&member.id).map(health),
    }
}

fn health(health: &MemberHealth) -> NodeHealth {
    let ms = |time: Duration| time.as_micros() as f64 / 1_000.0;
    NodeHealth {
        causes: health.ailments.iter().map(|it| it.into_str().to_owned()).collect(),
        flush_ms: health.flush.map(ms),
        pause_ms: health.pause.map(ms),
        commit_ms: health.commit.map(ms),
        clock_ahead_ms: health.clock_ahead_ms,
    }
}
