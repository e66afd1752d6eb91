//! Users, tokens, clients, applications and policy, through the router, the use cases and the core.

use crate::support::{Node, ROOT, column, raw_post, request, with_header};
use quorate_core::{OtpAlgorithm, otp};
use serde_json::{Value, json};

#[tokio::test]
async fn a_user_lives_through_every_endpoint() {
    let node = Node::start().await;
    let created = node
        .root("POST", "users", json!({"name": "Alice", "password": "Correct 9 horse"}))
        .await;
    assert_eq!(created.status, 201, "{}", created.body);
    assert_eq!(created.body["name"], "alice", "names are folded");
    assert_eq!(created.body["has_password"], true);
    assert!(!created.body.to_string().contains("horse"));
    let id = created.body["id"].as_str().unwrap().to_owned();

    let by_id = node.get(&format!("users/{id}")).await;
    assert_eq!(by_id, node.get("users/ALICE").await, "by ID and by name");

    let changed = node.patch("users/alice", json!({"display_name": "Alice A."})).await;
    assert_eq!(changed["name"], "alice");
    assert_eq!(changed["display_name"], "Alice A.");
    assert_eq!(node.post("users/alice/disable", None).await["enabled"], false);
    assert_eq!(node.post("users/alice/enable", None).await["enabled"], true);
    node.post("users/alice/unlock", None).await;
    assert_eq!(node.put("users/alice/password", json!({})).await["has_password"], false);

    assert_eq!(node.status("DELETE", "users/alice", None).await, 204);
    let gone = node.root("GET", &format!("users/{id}"), None).await;
    gone.assert_problem(404, quorate_api::ProblemKind::NotFound);
}

#[tokio::test]
async fn every_wrong_field_is_named_at_once_and_nothing_is_made() {
    let node = Node::start().await;
    let wrong = json!({
        "name": "", "networks": ["192.0.2.1", "nonsense"], "secret": "x", "application": "nobody",
    });
    let answer = node.root("POST", "clients", wrong.clone()).await;
    assert_eq!(answer.status, 422);
    assert_eq!(answer.wrong_fields(), ["application", "name", "networks[1]", "secret"]);

    node.post("applications", json!({"name": "vpn", "factors": [["totp"]]}))
        .await;
    let mut wrong = wrong;
    wrong["application"] = "vpn".into();
    let answer = node.root("POST", "clients", wrong).await;
    assert_eq!(answer.wrong_fields(), ["name", "networks[1]", "secret"]);
    assert!(answer.problem().errors.iter().all(|error| !error.problem.is_empty()));
    let clients = node.get("clients").await;
    assert_eq!(clients["items"], json!([]));
}

#[tokio::test]
async fn what_is_not_the_shape_is_refused_by_field() {
    let node = Node::start().await;
    let post = |body: Value| node.root("POST", "users", body);
    let unknown = post(json!({"name": "bob", "pasword": "typo"})).await;
    assert_eq!(unknown.status, 422);
    let error = unknown.problem().errors.remove(0);
    assert_eq!(error.field, "pasword");
    assert!(error.hint.contains("password"), "{error:?}");

    let kind = post(json!({"name": "bob", "password": ["hunter2"]})).await;
    assert_eq!(kind.wrong_fields(), ["password"]);
    let kind = post(json!({"name": "bob", "display_name": 5_551_234})).await;
    assert_eq!(kind.wrong_fields(), ["display_name"]);
    assert!(
        !kind.body.to_string().contains("5551234"),
        "the value is not repeated: it may be a secret"
    );

    assert_eq!(node.status("POST", "users", None).await, 400, "a body is missing");
    let broken = raw_post("users", "{\"name\": \"bob\"} trailing".into());
    assert_eq!(node.send(broken, ROOT).await.status, 400);
    let mut form = request("POST", "users", json!({"name": "bob"}));
    form.headers_mut().insert("content-type", "text/plain".parse().unwrap());
    assert_eq!(node.send(form, ROOT).await.status, 415);
    let body_where_none_belongs = node.root("POST", "users/bob/disable", json!({"name": "x"})).await;
    assert_eq!(body_where_none_belongs.status, 422);
    assert_eq!(node.get("users").await["items"], json!([]), "nothing was changed");
}

