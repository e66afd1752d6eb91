//! The name outside the tunnel is chosen by the user, and is all that the network device knows.

use anyhow::ensure;
use cluster_tests::Expect;
use cluster_tests::radclient::{self, Habits};
use serde_json::json;

use super::with_wifi;

#[test]
fn an_outer_name_cannot_be_a_colleagues_and_does_not_hide_the_session() {
    with_wifi(1, |wifi| {
        let mut carl = wifi.user("carl")?;
        wifi.user("boss")?;
        let in_tunnel = wifi.device_of(&mut carl, "ttls-pap")?;
        let as_boss = in_tunnel.clone().text("anonymous_identity", "boss,123456");
        wifi.explains("outer_name_mismatch", || as_boss.run(wifi.server())?.must_be_rejected())?;
        let reject = &wifi.rejects()?[0];
        ensure!(
            reject["user"] == "carl" && reject["details"]["outer_name"] == "boss",
            "{reject}"
        );

        in_tunnel.run(wifi.server())?.must_succeed()?;
        let start = "Acct-Status-Type = Start\nAcct-Session-Id = one\nUser-Name = anonymous\n\
                     Calling-Station-Id = \"02-00-00-00-00-01\"";
        ensure!(radclient::account(wifi.server(), Habits::default(), start)?);
        wifi.cluster.nodes[0]
            .cli("radius-session list --user carl")?
            .must_have(["anonymous"])?;

        wifi.change("client change gateway --require-own-outer-name true")?;
        let anonymous = wifi.device_of(&mut carl, "eap-tls")?;
        wifi.explains("outer_name_mismatch", || {
            anonymous.run(wifi.server())?.must_be_rejected()
        })?;
        anonymous
            .text("anonymous_identity", "Carl")
            .run(wifi.server())?
            .must_succeed()?;

        let changed = wifi.cluster.api()?.patch(
            "/api/v1/clients/gateway",
            &json!({"modes": {"one_step": false, "two_step": false, "passcode_only": true}}),
        )?;
        changed.to_string().must_have(["tunnel_hides_password"])
    });
}
