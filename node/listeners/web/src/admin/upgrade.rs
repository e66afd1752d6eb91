//! Upgrades of the cluster.

use quorate_api::{FinalizeQuery, NodeRelease, Nothing, StricterRule, UpgradeStatus};
use quorate_app::common_level;
use quorate_core::{Permission, tightening};

use crate::call::{Answer, Call, Reply};

pub(crate) async fn show(call: Call<Nothing>) -> Answer<UpgradeStatus> {
    Ok(Reply::plain(status(&call)))
}

pub(crate) async fn finalize(call: Call<Nothing>) -> Answer<UpgradeStatus> {
    let (query, cluster): (FinalizeQuery, _) = (call.query()?, &call.site.administrator.cluster);
    match query.force.unwrap_or_default() {
        true => cluster.force_upgrade(call.actor).await?,
        false => cluster.finalize_upgrade(call.actor).await?,
    };
    Ok(Reply::plain(status(&call)))
}

fn status(call: &Call<Nothing>) -> UpgradeStatus {
    let (state, cluster) = (call.site.replica.state(), call.site.replica.status());
    let in_force = state.level();
    let reads_users = call
        .actor
        .role(&state)
        .is_some_and(|role| role.has(Permission::ReadUsers));
    let shared = || call.site.identity_provider.affected_by_ownership(&state);
    let stricter = tightening::pending(&state, &shared)
        .into_iter()
        .map(|(change, affected)| StricterRule {
            code: change.into_str().to_owned(),
            text: change.message().to_string(),
            clients: affected.clients.into_iter().map(String::from).collect(),
            users: affected
                .users
                .iter()
                .filter(|_| reads_users)
                .map(ToString::to_string)
                .collect(),
        });
    let common = common_level(&cluster, in_force);
    let next = common.as_ref().ok().filter(|level| **level > in_force);
    let nodes = cluster.members.into_iter().map(|member| NodeRelease {
        id: member.id.0,
        name: member.name,
        version: member.release.as_ref().map(|release| release.version.to_string()),
        level: member.release.map(|release| release.level.0),
    });
    UpgradeStatus {
        level: in_force.0,
        next: next.map(|level| level.0),
        held_back: common.err().map(|holdouts| holdouts.to_string()),
        nodes: nodes.collect(),
        stricter: stricter.collect(),
    }
}
