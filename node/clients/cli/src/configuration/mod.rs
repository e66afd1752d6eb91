//! `quorate config export` and `quorate config apply`: the cluster's configuration as a TOML file.

mod file;
mod plan;
mod references;
mod variables;
mod write;

use std::path::PathBuf;

use clap::Args;
use quorate_api::FieldProblem;
use quorate_api::configuration::{AppliedConfiguration, ApplyConfiguration, ConfigurationPlan, PlanConfiguration};
use quorate_api::endpoints;
use quorate_message::counted;
use serde_json::json;

use self::file::File;
use crate::api::{Api, Connection};
use crate::commands::pending::Within;
use crate::confirm::confirm;
use crate::exit::{Done, Failure};
use crate::lockouts::LockoutOptions;
use crate::output::{Format, json, remark, say};
use crate::{Context, limits, mistake, terminal};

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
        match context.format {
            Format::Text => say(plan::text(&plan)),
            Format::Json if terminal::is_interactive() && !self.yes => remark(plan::text(&plan)),
            Format::Json => {}
        }
        let applied = match self.lockouts.is_preview() || plan.changes.is_empty() {
            true => None,
            false => Some(self.apply(api, file, &plan).await?),
        };
        match (context.format, &applied) {
            (Format::Json, _) => say(json(&json!({"ok": true, "plan": plan, "applied": applied}))),
            (Format::Text, Some(applied)) => say(plan::result(&plan, applied)),
            (Format::Text, None) if plan.changes.is_empty() => {}
            (Format::Text, None) => remark("This was a preview. Nothing was changed."),
        }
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
        let locked_out = plan.effect.as_ref().map_or(0, |effect| effect.would_lock_out);
        if locked_out > 0 && !request.allow_lockout {
            let message = format!(
                "the plan would lock out {}; nothing was changed",
                counted(locked_out, "user")
            );
            return Err(Failure::refused(message).advise("--allow-lockout applies it anyway"));
        }
        confirm(self.yes, "Apply this plan?")?;
        self.within
            .over(api)
            .tell_and_announce(endpoints::APPLY_CONFIGURATION, &[], &request)
            .await
    }
}
