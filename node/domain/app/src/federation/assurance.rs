//! How strong a login was, in the terms of each protocol. Only what was proven counts, never what was waived.

use minicbor::{Decode, Encode};
use quorate_core::federation::MfaRating;
use quorate_core::{CodeKind, CodeKinds, CodeMethod, Level, LevelRule, Proof, ProvenCode};

pub(super) const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";
pub const MICROSOFT_MFA: &str = "http://schemas.microsoft.com/claims/multipleauthn";
/// Phishing-resistant MFA, from version 2.0 of the profile.
pub(super) const REFEDS_PHR: &str = "https://refeds.org/profile/mfa/phr";

/// The names under which clients ask for a strength. `phr` comes from OpenID's EAP profile.
pub(super) const NAMES: [(&str, Strength); 7] = [
    ("sfa", Strength::SingleFactor),
    ("mfa", Strength::MultiFactor),
    ("phr", Strength::PhishingResistant),
    (REFEDS_MFA, Strength::MultiFactor),
    (MICROSOFT_MFA, Strength::MultiFactor),
    (
        "http://schemas.openid.net/pape/policies/2007/06/multi-factor",
        Strength::MultiFactor,
    ),
    (REFEDS_PHR, Strength::PhishingResistant),
];

/// What a client can demand and be told. Each includes those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub(super) enum Strength {
    #[n(0)]
    SingleFactor,
    #[n(1)]
    MultiFactor,
    /// MFA with a passkey.
    #[n(2)]
    PhishingResistant,
}

impl Strength {
    /// The strength of a login. With a rating, it is MFA only if that vendor would agree.
    pub fn of(proof: &Proof, rating: Option<MfaRating>, level: Level) -> Self {
        let is_mfa = match level.has(LevelRule::MfaByKinds) {
            true => has_two_kinds(proof),
            false => has_several_factors(proof),
        };
        match is_mfa && rating.is_none_or(|rating| has_rated_code(proof, rating)) {
            true if has_passkey(proof) => Self::PhishingResistant,
            true => Self::MultiFactor,
            false => Self::SingleFactor,
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        NAMES.iter().find(|it| it.0 == name).map(|it| it.1)
    }

    pub fn acr(self) -> &'static str {
        match self {
            Self::SingleFactor => "sfa",
            Self::MultiFactor => "mfa",
            Self::PhishingResistant => "phr",
        }
    }

    /// The first of the requested names that it meets.
    pub fn first_met(self, requested: &[String]) -> Option<&str> {
        let is_met = |name: &&str| Self::named(name).is_some_and(|asked| asked <= self);
        requested.iter().map(String::as_str).find(is_met)
    }
}

/// Whether the user has proven something that they have, and something that they know or are. A static code is
/// knowledge. A passkey is both, unless it has followed another factor, where it need not verify its user.
fn has_two_kinds(proof: &Proof) -> bool {
    let is_held = |code: &ProvenCode| !code.kinds.contains(CodeKind::Static);
    let is_known = |code: &ProvenCode| {
        let is_verified = code.kinds.contains(CodeKind::Passkey) && code.method != Some(CodeMethod::Passkey);
        !proof.is_from_trust && (is_verified || code.kinds == CodeKinds::of(&[CodeKind::Static]))
    };
    proof.codes.iter().any(is_held) && (proof.has_password || proof.codes.iter().any(is_known))
}

/// Whether there is more than one factor, of whatever kinds. A passkey alone has verified its user.
pub(super) fn has_several_factors(proof: &Proof) -> bool {
    usize::from(proof.has_password) + proof.codes.len() > 1 || has_passkey(proof)
}

/// Microsoft has no second factor that is static or emailed, and Salesforce also rates SMS and calls as weak.
fn has_rated_code(proof: &Proof, rating: MfaRating) -> bool {
    let is_weak = |kind: CodeKind| match kind {
        CodeKind::Static | CodeKind::Email | CodeKind::Link | CodeKind::Registration => true,
        CodeKind::Sms | CodeKind::Voice => rating == MfaRating::Salesforce,
        CodeKind::Totp
        | CodeKind::Hotp
        | CodeKind::Yubikey
        | CodeKind::Recovery
        | CodeKind::Temporary
        | CodeKind::Push
        | CodeKind::Qr
        | CodeKind::Passkey => false,
    };
    let is_strong = |code: &ProvenCode| !code.kinds.is_empty() && !code.kinds.iter().any(is_weak);
    proof.codes.iter().any(is_strong)
}

