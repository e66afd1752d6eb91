//! Upgrades of the cluster.

use quorate_api::{NodeRelease, Nothing, UpgradeStatus};
use quorate_app::common_level;

use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<UpgradeStatus> {
    Ok(Reply::plain(status(&call.site)))
}

pub(crate) async fn finalize(call: Call<Nothing>) -> Answer<UpgradeStatus> {
    call.site.administrator.cluster.finalize_upgrade(call.actor).await?;
    Ok(Reply::plain(status(&call.site)))
}

fn status(site: &Site) -> UpgradeStatus {
    let in_force = site.replica.state().level();
    let cluster = site.replica.status();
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
    }
}
