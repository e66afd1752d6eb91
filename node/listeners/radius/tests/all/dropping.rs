//! Datagrams that are not answered, and the reasons under which they are counted. That a datagram was dropped shows in
//! what arrives next on the same socket: the reply to a later request, and nothing before it.

use std::collections::HashSet;
use std::mem::discriminant;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::house::{ACCEPT, Harness, Nas, SECRET, ada, challenge, client, connected, vpn};
use quorate_app::{Decision, Silence};
use quorate_core::Reason;
use quorate_core::login::Credential;
use quorate_nas::{ReplyCode, Request, rfc2865, rfc2866, rfc2869};
use quorate_net::Config;

#[tokio::test]
async fn unauthenticated_packets_are_dropped_and_counted() {
    let (harness, nas) = connected(|_| ACCEPT).await;
    let stranger = Nas::with_secret(harness.address(), b"guessed").await;
    nas.send_raw(b"GET / HTTP/1.1").await;
    nas.send_raw(&[]).await;
    nas.send_raw(&[1, 1, 0, 20]).await;
    nas.send(&ada().unsigned()).await;
    nas.send(&Request::status_server().unsigned()).await;
    nas.send(&ada().state(b"one").state(b"two")).await;
    nas.send_raw(&[4, 1, 0, 20, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0])
        .await;
    stranger.send(&ada()).await;
    assert_eq!(nas.ask(&Request::status_server()).await.code, ReplyCode::Accept);
    harness.until_dropped("wrong_message_authenticator", 1).await;
    assert_eq!(harness.drops("malformed"), 3);
    assert_eq!(harness.drops("missing_message_authenticator"), 2);
    assert_eq!(harness.drops("invalid_request"), 1);
    assert_eq!(harness.drops("unsupported_code"), 1);
    assert_eq!(harness.asked(), 0);
    assert!(
        stranger.socket.try_recv(&mut [0; 64]).is_err(),
        "the stranger gets no reply"
    );
}

#[tokio::test]
async fn an_address_without_a_client_gets_no_reply() {
    let mut clients = vec![
        (client("elsewhere", "192.0.2.0/24"), vec![SECRET]),
        (client("here, by another name", "127.0.0.1"), vec![SECRET]),
    ];
    clients[1].0.settings.nas_identifier = Some("vpn-1".into());
    let harness = Harness::open(clients, |_| ACCEPT).await;
    let nas = Nas::new(harness.address()).await;
    nas.send(&ada()).await;
    nas.send(&ada().nas_identifier("vpn-2")).await;
    assert_eq!(nas.ask(&ada().nas_identifier("vpn-1")).await.code, ReplyCode::Accept);
    assert_eq!(harness.drops("unknown_client"), 2);
    assert_eq!(harness.asked(), 1);
}

#[tokio::test]
async fn logins_over_the_limit_are_dropped_and_counted() {
    let config = Config {
        in_flight_max: 2,
        ..Config::listening_on(vec!["127.0.0.1:0".parse().unwrap()])
    };
    let harness = Harness::open_with(config, vpn(), |_| ACCEPT).await;
    let nas = Nas::new(harness.address()).await;
    let hold = harness.stub.gate.acquire().await.unwrap();
    nas.send(&ada()).await;
    nas.send(&ada()).await;
    harness.until(|harness| harness.asked() == 2).await;
    assert_eq!(harness.metric("quorate_radius_logins_in_flight", ""), 2);
    let third = nas.send(&ada()).await;
    harness.until_dropped("queue_full", 1).await;
    assert_eq!(
        nas.ask(&Request::status_server()).await.code,
        ReplyCode::Accept,
        "probes pass"
    );
    drop(hold);
    nas.receive().await;
    nas.receive().await;
    harness
        .until(|harness| harness.metric("quorate_radius_logins_in_flight", "") == 0)
        .await;
    nas.send_raw(third.datagram()).await;
    nas.receive().await;
    assert_eq!(
        harness.asked(),
        3,
        "a dropped request is processed when it is sent again"
    );
}

