//! What is known about a passkey's authenticator, and what an application can require of it (ADR 76).

use std::{fmt, str::FromStr};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::{
        records::{Token, TokenKind},
        state::State,
        violation::Violations,
    },
    values::{
        ids::Fingerprint,
        outcome::{Field, Reason},
    },
};

/// The passkeys that an application accepts. It says nothing about other factors.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct PasskeyPolicy {
    /// Whether passkeys that can be synced between devices are rejected.
    #[n(0)]
    pub device_bound: bool,
    /// The only models that are accepted, sorted; none if the model does not matter.
    #[n(1)]
    pub models: Option<Box<[Aaguid]>>,
}

impl PasskeyPolicy {
    /// Checks a token against the policy, with the attestation sources as they are now. Only passkeys can fail.
    ///
    /// # Errors
    /// Why the passkey is not accepted.
    pub fn check_token(&self, state: &State, token: &Token) -> Result<(), Reason> {
        match token.kind {
            TokenKind::Passkey => self.check_facts(state, token.passkey.as_deref()),
            _ => Ok(()),
        }
    }

    /// The same for what is known about a passkey. What is unknown meets no requirement.
    ///
    /// # Errors
    /// Why the passkey is not accepted.
    pub fn check_facts(&self, state: &State, facts: Option<&PasskeyFacts>) -> Result<(), Reason> {
        if self.device_bound && facts.is_none_or(|it| it.is_synced) {
            return Err(Reason::PasskeySynced);
        }
        let Some(allowed) = &self.models else { return Ok(()) };
        let model = facts.and_then(|it| state.proven_model(it));
        match model.ok_or(Reason::PasskeyModelUnknown)?.aaguid {
            aaguid if !allowed.contains(&aaguid) => Err(Reason::PasskeyModelNotAllowed),
            aaguid if state.is_compromised(aaguid) => Err(Reason::PasskeyModelCompromised),
            _ => Ok(()),
        }
    }

    /// The policy that accepts only what both accept.
    pub fn both(one: Option<&Self>, other: Option<&Self>) -> Option<Self> {
        let Some((one, other)) = one.zip(other) else {
            return one.or(other).cloned();
        };
        Some(PasskeyPolicy {
            device_bound: one.device_bound || other.device_bound,
            models: match (&one.models, &other.models) {
                (Some(one), Some(other)) => Some(one.iter().copied().filter(|it| other.contains(it)).collect()),
                (one, other) => one.as_ref().or(other.as_ref()).cloned(),
            },
        })
    }

    /// A listed model need not be in any attestation source, because an update can remove it from one.
    pub(crate) fn check(&self, found: &mut Violations) {
        let Some(models) = &self.models else { return };
        let place = Field::Factors.named("passkey_models");
        found.count(place.clone(), models.len(), limits::LISTED_PASSKEY_MODELS);
        if models.is_empty() || !models.is_sorted_by(|one, next| one < next) {
            found.add(place, msg::is_invalid(), msg::use_aaguid());
        }
    }
}

/// What a passkey's authenticator has said and proven about itself.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct PasskeyFacts {
    /// Whether it has ever set the flag "backup eligible" (WebAuthn, section 6.1.3).
    #[n(0)]
    pub is_synced: bool,
    /// None unless its attestation led to an anchor when it was registered.
    #[n(1)]
    pub attested: Option<AttestedModel>,
}

/// A model that an attestation has claimed. It is proven while one of the anchors is trusted for that model.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AttestedModel {
    #[n(0)]
    pub aaguid: Aaguid,
    /// The [`crate::Anchor::digest`] of each anchor that the certificate chain led to.
    #[n(1)]
    pub anchors: Box<[Fingerprint]>,
}

/// The number of an authenticator's model, written like a UUID (WebAuthn, section 6.5.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct Aaguid(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

/// A text that is not an AAGUID. Zeros are not one either: browsers send them to hide the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not an AAGUID")]
pub struct MalformedAaguid;

impl FromStr for Aaguid {
    type Err = MalformedAaguid;

    /// Some tools print an AAGUID without hyphens, or in upper case.
    fn from_str(text: &str) -> Result<Self, MalformedAaguid> {
        let digits = text.trim().replace('-', "");
        let is_hex = digits.len() == 32 && digits.bytes().all(|it| it.is_ascii_hexdigit());
        let number = u128::from_str_radix(&digits, 16).ok().filter(|it| is_hex && *it != 0);
        number.map(|it| Aaguid(it.to_be_bytes())).ok_or(MalformedAaguid)
    }
}

impl fmt::Display for Aaguid {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, byte) in self.0.iter().enumerate() {
            let hyphen = if matches!(place, 4 | 6 | 8 | 10) { "-" } else { "" };
            write!(formatter, "{hyphen}{byte:02x}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_aaguid_is_read_as_tools_print_it() {
        const USUAL: &str = "0bb43545-fd2c-4185-87dd-feb0b2916ace";
        for text in [USUAL, " 0BB43545FD2C418587DDFEB0B2916ACE\r"] {
            assert_eq!(text.parse::<Aaguid>().unwrap().to_string(), USUAL);
        }
        for text in ["", &USUAL[1..], &USUAL.replacen('0', "+", 1), &"0".repeat(32)] {
            assert_eq!(text.parse::<Aaguid>(), Err(MalformedAaguid));
        }
    }
}
