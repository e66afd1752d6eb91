//! Pending changes, which wait to be confirmed.

use quorate_api::{ConfirmQuery, Nothing, Page, PendingChange};
use quorate_app::ChangeOptions;
use quorate_core::{Actor, State};

use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

/// The options of a change that can be pending, but has no preview.
///
/// # Errors
/// `invalid`, if the query has other parameters.
pub(super) fn options<Req>(call: &Call<Req>) -> Result<ChangeOptions, Failure> {
    let ConfirmQuery { confirm_within_ms } = call.query()?;
    Ok(ChangeOptions {
        confirm_within_ms,
        ..ChangeOptions::default()
    })
}

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<PendingChange>> {
    Ok(Reply::plain(Page::whole(waiting(&call.site.replica.state()))))
}

pub(crate) async fn confirm(call: Call<Nothing>) -> Answer<PendingChange> {
    let administrator = &call.site.administrator;
    let pending = administrator.pending.find_pending(call.name())?;
    administrator.pending.confirm_change(call.actor, pending.id).await?;
    Ok(Reply::plain(shape(&pending)))
}

pub(crate) async fn take_back(call: Call<Nothing>) -> Answer<PendingChange> {
    let administrator = &call.site.administrator;
    let pending = administrator.pending.find_pending(call.name())?;
    administrator.pending.take_back_change(call.actor, pending.id).await?;
    Ok(Reply::plain(shape(&pending)))
}

/// All pending changes, the next one to expire first.
pub(super) fn waiting(state: &State) -> Vec<PendingChange> {
    let mut waiting: Vec<PendingChange> = state.pending().map(|pending| shape(pending)).collect();
    waiting.sort_by_key(|pending| pending.until_ms);
    waiting
}

pub(super) fn shape(pending: &quorate_core::Pending) -> PendingChange {
    PendingChange {
        id: pending.id.to_string(),
        change: pending.kind.into_str().to_owned(),
        object: pending.object().to_string(),
        name: pending.name.to_string(),
        actor: match pending.actor {
            Actor::Root { uid } => format!("uid {uid}"),
            Actor::ApiToken { id, .. } => id.to_string(),
            Actor::Agent { id, .. } => id.to_string(),
            Actor::Directory { id } => id.to_string(),
            Actor::Visitor { source } | Actor::Nas { source, .. } => source.to_string(),
            Actor::Owner { user } | Actor::Session { user, .. } => user.to_string(),
        },
        changed_ms: pending.changed_ms,
        until_ms: pending.until_ms,
        revision: pending.revision.0,
    }
}