#[tokio::test]
async fn if_match_guards_a_change() {
    let node = Node::start().await;
    let created = node.root("POST", "users", json!({"name": "carol"})).await;
    let first = created.etag().to_owned();
    assert_eq!(first, format!("\"{}\"", created.body["revision"]));
    let conditional = |revision: String| {
        let request = request("POST", "users/carol/disable", None);
        node.send(with_header(request, "if-match", &revision), ROOT)
    };
    let disabled = conditional(first.clone()).await;
    assert_eq!(disabled.status, 200, "{}", disabled.body);
    assert_ne!(disabled.etag(), first, "the revision has changed");
    let stale = conditional(first).await;
    stale.assert_problem(412, quorate_api::ProblemKind::Stale);
    assert_eq!(conditional("nonsense".into()).await.wrong_fields(), ["If-Match"]);
}

#[tokio::test]
async fn a_taken_name_is_a_conflict_that_names_the_field() {
    let node = Node::start().await;
    node.post("users", json!({"name": "dave"})).await;
    let again = node.root("POST", "users", json!({"name": "DAVE"})).await;
    assert_eq!(again.status, 409);
    assert_eq!(again.wrong_fields(), ["name"]);
}

#[tokio::test]
async fn lists_come_in_pages_that_join() {
    let node = Node::start().await;
    for n in 0..7 {
        node.post("users", json!({"name": format!("user{n}")})).await;
    }
    let mut seen = Vec::new();
    let mut path = "users?limit=3".to_owned();
    loop {
        let page = node.get(&path).await;
        let items = page["items"].as_array().unwrap();
        assert!(items.len() <= 3);
        seen.extend(items.iter().map(|user| user["name"].as_str().unwrap().to_owned()));
        let Some(next) = page["next"].as_str() else { break };
        path = format!("users?limit=3&after={next}");
    }
    assert_eq!(seen, (0..7).map(|n| format!("user{n}")).collect::<Vec<_>>());
    for path in ["users?limit=0", "users?limit=1001", "users?limit=many"] {
        assert_eq!(node.wrong_fields("GET", path, None).await, ["limit"], "{path}");
    }
    let unknown = node.root("GET", "users?page=2", None).await;
    assert_eq!(unknown.status, 422, "an unknown parameter is not ignored");
}

#[tokio::test]
async fn a_token_shows_its_secret_once() {
    let node = Node::start().await;
    node.post("users", json!({"name": "erin"})).await;
    let created = node.post("users/erin/tokens", json!({})).await;
    let secret = created["secret_base32"].as_str().unwrap().to_owned();
    assert_eq!(secret.len(), 32, "20 bytes");
    let uri = created["otpauth_uri"].as_str().unwrap();
    assert!(uri.starts_with("otpauth://totp/") && uri.contains(&secret), "{uri}");
    let id = created["token"]["id"].as_str().unwrap().to_owned();

    let shown = node.get(&format!("tokens/{id}")).await;
    let listed = node.get("users/erin/tokens").await;
    assert_eq!(listed["items"], json!([shown]));
    assert!(!shown.to_string().contains(&secret));
    assert_eq!(node.get("users/erin").await["tokens"], 1);

    let path = |action: &str| format!("tokens/{id}{action}");
    assert_eq!(shown["state"], "unverified");
    assert_eq!(node.status("POST", &path("/enable"), None).await, 422);
    let wrong = node.root("POST", &path("/verify"), json!({"code": "12345"})).await;
    assert_eq!(wrong.wrong_fields(), ["code"]);
    let code = code_now(&secret);
    let verified = node.post(&path("/verify"), json!({"code": code})).await;
    assert_eq!(verified["state"], "enabled");
    assert_eq!(node.post(&path("/disable"), None).await["state"], "disabled");
    assert_eq!(node.post(&path("/lose"), None).await["state"], "lost");
    assert_eq!(node.post(&path("/enable"), None).await["state"], "enabled");
    assert_eq!(node.patch(&path(""), json!({"name": "phone"})).await["name"], "phone");
    assert_eq!(node.status("DELETE", &path(""), None).await, 204);
    assert_eq!(node.status("GET", &path(""), None).await, 404);
}

