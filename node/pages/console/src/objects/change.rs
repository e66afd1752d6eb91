//! Sending a form as a change that can be previewed or undone. The policy and the roles are changed this way too.

use std::hash::{DefaultHasher, Hash, Hasher};

use quorate_api::{Endpoint, Previewed, Safeguard};
use quorate_ui::form::locked_out;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::api::Call;
use crate::prelude::*;
use crate::{groups, ways_in};

/// The field that says after what time a change is undone, unless it is confirmed.
pub(crate) const CONFIRM_WITHIN: &str = "confirm_within_ms";

/// The field with the [`digest`] of the request whose preview the visitor has accepted.
const ACCEPTED: &str = "accepted_preview";

/// The hidden button takes the Enter key, which must not accept a preview.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<input type="submit" hidden>
<div class="row"><button class="danger" name="{{ self::ACCEPTED }}" value="{{ digest }}">
{{- t("Allow these weaker logins and save") }}</button></div>"#
)]
struct AcceptPreview {
    digest: String,
}

/// Makes a change whose form may have an [`undo_field`].
pub(crate) async fn send<Req, Res: DeserializeOwned>(
    visit: &Visit,
    endpoint: Endpoint<Req, Previewed<Res>>,
    mut request: Value,
) -> Result<Res, Refused> {
    let mut call = call(visit, endpoint.without_preview(), &mut request);
    // The form may have been edited since its preview, and the visitor has not seen what that weakens.
    if visit.form.get(ACCEPTED) == digest(&request) {
        call = call.allowing_weaker();
    }
    call.json(&request).await
}

/// Shows whom a change would lock out and which ways in it would weaken, and changes nothing. The result belongs
/// inside the form that saves the change.
pub(crate) async fn preview<Req, Res: DeserializeOwned>(
    visit: &Visit,
    endpoint: Endpoint<Req, Previewed<Res>>,
    mut request: Value,
) -> Result<Html, Refused> {
    let call = call(visit, endpoint, &mut request).previewed();
    let Previewed::Preview(lockouts) = call.json(&request).await? else {
        return Err(Refused::internal("a change was made in place of its preview"));
    };
    let mut shown = groups::unread(visit);
    if let Some(weakened) = &lockouts.weakened {
        shown = shown.and(ways_in::preview(weakened));
        // A lockout has a question of its own, and no one can accept ways that the search has not got to.
        if lockouts.would_lock_out == 0 && weakened.unexamined_users == 0 {
            let digest = digest(&request);
            shown = shown.and(Html::of(AcceptPreview { digest }));
        }
    }
    Ok(shown.and(locked_out(&lockouts)))
}

/// Tells an edited request from the previewed one. It guards against mistakes, and need not resist forgery.
fn digest(request: &Value) -> String {
    let mut hasher = DefaultHasher::new();
    request.to_string().hash(&mut hasher);
    hasher.finish().to_string()
}

/// A call about the object that the address names, in the revision that the form showed.
fn call<'a, Req, Res>(visit: &'a Visit, endpoint: Endpoint<Req, Res>, request: &mut Value) -> Call<'a, Req, Res> {
    let within_ms = take(request, CONFIRM_WITHIN).as_u64().map(|ms| ms.to_string());
    let call = visit.api_here(endpoint).on_form_terms();
    call.query(CONFIRM_WITHIN, within_ms.unwrap_or_default())
}

pub(super) fn can_be_undone<Req, Res>(endpoint: Endpoint<Req, Res>) -> bool {
    endpoint.safeguard >= Some(Safeguard::Confirmation)
}

pub(crate) fn undo_field(initial_ms: Option<u64>) -> Field {
    let hint = t("The change is undone unless you confirm it in time. Leave empty to apply it permanently.");
    let field = Field::duration(CONFIRM_WITHIN, t("Undo after")).initially(initial_ms);
    let section = if initial_ms.is_some() {
        Field::group
    } else {
        Field::folded
    };
    section(
        t("Automatic undo"),
        vec![field.by_default(initial_ms.unwrap_or(0)).hint(hint)],
    )
}

/// The hint for a stored secret.
pub(crate) fn kept_secret() -> Text {
    t("Leave a secret empty to keep it. Enter it again if you change an address, the encryption or the CAs.")
}

/// Goes to this address after a change, or to the pending changes if it has to be confirmed.
pub(crate) fn saved(visit: &Visit, address: &str) -> Outcome {
    match visit.form.has(CONFIRM_WITHIN) {
        true => visit.done(
            "/pending",
            t("The change is in effect. Test a login, then confirm the change."),
        ),
        false => visit.done(address, t("Saved.")),
    }
}

/// Removes a field that the API does not know from a request.
pub(crate) fn take(request: &mut Value, name: &str) -> Value {
    let taken = request.as_object_mut().and_then(|members| members.remove(name));
    taken.unwrap_or_default()
}
