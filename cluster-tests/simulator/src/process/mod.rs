//! Runs one seed, which takes over the whole process: its randomness and its panics.

use anyhow::Result;
use quorate_simulator::run::Report;

mod entropy;

/// A kind of run, such as [`quorate_simulator::run::run`].
pub type Mode = fn(u64, &std::path::Path, bool) -> Result<Report>;

/// With `traced`, prints what happens to standard error.
pub fn run(mode: Mode, seed: u64, traced: bool) -> Result<Report> {
    exit_on_panic();
    entropy::begin(seed);
    mode(seed, tempfile::tempdir()?.path(), traced)
}

/// Otherwise the runtime would catch a node's panic, and the next simulated crash would hide it.
fn exit_on_panic() {
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        std::process::exit(1);
    }));
}
