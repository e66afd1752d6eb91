//! Requests that are answered: over real sockets, with the client side of `quorate-radius` as the NAS.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use crate::house::{ACCEPT, Harness, Nas, SECRET, StubHandle, accept_if, ada, challenge, client, connected, vpn};
use prometheus::Registry;
use quorate_app::Decision;
use quorate_core::Reason;
use quorate_nas::{ReplyCode, Request};
use quorate_net::{BindError, Config, Metrics, RadiusServer};
use quorate_radius::{Legibility, Packet, SharedSecret};

#[tokio::test]
async fn a_login_in_two_steps_is_carried_through() {
    let (harness, nas) = connected(|login| match login.state.as_deref() {
        None if login.credential.typed() == b"correct horse" => challenge(&[7; 200], "Code?"),
        Some(state) if state == [7; 200] && login.credential.typed() == b"123456" => ACCEPT,
        _ => Decision::Reject(Reason::WrongPassword),
    })
    .await;
    let challenge = nas.ask(&ada()).await;
    assert_eq!(challenge.code, ReplyCode::Challenge);
    assert_eq!(challenge.messages, ["Code?"]);
    let code = Request::access(b"ada")
        .password(b"123456")
        .state(&challenge.state.unwrap());
    assert_eq!(nas.ask(&code).await.code, ReplyCode::Accept);
    let reject = nas.ask(&Request::access(b"ada").password(b"wrong")).await;
    assert_eq!(
        (reject.code, &reject.messages[..]),
        (ReplyCode::Reject, &["Login failed.".into()][..])
    );
    for result in ["accept", "challenge", "reject"] {
        assert_eq!(harness.metric("quorate_logins_total", result), 1, "{result}");
    }
    assert_eq!(harness.metric("quorate_login_rejects_total", "wrong_password"), 1);
    assert_eq!(harness.metric("quorate_logins_total", "vpn"), 3, "by client");
}

#[tokio::test]
async fn a_copy_gets_the_same_octets_without_a_second_judgement() {
    let (harness, nas) = connected(|_| Decision::Reject(Reason::WrongCode)).await;
    let hold = harness.stub.gate.acquire().await.unwrap();
    let sent = nas.send(&ada()).await;
    nas.send_raw(sent.datagram()).await;
    harness.until_dropped("duplicate", 1).await;
    drop(hold);
    let first = nas.receive().await;
    let mut padded = sent.datagram().to_vec();
    padded.push(0);
    for copy in [sent.datagram(), &padded[..]] {
        nas.send_raw(copy).await;
        assert_eq!(nas.receive().await, first);
    }
    assert_eq!(harness.asked(), 1);
    assert_eq!(harness.metric("quorate_radius_replies_repeated_total", ""), 2);
    let elsewhere = Nas::new(harness.address()).await;
    elsewhere.send_raw(sent.datagram()).await;
    assert_eq!(
        elsewhere.receive().await,
        first,
        "the same reply, whichever socket asks"
    );
    assert_eq!(harness.asked(), 2, "a copy from another port is a new request");
}

/// After a disable, a cached accept is void, and only the log knows.
#[tokio::test]
async fn an_accept_is_never_repeated_from_memory() {
    let disabled = Arc::new(AtomicBool::new(false));
    let seen = Arc::clone(&disabled);
    let (harness, nas) = connected(move |_| match seen.load(Ordering::SeqCst) {
        false => ACCEPT,
        true => Decision::Reject(Reason::Voided),
    })
    .await;
    let sent = nas.send(&ada()).await;
    let first = nas.receive().await;
    nas.send_raw(sent.datagram()).await;
    assert_eq!(
        nas.receive().await,
        first,
        "processed again, with the same octets as result"
    );
    assert_eq!(harness.asked(), 2);
    disabled.store(true, Ordering::SeqCst);
    nas.send_raw(sent.datagram()).await;
    let answer = sent.verify(&nas.receive().await, SECRET).unwrap();
    assert_eq!(answer.code, ReplyCode::Reject);
}

#[tokio::test]
async fn message_authenticator_decides_between_secrets_and_clients_of_one_address() {
    let mut narrow = client("narrow", "127.0.0.1");
    narrow.settings.nas_identifier = Some("vpn-1".into());
    let clients = vec![
        (client("everybody", "0.0.0.0/0"), vec![&b"for everybody"[..]]),
        (
            client("rotating", "127.0.0.0/8"),
            vec![&b"old secret"[..], b"new secret"],
        ),
        (client("neighbour", "127.0.0.0/8"), vec![&b"neighbour"[..]]),
        (narrow, vec![&b"new secret"[..]]),
    ];
    let heard = Arc::new(Mutex::new(Vec::new()));
    let notes = Arc::clone(&heard);
    let harness = Harness::open(clients, move |login| {
        notes.lock().unwrap().push(login.client.name.to_string());
        ACCEPT
    })
    .await;
    for secret in [&b"old secret"[..], b"new secret", b"neighbour", b"for everybody"] {
        // `ask` verifies that the reply was signed with the secret of the request.
        let nas = Nas::with_secret(harness.address(), secret).await;
        assert_eq!(nas.ask(&ada()).await.code, ReplyCode::Accept);
    }
    let nas = Nas::with_secret(harness.address(), b"new secret").await;
    assert_eq!(nas.ask(&ada().nas_identifier("vpn-1")).await.code, ReplyCode::Accept);
    let heard = heard.lock().unwrap();
    assert_eq!(heard[..], ["rotating", "rotating", "neighbour", "everybody", "narrow"]);
}

