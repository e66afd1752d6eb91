//! The RADIUS options in a client's form.
//!
//! Most clients use PAP and need none of them. They are therefore folded, and those for RadSec and upstreams appear
//! only once there is a TLS profile or an upstream.

use quorate_api::Client;
use quorate_core::{ClientSettings, RadiusMethod, RadiusOptions};
use quorate_devices::PRESETS;
use quorate_message::msg;
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::wifi;
use crate::objects::review;
use crate::prelude::*;

pub(super) fn preset(is_blank: bool) -> Field {
    let mut presets = Vec::from_iter(PRESETS);
    presets.sort_by_key(|preset| preset.title.to_lowercase());
    let other = is_blank.then(|| (wifi::OTHER_CONTROLLER, t("Other Wi-Fi controller")));
    let presets = presets
        .iter()
        .map(|preset| (preset.id, preset.title.text()))
        .chain(other);
    let hint = match is_blank {
        true => t("Sets the methods, timeouts and group attribute, unless you change them below."),
        false => t("Selects the instructions for the device."),
    };
    Field::choice("radius.preset", t("Device preset"), presets)
        .or_none("–".text())
        .if_empty("")
        .hint(hint)
}

/// Asks for a group before a device's administration is opened to every user.
pub(super) fn question(client: Option<&Client>, request: &Value) -> Option<Html> {
    let preset = quorate_devices::preset(request["radius"]["preset"].as_str()?)?;
    let warning = msg::preset_needs_group(preset.title);
    let is_known = client.is_some_and(|it| it.warnings.iter().any(|it| Some(it.code.as_str()) == warning.code()));
    if !preset.is_for_administrators || is_known || request["required_groups"][0].is_string() {
        return None;
    }
    let advice = t("Choose the administrators’ group under “Required groups”.");
    review::question(vec![Notice::warning(warning).part(advice)])
}

/// A form sends every field, and explicit values win over a preset. So a new client's untouched fields are left out.
pub(super) fn defer_to_preset(request: &mut Value) {
    if request["radius"]["preset"].as_str().is_none_or(str::is_empty) {
        return;
    }
    let usual = ClientSettings::default();
    let modes = json!({"one_step": usual.modes.one_step, "two_step": usual.modes.two_step, "passcode_only": false});
    let untouched = [
        ("/device_type", json!(usual.device_type)),
        ("/modes", modes),
        ("/retry_timeout_ms", json!(usual.retry_timeout_ms)),
        ("/retry_tries", json!(usual.retry_tries)),
        ("/radius/group_attribute", json!("")),
    ];
    for (path, initial) in untouched {
        if let Some(value) = request.pointer_mut(path).filter(|value| **value == initial) {
            *value = Value::Null;
        }
    }
    wifi::complete_preset(request);
}

pub(super) fn sections(visit: &Visit, client: Option<&Client>) -> Vec<Field> {
    let (state, current) = (
        visit.state(),
        client.and_then(|client| client.radius.clone()).unwrap_or_default(),
    );
    let (mut methods, mut transport) = (methods(current.methods.as_deref()), transport());
    methods.extend(eap(visit));
    if state.tls_profiles().next().is_some() {
        transport.extend(radsec(visit));
    }
    let mut sections = vec![
        Field::folded(t("Authentication methods"), methods),
        Field::folded("RADIUS".text(), transport),
    ];
    if state.upstreams().next().is_some() {
        sections.push(Field::folded(
            t("Other RADIUS servers"),
            upstreams(visit, &current.proxy_to.unwrap_or_default()),
        ));
    }
    sections
}

/// The fields that [`sections`] may omit. The audit log still needs their labels.
pub(super) fn optional_fields(visit: &Visit) -> Vec<Field> {
    [radsec(visit), upstreams(visit, &[])].concat()
}

