//! `quorate invitation`: invites users without a token to enrol one, reminds them, and lists open invitations.

use clap::{ArgGroup, Args, Subcommand};
use quorate_api::{Confidential, EnrolmentLink, Invitation, Invite, Invited, SendEnrolmentLink, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::{Api, Connection},
    exit::Done,
    listing::Listing,
    output::{Table, facts, or_dash, quoted, remark, shown_or},
};

/// Invite users without a token to enrol, send reminders, and list open invitations
#[derive(Debug, Args)]
#[command(after_help = "\
An invitation is valid for a week. If it cannot be sent by email, its code is
shown once, so that you can give it to the user.

Examples:
  quorate invitation send --group sales --dry-run
  quorate invitation send --everybody
  quorate invitation link alice --lost-phone
  quorate invitation list
  quorate invitation remind --everybody")]
pub struct InvitationCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Invite users who have neither a token nor a valid invitation
    Send(Recipients),
    /// Email a new invitation to users who have not enrolled yet. It replaces their previous invitation
    Remind(Recipients),
    /// List users who were invited and have not enrolled yet
    List(Listing),
    /// Send one user an enrolment link, for a first token or in place of a lost one
    Link {
        /// Name or ID of the user
        user: String,
        /// Block all tokens on the user's phone, and end the user's sessions
        #[arg(long)]
        lost_phone: bool,
        /// Block this token, and end the user's sessions
        #[arg(long, value_name = "TOKEN")]
        lost: Option<String>,
    },
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("who").required(true))]
struct Recipients {
    /// Names or IDs of users
    #[arg(group = "who")]
    users: Vec<String>,
    /// Select the members of this group
    #[arg(long, group = "who")]
    group: Option<String>,
    /// Select all users who have no token, or only passkeys
    #[arg(long, group = "who")]
    everybody: bool,
    /// Show what would happen, without sending anything
    #[arg(long)]
    dry_run: bool,
}

impl InvitationCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let (recipients, remind) = match self.action {
            Action::List(listing) => return listing.show(&api, endpoints::LIST_INVITATIONS, &[], awaited).await,
            Action::Link { user, lost_phone, lost } => {
                let is_loss = lost_phone || lost.is_some();
                let request = SendEnrolmentLink { lost_phone, lost };
                let sent = api.tell(endpoints::SEND_ENROLMENT_LINK, &[&user], &request).await?;
                context.format.show(&sent, link);
                if is_loss && let Ok((tokens, _)) = api.list(endpoints::LIST_TOKENS, &[&user], usize::MAX).await {
                    remark("Tokens marked LOST are blocked. Ask the user whether any others were also lost.");
                    remark(super::token::table("No tokens.")(&tokens));
                }
                return Ok(());
            }
            Action::Send(recipients) => (recipients, false),
            Action::Remind(recipients) => (recipients, true),
        };
        let invite = Invite {
            users: recipients.users,
            group: recipients.group.clone(),
            everybody: recipients.everybody,
            remind,
            dry_run: recipients.dry_run,
            after: None,
        };
        let mut rows = Vec::new();
        let ended = in_rounds(&api, invite, &mut rows).await;
        // Codes are shown only once, so also if a later round has failed.
        if ended.is_ok() || !rows.is_empty() {
            context.format.show(&rows, |rows| results(rows));
        }
        if let Some(group) = recipients.group.filter(|_| ended.is_ok() && rows.is_empty()) {
            super::group::warn_if_empty(&api, &group).await;
        }
        if rows.iter().any(|row| row.code.is_some()) {
            remark(
                "note: to enrol at a portal, users also need their password; if a user has none, run \
                 `quorate user set USER --password`",
            );
        }
        if rows.iter().any(|row| row.result == "queued") {
            remark(
                "note: emails marked \"queued\" are sent when the daily limit of a message gateway has room for them; \
                 `quorate rollout status` shows how long that takes",
            );
        }
        if rows.iter().any(|row| row.result == "had_factor") {
            remark(
                "note: a directory has removed the factor of users marked \"had factor\"; verify their identity, \
                 run `quorate user allow-enrolment USER`, and invite them again",
            );
        }
        if rows.iter().any(|row| row.result == "nowhere_to_enrol") {
            remark(
                "note: users marked \"nowhere to enrol\" got no email, because it would not work; create a portal \
                 that allows them to enrol, and invite them again",
            );
        }
        if recipients.dry_run {
            remark("This was a dry run: no one was invited.");
        }
        ended
    }
}

/// Invites a user who was just created, and chooses a password at the link.
pub(super) async fn send_first(api: &Api, user: &str) -> Done {
    let request = SendEnrolmentLink::default();
    let sent = api.tell(endpoints::SEND_ENROLMENT_LINK, &[user], &request).await;
    remark(match &sent {
        Ok(sent) => format!("The invitation was sent to {}.", sent.mailed_to),
        Err(_) => format!(
            "The user was created, but not invited. To try again: quorate invitation link {}",
            quoted(user)
        ),
    });
    sent.map(drop)
}

async fn in_rounds(api: &Api, mut invite: Invite, rows: &mut Vec<Invited>) -> Done {
    loop {
        let page = api.tell(endpoints::INVITE, &[], &invite).await?;
        rows.extend(page.items);
        invite.after = page.next;
        if invite.after.is_none() {
            return Ok(());
        }
    }
}

fn results(rows: &[Invited]) -> String {
    Table::of(rows)
        .column("USER", |row| &row.user)
        .column("RESULT", |row| row.result.replace('_', " "))
        .column("CODE TO HAND OVER", |row| {
            row.code.as_ref().map_or("-", Confidential::expose)
        })
        .render("No one needs an invitation.")
}

fn link(sent: &EnrolmentLink) -> String {
    let secret = |value: &Option<Confidential>| shown_or(value.as_ref().map(Confidential::expose), "-");
    facts(&[
        ("result", sent.result.replace('_', " ")),
        ("emailed to", or_dash(&sent.mailed_to)),
        ("valid until", utc(sent.expires_ms)),
        ("portal", shown_or(sent.portal_url.as_ref(), "-")),
        ("link to hand over", secret(&sent.link)),
        ("code to hand over", secret(&sent.code)),
    ])
}

fn awaited(invitations: &[Invitation]) -> String {
    let mut sorted = Vec::from_iter(invitations);
    sorted.sort_by_key(|one| &one.user);
    let until = |one: &Invitation| match one.expires_ms {
        Some(expires_ms) if one.valid => utc(expires_ms),
        _ if one.queued => "queued".to_owned(),
        _ => "no longer valid".to_owned(),
    };
    Table::of(sorted)
        .column("USER", |one| &one.user)
        .column("MAILED TO", |one| or_dash(&one.mailed_to))
        .column("VALID UNTIL", until)
        .column("GROUPS", |one| or_dash(&one.groups.join(", ")))
        .render("No open invitations.")
}
