//! Attestation sources, which say whose signature proves the model of a passkey (ADR 76).
//!
//! Caveat: the node that receives an upload parses it, and the node that registers a passkey verifies its certificates.
//! The log only compares digests.

use std::collections::BTreeMap;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, hidden, list, number, secret, text},
    limits,
    stored::{
        configured::{Behavior, Record, Settings},
        permissions::Permission,
        records::{Aaguid, AttestedModel, PasskeyFacts},
        state::State,
        violation::Violations,
    },
    values::{
        codec,
        digest::digest_16,
        ids::{Fingerprint, identifier},
        level::Level,
        outcome::Field,
    },
};

identifier!(
    /// An attestation source.
    AttestationSourceId,
    "attestation-"
);

/// Uploaded CAs with the models that they vouch for, or a FIDO metadata file. A disabled one proves no model.
pub type AttestationSource = Record<AttestationSourceId, AttestationSourceSettings>;

/// What administrators choose about an attestation source.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct AttestationSourceSettings {
    /// Unique among attestation sources.
    #[n(0)]
    pub name: Box<str>,
    /// The CAs as they were uploaded; empty for a metadata file.
    #[n(1)]
    pub ca_pem: Box<str>,
    #[n(2)]
    pub catalogue: ModelCatalogue,
}

/// Models and their anchors. This is all that is kept of a metadata file.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ModelCatalogue {
    /// Sorted by AAGUID.
    #[n(0)]
    pub models: Box<[PasskeyModel]>,
    #[n(1)]
    pub anchors: Box<[Anchor]>,
    /// None for uploaded CAs.
    #[n(2)]
    pub metadata: Option<MetadataVersion>,
}

/// A model of authenticator.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PasskeyModel {
    #[n(0)]
    pub aaguid: Aaguid,
    /// What users and administrators see.
    #[n(1)]
    pub name: Box<str>,
    /// The anchors that are trusted for this model, as places in [`ModelCatalogue::anchors`].
    #[n(2)]
    pub anchors: Box<[u16]>,
    /// Whether the metadata reports it as compromised or revoked.
    #[n(3)]
    pub is_compromised: bool,
}

/// A trusted name and key (RFC 5280, section 6.1.1). The rest of its certificate does not matter, so a CA that is
/// issued again stays the same anchor.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Anchor {
    /// See [`Anchor::digest_of`].
    #[n(0)]
    pub digest: Fingerprint,
    /// The SubjectPublicKeyInfo, in DER.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub key: Box<[u8]>,
}

/// Which edition of the FIDO metadata was uploaded.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MetadataVersion {
    /// Rises with each edition.
    #[n(0)]
    pub number: u64,
    /// The date by which the next edition is due, as YYYY-MM-DD; none if the file names none.
    #[n(1)]
    pub next_update: Option<Box<str>>,
}

impl Anchor {
    /// Identifies the anchor with this subject and key, both in DER.
    pub fn digest_of(subject: &[u8], key: &[u8]) -> Fingerprint {
        Fingerprint(digest_16(b"anchor", &[&digest_16(b"subject", &[subject]), key]))
    }
}

impl ModelCatalogue {
    pub fn model(&self, aaguid: Aaguid) -> Option<&PasskeyModel> {
        let place = self.models.binary_search_by_key(&aaguid, |model| model.aaguid).ok()?;
        self.models.get(place)
    }

    /// The anchors that are trusted for one of its models.
    pub fn anchors_of<'a>(&'a self, model: &'a PasskeyModel) -> impl Iterator<Item = &'a Anchor> {
        (model.anchors.iter()).filter_map(|place| self.anchors.get(usize::from(*place)))
    }

    /// Keeps the models that an earlier edition reported as compromised, even if this one has dropped them.
    #[must_use]
    pub fn with_reports_of(self, earlier: &Self) -> Self {
        let mut models = BTreeMap::from_iter(self.models.into_iter().map(|model| (model.aaguid, model)));
        let mut anchors = self.anchors.into_vec();
        for reported in earlier.models.iter().filter(|model| model.is_compromised) {
            // Its anchors stay too, or they would seem to belong to the remaining models alone.
            let mut place_of = |anchor: &Anchor| {
                if !anchors.contains(anchor) {
                    anchors.push(anchor.clone());
                }
                u16::try_from(anchors.iter().position(|it| it == anchor)?).ok()
            };
            let kept = || PasskeyModel {
                anchors: earlier.anchors_of(reported).filter_map(&mut place_of).collect(),
                ..reported.clone()
            };
            models.entry(reported.aaguid).or_insert_with(kept).is_compromised = true;
        }
        Self {
            models: models.into_values().collect(),
            anchors: anchors.into(),
            metadata: self.metadata,
        }
    }

    fn proven(&self, attested: &AttestedModel) -> Option<&PasskeyModel> {
        let is_vouched = |model: &&PasskeyModel| self.anchors_of(model).any(|it| attested.anchors.contains(&it.digest));
        self.model(attested.aaguid).filter(is_vouched)
    }
}

