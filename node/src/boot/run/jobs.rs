//! What a node does in the background.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use quorate_adapters::directories::sync::synchronise;
use quorate_adapters::geo_file;
use quorate_adapters::revocation_lists::ListDownloader;
use quorate_app::nodes::Job;
use quorate_app::{AuditKeeper, LevelKeeper, PendingKeeper, TimeKeeper, limits};
use quorate_member::membership::{complete_replacements, keep_peers, take_part};
use quorate_member::{SystemClock, key_store};
use quorate_raft::{Raft, Role};
use quorate_replica::ArchiveMaintenance;
use quorate_statistics::Follower;
use tokio::runtime::Handle;
use tokio::task::{AbortHandle, JoinSet};

use super::UseCases;
use crate::boot::merged::Merged;
use crate::boot::stack::Stack;
use crate::config::Config;

/// How often the preferred sites are read. A hand-over to such a site waits ten times as long.
const RANK_INTERVAL: Duration = Duration::from_secs(1);

/// Starts them, and returns those whose health the console shows.
pub(super) fn start(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    chores: &Handle,
    background: &mut JoinSet<()>,
) -> Vec<(Job, AbortHandle)> {
    let (node, replica, clock) = (parts.node, &parts.replica, Arc::new(SystemClock));
    background.spawn(parts.isolator.clone().run());
    let authenticator = parts.authenticator.clone();
    background.spawn(async move { authenticator.summarize_rejects().await });
    let authenticator = parts.authenticator.clone();
    background.spawn(async move { authenticator.audit_step_ups().await });
    background.spawn(take_part(
        stack.raft.clone(),
        stack.peers.clone(),
        stack.data_dir.clone(),
        stack.published.clone(),
        config.cluster.spare,
    ));
    background.spawn(follow_preferred_sites(stack.raft.clone(), stack.settings.clone()));
    background.spawn(keep_peers(stack.raft.clone(), stack.data_dir.clone()));
    let administrator = parts.administrator.clone();
    background.spawn(complete_replacements(stack.raft.clone(), administrator.clone()));
    let raft = stack.raft.clone();
    let is_leader = move || raft.status().role == Role::Leader;
    let synchronising = synchronise(is_leader, administrator, parts.sync_failures.clone());
    let mut jobs = vec![(Job::Synchronisation, background.spawn(synchronising))];
    let peers = Arc::new(stack.raft.clone());
    let maintenance = ArchiveMaintenance::new(stack.archive.clone(), stack.published.clone(), peers);
    let maintaining = async move { maintenance.run().await };
    jobs.push((Job::Archive, background.spawn_on(maintaining, chores)));
    let keeper = AuditKeeper::new(replica.clone(), stack.certificates.clone(), clock.clone(), node);
    jobs.push((Job::Signing, background.spawn(async move { keeper.run().await })));
    let pending = PendingKeeper::new(replica.clone(), clock.clone(), node);
    jobs.push((Job::Undo, background.spawn(async move { pending.run().await })));
    background.spawn(parts.identity_provider.clone().run());
    background.spawn(parts.administrator.bulk.clone().send_on_schedule());
    background.spawn(parts.administrator.users.clone().send_notices());
    background.spawn(parts.accounting.clone().run());
    background.spawn(parts.radius_accounting.clone().send_disconnects());
    let time = TimeKeeper::new(replica.clone(), parts.audit.clone(), clock, node, limits::TIME_PATIENCE);
    background.spawn(async move { time.run().await });
    background.spawn(quorate_app::nodes::audit_moves(replica.clone()));
    background.spawn(quorate_app::refresh_revocation_lists(
        replica.clone(),
        Arc::new(ListDownloader),
    ));
    if config.cluster.replace_dead_after_s > 0 {
        let patience = Duration::from_secs(config.cluster.replace_dead_after_s);
        background.spawn(quorate_app::spares::replace_dead_nodes(replica.clone(), patience));
    }
    background.spawn(key_store::keep(
        stack.data_dir.root(),
        &stack.raft,
        parts.keys.clone(),
        parts.administrator.clone(),
    ));
    if config.cluster.finalize_after_hours > 0 {
        let patience = Duration::from_secs(u64::from(config.cluster.finalize_after_hours) * 3_600);
        let levels = LevelKeeper::new(replica.clone(), node, patience);
        background.spawn(async move { levels.run().await });
    }
    if let Some(schedule) = &parts.schedule {
        let (schedule, administrator) = (schedule.clone(), parts.administrator.clone());
        let backups = async move {
            key_store::unsealed(&administrator).await;
            schedule.run().await;
        };
        jobs.push((Job::Backups, background.spawn(backups)));
    }
    let follower = Follower {
        statistics: parts.statistics.clone(),
        replica: replica.clone(),
        reader: parts.audit.clone(),
        dir: stack.data_dir.statistics_dir(),
        examiner: Box::new(examiner),
    };
    jobs.push((Job::Statistics, background.spawn_on(follower.run(), chores)));
    if let Some(file) = &config.portals.geo_file {
        background.spawn(geo_file::follow(file.clone(), parts.administrator.clone()));
    }
    jobs
}

async fn follow_preferred_sites(raft: Raft, settings: Arc<Merged>) {
    loop {
        raft.set_rank(settings.now().rank());
        tokio::time::sleep(RANK_INTERVAL).await;
    }
}

/// Checks the statistics store in another process. It runs this same program, even if its file has been replaced.
fn examiner(dir: &Path) -> Command {
    let mut command = Command::new("/proc/self/exe");
    command.args(["statistics", "examine"]).arg(dir);
    command
}