#[tokio::test]
async fn a_token_that_begins_later_says_so_and_can_be_let_in_at_once() {
    let node = Node::start().await;
    node.post("users", json!({"name": "erin"})).await;
    let (soon, later) = (crate::support::NOW_MS + 60_000, crate::support::NOW_MS + 120_000);
    let make = |from: u64, end: u64| json!({"verified": true, "valid_from_ms": from, "expires_ms": end});
    let refused = node.root("POST", "users/erin/tokens", make(later, soon)).await;
    assert_eq!(
        refused.wrong_fields(),
        ["valid_from_ms"],
        "it would expire before it becomes valid"
    );
    let made = node.post("users/erin/tokens", make(soon, later)).await;
    assert_eq!(made["token"]["state"], "waiting");
    assert_eq!(made["token"]["valid_from_ms"], soon);
    let path = format!("tokens/{}", made["token"]["id"].as_str().unwrap());
    let renamed = node.patch(&path, json!({"name": "phone"})).await;
    assert_eq!(renamed["valid_from_ms"], soon, "omitted fields keep their value");
    let begun = node.patch(&path, json!({"valid_from_ms": 0})).await;
    assert_eq!((&begun["state"], begun.get("valid_from_ms")), (&json!("enabled"), None));
    let put_off = node.root("PATCH", &path, json!({"valid_from_ms": later})).await;
    assert_eq!(put_off.wrong_fields(), ["valid_from_ms"]);
}

/// The current code; time stands still in these tests.
fn code_now(secret_base32: &str) -> String {
    let seed = data_encoding::BASE32_NOPAD.decode(secret_base32.as_bytes()).unwrap();
    let timestep = otp::timestep(crate::support::NOW_MS, 30);
    otp::hotp(OtpAlgorithm::Sha1, &seed, timestep, 6)
}

#[tokio::test]
async fn every_kind_of_token_is_made_and_shows_what_its_owner_needs() {
    let node = Node::start().await;
    node.post("users", json!({"name": "grace"})).await;
    let path = "users/grace/tokens";
    let make = |body: Value| node.post(path, body);
    let fob = make(json!({"kind": "hotp", "counter": 0})).await;
    assert!(
        fob["otpauth_uri"].as_str().unwrap().starts_with("otpauth://hotp/"),
        "{fob}"
    );
    assert_eq!(fob["token"]["counter"], 0);
    assert_eq!(fob["token"]["state"], "unverified");
    let sheet = make(json!({"kind": "recovery", "count": 12})).await;
    assert_eq!(sheet["codes"].as_array().unwrap().len(), 12);
    assert_eq!(sheet["token"]["uses_left"], 12);
    assert_eq!(sheet["token"]["state"], "enabled");
    let left = make(json!({"kind": "temporary", "suspends_others": true})).await;
    assert_eq!(left["codes"][0].as_str().unwrap().len(), 8);
    assert!(
        left["token"]["expires_ms"].is_u64() && left["token"]["uses_left"] == 20,
        "{left}"
    );
    let pad = make(json!({"kind": "static", "code": "314159"})).await;
    assert_eq!(pad["codes"], json!(["314159"]));
    let key = make(json!({"kind": "yubikey", "public_id": "vvccccbtlhhc"})).await;
    assert_eq!(key["aes_key"].as_str().unwrap().len(), 32);
    assert_eq!(key["token"]["public_id"], "vvccccbtlhhc");

    let wrong = |body: Value| async { node.wrong_fields("POST", path, body).await };
    assert_eq!(wrong(json!({"kind": "yubikey"})).await, ["public_id"]);
    assert_eq!(
        wrong(json!({"kind": "yubikey", "public_id": "vvccccbtlhhc", "aes_key": "00"})).await,
        ["private_id"]
    );
    assert_eq!(wrong(json!({"kind": "static", "code": "31415"})).await, ["code"]);
    assert_eq!(wrong(json!({"kind": "temporary", "uses": 0})).await, ["uses"]);
    assert_eq!(wrong(json!({"kind": "recovery", "count": 33})).await, ["count"]);
    assert_eq!(wrong(json!({"kind": "static", "counter": 3})).await, ["counter"]);
    assert_eq!(
        wrong(json!({"kind": "temporary", "expires_ms": 1})).await,
        ["expires_ms"]
    );
}

