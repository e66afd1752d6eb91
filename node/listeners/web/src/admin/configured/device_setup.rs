//! Device presets, and what to enter on the device of a RADIUS client.

use std::collections::BTreeSet;

use quorate_api::{DevicePreset, DeviceSetup, Nothing, Page, ServerIdentity, SetupField, SetupStep};
use quorate_core::{ClientSettings, State, TlsProfileId};
use quorate_devices::{MessageAuthenticator, PRESETS, Preset, Step, Values};
use quorate_message::{Message, msg};
use quorate_outbound::host_and_port;

use super::clients::shown_modes;
use crate::admin::{paging, strings};
use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn presets(call: Call<Nothing>) -> Answer<Page<DevicePreset>> {
    let all = Vec::from_iter(PRESETS.iter().map(shape));
    Ok(Reply::plain(paging::cut_after(all, &call.query()?, |preset| {
        &preset.id
    })?))
}

/// The warnings about a RADIUS client, the most serious first.
pub(crate) fn warnings(site: &Site, client: &ClientSettings) -> Vec<Message> {
    let preset = client.radius().preset.as_deref().and_then(quorate_devices::preset);
    let open = preset.filter(|it| it.is_for_administrators && client.entrance.required_groups.is_empty());
    let mut warnings = Vec::from_iter(open.map(|it| msg::preset_needs_group(it.title)));
    warnings.extend(site.administrator.configured.client_warnings(client));
    warnings
}

pub(super) fn of(site: &Site, client: &ClientSettings) -> DeviceSetup {
    let (state, status, options) = (site.replica.state(), site.replica.status(), client.radius());
    let members = status.servers().filter(|member| !member.radius.is_empty());
    let addresses = distinct(members.map(|member| &member.radius));
    let endpoints = Vec::from_iter(
        addresses
            .iter()
            .filter_map(|address| host_and_port(address))
            .filter_map(|(host, port)| Some((host.to_owned(), port?))),
    );
    let values = Values {
        servers: &endpoints,
        secret: DeviceSetup::SECRET_PLACEHOLDER,
        retry_timeout_ms: client.retry_timeout_ms,
        retry_tries: client.retry_tries,
    };
    let preset = options.preset.as_deref().and_then(quorate_devices::preset);
    // Nodes do not know each other's RadSec ports.
    let (servers, steps) = match options.radsec {
        Some(_) => (distinct(endpoints.iter().map(|(host, _)| host)), None),
        None => (addresses, preset.map(|preset| preset.instructions(&values))),
    };
    let uses_tls = options.methods.iter().any(|method| method.uses_tls());
    DeviceSetup {
        servers,
        methods: strings(options.methods.iter().map(|method| method.title())),
        steps: steps.into_iter().flatten().map(shape_step).collect(),
        preset: preset.map(shape),
        eap: options
            .eap_profile
            .filter(|_| uses_tls)
            .and_then(|id| identity(&state, id)),
        radsec: options.radsec.as_ref().and_then(|peer| identity(&state, peer.profile)),
    }
}

/// Nodes behind one load balancer have the same address.
fn distinct<'a>(addresses: impl Iterator<Item = &'a String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    addresses.filter(|address| seen.insert(*address)).cloned().collect()
}

fn identity(state: &State, id: TlsProfileId) -> Option<ServerIdentity> {
    let profile = state.tls_profile(id)?;
    Some(ServerIdentity {
        profile: profile.name.to_string(),
        domain: profile.server_name.to_string(),
        ca_pem: profile.own_ca.as_ref().map(|ca| ca.certificate_pem.to_string()),
    })
}

fn shape_step(step: Step) -> SetupStep {
    let (lines, fields): (Vec<_>, Vec<_>) = step.rows.into_iter().partition(|row| row.field.is_empty());
    let fields = fields.into_iter().map(|row| SetupField {
        name: row.field.to_owned(),
        value: row.value,
    });
    SetupStep {
        path: step.path.to_owned(),
        fields: fields.collect(),
        lines: lines.into_iter().map(|row| row.value).collect(),
    }
}

fn shape(preset: &Preset) -> DevicePreset {
    let attribute = |needs_groups: bool| {
        let found = preset.group_attribute.filter(|it| it.needs_groups == needs_groups);
        found.map(|it| format!("{}={}", it.name, it.value))
    };
    DevicePreset {
        id: preset.id.to_owned(),
        title: preset.title.to_owned(),
        device_type: preset.device_type.to_owned(),
        modes: shown_modes(preset.modes),
        methods: strings(preset.methods.iter().map(|method| method.into_str())),
        retry_timeout_ms: preset.retry_timeout_ms,
        retry_tries: preset.retry_tries,
        group_attribute: attribute(false),
        role_attribute: attribute(true),
        message_authenticator_since: match preset.message_authenticator {
            MessageAuthenticator::Since(versions) => Some(versions.to_owned()),
            MessageAuthenticator::Sent | MessageAuthenticator::Unconfirmed => None,
        },
    }
}
