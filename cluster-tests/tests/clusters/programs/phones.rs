//! Phones that approve logins, through three nodes, with radclient and `quorate phone`. Whichever nodes the login and
//! the phone use, there is one question, one answer and one accept.

use std::{net::SocketAddr, path::PathBuf, thread};

use anyhow::{Context, Result, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::wire::{self, Request};
use cluster_tests::{Cluster, Expect, api::Api, cluster::audit_of, limits, users::PASSWORD, wait, with_cluster};
use data_encoding::HEXLOWER;
use quorate_signing::PrivateKey;
use serde_json::{Value, json};

/// A user's phone, stored in a file.
pub struct Phone {
    key_file: PathBuf,
    /// The ID of its token.
    id: String,
}

impl Phone {
    /// Creates a user, with a phone that is enrolled at this node.
    pub fn of(cluster: &Cluster, user: &str, node: usize) -> Result<Self> {
        let api = cluster.api()?;
        api.add_user(user)?;
        Self::given_to(cluster, user, node)
    }

    /// The same for a user who exists.
    pub fn given_to(cluster: &Cluster, user: &str, node: usize) -> Result<Self> {
        let made = cluster.nodes[0].json(&["token", "create", user, "--kind", "push", "--json"])?;
        let phone = Self {
            key_file: cluster.folder().join(format!("{user}.phone")),
            id: made["token"]["id"].as_str().context("no ID")?.to_owned(),
        };
        cluster.converged()?;
        phone.ask(cluster, node, &["enrol", made["phone_uri"].as_str().context("no URI")?])?;
        cluster.converged()?;
        Ok(phone)
    }

    pub fn ask(&self, cluster: &Cluster, node: usize, words: &[&str]) -> Result<Value> {
        let key_file = self.key_file.to_str().context("the path is not UTF-8")?;
        let words = [&["phone"], words, &["--key-file", key_file, "--json"]].concat();
        cluster.nodes[node].json(&words)
    }

    /// Has the phone woken at this URL. Its own key pair also serves for the subscription.
    pub fn subscribe(&self, api: &Api, endpoint: &str) -> Result<()> {
        let line = std::fs::read_to_string(&self.key_file)?;
        let (_, pkcs8) = line.trim().split_once(' ').context("no key")?;
        // Where ring puts the two halves, in hexadecimal digits.
        let (private, public) = (&pkcs8[72..136], &pkcs8[146..]);
        let at_ms = cluster_tests::otp::now_s() * 1_000;
        let parts = [
            "quorate phone subscribes",
            &self.id,
            &at_ms.to_string(),
            endpoint,
            public,
        ];
        let text = parts.map(|part| format!("{}:{part}\n", part.len())).concat();
        let signature = PrivateKey::from_pkcs8(&HEXLOWER.decode(pkcs8.as_bytes())?)?.sign(text.as_bytes());
        let subscription = json!({"endpoint": endpoint, "public_key": public, "private_key": private});
        let body = json!({"subscription": subscription, "at_ms": at_ms, "signature": HEXLOWER.encode(&signature)});
        api.post(&format!("/api/v1/phones/{}/subscribe", self.id), &body)
            .map(drop)
    }

    /// How many questions it was asked.
    fn questions(&self, api: &Api) -> Result<usize> {
        let asked = audit_of(api, "kind=phone_asked")?;
        Ok(asked.iter().filter(|one| one["details"]["token"] == *self.id).count())
    }
}

/// Configures the gateway at 127.0.0.1 as a client that does not support challenges, and waits for a minute.
pub fn without_challenges(api: &Api) -> Result<()> {
    let settings = json!({
        "modes": {"one_step": true, "two_step": false, "passcode_only": false},
        "retry_timeout_ms": 60_000,
        "retry_tries": 1,
    });
    api.patch("/api/v1/clients/gateway", &settings).map(drop)
}

/// Runs radclient, which waits ten seconds for its reply.
fn radclient_at(server: SocketAddr, user: &str) -> thread::JoinHandle<Result<Option<radclient::Reply>>> {
    let user = user.to_owned();
    thread::spawn(move || radclient::ask(server, &user, PASSWORD, None))
}

/// Waits for radclient, and checks the code of its reply.
fn ends_with(login: thread::JoinHandle<Result<Option<radclient::Reply>>>, code: u8) -> Result<()> {
    let reply = login.join().expect("radclient's thread")?.context("no answer")?;
    ensure!(reply.code == code, "{reply:?}");
    Ok(())
}

#[test]
fn a_login_at_one_node_waits_until_the_phone_approves_it_at_another() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        without_challenges(&api)?;
        let phone = Phone::of(cluster, "alice", 1)?;
        let waiting = radclient_at(cluster.nodes[0].radius, "alice");
        let asked = phone.ask(cluster, 1, &["wait"])?;
        asked.must_have(json!({"user": "alice", "client": "gateway", "is_numbered": false}))?;
        ensure!(!waiting.is_finished(), "the reply was not delayed");
        let question = asked["id"].as_str().context("no ID")?;
        let said = phone.ask(cluster, 2, &["approve", "--question", question])?;
        ensure!(said["outcome"] == "approved", "{said}");
        ends_with(waiting, wire::ACCESS_ACCEPT)?;

        // The approval is used. Another login with the same password needs a new question, which the user denies.
        let thief = radclient_at(cluster.nodes[2].radius, "alice");
        let other = phone.ask(cluster, 0, &["wait"])?;
        ensure!(other["id"] != asked["id"], "{other}");
        let said = phone.ask(cluster, 0, &["deny"])?;
        ensure!(said["outcome"] == "denied", "{said}");
        ends_with(thief, wire::ACCESS_REJECT)?;
        let denied = audit_of(&api, "kind=phone_denied")?;
        ensure!(denied.len() == 1 && denied[0]["user"] == "alice", "{denied:?}");
        let rejected = audit_of(&api, "kind=login_rejected")?;
        ensure!(rejected[0]["reason"] == "phone_denied", "{rejected:?}");
        ensure!(phone.questions(&api)? == 2, "not one question per login");
        Ok(())
    });
}

