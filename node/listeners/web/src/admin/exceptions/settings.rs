//! Finds the exceptions of each object.

use std::collections::BTreeSet;

use quorate_api::{ExceptionEnd, ExceptionKind as Kind, ExceptionOwner};
use quorate_app::lists::factors_of;
use quorate_core::{
    Application, Client, ClientId, CodeKind, Enrolment, Factor, MacBypass, Mfa, Role, RuleAction, State, Strength, User,
};
use serde_json::{Value, json};

use super::uses::{Place, Trace};
use super::{Owner, Row};
use crate::admin::name_of;

pub(super) fn of_configuration(state: &State, sought: Option<&str>, now_ms: u64) -> Vec<Row> {
    let mut rows = of_roles(state);
    if state.lets_password_enrol() && state.portals().any(|it| it.enabled) {
        let policy = Owner::new(ExceptionOwner::Policy, "", "");
        let end = policy.change(Some("--password-enrolment=false"), json!({"password_enrolment": false}));
        rows.push(policy.row(Kind::PasswordEnrolment).ended_by(end));
    }
    let clients = Vec::from_iter(state.clients().filter(|it| it.enabled && it.id != ClientId::RESET));
    let with_pages = clients.iter().filter(|it| state.kind_of(it).has_pages());
    let in_browsers = BTreeSet::from_iter(with_pages.flat_map(|it| state.applications_at(it)).map(|it| it.id));
    let may_trust = state.users_after(None).any(|user| user.may_trust(state.policy()));
    for application in state.applications().filter(|it| it.enabled) {
        let meets_trust = may_trust && in_browsers.contains(&application.id);
        rows.extend(of_application(state, application, meets_trust, now_ms));
    }
    for rule in state.rules().filter(|it| it.enabled) {
        let checks_password = rule
            .when
            .client
            .and_then(|id| state.client(id))
            .is_some_and(|it| it.checks_password());
        if let RuleAction::Application(id) = rule.then
            && let Some(application) = state.application(id).filter(|it| has_one_factor(it, checks_password))
        {
            let owner = Owner::new(ExceptionOwner::Rule, rule.id, &rule.name);
            let command = format!("rule disable {}", owner.named.argument());
            let end = request(&command, "POST", format!("/rules/{}/disable", rule.id));
            let row = owner.row(Kind::OneFactor).about(&application.name).ended_by(end);
            rows.push(row.traced(Trace::at(Place::Rule(rule.id)).through(id)));
        }
    }
    for client in clients {
        let owner = Owner::new(ExceptionOwner::Client, client.id, &client.name).at(client.revision);
        rows.extend(of_client(state, client, &owner));
        rows.extend(of_radius(state, client, &owner));
        rows.extend(of_devices(client, &owner, sought));
    }
    rows
}

/// The staff roles in which someone can do without MFA. Exempt users have their own rows.
fn of_roles(state: &State) -> Vec<Row> {
    let is_affected = |user: &User| {
        user.enabled && user.role != Role::User && user.mfa != Mfa::Exempt && !user.needs_mfa(state.policy())
    };
    let roles = BTreeSet::from_iter(state.users_after(None).filter(|it| is_affected(it)).map(|it| it.role));
    let row = |role: Role| {
        let owner = Owner::new(ExceptionOwner::Role, role.into_str(), role.into_str());
        let end = owner.change(Some("--mfa-required"), json!({"mfa_required": true}));
        owner.row(Kind::RoleWithoutMfa).ended_by(end)
    };
    roles.into_iter().map(row).collect()
}

fn of_application(state: &State, application: &Application, meets_trust: bool, now_ms: u64) -> Vec<Row> {
    let owner = Owner::new(ExceptionOwner::Application, application.id, &application.name).at(application.revision);
    let (mut rows, trace) = (Vec::new(), Trace::at(Place::Application(application.id)));
    // A deadline that has come stays, because the group would otherwise get the deadline of everyone else.
    let end_now = |whom: &str, body| ExceptionEnd {
        command: Some(format!(
            "quorate rollout set {whom} 0s --application {}",
            owner.named.argument()
        )),
        ..owner.change(None, body)
    };
    for wave in application.waves().iter().filter(|wave| now_ms < wave.until_ms) {
        let waves = application.waves().iter().map(
            |it| json!({"group": &*it.group, "until_ms": if it.group == wave.group { now_ms } else { it.until_ms }}),
        );
        let end = end_now(&quoted(&wave.group), json!({"waves": Value::from_iter(waves)}));
        let row = owner
            .row(Kind::GracePeriod)
            .about(&*wave.group)
            .until(Some(wave.until_ms));
        rows.push(row.ended_by(end).traced(trace.clone().in_group(&wave.group)));
    }
    if let Some(deadline) = application.others_deadline().filter(|it| !it.has_passed(now_ms)) {
        let end = end_now("''", json!({"passthru_until_ms": now_ms, "others_wait": false}));
        let row = owner.row(Kind::GracePeriod).until(deadline.at_ms());
        rows.push(row.ended_by(end).traced(trace.clone().outside(application.waves())));
    }
    if application.enrolment == Enrolment::ByPassword && state.lets_password_enrol() {
        let end = owner.change(
            Some("--enrol registration-code"),
            json!({"enrolment": "registration_code"}),
        );
        rows.push(owner.row(Kind::PasswordEnrolment).ended_by(end));
    }
    if application.accept_self_enrolled && !application.on_request.is_empty() {
        let end = owner.change(
            Some("--accept-self-enrolled=false"),
            json!({"accept_self_enrolled": false}),
        );
        rows.push(owner.row(Kind::SelfEnrolledStepUp).ended_by(end));
    }
    if meets_trust && !application.refuses_trust {
        let end = owner.change(Some("--refuses-trust"), json!({"refuses_trust": true}));
        rows.push(owner.row(Kind::TrustedBrowser).ended_by(end).traced(trace));
    }
    rows
}

