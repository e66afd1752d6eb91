//! What operators see of isolation, with the real isolator.

use std::sync::atomic::Ordering;
use std::time::Duration;

use quorate_api::{ProblemKind, UNHEARD_HEADER, WEAKENED_HEADER};
use quorate_app::Replica;
use quorate_app::nodes::possibly_isolated;
use quorate_core::{NodeId, Role};
use serde_json::{Value, json};

use crate::logins::{SEED, code};
use crate::support::{NOW_MS, Node, ROOT, column, request, with_header};

const HOUR_MS: u64 = 3_600_000;

/// An API client that asks for a TOTP code, and two users.
async fn shop() -> Node {
    let node = Node::upgraded().await;
    node.post("applications", json!({"name": "web", "factors": [["totp"]]}))
        .await;
    node.post("clients", json!({"name": "shop", "api": true, "application": "web"}))
        .await;
    let token = json!({"secret_base32": data_encoding::BASE32_NOPAD.encode(SEED), "verified": true});
    for name in ["alice", "bob"] {
        node.post("users", json!({"name": name})).await;
        node.post(&format!("users/{name}/tokens"), token.clone()).await;
    }
    node
}

/// The tests' clock is paused, so this takes no time.
async fn until(holds: impl Fn() -> bool) {
    let waiting = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(120), waiting).await.unwrap();
}

async fn allow(node: &Node) -> tokio::task::JoinHandle<()> {
    let isolation = json!({"nodes": ["node1"], "level": 2});
    node.patch("clients/shop", json!({"isolation": isolation})).await;
    let running = tokio::spawn(node.isolator.clone().run());
    until(|| node.replica.state().allowances().next().is_some()).await;
    running
}

async fn apply(node: &Node, client: Value) -> Value {
    let configuration = json!({"client": [client]});
    let plan = node
        .post("configuration/plan", json!({"configuration": configuration}))
        .await;
    assert_eq!(plan["mistakes"], json!([]));
    node.post(
        "configuration/apply",
        json!({"configuration": configuration, "plan": plan["id"]}),
    )
    .await;
    node.get("clients/shop").await["isolation"].take()
}

#[tokio::test]
async fn the_settings_stay_until_a_super_admin_changes_them() {
    let node = shop().await;
    let set = async |isolation: Value| {
        node.root("PATCH", "clients/shop", json!({"isolation": isolation}))
            .await
    };
    assert_eq!(set(json!({"level": 2})).await.wrong_fields(), ["isolation.nodes"]);
    let wrong = set(json!({"nodes": ["node1"], "level": 3, "lasts_ms": 1})).await;
    assert_eq!(wrong.wrong_fields(), ["isolation.lasts_ms", "isolation.level"]);

    let client = set(json!({"nodes": ["node1", "typo"]})).await.body;
    assert_eq!(column(&client["warnings"], "code"), ["isolation_node_unknown"]);
    let to_level_2 = json!({"isolation": {"nodes": ["node1"], "level": 2}});
    let watched = with_header(request("PATCH", "clients/shop", to_level_2), WEAKENED_HEADER, "1");
    let weakened = node.send(watched, ROOT).await.headers[WEAKENED_HEADER].clone();
    assert!(String::from_utf8_lossy(weakened.as_bytes()).contains("--isolation-level 1"));
    let stored = json!({"nodes": ["node1"], "level": 2, "lasts_ms": 8 * HOUR_MS, "groups": ["staff"]});
    assert_eq!(set(json!({"groups": ["staff"]})).await.body["isolation"], stored);

    let admin = node.bearer().await;
    let patch = async |body: Value| node.with_token(&admin, "PATCH", "clients/shop", body).await;
    assert_eq!(
        patch(json!({"note": "by an old script"})).await.body["isolation"],
        stored
    );
    assert_eq!(patch(json!({"isolation": {"nodes": []}})).await.status, 403);

    assert_eq!(node.get("configuration").await["client"][0]["isolation"], stored);
    assert_eq!(apply(&node, json!({"name": "shop"})).await, stored);
    let defaults = json!({"nodes": ["node1"], "level": 1, "lasts_ms": 8 * HOUR_MS, "groups": []});
    assert_eq!(
        apply(&node, json!({"name": "shop", "isolation": {"nodes": ["node1"]}})).await,
        defaults
    );
    assert_eq!(
        apply(&node, json!({"name": "shop", "isolation": {"nodes": []}})).await,
        Value::Null
    );
}