#[tokio::test]
async fn a_fob_waits_in_the_drawer_is_handed_out_and_brought_into_step() {
    let node = Node::start().await;
    node.post("users", json!({"name": "heidi"})).await;
    let seed = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP";
    let fob = node
        .post("tokens", json!({"kind": "hotp", "secret_base32": seed}))
        .await;
    assert_eq!(fob["token"]["user"], Value::Null);
    assert_eq!(node.get("tokens").await["items"], json!([fob["token"]]));
    let path = |action: &str| format!("tokens/{}{action}", fob["token"]["id"].as_str().unwrap());
    let assigned = node.post(&path("/assign"), json!({"user": "heidi"})).await;
    assert!(assigned["user"].is_string());
    assert_eq!(node.get("tokens").await["items"], json!([]));

    let bytes = data_encoding::BASE32_NOPAD.decode(seed.as_bytes()).unwrap();
    let code = |counter| otp::hotp(OtpAlgorithm::Sha1, &bytes, counter, 6);
    let wrong = node
        .root("POST", &path("/resync"), json!({"codes": [code(501), code(500)]}))
        .await;
    assert_eq!(wrong.wrong_fields(), ["codes"]);
    let synced = node
        .post(&path("/resync"), json!({"codes": [code(500), code(501)]}))
        .await;
    assert_eq!(synced["counter"], 502);
    let back = node.post(&path("/assign"), json!({})).await;
    assert_eq!(back["user"], Value::Null);
}

#[tokio::test]
async fn a_token_of_ones_own_seed_is_checked() {
    let node = Node::start().await;
    node.post("users", json!({"name": "frank"})).await;
    let post = |body: Value| node.root("POST", "users/frank/tokens", body);
    let good =
        post(json!({"secret_base32": "JBSW Y3DP EHPK 3PXP JBSW Y3DP EHPK 3PXP", "digits": 8, "algorithm": "sha256"}))
            .await;
    assert_eq!(good.status, 201, "{}", good.body);
    assert_eq!(good.body["token"]["digits"], 8);
    assert_eq!(good.body["token"]["algorithm"], "sha256");
    assert_eq!(
        post(json!({"secret_base32": "not base 32!"})).await.wrong_fields(),
        ["secret_base32"]
    );
    let short = post(json!({"secret_base32": "JBSWY3DP", "digits": 5, "period_s": 7})).await;
    assert_eq!(short.wrong_fields(), ["digits", "period_s", "secret_base32"]);
}

