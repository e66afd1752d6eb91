//! Device presets: each client is created by the commands on its guide page, and then receives the device's logins.

mod requests;
mod wifi;

use std::thread;

use anyhow::{Context, Result, ensure};
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Cluster, Expect, Person, wire, with_cluster};
use serde_json::{Value, json};

use self::requests::{PAP_DEVICES, PapDevice, RD_GATEWAY};
use crate::programs::guide::{self, Stage};
use crate::programs::phones::Phone;

/// Without spaces, like a generated secret, because not every device accepts them.
pub const SECRET: &str = "JBSWY3DPEHPK3PXPMFRGGZDF";

const HABITS: Habits<'_> = Habits {
    secret: SECRET,
    tries: 1,
    timeout_s: 30,
};

#[test]
fn every_device_with_pap_gets_its_verdicts_and_its_group_attribute() {
    with_cluster(1, |cluster| {
        prepare(cluster)?;
        for (number, device) in (1..).zip(&PAP_DEVICES) {
            log_in(cluster, device, &format!("127.31.0.{number}")).context(device.preset)?;
        }
        Ok(())
    });
}

#[test]
fn every_preset_is_tested() {
    let mut tested = vec!["openvpn", "rd-gateway"];
    tested.extend(PAP_DEVICES.map(|device| device.preset));
    tested.extend(wifi::CONTROLLERS.map(|controller| controller.preset));
    for page in cluster_tests::repository("docs/guide/connect/devices")
        .read_dir()
        .unwrap()
    {
        let name = page.unwrap().file_name().into_string().unwrap().replace(".md", "");
        assert!(name == "README" || tested.contains(&&*name), "{name} has no test");
    }
}

#[test]
fn rd_gateway_sends_only_a_name_and_the_phone_decides() {
    with_cluster(1, |cluster| {
        let source = "127.31.0.1";
        prepare(cluster)?;
        create_client(cluster, "rd-gateway", source)?;
        let phone = Phone::of(cluster, "alice", 0)?;
        cluster.nodes[0].cli("user change alice --group staff")?;
        cluster.nodes[0].cli("policy change --local-domain CORP")?;
        let server = cluster.nodes[0].radius;
        for (answer, verdict) in [("approve", wire::ACCESS_ACCEPT), ("deny", wire::ACCESS_REJECT)] {
            let request = packet(source, RD_GATEWAY, true);
            let login = thread::spawn(move || radclient::send(server, HABITS, &request));
            phone.ask(cluster, 0, &["wait"])?;
            phone.ask(cluster, 0, &[answer])?;
            let reply = login.join().expect("radclient's thread")?.context("no reply")?;
            ensure!(reply.code == verdict, "{reply:?}");
            ensure!(values(&reply, "Proxy-State") == ["0xc000020100000001"], "{reply:?}");
        }
        Ok(())
    });
}

fn log_in(cluster: &mut Cluster, device: &PapDevice, source: &str) -> Result<()> {
    let client = create_client(cluster, device.preset, source)?;
    let client_name = client["name"].as_str().context("the client has no name")?;
    client.must_have(json!({"require_message_authenticator": true}))?;
    if !device.is_signed {
        let command = format!("client change {client_name} --require-message-authenticator false");
        cluster.nodes[0].cli(&command)?;
    }
    let send = |user: &str, typed: &str, state: &str, verdict: u8| {
        let attributes = device.attributes;
        let request = format!("{state}User-Name = {user}, User-Password = \"{typed}\", {attributes}");
        let request = packet(source, &request, device.is_signed);
        let reply = radclient::send(cluster.nodes[0].radius, HABITS, &request)?.context("no reply")?;
        let groups = if verdict == wire::ACCESS_ACCEPT {
            device.groups
        } else {
            &[]
        };
        ensure!(reply.code == verdict, "{request}: {reply:?}");
        ensure!(values(&reply, device.group_attribute) == groups, "{reply:?}");
        Ok(reply)
    };
    let name = device.preset;
    let mut user = create_member(cluster, name)?;
    send(
        name,
        &format!("{PASSWORD}{}", user.wrong_code(0)),
        "",
        wire::ACCESS_REJECT,
    )?;
    send(name, &format!("{PASSWORD}{}", user.code()), "", wire::ACCESS_ACCEPT)?;
    if device.has_challenges {
        let challenge = send(name, PASSWORD, "", wire::ACCESS_CHALLENGE)?;
        let state = format!("State = {}, ", challenge.state()?);
        send(name, &user.code(), &state, wire::ACCESS_ACCEPT)?;
    } else {
        send(name, PASSWORD, "", wire::ACCESS_REJECT)?;
    }
    Ok(())
}

pub fn prepare(cluster: &mut Cluster) -> Result<()> {
    guide::perform(cluster, "connect/devices/README", &Stage::default())
}

/// Runs the commands on a preset's page for a device at `source`, and returns the client.
pub fn create_client(cluster: &mut Cluster, preset: &str, source: &str) -> Result<Value> {
    let page = format!("connect/devices/{preset}");
    let stage = Stage::default().replace("192.0.2.1", format!("{source} --secret-stdin <<< '{SECRET}'"));
    guide::perform(cluster, &page, &stage)?;
    let command = guide::block(&page, "sh")?;
    let name = command.split(' ').nth(3).context("the command names no client")?;
    cluster.api()?.get(&format!("/api/v1/clients/{name}"))
}

/// Creates a user in both groups that the pages use.
pub fn create_member(cluster: &Cluster, name: &str) -> Result<Person> {
    let (api, user) = (cluster.api()?, Person::new(name));
    // An imported user would have no NT hash.
    api.add_user(name)?;
    api.add_totp(name, &user.seed)?;
    cluster.nodes[0].cli(&format!("user change {name} --group admins --group staff"))?;
    Ok(user)
}

fn packet(source: &str, attributes: &str, is_signed: bool) -> String {
    let signature = if is_signed {
        ", Message-Authenticator = 0x00"
    } else {
        ""
    };
    format!("{attributes}{signature}, Packet-Src-IP-Address = {source}\n")
}

fn values<'a>(reply: &'a Reply, attribute: &str) -> Vec<&'a str> {
    let matching = reply.attributes.iter().filter(|(name, _)| name == attribute);
    matching.map(|(_, value)| value.as_str()).collect()
}
