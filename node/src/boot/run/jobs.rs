//! What a node does in the background.

use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use quorate_adapters::directories::sync::synchronise;
use quorate_adapters::geo_file;
use quorate_adapters::revocation_lists::ListDownloader;
use quorate_app::jobs::{self, Background, Job};
use quorate_app::{AuditKeeper, LevelKeeper, PendingKeeper, TimeKeeper, limits};
use quorate_member::membership::{complete_replacements, keep_peers, take_part};
use quorate_member::{SystemClock, key_store};
use quorate_raft::{Raft, Role};
use quorate_replica::ArchiveMaintenance;
use quorate_statistics::Follower;
use tokio::runtime::Handle;
use tokio::task::Id;

use super::UseCases;
use crate::boot::merged::Merged;
use crate::boot::stack::Stack;
use crate::config::Config;

/// How often the preferred sites are read. A hand-over to such a site waits ten times as long.
const RANK_INTERVAL: Duration = Duration::from_secs(1);

/// Starts them, and returns the task of the statistics.
pub(super) fn start(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    (chores, staff): (&Handle, &Handle),
    background: &mut Background,
) -> Id {
    let (node, replica, clock) = (parts.node, &parts.replica, Arc::new(SystemClock));
    background.spawn(Job::Isolation, parts.isolator.clone().run());
    background.spawn(Job::OutsideServers, parts.detours.clone().run());
    let authenticator = parts.authenticator.clone();
    background.spawn(
        Job::AuditSummaries,
        async move { authenticator.summarize_rejects().await },
    );
    let authenticator = parts.authenticator.clone();
    background.spawn(Job::AuditSummaries, async move { authenticator.audit_step_ups().await });
    background.spawn(
        Job::Membership,
        take_part(
            stack.raft.clone(),
            stack.peers.clone(),
            stack.data_dir.clone(),
            stack.published.clone(),
            config.cluster.spare,
        ),
    );
    background.spawn(
        Job::Membership,
        follow_preferred_sites(stack.raft.clone(), stack.settings.clone()),
    );
    background.spawn(Job::Membership, keep_peers(stack.raft.clone(), stack.data_dir.clone()));
    let administrator = parts.administrator.clone();
    background.spawn(
        Job::Membership,
        complete_replacements(stack.raft.clone(), administrator.clone()),
    );
    let raft = stack.raft.clone();
    let is_leader = move || raft.role() == Role::Leader;
    background.spawn_on(Job::Synchronisation, synchronise(is_leader, administrator), staff);
    let peers = Arc::new(stack.raft.clone());
    let maintenance = ArchiveMaintenance::new(stack.archive.clone(), stack.published.clone(), peers);
    let maintaining = async move { maintenance.run().await };
    background.spawn_on(Job::Archive, maintaining, chores);
    let keeper = AuditKeeper::new(replica.clone(), stack.certificates.clone(), clock.clone(), node);
    background.spawn(Job::Signing, async move { keeper.run().await });
    let pending = PendingKeeper::new(replica.clone(), clock.clone(), node);
    background.spawn(Job::Undo, async move { pending.run().await });
    background.spawn(Job::Sessions, parts.identity_provider.clone().run());
    background.spawn_on(Job::Emails, parts.administrator.bulk.clone().send_on_schedule(), staff);
    background.spawn(Job::Emails, parts.administrator.users.clone().send_notices());
    background.spawn_on(Job::Sessions, parts.administrator.users.clone().end_accounts(), staff);
    background.spawn(Job::Accounting, parts.accounting.clone().run());
    background.spawn(Job::Sessions, parts.radius_accounting.clone().send_disconnects());
    let time = TimeKeeper::new(replica.clone(), parts.audit.clone(), clock, node, limits::TIME_PATIENCE);
    background.spawn(Job::Clock, async move { time.run().await });
    background.spawn(Job::Membership, quorate_app::nodes::audit_moves(replica.clone(), node));
    background.spawn(
        Job::RevocationLists,
        quorate_app::refresh_revocation_lists(replica.clone(), Arc::new(ListDownloader(parts.key_ring.clone()))),
    );
    if config.cluster.replace_dead_after_s > 0 {
        let patience = Duration::from_secs(config.cluster.replace_dead_after_s);
        background.spawn(
            Job::Membership,
            quorate_app::spares::replace_dead_nodes(replica.clone(), patience),
        );
    }
    background.spawn(
        Job::KeyRotation,
        key_store::keep(
            stack.data_dir.root(),
            &stack.raft,
            parts.keys.clone(),
            parts.administrator.clone(),
        ),
    );
    if config.cluster.finalize_after_hours > 0 {
        let patience = Duration::from_secs(u64::from(config.cluster.finalize_after_hours) * 3_600);
        let levels = LevelKeeper::new(replica.clone(), node, patience);
        background.spawn(Job::Membership, async move { levels.run().await });
    }
    if let Some(schedule) = &parts.schedule {
        let (schedule, administrator) = (schedule.clone(), parts.administrator.clone());
        let backups = async move {
            jobs::idle(key_store::unsealed(&administrator)).await;
            schedule.run().await;
        };
        background.spawn(Job::Backups, backups);
    }
    let follower = Follower {
        statistics: parts.statistics.clone(),
        replica: replica.clone(),
        reader: parts.audit.clone(),
        dir: stack.data_dir.statistics_dir(),
        examiner: Box::new(examiner),
    };
    if let Some(file) = &config.portals.geo_file {
        background.spawn(
            Job::AddressData,
            geo_file::follow(file.clone(), parts.administrator.clone()),
        );
    }
    background.spawn_on(Job::Statistics, follower.run(), chores)
}

async fn follow_preferred_sites(raft: Raft, settings: Arc<Merged>) {
    loop {
        raft.set_rank(settings.now().rank());
        jobs::pause(RANK_INTERVAL).await;
    }
}

/// Checks the statistics store in another process. It runs this same program, even if its file has been replaced.
fn examiner(dir: &Path) -> Command {
    let mut command = Command::new("/proc/self/exe");
    command.args(["statistics", "examine"]).arg(dir);
    command
}
