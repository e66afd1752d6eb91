//! Attestation sources.

use std::collections::BTreeMap;

use quorate_api::{AttestationSource, AttestationSourceSettings, CodedMessage};
use quorate_app::webauthn::{Provable, read_cas, read_metadata, source_warnings};
use quorate_app::{Draft, Edit, FieldErrors};
use quorate_core::{Aaguid, AttestationSourceId, ModelCatalogue, State};
use quorate_message::msg;

use super::Served;
use super::read::set;
use crate::failure::Failure;
use crate::site::Site;

impl Served for AttestationSource {
    type Id = AttestationSourceId;

    fn initial(_: &State, _: &AttestationSourceSettings) -> quorate_core::AttestationSourceSettings {
        Default::default()
    }

    fn read(_: &Site, asked: AttestationSourceSettings, edit: &mut Edit<AttestationSourceId>) -> Result<(), Failure> {
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        match asked.metadata.as_deref() {
            Some("") if settings.catalogue.metadata.is_some() => settings.catalogue = ModelCatalogue::default(),
            Some("") | None => {}
            Some(text) => (settings.catalogue, settings.ca_pem) = (update(&settings.catalogue, text)?, "".into()),
        }
        if settings.catalogue.metadata.is_some() {
            let has_cas = asked.ca_pem.is_some_and(|it| !it.is_empty());
            let has_models = asked.models.is_some_and(|it| !it.is_empty());
            for (field, _) in [("ca_pem", has_cas), ("models", has_models)].iter().filter(|it| it.1) {
                errors.add(*field, msg::cannot_be_combined("metadata"), msg::set_only_one());
            }
            return Ok(());
        }
        let models = match asked.models {
            Some(models) => named_models(errors, &models),
            None => BTreeMap::from_iter(settings.catalogue.models.iter().map(|it| (it.aaguid, it.name.clone()))),
        };
        let read = read_cas(asked.ca_pem.as_deref().unwrap_or(&settings.ca_pem), models);
        let (catalogue, ca_pem) = read.map_err(|why| Failure::field("ca_pem", why.problem, why.hint))?;
        (settings.catalogue, settings.ca_pem) = (catalogue, ca_pem.into());
        Ok(())
    }

    fn shape(site: &Site, source: &quorate_core::AttestationSource) -> Result<Self, Failure> {
        let (models, version) = (&source.catalogue.models, source.catalogue.metadata.as_ref());
        let compromised = models.iter().filter(|model| model.is_compromised);
        let aaguids = |it: Provable| Vec::from_iter(it.models(&source.catalogue).map(|it| it.aaguid.to_string()));
        let warnings = source_warnings(source, site.clock.now_ms());
        Ok(AttestationSource {
            id: source.id.to_string(),
            name: source.name.to_string(),
            ca_pem: source.ca_pem.to_string(),
            models: BTreeMap::from_iter(models.iter().map(|it| (it.aaguid.to_string(), it.name.to_string()))),
            compromised: compromised.map(|model| model.aaguid.to_string()).collect(),
            unprovable: aaguids(Provable::Never),
            partly_provable: aaguids(Provable::Partly),
            metadata_number: version.map(|it| it.number),
            next_update: version.and_then(|it| it.next_update.as_deref()).map(str::to_owned),
            warnings: warnings.iter().filter_map(CodedMessage::of).collect(),
            enabled: source.enabled,
            revision: source.revision.0,
        })
    }
}

/// An older edition is refused, because it lacks the latest reports of compromised models.
fn update(stored: &ModelCatalogue, text: &str) -> Result<ModelCatalogue, Failure> {
    let new = read_metadata(text).map_err(|why| Failure::field("metadata", why.problem, why.hint))?;
    match new.metadata.as_ref().zip(stored.metadata.as_ref()) {
        Some((new, stored)) if new.number < stored.number => {
            let problem = msg::is_older_metadata(new.number, stored.number);
            Err(Failure::field("metadata", problem, msg::download_fido_metadata()))
        }
        _ => Ok(new.with_reports_of(stored)),
    }
}

fn named_models(errors: &mut FieldErrors, asked: &BTreeMap<String, String>) -> BTreeMap<Aaguid, Box<str>> {
    let read = |(text, name): (&String, &String)| Some((aaguid(errors, "models", text)?, name.trim().into()));
    asked.iter().filter_map(read).collect()
}

pub(super) fn aaguid(errors: &mut FieldErrors, field: &str, text: &str) -> Option<Aaguid> {
    let parsed = text.parse().ok();
    if parsed.is_none() {
        errors.add(field, msg::has_invalid_aaguid(text), msg::use_aaguid());
    }
    parsed
}
