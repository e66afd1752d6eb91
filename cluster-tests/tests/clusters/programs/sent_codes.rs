//! Codes that are sent, through three nodes and gateways in separate processes. Each request causes one message, no
//! matter what is lost or which node dies; only one code is valid at a time; and if a gateway fails, another one is
//! used.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::{
    Cluster, Expect, api::Api, cluster::audit_of, limits, users::PASSWORD, wait, wire::Request, with_cluster,
};
use quorate_gateways::{ClosedPort, Server, http_server, mail_server};
use serde_json::{Value, json};

/// Number of users in the first test, each with one login.
const USERS: usize = 12;

/// Tries for each copy of those logins. Every node hashes the password of every copy that reaches it, and a busy machine
/// cannot compute these 72 or more hashes within the four seconds of a usual NAS.
const TRIES: u32 = 60;

#[test]
fn a_request_that_reaches_every_node_at_once_sends_one_message_and_its_code_logs_in() {
    with_cluster(3, |cluster| {
        let provider = http_server(&[], None);
        let api = cluster.api()?;
        gateway(&api, "provider", &provider, "/ok", 0)?;
        (0..USERS).try_for_each(|number| user(&api, number))?;
        cluster.converged()?;
        let victim = cluster.leader()?;
        let mut everybody: Crowd<(usize, usize)> = cluster.gateway();
        for number in 0..USERS {
            if number == USERS / 2 {
                cluster.nodes[victim].kill()?;
            }
            let request = Request::access(everybody.secret(), &name(number), PASSWORD.as_bytes(), None);
            for node in 0..3 {
                // The identical datagram, like a retry of a NAS.
                let login = Login::with_retries(request.clone(), cluster.servers_from(node));
                everybody.send((number, node), Login { tries: TRIES, ..login })?;
            }
        }
        let mut states: Vec<Option<Vec<u8>>> = vec![None; USERS];
        for ended in everybody.all_ended()? {
            let (number, node) = ended.tag;
            let reply = ended
                .reply
                .with_context(|| format!("node {node} did not answer {}", name(number)))?;
            ensure!(!reply.is_accept() && !reply.is_reject(), "{}: {reply:?}", name(number));
            states[number] = reply.state().map(<[u8]>::to_vec);
        }
        everything_reported(cluster, Some(victim))?;
        let sent = provider.recorded();
        for (number, state) in states.into_iter().enumerate() {
            let state = state.context("the challenge has no State")?;
            let messages = sent.iter().filter(|message| message["body"]["to"] == number_of(number));
            let node = cluster.follower()?;
            // If a user's message was lost with the node that died, the user asks for another code.
            let (state, code) = match messages.count() {
                0 => asked_again(cluster, node, number, &state, &provider)?,
                1 => (state, code_to(&sent, number).context("the message has no code")?),
                more => bail!("{more} messages to {}", name(number)),
            };
            let reply = cluster.gateway_login(node, &name(number), &code, Some(&state))?;
            ensure!(reply.is_accept(), "the code of {}: {reply:?}", name(number));
        }
        Ok(())
    });
}

#[test]
fn a_node_that_dies_while_sending_leaves_one_valid_code_and_sends_nothing_twice() {
    with_cluster(3, |cluster| {
        // The provider reads the message, but does not answer.
        let provider = http_server(&["--slow", "600"], None);
        let api = cluster.api()?;
        let made = gateway(&api, "provider", &provider, "/slow", 0)?;
        user(&api, 0)?;
        cluster.converged()?;
        let leader = cluster.leader()?;
        let mut client = cluster.gateway();
        let request = Request::access(client.secret(), &name(0), PASSWORD.as_bytes(), None);
        let challenge = cluster.reply(&mut client, leader, request.clone())?;
        let state = challenge.challenge()?.to_vec();
        let first = code_to(&provider.wait_for(1), 0).context("there is no message")?;
        cluster.nodes[leader].kill()?;

        // The NAS lost the reply and asks the other nodes. They send the same challenge, but no message.
        for other in (0..3).filter(|node| *node != leader) {
            let login = Login::with_retries(request.clone(), vec![cluster.nodes[other].radius]);
            let again = client.ask(login)?.context("no answer")?;
            ensure!(
                again.state().is_some(),
                "no challenge for the same request at another node: {again:?}"
            );
        }
        ensure!(
            provider.recorded().len() == 1,
            "a repeated request caused another message"
        );

        // The user asks for another code, which invalidates the first.
        let api = cluster.api_except(leader)?;
        let other = (leader + 1) % 3;
        let path = format!("/api/v1/gateways/{}", made["id"].as_str().context("no ID")?);
        api.patch(&path, &json!({"settings": settings(&provider, "/ok")}))?;
        let (state, second) = asked_again(cluster, other, 0, &state, &provider)?;
        ensure!(
            first != second,
            "the same code twice, which happens once in a million runs"
        );

        let refused = cluster.gateway_login(other, &name(0), &first, Some(&state))?;
        ensure!(refused.is_reject(), "the first code was answered with {refused:?}");
        // The wrong code ended the conversation, but the second code is still valid, together with the password.
        let both = format!("{PASSWORD}{second}");
        let accepted = cluster.gateway_login(other, &name(0), &both, None)?;
        ensure!(accepted.is_accept(), "the second code was answered with {accepted:?}");
        ensure!(
            provider.recorded().len() == 2,
            "two requests did not cause exactly two messages"
        );
        Ok(())
    });
}

