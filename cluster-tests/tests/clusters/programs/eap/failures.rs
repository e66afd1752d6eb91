//! Every failure of the protocol has its own explanation in the audit and on the client's page.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, eapol::Supplicant, limits, users::PASSWORD, wait};
use rustls::version::TLS12;

use super::certificates::DeviceCa;
use super::scripted::{self, GTC, PEAP, Script, TTLS, Tunnel};
use super::{Wifi, with_wifi};

#[test]
fn protocol_failures_are_explained() {
    with_wifi(3, |wifi| {
        of_packets(wifi)?;
        of_supplicants(wifi)?;
        wait::until_ok("the statistics to catch up with the audit", limits::READY, || {
            let problems = wifi.cluster.api()?.get("/api/v1/clients/gateway")?["problems"].to_string();
            problems.must_have([
                "eap_fragment",
                "eap_too_large",
                "method_not_allowed",
                "tls_too_old",
                "server_certificate_rejected",
            ])
        })?;
        ensure!(
            !format!("{:?}", wifi.rejects()?).contains("anonymous"),
            "an outer identity is in the audit"
        );
        Ok(())
    });
}

fn of_packets(wifi: &Wifi<'_>) -> Result<()> {
    let started = || Script::new(wifi.server())?.start(PEAP);
    let first = [PEAP, 0xc0, 0, 0, 0, 9, 1, 2, 3];
    wifi.explains("eap_fragment", || {
        started()?
            .respond(&first)?
            .respond(&[PEAP, 0, 7, 8, 9])?
            .must_be_rejected()
    })?;
    wifi.explains("eap_too_large", || {
        started()?.respond(&[PEAP, 0xc0, 0, 16, 0, 0, 1])?.must_be_rejected()
    })?;
    wifi.explains("method_not_allowed", || {
        started()?.respond(&[GTC, b'x'])?.must_be_rejected()
    })?;

    let device = scripted::device(wifi, &TLS12)?;
    let mut stopping = Tunnel::greet(Script::new(wifi.server())?, PEAP, &device)?;
    wifi.explains("eap_abandoned", || {
        stopping.script.respond(&[PEAP, 0])?.must_be_rejected()
    })?;

    // MS-CHAPv2 with a challenge that was not derived from the tunnel.
    let name = b"\0\0\0\x01\x40\0\0\x0ccarl";
    let challenge = [&b"\0\0\0\x0b\xc0\0\0\x1c\0\0\x01\x37"[..], &[7; 16]].concat();
    let response = [&b"\0\0\0\x19\xc0\0\0\x3e\0\0\x01\x37"[..], &[0; 52]].concat();
    let mut tunnel = Tunnel::open(wifi.server(), TTLS, &device)?;
    wifi.explains("eap_invalid", || {
        tunnel.say(&[&name[..], &challenge, &response].concat())
    })?;
    tunnel.script.must_be_rejected()
}

fn of_supplicants(wifi: &Wifi<'_>) -> Result<()> {
    let explains = |reason, device: Supplicant| {
        wifi.explains(reason, || {
            ensure!(!device.run(wifi.server())?.is_success);
            Ok(())
        })
    };
    let device = |method| wifi.supplicant(method, "alice").password(PASSWORD);
    let peap = || device("peap-mschapv2");
    for method in ["eap-md5", "peap-md5", "ttls-chap"] {
        explains("method_not_allowed", device(method))?;
    }
    let tls10 = peap().phase1("tls_disable_tlsv1_0=0 tls_disable_tlsv1_1=1 tls_disable_tlsv1_2=1");
    explains("tls_too_old", tls10.text("openssl_ciphers", "DEFAULT@SECLEVEL=0"))?;
    explains("tls_no_common_cipher", peap().text("openssl_ciphers", "AES128-SHA"))?;

    let foreign = DeviceCa::new(wifi.cluster.folder(), "Others")?.issue("mallory")?;
    for is_tls13 in [false, true] {
        let (peap, tls) = (peap().tls13(is_tls13), device("eap-tls").tls13(is_tls13));
        explains("server_certificate_rejected", peap.clone().trusting(&foreign))?;
        explains(
            "server_certificate_rejected",
            peap.text("domain_match", "other.example.org"),
        )?;
        explains("certificate_untrusted", tls.certificate(&foreign))?;
        let reject = wifi.rejects()?.pop().unwrap_or_default();
        ensure!(reject["details"]["method"] == "certificate", "{reject}");
    }

    let mut alice = wifi.user("alice")?;
    wifi.device_of(&mut alice, "peap-mschapv2")?
        .phase1("crypto_binding=0")
        .run(wifi.server())?
        .must_succeed()?;
    wifi.change("client change gateway --require-cryptobinding true --method peap-mschapv2,ttls-mschapv2")?;
    explains(
        "cryptobinding_failed",
        wifi.device_of(&mut alice, "peap-mschapv2")?.phase1("crypto_binding=0"),
    )?;
    for method in ["peap-gtc", "ttls-pap", "ttls-eap-gtc", "eap-mschapv2"] {
        explains("method_not_allowed", device(method))?;
    }
    wifi.change("tls-profile disable wifi")?;
    explains("tls_profile_unusable", peap())
}
