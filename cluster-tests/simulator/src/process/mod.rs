//! Runs one seed, which takes over the whole process: its randomness and its panics.

use anyhow::Result;
use quorate_simulator::run::{self, Report};

mod entropy;

/// With `traced`, prints what happens to standard error.
pub fn run(seed: u64, traced: bool) -> Result<Report> {
    exit_on_panic();
    entropy::begin(seed);
    run::run(seed, tempfile::tempdir()?.path(), traced)
}

/// Otherwise the runtime would catch a node's panic, and the next simulated crash would hide it.
fn exit_on_panic() {
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        std::process::exit(1);
    }));
}