#[tokio::test]
async fn a_client_keeps_what_a_change_leaves_out_and_rotates_its_secret() {
    let node = Node::start().await;
    node.post(
        "applications",
        json!({"name": "vpn", "factors": [["password"], ["code"]]}),
    )
    .await;
    let body = json!({"name": "gate", "networks": ["192.0.2.0/24"], "application": "vpn", "nas_identifier": "gate-1"});
    let created = node.post("clients", body).await;
    let made = created["secret"].as_str().unwrap();
    assert!(made.len() >= 16, "a secret was generated and is shown once");
    let client = &created["client"];
    assert_eq!(client["require_message_authenticator"], true, "required by default");

    let changed = node
        .patch("clients/gate", json!({"name": "gate-a", "retry_tries": 5}))
        .await;
    assert_eq!(changed["name"], "gate-a");
    assert_eq!(changed["retry_tries"], 5);
    for kept in [
        "networks",
        "nas_identifier",
        "modes",
        "application",
        "secrets",
        "device_type",
    ] {
        assert_eq!(changed[kept], client[kept], "{kept}");
    }
    let fixed = json!({"api": true, "secret": "another secret", "colour": "red"});
    let refused = node.root("PATCH", "clients/gate-a", fixed).await;
    assert_eq!(refused.wrong_fields(), ["colour"], "an unknown field");
    let fixed = json!({"api": true, "secret": "another secret"});
    let refused = node.root("PATCH", "clients/gate-a", fixed).await;
    assert_eq!(refused.wrong_fields(), ["api", "secret"], "only for a new client");
    let cleared = node.patch("clients/gate-a", json!({"nas_identifier": ""})).await;
    assert_eq!(cleared.get("nas_identifier"), None);

    let rotate = |body: Value| node.put("clients/gate-a/secret", body);
    let rotated = rotate(json!({"keep_current": true})).await;
    assert_eq!(rotated["client"]["secrets"], 2);
    assert!(rotated["secret"].as_str().is_some_and(|secret| secret != made));
    let rotated = rotate(json!({"secret": "a secret somebody chose"})).await;
    assert_eq!(rotated["client"]["secrets"], 1);
    assert_eq!(
        rotated.get("secret"),
        None,
        "a secret chosen by the caller is not shown"
    );

    let used = node.root("DELETE", "applications/vpn", None).await;
    assert_eq!(used.status, 409, "an application used by a client cannot be deleted");
    assert_eq!(node.status("DELETE", "clients/gate-a", None).await, 204);
    assert_eq!(node.status("DELETE", "applications/vpn", None).await, 204);
}

#[tokio::test]
async fn the_list_of_clients_finds_a_part_of_a_text() {
    let node = Node::start().await;
    let vpn = json!({"name": "vpn", "factors": [["code"]]});
    node.post("applications", vpn).await;
    for name in ["Gate-1", "gate-2", "wifi"] {
        let body = json!({"name": name, "api": true, "application": "vpn"});
        node.post("clients", body).await;
    }
    let found = async |query: &str| {
        let page = node.get(&format!("clients?{query}")).await;
        json!([column(&page["items"], "name"), page["next"]])
    };
    assert_eq!(found("search=GATE").await, json!([["Gate-1", "gate-2"], null]));
    assert_eq!(found("search=gate&limit=1").await, json!([["Gate-1"], "Gate-1"]));
    assert_eq!(found("search=gate&after=Gate-1").await, json!([["gate-2"], null]));
    assert_eq!(found("search=nowhere").await, json!([[], null]));
}

#[tokio::test]
async fn a_note_on_a_client_waits_for_the_level_that_brings_it() {
    let node = Node::start().await;
    let vpn = json!({"name": "vpn", "factors": [["code"]]});
    node.post("applications", vpn).await;
    let gate = json!({"name": "gate", "api": true, "application": "vpn", "note": "Rack 4"});
    let early = node.root("POST", "clients", gate.clone()).await;
    assert_eq!(early.status, 409);
    let detail = early.problem().detail.unwrap();
    assert!(detail.contains("`quorate upgrade finalize`"), "{detail}");

    node.finalize_upgrade().await;
    let created = node.post("clients", gate).await;
    assert_eq!(created["client"]["note"], "Rack 4");
    let found = node.get("clients?search=rack").await;
    assert_eq!(found["items"], json!([created["client"]]));
    let removal = json!({"note": ""});
    assert_eq!(node.patch("clients/gate", removal).await.get("note"), None);
}

