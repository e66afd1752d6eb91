//! `quorate radius-session`: the sessions that RADIUS devices report.

use clap::{Args, Subcommand};
use quorate_api::{PageQuery, RadiusSession, RadiusSessionQuery, RadiusSessionStatus, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Connection,
    exit::Done,
    listing::Listing,
    output::{Table, or_dash, shown_or},
};

/// List and disconnect sessions at VPN gateways and other RADIUS devices
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate radius-session list --user alice
  quorate radius-session disconnect acct-00c0ffee00c0ffee")]
pub struct RadiusSessionCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List active sessions, newest first
    List {
        /// Only the sessions of this user
        #[arg(long)]
        user: Option<String>,
        /// Only the sessions at this client
        #[arg(long)]
        client: Option<String>,
        /// Only sessions with this text in the user name, the station or the assigned address
        #[arg(long, value_name = "TEXT")]
        contains: Option<String>,
        /// Also list sessions that have ended recently
        #[arg(long)]
        include_ended: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Ask the device to end a session
    Disconnect {
        /// ID of the session, as in `quorate radius-session list`
        session: String,
    },
}

impl RadiusSessionCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::List {
                user,
                client,
                contains,
                include_ended,
                listing,
            } => {
                let query = |PageQuery { limit, after }| RadiusSessionQuery {
                    limit,
                    after,
                    user: user.clone(),
                    client: client.clone(),
                    contains: contains.clone(),
                    include_ended: Some(include_ended),
                };
                listing
                    .show_by(&api, endpoints::LIST_RADIUS_SESSIONS, &[], query, table)
                    .await
            }
            Action::Disconnect { session } => {
                api.order(endpoints::DISCONNECT_RADIUS_SESSION, &[&session]).await?;
                context.done(
                    "Requested the disconnect. For the result, run `quorate radius-session list --include-ended`."
                        .into(),
                );
                Ok(())
            }
        }
    }
}

fn table(sessions: &[RadiusSession]) -> String {
    Table::of(sessions)
        .column("SESSION", |session| &session.id)
        .column("USER", |session| or_dash(&session.user_name))
        .column("CLIENT", |session| &session.client)
        .column("STATION", |session| shown_or(session.station.as_ref(), "-"))
        .column("ADDRESS", |session| shown_or(session.framed_address.as_ref(), "-"))
        .column("STARTED", |session| utc(session.started_ms))
        .column("STATUS", status)
        .render("No sessions.")
}

fn status(session: &RadiusSession) -> String {
    let status = match session.status {
        RadiusSessionStatus::Active => "active",
        RadiusSessionStatus::Disconnecting => "disconnecting",
        RadiusSessionStatus::DisconnectRejected => "disconnect rejected",
        RadiusSessionStatus::DisconnectUnanswered => "disconnect unanswered",
        RadiusSessionStatus::Disconnected => "disconnected",
        RadiusSessionStatus::Ended => "ended",
    };
    session
        .error_cause
        .map_or_else(|| status.to_owned(), |cause| format!("{status} (Error-Cause {cause})"))
}
