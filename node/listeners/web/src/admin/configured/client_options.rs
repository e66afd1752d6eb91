//! The options of RADIUS, LDAP and machine clients.

use quorate_api::{LdapSettings, MachineSettings, RadiusSettings};
use quorate_app::{Draft, Edit, FieldErrors};
use quorate_core::machine::MachineOptions;
use quorate_core::{
    ClientId, ClientSettings, LdapOptions, MacBypass, RadSecPeer, RadiusMethod, RadiusOptions, ReplyAttribute, State,
};
use quorate_devices::PRESETS;
use quorate_message::msg;

use super::read::{groups, label, referenced, set, set_reference, shown_text, trimmed};
use crate::admin::{name_of, strings};
use crate::site::Site;

pub(super) fn read(site: &Site, radius: Option<RadiusSettings>, ldap: Option<LdapSettings>, edit: &mut Edit<ClientId>) {
    let is_new = edit.previous().is_none();
    let Draft { settings, errors } = &mut edit.draft;
    if let Some(asked) = radius {
        let mut options = settings.radius().clone();
        if let Some(id) = &asked.preset {
            choose_preset(id, settings, &mut options, errors);
        }
        read_radsec(site, &asked, &mut options.radsec, errors);
        read_radius(site, asked, &mut options, errors);
        settings.set_radius(options);
    }
    let Some(asked) = ldap else { return };
    if is_new {
        settings.ldap = Some(Box::default());
        settings.modes.two_step = false;
    }
    match &mut settings.ldap {
        Some(options) => read_ldap(site, asked, options),
        None => errors.add("ldap", msg::cannot_be_changed(), msg::create_another_client()),
    }
}

/// Naming the current preset again changes nothing, so that later adjustments are kept.
fn choose_preset(id: &str, client: &mut ClientSettings, options: &mut RadiusOptions, errors: &mut FieldErrors) {
    if id.is_empty() {
        options.preset = None;
    }
    if id == options.preset.as_deref().unwrap_or_default() {
        return;
    }
    let Some(preset) = quorate_devices::preset(id) else {
        let ids = Vec::from_iter(PRESETS.iter().map(|preset| preset.id)).join(", ");
        return errors.add("radius.preset", msg::does_not_exist(), msg::use_one_of(ids));
    };
    client.device_type = preset.device_type.into();
    client.modes = preset.modes;
    client.retry_timeout_ms = preset.retry_timeout_ms;
    client.retry_tries = preset.retry_tries;
    options.preset = Some(id.into());
    options.methods = preset.methods.into();
    let for_everyone = preset.group_attribute.filter(|it| !it.needs_groups);
    options.group_attribute = for_everyone.map(|it| attribute(it.name, it.value));
}

fn read_radius(site: &Site, asked: RadiusSettings, options: &mut RadiusOptions, errors: &mut FieldErrors) {
    let method = |text: &String| label::<RadiusMethod>(errors, "radius.methods", text);
    set(
        &mut options.methods,
        asked
            .methods
            .and_then(|all| all.iter().map(method).collect::<Option<Vec<_>>>()),
    );
    set(
        &mut options.group_attribute,
        asked.group_attribute.map(|text| group_attribute(&text, errors)),
    );
    set_reference(site, &mut options.eap_profile, asked.eap_profile);
    if options.eap_profile.is_none() && options.methods.iter().any(|method| method.uses_tls()) {
        let state = site.replica.state();
        let mut profiles = state.tls_profiles().map(|profile| profile.id);
        options.eap_profile = profiles.next().filter(|_| profiles.next().is_none());
    }
    set(&mut options.reauthentication_ms, asked.reauthentication_ms);
    set(&mut options.remembers_stations, asked.remember_stations);
    set(&mut options.certificate_alone, asked.certificate_alone);
    set(&mut options.requires_cryptobinding, asked.require_cryptobinding);
    set(&mut options.requires_own_outer_name, asked.require_own_outer_name);
    set_reference(site, &mut options.computer_directory, asked.computer_directory);
    if let Some(entries) = asked.mac_bypass {
        options.mac_bypass = mac_bypass(site, &entries, errors);
    }
    if let Some(upstreams) = asked.proxy_to {
        options.proxy_to = upstreams.iter().map(|text| referenced(site, text)).collect();
    }
    set_reference(site, &mut options.password_upstream, asked.password_upstream);
    set_reference(site, &mut options.migration_upstream, asked.migration_upstream);
    options.disconnect_port = asked
        .disconnect_port
        .or(options.disconnect_port)
        .filter(|port| *port > 0);
}

fn mac_bypass(site: &Site, entries: &[String], errors: &mut FieldErrors) -> Option<Box<[MacBypass]>> {
    let mut listed = Vec::new();
    for entry in entries {
        let (address, group) = entry.split_once('=').unwrap_or((entry, ""));
        let Ok(address) = quorate_address::trim_pasted(address).parse() else {
            errors.add(
                "radius.mac_bypass",
                msg::has_invalid_mac_address(entry),
                msg::use_mac_address(),
            );
            return None;
        };
        let named = Vec::from_iter(Some(group.trim().to_owned()).filter(|it| !it.is_empty()));
        let group = groups(site, &named).into_iter().next();
        listed.push(MacBypass { address, group });
    }
    listed.sort_by_key(|it| it.address);
    (!listed.is_empty()).then(|| listed.into())
}

