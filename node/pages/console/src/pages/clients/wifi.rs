//! What the form does for a Wi-Fi client, so that devices can connect with their default settings.

use quorate_core::{RadiusMethod, State};
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use crate::objects::{change, names};
use crate::pages::tls_profiles::usual_server_name;
use crate::prelude::*;

/// Stands in the list of presets for a controller that has none.
pub(super) const OTHER_CONTROLLER: &str = "wifi";

/// A supplicant without a preference takes the first, which works with every password store.
const METHODS: [RadiusMethod; 3] = [RadiusMethod::PeapGtc, RadiusMethod::PeapMschapv2, RadiusMethod::TtlsPap];

/// Fills in what was left untouched in the request for a new client, if its preset is for Wi-Fi.
pub(super) fn complete_preset(request: &mut Value) {
    let chosen = request["radius"]["preset"].as_str().unwrap_or_default();
    let mut defaults = match quorate_devices::preset(chosen) {
        Some(preset) if preset.methods.iter().any(|method| method.uses_tls()) => json!({}),
        None if chosen == OTHER_CONTROLLER => {
            request["radius"]["preset"] = "".into();
            // The time that a user needs to approve a push request.
            json!({"device_type": "wireless", "retry_timeout_ms": 10_000})
        }
        _ => return,
    };
    // A supplicant with a saved password sends it again when it is asked for a code. Without that prompt, the reply
    // waits for a push approval.
    defaults["modes"] = json!({"one_step": true, "two_step": false, "passcode_only": false});
    for (name, value) in defaults.as_object().into_iter().flatten() {
        if request[name].is_null() {
            request[name] = value.clone();
        }
    }
    if request["radius"]["methods"].is_null() {
        request["radius"]["methods"] = json!(METHODS.map(|method| method.into_str()));
    }
}

/// The choice of the TLS profile, and the name for a new one if there is none to choose.
pub(super) fn profile_fields(visit: &Visit, profiles: Vec<(String, Text)>) -> Vec<Field> {
    let state = visit.state();
    let hint = t("Automatic: PEAP, EAP-TTLS and EAP-TLS use an existing profile, or a new one with its own CA.");
    let profile = Field::choice("radius.eap_profile", t("TLS profile for EAP"), profiles);
    let name = usual_profile(&state).is_none().then(|| {
        Field::line("new_tls_profile.server_name", t("Server name of a new TLS profile"))
            .initially(usual_server_name(&state))
            .hint(t("Users enter it as the domain. It needs no DNS record."))
    });
    let profile = profile.or_none(t("Automatic")).if_empty("").hint(hint);
    std::iter::once(profile).chain(name).collect()
}

/// Chooses or creates a TLS profile, if a method needs one and the request has none.
pub(super) fn complete_profile(visit: &Visit, request: &mut Value) {
    let typed = change::take(request, "new_tls_profile");
    let (state, radius) = (visit.state(), &request["radius"]);
    let mut methods = radius["methods"].as_array().into_iter().flatten();
    let needs_profile = methods.any(|name| RadiusMethod::iter().any(|it| it.uses_tls() && *name == it.into_str()));
    if !needs_profile || radius["eap_profile"].as_str().is_some_and(|it| !it.is_empty()) {
        return;
    }
    let usual = usual_profile(&state);
    if usual.is_none() {
        let name = names::free("wifi", |it| state.tls_profile_by_name(it).is_some());
        let server_name = typed["server_name"]
            .as_str()
            .map_or_else(|| usual_server_name(&state), str::to_owned);
        request["new_tls_profile"] = json!({"name": name, "server_name": server_name});
    }
    request["radius"]["eap_profile"] = json!(usual);
}

/// The name of an enabled profile. One that is in use for EAP comes first, because users' devices trust it already.
fn usual_profile(state: &State) -> Option<String> {
    let in_use = state
        .clients()
        .filter_map(|it| state.tls_profile(it.radius().eap_profile?));
    let mut profiles = in_use.chain(state.tls_profiles());
    profiles.find(|it| it.enabled).map(|it| it.name.to_string())
}
