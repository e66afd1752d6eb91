//! `quorate` with a bug, for the test of the runbook "All nodes crash": it panics whenever it applies the deletion of a
//! join token.
//!
//! The bug is in a subscriber to the trace events, so the product has no trigger and is not compiled a second time.

use std::{fmt::Debug, process::ExitCode};

use tracing::{Event, Level, Subscriber, field::Field};
use tracing_subscriber::{filter::Targets, fmt, layer::Context, prelude::*};

const APPLYING: &str = "quorate_replica::applying";

fn main() -> ExitCode {
    let events = Targets::new()
        .with_target("quorate", Level::INFO)
        .with_target(APPLYING, Level::TRACE);
    let lines = fmt::layer()
        .with_writer(std::io::stderr.with_max_level(Level::INFO))
        .with_ansi(false);
    tracing_subscriber::registry().with(events).with(Bug).with(lines).init();
    quorate::main()
}

struct Bug;

impl<S: Subscriber> tracing_subscriber::Layer<S> for Bug {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        if event.metadata().target() == APPLYING {
            event.record(&mut |_: &Field, value: &dyn Debug| {
                assert!(!format!("{value:?}").contains("DeleteJoinToken"), "a planted bug");
            });
        }
    }
}
