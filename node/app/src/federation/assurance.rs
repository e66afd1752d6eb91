//! How strong a login was, in the terms of each protocol. Only what was proven counts, never what was waived.

use quorate_core::{CodeKind, Proof};

pub(super) const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";
pub(super) const MICROSOFT_MFA: &str = "http://schemas.microsoft.com/claims/multipleauthn";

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
