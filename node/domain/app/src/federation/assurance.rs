//! How strong a login was, in the terms of each protocol. Only what was proven counts, never what was waived.

use quorate_core::federation::MfaRating;
use quorate_core::{CodeKind, Proof, ProvenCode};

pub(super) const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";
pub const MICROSOFT_MFA: &str = "http://schemas.microsoft.com/claims/multipleauthn";

/// The values of `acr`, from the weakest to the strongest. `phr` is phishing-resistant, as OpenID's EAP profile says.
pub(super) const ACR_VALUES: [&str; 3] = ["sfa", "mfa", "phr"];

/// Other names under which clients ask for MFA.
pub(super) const MFA_CONTEXTS: [&str; 3] = [
    REFEDS_MFA,
    MICROSOFT_MFA,
    "http://schemas.openid.net/pape/policies/2007/06/multi-factor",
];

/// A passkey is accepted without a password only if it has verified its user, so it always implies two factors.
pub(super) fn is_multi_factor(proof: &Proof) -> bool {
    usize::from(proof.has_password) + proof.codes.len() > 1 || has_passkey(proof)
}

/// Whether a vendor would call the login MFA. Microsoft has no second factor that is static or emailed, and Salesforce
/// also rates SMS and calls as weak.
pub(super) fn is_rated_multi_factor(proof: &Proof, rating: Option<MfaRating>) -> bool {
    let Some(rating) = rating else {
        return is_multi_factor(proof);
    };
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
    is_multi_factor(proof) && proof.codes.iter().any(is_strong)
}

/// The methods, without those that a vendor would overrate. Salesforce takes `pin` and `swk` for phishing-resistant.
pub(super) fn rated_amr(proof: &Proof, rating: Option<MfaRating>) -> Vec<&'static str> {
    let mut methods = amr(proof);
    methods.retain(|method| match *method {
        "mfa" => is_rated_multi_factor(proof, rating),
        "pin" | "swk" => rating != Some(MfaRating::Salesforce),
        _ => true,
    });
    methods
}

/// The first of the requested values that the login meets.
pub(super) fn requested_acr<'a>(proof: &Proof, requested: &'a [String]) -> Option<&'a str> {
    let is_met = |value: &&str| {
        ACR_VALUES[..=strength(proof)].contains(value) || (is_multi_factor(proof) && MFA_CONTEXTS.contains(value))
    };
    requested.iter().map(String::as_str).find(is_met)
}

pub(super) fn acr(proof: &Proof) -> &'static str {
    ACR_VALUES[strength(proof)]
}

/// The methods, as RFC 8176 names them.
pub(super) fn amr(proof: &Proof) -> Vec<&'static str> {
    let mut methods = Vec::from_iter(
        proof
            .has_password
            .then_some("pwd")
            .into_iter()
            .chain(code_methods(proof)),
    );
    methods.extend(is_multi_factor(proof).then_some("mfa"));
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

fn strength(proof: &Proof) -> usize {
    usize::from(is_multi_factor(proof)) + usize::from(has_passkey(proof))
}

#[cfg(test)]
mod tests {
    use quorate_core::CodeKinds;

    use super::*;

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
            let ratings = [Some(MfaRating::Salesforce), Some(MfaRating::Microsoft), None];
            assert_eq!(rated_amr(&proof, ratings[0]).join(" "), salesforce_amr);
            let rated = ratings.map(|rating| is_rated_multi_factor(&proof, rating));
            assert_eq!(rated, [for_salesforce, for_microsoft, true], "{kind:?}");
        }
    }
}
