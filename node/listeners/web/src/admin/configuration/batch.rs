//! Stages a batch of clients. Unlike a document, it keeps every setting that it does not name.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_api::configuration::{Configuration, PlanConfiguration};
use quorate_api::limits::CLIENT_BATCH_MAX;
use quorate_api::{self as api, ClientBatch, ClientSettings, FieldProblem};
use quorate_app::{Edit, FieldErrors};
use quorate_core::{Actor, Client, ClientId, ClientLabels, State};
use quorate_message::msg;
use serde_json::{Value, json};

use super::entry::label;
use super::objects::Objects;
use super::planner::{Planner, errors_of};
use super::sections::Section;
use super::{tree, wait};
use crate::admin::configured::Served;
use crate::failure::Failure;
use crate::site::Site;

pub(super) const CLIENTS: &dyn Section = &Objects::<api::Client>::ALL;

/// Returns the mistakes.
pub(super) fn stage(planner: &mut Planner, actor: Actor, batch: &ClientBatch) -> Result<Vec<FieldProblem>, Failure> {
    let (before, selected) = (planner.site.replica.state(), selected(&planner.site, batch)?);
    if batch.create.len() + selected.len() > CLIENT_BATCH_MAX {
        return Err(Failure::field(
            "clients",
            msg::has_more_entries_than(CLIENT_BATCH_MAX),
            None,
        ));
    }
    let mut mistakes = create(planner, &batch.create)?;
    warn_of_shared_addresses(planner, &before);
    for client in selected.values() {
        // "All matches" must not close the console.
        if before.kind_of(client).controls_accounts() {
            planner.warn(&client.name, &msg::own_client_unchanged());
        } else if let Err(failure) = change(&planner.site, actor, client, batch) {
            let entry = label(CLIENTS, &client.name);
            mistakes.extend(errors_of(failure, &entry)?.into_iter().map(|error| FieldProblem {
                field: tree::join(&entry.to_string(), &error.field),
                ..error
            }));
        }
    }
    Ok(mistakes)
}

fn selected(site: &Site, batch: &ClientBatch) -> Result<BTreeMap<ClientId, Arc<Client>>, Failure> {
    let (state, mut all) = (site.replica.state(), Vec::new());
    if let Some(wanted) = &batch.with_label {
        all.extend(state.clients().filter(|it| it.labels.contains(wanted)).cloned());
        if all.is_empty() {
            return Err(Failure::field("with_label", msg::does_not_exist(), None));
        }
    }
    for name in &batch.clients {
        all.push(site.administrator.configured.find::<ClientId>(name)?);
    }
    Ok(all.into_iter().map(|client| (client.id, client)).collect())
}

/// An existing client is listed as it is, so that the others keep their positions in the paths of mistakes.
fn create(planner: &mut Planner, clients: &[ClientSettings]) -> Result<Vec<FieldProblem>, Failure> {
    let (mut entries, mut mistakes) = (Vec::new(), Vec::new());
    for (place, client) in clients.iter().enumerate() {
        let name = client.name.as_deref().unwrap_or_default();
        let existing = CLIENTS.show(&planner.site, name)?;
        if existing.is_some() && has_addresses_of(&planner.site, name, client) {
            planner.warn(name, &msg::existing_client_unchanged());
        } else if existing.is_some() {
            let (problem, hint) = (
                msg::existing_client_has_other_address(),
                msg::rename_row_or_change_client(),
            );
            mistakes.push(FieldProblem::new(format!("client[{place}].networks"), problem, hint));
        }
        entries.push(existing.unwrap_or_else(|| json!(client)));
    }
    let mut configuration = Configuration::default();
    configuration.0.insert(CLIENTS.key().to_owned(), Value::Array(entries));
    mistakes.extend(planner.run(PlanConfiguration {
        configuration,
        prune: false,
    })?);
    for name in Vec::from_iter(planner.generated.iter().map(|it| it.entry.name.clone())) {
        planner.warn(&name, &msg::secret_will_be_generated());
    }
    Ok(mistakes)
}

/// Otherwise the row is another device, which would get no answers.
fn has_addresses_of(site: &Site, name: &str, row: &ClientSettings) -> bool {
    let Ok(existing) = site.administrator.configured.find::<ClientId>(name) else {
        return false;
    };
    let networks = FieldErrors::default().read_networks("networks", row.networks.as_deref().unwrap_or_default());
    networks
        .iter()
        .all(|wanted| existing.networks.iter().any(|own| own.covers(wanted)))
}

/// Sharing an address is allowed, but in a list of devices it is usually a row that was copied.
fn warn_of_shared_addresses(planner: &mut Planner, before: &State) {
    let (state, mut counts) = (planner.site.replica.state(), BTreeMap::<_, usize>::new());
    let devices = Vec::from_iter(state.clients().filter(|it| it.is_radius()));
    for client in &devices {
        for network in &client.networks {
            *counts.entry((*network, client.nas_identifier.clone())).or_default() += 1;
        }
    }
    for client in devices.iter().filter(|it| before.client(it.id).is_none()) {
        let mut networks = client.networks.iter();
        if networks.any(|network| counts[&(*network, client.nas_identifier.clone())] > 1) {
            planner.warn(&client.name, &msg::client_shares_address());
        }
    }
}

fn change(site: &Site, actor: Actor, client: &Arc<Client>, batch: &ClientBatch) -> Result<(), Failure> {
    let objects = &site.administrator.configured;
    if batch.delete {
        return CLIENTS.delete(site, actor, &client.name);
    }
    let removed = ClientLabels::new(&batch.remove_labels);
    let kept = client.labels.iter().filter(|it| !removed.contains(it));
    let asked = ClientSettings {
        labels: Some(kept.map(str::to_owned).chain(batch.add_labels.clone()).collect()),
        application: batch.application.clone(),
        required_groups: batch.required_groups.clone(),
        ..ClientSettings::default()
    };
    let mut edit = Edit::<ClientId>::of(actor, client.clone(), None);
    <api::Client as Served>::read(site, asked, &mut edit)?;
    if edit.draft.settings != client.settings {
        wait(objects.save(edit))?;
    }
    if let Some(enabled) = batch.enabled.filter(|enabled| *enabled != client.enabled) {
        wait(objects.set_enabled(actor, client.id, None, enabled))?;
    }
    Ok(())
}
