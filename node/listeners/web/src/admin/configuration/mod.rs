//! Exports the whole configuration as one document, and applies such a document.
//!
//! Nothing here validates a setting. The [`planner`] turns each entry into an ordinary request, and runs it on a staged
//! copy of the state. The plan is the difference between the configuration before and after that.

mod appearance;
mod batch;
mod clients;
mod defaults;
mod entry;
mod fields;
mod kinds;
mod objects;
mod plan;
mod planner;
mod sections;
mod singles;
mod templates;
mod tree;

use quorate_api::configuration::{
    AppliedConfiguration, ApplyConfiguration, Configuration, ConfigurationPlan, PlanConfiguration,
};
use quorate_api::{ApplyClientBatch, ClientBatch, ConfirmQuery, Nothing};
use quorate_app::AdminError;
use quorate_core::{Actor, Level};
use quorate_message::msg;
use serde_json::Value;

use self::plan::{Asked, Plan};
use self::sections::SECTIONS;
use super::{lockouts, pending, weakest};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

pub(crate) async fn export(call: Call<Nothing>) -> Answer<Configuration> {
    let site = call.site.at(call.site.replica.state());
    off_thread(move || document(&site)).await.map(Reply::plain)
}

pub(crate) async fn plan(call: Call<PlanConfiguration>) -> Answer<ConfigurationPlan> {
    show_plan(&call.site, call.actor, Asked::Document(call.body)).await
}

pub(crate) async fn plan_batch(call: Call<ClientBatch>) -> Answer<ConfigurationPlan> {
    show_plan(&call.site, call.actor, Asked::Batch(Box::new(call.body))).await
}

async fn show_plan(site: &Site, actor: Actor, asked: Asked) -> Answer<ConfigurationPlan> {
    let Plan { mut shown, stage, .. } = make_plan(site, actor, asked).await?;
    if let Some(effect) = &mut shown.effect {
        let (state, limit) = (stage.administrator.state(), quorate_api::limits::PAGE_DEFAULT as usize);
        effect.weakened = stage
            .weakened()
            .await
            .map(|ways| weakest::shape(&state, actor, &ways, 0, limit));
    }
    Ok(Reply::plain(shown))
}

pub(crate) async fn apply(call: Call<ApplyConfiguration>) -> Answer<AppliedConfiguration> {
    let ConfirmQuery { confirm_within_ms } = call.query()?;
    let ApplyConfiguration {
        configuration,
        prune,
        plan: reviewed,
        allow_lockout,
    } = call.body;
    let asked = Asked::Document(PlanConfiguration { configuration, prune });
    apply_plan(
        &call.site,
        call.actor,
        asked,
        &reviewed,
        allow_lockout,
        confirm_within_ms,
    )
    .await
}

pub(crate) async fn apply_batch(call: Call<ApplyClientBatch>) -> Answer<AppliedConfiguration> {
    let ConfirmQuery { confirm_within_ms } = call.query()?;
    let ApplyClientBatch {
        batch,
        plan,
        allow_lockout,
    } = call.body;
    let asked = Asked::Batch(Box::new(batch));
    apply_plan(&call.site, call.actor, asked, &plan, allow_lockout, confirm_within_ms).await
}

async fn apply_plan(
    site: &Site,
    actor: Actor,
    asked: Asked,
    reviewed: &str,
    allow_lockout: bool,
    confirm_within_ms: Option<u64>,
) -> Answer<AppliedConfiguration> {
    let plan = make_plan(site, actor, asked).await?;
    if !plan.shown.mistakes.is_empty() {
        return Err(Failure::invalid(plan.shown.mistakes));
    }
    if plan.shown.id != reviewed {
        return Err(Failure::conflict(msg::plan_outdated()));
    }
    if plan.shown.changes.is_empty() {
        return Ok(Reply::plain(AppliedConfiguration::default()));
    }
    if plan.lockouts.stops_scripts && !allow_lockout {
        return Err(lockouts::refusal(site, plan.lockouts));
    }
    let warning = lockouts::header(&site.replica.state(), &plan.lockouts).filter(|_| !allow_lockout);
    let id = plan.stage.commit(actor, confirm_within_ms).await?;
    site.administrator.directories.bind_new_names().await;
    let state = site.replica.state();
    Ok(Reply::plain(AppliedConfiguration {
        secrets: plan.generated,
        pending: id.and_then(|id| state.pending_change(id)).map(|it| pending::shape(it)),
    })
    .locked_out(warning))
}

async fn make_plan(site: &Site, actor: Actor, asked: Asked) -> Result<Plan, Failure> {
    if site.replica.state().level() < Level::THIRD {
        return Err(AdminError::LevelTooLow.into());
    }
    let site = site.clone();
    off_thread(move || Plan::make(&site, actor, asked)).await
}

fn document(site: &Site) -> Result<Configuration, Failure> {
    let mut document = Configuration::default();
    for section in SECTIONS {
        let mut entries = Vec::new();
        for name in section.names(site) {
            entries.extend(section.show(site, &name)?.map(|entry| section.exported(entry)));
        }
        let value = match section.is_list() {
            true => Value::Array(entries),
            false => entries.pop().unwrap_or_default(),
        };
        document.0.insert(section.key().to_owned(), value);
    }
    Ok(document)
}

/// Thousands of objects take too long for the threads that answer logins.
async fn off_thread<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    tokio::task::spawn_blocking(work).await.map_err(Failure::internal)?
}

/// Runs a handler or a use case within [`off_thread`].
fn wait<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Handle::current().block_on(work)
}
