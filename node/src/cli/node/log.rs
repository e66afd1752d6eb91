//! The node's log on standard error, with a level that can change.

use tracing_subscriber::{Registry, filter::Targets, layer::SubscriberExt, reload, util::SubscriberInitExt};

use crate::boot::log_queue;
use crate::config::LogLevel;

/// The target of lines that answer an operator's signal. They are written at every level.
pub(super) const ANSWER: &str = "quorate::reload";

pub(super) struct Log(reload::Handle<Targets, Registry>);

impl Log {
    pub(super) fn start(level: LogLevel) -> Self {
        let (filter, handle) = reload::Layer::new(filter(level));
        let colours = std::io::IsTerminal::is_terminal(&std::io::stderr());
        let lines = tracing_subscriber::fmt::layer()
            .with_writer(|| log_queue::Writer)
            .with_ansi(colours);
        // Only a test calls this twice in one process; the first call stays in effect.
        let _ = tracing_subscriber::registry().with(filter).with(lines).try_init();
        Self(handle)
    }

    pub(super) fn set_level(&self, level: LogLevel) {
        if from_environment().is_some() {
            tracing::warn!(target: ANSWER, "log.level has no effect, because RUST_LOG is set");
        }
        // Fails only for the second log of a test.
        let _ = self.0.reload(filter(level));
    }
}

fn filter(level: LogLevel) -> Targets {
    // openraft and quinn log every heartbeat that a dead peer misses, openraft as an error. What matters is in our own
    // log, in `status` and in the metrics.
    let usual = || format!("{},openraft=off,quinn=warn,quinn_proto=warn", level.into_str()).parse();
    let filter = from_environment().unwrap_or_else(|| usual().expect("invariant: our levels are levels of tracing"));
    filter.with_target(ANSWER, tracing::Level::INFO)
}

fn from_environment() -> Option<Targets> {
    std::env::var("RUST_LOG").ok()?.parse().ok()
}