#[test]
fn a_dead_gateway_is_skipped_and_reported_and_mail_is_sent_by_smtp() {
    with_cluster(1, |cluster| {
        let (provider, mailbox, nobody) = (http_server(&[], None), mail_server(&[], None), ClosedPort::new());
        let api = cluster.api()?;
        let dead = json!({
            "name": "dead", "channels": ["sms"],
            "settings": {"kind": {"http": {"url": format!("http://127.0.0.1:{}/ok", nobody.number())}}},
        });
        api.post("/api/v1/gateways", &dead)?;
        gateway(&api, "provider", &provider, "/ok", 1)?;
        let made = api.add_mail_gateway(mailbox.port("port"))?;
        ensure!(made["channels"] == json!(["email"]), "{made}");
        ensure!(
            !made["warnings"].as_array().context("no warnings")?.is_empty(),
            "no warning about missing TLS: {made}"
        );
        user(&api, 0)?;
        let challenge = cluster.gateway_login(0, &name(0), PASSWORD, None)?;
        let state = challenge.challenge()?.to_vec();
        let code = code_to(&provider.wait_for(1), 0).context("there is no message")?;
        let accepted = cluster.gateway_login(0, &name(0), &code, Some(&state))?;
        ensure!(accepted.is_accept(), "{accepted:?}");

        everything_reported(cluster, None)?;
        let reported = audit_of(&api, "kind=message_reported")?;
        let details = &reported[0]["details"];
        details.must_have(json!({"gateway": "provider", "attempts": "2"}))?;
        let (dead, well) = (api.get("/api/v1/gateways/dead")?, api.get("/api/v1/gateways/provider")?);
        dead["standing"].must_have(json!({"well": false, "failed": 1}))?;
        ensure!(well["standing"]["sent"] == 1, "{well}");
        let status = api.get("/api/v1/cluster")?;
        let seen = |name: &str| {
            let mut gateways = status["gateways"].as_array().into_iter().flatten();
            let found = gateways.find(|one| one["name"] == name);
            found.cloned().unwrap_or_default()
        };
        let (dead, well, mail) = (seen("dead"), seen("provider"), seen("mail"));
        dead.must_have(json!({"state": "down", "kind": "http"}))?;
        ensure!(dead["last_error_ms"].is_u64() && dead["last_error"] != "", "{dead}");
        ensure!(dead["last_error_message"]["text"] == dead["last_error"], "{dead}");
        ensure!(well["state"] == "up" && well["last_error"].is_null(), "{status}");
        ensure!(mail["state"] == "unasked" && mail["kind"] == "smtp", "{status}");
        let shown = cluster.nodes[0].quorate(&["status"])?;
        ensure!(shown.contains("DOWN") && shown.contains("provider"), "{shown}");

        let address = json!({"kind": "email", "address": "someone@example.org"});
        let token = api.post(&format!("/api/v1/users/{}/tokens", name(0)), &address)?;
        let path = format!("/api/v1/tokens/{}", token["token"]["id"].as_str().context("no ID")?);
        api.post(&format!("{path}/send"), &Value::Null)?;
        let letters = mailbox.wait_for(1);
        let letter = letters[0]["content"].as_str().context("no text")?;
        ensure!(
            letter.contains("An administrator sent you this code") && !letter.contains("sign in"),
            "the mail speaks of a login: {letter}"
        );
        let digits = digits_in(letter, "\r\n    ").with_context(|| letter.to_owned())?;
        let verified = api.post(&format!("{path}/verify"), &json!({"code": digits}))?;
        ensure!(verified["state"] == "enabled", "{verified}");
        Ok(())
    });
}