/// The methods, as RFC 8176 names them, without those that a vendor would overrate. Salesforce takes `pin` and `swk`
/// for phishing-resistant.
pub(super) fn amr(proof: &Proof, rating: Option<MfaRating>, level: Level) -> Vec<&'static str> {
    let mut methods = Vec::from_iter(
        proof
            .has_password
            .then_some("pwd")
            .into_iter()
            .chain(code_methods(proof)),
    );
    methods.retain(|method| rating != Some(MfaRating::Salesforce) || !matches!(*method, "pin" | "swk"));
    methods.extend((Strength::of(proof, rating, level) >= Strength::MultiFactor).then_some("mfa"));
    methods.sort_unstable();
    methods.dedup();
    methods
}

/// `fido` is not in RFC 8176, but Entra ID and Salesforce expect it. A trusted browser has used none of its codes now.
pub(super) fn code_methods(proof: &Proof) -> impl Iterator<Item = &'static str> {
    let used = proof.codes.iter().filter(|_| !proof.is_from_trust);
    used.flat_map(|code| code.kinds.iter()).map(|kind| match kind {
        CodeKind::Passkey => "fido",
        CodeKind::Push | CodeKind::Qr => "swk",
        CodeKind::Sms => "sms",
        CodeKind::Voice => "tel",
        CodeKind::Email | CodeKind::Link => "email",
        CodeKind::Static => "pin",
        CodeKind::Totp
        | CodeKind::Hotp
        | CodeKind::Yubikey
        | CodeKind::Recovery
        | CodeKind::Temporary
        | CodeKind::Registration => "otp",
    })
}

fn has_passkey(proof: &Proof) -> bool {
    code_methods(proof).any(|method| method == "fido")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mfa_takes_two_kinds_of_factor_from_level_5() {
        let code = |kind, method| ProvenCode {
            kinds: CodeKinds::of(&[kind]),
            method: Some(method),
            ..ProvenCode::default()
        };
        let entered = |kind| code(kind, CodeMethod::Entered);
        let [fixed, hotp, recovery] = [CodeKind::Static, CodeKind::Hotp, CodeKind::Recovery].map(entered);
        let [touched, verified] =
            [CodeMethod::Passkey, CodeMethod::VerifiedPasskey].map(|it| code(CodeKind::Passkey, it));
        for (has_password, codes, expected) in [
            (true, vec![], ["sfa", "sfa"]),
            (true, vec![fixed], ["mfa", "sfa"]),
            (true, vec![recovery], ["mfa", "mfa"]),
            (true, vec![touched], ["phr", "phr"]),
            (false, vec![hotp, recovery], ["mfa", "sfa"]),
            (false, vec![hotp, touched], ["phr", "sfa"]),
            (false, vec![hotp, fixed], ["mfa", "mfa"]),
            (false, vec![verified], ["phr", "phr"]),
        ] {
            let proof = Proof {
                has_password,
                codes: codes.into(),
                ..Proof::default()
            };
            let strengths = [Level::FOURTH, Level::FIFTH].map(|level| Strength::of(&proof, None, level));
            assert_eq!(strengths.map(Strength::acr), expected, "{proof:?}");
            assert_eq!(amr(&proof, None, Level::FIFTH).contains(&"mfa"), expected[1] != "sfa");
            let meets_refeds = strengths[1].first_met(&[REFEDS_PHR.to_owned()]).is_some();
            assert_eq!(meets_refeds, expected[1] == "phr");
        }
    }

    #[test]
    fn no_vendor_is_told_more_than_a_factor_is_worth_there() {
        for (kind, salesforce_amr, for_salesforce, for_microsoft) in [
            (CodeKind::Passkey, "fido mfa pwd", true, true),
            (CodeKind::Totp, "mfa otp pwd", true, true),
            (CodeKind::Push, "mfa pwd", true, true),
            (CodeKind::Sms, "pwd sms", false, true),
            (CodeKind::Voice, "pwd tel", false, true),
            (CodeKind::Email, "email pwd", false, false),
            (CodeKind::Static, "pwd", false, false),
        ] {
            let code = ProvenCode {
                kinds: CodeKinds::of(&[kind]),
                ..ProvenCode::default()
            };
            let proof = Proof {
                has_password: true,
                codes: [code].into(),
                ..Proof::default()
            };
            let ratings = [Some(MfaRating::Salesforce), Some(MfaRating::Microsoft)];
            assert_eq!(amr(&proof, ratings[0], Level::CURRENT).join(" "), salesforce_amr);
            let rated = ratings.map(|rating| Strength::of(&proof, rating, Level::CURRENT) >= Strength::MultiFactor);
            assert_eq!(rated, [for_salesforce, for_microsoft], "{kind:?}");
        }
    }
}
