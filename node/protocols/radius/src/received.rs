//! Replies to our own requests: verified, and with their hidden values revealed.

use zeroize::Zeroizing;

use crate::hidden::Hiding;
use crate::{Attribute, AttributeType, Code, MessageAuthenticator, Packet, SharedSecret, attribute, microsoft};

/// A reply from someone who knows the shared secret.
#[derive(Clone)]
#[non_exhaustive]
pub struct ReceivedReply {
    pub code: Code,
    /// Whether it has a Message-Authenticator. Without one, it can be forged in transit (CVE-2024-3596).
    pub is_signed: bool,
    /// In order. Hidden values with inconsistent lengths, and vendors' attributes in formats of their own, are omitted.
    pub attributes: Vec<ReceivedAttribute>,
}

/// An attribute in the form that [`crate::Reply::try_add`] takes.
#[derive(Clone)]
pub struct ReceivedAttribute {
    /// 0 for a standard attribute.
    pub vendor: u32,
    pub kind: u8,
    pub value: Zeroizing<Vec<u8>>,
}

impl ReceivedReply {
    /// Returns `None` unless `reply` answers `request` and its authenticators match the secret.
    pub fn verify(reply: &Packet<'_>, request: &Packet<'_>, secret: &SharedSecret) -> Option<Self> {
        let (code, authenticator) = (reply.code(), request.authenticator());
        let is_answer = code.answers(request.code()) && reply.identifier() == request.identifier();
        let signature = match request.code().is_accounting() {
            true => MessageAuthenticator::Absent,
            false => reply.message_authenticator_for(secret, &authenticator),
        };
        if !is_answer || !reply.has_digest(secret, &authenticator) || signature == MessageAuthenticator::Wrong {
            return None;
        }
        let reveal = |vendor, Attribute { kind, value }: Attribute<'_>| {
            let value = match Hiding::of(vendor, kind.0) {
                Some(hiding) => hiding.reveal(value, secret, &authenticator)?,
                None => Zeroizing::new(value.to_vec()),
            };
            Some(ReceivedAttribute {
                vendor,
                kind: kind.0,
                value,
            })
        };
        let mut attributes = Vec::new();
        for outer in reply.attributes() {
            if outer.kind != AttributeType::VENDOR_SPECIFIC {
                attributes.extend(reveal(0, outer));
            } else if let Some((vendor, inner)) = attribute::split_vendor(outer.value) {
                attributes.extend(inner.filter_map(|attribute| reveal(vendor, attribute)));
            }
        }
        Some(Self {
            code,
            is_signed: signature == MessageAuthenticator::Valid,
            attributes,
        })
    }

    /// A reply that another node of the cluster has received and [verified](Self::verify).
    pub fn verified_by_peer(code: Code, is_signed: bool, attributes: Vec<ReceivedAttribute>) -> Self {
        Self {
            code,
            is_signed,
            attributes,
        }
    }

    /// The values of all standard attributes of one type, in order.
    pub fn all(&self, kind: AttributeType) -> impl Iterator<Item = &[u8]> {
        self.values(0, kind.0)
    }

    /// The value of the first standard attribute of one type.
    pub fn first(&self, kind: AttributeType) -> Option<&[u8]> {
        self.all(kind).next()
    }

    pub(crate) fn values(&self, vendor: u32, kind: u8) -> impl Iterator<Item = &[u8]> {
        let found = self
            .attributes
            .iter()
            .filter(move |it| (it.vendor, it.kind) == (vendor, kind));
        found.map(|attribute| attribute.value.as_slice())
    }
}

impl ReceivedAttribute {
    /// Whether the attribute is part of the authentication itself: a message, a prompt or a key. Such attributes grant
    /// no permissions on the device.
    pub fn is_for_authentication(&self) -> bool {
        match self.vendor {
            0 => matches!(
                AttributeType(self.kind),
                AttributeType::REPLY_MESSAGE
                    | AttributeType::PROMPT
                    | AttributeType::EAP_MESSAGE
                    | AttributeType::CHARGEABLE_USER_IDENTITY
                    | AttributeType::EAP_KEY_NAME
            ),
            microsoft::VENDOR => microsoft::IN_REPLIES.contains(&self.kind),
            _ => false,
        }
    }
}
