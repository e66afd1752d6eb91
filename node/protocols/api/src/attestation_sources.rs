//! Attestation sources, which prove the models of passkeys.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::CodedMessage;
use crate::configured::configured;

configured!(AttestationSource {
    settings: AttestationSourceSettings,
    created: AttestationSource,
    path: "/attestation-sources" / "source",
    operation_ids: "AttestationSource" / "AttestationSources",
    tag: "Attestation sources",
    nouns: "an" "attestation source" / "attestation sources",
    order: "by name",
    when_disabled: "it proves no model",
    safeguards: { create: Preview, change: LockoutCheck, state: LockoutCheck },
});

/// CAs with the models that they sign, or a FIDO metadata file.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AttestationSource {
    /// `attestation-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    /// Empty for a metadata file.
    pub ca_pem: String,
    /// The name of each model, by its AAGUID.
    pub models: BTreeMap<String, String>,
    /// The AAGUIDs of the models that the metadata reports as compromised or revoked.
    pub compromised: Vec<String>,
    /// The AAGUIDs of the models that no key can prove, because they have no supported CA.
    #[serde(default)]
    pub unprovable: Vec<String>,
    /// The AAGUIDs of the models that have both supported and unsupported CAs.
    #[serde(default)]
    pub partly_provable: Vec<String>,
    /// The serial number of the metadata file.
    pub metadata_number: Option<u64>,
    /// The date by which a newer metadata file is published, as YYYY-MM-DD.
    pub next_update: Option<String>,
    /// Outdated metadata, unsupported CAs and unprovable models.
    #[serde(default)]
    pub warnings: Vec<CodedMessage>,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about an attestation source: either `ca_pem` and `models`, or `metadata`. Absent fields keep their
/// value; a new source needs `name`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AttestationSourceSettings {
    pub name: Option<String>,
    /// A vendor's root or intermediate CAs.
    pub ca_pem: Option<String>,
    /// The models that these CAs are trusted for: the name that users see, by AAGUID. Replaces the whole list.
    pub models: Option<BTreeMap<String, String>>,
    /// The content of a FIDO metadata file: the JWT, its JSON payload, or the reduced form in an exported configuration.
    /// Its signature is not verified, and an older edition is refused. An empty text removes it.
    pub metadata: Option<String>,
}
