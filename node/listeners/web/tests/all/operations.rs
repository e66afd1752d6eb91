//! Health, metrics, cluster, join tokens and the audit trail.

use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::support::{NOW_MS, Node, column, request, stranger};
use quorate_api::{Check, ProblemKind};
use serde_json::{Value, json};

#[tokio::test]
async fn livez_needs_nobody_and_nothing() {
    let node = Node::start().await;
    node.replica.alone.store(true, Ordering::SeqCst);
    let answer = node.probe("/livez").await;
    assert_eq!(answer.status, 200, "alive, though without a quorum");
}

#[tokio::test]
async fn the_description_of_the_api_is_open_and_the_committed_one() {
    let node = Node::start().await;
    let answer = node.probe("openapi.json").await;
    assert_eq!(answer.status, 200);
    let committed: Value = serde_json::from_str(include_str!("../../../../../docs/openapi.json")).unwrap();
    assert!(answer.body == committed, "the answer differs from docs/openapi.json");
}

#[tokio::test(start_paused = true)]
async fn readyz_asks_the_quorum() {
    let node = Node::start().await;
    assert_eq!(node.probe("/readyz").await.body, json!({"ready": true}));
    let verbose = node.probe("/readyz?verbose").await.body;
    let names = column(&verbose["checks"], "name");
    assert_eq!(names, ["member", "quorum", "clock", "disk", "time"]);

    node.replica.alone.store(true, Ordering::SeqCst);
    tokio::time::advance(quorate_web::limits::READY_REUSE).await;
    let cut_off = node.probe("/readyz?verbose").await;
    assert_eq!(cut_off.status, 503);
    assert_eq!(cut_off.body["ready"], false);
    assert_eq!(cut_off.body["checks"][1]["ok"], false);
    assert_eq!(node.probe("/readyz?verbos").await.status, 422);
}

