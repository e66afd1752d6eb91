//! The settings that relax MFA at the time of the export.

use quorate_app::lists::factors_of;
use quorate_core::{
    Actor, Application, Client, ClientId, CodeKind, Mfa, Permission, Role, RuleAction, State, Strength, User,
};
use quorate_message::utc;
use strum::IntoEnumIterator;

use super::archive::{Archive, Section};
use crate::admin::name_of;

/// The exemptions of one object, each with its details.
type Found = Vec<(&'static str, String)>;

pub(super) fn section(archive: &Archive, state: &State, actor: Actor, now_ms: u64) -> Section {
    let mut sheet = archive.sheet("today-exemptions", &["Kind", "Name", "Exemption", "Details"]);
    let mut add = |kind: &str, name: &str, found: Found| {
        for (exemption, details) in found {
            sheet.push([kind, name, exemption, details.as_str()]);
        }
    };
    if actor.permit(state, Permission::ReadConfiguration).is_ok() {
        for role in Role::iter().filter(|role| *role != Role::User && !state.policy().role(*role).mfa_required) {
            add(
                "Role",
                role.into_str(),
                vec![("MFA is not always required", String::new())],
            );
        }
        for application in state.applications().filter(|it| it.enabled) {
            add("Application", &application.name, grace_periods(application, now_ms));
            if application.accept_self_enrolled && !application.on_request.is_empty() {
                let found = vec![("Self-enrolled tokens pass a step-up", String::new())];
                add("Application", &application.name, found);
            }
        }
        for rule in state.rules().filter(|it| it.enabled) {
            if let RuleAction::Application(id) = rule.then
                && let Some(application) = state.application(id)
            {
                add("Rule", &rule.name, single_factor(application, false));
            }
        }
        for client in state.clients().filter(|it| it.enabled && it.id != ClientId::RESET) {
            add("Client", &client.name, of_client(state, client));
        }
    }
    for user in state.users_after(None) {
        add("User", &user.name.to_string(), of_user(state, user, now_ms));
    }
    sheet.finish(
        "Exemptions",
        "Settings that can allow a login without the usual second factor.",
    )
}

fn grace_periods(application: &Application, now_ms: u64) -> Found {
    let waves = application.waves().iter().filter(|wave| now_ms < wave.until_ms);
    let waves = waves.map(|wave| format!("group {}, {}", wave.group, until(Some(wave.until_ms))));
    let others = application.others_deadline().filter(|it| !it.has_passed(now_ms));
    let all = waves.chain(others.map(|deadline| until(deadline.at_ms())));
    all.map(|details| ("Grace period before enrolment", details)).collect()
}

fn single_factor(application: &Application, client_checks_password: bool) -> Found {
    match Strength::highest_of(&application.factors, client_checks_password) > Strength::SingleFactor {
        true => Vec::new(),
        false => vec![("Application with one factor", application.name.to_string())],
    }
}

fn of_client(state: &State, client: &Client) -> Found {
    let (mut found, radius) = (Found::new(), client.radius());
    // The console and the portals ask for the tokens that a user has.
    if let Some(application) = state.application(client.application)
        && !state.kind_of(client).controls_accounts()
    {
        found.extend(single_factor(application, client.checks_password()));
    }
    for trusted in &client.entrance.trusted {
        let details = format!("{} needs no {}", trusted.network, trusted.waives.into_str());
        found.push(("Trusted network", details));
    }
    let accounts = client.ldap.iter().flat_map(|ldap| ldap.exempt_dns.iter());
    found.extend(accounts.map(|dn| ("Exempt service account", dn.to_string())));
    let upstreams = radius.proxy_to.iter().chain(&radius.migration_upstream);
    found.extend(upstreams.map(|id| ("Factors checked by an upstream", name_of(state, *id))));
    found.extend(
        radius
            .computer_directory
            .map(|id| ("Computer certificates", name_of(state, id))),
    );
    let switches = [
        (radius.certificate_alone, "A certificate is enough"),
        (radius.remembers_stations, "Network devices are remembered"),
        (client.allows_logon_without_code(), "Logons without a code are allowed"),
        (client.enrols_first_factor(), "A password can enrol the first token"),
    ];
    found.extend(switches.into_iter().filter(|it| it.0).map(|it| (it.1, String::new())));
    let devices = radius.mac_bypass.iter().flatten();
    found.extend(devices.map(|device| ("Listed MAC address", device.address.to_string())));
    found
}

fn of_user(state: &State, user: &User, now_ms: u64) -> Found {
    let mut found = Found::new();
    if user.mfa == Mfa::Exempt {
        found.push(("Exempt from the MFA rule of the role", String::new()));
    }
    if let Some(local) = user
        .local
        .as_ref()
        .filter(|it| it.enrol_by_extends && it.enrol_by_ms > Some(now_ms))
    {
        found.push(("Own enrolment deadline", until(local.enrol_by_ms)));
    }
    for token in factors_of(state, user, now_ms) {
        match token.kind.code_kind() {
            CodeKind::Temporary => found.push(("Temporary code", until(token.expires_ms))),
            CodeKind::Static => found.push(("Static code", until(token.expires_ms))),
            _ => {}
        }
    }
    found
}

fn until(at_ms: Option<u64>) -> String {
    at_ms.map_or("no end date".to_owned(), |at_ms| format!("until {}", utc(at_ms)))
}