#[tokio::test]
async fn an_unsigned_request_goes_to_the_most_specific_client_if_that_allows_it() {
    let mut lax = client("lax", "127.0.0.1");
    lax.settings.require_message_authenticator = false;
    let clients = vec![
        (client("strict", "127.0.0.0/8"), vec![&b"other"[..]]),
        (lax, vec![SECRET]),
    ];
    let harness = Harness::open(clients, |login| {
        accept_if(&*login.client.name == "lax" && login.credential.typed() == b"correct horse")
    })
    .await;
    let nas = Nas::new(harness.address()).await;
    assert_eq!(nas.ask(&ada().unsigned()).await.code, ReplyCode::Accept);
    let wrong = Nas::with_secret(harness.address(), b"wrong").await;
    wrong.send(&ada()).await;
    harness.until_dropped("wrong_message_authenticator", 1).await;
}

#[tokio::test]
async fn both_secrets_of_a_rotation_work_without_a_signature() {
    let mut rotating = client("rotating", "127.0.0.1");
    rotating.settings.require_message_authenticator = false;
    let clients = vec![(rotating, vec![&b"old secret"[..], b"new secret"])];
    let passwords = [
        &b"correct horse"[..],
        b"",
        "zu dichte T\u{fc}r".as_bytes(),
        b"zu dichte T\xfcr, 492039",
    ];
    let harness = Harness::open(clients, move |login| {
        accept_if(passwords.contains(&login.credential.typed()))
    })
    .await;
    let mut asked = 0;
    for secret in [&b"old secret"[..], b"new secret"] {
        let nas = Nas::with_secret(harness.address(), secret).await;
        for password in passwords {
            let request = Request::access(b"ada").password(password).unsigned();
            assert_eq!(nas.ask(&request).await.code, ReplyCode::Accept, "{password:?}");
            asked += 1;
        }
    }
    assert_eq!(harness.asked(), asked, "readable passwords are judged once");
}

/// Under both secrets it reads like text in an old encoding, so only the verdict can tell.
#[tokio::test]
async fn a_password_that_may_be_read_in_two_ways_is_judged_in_both() {
    let mut rotating = client("rotating", "127.0.0.1");
    rotating.settings.require_message_authenticator = false;
    let clients = vec![(rotating, vec![&b"old secret"[..], b"new secret"])];
    let password = b"T\xfcr";
    let harness = Harness::open(clients, move |login| accept_if(login.credential.typed() == password)).await;
    let nas = Nas::with_secret(harness.address(), b"new secret").await;
    let old = SharedSecret::new(b"old secret");
    let is_ambiguous = |datagram: &[u8]| {
        let packet = Packet::decode(datagram).unwrap();
        packet.legibility(&old) == Some(Legibility::EightBit)
    };
    // One authenticator in ten makes it so.
    let request = Request::access(b"ada").password(password).unsigned();
    let mut sent = (0..=255).map(|number| request.encode(number, [number; 16], b"new secret").unwrap());
    let sent = sent.find(|sent| is_ambiguous(sent.datagram())).unwrap();
    nas.send_raw(sent.datagram()).await;
    let answer = sent.verify_leniently(&nas.receive().await, b"new secret").unwrap();
    assert_eq!((answer.code, harness.asked()), (ReplyCode::Accept, 2));
}

#[tokio::test]
async fn one_dual_stack_socket_serves_both_and_answers_from_the_address_that_was_asked() {
    let clients = vec![
        (client("v4", "127.0.0.0/8"), vec![SECRET]),
        (client("v6", "::1"), vec![SECRET]),
    ];
    let config = Config::listening_on(vec!["[::]:0".parse().unwrap()]);
    let harness = Harness::open_with(config, clients, |login| {
        let plain = login.source.to_canonical() == login.source;
        let right = (login.source == IpAddr::V4(Ipv4Addr::LOCALHOST)) == (&*login.client.name == "v4");
        accept_if(plain && right)
    })
    .await;
    let port = harness.address().port();
    // The sockets are connected, so a reply from another address would never arrive.
    for asked in ["127.0.0.1", "127.0.0.77", "::1"] {
        let nas = Nas::new((asked.parse::<IpAddr>().unwrap(), port).into()).await;
        assert_eq!(nas.ask(&ada()).await.code, ReplyCode::Accept, "{asked}");
    }
}