#[tokio::test]
async fn without_a_verdict_nothing_is_sent_and_the_next_copy_is_processed_again() {
    let (harness, nas) = connected(|_| Decision::Silent(Silence::NoQuorum)).await;
    let sent = nas.send(&ada()).await;
    harness.until_dropped("no_verdict", 1).await;
    nas.send_raw(sent.datagram()).await;
    harness.until_dropped("no_verdict", 2).await;
    harness.stub.serving.store(false, Ordering::SeqCst);
    nas.send(&Request::status_server()).await;
    harness.until_dropped("not_serving", 1).await;
    assert!(nas.socket.try_recv(&mut [0; 64]).is_err());
    assert_eq!(harness.metric("quorate_logins_total", "silent"), 2);
    assert_eq!(harness.metric("quorate_login_silences_total", "no_quorum"), 2);
}

/// The clock is tokio's and paused: it only jumps ahead when every task is idle.
#[tokio::test(start_paused = true)]
async fn a_login_that_waits_for_a_person_is_answered_later() {
    let within = Duration::from_secs(60);
    let gaps = Arc::new(Mutex::new(Vec::new()));
    let notes = Arc::clone(&gaps);
    let (harness, nas) = connected(move |login| {
        let nas = login.nas.clone().unwrap();
        nas.hold_until(login.received + within);
        notes.lock().unwrap().push(nas);
        ACCEPT
    })
    .await;
    let hold = harness.stub.gate.acquire().await.unwrap();
    let sent = nas.send(&ada()).await;
    harness.until(|harness| harness.asked() == 1).await;
    tokio::time::sleep(within / 4).await;
    nas.send_raw(sent.datagram()).await;
    harness.until_dropped("duplicate", 1).await;
    let gap = gaps.lock().unwrap()[0].longest_gap();
    assert!(gap >= within / 4, "the copy shows how long the NAS waits: {gap:?}");
    drop(hold);
    assert_eq!(
        sent.verify(&nas.receive().await, SECRET).unwrap().code,
        ReplyCode::Accept
    );
    assert_eq!(harness.drops("late"), 0);
}

#[tokio::test(start_paused = true)]
async fn logins_are_known_by_their_session() {
    let sessions = Arc::new(Mutex::new(Vec::new()));
    let notes = Arc::clone(&sessions);
    let (_harness, nas) = connected(move |login| {
        notes.lock().unwrap().push(login.session.clone());
        ACCEPT
    })
    .await;
    let at_port = || ada().attribute(rfc2865::NAS_PORT_TYPE, &[0, 0, 0, 7]);
    let from = |station: &[u8]| at_port().attribute(rfc2865::CALLING_STATION_ID_TYPE, station);
    let in_session = |id: &[u8]| from(b"192.0.2.7").attribute(rfc2866::ACCT_SESSION_ID_TYPE, id);
    let requests = [
        at_port(),
        from(b"192.0.2.7"),
        from(b"192.0.2.7"),
        from(b"192.0.2.8"),
        in_session(b"1"),
        in_session(b"2"),
    ];
    for request in requests {
        nas.ask(&request).await;
    }
    let sessions = sessions.lock().unwrap();
    assert_eq!(sessions[0], None, "a port alone may be everybody's");
    assert!(sessions[1].is_some() && sessions[1] == sessions[2]);
    let distinct: HashSet<_> = sessions[2..].iter().collect();
    assert_eq!(distinct.len(), 4, "{sessions:?}");
}

