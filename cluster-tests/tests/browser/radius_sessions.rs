//! The sessions that RADIUS devices report.

use std::net::UdpSocket;

use anyhow::{Result, ensure};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::{limits::READY, ports};
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn the_helpdesk_finds_and_disconnects_one() {
    play(disconnect);
}

fn disconnect(stage: &mut Stage) -> Result<()> {
    let (api, device, server) = (
        stage.api()?,
        UdpSocket::bind(ports::free())?,
        stage.cluster.nodes[0].radius,
    );
    let set_port = |port: u16| api.patch("/api/v1/clients/gateway", &json!({"radius": {"disconnect_port": port}}));
    set_port(device.local_addr()?.port())?;
    let (user, admin) = (stage.person("roaming")?.name, stage.user("admin")?);
    stage.cluster.converged()?;
    for (name, address) in [(&user, "10.8.0.2"), (&admin, "10.8.0.3")] {
        let start = format!(
            "Acct-Status-Type = Start\nAcct-Session-Id = \"{name}\"\nUser-Name = \"{name}\"\n\
             Framed-IP-Address = {address}\nCalling-Station-Id = \"203.0.113.9\""
        );
        ensure!(radclient::account(server, Habits::default(), &start)?);
    }
    stage.open_as("helpdesk", "/radius-sessions")?;
    stage.fill("User or address", "10.8.0.")?;
    stage.click("Filter")?;
    stage.see("10.8.0.2")?;
    // The helpdesk may not see where a higher role logs in.
    stage.lacks("10.8.0.3")?;
    stage.inspect("radius-sessions")?;
    stage.click(&user)?;
    stage.click_and_confirm("Disconnect")?;
    stage.see("Disconnecting")?;
    device.set_read_timeout(Some(READY))?;
    device.recv(&mut [0; 4_096])?;
    set_port(0).map(drop)
}
