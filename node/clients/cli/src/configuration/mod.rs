//! `quorate config export` and `quorate config apply`: the cluster's configuration as a TOML file.

mod file;
pub(crate) mod plan;
mod references;
mod variables;
mod write;

use std::path::PathBuf;

use clap::Args;
use quorate_api::FieldProblem;
use quorate_api::configuration::{AppliedConfiguration, ApplyConfiguration, ConfigurationPlan, PlanConfiguration};
use quorate_api::endpoints;

use self::file::File;
use crate::api::{Api, Connection};
use crate::commands::pending::Within;
use crate::exit::Done;
use crate::lockouts::LockoutOptions;
use crate::output::Format;
use crate::{Context, limits, mistake};

/// Print the cluster's whole configuration as TOML, with references in place of secrets
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  quorate config export > cluster.toml")]
pub struct Export {
    #[command(flatten)]
    at: Connection,
}

impl Export {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?.with_timeout(limits::CONFIGURATION_TIMEOUT);
        let configuration = api.ask(endpoints::EXPORT_CONFIGURATION, &[]).await?;
        crate::version::warn_if_older(&api).await;
        context.format.show(&configuration, write::document);
        Ok(())
    }
}

/// Make the cluster's configuration match a file: show the plan, ask, and apply all of it or nothing
///
/// Exits with 5 if the file has errors, and reports each one with its line.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate config apply cluster.toml --preview
  quorate config apply cluster.toml --confirm-within 10m
  quorate config apply cluster.toml --prune --yes")]
pub struct Apply {
    /// A file in the format of `quorate config export`; `-` reads standard input
    file: PathBuf,
    /// Delete the objects that the file does not list
    #[arg(long)]
    prune: bool,
    /// Do not ask for confirmation. Required without a terminal
    #[arg(long)]
    yes: bool,
    /// Apply the file only if its plan still has this ID, which --preview prints
    #[arg(long, value_name = "ID", conflicts_with = "preview")]
    plan: Option<String>,
    #[command(flatten)]
    lockouts: LockoutOptions,
    #[command(flatten)]
    within: Within,
    #[command(flatten)]
    at: Connection,
}

impl Apply {
    pub async fn perform(self, context: &Context) -> Done {
        let file = File::read(&self.file)?;
        let api = self.at.api(context)?.with_timeout(limits::CONFIGURATION_TIMEOUT);
        let plan = self.make_plan(&api, &file, context.format).await?;
        plan::show(&plan, context.format, self.yes, "The cluster already matches the file.");
        let applied = match self.lockouts.is_preview() || plan.changes.is_empty() {
            true => None,
            false => Some(self.apply(api, file, &plan).await?),
        };
        plan::show_result(&plan, applied.as_ref(), context.format);
        Ok(())
    }

    async fn make_plan(&self, api: &Api, file: &File, format: Format) -> Done<ConfigurationPlan> {
        let request = PlanConfiguration {
            configuration: file.configuration.clone(),
            prune: self.prune,
        };
        let plan = api.tell(endpoints::PLAN_CONFIGURATION, &[], &request).await;
        let reported: &[FieldProblem] = plan.as_ref().map_or(&[], |plan| &plan.mistakes);
        let (reported, is_cut_off) = match reported {
            [first @ .., last]
                if last.field == "mistakes" && last.problem().code() == Some("has_more_entries_than") =>
            {
                (first, true)
            }
            all => (all, false),
        };
        let mistakes = file.mistakes(reported);
        if mistakes.is_empty() {
            return plan;
        }
        let mut failure = mistake::failure(&self.file, &mistakes, format);
        if is_cut_off {
            failure = failure.advise("The file has more errors. Fix these, then run the command again.");
        }
        Err(match plan {
            Ok(_) => failure,
            Err(other) => failure.advise(format!("The settings were not checked: {}.", other.message)),
        }
        .advise("Nothing was changed."))
    }

    async fn apply(&self, api: Api, file: File, plan: &ConfigurationPlan) -> Done<AppliedConfiguration> {
        let request = ApplyConfiguration {
            configuration: file.configuration,
            prune: self.prune,
            plan: self.plan.as_ref().unwrap_or(&plan.id).clone(),
            allow_lockout: self.lockouts.query().allow_lockout,
        };
        plan::approve(plan, request.allow_lockout, self.yes)?;
        self.within
            .over(api)
            .tell_and_announce(endpoints::APPLY_CONFIGURATION, &[], &request)
            .await
    }
}