/// The clock is tokio's and paused: it only jumps ahead when every task is idle.
#[tokio::test(start_paused = true)]
async fn nothing_leaves_ten_seconds_after_the_request_came() {
    let (harness, nas) = connected(|_| ACCEPT).await;
    let hold = harness.stub.gate.acquire().await.unwrap();
    let sent = nas.send(&ada()).await;
    harness.until(|harness| harness.asked() == 1).await;
    tokio::time::sleep(quorate_net::limits::REPLY_WITHIN).await;
    harness.until_dropped("late", 1).await;
    drop(hold);
    nas.send_raw(sent.datagram()).await;
    harness.until(|harness| harness.asked() == 2).await;
    nas.receive().await;
    assert!(
        nas.socket.try_recv(&mut [0; 64]).is_err(),
        "the late reply was never sent"
    );
}

#[tokio::test]
async fn a_reply_that_does_not_fit_is_counted() {
    let (harness, nas) = connected(|_| challenge(&[0; 254], "")).await;
    nas.send(&ada()).await;
    harness.until_dropped("reply_too_long", 1).await;
}

#[tokio::test]
async fn other_protocols_than_pap_are_recognised_and_rejected_so_that_the_nas_stops() {
    let heard = Arc::new(Mutex::new(Vec::new()));
    let notes = Arc::clone(&heard);
    let (_harness, nas) = connected(move |login| {
        notes.lock().unwrap().push(discriminant(&login.credential));
        Decision::Reject(Reason::ChapUsed)
    })
    .await;
    let ada = || Request::access(b"ada");
    let chap = ada().attribute(rfc2865::CHAP_PASSWORD_TYPE, &[1; 17]);
    let eap = ada().attribute(rfc2869::EAP_MESSAGE_TYPE, &[2, 1, 0, 5, 1]);
    // MS-CHAP-Challenge and MS-CHAP2-Response of Microsoft's.
    let challenge = [&[0, 0, 1, 0x37, 11, 18][..], &[7; 16]].concat();
    let response = [&[0, 0, 1, 0x37, 25, 52][..], &[7; 50]].concat();
    let ms_chap = ada()
        .attribute(rfc2865::VENDOR_SPECIFIC_TYPE, &challenge)
        .attribute(rfc2865::VENDOR_SPECIFIC_TYPE, &response);
    let of_others = ada().attribute(rfc2865::VENDOR_SPECIFIC_TYPE, &[0, 0, 0, 9, 25, 3, 1]);
    for request in [
        chap,
        eap,
        ms_chap,
        of_others,
        ada(),
        Request::access(b"").password(b"x"),
    ] {
        assert_eq!(nas.ask(&request).await.code, ReplyCode::Reject);
    }
    let expected = [
        Credential::Refused(quorate_core::Failure::ChapUsed),
        Credential::Refused(quorate_core::Failure::EapUsed),
        Credential::Refused(quorate_core::Failure::MsChapUsed),
        Credential::Absent,
        Credential::Absent,
    ];
    assert_eq!(
        heard.lock().unwrap()[..],
        expected.each_ref().map(discriminant),
        "and a login without a name is none"
    );
}

#[tokio::test]
async fn a_flood_of_damaged_packets_leaves_the_server_serving() {
    let (harness, nas) = connected(|_| Decision::Reject(Reason::WrongPassword)).await;
    let valid = ada().encode(1, [1; 16], SECRET).unwrap();
    let mut sent = 0_u64;
    for octet in 0..valid.datagram().len() {
        for value in [0, 1, 0x7f, 0xff] {
            let mut damaged = valid.datagram().to_vec();
            if damaged[octet] != value {
                damaged[octet] = value;
                nas.send_raw(&damaged).await;
                nas.send_raw(&damaged[..octet]).await;
                sent += 2;
            }
        }
        // In step with the server, so that no receive buffer overflows.
        assert_eq!(nas.ask(&Request::status_server()).await.code, ReplyCode::Accept);
    }
    assert_eq!(harness.drops(""), sent, "every datagram was dropped and counted");
    assert_eq!(harness.asked(), 0);
    assert_eq!(nas.ask(&ada()).await.code, ReplyCode::Reject);
}
