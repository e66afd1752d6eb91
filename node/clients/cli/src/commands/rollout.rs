//! `quorate rollout`: how far the roll-out of MFA has come, and who is missing.

use clap::{Args, Subcommand};
use quorate_api::{PageQuery, RolloutProgress, RolloutQuery, RolloutUser, endpoints};
use quorate_message::{counted, utc};

use crate::{
    Context,
    api::Connection,
    exit::Done,
    listing::Listing,
    output::{Table, remark, shown_or},
    times,
};

/// Show who has enrolled, and who will be locked out at an enrolment deadline
#[derive(Debug, Args)]
#[command(after_help = "\
Dates are settings of applications and users.

Examples:
  quorate application set vpn --wave pilot=14d --others-wait --rollout-emails
  quorate rollout status
  quorate rollout list --due-by 7d --unreachable
  quorate user set bob --enrol-by 21d")]
pub struct RolloutCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show the deadline and the progress of each group
    Status,
    /// List the users who still have to enrol
    List {
        /// Only users whose deadline is at this time or earlier: a duration such as 7d, or a date in UTC
        #[arg(long, value_name = "WHEN")]
        due_by: Option<String>,
        /// Only users whom no email reaches
        #[arg(long)]
        unreachable: bool,
        #[command(flatten)]
        listing: Listing,
    },
}

impl RolloutCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::Status => {
                let progress = api.ask(endpoints::SHOW_ROLLOUT, &[]).await?;
                context.format.show(&progress, status);
                if let Some(emails) = progress.emails.filter(|it| it.too_late > 0) {
                    remark(format!(
                        "warning: {} will reach their deadline before their first email; postpone it, or add a message \
                         gateway",
                        counted(emails.too_late, "user")
                    ));
                }
                Ok(())
            }
            Action::List {
                due_by,
                unreachable,
                listing,
            } => {
                let until_ms = due_by.as_deref().map(times::coming_ms).transpose()?;
                let query = |page: PageQuery| RolloutQuery {
                    limit: page.limit,
                    after: page.after,
                    until_ms,
                    unreachable: unreachable.then_some(true),
                };
                listing
                    .show_by(&api, endpoints::LIST_ROLLOUT_USERS, &[], query, users)
                    .await
            }
        }
    }
}

fn status(progress: &RolloutProgress) -> String {
    let Some(emails) = &progress.emails else {
        return groups(progress);
    };
    let (waiting, ends) = (counted(emails.waiting, "email"), utc(emails.ends_ms));
    format!(
        "{}\n\n{waiting} waiting, the last until about {ends}.",
        groups(progress).trim_end()
    )
}

fn groups(progress: &RolloutProgress) -> String {
    Table::of(&progress.groups)
        .column("APPLICATION", |it| &it.application)
        .column("GROUP", |it| shown_or(it.group.as_ref(), "everyone else"))
        .column("DEADLINE", |it| deadline(it.deadline_ms))
        .column("ENROLLED", |it| it.enrolled.to_string())
        .column("MISSING", |it| it.missing.to_string())
        .render("No application has an enrolment deadline.")
}

fn users(missing: &[RolloutUser]) -> String {
    let mut sorted = Vec::from_iter(missing);
    sorted.sort_by_key(|it| (it.deadline_ms.unwrap_or(u64::MAX), &it.user));
    Table::of(sorted)
        .column("USER", |it| &it.user)
        .column("DEADLINE", |it| deadline(it.deadline_ms))
        .column("APPLICATION", |it| &it.application)
        .column("WARNED", |it| shown_or(it.warned_ms.map(utc), "-"))
        .column("UNREACHABLE", |it| {
            shown_or(it.unreachable.as_ref(), "-").replace('_', " ")
        })
        .render("No matching users have to enrol.")
}

fn deadline(at_ms: Option<u64>) -> String {
    match at_ms {
        Some(0) => "now (requires MFA)".to_owned(),
        _ => shown_or(at_ms.map(utc), "no date yet"),
    }
}
