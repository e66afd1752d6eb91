//! Each kind of second factor, and the life of a machine.

use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use cluster_tests::{Cluster, Expect, limits, otp, ports, process::Background, users, wait};
use data_encoding::HEXLOWER;
use quorate_gateways::{http_server, mail_server};
use quorate_logon::{Context, Error, Field, Logon, Text};
use serde_json::json;

use super::machine::{Machine, REMOTE, Tile};
use crate::programs::certificates::serves_https;
use crate::programs::phones::Phone;
use crate::programs::sent_codes;

#[test]
fn every_method_logs_on() {
    super::scenarios![
        an_app_code_works_once,
        a_wrong_code_can_be_retried_without_the_password,
        a_yubikey_works_once,
        a_push_needs_the_number_on_the_screen,
        the_user_chooses_between_sms_email_and_push,
        the_cluster_learns_the_address_version_and_enforcement,
        an_unattended_approval_expires,
        a_failed_enrolment_keeps_the_credential,
        machines_follow_rotations_of_the_ca_even_if_they_miss_them,
        a_removed_node_is_no_longer_trusted,
    ];
}

fn an_app_code_works_once(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let code = users::create(&cluster.api()?, "alice")?.code();
    pc.start_as("alice").code(&code).logs_on("alice")?;
    pc.start_as("alice").code(&code).refuses(Text::WrongCode).map(drop)
}

fn a_wrong_code_can_be_retried_without_the_password(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let tile = pc.start().code("000000").refuses(Text::WrongCode)?.click(Text::Retry)?;
    tile.asks_for(&[Field::Code])?
        .code(&pc.code())
        .logs_on(&pc.user)
        .map(drop)
}

fn a_yubikey_works_once(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let (key, private_id) = ([7; 16], [9; 6]);
    let yubikey = json!({
        "kind": "yubikey", "public_id": "cccccccccccd",
        "aes_key": HEXLOWER.encode(&key), "private_id": HEXLOWER.encode(&private_id),
    });
    cluster.api()?.add_token(&pc.user, &yubikey)?;
    let code = otp::yubikey(&key, &private_id, 0)?;
    pc.start().code(&code).logs_on(&pc.user)?;
    pc.start().code(&code).refuses(Text::WrongCode).map(drop)
}

fn a_push_needs_the_number_on_the_screen(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let phone = Phone::of(cluster, "bob", 1)?;
    let tile = pc.start_as("bob").then(Logon::poll).then(Logon::poll);
    ensure!(tile.buffer.is_none() && tile.logon.screen().waiting);
    phone.ask(cluster, 2, &["approve", &number_on(&tile)])?;
    tile.then(Logon::poll).logs_on("bob")?;

    let tile = pc.start_as("bob");
    phone.ask(
        cluster,
        2,
        &["approve", if number_on(&tile) == "42" { "43" } else { "42" }],
    )?;
    tile.then(Logon::poll).refuses(Text::NotApproved).map(drop)
}

pub fn number_on(tile: &Tile) -> String {
    tile.logon
        .screen()
        .message
        .chars()
        .filter(char::is_ascii_digit)
        .collect()
}

fn the_user_chooses_between_sms_email_and_push(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let (api, provider, mailbox) = (cluster.api()?, http_server(&[], None), mail_server(&[], None));
    sent_codes::gateway(&api, "provider", &provider, "/ok", 0)?;
    api.add_mail_gateway(mailbox.port("port"))?;
    for (kind, address) in [("sms", "+41791234567"), ("email", "someone@example.org")] {
        api.add_token(&pc.user, &json!({"kind": kind, "address": address, "verified": true}))?;
    }
    let tile = pc.start().click(Text::UseSms)?;
    ensure!(tile.logon.screen().message.starts_with("A message was sent to "));
    tile.code(provider.wait_for(1)[0]["body"]["code"].as_str().context("no code")?)
        .logs_on(&pc.user)?;

    let (tile, emails) = (pc.start().click(Text::UseEmail)?, mailbox.wait_for(1));
    let code = emails[0]["content"]
        .as_str()
        .and_then(|text| sent_codes::digits_in(text, "\r\n    "));
    tile.code(&code.context("no code")?).logs_on(&pc.user)?;

    let phone = Phone::given_to(cluster, &pc.user, 0)?;
    let tile = pc.start().click(Text::UsePush)?;
    phone.ask(cluster, 1, &["approve", &number_on(&tile)])?;
    tile.then(Logon::poll).logs_on(&pc.user).map(drop)
}

