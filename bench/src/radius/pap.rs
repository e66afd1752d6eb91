//! The passcode-only PAP rate of two quorate programs, each with its own cluster.

use std::path::Path;

use anyhow::Result;
use cluster_tests::{cluster::SECRET, wire::Secret};

use crate::{armed::Armed, magazine::Magazine, rounds, table::whole};

const USERS: usize = 100_000;
/// A user gets a new code only every 30 seconds, so longer rounds would mostly wait.
const LOGINS_PER_ROUND: usize = 50_000;

pub fn run(baseline: &Path, nodes: usize, rounds: u8) -> Result<()> {
    let mut sides = [
        Armed::start(Some(baseline), nodes, USERS)?,
        Armed::start(None, nodes, USERS)?,
    ];
    println!("Passcode-only PAP, {nodes} node(s), {} users:", whole(USERS as f64));
    let comparison = rounds::compare(&["baseline", "this program"], rounds, |side, _| {
        let armed = &mut sides[side];
        armed.wait_for_codes(LOGINS_PER_ROUND);
        let magazine = Magazine::fill(&mut armed.people, &Secret::new(SECRET), LOGINS_PER_ROUND);
        armed.round(|armed| armed.fire_all(&magazine))
    })?;
    comparison.table.print();
    Ok(())
}
