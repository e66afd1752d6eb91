//! What switches and VPN gateways need beyond a user's login, with radclient.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, wire, with_cluster};
use data_encoding::HEXLOWER_PERMISSIVE;

#[test]
fn a_listed_printer_gets_only_the_attributes_of_its_group() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.cli("reply create everyone --attribute Service-Type=Administrative-User")?;
        node.cli("reply create printers --group printers --vlan 30")?;
        node.cli("client change gateway --mac-bypass 0011.22AA.BBCC=printers,00-11-22-aa-bb-cd")?;
        node.cli("client show gateway")?
            .must_have(["00:11:22:aa:bb:cc=printers"])?;

        let accept = bypass(cluster, "001122aabbcc")?;
        ensure!(
            accept.attribute("Tunnel-Private-Group-Id:0") == Some("30"),
            "{accept:?}"
        );
        ensure!(accept.attribute("Service-Type").is_none(), "{accept:?}");
        ensure!(bypass(cluster, "001122aabbcd")?.code == wire::ACCESS_ACCEPT);
        node.cli("client change gateway --mac-bypass 00-11-22-aa-bb-cd")?;
        ensure!(bypass(cluster, "001122aabbcc")?.code == wire::ACCESS_REJECT);

        let rejects = audit_of(&cluster.api()?, "kind=mac_bypass_rejected")?;
        ensure!(
            rejects.len() == 1 && rejects[0]["reason"] == "mac_not_listed",
            "{rejects:?}"
        );
        ensure!(audit_of(&cluster.api()?, "kind=mac_bypass_accepted")?.len() == 2);
        node.cli("policy weakest")?.must_have(["--mac-bypass"])?;
        for (list, problem) in [
            ("0011.22aa.bbc", "not a MAC address"),
            ("001122aabbcc,00:11:22:AA:BB:CC", "twice"),
        ] {
            let refused = node.cli(&format!("client change gateway --mac-bypass {list}"));
            format!("{:#}", refused.err().context(list)?).must_have([problem])?;
        }
        Ok(())
    });
}

/// ocserv 1.1 keeps State as a C string.
#[test]
fn a_state_is_printable_text() {
    with_cluster(1, |cluster| {
        let (mut alice, server) = (users::create(&cluster.api()?, "alice")?, cluster.nodes[0].radius);
        let challenge = radclient::ask(server, "alice", PASSWORD, None)?.context("no reply")?;
        let state = HEXLOWER_PERMISSIVE.decode(challenge.state()?.trim_start_matches("0x").as_bytes())?;
        ensure!(state.iter().all(u8::is_ascii_graphic), "{challenge:?}");
        let reply = radclient::ask(server, "alice", &alice.code(), Some(challenge.state()?))?;
        ensure!(reply.is_some_and(|it| it.code == wire::ACCESS_ACCEPT));
        Ok(())
    });
}

fn bypass(cluster: &Cluster, address: &str) -> Result<Reply> {
    let attributes = format!(
        "User-Name = \"{address}\"\nUser-Password = \"{address}\"\nCalling-Station-Id = \"{address}\"\n\
         Service-Type = Call-Check\nNAS-Port-Type = Ethernet\nMessage-Authenticator = 0x00\n"
    );
    radclient::send(cluster.nodes[0].radius, Habits::default(), &attributes)?.context("no reply")
}