impl State {
    /// The model of a passkey, if an enabled source proves it now.
    pub fn proven_model(&self, facts: &PasskeyFacts) -> Option<&PasskeyModel> {
        let attested = facts.attested.as_ref()?;
        let mut enabled = self.attestation_sources().filter(|source| source.enabled);
        enabled.find_map(|source| source.catalogue.proven(attested))
    }

    /// The anchors for a new passkey. If it claims a model that its certificate does not name, only the anchors of that
    /// model alone count, or the key of one model could prove another (WebAuthn, section 8.2.1).
    pub fn attestation_anchors(&self, only_claimed: Option<Aaguid>) -> Vec<&Anchor> {
        let mut all = BTreeMap::new();
        for catalogue in self.attestation_sources().map(|source| &source.catalogue) {
            for model in &catalogue.models {
                for anchor in catalogue.anchors_of(model) {
                    let (_, counts) = all.entry(anchor.digest).or_insert((anchor, true));
                    *counts &= only_claimed.is_none_or(|claimed| claimed == model.aaguid);
                }
            }
        }
        Vec::from_iter(
            all.into_values()
                .filter_map(|(anchor, counts)| counts.then_some(anchor)),
        )
    }

    /// A model as the first enabled source describes it.
    pub fn passkey_model(&self, aaguid: Aaguid) -> Option<&PasskeyModel> {
        let mut enabled = self.attestation_sources().filter(|source| source.enabled);
        enabled.find_map(|source| source.catalogue.model(aaguid))
    }

    /// Whether any source reports the model as compromised. A disabled one counts, so disabling never allows more.
    pub fn is_compromised(&self, aaguid: Aaguid) -> bool {
        (self.attestation_sources()).any(|source| source.catalogue.model(aaguid).is_some_and(|it| it.is_compromised))
    }
}

impl Settings for AttestationSourceSettings {
    const WHAT: &'static str = "attestation source";
    const PERMISSION: Permission = Permission::ManagePolicy;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<AttestationSourceId>(&self.name);
        let (catalogue, models) = (&self.catalogue, &self.catalogue.models);
        let is_of_cas = catalogue.metadata.is_none();
        let (list, file) = match is_of_cas {
            true => (at("models"), at("ca_pem")),
            false => (at("metadata"), at("metadata")),
        };
        if is_of_cas {
            found.count(list.clone(), models.len(), limits::LISTED_PASSKEY_MODELS);
            // A CA that could vouch for any model could vouch for another vendor's.
            if models.is_empty() && !catalogue.anchors.is_empty() {
                found.add(list.clone(), msg::is_empty(), msg::list_models_of_cas());
            }
            if !models.is_empty() && catalogue.anchors.is_empty() {
                found.add(file.clone(), msg::is_missing(), msg::provide_attestation_cas());
            }
        }
        if !models.is_sorted_by(|one, next| one.aaguid < next.aaguid) {
            found.add(list.clone(), msg::has_duplicate_or_unknown_entry(), None);
        }
        models.iter().for_each(|model| found.text(list.clone(), &model.name));
        if codec::to_bytes(self).len() > limits::ATTESTATION_SOURCE_BYTES {
            found.add(file, msg::has_too_many_models(), msg::remove_unused_models());
        }
        found
    }
}

impl Behavior for AttestationSourceId {
    const MAX_COUNT: usize = limits::ATTESTATION_SOURCES;
    const LEVEL: Level = Level::FOURTH;

    fn audit_values(source: &AttestationSource, _: &State, values: &mut Values) {
        let AttestationSourceSettings {
            name,
            ca_pem,
            catalogue,
        } = &source.settings;
        values.put("name", text(name));
        values.put("enabled", flag(source.enabled));
        // Files are too long to show, so the record only says that they have changed.
        values.put("ca_pem", hidden(ca_pem));
        let described = |model: &PasskeyModel| format!("{} {}", model.aaguid, model.name);
        match &catalogue.metadata {
            None => values.put("models", list(catalogue.models.iter().map(described))),
            Some(version) => {
                values.put("metadata", secret(&codec::to_bytes(catalogue).into()));
                values.put("metadata_number", number(version.number));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn edition(models: &[(u8, bool)]) -> ModelCatalogue {
        let model = |&(number, is_compromised): &(u8, bool)| PasskeyModel {
            aaguid: Aaguid([number; 16]),
            name: "key".into(),
            anchors: Box::default(),
            is_compromised,
        };
        ModelCatalogue {
            models: models.iter().map(model).collect(),
            ..ModelCatalogue::default()
        }
    }

    #[test]
    fn a_report_of_a_compromise_outlasts_its_edition() {
        let earlier = edition(&[(1, true), (2, true), (3, false)]);
        let later = edition(&[(2, false), (4, false)]).with_reports_of(&earlier);
        assert_eq!(later, edition(&[(1, true), (2, true), (4, false)]));
    }
}
