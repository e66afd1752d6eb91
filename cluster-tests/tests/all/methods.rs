//! Every kind of code works only once in the whole cluster: the same code is sent to three nodes at once, and a leader
//! is killed meanwhile.
//!
//! The codes are generated independently of the product: HOTP by `otp.rs` (which is compared with oathtool), YubiKey
//! codes by openssl.

use std::{collections::BTreeMap, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster,
    api::Api,
    crowd::{Crowd, Login},
    limits, otp,
    wire::Request,
    with_cluster,
};
use data_encoding::HEXLOWER;
use serde_json::{Value, json};

/// Number of codes of each kind.
const ROUNDS: usize = 20;

/// The maximum number of requests in flight: those to the killed node stay unanswered for a while.
const IN_FLIGHT: usize = 90;

/// A code: its kind, its user, and what is typed.
struct Code {
    kind: &'static str,
    user: String,
    typed: String,
}

#[test]
fn every_kind_of_code_is_accepted_once_at_three_nodes_at_once() {
    with_cluster(3, |cluster| {
        let codes = codes(&cluster.api()?)?;
        cluster.converged()?;
        let mut client = cluster.passcode_client();
        let mut accepts: BTreeMap<(&str, usize), u32> = BTreeMap::new();
        let victim = cluster.leader()?;
        for (number, code) in codes.iter().enumerate() {
            if number == codes.len() / 2 {
                cluster.nodes[victim].kill()?;
            }
            everywhere(cluster, &mut client, number, code)?;
            while client.in_flight() > IN_FLIGHT {
                note(&mut accepts, &codes, client.ended(limits::LAST_REPLY)?);
            }
            note(&mut accepts, &codes, client.ended(Duration::from_millis(5))?);
        }
        note(&mut accepts, &codes, client.all_ended()?);
        judge(&accepts)
    });
}

/// Codes of all kinds, mixed. Those of one token are in the order in which its device shows them.
fn codes(api: &Api) -> Result<Vec<Code>> {
    let mut all = Vec::new();
    let fob = *b"twenty bytes of seed";
    let token = json!({"kind": "hotp", "secret_base32": otp::seed_to_base32(&fob)});
    make(api, "holder", &token)?;
    let (key, private_id) = ([7u8; 16], [9u8; 6]);
    let yubikey = json!({
        "kind": "yubikey", "public_id": "cccccccccccd",
        "aes_key": HEXLOWER.encode(&key), "private_id": HEXLOWER.encode(&private_id),
    });
    make(api, "toucher", &yubikey)?;
    let mut sheet = Vec::new();
    for round in 0..ROUNDS {
        let code = |kind, user: &str, typed: String| Code {
            kind,
            user: user.to_owned(),
            typed,
        };
        all.push(code("hotp", "holder", otp::code(&fob, round as u64)));
        let pressed = otp::yubikey(&key, &private_id, round as u8)?;
        all.push(code("yubikey", "toucher", pressed));
        if sheet.is_empty() {
            sheet = shown(&make(api, &format!("reader{round}"), &json!({"kind": "recovery"}))?);
        }
        let reader = format!("reader{}", round - round % 10);
        let printed = sheet.pop().context("the sheet has no code left")?;
        all.push(code("recovery", &reader, printed));
        let visitor = format!("visitor{round}");
        let once = shown(&make(api, &visitor, &json!({"kind": "temporary", "uses": 1}))?);
        all.push(code("temporary", &visitor, once.concat()));
        let walker = format!("walker{round}");
        let seed = [round as u8; 20];
        let token = json!({"kind": "totp", "secret_base32": otp::seed_to_base32(&seed)});
        make(api, &walker, &token)?;
        all.push(code("totp", &walker, otp::code(&seed, otp::timestep())));
    }
    Ok(all)
}

fn make(api: &Api, user: &str, token: &Value) -> Result<Value> {
    api.post("/api/v1/users", &json!({"name": user}))?;
    api.add_token(user, token)
}

fn shown(created: &Value) -> Vec<String> {
    let codes = created["codes"].as_array().into_iter().flatten();
    codes.filter_map(|code| code.as_str().map(str::to_owned)).collect()
}

/// Sends one code to all nodes, each time in a new request: only the code is the same.
fn everywhere(cluster: &Cluster, client: &mut Crowd<usize>, number: usize, code: &Code) -> Result<()> {
    for node in 0..3 {
        let request = Request::access(client.secret(), &code.user, code.typed.as_bytes(), None);
        let server = cluster.nodes[(number + node) % 3].radius;
        client.send(number, Login::once(request, server))?;
    }
    Ok(())
}

fn note<'a>(
    accepts: &mut BTreeMap<(&'a str, usize), u32>,
    codes: &'a [Code],
    ended: Vec<cluster_tests::crowd::Ended<usize>>,
) {
    for request in ended {
        let accepted = request.reply.is_some_and(|reply| reply.is_accept());
        *accepts.entry((codes[request.tag].kind, request.tag)).or_default() += u32::from(accepted);
    }
}

fn judge(accepts: &BTreeMap<(&str, usize), u32>) -> Result<()> {
    let twice: Vec<_> = accepts.iter().filter(|(_, accepts)| **accepts > 1).collect();
    ensure!(twice.is_empty(), "accepted more than once: {twice:?}");
    let mut once: BTreeMap<&str, usize> = BTreeMap::new();
    for ((kind, _), accepts) in accepts {
        *once.entry(kind).or_default() += *accepts as usize;
    }
    println!("accepted exactly once, of {ROUNDS} codes of each kind at three nodes: {once:?}");
    // The missing ones were lost with the leader.
    let are_enough = once.values().all(|accepted| accepted * 10 >= ROUNDS * 7);
    ensure!(once.len() == 5 && are_enough, "too few were accepted: {once:?}");
    Ok(())
}
