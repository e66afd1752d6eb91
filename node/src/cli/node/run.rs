//! `quorate run`: runs a node until it is told to stop.
//!
//! This file handles what surrounds a node: its log, the signals that stop it, and the notifications to systemd. The
//! node itself is `boot::run`.

use std::{sync::Arc, time::Duration};

use clap::Args;
use quorate_cli::{
    Context,
    exit::{Done, Failure, OrFail},
};
use rustix::process::{Pid, Resource, Signal, getppid, getrlimit, set_parent_process_death_signal, setrlimit};
use tokio::signal::unix::{SignalKind, signal};

use super::{log::Log, reload::Reloader, restart::Restarter, systemd};
use crate::{
    boot::{self, Ready, Remote},
    cli::load_config,
    config::Config,
};

/// After a clean stop nothing of value is still running; a task that hangs must not delay a restart for longer than
/// this.
const RUNTIME_SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// Run this node in the foreground
///
/// Logs to standard error, reloads its configuration on SIGHUP, and drains and stops on SIGTERM or Ctrl-C.
///
/// If the data directory is empty, serves the setup page for browsers and prints its one-time code. The node starts as
/// soon as the setup page, `quorate init`, `quorate join` or `quorate restore` has initialised the directory.
#[derive(Debug, Default, Args)]
#[command(after_help = "\
Examples:
  systemctl start quorate
  quorate run --config ./node1.toml
  RUST_LOG=quorate_raft=debug quorate run     # overrides `log.level`")]
pub struct Run {
    /// Stop when the parent process with this ID ends
    #[arg(long, hide = true, value_name = "PID")]
    die_with_parent: Option<i32>,
}

impl Run {
    pub fn perform(self, context: &Context) -> Done {
        if let Some(parent) = self.die_with_parent {
            die_with(parent)?;
        }
        let config = load_config(context)?;
        let log = Log::start(config.log.level);
        boot::panics::install_hook();
        raise_file_limit();
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            .thread_name(boot::panics::SERVING_THREAD)
            .build()
            .or_fail("cannot start threads")?;
        let restarter = Restarter::new(context);
        let result = runtime.block_on(serve(config, log, &restarter));
        runtime.shutdown_timeout(RUNTIME_SHUTDOWN_TIMEOUT);
        if let Err(failure) = result {
            super::exit_at_once(failure);
        }
        boot::log_queue::drain();
        restarter.finish()
    }
}

async fn serve(config: Config, log: Log, restarter: &Arc<Restarter>) -> Done {
    let remote = attend(&config, log)?;
    let mut stop = std::pin::pin!(restarter.or_signal(told_to_stop()?));
    // `systemctl start` must return while the setup waits for a person.
    let waiting = || systemd::notify("READY=1\nSTATUS=Waiting for the setup");
    let Some(hand_over) = boot::setup::wait_for_node(&config, &mut stop, waiting).await? else {
        return Ok(());
    };
    let ready = |ready| {
        announce(ready);
        hand_over.complete();
    };
    Ok(boot::run(config, restarter.trigger(), &remote, stop, ready).await?)
}

/// Attends to SIGHUP and the watchdog from now on, also while there is no node yet.
fn attend(config: &Config, log: Log) -> Done<Arc<Remote>> {
    let hangups = signal(SignalKind::hangup()).or_fail("cannot listen for signals")?;
    let remote = Arc::new(Remote::default());
    let reloader = Reloader {
        started_with: config.clone(),
        log,
        node: remote.clone(),
    };
    tokio::spawn(reloader.follow(hangups));
    tokio::spawn(systemd::feed_watchdog(remote.clone()));
    Ok(remote)
}

/// Completes on SIGTERM or Ctrl-C.
fn told_to_stop() -> Done<impl Future<Output = ()> + Send> {
    let cannot = |e| Failure::system("cannot listen for signals", e);
    let mut terminate = signal(SignalKind::terminate()).map_err(cannot)?;
    let mut interrupt = signal(SignalKind::interrupt()).map_err(cannot)?;
    Ok(async move {
        let name = tokio::select! {
            _ = terminate.recv() => "SIGTERM",
            _ = interrupt.recv() => "Ctrl-C",
        };
        tracing::info!("received {name}, stopping");
        systemd::notify("STOPPING=1\nSTATUS=Draining");
    })
}

fn announce(ready: Ready) {
    tracing::info!(
        node = ready.node_id,
        radius = ?ready.radius,
        https = ?ready.https,
        cluster = ready.cluster.map(tracing::field::display),
        "ready to serve"
    );
    systemd::notify("READY=1\nSTATUS=Running");
}

/// The usual soft limit of 1,024 open files is too low: each connection to a directory alone takes three.
fn raise_file_limit() {
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
}

/// Stops this node when the demo that started it ends, however it ends. Must be called on the main thread.
fn die_with(parent: i32) -> Done {
    set_parent_process_death_signal(Some(Signal::TERM)).or_fail("cannot watch the parent process")?;
    // The parent may have ended before the call above took effect; another process is then our parent.
    match getppid().map(Pid::as_raw_pid) == Some(parent) {
        true => Ok(()),
        false => Err(Failure::failed("the process that started this node has ended")),
    }
}