fn has_one_factor(application: &Application, client_checks_password: bool) -> bool {
    Strength::highest_of(&application.factors, client_checks_password) == Strength::SingleFactor
}

fn of_client(state: &State, client: &Client, owner: &Owner) -> Vec<Row> {
    let (mut rows, trace) = (Vec::new(), Trace::at(Place::Client(client.id)));
    // The console and the portals ask for the tokens that a user has.
    let is_own = state.kind_of(client).controls_accounts();
    if let Some(application) = state.application(client.application)
        && !is_own
        && has_one_factor(application, client.checks_password())
    {
        let end = (*application.factors == [Factor::Password]).then(|| {
            let shared = Owner::new(ExceptionOwner::Application, application.id, &application.name);
            shared.change(
                Some("--factor password --factor code"),
                json!({"factors": [["password"], ["code"]]}),
            )
        });
        rows.push(
            owner
                .row(Kind::OneFactor)
                .about(&application.name)
                .ended_by(end)
                .traced(trace.clone().through(application.id)),
        );
    }
    for trusted in &client.entrance.trusted {
        let rest = Vec::from_iter(client.entrance.trusted.iter().filter(|it| *it != trusted));
        let options = list_option("--trusted-network", &rest);
        let rest = rest
            .iter()
            .map(|it| json!({"network": it.network.to_string(), "waives": it.waives.into_str()}));
        let end = owner.change(options.as_deref(), json!({"trusted_networks": Value::from_iter(rest)}));
        let row = owner
            .row(Kind::TrustedNetwork)
            .about(format!("{}={}", trusted.network, trusted.waives.into_str()));
        rows.push(row.ended_by(end).traced(trace.clone().within(trusted.network)));
    }
    let accounts = Vec::from_iter(
        client
            .ldap
            .iter()
            .flat_map(|it| it.exempt_dns.iter())
            .map(ToString::to_string),
    );
    for (dn, rest) in each_with_rest(&accounts) {
        let end = owner.change(
            list_option("--exempt-dn", &rest).as_deref(),
            json!({"ldap": {"exempt_dns": rest}}),
        );
        let trace = (accounts.len() == 1).then(|| trace.clone());
        rows.push(owner.row(Kind::ServiceAccount).about(dn).ended_by(end).traced(trace));
    }
    if client.allows_logon_without_code() {
        let end = owner.change(
            Some("--allow-without-code=false"),
            json!({"machines": {"allow_without_code": false}}),
        );
        rows.push(owner.row(Kind::LogonWithoutCode).ended_by(end));
    }
    if client.enrols_first_factor() {
        let end = owner.change(Some("--enrol-first-factor=false"), json!({"enrol_first_factor": false}));
        rows.push(owner.row(Kind::PasswordEnrolment).ended_by(end));
    }
    if client.single_sign_on && client.has_login_page() && !client.names_user() && !is_own {
        let end = owner.change(Some("--single-sign-on=false"), json!({"single_sign_on": false}));
        rows.push(owner.row(Kind::SingleSignOn).ended_by(end).traced(trace));
    }
    rows
}

