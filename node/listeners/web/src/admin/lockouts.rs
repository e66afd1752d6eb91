//! Changes that could lock out users: whether to preview, refuse or force them, and the matching response.

use axum::http::HeaderValue;
use quorate_api::{Lockout, LockoutQuery, Lockouts, PreviewQuery, Previewed, Safeguard, limits::PAGE_DEFAULT};
use quorate_app::{AdminError, ChangeOptions, LockoutPolicy, is_weakening_watched};
use quorate_core::{Actor, State};
use quorate_message::msg;

use super::{name_of, user_name, weakest};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

/// The options that the query chooses for a change, among those that its safeguard offers.
///
/// # Errors
/// `invalid`, if the query asks both to preview and to allow lockouts, or has other parameters.
pub(super) fn options<Req>(call: &Call<Req>, safeguard: Safeguard) -> Result<ChangeOptions, Failure> {
    let query = match safeguard {
        // These endpoints have always ignored other parameters.
        Safeguard::Preview => LockoutQuery {
            preview: call.query::<PreviewQuery>()?.preview,
            allow_lockout: call
                .query::<LockoutQuery>()
                .is_ok_and(|it| it.allow_lockout && !it.preview),
            confirm_within_ms: None,
        },
        Safeguard::Confirmation | Safeguard::LockoutCheck => call.query()?,
    };
    let lockout_policy = match (query.preview, query.allow_lockout) {
        (true, true) => {
            let problem = msg::cannot_be_combined("allow_lockout");
            return Err(Failure::field("preview", problem, msg::set_only_one()));
        }
        (true, false) => LockoutPolicy::Preview,
        (false, true) => LockoutPolicy::Allow,
        (false, false) if call.is_from_console => LockoutPolicy::Refuse,
        (false, false) if safeguard == Safeguard::LockoutCheck => LockoutPolicy::RefuseOrWarn,
        (false, false) => LockoutPolicy::Warn,
    };
    Ok(ChangeOptions {
        lockout_policy,
        confirm_within_ms: query.confirm_within_ms,
    })
}

/// The object with its revision, or the names of the users whom the change would lock out.
pub(super) fn reply<T, Res>(
    site: &Site,
    actor: Actor,
    made: Result<T, AdminError>,
    show: impl FnOnce(T) -> Reply<Res>,
) -> Answer<Previewed<Res>> {
    try_reply(site, actor, made, |made| Ok(show(made)))
}

/// Like [`reply`], for an object that cannot always be shown.
pub(super) fn try_reply<T, Res>(
    site: &Site,
    actor: Actor,
    made: Result<T, AdminError>,
    show: impl FnOnce(T) -> Answer<Res>,
) -> Answer<Previewed<Res>> {
    match made {
        Ok(made) => Ok(show(made)?.map(Previewed::Made)),
        Err(error) => Ok(preview(site, actor, error)?.map(Previewed::Preview)),
    }
}

/// The response to a change that was not made: its preview if one was requested, or else the failure.
fn preview(site: &Site, actor: Actor, error: AdminError) -> Answer<Lockouts> {
    match error {
        AdminError::Previewed(found, weakened) => {
            let state = site.replica.state();
            let mut lockouts = shape(&state, &found);
            // Released clients reject a preview with a field that they do not know, so only those who ask get it.
            let header = match is_weakening_watched() {
                true => {
                    lockouts.weakened =
                        weakened.map(|ways| weakest::shape(&state, actor, &ways, 0, PAGE_DEFAULT as usize));
                    None
                }
                false => weakened.and_then(|ways| weakest::header(&state, actor, &ways)),
            };
            Ok(Reply::previewed(lockouts, header))
        }
        AdminError::WouldLockOut(found) => Err(refusal(site, found)),
        error => Err(error.into()),
    }
}

/// Refuses a change because it would lock out these users.
pub(super) fn refusal(site: &Site, found: quorate_analysis::lockout::Lockouts) -> Failure {
    let lockouts = shape(&site.replica.state(), &found);
    let mut failure = Failure::from(AdminError::WouldLockOut(found));
    failure.problem.lockouts = Some(lockouts);
    failure
}

/// The value of [`quorate_api::LOCKED_OUT_HEADER`], if anyone is locked out.
pub(crate) fn header(state: &State, found: &quorate_analysis::lockout::Lockouts) -> Option<HeaderValue> {
    let mut lockouts = (found.users > 0).then(|| shape(state, found))?;
    lockouts.first.truncate(limits::LOCKOUTS_IN_HEADER);
    HeaderValue::from_bytes(&serde_json::to_vec(&lockouts).ok()?).ok()
}

/// The users whom a change would lock out, by name.
pub(super) fn shape(state: &State, found: &quorate_analysis::lockout::Lockouts) -> Lockouts {
    let first = found.first.iter().map(|(user, application)| Lockout {
        user: user_name(state, *user),
        application: name_of(state, *application),
    });
    Lockouts {
        would_lock_out: found.users,
        first: first.collect(),
        weakened: None,
    }
}
