//! The weakest ways in, with names and in words.

use std::collections::BTreeSet;

use axum::http::HeaderValue;
use quorate_analysis::explain::factor_name;
use quorate_analysis::weakest::{Action, Capability, Cause, Fix, Step, Way, Ways, causes};
use quorate_api::limits::PAGE_MAX;
use quorate_api::{
    Nothing, RemovedDeadline, Role, WayAction, WayCause, WayFix, WayIn, WayInstance, WaySetting, WayStep, WayThing,
    WaysIn, WaysInQuery,
};
use quorate_core::{
    Actor, ApplicationId, ClientId, CodeKinds, Factor, Permission, ResetProfileId, RoleMappingId, State,
};

use super::mirror::Mirror;
use super::paging;
use crate::call::{Answer, Call, Reply};

/// The name that the console's client and application get at the first sign-in.
const CONSOLE: &str = "console";

pub(crate) async fn list(call: Call<Nothing>) -> Answer<WaysIn> {
    let (administrator, query) = (&call.site.administrator, call.query::<WaysInQuery>()?);
    let limit = paging::limit(query.limit, "limit")?;
    if query.user.is_some() {
        // Checked before the lookup, which would reveal whether the user exists.
        call.site.administrator.permit(call.actor, Permission::ReadUsers)?;
    }
    let user = query.user.map(|user| administrator.users.find_user(&user));
    let user = user.transpose()?.map(|user| user.id);
    let find_client = |client: String| administrator.configured.find::<ClientId>(&client);
    let client = query.client.map(find_client).transpose()?;
    let is_extended = query.extended.unwrap_or_default();
    let found = administrator
        .analysis
        .weakest_ways(call.actor, user, is_extended)
        .await?;
    let is_wanted = |way: &&Way| {
        client.as_ref().is_none_or(|client| client.id == way.client)
            && query.role.is_none_or(|role| role.internal() == way.role)
    };
    let wanted = Ways {
        ways: found.ways.iter().filter(is_wanted).cloned().collect(),
        unexamined_users: found.unexamined_users,
        ..Ways::default()
    };
    let offset = query.offset.unwrap_or(0) as usize;
    let state = administrator.state();
    Ok(Reply::plain(shape(&state, call.actor, &wanted, offset, limit)))
}

/// The value of [`quorate_api::WEAKENED_HEADER`].
pub(crate) fn header(state: &State, actor: Actor, weakened: &Ways) -> Option<HeaderValue> {
    let mut shown = shape(state, actor, weakened, 0, 1);
    shown.causes.truncate(1);
    for cause in &mut shown.causes {
        cause.instances.clear();
    }
    let json = serde_json::to_vec(&shown).ok()?;
    HeaderValue::from_bytes(&json).ok()
}

/// At most `limit` of the ways, with the counts of all of them.
pub(crate) fn shape(state: &State, actor: Actor, found: &Ways, offset: usize, limit: usize) -> WaysIn {
    let names_users = actor.permit(state, Permission::ReadUsers).is_ok();
    let listed = found.ways.iter().skip(offset).take(limit);
    let causes = causes(&found.ways);
    let removed = found.removed_deadlines.iter().map(|it| RemovedDeadline {
        application: Named::application(state, it.application).name,
        group: it.group.clone(),
        until_ms: it.until_ms,
    });
    WaysIn {
        total_causes: causes.len() as u64,
        causes: causes.iter().map(|it| cause(state, it, names_users)).collect(),
        removed_deadlines: removed.collect(),
        ways: listed.map(|way| way_in(state, way, names_users)).collect(),
        total: found.ways.len() as u64,
        single_factor: found.ways.iter().filter(|way| way.is_single_factor()).count() as u64,
        unexamined_users: found.unexamined_users,
    }
}