#[test]
fn a_silent_phone_ends_in_a_reject_before_the_device_takes_the_node_for_dead() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let impatient = json!({
            "modes": {"one_step": true, "two_step": false, "passcode_only": false},
            "retry_timeout_ms": 3_000,
            "retry_tries": 2,
        });
        api.patch("/api/v1/clients/gateway", &impatient)?;
        Phone::of(cluster, "alice", 0)?;
        let twice = Habits {
            tries: 2,
            timeout_s: 3,
            ..Habits::default()
        };
        let login = format!("User-Name = alice\nUser-Password = \"{PASSWORD}\"\nMessage-Authenticator = 0x00\n");
        let reply = radclient::send(cluster.nodes[0].radius, twice, &login)?.context("the node looks dead")?;
        ensure!(reply.code == wire::ACCESS_REJECT, "{reply:?}");
        let text = reply.attribute("Reply-Message").unwrap_or_default();
        ensure!(text.contains("not approved on your phone in time"), "{text}");
        Ok(())
    });
}

/// A remote desktop gateway checks the password itself, and then sends a name alone.
#[test]
fn a_name_alone_has_the_phone_asked() {
    with_cluster(2, |cluster| {
        let phone = Phone::of(cluster, "alice", 1)?;
        let patient = json!({"retry_timeout_ms": 60_000, "retry_tries": 1});
        cluster.api()?.patch("/api/v1/clients/passcode-only", &patient)?;
        let (server, source) = (cluster.nodes[0].radius, cluster.sources.passcode);
        let name = format!("User-Name = alice\nMessage-Authenticator = 0x00\nPacket-Src-IP-Address = {source}\n");
        let waiting = thread::spawn(move || radclient::send(server, Habits::default(), &name));
        phone.ask(cluster, 1, &["wait"])?;
        phone.ask(cluster, 1, &["approve"])?;
        ends_with(waiting, wire::ACCESS_ACCEPT)?;
        Ok(())
    });
}

