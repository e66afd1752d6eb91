//! `quorate run`: runs a node until it is told to stop.
//!
//! This file handles what surrounds a node: its log, the signals that stop it, and the notifications to systemd. The
//! node itself is `boot::run`.

use std::{
    os::{
        linux::net::SocketAddrExt,
        unix::net::{SocketAddr, UnixDatagram},
    },
    sync::Arc,
    time::Duration,
};

use clap::Args;
use rustix::process::{Pid, Signal, getppid, set_parent_process_death_signal};
use tokio::signal::unix::{SignalKind, signal};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use super::failure;
use super::restart::Restarter;
use crate::{
    boot::{self, Ready},
    cli::{
        Context,
        exit::{Done, Exit, Failure},
    },
    config::{Config, LogLevel},
};

/// After a clean stop nothing of value is still running; a task that hangs must not delay a restart for longer than
/// this.
const RUNTIME_SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// Run this node in the foreground
///
/// Logs to standard error, notifies systemd when it is ready, and stops cleanly on SIGTERM or Ctrl-C. If the data
/// directory is empty, it serves the setup to browsers and prints its one-time code. The node starts as soon as the
/// setup, `quorate init`, `quorate join` or `quorate restore` has created it.
#[derive(Debug, Default, Args)]
#[command(after_help = "\
Examples:
  systemctl start quorate
  quorate run --config ./node1.toml
  RUST_LOG=quorate_raft=debug quorate run     # overrides `log.level`")]
pub struct Run {
    /// Stop when this process, which started the node, ends
    #[arg(long, hide = true, value_name = "PID")]
    die_with_parent: Option<i32>,
}

impl Run {
    pub fn perform(self, context: &Context) -> Done {
        if let Some(parent) = self.die_with_parent {
            die_with(parent)?;
        }
        let config = context.config()?;
        write_log(config.log.level);
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .enable_all()
            .thread_name("node")
            .build()
            .map_err(|e| Failure::system("cannot start threads", e))?;
        let restarter = Restarter::new(context);
        let result = runtime.block_on(serve(config, &restarter));
        runtime.shutdown_timeout(RUNTIME_SHUTDOWN_TIMEOUT);
        result.and_then(|()| restarter.finish())
    }
}

async fn serve(config: Config, restarter: &Arc<Restarter>) -> Done {
    let mut stop = std::pin::pin!(restarter.or_signal(told_to_stop()?));
    // `systemctl start` must return while the setup waits for a person.
    let waited = boot::setup::wait_for_node(&config, &mut stop, || notify_systemd("READY=1")).await;
    let Some(hand_over) = waited.map_err(|e| failure(&e))? else {
        return Ok(());
    };
    let ready = |ready| {
        announce(ready);
        hand_over.complete();
    };
    boot::run(config, restarter.trigger(), stop, ready)
        .await
        .map_err(|e| failure(&e))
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
        notify_systemd("STOPPING=1");
    })
}

fn announce(ready: Ready) {
    tracing::info!(
        node = ready.node_id,
        radius = ?ready.radius,
        https = ?ready.https,
        cluster = %ready.cluster,
        "ready to serve"
    );
    notify_systemd("READY=1");
}

/// The protocol of `sd_notify(3)`: one datagram to the socket named in the environment, which may be an abstract one.
/// Does nothing without systemd, or if it does not listen.
fn notify_systemd(state: &str) {
    let Some(path) = std::env::var_os("NOTIFY_SOCKET") else {
        return;
    };
    let address = match path.to_string_lossy().strip_prefix('@') {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(&path),
    };
    if let (Ok(address), Ok(socket)) = (address, UnixDatagram::unbound()) {
        let _ = socket.send_to_addr(state.as_bytes(), &address);
    }
}

/// Stops this node when the demo that started it ends, however it ends. Must be called on the main thread.
fn die_with(parent: i32) -> Done {
    set_parent_process_death_signal(Some(Signal::TERM))
        .map_err(|e| Failure::system("cannot watch the parent process", e))?;
    // The parent may have ended before the call above took effect; another process is then our parent.
    match getppid().map(Pid::as_raw_pid) == Some(parent) {
        true => Ok(()),
        false => Err(Failure::new(
            Exit::Failed,
            "the process that started this node has ended",
        )),
    }
}

fn write_log(level: LogLevel) {
    let asked_for = std::env::var("RUST_LOG")
        .ok()
        .and_then(|text| text.parse::<Targets>().ok());
    // openraft and quinn log every heartbeat that a dead peer misses, openraft as an error. What matters is in our own
    // log, in `status` and in the metrics.
    let usual = || format!("{},openraft=off,quinn=warn,quinn_proto=warn", level.as_str()).parse();
    let filter = asked_for.unwrap_or_else(|| usual().expect("invariant: our levels are levels of tracing"));
    let colours = std::io::IsTerminal::is_terminal(&std::io::stderr());
    // Only a test calls this twice in one process; the first call stays in effect.
    let lines = tracing_subscriber::fmt::layer()
        .with_writer(std::io::stderr)
        .with_ansi(colours);
    let _ = tracing_subscriber::registry().with(lines).with(filter).try_init();
}
