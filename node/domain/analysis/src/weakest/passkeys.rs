//! The passkeys that an intruder enrols. Anyone can buy a key of an allowed model.

use std::collections::BTreeMap;

use quorate_core::{AttestedModel, PasskeyFacts, State};

/// A device-bound passkey for each combination of policies that one key can meet. There is always at least one.
pub(super) fn obtainable(state: &State) -> Vec<PasskeyFacts> {
    let policies = Vec::from_iter(state.applications().filter_map(|it| it.passkeys.as_ref()));
    let listed = policies.iter().flat_map(|it| it.models.as_deref().unwrap_or_default());
    let mut keys = BTreeMap::new();
    for &aaguid in listed {
        let catalogues = state.attestation_sources().map(|source| &source.catalogue);
        let anchors = catalogues.flat_map(|all| all.model(aaguid).into_iter().flat_map(|it| all.anchors_of(it)));
        let anchors = anchors.map(|anchor| anchor.digest).collect();
        let facts = PasskeyFacts {
            is_synced: false,
            attested: Some(AttestedModel { aaguid, anchors }),
        };
        let meets = Vec::from_iter(policies.iter().map(|it| it.check_facts(state, Some(&facts)).is_ok()));
        keys.entry(meets).or_insert(facts);
    }
    match keys.is_empty() {
        true => vec![PasskeyFacts::default()],
        false => keys.into_values().collect(),
    }
}
