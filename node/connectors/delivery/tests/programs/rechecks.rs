//! A failed gateway recovers without a message, but only from a failure whose end a probe can see.

use std::time::Duration;

use quorate_delivery::{Gateway, Kind, Routes, Secret, SmtpAuthentication, SmtpTls};
use quorate_gateways::{Certificates, ClosedPort, Server, http_server, mail_server, smpp_server};
use tokio::time::{self, Instant};

use crate::fixtures::{AMPLE, at, mail, mail_gateway, routes, smpp_gateway, sms};

async fn failed(gateway: Gateway) -> Routes {
    let routes = routes(&[gateway]);
    routes.send(&sms(), Instant::now() + AMPLE).await;
    skip(2).await;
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

async fn skip(seconds: u64) {
    time::pause();
    time::advance(Duration::from_secs(seconds)).await;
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
async fn a_rejected_password_is_retried_within_an_hour_and_a_new_one_at_once() {
    let server = smpp_server(&["--system-id", "quorate", "--password", "another"]);
    let mut gateway = smpp_gateway("sms", &[server.port("port")]);
    let routes = failed(gateway.clone()).await;
    for (seconds, binds) in [(0, 1), (60, 2), (1_800, 2), (1_800, 3)] {
        skip(seconds).await;
        assert!(!recovers(&routes).await);
        assert_eq!(commands(&server).len(), binds);
        routes.send(&sms(), Instant::now() + AMPLE).await;
        assert_eq!(commands(&server).len(), binds, "a message has sent the password");
    }
    assert!(routes.status()[0].problem.as_ref().unwrap().contains("due in 55 min"));

    let Kind::Smpp(smpp) = &mut gateway.kind else { panic!() };
    smpp.password = Secret::new("another");
    assert!(recovers(&routes.with(&[gateway]).unwrap()).await);
}

#[tokio::test]
async fn a_login_that_broke_off_is_repeated_only_after_a_pause() {
    let server = smpp_server(&["--mode", "dead-bind"]);
    let routes = failed(smpp_gateway("sms", &[server.port("port")])).await;
    skip(60).await;
    assert!(!recovers(&routes).await && !recovers(&routes).await);
    assert_eq!(commands(&server), ["bind_transmitter"; 2]);
}

#[tokio::test]
async fn a_burst_of_emails_sends_one_wrong_password_and_a_test_sends_another() {
    let certificates = Certificates::new();
    let server = mail_server(
        &["--tls", "starttls", "--user", "mfa", "--password", "right"],
        Some(&certificates),
    );
    let authentication = SmtpAuthentication::Plain {
        user: "mfa".to_owned(),
        password: Secret::new("wrong"),
    };
    let servers = [(server.port("port"), SmtpTls::Starttls)];
    let (routes, mail) = (
        routes(&[mail_gateway(&servers, authentication, &certificates.ca_pem)]),
        mail(),
    );
    let send = || routes.send(&mail, Instant::now() + AMPLE);
    tokio::join!(send(), send(), send());
    for _ in 0..2 {
        routes.test("mail", &mail, Instant::now() + AMPLE).await;
    }
    // Only the fourth wrong password is followed by a long pause.
    let problem = || routes.status().remove(0).problem.unwrap();
    assert!(
        problem().contains("535") && problem().contains("within a minute"),
        "{}",
        problem()
    );
    routes.test("mail", &mail, Instant::now() + AMPLE).await;
    assert!(problem().contains("due in 50 min"), "{}", problem());
}
