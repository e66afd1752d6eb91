//! The example conversations of RFC 3579, and of RFC 2869 §2.3.4, which it updates.

use anyhow::ensure;
use cluster_tests::{cluster::SECRET, users::PASSWORD, wire};
use quorate_nas::{ReplyCode, Request, rfc2865::CHAP_PASSWORD_TYPE};
use rustls::version::TLS12;

use super::scripted::{self, GTC, NAK, Script, TLS, Tunnel};
use super::{exchange, exchange_on, with_wifi};

/// Appendix A of RFC 3579 has sequences of packets, not their bytes. GTC stands in for its one-time password method.
#[test]
fn the_conversations_of_rfc_3579_take_their_course() {
    with_wifi(1, |wifi| {
        wifi.change("client change gateway --method eap-gtc")?;
        let mut alice = wifi.user("alice")?;
        let gtc = |text: &str| [&[GTC], text.as_bytes()].concat();
        let new = || Script::new(wifi.server());

        // The NAS sends EAP-Start, and the server asks for the identity.
        let mut script = new()?;
        ensure!(script.send(&[])?.packet == [1, 0, 0, 5, 1]);
        ensure!(script.respond(b"\x01alice")?.packet == b"\x01\x01\0\x0d\x06Password");
        let again = exchange_on(&script.socket, script.server, &script.sent)?;
        ensure!(
            script
                .state
                .as_ref()
                .is_some_and(|state| again.windows(state.len()).any(|part| part == state))
        );
        script.respond(&gtc(PASSWORD))?.respond(&gtc(&alice.code()))?;
        ensure!(script.code == ReplyCode::Accept && script.packet == [3, 2, 0, 4]);

        // The NAS has asked for the identity, and the user fails.
        new()?
            .respond(b"\x01alice")?
            .respond(&gtc(PASSWORD))?
            .respond(&gtc(&alice.wrong_code(0)))?
            .must_be_rejected()?;
        // The peer has declined a method of the NAS.
        ensure!(new()?.respond(&[NAK, GTC])?.packet == [1, 1, 0, 5, 1]);
        // An invalid packet is fatal.
        new()?
            .respond(b"\x01alice")?
            .send(&[2, 1, 0, 99, GTC])?
            .must_be_rejected()?;
        // The peer tries to reverse the roles.
        ensure!(new()?.send(&[1, 7, 0, 5, 1])?.packet == [2, 7, 0, 6, NAK, 0]);
        // The peer or the NAS falls back to CHAP, but EAP is required.
        let chap = Request::access(b"alice").attribute(CHAP_PASSWORD_TYPE, &[1; 17]);
        let chap = chap.encode(0, wire::random(), SECRET.as_bytes())?;
        ensure!(exchange(wifi.server(), chap.datagram())?[0] == wire::ACCESS_REJECT);

        // The NAS has started EAP-TLS, so the first packet is the ClientHello.
        let device = scripted::device_with(wifi, &TLS12, &wifi.device_ca.issue("alice")?)?;
        wifi.explains("method_not_allowed", || {
            Tunnel::send_hello(new()?, TLS, &device)?.script.must_be_rejected()
        })?;
        wifi.change("client change gateway --method eap-gtc,eap-tls")?;
        let mut tunnel = Tunnel::send_hello(new()?, TLS, &device)?;
        tunnel.say(b"")?;
        ensure!(tunnel.script.respond(&[TLS, 0])?.code == ReplyCode::Accept);

        // The server does not support EAP for this client.
        wifi.change("client change gateway --method pap")?;
        ensure!(new()?.send(&[])?.code == ReplyCode::Reject);
        ensure!(new()?.respond(b"\x01alice")?.code == ReplyCode::Reject);
        Ok(())
    });
}
