//! RADIUS requests, and the replies that echo parts of them.
//!
//! The input is a datagram. It is parsed as it is, and then again as a client would have sent it: with the correct
//! Length, a hidden password and a valid Message-Authenticator.

use data_encoding::HEXLOWER;
use hmac::{Hmac, KeyInit, Mac};
use md5::{Digest, Md5};
use quorate_radius::limits::{ATTRIBUTES_MAX, PACKET_MAX_BYTES, PACKET_MIN_BYTES, PASSWORD_MAX_BYTES};
use quorate_radius::{
    AccessRequest, AttributeType, MessageAuthenticator, Packet, Protocol, Reply, ReplyTo, SharedSecret,
};

const SECRET: &[u8] = b"a secret that no seed was signed with";

pub fn run(datagram: &[u8]) -> bool {
    let secret = SharedSecret::new(SECRET);
    if let Ok(packet) = Packet::decode(datagram) {
        assert!(datagram.starts_with(packet.bytes()));
        assert_ne!(packet.message_authenticator(&secret), MessageAuthenticator::Valid);
    }

    let datagram = with_correct_length(datagram);
    let Ok(plain) = Packet::decode(&datagram) else {
        return false;
    };
    let sent = as_sent(&plain);
    let packet = Packet::decode(&sent).expect("signing changes no length");
    assert!(packet.attributes().count() <= ATTRIBUTES_MAX);
    let expected = match plain.first(AttributeType::MESSAGE_AUTHENTICATOR) {
        Some(_) => MessageAuthenticator::Valid,
        None => MessageAuthenticator::Absent,
    };
    assert_eq!(packet.message_authenticator(&secret), expected);
    assert!(!packet.is_signed_status_server(&secret) || expected == MessageAuthenticator::Valid);

    let is_legible = packet.legibility(&secret).is_some();
    if let Ok(request) = AccessRequest::parse(&packet, &secret) {
        assert_eq!(is_legible, request.protocol == Protocol::Pap);
        check_request(&request, &plain);
    }
    check_reply(&packet, &secret);
    true
}

fn check_request(request: &AccessRequest, plain: &Packet<'_>) {
    let names: Vec<_> = plain.all(AttributeType::USER_NAME).collect();
    let name = names.concat();
    assert!(names.len() <= 1 && matches!(name.strip_prefix(&request.user_name[..]), Some([] | [0])));
    assert!(!request.user_name.is_empty() || request.protocol == Protocol::Eap);

    let padded = plain.first(AttributeType::USER_PASSWORD).unwrap_or_default();
    let padding = padded
        .strip_prefix(&request.password[..])
        .expect("the password that was sent");
    assert!(padding.first().is_none_or(|terminator| *terminator == 0));
    assert!(request.password.len() <= PASSWORD_MAX_BYTES && request.password.last() != Some(&0));
}

/// Compares a reply with one that is built here, by RFC 2865 §3 and RFC 3579 §3.2.
fn check_reply(request: &Packet<'_>, secret: &SharedSecret) {
    let mut expected = [&[3, request.identifier(), 0, 0][..], &request.authenticator()].concat();
    push(&mut expected, AttributeType::MESSAGE_AUTHENTICATOR, &[0; 16]);
    for state in request.all(AttributeType::PROXY_STATE) {
        push(&mut expected, AttributeType::PROXY_STATE, state);
    }
    let Ok(reply) = Reply::reject().encode_signed(&ReplyTo::of(request), secret) else {
        return assert!(expected.len() > PACKET_MAX_BYTES);
    };
    let mut expected = with_correct_length(&expected);
    sign(&mut expected, PACKET_MIN_BYTES + 2);
    let authenticator = Md5::new().chain_update(&expected).chain_update(SECRET).finalize();
    expected[4..PACKET_MIN_BYTES].copy_from_slice(&authenticator);
    assert_eq!(reply, expected);
    assert!(reply.len() <= PACKET_MAX_BYTES);
}

fn with_correct_length(datagram: &[u8]) -> Vec<u8> {
    let mut datagram = datagram.to_vec();
    let length = u16::try_from(datagram.len()).unwrap_or(u16::MAX);
    if let Some(field) = datagram.get_mut(2..4) {
        field.copy_from_slice(&length.to_be_bytes());
    }
    datagram
}

/// Encodes the packet again, with its password hidden and its Message-Authenticator computed.
fn as_sent(plain: &Packet<'_>) -> Vec<u8> {
    let mut sent = plain.bytes()[..PACKET_MIN_BYTES].to_vec();
    let mut signature_at = None;
    for attribute in plain.attributes() {
        let mut value = attribute.value.to_vec();
        match attribute.kind {
            AttributeType::USER_PASSWORD => hide(&mut value, &plain.authenticator()),
            AttributeType::MESSAGE_AUTHENTICATOR => signature_at = Some(sent.len() + 2),
            _ => {}
        }
        push(&mut sent, attribute.kind, &value);
    }
    assert_eq!(sent.len(), plain.bytes().len(), "the attributes fill the packet");
    if let Some(at) = signature_at {
        sign(&mut sent, at);
    }
    sent
}

/// RFC 2865 §5.2.
fn hide(password: &mut [u8], authenticator: &[u8]) {
    let mut previous = authenticator;
    for block in password.chunks_mut(16) {
        let mask = Md5::new().chain_update(SECRET).chain_update(previous).finalize();
        block.iter_mut().zip(mask).for_each(|(octet, mask)| *octet ^= mask);
        previous = block;
    }
}

fn sign(packet: &mut [u8], at: usize) {
    packet[at..at + 16].fill(0);
    let mac = Hmac::<Md5>::new_from_slice(SECRET).expect("HMAC takes any key");
    let signature = mac.chain_update(&*packet).finalize().into_bytes();
    packet[at..at + 16].copy_from_slice(&signature);
}

fn push(packet: &mut Vec<u8>, kind: AttributeType, value: &[u8]) {
    packet.extend([kind.0, u8::try_from(value.len() + 2).expect("at most 253 octets")]);
    packet.extend(value);
}

/// The packets in the RADIUS dialogues, where each is a block of indented hexadecimal lines.
pub fn seeds() -> Vec<Vec<u8>> {
    let mut packets = Vec::new();
    for (_, dialogue) in crate::fixtures("node/protocols/radius/tests/dialogues") {
        let lines = dialogue.split(|byte| *byte == b'\n');
        let lines: Vec<_> = lines
            .map(|line| HEXLOWER.decode(line.strip_prefix(b"  ")?).ok())
            .collect();
        for block in lines.split(Option::is_none) {
            packets.push(block.iter().flatten().flatten().copied().collect::<Vec<u8>>());
        }
    }
    packets.retain(|packet| Packet::decode(packet).is_ok());
    packets
}
