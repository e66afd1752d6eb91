//! Every method, and every way to give the second factor.

use std::thread;

use anyhow::{Context, Result, ensure};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Expect, Person, cluster::audit_of};
use quorate_nas::rfc2865::{TERMINATION_ACTION_TYPE, USER_NAME_TYPE};
use quorate_nas::{ReplyCode, rfc2869::EAP_MESSAGE_TYPE};

use super::{Wifi, exchange, session_timeout_s, value, with_wifi};
use crate::programs::phones::Phone;

/// In the order in which they are offered. The first five use TLS.
pub const ALL: [&str; 7] = [
    "peap-mschapv2",
    "peap-gtc",
    "ttls-pap",
    "ttls-mschapv2",
    "eap-tls",
    "eap-mschapv2",
    "eap-gtc",
];

#[test]
fn every_method_succeeds_and_resumes_in_fragments_while_each_packet_goes_to_another_node() {
    with_wifi(3, |wifi| {
        let (with_tls, plain) = ALL.split_at(5);
        for method in with_tls.iter().chain(&["ttls-eap-mschapv2", "ttls-eap-gtc"]) {
            let mut user = wifi.user(method)?;
            for version in ["1.2", "1.3"] {
                succeeds_and_resumes(wifi, &mut user, method, version).context(format!("{method}, TLS {version}"))?;
            }
        }
        for method in plain {
            let device = wifi.device_of(&mut wifi.user(method)?, method)?;
            wifi.rotate(&device, |_| Ok(()))?.0.must_succeed().context(*method)?;
        }
        ensure!(wifi.rejects()?.is_empty());
        Ok(())
    });
}

/// The code in the name works only once, so the second and third accept need the session.
fn succeeds_and_resumes(wifi: &Wifi<'_>, user: &mut Person, method: &str, version: &str) -> Result<()> {
    let device = wifi
        .device_of(user, method)?
        .tls13(version == "1.3")
        .phase1("crypto_binding=2");
    let device = device
        .setting("fragment_size", 100)
        .argument("-N12:d:204")
        .argument("-r2");
    let resumed = wifi.metric("quorate_eap_resumed_total")?;
    let (run, replies) = wifi.rotate(&device, |_| Ok(()))?;
    let output = run.must_succeed()?.output;
    output.must_have(["MPPE keys OK: 3  mismatch: 0", "more fragments will follow"])?;
    ensure!(
        output
            .rsplit("Using TLS version TLSv")
            .next()
            .is_some_and(|rest| rest.starts_with(version))
    );
    ensure!(wifi.metric("quorate_eap_resumed_total")? == resumed + 2.0);
    ensure!(replies.iter().map(|reply| value(reply, EAP_MESSAGE_TYPE).len()).max() == Some(200));
    for accept in replies.iter().filter(|reply| reply.code == ReplyCode::Accept) {
        ensure!(value(accept, USER_NAME_TYPE) == user.name.as_bytes());
        ensure!((43_000..=43_200).contains(&session_timeout_s(accept)?));
        ensure!(value(accept, TERMINATION_ACTION_TYPE) == [0, 0, 0, 1]);
    }
    Ok(())
}

#[test]
fn the_second_factor_is_a_prompt_or_a_push_and_no_method_succeeds_without_both_factors() {
    with_wifi(3, |wifi| {
        let mut alice = wifi.user("alice")?;
        let (run, prompts) = wifi
            .supplicant("peap-gtc", "alice")
            .run_answering(wifi.server(), &[PASSWORD, &alice.code()])?;
        run.must_succeed()?;
        ensure!(
            prompts[0].contains("Password") && prompts[1].contains("code"),
            "{prompts:?}"
        );

        approves_a_push(wifi)?;

        for method in ALL.into_iter().filter(|method| *method != "eap-tls") {
            let mut user = wifi.user(method)?;
            let device = wifi.device_of(&mut user, method)?.password("not the password");
            wifi.explains("wrong_password", || device.run(wifi.server())?.must_be_rejected())
                .context(method)?;
            let name = format!("{method},{}", user.wrong_code(0));
            let device = wifi
                .supplicant(method, &name)
                .password(PASSWORD)
                .text("anonymous_identity", &name);
            wifi.explains("wrong_code", || device.run(wifi.server())?.must_be_rejected())
                .context(method)?;
            ensure!(!format!("{:?}", wifi.rejects()?).contains(&name) && !wifi.cluster.has_logged(&name));
        }
        wifi.supplicant("peap-mschapv2", "alice")
            .password(PASSWORD)
            .run(wifi.server())?
            .must_be_rejected()?;
        wifi.change("client change gateway --certificate-alone false")?;
        wifi.device_of(&mut alice, "eap-tls")?
            .run(wifi.server())?
            .must_be_rejected()?;
        approves_with_a_saved_password(wifi)
    });
}

/// The console's Wi-Fi clients have no prompts, which this supplicant would answer with its password.
fn approves_with_a_saved_password(wifi: &Wifi<'_>) -> Result<()> {
    wifi.change("client set gateway --mode one-step")?;
    let phone = Phone::of(wifi.cluster, "carol", 1)?;
    let (device, server) = (wifi.supplicant("peap-gtc", "carol").password(PASSWORD), wifi.server());
    let login = thread::spawn(move || device.run(server));
    phone.ask(wifi.cluster, 1, &["wait"])?;
    phone.ask(wifi.cluster, 1, &["approve"])?;
    login.join().expect("the supplicant's thread")?.must_succeed().map(drop)
}

/// After the first packet, all three nodes get each packet at once, and each of them has to deliver the reply.
fn approves_a_push(wifi: &Wifi<'_>) -> Result<()> {
    let phone = Phone::of(wifi.cluster, "bob", 1)?;
    let (device, servers) = (
        wifi.supplicant("peap-mschapv2", "bob").password(PASSWORD),
        wifi.cluster.servers(),
    );
    let login = thread::spawn(move || {
        let mut receivers = &servers[..1];
        device.run_through(|request| {
            thread::scope(|scope| {
                let copies = Vec::from_iter(receivers.iter().map(|to| scope.spawn(|| exchange(*to, request))));
                let replies = copies.into_iter().map(|copy| copy.join().expect("a copy's thread"));
                let mut replies = replies.collect::<Result<Vec<_>>>()?;
                receivers = &servers;
                replies.dedup();
                ensure!(replies.len() == 1, "the copies got different replies");
                Ok(replies.remove(0))
            })
        })
    });
    phone.ask(wifi.cluster, 1, &["wait"])?;
    ensure!(!login.is_finished(), "the reply was not held");
    phone.ask(wifi.cluster, 2, &["approve"])?;
    login.join().expect("the supplicant's thread")?.must_succeed()?;
    ensure!(audit_of(&wifi.cluster.api()?, "kind=phone_asked")?.len() == 1);
    Ok(())
}
