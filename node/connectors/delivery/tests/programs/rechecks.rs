//! A failed gateway recovers without a message, but only from a failure whose end a probe can see.

use quorate_delivery::limits::LOGIN_RECHECK_MAX;
use quorate_delivery::{Gateway, Kind, Routes, Secret};
use quorate_gateways::{ClosedPort, Server, http_server, smpp_server};
use tokio::time::{self, Instant};

use crate::fixtures::{AMPLE, at, routes, smpp_gateway, sms};

async fn failed(gateway: Gateway) -> Routes {
    let routes = routes(&[gateway]);
    routes.send(&sms(), Instant::now() + AMPLE).await;
    assert!(!recovers(&routes).await);
    routes
}

async fn recovers(routes: &Routes) -> bool {
    routes.recheck().await;
    routes.status()[0].consecutive_failures == 0
}

fn commands(server: &Server) -> Vec<serde_json::Value> {
    server.recorded().iter().map(|it| it["command"].clone()).collect()
}

async fn skip_a_day() {
    time::pause();
    time::advance(LOGIN_RECHECK_MAX).await;
    time::resume();
}

#[tokio::test]
async fn unreachable_gateways_recover_without_a_message() {
    let (closed, http, smpp) = (ClosedPort::new(), http_server(&[], None), smpp_server(&[]));
    let kinds: [fn(u16) -> Gateway; 2] = [|port| at("sms", port, "/ok"), |port| smpp_gateway("sms", &[port])];
    for (gateway, server) in kinds.into_iter().zip([&http, &smpp]) {
        let routes = failed(gateway(closed.number())).await;
        let routes = routes.with(&[gateway(server.port("port"))]).unwrap();
        assert_eq!(routes.status()[0].consecutive_failures, 1);
        assert!(recovers(&routes).await);
    }
    assert!(http.recorded().is_empty());
    assert_eq!(commands(&smpp), ["bind_transmitter", "unbind"]);
}

#[tokio::test]
async fn a_connection_does_not_end_the_refusal_of_a_message() {
    let server = http_server(&[], None);
    failed(at("sms", server.port("port"), "/status/503")).await;
    assert_eq!(server.recorded().len(), 1);
}

#[tokio::test]
async fn a_rejected_password_is_not_tried_again_but_a_new_one_is() {
    let server = smpp_server(&["--system-id", "quorate", "--password", "another"]);
    let mut gateway = smpp_gateway("sms", &[server.port("port")]);
    let routes = failed(gateway.clone()).await.with(&[gateway.clone()]).unwrap();
    skip_a_day().await;
    assert!(!recovers(&routes).await);
    assert_eq!(commands(&server), ["bind_transmitter"]);

    let Kind::Smpp(smpp) = &mut gateway.kind else { panic!() };
    smpp.password = Secret::new("another");
    assert!(recovers(&routes.with(&[gateway]).unwrap()).await);
}

#[tokio::test]
async fn a_login_that_broke_off_is_repeated_only_after_a_pause() {
    let server = smpp_server(&["--mode", "dead-bind"]);
    let routes = failed(smpp_gateway("sms", &[server.port("port")])).await;
    skip_a_day().await;
    assert!(!recovers(&routes).await && !recovers(&routes).await);
    assert_eq!(commands(&server), ["bind_transmitter"; 2]);
}