fn cause(state: &State, cause: &Cause<'_>, names_users: bool) -> WayCause {
    let instances = cause.ways.iter().take(PAGE_MAX as usize).map(|way| WayInstance {
        client: Named::client(state, way.client).name,
        role: Role::from_internal(way.role),
        users: way.users,
    });
    WayCause {
        widest: way_in(state, cause.ways[0], names_users),
        users: cause.users,
        clients: BTreeSet::from_iter(cause.ways.iter().map(|way| way.client)).len() as u64,
        total: cause.ways.len() as u64,
        instances: instances.collect(),
    }
}

fn way_in(state: &State, way: &Way, names_users: bool) -> WayIn {
    let steps = Vec::from_iter(way.steps.iter().map(|one| step(state, one)));
    let example = way.example.filter(|_| names_users).and_then(|id| state.user(id));
    WayIn {
        client: Named::client(state, way.client).name,
        client_id: way.client.to_string(),
        requested: way.requested.map(Mirror::from_internal),
        role: Role::from_internal(way.role),
        things: way.things.iter().map(thing).collect(),
        single_factor: way.is_single_factor(),
        users: way.users,
        example: example.map(|user| user.name.to_string()),
        chain: chain(way, &steps),
        steps,
        fix: way.fix().map(|one| fix(state, one)),
    }
}

fn thing(thing: Capability) -> WayThing {
    match thing {
        Capability::Password => WayThing::Password,
        Capability::Mailbox => WayThing::Mailbox,
        Capability::PhoneNumber => WayThing::PhoneNumber,
        Capability::TrustedBrowser => WayThing::TrustedBrowser,
        Capability::Certificate => WayThing::Certificate,
        Capability::Network => WayThing::Network,
        Capability::Helpdesk => WayThing::HelpdeskRole,
        Capability::Token => WayThing::Token,
        Capability::Passkey => WayThing::Passkey,
        Capability::Pin => WayThing::Pin,
        Capability::Approval => WayThing::Approval,
        Capability::Admin => WayThing::AdminRole,
        Capability::MappedGroup => WayThing::MappedGroup,
        Capability::Session => WayThing::Session,
        Capability::RefreshToken => WayThing::RefreshToken,
        Capability::TlsSession => WayThing::TlsSession,
        Capability::ObservedBind => WayThing::ObservedBind,
        Capability::OfflineCredential => WayThing::OfflineCredential,
        Capability::UsedCode => WayThing::UsedCode,
        Capability::RevokedCredentials => WayThing::RevokedCredentials,
    }
}

fn step(state: &State, step: &Step) -> WayStep {
    let (action, at) = match step.action {
        Action::LogIn(client) => (WayAction::LogIn, Some(Named::client(state, client))),
        Action::Enrol(client) => (WayAction::Enrol, Some(Named::client(state, client))),
        Action::Reset(profile) => (WayAction::Reset, Some(Named::reset_profile(state, profile))),
        // Released command lines cannot read an answer with a new action.
        Action::ChoosePassword => (WayAction::Reset, None),
        Action::GiveTemporaryCode => (WayAction::GiveTemporaryCode, None),
        Action::Invite => (WayAction::Invite, None),
        Action::ReplaceToken => (WayAction::ReplaceToken, None),
        Action::Administer => (WayAction::Administer, None),
        Action::JoinGroup(mapping) => (WayAction::JoinGroup, Some(Named::role_mapping(state, mapping))),
    };
    WayStep {
        action,
        at: at.map(|at| at.name),
        network: step.network.map(|network| network.to_string()),
        place: step.place.map(|place| place.to_string()),
        fix: step.fix.map(|one| fix(state, one)),
    }
}

