//! Negotiation and fragments. Whole conversations are tested against eapol_test, in `cluster-tests`.

use quorate_chap::Response;
use quorate_core::RadiusMethod::{EapGtc, EapMschapv2, Pap, PeapGtc, PeapMschapv2, TtlsPap};
use quorate_core::login::Credential;
use quorate_core::{Failure, RadiusMethod};

use crate::fragments::{Fragments, Received};
use crate::packet::{GTC, MSCHAPV2, NAK, PEAP, TTLS, encode};
use crate::{Conversation, Login, Settings, Step, Verdict};

/// The conversation after Alice's identity and these responses, and its last step.
fn after(methods: &[RadiusMethod], bodies: &[&[u8]]) -> (Conversation, Step) {
    let mut conversation = Conversation::new(Settings {
        methods: methods.into(),
        can_check_mschapv2: Box::new(|_| true),
        requires_cryptobinding: false,
        tls: None,
        challenge: [1; 16],
        nonce: [2; 32],
    });
    let mut step = conversation.receive(&encode(2, 255, b"\x01alice"), None);
    for (body, identifier) in bodies.iter().zip(0..) {
        step = conversation.receive(&encode(2, identifier, body), None);
    }
    (conversation, step)
}

/// The body of the last request, or the failure.
fn outcome(bodies: &[&[u8]]) -> Result<Vec<u8>, Failure> {
    match after(&[Pap, PeapMschapv2, PeapGtc, TtlsPap, EapGtc], bodies).1 {
        Step::Request(packet) => Ok(packet[4..].to_vec()),
        Step::Login(Login {
            credential: Credential::Refused(failure),
            ..
        }) => Err(failure),
        _ => panic!("neither a request nor a failure"),
    }
}

const FIRST_FRAGMENT: &[u8] = &[PEAP, 0xc0, 0, 0, 0, 3, 1];

#[test]
fn an_unanswered_offer_of_peap_is_told_from_other_offers() {
    let awaits = |bodies: &[&[u8]]| after(&[PeapMschapv2, TtlsPap], bodies).0.awaits_peap_hello();
    assert!(awaits(&[]));
    assert!(!awaits(&[&[NAK, TTLS]]));
}

#[test]
fn methods_are_offered_once_in_the_order_of_the_client() {
    assert_eq!(outcome(&[]), Ok(vec![PEAP, 0x20]));
    assert_eq!(outcome(&[&[NAK, GTC, TTLS]]), Ok(vec![TTLS, 0x20]));
    assert_eq!(outcome(&[&[NAK, TTLS], &[NAK, PEAP]]), Err(Failure::MethodNotAllowed));
    assert_eq!(outcome(&[&[NAK, MSCHAPV2]]), Err(Failure::MethodNotAllowed));
    assert_eq!(outcome(&[FIRST_FRAGMENT, &[NAK, GTC]]), Err(Failure::MethodNotAllowed));
}

#[test]
fn fragments_have_to_add_up_to_the_announced_length() {
    assert_eq!(outcome(&[FIRST_FRAGMENT, FIRST_FRAGMENT]), Ok(vec![PEAP, 0]));
    assert_eq!(outcome(&[&[PEAP, 0x40, 2]]), Err(Failure::EapFragment));
    for second in [
        &[PEAP, 0, 2][..],
        &[PEAP, 0, 2, 3, 4],
        &[PEAP, 0x40],
        &[PEAP, 0xc0, 0, 0, 0, 9, 2],
    ] {
        assert_eq!(outcome(&[FIRST_FRAGMENT, second]), Err(Failure::EapFragment));
    }
    let endless: &[u8] = &[PEAP, 0xc0, 0, 0, 9, 0, 1];
    assert_eq!(outcome(&[endless; 200]), Err(Failure::EapTooLarge));
}

#[test]
fn a_message_of_any_length_is_reassembled_from_its_fragments() {
    for length in 0..=255 {
        let (mut sender, mut receiver, message) =
            (Fragments::new(PEAP), Fragments::new(PEAP), Vec::from_iter(0..length));
        let mut body = sender.send(message.clone(), 60);
        loop {
            assert!(body.len() <= 56);
            match receiver.receive(&body[1..], 60).unwrap() {
                Received::Message(whole) => break assert_eq!(*whole, message),
                Received::Reply(acknowledgement) => match sender.receive(&acknowledgement[1..], 60).unwrap() {
                    Received::Reply(next) => body = next,
                    Received::Message(_) => panic!("the sender has finished too early"),
                },
            }
        }
    }
}

#[test]
fn mschapv2_is_checked_for_the_identity_and_cannot_be_acknowledged_into_a_success() {
    let response = [&[MSCHAPV2, 2, 0, 0, 61, 49][..], &[0; 49], b"mallory"].concat();
    let (mut conversation, Step::Login(login)) = after(&[EapMschapv2], &[&response]) else {
        panic!("no login");
    };
    let Credential::Response(response) = login.credential else {
        panic!("no response")
    };
    assert!(matches!(*response, Response::MsChapV2(response) if *response.user_name == b"alice"));
    assert!(matches!(
        conversation.decide(Verdict::Reject(quorate_chap::MsChapError::AuthenticationFailed)),
        Step::Request(_)
    ));
    assert!(matches!(
        conversation.receive(&encode(2, 1, &[MSCHAPV2, 3]), None),
        Step::Failure
    ));
}

#[test]
fn an_accept_counts_only_for_a_login_with_credentials() {
    for bodies in [&[][..], &[&[NAK, 0][..]]] {
        assert!(matches!(
            after(&[EapGtc], bodies).0.decide(Verdict::Accept(None)),
            Step::Failure
        ));
    }
}
