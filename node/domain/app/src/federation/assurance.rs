//! How strong a login was, in the terms of each protocol. Only what was proven counts, never what was waived.

use quorate_core::federation::MfaRating;
use quorate_core::gate::Admission;
use quorate_core::{CodeKind, Level, Proof, Strength};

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

/// What a client may be told about a login that the gate has admitted.
pub(super) struct Assurance {
    /// When the oldest factor that the client needs was proven, in ms since 1970.
    pub authenticated_ms: u64,
    /// The factors that were proven since then. Older ones must not be reported with that time.
    pub proof: Proof,
    pub strength: Strength,
}

impl Assurance {
    pub fn of(proof: &Proof, admission: &Admission, level: Level, now_ms: u64) -> Self {
        let authenticated_ms = admission.authenticated_ms(now_ms);
        let mut proof = proof.since(authenticated_ms);
        let unlimited = Strength::of(&proof, None, level);
        let strength = unlimited.min(admission.strength());
        // A client that reads `amr` must not take a token for a second factor if a password was enough to enrol it.
        if strength == Strength::SingleFactor && unlimited > strength {
            proof.codes = Box::default();
        }
        Self {
            authenticated_ms,
            proof,
            strength,
        }
    }
}

pub(super) fn strength_named(name: &str) -> Option<Strength> {
    NAMES.iter().find(|it| it.0 == name).map(|it| it.1)
}

fn meets(strength: Strength, name: &str) -> bool {
    strength_named(name).is_some_and(|asked| asked <= strength)
}

/// The first of the requested names that a strength meets.
pub(super) fn first_met(strength: Strength, requested: &[String]) -> Option<&str> {
    requested.iter().map(String::as_str).find(|name| meets(strength, name))
}

/// The requested name if the strength meets it, and otherwise the strength's own.
pub(super) fn acr(strength: Strength, requested: Option<&str>) -> &str {
    match requested {
        Some(name) if meets(strength, name) => name,
        _ => strength.acr(),
    }
}

/// The methods, as RFC 8176 names them, without those that a vendor would overrate. Salesforce takes `pin` and `swk`
/// for phishing-resistant. Clients read `fido` that way too, so it needs a passkey that counts fully in `strength`.
pub(super) fn amr(proof: &Proof, strength: Strength, rating: Option<MfaRating>, level: Level) -> Vec<&'static str> {
    let mut methods = Vec::from_iter(
        proof
            .has_password
            .then_some("pwd")
            .into_iter()
            .chain(code_methods(proof)),
    );
    methods.retain(|method| rating != Some(MfaRating::Salesforce) || !matches!(*method, "pin" | "swk"));
    let is_limited = strength < Strength::of(proof, None, level);
    methods.retain(|method| !is_limited || *method != "fido");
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

#[cfg(test)]
mod tests {
    use quorate_core::{CodeKinds, CodeMethod, ProvenCode};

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
            assert_eq!(
                amr(&proof, strengths[1], None, Level::FIFTH).contains(&"mfa"),
                expected[1] != "sfa"
            );
            let meets_refeds = first_met(strengths[1], &[REFEDS_PHR.to_owned()]).is_some();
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
            let told = |strength| amr(&proof, strength, ratings[0], Level::CURRENT).join(" ");
            assert_eq!(told(Strength::PhishingResistant), salesforce_amr);
            assert_eq!(told(Strength::MultiFactor), salesforce_amr.replace("fido ", ""));
            let rated = ratings.map(|rating| Strength::of(&proof, rating, Level::CURRENT) >= Strength::MultiFactor);
            assert_eq!(rated, [for_salesforce, for_microsoft], "{kind:?}");
        }
    }
}
