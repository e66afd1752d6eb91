//! The sessions of users, listed and ended by `quorate user`.

use quorate_api::{UserSession, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Api,
    exit::Done,
    listing::Listing,
    output::{Table, or_dash, yes_no},
};

/// Lists a user's sessions, newest first.
pub(super) async fn list(api: &Api, user: &str, listing: &Listing) -> Done {
    listing.show(api, endpoints::LIST_SESSIONS, &[user], table).await
}

/// Ends one session of a user, or all.
pub(super) async fn end(api: &Api, context: &Context, user: &str, session: Option<String>) -> Done {
    match session {
        Some(session) => {
            api.order(endpoints::END_SESSION, &[user, &session]).await?;
            context.done(format!("Ended session {session}."));
        }
        None => {
            api.order(endpoints::END_SESSIONS, &[user]).await?;
            context.done(format!("Ended all sessions of {user}."));
        }
    }
    Ok(())
}

fn table(sessions: &[UserSession]) -> String {
    let time = |at_ms| if at_ms == 0 { "-".to_owned() } else { utc(at_ms) };
    Table::of(sessions)
        .column("SESSION", |session| &session.id)
        .column("SSO", |session| yes_no(session.single_sign_on))
        .column("CLIENTS", |session| or_dash(&session.clients.join(", ")))
        .column("ADDRESS", |session| or_dash(&session.address))
        .column("BROWSER", |session| {
            or_dash(if session.offline {
                "(offline access)"
            } else {
                &session.browser
            })
        })
        .column("STARTED", |session| time(session.started_ms))
        .column("EXPIRES", |session| time(session.expires_ms))
        .column("KIND", |session| or_dash(&session.kind))
        .render("No sessions.")
}