#[tokio::test]
async fn several_sockets_share_the_port_and_every_source_is_answered() {
    let config = Config {
        sockets: 4,
        ..Config::listening_on(vec!["127.0.0.1:0".parse().unwrap(), "127.0.0.2:0".parse().unwrap()])
    };
    let harness = Harness::open_with(config, vpn(), |_| ACCEPT).await;
    let addresses = harness.server.addresses().to_vec();
    assert_eq!(addresses.len(), 2);
    for number in 0..64 {
        let nas = Nas::new(addresses[number % 2]).await;
        assert_eq!(nas.ask(&ada()).await.code, ReplyCode::Accept);
    }
    assert_eq!(harness.asked(), 64);
    assert!(harness.metric("quorate_radius_receive_buffer_bytes", "") > 0);
}

#[tokio::test]
async fn a_port_in_use_is_refused_in_a_sentence_even_by_our_own_kind() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let address = harness.address();
    let metrics = Metrics::register(&Registry::new()).unwrap();
    let second = RadiusServer::start(Config::listening_on(vec![address]), StubHandle::of(&harness), metrics);
    let problem = second.await.err().expect("the second server must not start");
    assert!(matches!(problem, BindError::InUse { .. }), "{problem:?}");
    assert!(
        problem.to_string().contains("the port is used by another process"),
        "{problem}"
    );
    let nas = Nas::new(address).await;
    assert_eq!(
        nas.ask(&ada()).await.code,
        ReplyCode::Accept,
        "the first server keeps serving"
    );
}

#[tokio::test]
async fn an_address_of_another_machine_is_refused_in_a_sentence() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let metrics = Metrics::register(&Registry::new()).unwrap();
    let elsewhere = Config::listening_on(vec!["192.0.2.1:0".parse().unwrap()]);
    let problem = RadiusServer::start(elsewhere, StubHandle::of(&harness), metrics)
        .await
        .err()
        .unwrap();
    assert!(matches!(problem, BindError::NoSuchAddress { .. }), "{problem:?}");
}

#[tokio::test]
async fn stopping_waits_for_the_login_in_hand_and_frees_the_port() {
    let harness = Harness::open(vpn(), |_| ACCEPT).await;
    let address = harness.address();
    let nas = Nas::new(address).await;
    let stub = Arc::clone(&harness.stub);
    let hold = stub.gate.acquire().await.unwrap();
    let sent = nas.send(&ada()).await;
    harness.until(|harness| harness.asked() == 1).await;
    let stopping = tokio::spawn(harness.server.stop());
    drop(hold);
    let reply = nas.receive().await;
    assert!(sent.verify(&reply, SECRET).is_ok());
    stopping.await.unwrap();
    assert!(
        std::net::UdpSocket::bind(address).is_ok(),
        "the port must be free again"
    );
}

#[tokio::test]
async fn a_panic_costs_only_its_own_request_the_answer() {
    let (harness, nas) = connected(|login| {
        assert_eq!(login.credential.typed(), b"correct horse", "a planted bug");
        ACCEPT
    })
    .await;
    // One in the socket's loop, and one in a login's task.
    harness.stub.panics.store(true, Ordering::SeqCst);
    nas.send(&ada()).await;
    nas.send(&Request::access(b"ada").password(b"other")).await;
    assert_eq!(nas.ask(&ada()).await.code, ReplyCode::Accept);
    assert_eq!(harness.asked(), 2);
}

#[tokio::test]
async fn every_reply_begins_with_message_authenticator() {
    let (_harness, nas) = connected(|_| Decision::Reject(Reason::Locked)).await;
    for request in [ada(), Request::status_server(), Request::access(b"ada")] {
        nas.send(&request).await;
        let datagram = nas.receive().await;
        let first = Packet::decode(&datagram).unwrap().attributes().next().unwrap();
        assert_eq!(first.kind, quorate_radius::AttributeType::MESSAGE_AUTHENTICATOR);
    }
}

#[tokio::test]
async fn a_status_server_needs_no_nas_identifier() {
    let mut named = client("vpn", "127.0.0.0/8");
    named.settings.nas_identifier = Some("gate-1".into());
    let harness = Harness::open(vec![(named, vec![SECRET])], |_| ACCEPT).await;
    let nas = Nas::new(harness.address()).await;
    assert_eq!(nas.ask(&Request::status_server()).await.code, ReplyCode::Accept);
    nas.send(&ada()).await;
    harness.until_dropped("unknown_client", 1).await;
}
