//! `quorate rollout`: how far the roll-out of MFA has come, and who is missing.

use clap::{Args, Subcommand};
use quorate_api::{
    Application, ApplicationSettings, ConfiguredObject, PageQuery, RolloutProgress, RolloutQuery, RolloutUser,
    endpoints,
};
use quorate_message::{counted, utc};

use crate::{
    Context,
    api::{Api, Connection},
    commands::group,
    exit::{Done, Exit, Failure},
    listing::Listing,
    lockouts::LockoutOptions,
    objects::application,
    output::{Table, remark, shown_or},
    times,
};

/// Set enrolment deadlines, and show who still has to enrol
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate rollout set pilot 14d --application vpn --rollout-emails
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
    /// Set the deadline of one group, and keep the others. An application that asks only for a password will also ask
    /// for a code
    Set {
        #[command(flatten)]
        whose: Whose,
        /// A duration such as 14d, or a date in UTC
        when: String,
        /// Email invitations now, and reminders before the deadline
        #[arg(long)]
        rollout_emails: Option<bool>,
    },
    /// Remove the deadline of one group, and keep the others. Its users get that of another group that they are in, or of everyone else
    Delete(Whose),
}

#[derive(Debug, Args)]
struct Whose {
    /// The group; "" for everyone else
    group: String,
    /// Name or ID of the application [default: the only one with a roll-out]
    #[arg(long)]
    application: Option<String>,
    #[command(flatten)]
    lockouts: LockoutOptions,
}

impl Whose {
    fn group(&self) -> Option<&str> {
        Some(self.group.as_str()).filter(|group| !group.is_empty())
    }

    async fn application(&self, api: &Api) -> Done<Application> {
        if let Some(name) = &self.application {
            return api.ask(Application::SHOW, &[name]).await;
        }
        let (mut all, _) = api.list(Application::LIST, &[], usize::MAX).await?;
        all.retain(|it| !it.waves.is_empty() || it.passthru_until_ms.is_some() || it.others_wait);
        match <[_; 1]>::try_from(all) {
            Ok([only]) => Ok(only),
            Err(_) => {
                Err(Failure::refused("no single application has a roll-out").advise("name one with --application"))
            }
        }
    }

    /// Sends settings that were derived from `current`, and shows the deadlines that result.
    async fn change(&self, api: &Api, current: &Application, settings: &ApplicationSettings) -> Done {
        let at_revision = api.clone().at_revision(current.revision);
        let sent = at_revision
            .tell_carefully(Application::CHANGE, &[&current.id], settings, &self.lockouts)
            .await?;
        if sent.is_some() {
            api.format.show(&api.ask(endpoints::SHOW_ROLLOUT, &[]).await?, status);
        }
        Ok(())
    }
}

async fn set(api: &Api, whose: &Whose, when: &str, rollout_emails: Option<bool>) -> Done {
    let (until_ms, current) = (times::deadline_ms(when)?, whose.application(api).await?);
    if until_ms == 0 {
        return Err(Failure::refused("a deadline needs a date").advise("to remove one, use `quorate rollout delete`"));
    }
    let settings = ApplicationSettings {
        rollout_emails,
        ..current.with_deadline(whose.group(), until_ms)
    };
    whose.change(api, &current, &settings).await?;
    if let Some(name) = whose.group() {
        group::warn_if_empty(api, name).await;
    }
    match rollout_emails.unwrap_or(current.rollout_emails) {
        true => application::warn_of_missing_portal_or_gateway(api).await,
        false => remark("Next, invite the users: add --rollout-emails, or run `quorate invitation send`"),
    }
    Ok(())
}

async fn delete(api: &Api, whose: &Whose) -> Done {
    let current = whose.application(api).await?;
    let settings = current.without_deadline(whose.group());
    if whose.group().is_some() && settings.waves.as_ref() == Some(&current.waves) {
        let message = format!("the group {} has no deadline in {}", whose.group, current.name);
        return Err(Failure::new(Exit::NotFound, message).advise("see `quorate rollout status`"));
    }
    whose.change(api, &current, &settings).await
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
            Action::Set {
                whose,
                when,
                rollout_emails,
            } => set(&api, &whose, &when, rollout_emails).await,
            Action::Delete(whose) => delete(&api, &whose).await,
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