/// The device gives up on a node while the phone is asked, and sends the login to the next one as another request.
#[test]
fn a_phone_is_asked_once_when_the_device_fails_over() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        without_challenges(&api)?;
        let phone = Phone::of(cluster, "alice", 2)?;
        let ask = |node: usize| {
            let login = format!(
                "User-Name = alice\nUser-Password = \"{PASSWORD}\"\nCalling-Station-Id = 198.51.100.7\n\
                 Message-Authenticator = 0x00\n"
            );
            let server = cluster.nodes[node].radius;
            thread::spawn(move || radclient::send(server, Habits::default(), &login))
        };
        let first = ask(0);
        let asked = phone.ask(cluster, 2, &["wait"])?;
        let second = ask(1);
        wait::until_ok("the second node to hold the login", limits::READY, || {
            let held = cluster.nodes[1].metric("quorate_radius_logins_in_flight")?;
            ensure!(held == 1.0, "{held} logins");
            Ok(())
        })?;
        let question = asked["id"].as_str().context("no ID")?;
        let said = phone.ask(cluster, 2, &["approve", "--question", question])?;
        ensure!(said["outcome"] == "approved", "{said}");
        for waiting in [first, second] {
            ends_with(waiting, wire::ACCESS_ACCEPT)?;
        }
        ensure!(phone.questions(&api)? == 1, "the phone was asked again");
        ensure!(audit_of(&api, "kind=login_accepted")?.len() == 1);
        Ok(())
    });
}

#[test]
fn a_question_survives_the_death_of_the_node_that_waits_for_its_answer() {
    with_cluster(3, |cluster| {
        without_challenges(&cluster.api()?)?;
        let phone = Phone::of(cluster, "alice", 0)?;
        let victim = cluster.leader()?;
        let (second, third) = ((victim + 1) % 3, (victim + 2) % 3);
        let mut client = cluster.gateway();
        let request = Request::access(client.secret(), "alice", PASSWORD.as_bytes(), None);
        client.send((), Login::once(request.clone(), cluster.nodes[victim].radius))?;
        let asked = phone.ask(cluster, second, &["wait"])?;
        cluster.nodes[victim].kill()?;
        cluster.leader()?;

        // The NAS sends the identical datagram to the next server in its list.
        client.send((), Login::once(request.clone(), cluster.nodes[third].radius))?;
        let again = phone.ask(cluster, second, &["wait"])?;
        ensure!(again == asked, "a new question was asked: {again} after {asked}");
        phone.ask(cluster, second, &["approve"])?;
        let replies = Vec::from_iter(client.all_ended()?.into_iter().filter_map(|ended| ended.reply));
        ensure!(replies.len() == 1 && replies[0].is_accept(), "{replies:?}");

        // A late copy is accepted too, at any node; nothing is judged twice.
        let late = cluster.reply(&mut client, second, request)?;
        ensure!(late.is_accept(), "{late:?}");
        let api = cluster.api()?;
        ensure!(phone.questions(&api)? == 1, "the phone was not asked exactly once");
        ensure!(
            audit_of(&api, "kind=login_accepted")?.len() == 1,
            "the audit does not have exactly one accept"
        );
        Ok(())
    });
}

#[test]
fn the_number_of_a_challenge_is_entered_on_the_phone() {
    with_cluster(3, |cluster| {
        let phone = Phone::of(cluster, "alice", 2)?;
        let challenged = |node: usize| -> Result<(String, String)> {
            let reply = cluster.nodes[node].radclient("alice", PASSWORD, None)?;
            let number = number_in(reply.attribute("Reply-Message").context("no text")?)?;
            Ok((number, reply.state()?.to_owned()))
        };
        let answered = |node: usize, state: &str| -> Result<u8> {
            let reply = radclient::ask(cluster.nodes[node].radius, "alice", "ok", Some(state))?;
            Ok(reply.context("no answer")?.code)
        };
        let (number, state) = challenged(0)?;
        phone.ask(cluster, 1, &["approve", &number])?;
        ensure!(
            answered(2, &state)? == wire::ACCESS_ACCEPT,
            "the right number was refused"
        );

        let (number, state) = challenged(1)?;
        let wrong = if number == "42" { "43" } else { "42" };
        let said = phone.ask(cluster, 2, &["approve", wrong])?;
        ensure!(said["outcome"] == "wrong_number", "{said}");
        ensure!(
            answered(0, &state)? == wire::ACCESS_REJECT,
            "a wrong number was accepted"
        );
        Ok(())
    });
}

