//! Matches the certificates of an attestation with the anchors that the cluster trusts.

use quorate_core::{Aaguid, Anchor, AttestedModel, Fingerprint, limits};
use quorate_webauthn::{Attestation, Certificate, FailedCheck};

/// The model that an answer proves with these anchors, if any. Call [`Attestation::verify`] first.
///
/// # Errors
/// The statement is malformed, or contradicts the rest of the answer.
pub fn attested_model(
    answer: &Attestation,
    anchors: &[&Anchor],
    now_ms: u64,
) -> Result<Option<AttestedModel>, FailedCheck> {
    let Some(claim) = answer.model_claim(now_ms)? else {
        return Ok(None);
    };
    let (aaguid, anchors) = (Aaguid(claim.aaguid), reached(&claim.chain, anchors));
    Ok((!anchors.is_empty()).then_some(AttestedModel { aaguid, anchors }))
}

/// The anchors that have issued a certificate of the chain. An anchor can be a root, an intermediate CA, or the
/// attestation certificate itself.
fn reached(chain: &[Certificate<'_>], anchors: &[&Anchor]) -> Box<[Fingerprint]> {
    let mut found = Vec::new();
    for certificate in chain {
        let own = Anchor::digest_of(certificate.subject(), certificate.key());
        let vouching = anchors
            .iter()
            .filter(|it| it.digest == own || is_issuer(it, certificate));
        found.extend(vouching.map(|anchor| anchor.digest));
    }
    found.sort_unstable();
    found.dedup();
    found.truncate(limits::ATTESTATION_CHAIN);
    found.into()
}

fn is_issuer(anchor: &Anchor, certificate: &Certificate<'_>) -> bool {
    anchor.digest == Anchor::digest_of(certificate.issuer(), &anchor.key) && certificate.is_signed_by(&anchor.key)
}