fn chain(way: &Way, steps: &[WayStep]) -> String {
    let things = Vec::from_iter(way.things.iter().map(|thing| thing.into_str().replace('_', " ")));
    let start = match things.is_empty() {
        true => "nothing".to_owned(),
        false => things.join(" + "),
    };
    let words = steps.iter().map(|step| {
        let at = step.at.as_deref().unwrap_or_default();
        let from = match (&step.network, &step.place) {
            (Some(network), Some(place)) => format!(" from {network} in {place}"),
            (Some(source), None) | (None, Some(source)) => format!(" from {source}"),
            (None, None) => String::new(),
        };
        match step.action {
            WayAction::LogIn => format!("{at}{from}"),
            WayAction::Enrol => format!("enrolment at {at}{from}"),
            WayAction::Reset if step.at.is_none() => "first password".to_owned(),
            WayAction::Reset => format!("reset at {at}{from} → password"),
            WayAction::GiveTemporaryCode => "temporary code".to_owned(),
            WayAction::Invite => "invitation".to_owned(),
            WayAction::ReplaceToken => "replacement token".to_owned(),
            WayAction::JoinGroup => format!("role from {at}"),
            WayAction::Administer => "new credentials or settings".to_owned(),
        }
    });
    let result = way.requested.map(|strength| format!("counts as {}", strength.acr()));
    Vec::from_iter(std::iter::once(start).chain(words).chain(result)).join(" → ")
}

fn fix(state: &State, fix: Fix) -> WayFix {
    let application = |id| Some(Named::application(state, id));
    let profile = |id| Some(Named::reset_profile(state, id));
    let words;
    let (setting, object, advice, command) = match fix {
        Fix::Factors(id, codes) => {
            words = factor_words(codes.into_iter().flatten());
            (WaySetting::Factors, application(id), words.0.as_str(), words.1.as_str())
        }
        Fix::Migration(id) => (
            WaySetting::Migration,
            application(id),
            "End the grace period in which the application {} accepts users without a token.",
            "application set {} --passthru-until never",
        ),
        Fix::Trust(id) => (
            WaySetting::Trust,
            application(id),
            "Refuse trusted browsers in the application {}.",
            "application set {} --refuses-trust",
        ),
        // Released command lines cannot read an answer with a new setting.
        Fix::SelfEnrolled(id) => (
            WaySetting::Factors,
            application(id),
            "Stop accepting self-enrolled tokens for a step-up in the application {}.",
            "application set {} --accept-self-enrolled=false",
        ),
        Fix::FirstFactor(id) => (
            WaySetting::PasswordEnrolment,
            Some(Named::client(state, id)),
            "Stop enrolling first tokens at the client {}.",
            "client set {} --enrol-first-factor=false",
        ),
        Fix::TrustedNetworks(id) => (
            WaySetting::TrustedNetworks,
            Some(Named::client(state, id)),
            "Remove the trusted networks of the client {}.",
            "client set {} --trusted-network ''",
        ),
        Fix::RememberedStations(id) => (
            WaySetting::RememberedStations,
            Some(Named::client(state, id)),
            "Stop recognising devices by their address at the client {}.",
            "client set {} --remember-stations=false",
        ),
        Fix::CertificateAlone(id) => (
            WaySetting::CertificateAlone,
            Some(Named::client(state, id)),
            "Require a push in addition to the certificate at the client {}.",
            "client set {} --certificate-alone=false",
        ),
        Fix::ExemptDns(id) => (
            WaySetting::ExemptDns,
            Some(Named::client(state, id)),
            "Check that the exempt DNs of the client {} are service accounts, or remove them.",
            "client set {} --exempt-dn ''",
        ),
        Fix::ProxiedRealms(id) => (
            WaySetting::ProxiedRealms,
            Some(Named::client(state, id)),
            "Check that the upstreams of the client {} require a second factor, or stop proxying.",
            "client set {} --proxy-to ''",
        ),
        Fix::Computers(id) => (
            WaySetting::Computers,
            Some(Named::client(state, id)),
            "Check that computers get a restricted network at the client {}, or stop their logins.",
            "client set {} --computer-directory ''",
        ),
        Fix::MacBypass(id) => (
            WaySetting::MacBypass,
            Some(Named::client(state, id)),
            "Check that listed devices get a restricted network at the client {}, or empty the list.",
            "client set {} --mac-bypass ''",
        ),
        Fix::Isolation(id) => (
            WaySetting::Isolation,
            Some(Named::client(state, id)),
            "Shorten or turn off the time in which isolated nodes serve the client {}.",
            "client set {} --no-isolation",
        ),
        Fix::IsolationLevel(id) => (
            WaySetting::IsolationLevel,
            Some(Named::client(state, id)),
            "Stop accepting TOTP codes at isolated nodes for the client {}.",
            "client set {} --isolation-level 1",
        ),
        Fix::Rule(id) => (
            WaySetting::Rule,
            Some(Named::new(id, state.rule(id).map(|rule| &*rule.name))),
            "Disable the rule {}, or give it a stronger application.",
            "rule disable {}",
        ),
        Fix::PasswordEnrolment => (
            WaySetting::PasswordEnrolment,
            None,
            "Require an invitation to enrol a first factor.",
            "policy set --password-enrolment=false",
        ),
        Fix::RequireFactor(id) => (
            WaySetting::RequireFactor,
            profile(id),
            "Require a factor in the reset profile {}.",
            "reset-profile set {} --require-factor",
        ),
        Fix::ResetProfile(id) => (
            WaySetting::ResetProfile,
            profile(id),
            "Disable the reset profile {}.",
            "reset-profile disable {}",
        ),
        Fix::HelpdeskRole => (
            WaySetting::HelpdeskRole,
            None,
            "Remove the helpdesk role from users who do not need it.",
            "user access USER --role user",
        ),
        Fix::RoleMapping(id) => (
            WaySetting::RoleMapping,
            Some(Named::role_mapping(state, id)),
            "Check who can change the group of the role mapping {}, or disable the mapping.",
            "role-mapping disable {}",
        ),
        Fix::AdminRole => (
            WaySetting::AdminRole,
            None,
            "Remove the admin role from users who do not need it.",
            "user access USER --role user",
        ),
    };
    let name = object.as_ref().map_or("", |object| &object.name);
    let argument = object.as_ref().map_or("", Named::argument);
    WayFix {
        setting,
        advice: advice.replace("{}", name),
        command: format!("quorate {}", command.replace("{}", argument)),
        id: object.as_ref().map(|object| object.id.clone()),
        name: object.map(|object| object.name),
    }
}