fn methods(current: Option<&[String]>) -> Vec<Field> {
    let mut all = Vec::from_iter(RadiusMethod::iter());
    all.sort_by_key(|method| {
        (
            rank(current.unwrap_or_default(), method.into_str()),
            *method != RadiusMethod::Pap,
            !method.uses_tls(),
        )
    });
    let methods = Field::choices(
        "radius.methods",
        t("Allowed methods"),
        all.iter().map(|it| (it.into_str(), it.title().text())),
    );
    vec![
        match current {
            Some(_) => methods
                .if_empty(json!([]))
                .by_default(json!([RadiusMethod::Pap.into_str()])),
            None => methods.hint(t("Leave empty to use the preset’s methods, or PAP.")),
        },
        Field::duration("radius.reauthentication_ms", t("Reconnect without a new code for"))
            .initially(RadiusOptions::default().reauthentication_ms)
            .if_empty(0)
            .hint(t("Applies to devices that resume their TLS session.")),
        Field::switch(
            "radius.remember_stations",
            t("Also recognise devices by their MAC address"),
        )
        .hint(t("A MAC address can be forged. The first factor is still checked.")),
        Field::devices("radius.mac_bypass", t("Devices accepted by MAC address alone"))
            .example("00:11:22:aa:bb:cc=printers")
            .hint(t(
                "For printers and similar devices. The group selects their reply rules.",
            )),
    ]
}

fn eap(visit: &Visit) -> Vec<Field> {
    let state = visit.state();
    let directories = Vec::from_iter(state.directories().map(|it| (it.name.to_string(), it.name.text())));
    let options = vec![
        Field::switch(
            "radius.certificate_alone",
            t("Accept an EAP-TLS certificate without a code"),
        ),
        Field::choice(
            "radius.computer_directory",
            t("Accept computers by EAP-TLS from"),
            directories,
        )
        .or_none("–".text())
        .if_empty(""),
        Field::switch("radius.require_cryptobinding", t("Require PEAP cryptobinding")),
        Field::switch(
            "radius.require_own_outer_name",
            t("Require the user’s own name as the outer identity"),
        ),
    ];
    [wifi::profile_fields(visit, profiles(visit)), options].concat()
}

fn transport() -> Vec<Field> {
    let fields = vec![
        Field::line("nas_identifier", "NAS-Identifier".text())
            .if_empty("")
            .hint(t("Only needed if several clients share an address.")),
        Field::line("radius.group_attribute", t("Attribute for the user’s groups"))
            .example("Filter-Id={group}")
            .if_empty(""),
        Field::number("radius.disconnect_port", t("Port for Disconnect-Requests"))
            .default_text(t("none"))
            .if_empty(0)
            .hint(t("Usually 3799. Lets Quorate end the sessions of a disabled user.")),
        super::device_type(),
        message_authenticator(),
    ];
    [super::retries(), fields].concat()
}

pub(super) fn message_authenticator() -> Field {
    Field::switch("require_message_authenticator", t("Require Message-Authenticator"))
        .initially(ClientSettings::default().require_message_authenticator)
        .hint(t("Without this, replies can be forged (CVE-2024-3596)."))
}

fn radsec(visit: &Visit) -> Vec<Field> {
    vec![
        Field::choice("radius.radsec_profile", t("TLS profile for RadSec"), profiles(visit))
            .or_none("–".text())
            .if_empty("")
            .hint(t("With RadSec, requests over UDP are not accepted.")),
        Field::line("radius.radsec_name", t("Name in the device’s RadSec certificate")).if_empty(""),
    ]
}

fn upstreams(visit: &Visit, proxy_to: &[String]) -> Vec<Field> {
    let mut all = Vec::from_iter(
        visit
            .state()
            .upstreams()
            .map(|it| (it.name.to_string(), it.name.text())),
    );
    all.sort_by_key(|(name, _)| rank(proxy_to, name));
    vec![
        Field::choice("radius.password_upstream", t("Check passwords at"), all.clone())
            .or_none("–".text())
            .if_empty("")
            .hint(t("Quorate still checks the second factor.")),
        Field::choice("radius.migration_upstream", t("Migrate users from"), all.clone())
            .or_none("–".text())
            .if_empty("")
            .hint(t("Checks all factors of users who have no token in Quorate.")),
        Field::choices("radius.proxy_to", t("Proxy by realm to"), all).if_empty(json!([])),
    ]
}

fn profiles(visit: &Visit) -> Vec<(String, Text)> {
    visit
        .state()
        .tls_profiles()
        .map(|it| (it.name.to_string(), it.name.text()))
        .collect()
}

/// Check boxes are sent in the order of the page. Listing the chosen ones first keeps their stored order.
fn rank(chosen: &[String], name: &str) -> usize {
    chosen.iter().position(|it| it == name).unwrap_or(chosen.len())
}