#[tokio::test(start_paused = true)]
async fn a_change_names_only_the_nodes_that_do_not_confirm_it() {
    let node = shop().await;
    let unheard = async |method, path| {
        let answer = node.root(method, path, None).await;
        assert!(answer.status.is_success(), "{answer:?}");
        let header = answer.headers.get(UNHEARD_HEADER);
        header.map(|json| serde_json::from_slice::<Value>(json.as_bytes()).unwrap())
    };
    let running = allow(&node).await;
    assert_eq!(unheard("POST", "users/alice/disable").await, None);
    running.abort();
    let named = Some(json!([{"id": 1, "name": "node1", "until_ms": NOW_MS + 8 * HOUR_MS}]));
    assert_eq!(unheard("POST", "users/bob/disable").await, named);
    assert_eq!(unheard("POST", "users/bob/enable").await, None);
    for (path, change, waits) in [
        ("users/bob", json!({"display_name": "Bob", "language": "de"}), false),
        ("users/bob", json!({"display_name": "Bob", "groups": []}), true),
        ("clients/shop", json!({"note": "the web shop"}), false),
        ("clients/shop", json!({"note": "", "application": "web"}), true),
    ] {
        let answer = node.root("PATCH", path, change).await;
        assert!(answer.status.is_success(), "{answer:?}");
        assert_eq!(answer.headers.contains_key(UNHEARD_HEADER), waits, "{answer:?}");
    }
    assert_eq!(unheard("DELETE", "users/bob").await, named);

    // As another node would see it.
    let (state, mut status) = (node.replica.state(), node.replica.status());
    status.node = NodeId(2);
    status.members[0].down_since_ms = Some(NOW_MS);
    let found = |status: &_, after_ms| possibly_isolated(&state, status, NOW_MS + after_ms).len();
    assert_eq!([29_999, 30_000, 8 * HOUR_MS].map(|ms| found(&status, ms)), [0, 1, 0]);
    status.members[0].down_since_ms = None;
    assert_eq!([60_000, 150_000].map(|ms| found(&status, ms)), [0, 1]);
    status.has_quorum = false;
    assert_eq!(found(&status, 150_000), 0);
}

#[tokio::test(start_paused = true)]
async fn an_isolation_is_shown_controlled_and_reported() {
    let node = shop().await;
    let shop = node.post("api-tokens", json!({"name": "shop", "client": "shop"})).await;
    let shop = shop["bearer"].as_str().unwrap().into();
    let super_admin = node.bearer_of(Role::SuperAdmin).await;
    let probes = async || {
        let (ready, serving) = (node.probe("/readyz").await, node.probe("/servez").await);
        (
            ready.status.as_u16(),
            serving.status.as_u16(),
            serving.body["isolated"] == true,
        )
    };
    allow(&node).await;
    assert_eq!(probes().await, (200, 200, false));
    let too_early = node.root("POST", "cluster/isolation/end", None).await;
    too_early.assert_problem(409, ProblemKind::Conflict);

    node.replica.alone.store(true, Ordering::SeqCst);
    until(|| node.isolator.is_serving()).await;
    // The clock stands still, so the node takes a login for one from before the isolation until this has passed.
    tokio::time::advance(quorate_app::limits::ISOLATION_AFTER).await;
    assert_eq!(probes().await, (503, 200, true));
    let own = node.get("cluster").await["isolation"].take();
    assert_eq!(
        own["clients"],
        json!([{"name": "shop", "until_ms": NOW_MS + 8 * HOUR_MS}])
    );
    let bar = "cluster/isolation/barred/bob";
    assert_eq!(node.with_token(&super_admin, "PUT", bar, None).await.status, 403);
    assert_eq!(node.must("PUT", bar, None).await["isolation"]["barred"], json!(["bob"]));
    for (user, result) in [("alice", "accepted"), ("bob", "rejected")] {
        let login = json!({"user": user, "typed": code(1)});
        let answer = node.with_token(&shop, "POST", "logins", login).await;
        assert_eq!(answer.body["result"], result, "{answer:?}");
    }
    assert_eq!(node.must("DELETE", bar, None).await["isolation"]["barred"], json!([]));
    assert_eq!(
        node.post("cluster/isolation/end", None).await["isolation"]["stopped"],
        "ended"
    );
    assert_eq!(probes().await, (503, 503, false));

    node.replica.alone.store(false, Ordering::SeqCst);
    until(|| node.isolator.isolation_status().is_none()).await;
    let report = node.get("cluster/isolation/reports").await["items"][0].take();
    assert_eq!(
        [&report["id"], &report["accepted"], &report["rejected"]],
        [&own["id"], &json!(1), &json!(1)]
    );
    let records = node
        .get(&format!("audit?isolation={}", own["id"].as_str().unwrap()))
        .await["items"]
        .take();
    let kinds = [
        "isolation_began",
        "isolation_user_barred",
        "login_accepted",
        "login_rejected",
        "isolation_user_unbarred",
        "isolation_ended",
        "isolation_returned",
    ];
    assert_eq!(column(&records, "kind"), kinds);
    assert_eq!([&records[1]["user"], &records[1]["actor"]], ["bob", "uid 0"]);
    assert_eq!(
        records[2]["isolated"],
        json!({"node": 1, "isolation": own["id"], "at_ms": NOW_MS})
    );
    assert_eq!(
        column(&node.get("audit?isolated=true").await["items"], "kind"),
        kinds[..6]
    );
}

