//! The passkey policy of an application.

use std::collections::BTreeMap;

use quorate_api::Application;
use quorate_app::webauthn::Provable;

use crate::prelude::*;

pub(super) fn section(visit: &Visit, application: Option<&Application>) -> Field {
    let state = visit.state();
    // A model stays in the list when its source is removed.
    let listed = application.iter().flat_map(|it| &it.passkey_models);
    let mut labels = BTreeMap::from_iter(listed.map(|aaguid| (aaguid.clone(), (aaguid.clone(), Provable::Never))));
    for source in state.attestation_sources().filter(|source| source.enabled) {
        for model in &source.catalogue.models {
            let (aaguid, here) = (model.aaguid.to_string(), Provable::of(&source.catalogue, model));
            let provable = labels.get(&aaguid).map_or(here, |(_, elsewhere)| here.max(*elsewhere));
            labels.insert(aaguid, (format!("{} ({})", model.name, model.aaguid), provable));
        }
    }
    let mut models = Vec::from_iter(labels);
    models.sort_by(|one, other| one.1.cmp(&other.1));
    let models = models.into_iter().map(|(aaguid, (label, provable))| match provable {
        Provable::Never => (aaguid, t("{model} – cannot be proven").with("model", label)),
        Provable::Partly => (aaguid, t("{model} – only some keys can be proven").with("model", label)),
        Provable::Always => (aaguid, label.text()),
    });
    let fields = vec![
        Field::switch("device_bound_passkeys", t("Accept only device-bound passkeys"))
            .hint(t("Passkeys in password managers and other synced passkeys are rejected.")),
        Field::picks("passkey_models", t("Allowed models"), models).hint(t(
            "Leave empty to allow every model. Models come from attestation sources. Users must add their existing keys again.",
        )),
    ];
    Field::folded(t("Passkey policy"), fields).hint(t("Applies only to passkeys. The other factors above still work."))
}
