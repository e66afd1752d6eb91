//! Authentication, what unauthenticated clients can learn, and limits.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;

use crate::support::{Node, ROOT, endless_body, raw_post, request, stranger, with_bearer, with_header};
use axum::body::Body;
use quorate_api::{ProblemKind, limits};
use quorate_web::Peer;
use serde_json::json;

const LIST: &str = "users";

fn listing_with(bearer: &str) -> axum::http::Request<Body> {
    with_bearer(request("GET", LIST, None), bearer)
}

#[tokio::test]
async fn a_valid_bearer_is_accepted_and_every_other_refused_alike() {
    let node = Node::start().await;
    let bearer = node.bearer().await;
    assert_eq!(node.send(listing_with(bearer.expose()), stranger()).await.status, 200);

    let mut altered = bearer.expose().to_owned();
    let last = altered.pop().unwrap();
    altered.push(if last == 'A' { 'Q' } else { 'A' });
    let mut twice = listing_with(bearer.expose());
    let header = twice.headers()["authorization"].clone();
    twice.headers_mut().append("authorization", header);
    let basic = with_header(request("GET", LIST, None), "authorization", "Basic cm9vdDpyb290");
    let refused = [
        request("GET", LIST, None),
        listing_with(""),
        listing_with("nonsense"),
        listing_with(&altered),
        twice,
        basic,
    ];
    for request in refused {
        let answer = node.send(request, stranger()).await;
        let problem = answer.problem();
        answer.assert_problem(401, ProblemKind::Unauthorized);
        assert_eq!(problem.detail, None, "unauthenticated clients do not learn the reason");
        let challenge = answer.headers["www-authenticate"].to_str().unwrap();
        assert!(challenge.starts_with("Bearer"));
    }
}

#[tokio::test]
async fn a_deleted_bearer_opens_nothing() {
    let node = Node::start().await;
    let bearer = node.bearer().await;
    let listed = node.get("api-tokens").await;
    assert!(
        !listed.to_string().contains(bearer.expose()),
        "shown only when it was created"
    );
    let id = listed["items"][0]["id"].as_str().unwrap();
    assert_eq!(node.status("DELETE", &format!("api-tokens/{id}"), None).await, 204);
    assert_eq!(node.send(listing_with(bearer.expose()), stranger()).await.status, 401);
}

#[tokio::test]
async fn every_endpoint_is_guarded() {
    let node = Node::start().await;
    let document: serde_json::Value = serde_json::from_str(include_str!("../../../../../docs/openapi.json")).unwrap();
    let mut tried = 0;
    for (path, item) in document["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let path = path.replace(['{', '}'], "");
            // Each request has its own address, or the responses would be delayed.
            let caller = Peer::Tls(SocketAddr::from(([0x2001, 0xdb8, tried, 0, 0, 0, 0, 1], 40_000)));
            let answer = node.send(request(&method.to_uppercase(), &path, None), caller).await;
            // Phones have no bearer token; they are authenticated by their signature.
            let expected = if operation["security"] == json!([{}]) { 400 } else { 401 };
            assert_eq!(answer.status, expected, "{method} {path}");
            tried += 1;
        }
    }
    assert!(tried > 40, "the document lists the API");
}

#[tokio::test]
async fn a_request_without_a_peer_is_refused() {
    use tower_service::Service;
    let node = Node::start().await;
    for path in [LIST, "/metrics"] {
        let response = node.web.router().call(request("GET", path, None)).await.unwrap();
        let status = response.status();
        assert_eq!(status, 401, "{path}: without a peer, every request is refused");
    }
}

#[tokio::test]
async fn unknown_paths_and_methods_are_problems_too() {
    let node = Node::start().await;
    let nowhere = node.root("GET", "nonsense", None).await;
    nowhere.assert_problem(404, ProblemKind::NotFound);
    let method = node.root("PUT", LIST, None).await;
    method.assert_problem(405, ProblemKind::MethodNotAllowed);
}

#[tokio::test]
async fn a_body_beyond_the_limit_is_refused_with_or_without_a_length() {
    let node = Node::start().await;
    let text = format!("{{\"name\": \"{}\"}}", "x".repeat(limits::BODY_MAX_BYTES));
    let announced = request("POST", LIST, json!(text));
    let answer = node.send(announced, ROOT).await;
    answer.assert_problem(413, ProblemKind::TooLarge);

    // A body of unknown length.
    let (sender, receiver) = tokio::sync::mpsc::channel(100);
    for piece in text.as_bytes().chunks(64 * 1024) {
        sender.try_send(Ok(piece.to_vec().into())).unwrap();
    }
    drop(sender);
    let streamed = raw_post(LIST, quorate_web::body_of_chunks(receiver));
    let answer = node.send(streamed, ROOT).await;
    assert_eq!(answer.problem().kind, ProblemKind::TooLarge);
}

#[tokio::test(start_paused = true)]
async fn a_body_that_never_ends_is_given_up() {
    let node = Node::start().await;
    let endless = raw_post(LIST, endless_body());
    let answer = node.send(endless, ROOT).await;
    answer.assert_problem(408, ProblemKind::RequestTimeout);
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_the_answer_says_that_nothing_changed() {
    let node = Node::start().await;
    node.replica.alone.store(true, Ordering::SeqCst);
    let answer = node.root("POST", LIST, json!({"name": "nobody"})).await;
    answer.assert_problem(503, ProblemKind::NoQuorum);
    let reading = node.root("GET", LIST, None).await;
    assert_eq!(reading.status, 200, "local data can still be read");
    assert!(reading.headers.contains_key(quorate_api::UNCONFIRMED_HEADER));
}

#[tokio::test]
async fn answers_are_not_cached_and_carry_an_id() {
    let node = Node::start().await;
    let (one, other) = (node.root("GET", LIST, None).await, node.root("GET", LIST, None).await);
    assert_eq!(one.headers["cache-control"], "no-store");
    assert_eq!(one.headers["x-content-type-options"], "nosniff");
    assert_ne!(one.headers["x-request-id"], other.headers["x-request-id"]);
}

#[tokio::test]
async fn the_helpdesk_does_not_see_the_attributes_of_staff() {
    let node = Node::upgraded().await;
    for (name, role) in [("boss", "super_admin"), ("user", "user")] {
        node.post(LIST, json!({"name": name, "role": role})).await;
        let attributes = json!({"attributes": {"email": [format!("{name}@example.org")]}});
        node.patch(&format!("users/{name}"), attributes).await;
    }
    let helpdesk = node.bearer_of(quorate_core::Role::Helpdesk).await;
    for (path, sees_user) in [("users/boss", false), ("users/user", true), (LIST, true)] {
        let shown = node.with_token(&helpdesk, "GET", path, None).await.body.to_string();
        assert_eq!(
            (shown.contains("boss@"), shown.contains("user@")),
            (false, sees_user),
            "{shown}"
        );
    }
    assert_eq!(
        node.get("users/boss").await["attributes"]["email"][0],
        "boss@example.org"
    );
}