#[tokio::test(start_paused = true)]
async fn an_isolated_node_shows_its_rejects_and_lockouts_and_root_unlocks() {
    let node = shop().await;
    let shop = node.post("api-tokens", json!({"name": "shop", "client": "shop"})).await;
    let shop = shop["bearer"].as_str().unwrap().into();
    node.post("scopes", json!({"name": "clinic", "groups": ["nurses"]}))
        .await;
    node.patch("users/bob", json!({"groups": ["nurses"]})).await;
    let scoped = json!({"name": "hr", "role": "auditor", "scopes": ["clinic"]});
    let scoped = node.post("api-tokens", scoped).await["bearer"].as_str().unwrap().into();
    let admin = node.bearer().await;
    let log_in = async |user: &str, typed: String| {
        let login = json!({"user": user, "typed": typed});
        node.with_token(&shop, "POST", "logins", login).await.body["result"].take()
    };
    allow(&node).await;
    assert_eq!(node.get("audit/journal").await, json!({"items": []}));
    assert_eq!(node.get("users/alice").await["in_isolation"], Value::Null);

    node.replica.alone.store(true, Ordering::SeqCst);
    until(|| node.isolator.is_serving()).await;
    tokio::time::advance(quorate_app::limits::ISOLATION_AFTER).await;
    for attempt in 1..=5 {
        assert_eq!(log_in("alice", format!("00000{attempt}")).await, "rejected");
    }
    assert_eq!(log_in("bob", code(1)).await, "accepted");

    let alice = node.get("users/alice").await;
    assert!(alice["in_isolation"]["locked_until_ms"].is_u64() && alice["locked_until_ms"].is_null());
    let logins = json!({"accepted": 1, "rejected": 5, "locked": ["alice"]});
    assert_eq!(node.get("cluster").await["isolation"]["logins"], logins);
    let vitals = node.get("cluster/vitals").await;
    assert_eq!(column(&vitals["isolated_failures"], "count"), [5]);
    assert_eq!(
        [&vitals["failures"], &vitals["possible_journals"]],
        [&json!([]), &json!([1])]
    );

    let page = async |query: &str| {
        let page = node.get(&format!("audit/journal?user=alice&{query}")).await;
        json!([column(&page["items"], "seq"), page["earlier"], page["next"]])
    };
    assert_eq!(page("last=3").await, json!([[3, 4, 5], 3, null]));
    assert_eq!(page("last=3&before=3").await, json!([[1, 2], null, null]));
    assert_eq!(page("limit=4").await, json!([[1, 2, 3, 4], null, 4]));
    assert_eq!(page("limit=1&after=4").await, json!([[5], null, null]));
    let in_scope = node.with_token(&scoped, "GET", "audit/journal", None).await;
    assert_eq!(column(&in_scope.body["items"], "user"), ["bob"]);

    // The node does not learn of revoked API tokens, so they cannot unlock.
    let by_token = node.with_token(&admin, "POST", "users/alice/unlock", None).await;
    assert!(by_token.status.is_server_error(), "{by_token:?}");
    let stale = with_header(request("POST", "users/alice/unlock", None), "if-match", "\"999\"");
    assert_eq!(node.send(stale, ROOT).await.status, 412);
    assert_eq!(log_in("alice", code(1)).await, "rejected");
    let unlocked = node.post("users/alice/unlock", None).await;
    assert_eq!(unlocked["in_isolation"], json!({"code_failures": 0}));
    assert_eq!(log_in("alice", code(1)).await, "accepted");

    node.replica.alone.store(false, Ordering::SeqCst);
    until(|| node.isolator.isolation_status().is_none()).await;
    let record = node.get("audit?kind=isolation_user_unlocked").await["items"][0].take();
    assert_eq!([&record["user"], &record["actor"]], ["alice", "uid 0"]);
}
