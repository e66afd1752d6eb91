//! Only a TLS session that has passed every factor is resumed, and each resumption is checked like a login.

use std::net::UdpSocket;

use anyhow::{Context, Result, ensure};
use cluster_tests::{users::PASSWORD, wire};
use quorate_nas::{ReplyCode, rfc2865::FILTER_ID_TYPE};
use rustls::SupportedProtocolVersion;
use rustls::version::{TLS12, TLS13};

use super::scripted::{self, PEAP, Script, TTLS, Tunnel};
use super::{Wifi, exchange, session_timeout_s, value, with_wifi};

#[test]
fn a_session_is_resumed_only_after_every_factor_and_only_while_the_account_allows_it() {
    with_wifi(3, |wifi| {
        for (name, version) in [("twelve", &TLS12), ("thirteen", &TLS13)] {
            needs_every_factor(wifi, name, version).context(name)?;
        }

        let device = wifi
            .device_of(&mut wifi.user("alice")?, "peap-mschapv2")?
            .argument("-r2");
        let (run, replies) = wifi.rotate(&device, |accepts| match accepts {
            1 => wifi
                .change("reply create guests --client gateway --attribute Filter-Id=guests")
                .and_then(|()| wifi.change("client change gateway --reauthentication 24h")),
            _ => wifi.change("user disable alice"),
        })?;
        run.must_be_rejected()?;
        let accepts = replies.iter().filter(|reply| reply.code == ReplyCode::Accept);
        for accept in accepts.clone() {
            ensure!(
                session_timeout_s(accept)? <= 43_200,
                "resuming has extended the session"
            );
        }
        ensure!(Vec::from_iter(accepts.map(|accept| value(accept, FILTER_ID_TYPE))) == [&b""[..], b"guests"]);

        let device = wifi.device_of(&mut wifi.user("bob")?, "eap-tls")?.argument("-r1");
        let revoke = format!(
            "tls-profile change wifi --crl-file {}",
            wifi.device_ca.revoke("bob")?.display()
        );
        wifi.explains("certificate_revoked", || {
            wifi.rotate(&device, |_| wifi.change(&revoke))?.0.must_be_rejected()
        })?;
        wifi.explains("certificate_revoked", || device.run(wifi.server())?.must_be_rejected())
    });
}

fn needs_every_factor(wifi: &Wifi<'_>, name: &str, version: &'static SupportedProtocolVersion) -> Result<()> {
    let (mut user, device) = (wifi.user(name)?, scripted::device(wifi, version)?);
    let [first, second, wrong] = [user.code(), user.code(), user.wrong_code(0)].map(|code| format!("{name},{code}"));
    let open = |is_resumed: bool| {
        wifi.cluster.converged()?;
        let tunnel = Tunnel::open(wifi.server(), PEAP, &device)?;
        ensure!(tunnel.is_resumed() == is_resumed);
        Ok(tunnel)
    };
    // Each handshake offers the session of the one before it. The first one is abandoned.
    open(false)?;
    wifi.explains("wrong_password", || {
        open(false)?.peap_login(&first, "wrong", &[])?.must_be_rejected()
    })?;
    wifi.explains("wrong_code", || {
        open(false)?.peap_login(&wrong, PASSWORD, &[])?.must_be_rejected()
    })?;
    let bad_binding = [&[0, 12, 0, 56, 0, 0, 0, 1][..], &[0; 52]].concat();
    wifi.explains("cryptobinding_failed", || {
        open(false)?
            .peap_login(&first, PASSWORD, &bad_binding)?
            .must_be_rejected()
    })?;
    let mut accepted = open(false)?;
    ensure!(accepted.peap_login(&second, PASSWORD, &[])?.code == ReplyCode::Accept);

    // Under TLS 1.3, rustls offers a ticket only once.
    if *version == TLS12 {
        wifi.cluster.converged()?;
        ensure!(
            !Tunnel::greet(Script::new(wifi.server())?, TTLS, &device)?.is_resumed(),
            "with another method"
        );
        let mut elsewhere = Script::new(wifi.server())?;
        elsewhere.socket = UdpSocket::bind((wifi.cluster.sources.other_gateway, 0))?;
        ensure!(
            !Tunnel::greet(elsewhere, PEAP, &device)?.is_resumed(),
            "at another client"
        );
    }
    open(true)?;
    wifi.change(&format!("user disable {name}"))?;
    ensure!(
        exchange(wifi.server(), &accepted.script.sent)?[0] == wire::ACCESS_REJECT,
        "the accept was repeated"
    );
    wifi.change(&format!("user enable {name}"))?;
    open(false).map(drop)
}
