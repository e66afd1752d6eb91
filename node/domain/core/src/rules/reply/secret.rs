//! Secret values in a reply. They stay sealed until the reply is about to be sent to a RADIUS client.

use std::fmt;

use zeroize::{Zeroize, Zeroizing};

use super::{LeftOut, Reply, SentAttribute};
use crate::{stored::configured::ReplyRuleId, values::ids::Sealed};

/// What is stored and shown in place of a secret value.
pub const MASK: &str = "********";

/// The value of an attribute that is still masked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct MaskedValue {
    /// Its position among the reply's attributes.
    pub place: usize,
    pub rule: ReplyRuleId,
    pub sealed: Sealed,
}

impl Reply {
    /// Replaces each mask with the tag and the secret value. An attribute whose value cannot be opened is left out.
    pub fn unmask(&mut self, open: impl Fn(ReplyRuleId, &Sealed) -> Option<Zeroizing<Vec<u8>>>) {
        // From the last, so that a removal does not move the others.
        while let Some(MaskedValue { place, rule, sealed }) = self.masked.pop() {
            let sent = &mut self.attributes[place];
            if let Some(secret) = open(rule, &sealed) {
                sent.value = [&[sent.tag.unwrap_or(0)], &secret[..]].concat().into();
                continue;
            }
            self.left_out.push(LeftOut {
                attribute: sent.definition.name().into(),
                rule: sent.rule.clone(),
                why: "cannot be decrypted".to_owned(),
            });
            self.attributes.remove(place);
        }
    }
}

impl fmt::Debug for SentAttribute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = if self.definition.is_sealed {
            MASK.as_bytes()
        } else {
            &self.value
        };
        write!(
            f,
            "{} = {} ({})",
            self.definition.name(),
            value.escape_ascii(),
            self.rule
        )
    }
}

impl Drop for SentAttribute {
    fn drop(&mut self) {
        if self.definition.is_sealed {
            self.value.zeroize();
        }
    }
}
