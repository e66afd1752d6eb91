//! Replies from upstream RADIUS servers, and their way through the proxy.
//!
//! The input is the attributes of an Access-Accept. Whatever is read from them must be the same after it has been sent
//! on under another secret.

use md5::{Digest, Md5};
use quorate_radius::{
    AttributeType, Code, Packet, ReceivedAttribute, ReceivedReply, Reply, ReplyTo, Request, SharedSecret,
};

const SECRET: &[u8] = b"shared with the upstream";

/// MS-MPPE-Encryption-Policy and MS-MPPE-Encryption-Types, of which a reply keeps only the last (RFC 2548 §4).
const LINK_ENCRYPTION: [(u32, u8); 2] = [(311, 7), (311, 8)];

pub fn run(attributes: &[u8]) -> bool {
    let request = request();
    let request = Packet::decode(&request).expect("a request");
    let length = u16::try_from(20 + attributes.len()).unwrap_or(u16::MAX).to_be_bytes();
    let mut reply = [
        &[2, request.identifier()][..],
        &length,
        &request.authenticator(),
        attributes,
    ]
    .concat();
    let digest = Md5::new_with_prefix(&reply).chain_update(SECRET).finalize();
    reply[4..20].copy_from_slice(&digest);
    let Ok(reply) = Packet::decode(&reply) else {
        return false;
    };
    let Some(received) = ReceivedReply::verify(&reply, &request, &SharedSecret::new(SECRET)) else {
        assert!(reply.first(AttributeType::MESSAGE_AUTHENTICATOR).is_some());
        return false;
    };
    assert!(!received.is_signed);
    let _ = received.mschap_success();
    pass_on(&received, &request);
    !received.attributes.is_empty()
}

fn pass_on(received: &ReceivedReply, request: &Packet<'_>) {
    let (to, secret, mut reply) = (ReplyTo::of(request), SharedSecret::radsec(), Reply::accept());
    let parts = |it: &ReceivedAttribute| (it.vendor, it.kind, it.value.to_vec());
    let mut added: Vec<(u32, u8, Vec<u8>)> = Vec::new();
    for (vendor, kind, value) in received.attributes.iter().take(100).map(parts) {
        if reply.try_add(&to, &secret, vendor, kind, &value).is_ok() {
            if LINK_ENCRYPTION.contains(&(vendor, kind)) {
                added.retain(|earlier| (earlier.0, earlier.1) != (vendor, kind));
            }
            added.push((vendor, kind, value));
        }
    }
    let reply = reply.encode_signed(&to, &secret).expect("what was added fits");
    let again = ReceivedReply::verify(&Packet::decode(&reply).expect("a reply"), request, &secret).expect("signed");
    assert_eq!(Vec::from_iter(again.attributes[1..].iter().map(parts)), added);
}

fn request() -> Vec<u8> {
    Request::new(Code::AccessRequest)
        .encode(1, [7; 16], &SharedSecret::new(SECRET))
        .expect("it fits")
}

pub fn seeds() -> Vec<Vec<u8>> {
    let (to, secret) = (
        ReplyTo::of(&Packet::decode(&request()).expect("a request")),
        SharedSecret::new(SECRET),
    );
    let mut reply = Reply::accept()
        .eap(&[3, 1, 0, 4])
        .session_keys(&to, &secret, &[1; 16], &[2; 16]);
    let success = format!("\x01S={}", "A".repeat(40));
    for (vendor, kind, value) in [(0, 69, "\x01tunnel password"), (311, 26, &success), (311, 12, "keys")] {
        reply
            .try_add(&to, &secret, vendor, kind, value.as_bytes())
            .expect("it fits");
    }
    // Without the header and the Message-Authenticator.
    let usual = reply.encode_signed(&to, &secret).expect("it fits").split_off(38);
    let repeated_policy = [26, 12, 0, 0, 1, 55, 7, 6, 0, 0, 0, 1].repeat(2);
    vec![usual, repeated_policy]
}