/// The advice and the command for requiring the password and these codes.
fn factor_words(codes: impl Iterator<Item = CodeKinds>) -> (String, String) {
    let factors = std::iter::once(Factor::Password).chain(codes.map(Factor::Code));
    let names = Vec::from_iter(factors.map(factor_name));
    let in_words = names.join(", then ").replace('+', " or ");
    (
        format!("Require these factors in the application {{}}: {in_words}."),
        format!("application set {{}} --factor {}", names.join(" --factor ")),
    )
}

/// An object that a way refers to. One that a preview would create has only an ID.
pub(super) struct Named {
    pub(super) id: String,
    pub(super) name: String,
}

impl Named {
    pub(super) fn new(id: impl ToString, name: Option<&str>) -> Self {
        let id = id.to_string();
        let name = name.unwrap_or(&id).to_owned();
        Self { id, name }
    }

    fn client(state: &State, id: ClientId) -> Self {
        let name = state.client(id).map(|client| &*client.name);
        Self::new(id, name.or((id == ClientId::CONSOLE).then_some(CONSOLE)))
    }

    fn application(state: &State, id: ApplicationId) -> Self {
        let name = state.application(id).map(|application| &*application.name);
        Self::new(id, name.or((id == ApplicationId::CONSOLE).then_some(CONSOLE)))
    }

    fn reset_profile(state: &State, id: ResetProfileId) -> Self {
        Self::new(id, state.reset_profile(id).map(|profile| &*profile.name))
    }

    fn role_mapping(state: &State, id: RoleMappingId) -> Self {
        Self::new(id, state.role_mapping(id).map(|mapping| &*mapping.name))
    }

    /// The name, or the ID if the name is not safe to paste into a shell.
    pub(super) fn argument(&self) -> &str {
        let is_plain = self.name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
        match is_plain && !self.name.starts_with('-') {
            true => &self.name,
            false => &self.id,
        }
    }
}
