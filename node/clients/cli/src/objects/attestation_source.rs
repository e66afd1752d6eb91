//! `quorate attestation-source`: the CAs or the FIDO metadata that prove the models of passkeys.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use clap::Args;
use quorate_api::{AttestationSource, AttestationSourceSettings, limits::FIDO_METADATA_MAX_BYTES};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    exit::{Done, Failure},
    options::{given, pair},
    output::{Table, enabled, facts, shown_or, yes_no},
    pem_file::PemFile,
    terminal,
};

const DETAILS: &str = "\
Examples:
  quorate attestation-source create fido --metadata blob.jwt
  quorate attestation-source show fido      # lists the models and their AAGUIDs
  quorate attestation-source create vendor --ca vendor-ca.pem \\
      --model '01020304-0506-0708-0102-030405060708=Staff key'
  quorate application set vault \\
      --passkey-model 01020304-0506-0708-0102-030405060708";

impl Kind for AttestationSource {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage the CAs and FIDO metadata that prove passkey models",
        details: DETAILS,
        placeholder: "SOURCE",
        none: "No attestation sources yet. Create one:\n  quorate attestation-source create NAME --metadata FILE",
        notes: &[
            ("delete", "Models that only this source proves become unknown"),
            ("disable", "Models that only this source proves become unknown"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("SOURCE", |it| &it.name)
            .column("STATE", |it| enabled(it.enabled))
            .column("CONTENT", content)
            .column("MODELS", |it| it.models.len())
    }

    fn text(&self) -> String {
        let mut models = Vec::from_iter(&self.models);
        models.sort_by_key(|(_, name)| *name);
        let models = Table::of(models)
            .column("AAGUID", |(aaguid, _)| aaguid)
            .column("MODEL", |(_, name)| name)
            .column("COMPROMISED", |(aaguid, _)| yes_no(self.compromised.contains(aaguid)))
            .column("PROVABLE", |(aaguid, _)| provable(self, aaguid))
            .render("No models.");
        let facts = facts(&[
            ("source", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("content", content(self)),
            ("next update", shown_or(self.next_update.clone(), "-")),
        ]);
        format!("{}\n\n{models}", facts.trim_end())
    }

    fn warnings(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.text.clone()).collect()
    }
}

fn provable(source: &AttestationSource, aaguid: &str) -> &'static str {
    let is_among = |models: &[String]| models.iter().any(|it| it == aaguid);
    match (is_among(&source.unprovable), is_among(&source.partly_provable)) {
        (true, _) => "no",
        (_, true) => "some keys",
        _ => "yes",
    }
}

fn content(source: &AttestationSource) -> String {
    (source.metadata_number).map_or_else(|| "CAs".to_owned(), |number| format!("FIDO metadata, edition {number}"))
}

#[derive(Debug, Args)]
pub struct Settings {
    /// FIDO metadata file, as downloaded from the FIDO Metadata Service
    #[arg(long, value_name = "FILE", conflicts_with_all = ["ca", "model"])]
    metadata: Option<PathBuf>,
    /// File with a vendor's attestation CAs
    #[arg(long, value_name = "FILE")]
    ca: Option<PemFile>,
    /// Model that these CAs are trusted for, with the name that users see; repeat for more. Replaces the whole list
    #[arg(long, value_name = "AAGUID=NAME", value_parser = pair("01020304-0506-0708-0102-030405060708=Staff key"))]
    model: Vec<(String, String)>,
}

impl Options<AttestationSourceSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<AttestationSourceSettings> {
        Ok(AttestationSourceSettings {
            name,
            ca_pem: self.ca.as_ref().map(PemFile::certificates).transpose()?,
            models: given(self.model).map(BTreeMap::from_iter),
            metadata: self.metadata.as_deref().map(metadata_from).transpose()?,
        })
    }
}

/// A failed download can leave an empty file, and an empty text would remove the stored metadata.
fn metadata_from(file: &Path) -> Done<String> {
    let text = quorate_saml::decode_text(&terminal::bytes_from(file, FIDO_METADATA_MAX_BYTES)?);
    match text.is_empty() {
        true => Err(Failure::refused(format!("{} is empty", file.display()))),
        false => Ok(text),
    }
}
