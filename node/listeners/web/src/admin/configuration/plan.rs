//! The plan: the difference between the configuration before and after a document was staged.

use std::collections::BTreeSet;

use data_encoding::HEXLOWER;
use quorate_analysis::lockout::Lockouts;
use quorate_api::ClientBatch;
use quorate_api::configuration::{
    ConfigurationPlan, GeneratedSecret, PlanConfiguration, PlannedAction, PlannedChange, PlannedSetting, stored_secret,
};
use quorate_app::Stage;
use quorate_core::{Actor, configuration};
use quorate_message::msg;
use serde_json::{Map, Value, json};

use super::entry::label;
use super::planner::Planner;
use super::sections::{SECTIONS, Section};
use super::{batch, tree};
use crate::admin::configured::device_setup;
use crate::admin::lockouts;
use crate::failure::Failure;
use crate::site::Site;

/// What a plan is made from.
pub(super) enum Asked {
    Document(PlanConfiguration),
    Batch(Box<ClientBatch>),
}

pub(super) struct Plan {
    pub shown: ConfigurationPlan,
    pub stage: Stage,
    pub lockouts: Lockouts,
    pub generated: Vec<GeneratedSecret>,
}

impl Plan {
    pub(super) fn make(site: &Site, actor: Actor, asked: Asked) -> Result<Self, Failure> {
        let state = site.replica.state();
        let mut planner = Planner::new(site, site.administrator.stage(state.clone()), actor);
        let is_document = matches!(asked, Asked::Document(_));
        let mistakes = match asked {
            Asked::Document(document) => planner.run(document)?,
            Asked::Batch(asked) => batch::stage(&mut planner, actor, &asked)?,
        };
        let mut shown = ConfigurationPlan {
            mistakes,
            ..Default::default()
        };
        let mut lockouts = Lockouts::default();
        if shown.mistakes.is_empty() {
            if !planner.stage.fits(actor) {
                return Err(Failure::conflict(msg::plan_too_large(
                    quorate_app::limits::STAGED_BYTES / 1024,
                )));
            }
            shown.changes = changes(&site.at(state.clone()), &planner)?;
            warn_about_clients(&mut planner, &shown.changes);
            shown.warnings = std::mem::take(&mut planner.warnings);
            if is_document {
                shown.unlisted = planner
                    .unlisted()
                    .iter()
                    .map(|(section, name)| label(*section, name))
                    .collect();
            }
            if !shown.changes.is_empty() {
                lockouts = planner.stage.lockouts(actor);
                shown.effect = Some(lockouts::shape(&state, &lockouts));
                if lockouts.users > 0 && !lockouts.stops_scripts && !lockouts.lacks_approvers {
                    shown.lockout_warning = shown.effect.replace(Default::default());
                }
            }
            shown.id = id(&planner.stage, shown.changes.clone(), &lockouts);
        }
        Ok(Self {
            shown,
            stage: planner.stage,
            lockouts,
            generated: planner.generated,
        })
    }
}

fn warn_about_clients(planner: &mut Planner, changes: &[PlannedChange]) {
    let state = planner.site.replica.state();
    let changed = changes.iter().filter(|it| it.entry.section == batch::CLIENTS.key());
    let clients = changed.filter_map(|it| state.client_by_name(&it.entry.name));
    for client in clients.filter(|it| it.enabled && it.is_radius()) {
        for warning in device_setup::warnings(&planner.site, &client.settings) {
            planner.warn(&client.name, &warning);
        }
    }
}

/// The ID ends up in logs, so it covers which secrets change, but not their values.
fn id(stage: &Stage, mut changes: Vec<PlannedChange>, lockouts: &Lockouts) -> String {
    for change in changes.iter_mut().filter(|it| it.action == PlannedAction::Create) {
        // The default for a new signing key is the current time.
        change.settings.retain(|it| it.setting != "active_from_ms");
    }
    let shown = json!([changes, lockouts.users]).to_string();
    HEXLOWER.encode(&configuration::plan_id(stage.version(), shown.as_bytes()).0)
}

fn changes(before: &Site, planner: &Planner) -> Result<Vec<PlannedChange>, Failure> {
    let mut changes = Vec::new();
    for &section in SECTIONS {
        for name in BTreeSet::from_iter([before, &planner.site].into_iter().flat_map(|site| section.names(site))) {
            changes.extend(change(before, planner, section, &name)?);
        }
    }
    Ok(changes)
}

fn change(
    before: &Site,
    planner: &Planner,
    section: &dyn Section,
    name: &str,
) -> Result<Option<PlannedChange>, Failure> {
    let (old, new) = (section.show(before, name)?, section.show(&planner.site, name)?);
    let action = match (&old, &new) {
        (None, _) => PlannedAction::Create,
        (_, None) => PlannedAction::Delete,
        _ => PlannedAction::Change,
    };
    let (entry, mut settings) = (label(section, name), differences(&old.into(), &new.into(), ""));
    settings.retain(|it| !section.naming_fields().contains(&it.setting.as_str()));
    for (_, path) in planner.replaced.iter().filter(|(owner, _)| *owner == entry) {
        if settings.iter().all(|it| it.setting != *path) {
            settings.push(PlannedSetting {
                setting: path.clone(),
                old: stored_secret(),
                new: stored_secret(),
            });
        }
    }
    Ok((!settings.is_empty()).then_some(PlannedChange {
        action,
        entry,
        settings,
    }))
}

fn differences(old: &Value, new: &Value, path: &str) -> Vec<PlannedSetting> {
    let is_table = |value: &Value| value.is_null() || (value.is_object() && *value != stored_secret());
    if old == new {
        Vec::new()
    } else if is_table(old) && is_table(new) {
        let keys = BTreeSet::from_iter([old, new].into_iter().filter_map(Value::as_object).flat_map(Map::keys));
        keys.into_iter()
            .flat_map(|key| differences(&old[key], &new[key], &tree::join(path, key)))
            .collect()
    } else {
        vec![PlannedSetting {
            setting: path.to_owned(),
            old: old.clone(),
            new: new.clone(),
        }]
    }
}
