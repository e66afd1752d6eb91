//! Reloading the configuration of a running node.

use std::fs;

use anyhow::ensure;
use cluster_tests::{limits, process, rsyslog::Rsyslog, wait, with_cluster};
use rustix::process::Signal;
use serde_json::json;

use crate::product::life::Systemd;
use crate::programs::alerts::{Receiver, lockouts};

#[test]
fn sighup_applies_all_that_it_can_or_nothing_and_names_the_rest() {
    with_cluster(1, |cluster| {
        let (rsyslog, receiver) = (Rsyslog::started()?, Receiver::started()?);
        let systemd = Systemd::start(&mut cluster.nodes[0], "0")?;
        let node = &cluster.nodes[0];
        node.ready()?;
        let reload = |config: &str| {
            fs::write(node.config_file(), config)?;
            process::signal(node.pid()?, Signal::HUP)?;
            systemd.hears("STATUS=Reload")
        };
        let arrives = |user: &str| {
            node.api().post("/api/v1/users", &json!({"name": user}))?;
            wait::until(user, limits::READY, || {
                json!(rsyslog.arrived().ok()?).to_string().contains(user).then_some(())
            })
        };
        let config = format!(
            "{}\n[log]\nlevel = 'error'\n[[syslog]]\naddress = '{}'\ntransport = 'tcp'\n\
             [[alert]]\nrule = 'lockouts'\ncount = 1\nwithin_s = 600\n\
             [[webhook]]\nurl = 'http://{}/'\nsecret_file = {:?}\n",
            node.config(),
            rsyslog.address,
            receiver.address,
            receiver.secret_file()
        );
        ensure!(reload(&config)? == "STATUS=Reloaded");
        arrives("first-user")?;

        let louder = config.replace("'error'", "'info'");
        for broken in [format!("{louder}\nnot = [valid"), louder.replace("/secret", "/missing")] {
            ensure!(reload(&broken)?.contains("nothing changed"));
        }
        node.wait_for_log("invalid TOML")?;
        node.wait_for_log("/missing")?;
        lockouts(cluster, &receiver, 1)?;
        ensure!(!node.has_logged("lockouts"), "a warning was logged at the level error");

        let said = reload(&louder.replace("[node]", "[node]\nsite = 'izmir'"))?;
        ensure!(said == "STATUS=Reloaded; restart to apply node.site", "{said}");
        arrives("second-user")?;
        node.quorate(&["drain", "--undo"])?;
        node.wait_for_log("ending the drain")?;

        ensure!(node.metric("quorate_syslog_connected")? == 1.0);
        ensure!(reload(&node.config())? == "STATUS=Reloaded" && node.metric("quorate_syslog_connected")? == 0.0);
        Ok(())
    });
}