/// Removing the profile also removes the name.
fn read_radsec(site: &Site, asked: &RadiusSettings, peer: &mut Option<RadSecPeer>, errors: &mut FieldErrors) {
    let (mut profile, previous_name) = peer.take().map(|peer| (peer.profile, peer.name)).unzip();
    set_reference(site, &mut profile, asked.radsec_profile.clone());
    let name = asked
        .radsec_name
        .as_deref()
        .or(previous_name.as_deref())
        .unwrap_or_default();
    if profile.is_none() && previous_name.is_none() && !name.is_empty() {
        errors.add("radius.radsec_profile", msg::is_missing(), None);
    }
    *peer = profile.map(|profile| RadSecPeer {
        profile,
        name: name.trim().into(),
    });
}

fn group_attribute(text: &str, errors: &mut FieldErrors) -> Option<ReplyAttribute> {
    let parts = text.split_once('=');
    if parts.is_none() && !text.is_empty() {
        let hint = msg::use_group_assignment("Filter-Id={group}");
        errors.add("radius.group_attribute", msg::has_invalid_format(), hint);
    }
    parts.map(|(name, value)| attribute(name.trim(), value.trim()))
}

fn attribute(name: &str, value: &str) -> ReplyAttribute {
    ReplyAttribute {
        name: name.into(),
        value: value.into(),
        ..ReplyAttribute::default()
    }
}

fn read_ldap(site: &Site, asked: LdapSettings, options: &mut LdapOptions) {
    set_reference(site, &mut options.directory, asked.directory);
    if let Some(names) = asked.exempt_dns {
        options.exempt_dns = trimmed(names).into_iter().map(Into::into).collect();
    }
    set(&mut options.remember_ms, asked.remember_bind_ms);
    set(&mut options.allows_plaintext, asked.allow_plaintext);
}

pub(super) fn read_machines(asked: Option<MachineSettings>, edit: &mut Edit<ClientId>) {
    let Some(asked) = asked else { return };
    if edit.previous().is_none() {
        edit.draft.settings.machines = Some(MachineOptions::default());
    }
    let Draft { settings, errors } = &mut edit.draft;
    let Some(options) = &mut settings.machines else {
        return errors.add("machines", msg::cannot_be_changed(), msg::create_another_client());
    };
    set(&mut options.offline_days, asked.offline_days);
    set(&mut options.offline_logons, asked.offline_logons);
    set(&mut options.allows_without_code, asked.allow_without_code);
}

/// The core refuses these too, but cannot name the network or the other client.
pub(super) fn check_networks(state: &State, edit: &mut Edit<ClientId>) {
    let own = edit.id;
    let Draft { settings, errors } = &mut edit.draft;
    if let Some(network) = state.crowded_network(settings, own) {
        let problem = msg::network_has_most_clients(network, quorate_core::limits::CLIENTS_PER_NETWORK);
        errors.add("networks", problem, msg::use_one_client_for_devices());
    }
    let mut others = state.clients().filter(|other| other.id != own);
    if settings.ldap.is_some()
        && let Some(other) = others.find(|other| settings.shares_ldap_network_with(other))
    {
        errors.add(
            "networks",
            msg::is_used_by_ldap_client(&other.name),
            msg::use_own_ldap_address(),
        );
    }
}

pub(super) fn shape_radius(state: &State, options: &RadiusOptions) -> RadiusSettings {
    let radsec = options.radsec.as_ref();
    RadiusSettings {
        preset: shown_text(&options.preset),
        methods: Some(strings(options.methods.iter().map(|method| method.into_str()))),
        group_attribute: options
            .group_attribute
            .as_ref()
            .map(|it| format!("{}={}", it.name, it.value)),
        eap_profile: options.eap_profile.map(|id| name_of(state, id)),
        reauthentication_ms: Some(options.reauthentication_ms),
        remember_stations: Some(options.remembers_stations),
        certificate_alone: Some(options.certificate_alone),
        require_cryptobinding: Some(options.requires_cryptobinding),
        require_own_outer_name: Some(options.requires_own_outer_name),
        computer_directory: options.computer_directory.map(|id| name_of(state, id)),
        mac_bypass: Some(strings(options.mac_bypass.iter().flatten())),
        radsec_profile: radsec.map(|peer| name_of(state, peer.profile)),
        radsec_name: radsec.map(|peer| peer.name.to_string()),
        proxy_to: Some(options.proxy_to.iter().map(|id| name_of(state, *id)).collect()),
        password_upstream: options.password_upstream.map(|id| name_of(state, id)),
        migration_upstream: options.migration_upstream.map(|id| name_of(state, id)),
        disconnect_port: options.disconnect_port,
    }
}

pub(super) fn shape_machines(options: MachineOptions) -> MachineSettings {
    MachineSettings {
        offline_days: Some(options.offline_days),
        offline_logons: Some(options.offline_logons),
        allow_without_code: Some(options.allows_without_code),
    }
}

pub(super) fn shape_ldap(state: &State, options: &LdapOptions) -> LdapSettings {
    LdapSettings {
        directory: options.directory.map(|id| name_of(state, id)),
        exempt_dns: Some(strings(options.exempt_dns.iter())),
        remember_bind_ms: Some(options.remember_ms),
        allow_plaintext: Some(options.allows_plaintext),
    }
}
