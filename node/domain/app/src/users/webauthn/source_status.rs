//! What an administrator should know about an attestation source: what it cannot prove, and whether it is outdated.

use quorate_core::{Anchor, AttestationSource, ModelCatalogue, PasskeyModel};
use quorate_message::{Message, msg, utc};
use quorate_tls_profile::{Certificate, Unsupported};

/// Which keys of a model can prove it. A CA with an unsupported key, such as P-521, proves nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Provable {
    Never,
    /// Only some of its CAs are supported.
    Partly,
    Always,
}

impl Provable {
    #[must_use]
    pub fn of(catalogue: &ModelCatalogue, model: &PasskeyModel) -> Self {
        let is_supported = |anchor: &&Anchor| Unsupported::in_key(&anchor.key).is_none();
        match catalogue.anchors_of(model).filter(is_supported).count() {
            0 => Self::Never,
            count if count < model.anchors.len() => Self::Partly,
            _ => Self::Always,
        }
    }

    /// The models to which this applies.
    pub fn models(self, catalogue: &ModelCatalogue) -> impl Iterator<Item = &PasskeyModel> {
        catalogue
            .models
            .iter()
            .filter(move |model| Self::of(catalogue, model) == self)
    }
}

/// The warnings that the API, the command line and the console show with a source.
#[must_use]
pub fn source_warnings(source: &AttestationSource, now_ms: u64) -> Vec<Message> {
    let mut warnings = Vec::new();
    if let Some(at_ms) = outdated_ms(source).filter(|at_ms| *at_ms <= now_ms) {
        warnings.push(msg::alert_fido_metadata_outdated(
            &source.name,
            format!("{} UTC", utc(at_ms)),
        ));
    }
    for ca in Certificate::all_in(&source.ca_pem) {
        let cause = Unsupported::in_signer(&ca.der);
        warnings.extend(cause.map(|Unsupported(what)| msg::ca_is_unsupported(&ca.subject, what)));
    }
    let names = Vec::from_iter(Provable::Never.models(&source.catalogue).map(|model| &*model.name));
    if !names.is_empty() {
        warnings.push(msg::models_cannot_be_proven(names.join(", ")));
    }
    warnings
}

/// The end of the day by which the next edition of FIDO metadata is published.
pub(crate) fn outdated_ms(source: &AttestationSource) -> Option<u64> {
    let date = source.catalogue.metadata.as_ref()?.next_update.as_ref()?;
    let end: jiff::Timestamp = format!("{date}T23:59:59Z").parse().ok()?;
    end.as_millisecond().try_into().ok()
}