#[tokio::test]
async fn the_policy_changes_field_by_field() {
    let node = Node::start().await;
    let before = node.get("policy").await;
    let after = node.patch("policy", json!({"max_code_failures": 3})).await;
    assert_eq!(after["max_code_failures"], 3);
    assert_eq!(after["lock_ms"], before["lock_ms"]);
    let wrong = node
        .root("PATCH", "policy", json!({"max_code_failures": 0, "totp_window": 200}))
        .await;
    assert_eq!(wrong.wrong_fields(), ["max_code_failures", "totp_window"]);
    assert_eq!(node.get("policy").await, after);
}

#[tokio::test]
async fn a_local_user_is_found_under_every_name_of_the_local_domain() {
    let node = Node::upgraded().await;
    let alice = node.post("users", json!({"name": "alice"})).await;
    let wish = json!({"local_domain": {"aliases": ["corp.example", "CORP", "corp"]}});
    let policy = node.patch("policy", wish).await;
    assert_eq!(policy["local_domain"]["aliases"], json!(["corp", "corp.example"]));
    for name in ["corp%5Calice", "Alice@corp.example"] {
        let path = format!("users/{name}");
        assert_eq!(node.get(&path).await["id"], alice["id"], "{name}");
    }
    let bob = json!({"name": "CORP\\bob"});
    assert_eq!(node.post("users", bob).await["name"], "bob");
    let wrong = json!({"local_domain": {"aliases": ["a@b"]}, "lock_ms": 0});
    let wrong = node.root("PATCH", "policy", wrong).await;
    assert_eq!(wrong.wrong_fields(), ["local_domain.aliases[0]", "lock_ms"]);

    // A domain that is in use elsewhere stays there.
    node.post("users", json!({"name": "carol@other"})).await;
    let taken = json!({"local_domain": {"aliases": ["other"]}});
    let taken = node.root("PATCH", "policy", taken).await;
    assert_eq!(taken.wrong_fields(), ["local_domain.aliases"]);
    let none = node.patch("policy", json!({"local_domain": {"aliases": []}})).await;
    assert_eq!(none["local_domain"]["aliases"], json!([]));
}

#[tokio::test]
async fn an_application_has_rules_and_texts_of_its_own() {
    let node = Node::start().await;
    let made = json!({
        "name": "vault",
        "factors": [["password"], ["code"]],
        "own": {"max_code_failures": 3, "totp_window": 0},
        "replies": {"reject": "No entry."},
    });
    let shown = node.post("applications", made).await;
    assert_eq!(shown["own"], json!({"max_code_failures": 3, "totp_window": 0}));
    // Omitted texts keep their value; an empty one is removed.
    let change = json!({"own": {"lock_ms": 60_000}, "replies": {"reject": "", "accept": "Welcome."}});
    let shown = node.patch("applications/vault", change).await;
    assert_eq!(
        shown["own"],
        json!({"max_code_failures": 3, "lock_ms": 60_000, "totp_window": 0})
    );
    assert_eq!(shown["replies"], json!({"accept": "Welcome."}));
    let change = json!({"as_policy": true, "own": {"challenge_ms": 30_000}});
    let shown = node.patch("applications/vault", change).await;
    assert_eq!(shown["own"], json!({"challenge_ms": 30_000}));
    let bad = json!({"own": {"lock_ms": 0, "totp_window": 99}, "replies": {"accept": "two\nlines"}});
    let refused = node.root("PATCH", "applications/vault", bad).await;
    assert_eq!(refused.wrong_fields(), ["lock_ms", "replies", "totp_window"]);
}