fn the_cluster_learns_the_address_version_and_enforcement(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    pc.windows.set("Enforce", "1");
    let tile = pc.tile(Context {
        address: Some("198.51.100.7".parse()?),
        ..REMOTE
    });
    tile.password(&pc.user).code(&pc.code()).logs_on(&pc.user)?.report(0);
    let accepted = json!(pc.audit(cluster, "login_accepted")?).to_string();
    ensure!(accepted.contains("198.51.100.7"), "{accepted}");
    cluster
        .api()?
        .get(&pc.path()?)?
        .must_have(json!({"name": "PC", "version": env!("CARGO_PKG_VERSION"), "enforced": true}))
}

fn an_unattended_approval_expires(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let tile = pc.start().code(&pc.code());
    pc.windows.state().now += 301;
    tile.click(Text::Skip)?.refuses(Text::TimedOut).map(drop)
}

fn a_failed_enrolment_keeps_the_credential(_: &mut Cluster, pc: &Machine) -> Result<()> {
    let result = pc.agent().enrol(&pc.machine_token[1..]);
    ensure!(matches!(result, Err(Error::InvalidToken)), "{result:?}");
    pc.log_on()
}

fn machines_follow_rotations_of_the_ca_even_if_they_miss_them(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let absent = Machine::enrol(cluster, &pc.machine_token, "absent")?;
    cluster.nodes[0].cli("authority rotate")?;
    pc.agent().check_in()?;
    let finish = || {
        wait::for_command("the end of the rotation", limits::READY, || {
            cluster.nodes[0].cli("authority finish")
        })
    };
    finish()?;
    cluster.nodes[0].cli("authority rotate")?;
    finish()?;
    for node in &cluster.nodes {
        wait::until_ok("the new certificates", limits::READY, || {
            // While the file still has the previous CA, the previous certificate would pass too.
            let authorities = std::fs::read_to_string(node.ca_file())?;
            ensure!(authorities.matches("BEGIN CERTIFICATE").count() == 1, "{authorities}");
            serves_https(node, &node.ca_file())
        })?;
    }
    pc.log_on()?;
    absent.log_on()?;
    Ok(absent.agent().check_in()?)
}

/// This scenario must be the last. Another program serves the removed node's certificate.
fn a_removed_node_is_no_longer_trusted(cluster: &mut Cluster, pc: &Machine) -> Result<()> {
    let pem = cluster.nodes[2].data_dir().join("certificates/https.pem");
    let kept = cluster.folder().join("kept.pem");
    wait::until_ok("a certificate for HTTPS", limits::READY, || {
        Ok(std::fs::copy(&pem, &kept)?)
    })?;
    cluster.nodes[2].stop()?;
    cluster.leader()?;
    cluster.nodes[0].cli("remove n3 --yes")?;
    let port = ports::free();
    let mut openssl = Command::new("openssl");
    openssl.args(["s_server", "-quiet", "-www", "-accept", &port.to_string()]);
    openssl.arg("-cert").arg(&kept).arg("-cert_chain").arg(&kept);
    let _server = Background::start(&mut openssl)?;
    let outcome = || {
        pc.windows.set("Nodes", &format!("https://{port}"));
        pc.agent()
            .check_in()
            .err()
            .map(|error| error.to_string())
            .unwrap_or_default()
    };
    pc.connect();
    pc.agent().check_in()?;
    wait::until_ok("the rejection", limits::READY, || {
        outcome().must_have(["removed from the cluster"])
    })?;
    pc.connect();
    pc.log_on()
}
