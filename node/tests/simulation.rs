//! A few seeds of the simulator. Its own tests run more, and `simulate --one SEED --trace` shows what happens in one.

use std::{env, process::Command, thread};

use anyhow::{Result, ensure};

#[path = "../../cluster-tests/simulator/src/process/mod.rs"]
mod process;

const INSIDE: &str = "QUORATE_TEST_SIMULATION";

#[test]
fn a_cluster_in_the_middle_of_an_upgrade_holds_every_invariant() -> Result<()> {
    holds(1)
}

#[test]
fn a_cluster_with_a_witness_and_every_protocol_holds_every_invariant() -> Result<()> {
    holds(2)
}

/// A seed needs a process of its own, so the test runs itself again.
fn holds(seed: u64) -> Result<()> {
    if env::var_os(INSIDE).is_some() {
        let report = process::run(quorate_simulator::run::run, seed, false)?;
        ensure!(report.violation.is_none(), "{report:?}");
        println!("{} accepts, trace {}", report.accepts, report.trace);
        return Ok(());
    }
    let mut test = Command::new(env::current_exe()?);
    test.args(["--exact", "--nocapture"]).args(thread::current().name());
    let output = test.env(INSIDE, "1").output()?;
    let said = cluster_tests::process::text(&output);
    ensure!(output.status.success() && said.contains(" accepts"), "{said}");
    Ok(())
}
