//! The logic of the Windows credential provider against three real nodes, with a stand-in for Windows.
//!
//! Each test runs a list of named scenarios on one cluster. Each scenario has its own machine and its own user.

mod enforcement;
mod failures;
pub mod machine;
mod methods;
mod offline;
mod outages;

use anyhow::{Context, Result};
use cluster_tests::{Cluster, with_cluster};
use serde_json::json;

use self::machine::Machine;

const OFFLINE_DAYS: u64 = 7;
const OFFLINE_LOGONS: usize = 3;

type Script = fn(&mut Cluster, &Machine) -> Result<()>;

macro_rules! scenarios {
    ($($name:ident,)*) => {
        super::run(&[$((stringify!($name), $name)),*])
    };
}
use scenarios;

fn run(scenarios: &[(&str, Script)]) {
    with_cluster(3, |cluster| {
        let token = machine_token(cluster)?;
        for (number, (name, script)) in scenarios.iter().enumerate() {
            let pc = Machine::enrol(cluster, &token, &format!("user{number}"))?;
            script(cluster, &pc)
                .with_context(|| format!("{name}, with the events {:#?}", pc.windows.state().events))?;
        }
        Ok(())
    });
}

/// Creates the machine client `laptops`, which allows offline logons, and returns a machine token for it.
/// The accounts of the domain `CORP` are local users.
pub fn machine_token(cluster: &Cluster) -> Result<String> {
    cluster.nodes[0].cli("policy change --local-domain CORP")?;
    let api = cluster.api()?;
    api.add_application("windows", &["password", "code"])?;
    let machines = json!({"offline_days": OFFLINE_DAYS, "offline_logons": OFFLINE_LOGONS});
    api.post(
        "/api/v1/clients",
        &json!({"name": "laptops", "application": "windows", "machines": machines}),
    )?;
    let created = api.post("/api/v1/machine-tokens", &json!({"client": "laptops", "uses": 50}))?;
    Ok(created["token"].as_str().context("no token")?.to_owned())
}
