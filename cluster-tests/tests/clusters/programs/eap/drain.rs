//! A node that is drained or stopped lets its conversations finish.

use std::thread;

use anyhow::{Result, ensure};
use cluster_tests::{Person, limits, users::PASSWORD, wait};
use quorate_nas::ReplyCode;
use rustls::version::TLS12;

use super::scripted::{self, PEAP, Script, Tunnel};
use super::with_wifi;

#[test]
fn a_drain_and_then_a_stop_wait_for_conversations() {
    with_wifi(3, |wifi| {
        let (mut alice, mut bob) = (wifi.user("alice")?, wifi.user("bob")?);
        let owner = wifi.cluster.leader()?;
        let servers = wifi.cluster.servers_from(owner);
        let open = || Tunnel::open(servers[0], PEAP, &scripted::device(wifi, &TLS12)?);

        // An EAP-Start leaves nothing to wait for.
        Script::new(servers[0])?.send(&[])?;
        let (earlier, node) = (open()?, &wifi.cluster.nodes[owner]);
        let (direct, mut forwarded) = thread::scope(|scope| {
            let draining = scope.spawn(|| node.cli("drain"));
            node.wait_for_log("waiting up to 120s for EAP")?;
            let later = (open()?, open()?);
            ensure!(!draining.is_finished(), "the drain did not wait");
            finish(earlier, &mut alice)?;
            draining.join().expect("the drain's thread").map(|_| later)
        })?;
        ensure!(wifi.metric("quorate_eap_expired_total")? == 0.0);

        forwarded.script.server = servers[1];
        let (log, node) = (node.log_file(), &mut wifi.cluster.nodes[owner]);
        thread::scope(|scope| {
            let stopping = scope.spawn(|| node.stop());
            wait::until("the stop to wait", limits::READY, || {
                std::fs::read_to_string(&log).ok()?.find("waiting up to 10s for EAP")
            })?;
            finish(direct, &mut alice)?;
            finish(forwarded, &mut bob)?;
            stopping.join().expect("the stop's thread")
        })
    });
}

fn finish(mut tunnel: Tunnel, user: &mut Person) -> Result<()> {
    let code = user.code();
    ensure!(tunnel.peap_login(&format!("{},{code}", user.name), PASSWORD, &[])?.code == ReplyCode::Accept);
    Ok(())
}
