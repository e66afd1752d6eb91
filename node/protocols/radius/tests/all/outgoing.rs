//! Our own requests, answered by another implementation.

use quorate_radius::{AttributeType, Code, Packet, ReceivedReply, ReplyTo, Request, SharedSecret};
use radius::core::{code::Code as TheirCode, packet::Packet as TheirPacket};

const SECRET: &[u8] = b"between us";

#[test]
fn a_reply_is_verified_only_if_it_is_unchanged_and_of_the_right_type() {
    let secret = SharedSecret::new(SECRET);
    for (code, right, wrong) in [
        (Code::AccessRequest, TheirCode::AccessAccept, TheirCode::DisconnectACK),
        (Code::StatusServer, TheirCode::AccessAccept, TheirCode::AccessChallenge),
        (
            Code::AccountingRequest,
            TheirCode::AccountingResponse,
            TheirCode::AccessAccept,
        ),
        (
            Code::DisconnectRequest,
            TheirCode::DisconnectNAK,
            TheirCode::AccessAccept,
        ),
    ] {
        let sent = Request::new(code)
            .attribute(AttributeType::USER_NAME, b"ada")
            .encode(9, [7; 16], &secret)
            .unwrap();
        assert!(TheirPacket::is_authentic_request(&sent, SECRET), "{code:?}");
        let reply = |code| {
            TheirPacket::decode(&sent, SECRET)
                .unwrap()
                .make_response_packet(code)
                .encode()
                .unwrap()
        };
        let verify =
            |reply: &[u8]| ReceivedReply::verify(&Packet::decode(reply).ok()?, &Packet::decode(&sent).ok()?, &secret);
        assert!(!verify(&reply(right)).unwrap().is_signed);
        assert!(verify(&reply(wrong)).is_none());
        for bit in 0..160 {
            let mut changed = reply(right);
            changed[bit / 8] ^= 1 << (bit % 8);
            assert!(verify(&changed).is_none());
        }
    }
}

#[test]
fn an_accounting_request_is_verified_and_answered() {
    let secret = SharedSecret::new(SECRET);
    let sent = Request::new(Code::AccountingRequest)
        .encode(9, [7; 16], &secret)
        .unwrap();
    let packet = Packet::decode(&sent).unwrap();
    assert!(packet.is_signed_accounting_request(&secret));
    assert!(!packet.is_signed_accounting_request(&SharedSecret::radsec()));
    let response = ReplyTo::of(&packet).accounting_response(&secret).unwrap();
    assert!(TheirPacket::is_authentic_response(&response, &sent, SECRET));
}