fn of_radius(state: &State, client: &Client, owner: &Owner) -> Vec<Row> {
    let (mut rows, radius, trace) = (Vec::new(), client.radius(), Trace::at(Place::Client(client.id)));
    let change =
        |options: Option<&str>, field: &str, value: Value| owner.change(options, json!({"radius": {field: value}}));
    let has_one_upstream = radius.proxy_to.len() + usize::from(radius.migration_upstream.is_some()) == 1;
    let of_upstream = has_one_upstream.then(|| trace.clone());
    let proxied = Vec::from_iter(radius.proxy_to.iter().map(|id| name_of(state, *id)));
    for (name, rest) in each_with_rest(&proxied) {
        let end = change(list_option("--proxy-to", &rest).as_deref(), "proxy_to", json!(rest));
        rows.push(
            owner
                .row(Kind::Upstream)
                .about(name)
                .ended_by(end)
                .traced(of_upstream.clone()),
        );
    }
    if let Some(id) = radius.migration_upstream {
        let end = change(Some("--migration-upstream ''"), "migration_upstream", json!(""));
        rows.push(
            owner
                .row(Kind::Upstream)
                .about(name_of(state, id))
                .ended_by(end)
                .traced(of_upstream),
        );
    }
    if let Some(id) = radius.computer_directory {
        let end = change(Some("--computer-directory ''"), "computer_directory", json!(""));
        rows.push(
            owner
                .row(Kind::ComputerCertificate)
                .about(name_of(state, id))
                .ended_by(end)
                .traced(trace.clone()),
        );
    }
    if radius.certificate_alone {
        let end = change(Some("--certificate-alone=false"), "certificate_alone", json!(false));
        rows.push(owner.row(Kind::CertificateAlone).ended_by(end).traced(trace.clone()));
    }
    if radius.remembers_stations {
        let end = change(Some("--remember-stations=false"), "remember_stations", json!(false));
        rows.push(owner.row(Kind::RememberedStation).ended_by(end).traced(trace.clone()));
    }
    if radius.reauthentication_ms > 0 && radius.methods.iter().any(|it| it.uses_tls()) {
        let end = change(Some("--reauthentication 0"), "reauthentication_ms", json!(0));
        rows.push(owner.row(Kind::ResumedSession).ended_by(end).traced(trace));
    }
    rows
}

fn of_devices(client: &Client, owner: &Owner, sought: Option<&str>) -> Vec<Row> {
    let devices = client.radius().mac_bypass.as_deref().unwrap_or_default();
    let row = |device: &MacBypass| {
        let row = owner.row(Kind::ListedDevice).about(device.address);
        // A client can list thousands, so a request for each would make this list grow with their square.
        if devices.len() > 1 && row.exception.subject.as_deref() != sought {
            return row;
        }
        let rest = devices.iter().filter(|it| it.address != device.address);
        let rest = Vec::from_iter(rest.map(ToString::to_string));
        let options = list_option("--mac-bypass", &rest);
        row.ended_by(owner.change(options.as_deref(), json!({"radius": {"mac_bypass": rest}})))
    };
    devices.iter().map(row).collect()
}

pub(super) fn of_user(state: &State, user: &User, now_ms: u64) -> Vec<Row> {
    let owner = || Owner::new(ExceptionOwner::User, user.id, &user.name.to_string());
    let mut rows = Vec::new();
    if user.mfa == Mfa::Exempt {
        let command = format!("user access {} --mfa by_role", owner().named.argument());
        let end = ExceptionEnd {
            body: json!({"mfa": "by_role"}),
            ..request(&command, "PATCH", format!("/users/{}/access", user.id))
        };
        rows.push(owner().row(Kind::ExemptUser).ended_by(end));
    }
    if let Some(local) = &user.local
        && local.enrol_by_extends
        && local.enrol_by_ms > Some(now_ms)
    {
        let end = owner().change(Some("--enrol-by never"), json!({"enrol_by_ms": 0}));
        let row = owner().row(Kind::OwnDeadline).until(local.enrol_by_ms);
        rows.push(row.ended_by(end).traced(Trace::at(Place::User(user.id))));
    }
    for token in factors_of(state, user, now_ms) {
        let kind = match token.kind.code_kind() {
            CodeKind::Temporary => Kind::TemporaryCode,
            CodeKind::Static => Kind::StaticCode,
            _ => continue,
        };
        let end = request(
            &format!("token disable {}", token.id),
            "POST",
            format!("/tokens/{}/disable", token.id),
        );
        let row = owner().row(kind).about(token.id).until(token.expires_ms);
        rows.push(row.ended_by(end).traced(Trace::at(Place::Token(token.id))));
    }
    rows
}

/// A request without a body.
fn request(command: &str, method: &str, path: String) -> ExceptionEnd {
    ExceptionEnd {
        command: Some(format!("quorate {command}")),
        method: method.to_owned(),
        path,
        body: Value::Null,
        revision: None,
    }
}

/// Each entry, with the list that remains without it.
fn each_with_rest(entries: &[String]) -> impl Iterator<Item = (&String, Vec<String>)> {
    let rest = |entry: &String| entries.iter().filter(|it| *it != entry).cloned().collect();
    entries.iter().map(move |entry| (entry, rest(entry)))
}

/// The option that empties a list. None if entries remain: of two commands that each repeat the rest, the second would
/// undo the first.
fn list_option<T>(option: &str, rest: &[T]) -> Option<String> {
    rest.is_empty().then(|| format!("{option} ''"))
}

/// One word for a shell.
fn quoted(text: &str) -> String {
    match text.chars().all(|c| c.is_alphanumeric() || "_./:=".contains(c)) {
        true => text.to_owned(),
        false => format!("'{}'", text.replace('\'', r"'\''")),
    }
}
