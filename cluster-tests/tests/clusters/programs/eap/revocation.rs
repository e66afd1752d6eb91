//! Certificates and accounts that stop being valid, also in the middle of a conversation.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, wire};
use quorate_nas::{ReplyCode, rfc2865::USER_NAME_TYPE};
use rustls::version::{TLS12, TLS13};

use super::certificates::DeviceCa;
use super::scripted::{self, Script, TLS, Tunnel};
use super::{Wifi, exchange_on, value, with_wifi};

#[test]
fn a_rejected_certificate_is_described_only_if_a_trusted_ca_issued_it_and_names_no_user() {
    with_wifi(1, |wifi| {
        wifi.user("bob")?;
        let (revoked, expired) = (wifi.device_ca.issue("bob")?, wifi.device_ca.issue_until("eve", 2020)?);
        let forged = DeviceCa::new(wifi.cluster.folder(), "Devices")?.issue_until("mallory", 2020)?;
        let begun = [&TLS12, &TLS13].map(|version| {
            Tunnel::greet(
                Script::new(wifi.server())?,
                TLS,
                &scripted::device_with(wifi, version, &revoked)?,
            )
        });
        let list = wifi.device_ca.revoke("bob")?;
        wifi.change(&format!("tls-profile change wifi --crl-file {}", list.display()))?;
        for tunnel in begun {
            let mut tunnel = tunnel?;
            wifi.explains("certificate_revoked", || tunnel.say(b""))?;
            tunnel.script.must_be_rejected()?;
            last_reject_describes(wifi, Some("CN=bob, serial 626f62"))?;
        }
        for (file, reason, description) in [
            (revoked, "certificate_revoked", Some("CN=bob, serial 626f62")),
            (expired, "certificate_expired", Some("CN=eve, serial 657665")),
            (forged, "certificate_untrusted", None),
        ] {
            for is_tls13 in [false, true] {
                let device = wifi.supplicant("eap-tls", "bob").certificate(&file).tls13(is_tls13);
                wifi.explains(reason, || device.run(wifi.server())?.must_be_rejected())?;
                last_reject_describes(wifi, description)?;
            }
        }
        Ok(())
    });
}

fn last_reject_describes(wifi: &Wifi<'_>, certificate: Option<&str>) -> Result<()> {
    let reject = wifi.rejects()?.pop().context("no reject")?;
    let details = &reject["details"];
    ensure!(details["rejected_certificate"].as_str() == certificate, "{reject}");
    ensure!(
        details["certificate"].is_null() && details["user_id"].is_null(),
        "{reject}"
    );
    ensure!(reject["user"].as_str().is_none_or(str::is_empty), "{reject}");
    Ok(())
}

#[test]
fn the_name_in_a_certificate_is_not_cut_at_a_comma() {
    with_wifi(2, |wifi| {
        let device = wifi.device_of(&mut wifi.user("printer,2")?, "eap-tls")?;
        let (run, replies) = wifi.rotate(&device, |_| Ok(()))?;
        run.must_succeed()?;
        ensure!(value(replies.last().context("no reply")?, USER_NAME_TYPE) == b"printer,2");
        Ok(())
    });
}

#[test]
fn after_a_disable_every_node_rejects_the_final_packet_even_if_it_was_accepted_before() {
    with_wifi(3, |wifi| {
        wifi.user("alice")?;
        let file = wifi.device_ca.issue("alice")?;
        let open =
            || Tunnel::open(wifi.server(), TLS, &scripted::device_with(wifi, &TLS12, &file)?).map(|it| it.script);
        let mut accepted = [open()?, open()?, open()?];
        for (script, server) in accepted.iter_mut().zip(wifi.cluster.servers()) {
            script.server = server;
            ensure!(script.respond(&[TLS, 0])?.code == ReplyCode::Accept);
        }
        let mut delayed = open()?;
        wifi.cluster.nodes[1].cli("user disable alice")?;
        // From the same port, so that a cache of replies would recognise them.
        for script in accepted {
            ensure!(exchange_on(&script.socket, script.server, &script.sent)?[0] == wire::ACCESS_REJECT);
        }
        wifi.explains("voided", || delayed.respond(&[TLS, 0])?.must_be_rejected())?;
        wifi.rejects()?
            .pop()
            .context("no reject")?
            .to_string()
            .must_have(["alice"])
    });
}
