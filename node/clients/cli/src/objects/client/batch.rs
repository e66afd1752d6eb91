//! `quorate client import` and `quorate client bulk`, which show a plan and apply all of it or nothing.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use quorate_api::configuration::ConfigurationPlan;
use quorate_api::{ApplyClientBatch, ClientBatch, ClientSettings, RadiusSettings, endpoints};
use quorate_import::clients::{ClientFile, RowMistake};
use quorate_import::formats::Charset;
use quorate_import::limits::CLIENT_FILE_BYTES;
use quorate_message::{FieldError, counted};

use crate::{
    configuration::plan,
    exit::{Done, Exit, Failure},
    limits,
    mistake::{self, Mistake},
    objects::Session,
    options::{filled, given},
    output::{Format, remark},
    terminal,
};

#[derive(Debug, Args)]
pub struct Import {
    /// A clients.conf, or a table with the columns name, address and secret; `-` reads standard input
    file: PathBuf,
    /// Encoding of the file, if it is neither UTF-8 nor UTF-16, such as windows-1252
    #[arg(long, value_name = "ENCODING")]
    encoding: Option<Charset>,
    /// Application for the clients that have none in the file
    #[arg(long)]
    application: Option<String>,
    /// Device preset for the clients that have none in the file
    #[arg(long)]
    preset: Option<String>,
    /// Required group for the clients that have none in the file; repeat for more
    #[arg(long, value_name = "GROUP")]
    required_group: Vec<String>,
    /// Label to add to every new client; repeat for more
    #[arg(long)]
    label: Vec<String>,
    /// Whether requests without Message-Authenticator are dropped, if the file does not say [default: true]
    #[arg(long)]
    require_message_authenticator: Option<bool>,
    #[command(flatten)]
    review: Review,
}

impl Import {
    pub async fn perform(self, session: &Session<'_>) -> Done {
        let bytes = terminal::input_from(&self.file, CLIENT_FILE_BYTES)?;
        let file = ClientFile::read(&bytes, self.encoding)
            .map_err(|error| Failure::refused(format!("{} cannot be read: {error}", self.file.display())))?;
        file.notes.iter().for_each(|note| remark(format!("note: {note}")));
        let batch = file.batch(&ClientSettings {
            application: self.application,
            radius: self.preset.map(|id| RadiusSettings {
                preset: Some(id),
                ..RadiusSettings::default()
            }),
            required_groups: given(filled(self.required_group)),
            labels: given(filled(self.label)),
            require_message_authenticator: self.require_message_authenticator,
            ..ClientSettings::default()
        });
        let plan = make_plan(session, &batch).await?;
        let mistakes = file.mistakes(&plan.mistakes);
        if !mistakes.is_empty() {
            let (format, lacking) = (
                session.context.format,
                batch.create.iter().filter(|it| it.application.is_none()).count(),
            );
            // One forgotten option would otherwise be an error in every line.
            let mut failure =
                if format == Format::Text && lacking > 0 && mistakes.iter().any(|it| it.problem.field == "application")
                {
                    let clients = counted(lacking, "client");
                    Failure::new(
                        Exit::Configuration,
                        format!("{} names no application for {clients}", self.file.display()),
                    )
                } else {
                    mistake::failure(&self.file, &Vec::from_iter(mistakes.into_iter().map(in_file)), format)
                };
            if lacking > 0 {
                failure = failure.advise("Use --application for the clients that have no application in the file.");
            }
            return Err(failure.advise("Nothing was changed."));
        }
        self.review
            .finish(session, batch, &plan, "All clients in the file exist.")
            .await
    }
}

fn in_file(RowMistake { line, name, problem }: RowMistake) -> Mistake {
    Mistake {
        line: line as usize,
        setting: match name.is_empty() {
            true => problem.field,
            false => format!("{name}: {}", problem.field),
        },
        problem: problem.problem,
        right: problem.hint,
    }
}

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("changes").required(true).multiple(true)))]
pub struct Bulk {
    /// Names or IDs of the clients
    #[arg(value_name = "CLIENT", required_unless_present = "with_label")]
    clients: Vec<String>,
    /// Select all clients that have this label
    #[arg(long, value_name = "LABEL")]
    with_label: Option<String>,
    /// Add this label; repeat for more
    #[arg(long, value_name = "LABEL", group = "changes")]
    add_label: Vec<String>,
    /// Remove this label; repeat for more
    #[arg(long, value_name = "LABEL", group = "changes")]
    remove_label: Vec<String>,
    /// Use this application
    #[arg(long, group = "changes")]
    application: Option<String>,
    /// Replace the required groups; repeat for more, "" for none
    #[arg(long, value_name = "GROUP", group = "changes")]
    required_group: Vec<String>,
    /// Enable the clients
    #[arg(long, group = "changes", conflicts_with_all = ["disable", "delete"])]
    enable: bool,
    /// Disable the clients
    #[arg(long, group = "changes", conflicts_with = "delete")]
    disable: bool,
    /// Delete the clients
    #[arg(long, group = "changes")]
    #[arg(conflicts_with_all = ["add_label", "remove_label", "application", "required_group"])]
    delete: bool,
    #[command(flatten)]
    review: Review,
}

impl Bulk {
    pub async fn perform(self, session: &Session<'_>) -> Done {
        let batch = ClientBatch {
            create: Vec::new(),
            clients: self.clients,
            with_label: self.with_label,
            add_labels: self.add_label,
            remove_labels: self.remove_label,
            application: self.application,
            required_groups: given(self.required_group).map(filled),
            enabled: (self.enable || self.disable).then_some(self.enable),
            delete: self.delete,
        };
        let plan = make_plan(session, &batch).await?;
        if !plan.mistakes.is_empty() {
            let mistakes = plan.mistakes.iter();
            let lines = mistakes.map(|it| FieldError::new(&it.field, it.problem(), it.hint()).to_string());
            let failure = Failure::refused("some clients cannot be changed; nothing was changed");
            return Err(failure.with_advice(lines.collect()));
        }
        self.review
            .finish(session, batch, &plan, "The clients already have these settings.")
            .await
    }
}

async fn make_plan(session: &Session<'_>, batch: &ClientBatch) -> Done<ConfigurationPlan> {
    let api = session.planning_api()?.with_timeout(limits::CONFIGURATION_TIMEOUT);
    api.tell(endpoints::PLAN_CLIENT_BATCH, &[], batch).await
}

#[derive(Debug, Args)]
struct Review {
    /// Show the plan, without changing anything
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation. Required without a terminal
    #[arg(long)]
    yes: bool,
}

impl Review {
    async fn finish(
        &self,
        session: &Session<'_>,
        batch: ClientBatch,
        plan: &ConfigurationPlan,
        if_unchanged: &str,
    ) -> Done {
        let (format, lockouts) = (session.context.format, session.lockouts().query());
        plan::show(plan, format, self.yes, if_unchanged);
        if self.dry_run || lockouts.preview || plan.changes.is_empty() {
            plan::show_result(plan, None, format);
            return Ok(());
        }
        plan::approve(plan, lockouts.allow_lockout, self.yes)?;
        let request = ApplyClientBatch {
            batch,
            plan: plan.id.clone(),
            allow_lockout: lockouts.allow_lockout,
        };
        let api = session.api()?.with_timeout(limits::CONFIGURATION_TIMEOUT);
        let applied = api
            .tell_and_announce(endpoints::APPLY_CLIENT_BATCH, &[], &request)
            .await?;
        plan::show_result(plan, Some(&applied), format);
        Ok(())
    }
}