/// Number of logins in the next test, each of another user.
const ROUNDS: usize = 8;

#[test]
fn an_approval_is_used_once_at_three_nodes_at_once() {
    with_cluster(3, |cluster| {
        let phones: Vec<(String, Phone)> = (0..ROUNDS)
            .map(|number| {
                let user = format!("owner{number}");
                let phone = Phone::of(cluster, &user, number % 3)?;
                Ok((user, phone))
            })
            .collect::<Result<_>>()?;
        let victim = cluster.leader()?;
        let alive = (victim + 1) % 3;
        let mut everybody: Crowd<usize> = cluster.gateway();
        for (number, (user, phone)) in phones.iter().enumerate() {
            let (state, shown) = challenged(cluster, alive, user)?;
            phone.ask(cluster, alive, &["approve", &shown])?;
            if number == ROUNDS / 2 {
                cluster.nodes[victim].kill()?;
            }
            // Three answers to one challenge, which have only the approval in common.
            for (node, word) in [&b"yes"[..], b"ok", b"go"].into_iter().enumerate() {
                let answer = Request::access(everybody.secret(), user, word, Some(&state));
                everybody.send(number, Login::once(answer, cluster.nodes[node].radius))?;
            }
        }
        let mut accepts = [0; ROUNDS];
        for ended in everybody.all_ended()? {
            accepts[ended.tag] += usize::from(ended.is_accept());
        }
        ensure!(accepts.iter().all(|accepts| *accepts <= 1), "used twice: {accepts:?}");
        let used: usize = accepts.iter().sum();
        ensure!(used * 10 >= ROUNDS * 7, "too few were accepted: {accepts:?}");
        Ok(())
    });
}

/// Returns the State of a challenge, and the number that it shows.
fn challenged(cluster: &Cluster, node: usize, user: &str) -> Result<(Vec<u8>, String)> {
    let reply = cluster.gateway_login(node, user, PASSWORD, None)?;
    Ok((reply.challenge()?.to_vec(), number_in(&reply.message)?))
}

fn number_in(text: &str) -> Result<String> {
    let number = text
        .split_once("on your phone with ")
        .and_then(|(_, rest)| rest.get(..2));
    Ok(number.with_context(|| format!("no number in {text:?}"))?.to_owned())
}

#[test]
fn a_disabled_user_cannot_use_an_approval() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        without_challenges(&api)?;
        let phone = Phone::of(cluster, "alice", 0)?;
        let mut client = cluster.gateway();
        let request = Request::access(client.secret(), "alice", PASSWORD.as_bytes(), None);
        client.send((), Login::once(request.clone(), cluster.nodes[0].radius))?;
        let asked = phone.ask(cluster, 1, &["wait"])?;
        api.post("/api/v1/users/alice/disable", &Value::Null)?;
        let reply = client
            .all_ended()?
            .pop()
            .and_then(|ended| ended.reply)
            .context("no answer")?;
        ensure!(reply.is_reject(), "{reply:?}");
        api.post("/api/v1/users/alice/enable", &Value::Null)?;
        cluster.converged()?;
        let question = asked["id"].as_str().context("no ID")?;
        let key_file = phone.key_file.display().to_string();
        let approve = ["phone", "approve", "--question", question, "--key-file", &key_file];
        let refused = cluster.nodes[2].try_quorate(&approve)?;
        ensure!(!refused.status.success(), "a void question could be answered");
        let again = cluster.reply(&mut client, 2, request)?;
        ensure!(again.is_reject(), "{again:?}");
        wait::until_ok("the audit record", limits::READY, || {
            let rejected = audit_of(&api, "kind=login_rejected")?;
            ensure!(
                rejected.iter().any(|one| one["reason"] == "user_disabled"),
                "{rejected:?}"
            );
            Ok(())
        })
    });
}