#[tokio::test(start_paused = true)]
async fn a_time_that_is_ahead_is_named_wherever_one_looks() {
    let node = Node::start().await;
    // The log has this clock's time, and the cluster's clocks show an hour less: a time before this release.
    node.replica.clock.lock().unwrap().ahead_ms = Some(3_600_000);
    let answer = node.probe("/readyz?verbose").await;
    assert_eq!(answer.status, 503);
    let detail = answer.body["checks"][4]["detail"].as_str().unwrap();
    assert!(
        detail.contains("60 min ahead") && detail.contains("2023-11-14 22:13:20 UTC"),
        "{detail}"
    );

    let ahead = node.get("cluster").await["time_ahead"].clone();
    assert_eq!(ahead["by_ms"], 3_600_000);
    assert_eq!(ahead["until_ms"], NOW_MS);
    let remedy = ahead["remedy"].as_str().unwrap();
    assert!(
        remedy.contains("chronyc makestep") && detail.ends_with(remedy),
        "{remedy}"
    );
    node.replica.clock.lock().unwrap().ahead_ms = Some(0);
    let status = node.get("cluster").await;
    assert_eq!(status["time_ahead"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn a_flood_of_probes_is_no_flood_of_barriers() {
    let node = Node::start().await;
    for _ in 0..100 {
        assert_eq!(node.probe("/readyz").await.status, 200);
    }
    assert_eq!(node.replica.barriers.load(Ordering::SeqCst), 1);
    tokio::time::advance(quorate_web::limits::READY_REUSE).await;
    node.probe("/readyz").await;
    assert_eq!(node.replica.barriers.load(Ordering::SeqCst), 2);
}

#[tokio::test]
async fn a_check_of_the_composition_root_counts() {
    let failing = || Check {
        name: "radius".into(),
        ok: false,
        detail: "not bound".into(),
        took_ms: 0,
    };
    let node = Node::start_with(|deps| deps.extra_checks.push(Box::new(failing))).await;
    let answer = node.probe("/readyz?verbose").await;
    assert_eq!(answer.status, 503);
    assert_eq!(answer.body["checks"][5]["name"], "radius");
}

#[tokio::test]
async fn metrics_are_for_loopback_and_bearers() {
    let refreshed = std::sync::Arc::new(std::sync::atomic::AtomicU64::new(0));
    let counter = refreshed.clone();
    let refresh = move || {
        counter.fetch_add(1, Ordering::SeqCst);
    };
    let node = Node::start_with(|deps| deps.refresh = Box::new(refresh)).await;
    let scrape = || request("GET", "/metrics", None);
    assert_eq!(node.send(scrape(), stranger()).await.status, 401);
    assert_eq!(refreshed.load(Ordering::SeqCst), 0);

    node.get("policy").await;
    let loopback = quorate_web::Peer::Tls(([127, 0, 0, 1], 40_000).into());
    let answer = node.send(scrape(), loopback).await;
    assert_eq!(answer.status, 200);
    let text = answer.body.as_str().unwrap();
    assert!(
        text.contains(r#"quorate_http_requests_total{code="200",method="GET",route="/api/v1/policy"} 1"#),
        "{text}"
    );
    assert!(
        text.contains(r#"quorate_http_request_duration_seconds_count{method="GET",route="/api/v1/policy"} 1"#),
        "{text}"
    );
    assert_eq!(refreshed.load(Ordering::SeqCst), 1, "gauges are updated");

    let bearer = node.bearer().await;
    assert_eq!(node.with_token(&bearer, "GET", "/metrics", None).await.status, 200);
}

#[tokio::test]
async fn paths_and_methods_that_outsiders_make_up_make_no_series() {
    let node = Node::start().await;
    for n in 0..50 {
        node.probe(&format!("/nonsense/{n}")).await;
        node.send(request(&format!("M{n}"), "/livez", None), stranger()).await;
        node.root("GET", &format!("users/nobody{n}"), None).await;
    }
    let series = node.metrics("quorate_http_requests_total").len();
    assert!(series <= 4, "{series} series");
}

#[tokio::test]
async fn the_cluster_is_shown_as_this_node_sees_it() {
    let node = Node::start().await;
    let shown = node.get("cluster").await;
    assert_eq!(shown["cluster_id"], "03".repeat(16));
    assert_eq!(shown["leader"], 1);
    assert_eq!(shown["term"], 4);
    assert_eq!(shown["quorum"], true);
    assert_eq!(shown["nodes"][0]["role"], "leader");
    node.replica.alone.store(true, Ordering::SeqCst);
    assert_eq!(node.get("cluster").await["quorum"], false);

    let nobody_else = node.root("POST", "cluster/hand-over", None).await;
    assert_eq!(nobody_else.problem().kind, ProblemKind::OutcomeUnknown);
    assert_eq!(node.status("DELETE", "cluster/nodes/9", None).await, 404);
}

#[tokio::test]
async fn a_join_token_comes_with_the_whole_line() {
    let node = Node::start().await;
    let made = node.post("join-tokens", json!({})).await;
    let token = made["token"].as_str().unwrap();
    assert!(token.starts_with("qj1-"));
    assert_eq!(
        made["command"],
        format!("quorate join node1.example.org:7443 --token {token}")
    );
    assert_eq!(made["join_token"]["expires_ms"], crate::support::NOW_MS + 3_600_000);
    let listed = node.get("join-tokens").await;
    assert_eq!(listed["items"], json!([made["join_token"]]));
    node.finalize_upgrade().await;
    let path = format!("join-tokens/{}", made["join_token"]["id"].as_str().unwrap());
    node.must("DELETE", &path, None).await;
    assert_eq!(node.get("join-tokens").await["items"], json!([]));

    let elsewhere = json!({"address": "[2001:db8::1]:7443", "lifetime_s": 60});
    let made = node.post("join-tokens", elsewhere).await;
    let command = made["command"].as_str().unwrap();
    assert!(command.starts_with("quorate join [2001:db8::1]:7443 --token "));
    let wrong = |body: Value| node.root("POST", "join-tokens", body);
    assert_eq!(wrong(json!({"address": "x; reboot"})).await.wrong_fields(), ["address"]);
    assert_eq!(wrong(json!({"lifetime_s": 0})).await.wrong_fields(), ["lifetime_s"]);
}

#[tokio::test]
async fn the_audit_lists_filters_and_pages() {
    let node = Node::start().await;
    for name in ["alice", "bob", "alice2"] {
        node.post("users", json!({"name": name})).await;
    }
    node.post("users/alice/disable", None).await;
    let all = node.get("audit").await;
    let kinds = column(&all["items"], "kind");
    assert_eq!(
        kinds,
        [
            "cluster_founded",
            "create_user",
            "create_user",
            "create_user",
            "disable_user"
        ]
    );
    assert_eq!((&all["next"], &all["more"]), (&json!(4), &json!(false)));
    assert_eq!(all["items"][4]["actor"], "uid 0");

    let page = node.get("audit?limit=2&after=0").await;
    assert_eq!(seqs(&page), [1, 2]);
    assert_eq!(page["next"], 2);
    assert_eq!(page["more"], true);
    for (query, expected) in [
        // The newest records, oldest first.
        ("last=2", &[3, 4][..]),
        ("user=ALICE", &[1, 4]),
        ("kind=create_user", &[1, 2, 3]),
        ("kind=create_user&last=1", &[3]),
    ] {
        assert_eq!(seqs(&node.get(&format!("audit?{query}")).await), expected, "{query}");
    }
    assert_eq!(node.wrong_fields("GET", "audit?last=1&after=1", None).await, ["last"]);
}

#[tokio::test]
async fn the_audit_is_searched_by_client_result_and_time() {
    let node = Node::start().await;
    node.post("applications", json!({"name": "vpn", "factors": [["totp"]]}))
        .await;
    let gate = json!({"name": "gate", "networks": ["192.0.2.1"], "secret": "a long secret", "application": "vpn"});
    let gate = node.post("clients", gate).await;
    let id = gate["client"]["id"].as_str().unwrap();
    for client in ["gate", id] {
        let found = node.get(&format!("audit?client={client}")).await;
        assert_eq!(seqs(&found), [2]);
    }
    assert_eq!(node.wrong_fields("GET", "audit?client=nowhere", None).await, ["client"]);
    assert!(seqs(&node.get("audit?result=rejected").await).is_empty());
    let now_ms = crate::support::NOW_MS;
    for (query, expected) in [
        (format!("since_ms={now_ms}"), vec![0, 1, 2]),
        (format!("since_ms={}", now_ms + 1), vec![]),
        (format!("until_ms={now_ms}"), vec![]),
        (format!("last=2&until_ms={}", now_ms + 1), vec![1, 2]),
    ] {
        let page = node.get(&format!("audit?{query}")).await;
        assert_eq!(seqs(&page), expected, "{query}");
    }
    let page = node.get("audit?last=2").await;
    assert_eq!(page["earlier"], 1);
    let earlier = node.get("audit?last=2&before=1").await;
    assert_eq!((seqs(&earlier), &earlier["earlier"]), (vec![0], &Value::Null));
    assert_eq!(node.wrong_fields("GET", "audit?before=1", None).await, ["before"]);
}

#[tokio::test]
async fn retention_is_shown_set_and_bounded() {
    let node = Node::start().await;
    let status = node.get("audit/status").await;
    assert_eq!(status["records"], 1);
    assert_eq!(status["index_building"], false);
    assert_eq!(status["retention"], json!({"revision": 0}));
    let rule = json!({"max_age_ms": 86_400_000_000_u64, "max_bytes": 1 << 30});
    let set = node.put("audit/retention", rule).await;
    assert_eq!(set["max_bytes"], 1 << 30);
    let wrong = json!({"max_age_ms": 5, "max_bytes": 5});
    assert_eq!(
        node.wrong_fields("PUT", "audit/retention", wrong).await,
        ["max_age_ms", "max_bytes"]
    );
    let everything = node.put("audit/retention", json!({})).await;
    assert_eq!(everything["max_age_ms"], Value::Null);
}

#[tokio::test]
async fn heads_and_segments_are_given_to_an_auditor() {
    let node = Node::start().await;
    let heads = node.get("audit/heads").await;
    assert_eq!((&heads["now"]["records"], &heads["first_seq"]), (&json!(1), &json!(0)));
    let segment = node.get("audit/segments/0").await;
    assert_eq!(segment["records"], 1);
    for missing in ["1", "x"] {
        let answer = node.root("GET", &format!("audit/segments/{missing}"), None).await;
        assert_eq!(answer.status, 404);
    }
}

fn seqs(page: &Value) -> Vec<u64> {
    let numbers = column(&page["items"], "seq");
    numbers.iter().map(|seq| seq.as_u64().unwrap()).collect()
}

#[tokio::test]
async fn following_waits_for_the_next_record_that_matches() {
    let node = std::sync::Arc::new(Node::start().await);
    let follower = tokio::spawn({
        let node = node.clone();
        async move { node.get("audit?after=0&kind=disable_user&wait_s=30").await }
    });
    node.post("users", json!({"name": "alice"})).await;
    assert!(
        !follower.is_finished(),
        "a record of another kind does not end the wait"
    );
    node.post("users/alice/disable", None).await;
    let page = tokio::time::timeout(Duration::from_secs(20), follower)
        .await
        .expect("in time")
        .unwrap();
    assert_eq!((seqs(&page), &page["next"]), (vec![2], &json!(2)));
}

#[tokio::test(start_paused = true)]
async fn following_an_idle_audit_ends_empty() {
    let node = Node::start().await;
    let page = node.get("audit?after=0&wait_s=30").await;
    assert!(seqs(&page).is_empty());
    assert_eq!(page["next"], 0);
    assert_eq!(page["more"], false);
}

#[tokio::test]
async fn the_chain_is_verified_against_a_head_from_elsewhere() {
    let node = Node::start().await;
    node.post("users", json!({"name": "alice"})).await;
    let verified = node.get("audit/verify").await;
    assert_eq!((&verified["ok"], &verified["records"]), (&json!(true), &json!(2)));
    let head = verified["head"].as_str().unwrap();
    let verify = async |head: &str| node.get(&format!("audit/verify?expected_head={head}")).await;
    let same = verify(head).await;
    assert_eq!(same["ok"], true);
    let other = verify(&"00".repeat(32)).await;
    assert_eq!(other["ok"], false);
    assert!(other["problem"].as_str().is_some());
    assert_eq!(
        node.wrong_fields("GET", "audit/verify?expected_head=12", None).await,
        ["expected_head"]
    );
}