#[test]
fn mistakes_in_a_gateway_are_named_and_nothing_is_created() {
    with_cluster(1, |cluster| {
        let api = cluster.api()?;
        let http = |more: Value| {
            let mut http = json!({"url": "https://sms.example/send"});
            http.as_object_mut()
                .expect("an object")
                .extend(more.as_object().expect("an object").clone());
            json!({"kind": {"http": http}})
        };
        let unknown_placeholder = http(json!({"body": {"json": "{\"to\": \"{too}\"}"}}));
        let unknown_field = json!({"preset": "twilio_sms", "fields": {"colour": "red"}});
        let wrong_sender = json!({"kind": {"smtp": {"servers": [], "from": "not an address"}}});
        let wrong_country = json!({"kind": "console", "country_codes": ["0171"]});
        for (settings, field) in [
            (unknown_placeholder, "settings.kind.http.body"),
            (http(json!({"url": "ftp://sms.example"})), "settings.kind.http.url"),
            (json!({"preset": "no_such", "fields": {}}), "settings.preset"),
            (unknown_field, "settings.fields.colour"),
            (wrong_sender, "settings.kind.smtp.from"),
            (wrong_country, "settings.country_codes[0]"),
            (json!({"kind": "console", "name": "twice"}), "settings.name"),
            (json!({"kind": "pigeon"}), "settings"),
        ] {
            let asked = json!({"name": "wrong", "settings": settings});
            let answer = api.ask("POST", "/api/v1/gateways", Some(&asked))?;
            let named = answer.invalid_fields().iter().any(|name| name.starts_with(field));
            ensure!(answer.status == 422 && named, "{settings}: {answer}");
        }
        ensure!(
            api.get("/api/v1/gateways")?["items"] == json!([]),
            "a refused gateway was created"
        );

        let secret =
            json!({"name": "kept", "channels": ["sms"], "settings": http(json!({"secrets": {"key": "s3cret"}}))});
        let made = api.post("/api/v1/gateways", &secret)?;
        ensure!(!made.to_string().contains("s3cret"), "a secret is visible: {made}");
        let changed = api.patch(
            "/api/v1/gateways/kept",
            &json!({"settings": made["settings"], "priority": 9}),
        )?;
        ensure!(
            changed["priority"] == 9 && changed["settings"] == made["settings"],
            "{changed}"
        );
        api.post("/api/v1/users", &json!({"name": "alice"}))?;
        let wrong = json!({"kind": "sms", "address": "0171 2345667"});
        let answer = api.ask("POST", "/api/v1/users/alice/tokens", Some(&wrong))?;
        ensure!(
            answer.status == 422 && answer.body.to_string().contains("address"),
            "{answer}"
        );
        Ok(())
    });
}

/// Requests another code for a user. Returns the State of the new challenge, and the code.
fn asked_again(
    cluster: &Cluster,
    node: usize,
    number: usize,
    state: &[u8],
    provider: &Server,
) -> Result<(Vec<u8>, String)> {
    let (mut client, before) = (cluster.gateway(), provider.recorded().len());
    let more = Request::access(client.secret(), &name(number), b"sms", Some(state));
    let asked = client
        .ask(Login::with_retries(more, vec![cluster.nodes[node].radius]))?
        .context("no answer")?;
    let state = asked.state().with_context(|| format!("no new challenge: {asked:?}"))?;
    let sent = provider.wait_for(before + 1);
    let code = code_to(&sent, number).context("there is no other message")?;
    Ok((state.to_vec(), code))
}

pub fn name(number: usize) -> String {
    format!("reader{number}")
}

pub fn number_of(number: usize) -> String {
    format!("+4917000001{number:02}")
}

/// Creates a user with a password and a phone number.
pub fn user(api: &Api, number: usize) -> Result<()> {
    api.add_user(&name(number))?;
    let token = json!({"kind": "sms", "address": number_of(number), "verified": true});
    api.post(&format!("/api/v1/users/{}/tokens", name(number)), &token)?;
    Ok(())
}

pub fn gateway(api: &Api, name: &str, provider: &Server, path: &str, priority: u16) -> Result<Value> {
    let create = json!({"name": name, "channels": ["sms"], "priority": priority, "settings": settings(provider, path)});
    api.post("/api/v1/gateways", &create)
}

pub fn settings(provider: &Server, path: &str) -> Value {
    json!({
        "timeout_ms": 60_000,
        "kind": {"http": {
            "url": format!("http://127.0.0.1:{}{path}", provider.port("port")),
            "body": {"json": "{\"to\": \"{to}\", \"code\": \"{code}\", \"text\": \"{text}\"}"},
        }},
    })
}

/// The code in the last message to a user.
pub fn code_to(sent: &[Value], number: usize) -> Option<String> {
    let to = sent
        .iter()
        .rfind(|message| message["body"]["to"] == number_of(number))?;
    to["body"]["code"].as_str().map(str::to_owned)
}

/// The digits after `mark`.
pub fn digits_in(text: &str, mark: &str) -> Option<String> {
    let (_, rest) = text.split_once(mark)?;
    Some(rest.chars().take_while(char::is_ascii_digit).collect())
}

/// Waits until every message has a report, except those of a node that died.
pub fn everything_reported(cluster: &Cluster, died: Option<usize>) -> Result<()> {
    let api = cluster.api()?;
    let died = died.map(|node| node as u64 + 1);
    wait::until_ok("a report of every message", limits::READY, || {
        let reported = audit_of(&api, "kind=message_reported")?;
        let reported: BTreeSet<_> = reported.iter().map(|one| one["details"]["code"].to_string()).collect();
        let queued = audit_of(&api, "kind=code_queued")?;
        let open = queued
            .iter()
            .filter(|one| one["node"].as_u64() != died)
            .find(|one| !reported.contains(&one["details"]["code"].to_string()));
        open.map_or(Ok(()), |open| bail!("{open}"))
    })
}
