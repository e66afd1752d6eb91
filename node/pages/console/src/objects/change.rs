//! Sending a form as a change that can be previewed or undone. The policy and the roles are changed this way too.

use quorate_api::{Endpoint, Previewed, Safeguard};
use quorate_ui::form::locked_out;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::api::Call;
use crate::prelude::*;
use crate::{groups, ways_in};

/// The field that says after what time a change is undone, unless it is confirmed.
pub(crate) const CONFIRM_WITHIN: &str = "confirm_within_ms";

/// Makes a change whose form may have an [`undo_field`].
pub(crate) async fn send<Req, Res: DeserializeOwned>(
    visit: &Visit,
    endpoint: Endpoint<Req, Previewed<Res>>,
    mut request: Value,
) -> Result<Res, Refused> {
    let call = call(visit, endpoint.without_preview(), &mut request);
    call.json(&request).await
}

/// Shows whom a change would lock out and which ways in it would weaken, and changes nothing.
pub(crate) async fn preview<Req, Res: DeserializeOwned>(
    visit: &Visit,
    endpoint: Endpoint<Req, Previewed<Res>>,
    mut request: Value,
) -> Result<Html, Refused> {
    let call = call(visit, endpoint, &mut request).previewed();
    let Previewed::Preview(lockouts) = call.json(&request).await? else {
        return Err(Refused::internal("a change was made in place of its preview"));
    };
    let weakened = lockouts.weakened.as_ref().map(ways_in::preview);
    Ok(groups::unread(visit)
        .and(Html::all(weakened))
        .and(locked_out(&lockouts)))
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
