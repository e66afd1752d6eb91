//! The header with which a node proves to a push service that it may use a subscription (RFC 8292).

use std::collections::HashMap;
use std::net::IpAddr;

use data_encoding::BASE64URL_NOPAD;
use parking_lot::Mutex;
use quorate_app::Subscription;
use quorate_outbound::ServerUrl;
use quorate_signing::jws::Unsigned;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use serde_json::json;

/// How long a token is valid, in seconds: half of what RFC 8292 allows, so that either clock may be off.
const VALID_S: u64 = 12 * 3600;

/// How long a token is reused, in ms. Apple asks senders not to renew it more than once an hour.
const REUSED_MS: u64 = 3_600_000;

/// Tokens that are kept, about 10 MB. Further phones get a new one with each message.
const KEPT: usize = 16_384;

/// The last labels of names that do not exist on the internet: reserved ones, and those common in company networks.
const INTERNAL: [&str; 13] = [
    "arpa",
    "corp",
    "example",
    "home",
    "internal",
    "intranet",
    "invalid",
    "lan",
    "local",
    "localdomain",
    "localhost",
    "private",
    "test",
];

/// For operators with no public name. The domain is reserved, so it belongs to no one.
const NO_CONTACT: &str = "mailto:no-contact@example.org";

/// The key that signed a token, its audience and its contact.
type Claims = ([u8; 65], String, String);

/// The headers that this node has made recently, and when.
#[derive(Default)]
pub struct Tokens(Mutex<HashMap<Claims, (u64, String)>>);

impl Tokens {
    /// The value of `Authorization` (section 3). `None` if the subscription's key cannot sign.
    pub fn header(&self, subscription: &Subscription, origin: &str, contact: &str, now_ms: u64) -> Option<String> {
        let is_recent = |made_ms: u64| (made_ms..made_ms + REUSED_MS).contains(&now_ms);
        let claims = (subscription.public_key, origin.to_owned(), contact.to_owned());
        let mut kept = self.0.lock();
        if let Some((_, header)) = kept.get(&claims).filter(|(made_ms, _)| is_recent(*made_ms)) {
            return Some(header.clone());
        }
        let header = sign(subscription, origin, contact, now_ms)?;
        if kept.len() >= KEPT {
            kept.retain(|_, (made_ms, _)| is_recent(*made_ms));
        }
        if kept.len() < KEPT {
            kept.insert(claims, (now_ms, header.clone()));
        }
        Some(header)
    }
}

fn sign(subscription: &Subscription, origin: &str, contact: &str, now_ms: u64) -> Option<String> {
    let claims = json!({"aud": origin, "exp": now_ms / 1000 + VALID_S, "sub": contact});
    let token = Unsigned::new(&json!({"typ": "JWT", "alg": "ES256"}).to_string(), &claims.to_string());
    let signature = key_pair(subscription)?
        .sign(&SystemRandom::new(), token.signing_input())
        .ok()?;
    let token = token.with_signature(signature.as_ref());
    let key = BASE64URL_NOPAD.encode(&subscription.public_key);
    Some(format!("vapid t={token}, k={key}"))
}

pub fn key_pair(subscription: &Subscription) -> Option<EcdsaKeyPair> {
    let (private, public) = (&*subscription.private_key, &subscription.public_key);
    let random = SystemRandom::new();
    EcdsaKeyPair::from_private_key_and_public_key(&ECDSA_P256_SHA256_FIXED_SIGNING, private, public, &random).ok()
}

/// The claim `sub`. Apple refuses a token that lacks it, or in which it has an internal name.
pub fn contact(email: Option<&str>, portals: &[String]) -> String {
    let email = email.filter(|address| address.rsplit('@').next().is_some_and(is_public));
    let portal = portals
        .iter()
        .find(|url| ServerUrl::parse(url).is_some_and(|url| is_public(&url.host)));
    let contact = email.map(|address| format!("mailto:{address}")).or(portal.cloned());
    contact.unwrap_or_else(|| NO_CONTACT.to_owned())
}

fn is_public(host: &str) -> bool {
    let is_internal = |label: &str| INTERNAL.iter().any(|internal| internal.eq_ignore_ascii_case(label));
    host.parse::<IpAddr>().is_err() && host.rsplit_once('.').is_some_and(|(_, last)| !is_internal(last))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_contact_is_the_first_with_a_public_name() {
        let portals = [
            "https://mfa.corp.local",
            "https://mfa:8443",
            "https://192.0.2.1",
            "https://[2001:db8::1]",
            "https://login.example.com:8443",
        ]
        .map(String::from);
        assert_eq!(contact(Some("it@example.net"), &portals), "mailto:it@example.net");
        assert_eq!(contact(Some("it@corp.LOCAL"), &portals), portals[4]);
        assert_eq!(contact(None, &portals[..4]), NO_CONTACT);
        assert_eq!(contact(None, &[]), NO_CONTACT);
    }

    /// The key pair is the sender's in RFC 8291, appendix A.
    #[test]
    fn a_token_is_reused_for_an_hour_at_the_same_service() {
        let bytes = |text: &str| BASE64URL_NOPAD.decode(text.as_bytes()).unwrap();
        let private = bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw");
        let public = bytes("BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8");
        let subscription = Subscription {
            endpoint: String::new(),
            private_key: zeroize::Zeroizing::new(private.try_into().unwrap()),
            public_key: public.try_into().unwrap(),
        };
        let tokens = Tokens::default();
        let header = |origin: &str, now_ms| tokens.header(&subscription, origin, NO_CONTACT, now_ms).unwrap();
        let first = header("https://a.test", 0);
        assert_ne!(header("https://b.test", 0), first);
        assert_eq!(header("https://a.test", REUSED_MS - 1), first);
        assert_ne!(header("https://a.test", REUSED_MS), first);
    }
}
