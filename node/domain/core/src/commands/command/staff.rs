//! What protects super admins. An admin who could weaken it could become a super admin, so only a super admin may change
//! it.
//!
//! The matches below name every kind of object, so that a new kind does not compile until someone has decided whether
//! it can lead to a super admin's account. Do not add a wildcard arm.

use crate::{
    audit::Object,
    command::Actor,
    stored::{
        configured::{
            ApplicationId, Client, ClientId, ConfiguredRecord, Directory, OwnRules, RiskPolicyId, Rule, RuleAction,
            RuleId, TlsProfile, Upstream, UpstreamId,
        },
        event::{AdminEvent, Event},
        records::{ClientKind, Role, User},
        state::State,
    },
    values::{level::Level, outcome::Refusal},
};

impl Actor {
    /// Checks that the actor may cause this event, if it changes what guards staff.
    ///
    /// # Errors
    /// [`Refusal::AboveRole`].
    pub(crate) fn may_affect_staff(&self, state: &State, event: &Event) -> Result<(), Refusal> {
        match state.level() >= Level::THIRD && guards_staff(state, event) {
            true => self.reach(state, Some(Role::SuperAdmin)),
            false => Ok(()),
        }
    }
}

impl State {
    /// An application's own values as they apply to this user. Wrong codes are counted across applications, so one with
    /// a short lock would allow unlimited guesses at the console. For staff, these values can only be stricter than the
    /// policy, unless a super admin controls them.
    pub(crate) fn own_rules(&self, own: OwnRules, kind: ClientKind, user: &User) -> OwnRules {
        match user.role != Role::User && !kind.guards_staff() && self.level() >= Level::THIRD {
            true => own.no_looser_than(self.policy()),
            false => own,
        }
    }

    /// Whether admins can change other admins only because no one has set [`crate::Policy::protects_admins`].
    pub fn has_unprotected_admins(&self) -> bool {
        self.level() >= Level::FOURTH
            && self.policy().protects_admins.is_none()
            && self.administrators().any(|user| user.role == Role::Admin)
    }

    /// Whether an upstream may receive what this user enters. A password with an unused code opens the console.
    pub fn may_ask_upstream(&self, upstream: UpstreamId, user: &User) -> bool {
        user.role != Role::SuperAdmin
            || self.level() < Level::FOURTH
            || self.upstream(upstream).is_some_and(|it| it.checks_super_admins)
    }

    /// Whether this is a super admin whose password and addresses others can set, in the directory. Neither is then
    /// enough for the console or for a new factor.
    pub(crate) fn is_super_admin_of_directory(&self, user: &User) -> bool {
        user.role == Role::SuperAdmin && user.origin.is_some() && self.level() >= Level::FOURTH
    }
}

fn guards_staff(state: &State, event: &Event) -> bool {
    match event {
        Event::Saved(record) => is_guarded_record(state, record),
        Event::Deleted(object) => is_guarded_object(state, *object),
        Event::Admin(event) => is_guarded_setting(state, event),
        // These concern one user. `Actor::may` has compared that user's role with the actor's.
        Event::User(_) | Event::Login(_) | Event::Message(_) | Event::Session(_) | Event::Federation(_) => false,
        // A machine never learns a password from Quorate, and its logins start no session.
        Event::Machine(_) => false,
        // Nodes hold the application key.
        Event::Cluster(_) => state.level() >= Level::FOURTH,
    }
}

fn is_guarded_record(state: &State, record: &ConfiguredRecord) -> bool {
    use ConfiguredRecord as Saved;
    match record {
        Saved::Client(client) => {
            state.kind_of(client).guards_staff() || redirects_binds(state, client) || changes_isolation(state, client)
        }
        Saved::Application(application) => is_guarding_application(state, application.id),
        Saved::Rule(rule) => names_guarded_client(state, rule) || is_guarding_rule(state, rule.id),
        Saved::RiskPolicy(policy) => is_guarding_risk_policy(state, policy.id),
        Saved::Directory(directory) => redirects_directory(state, directory) || changes_roles(state, directory),
        Saved::Upstream(upstream) => redirects_upstream(state, upstream),
        Saved::TlsProfile(profile) => redirects_radsec(state, profile),
        // These decide who resets a password, how the console rates and locates a login, which program has a role, and
        // who notices an attack. No other role has their permissions either.
        Saved::ResetProfile(_)
        | Saved::Captcha(_)
        | Saved::AddressSource(_)
        | Saved::OauthClient(_)
        | Saved::AlertRule(_)
        | Saved::AlertReceiver(_)
        | Saved::SyslogServer(_) => state.level() >= Level::FOURTH,
        // A scope decides whom staff can take over.
        Saved::Scope(_) | Saved::RoleMapping(_) => true,
        // Its CAs could make any key pass for a model that the console requires.
        Saved::AttestationSource(_) => true,
        // A gateway sees the codes that it sends. They never count without the password, nor in a password reset of
        // staff, nor for a super admin whose password is in a directory.
        Saved::Gateway(_) => false,
        // A portal asks staff for what the console asks, and its profiles can only refuse or report a login.
        Saved::Portal(_) | Saved::GeoProfile(_) | Saved::SyslogProfile(_) => false,
        // Quorate accepts nothing on the strength of what it has told a client.
        Saved::ReplyRule(_) | Saved::SigningKey(_) => false,
    }
}

fn is_guarded_object(state: &State, deleted: Object) -> bool {
    match deleted {
        Object::Client(id) => is_guarded_client(state, id),
        Object::Application(id) => is_guarding_application(state, id),
        Object::Rule(id) => is_guarding_rule(state, id),
        Object::ResetProfile(_)
        | Object::Captcha(_)
        | Object::AddressSource(_)
        | Object::OauthClient(_)
        | Object::AlertRule(_)
        | Object::AlertReceiver(_)
        | Object::SyslogServer(_) => state.level() >= Level::FOURTH,
        Object::Scope(_) | Object::RoleMapping(_) | Object::AttestationSource(_) => true,
        // These cannot be deleted while a login depends on them.
        Object::RiskPolicy(_) | Object::Directory(_) | Object::Upstream(_) | Object::TlsProfile(_) => false,
        // See `is_guarded_record`.
        Object::Gateway(_)
        | Object::Portal(_)
        | Object::GeoProfile(_)
        | Object::SyslogProfile(_)
        | Object::ReplyRule(_)
        | Object::SigningKey(_) => false,
        // These are not configured objects, and have events of their own.
        Object::User(_)
        | Object::Token(_)
        | Object::Device(..)
        | Object::ApiToken(_)
        | Object::Machine(_)
        | Object::MachineToken(_)
        | Object::Policy
        | Object::Retention
        | Object::Audit
        | Object::ClusterSettings
        | Object::Texts
        | Object::Appearance
        | Object::Configuration => false,
    }
}

fn is_guarded_setting(state: &State, event: &AdminEvent) -> bool {
    match event {
        // No other role has their permissions either.
        AdminEvent::PolicySet(_)
        | AdminEvent::RetentionSet(_)
        | AdminEvent::ConsoleSet(_)
        | AdminEvent::ClusterSettingsSet(_)
        | AdminEvent::ApiTokenSaved(_)
        | AdminEvent::ApiTokenDeleted(_) => state.level() >= Level::FOURTH,
        // Pages show no markup from these, and a message contains no more than its gateway sees.
        AdminEvent::AppearanceSet(_)
        | AdminEvent::TextSaved(_)
        | AdminEvent::TextRemoved(_)
        | AdminEvent::DefaultLanguageSet(_) => false,
        // These accompany the events of a change, which are checked themselves.
        AdminEvent::PendingSaved(_)
        | AdminEvent::PendingSettled(_)
        | AdminEvent::ChangeRecorded(_)
        | AdminEvent::RequestAnswered { .. }
        | AdminEvent::AnswerKept { .. }
        | AdminEvent::RevisionSpent(_) => false,
    }
}

fn is_guarded_client(state: &State, id: ClientId) -> bool {
    state.client_kind(id).is_some_and(ClientKind::guards_staff)
}

fn names_guarded_client(state: &State, rule: &Rule) -> bool {
    rule.when.client.is_some_and(|id| is_guarded_client(state, id))
}

fn is_guarding_rule(state: &State, id: RuleId) -> bool {
    state.rule(id).is_some_and(|rule| names_guarded_client(state, rule))
}

fn is_guarding_application(state: &State, id: ApplicationId) -> bool {
    let uses_it = |client| state.client(client).is_some_and(|client| client.application == id);
    let chooses_it = |rule: &Rule| names_guarded_client(state, rule) && rule.then == RuleAction::Application(id);
    // The built-in ones are used again if their client is created again.
    matches!(id, ApplicationId::CONSOLE | ApplicationId::RESET)
        || [ClientId::CONSOLE, ClientId::RESET].into_iter().any(uses_it)
        || state.rules().any(|rule| chooses_it(rule))
}

fn is_guarding_risk_policy(state: &State, id: RiskPolicyId) -> bool {
    state.applications().any(|application| {
        application.risk.as_ref().is_some_and(|it| it.policy == id) && is_guarding_application(state, application.id)
    })
}

/// The controllers check the passwords of the directory's users, and say where their codes are sent. That includes a
/// super admin who has left, because the controllers can bring that user back. A name that the directory gives up could
/// be given to another one, which would then receive the password. The same holds for admins whom the policy protects.
fn redirects_directory(state: &State, directory: &Directory) -> bool {
    let Some(previous) = state.directory(directory.id) else {
        return false;
    };
    let loses_name = (previous.is_default() && !directory.is_default())
        || previous.naming.aliases.iter().any(|alias| !directory.is_called(alias));
    let is_changed = previous.adapter != directory.adapter || (loses_name && state.level() >= Level::FOURTH);
    let is_guarded = |role| role == Role::SuperAdmin || state.policy().protects(role);
    let is_its_user = |user: &User| user.origin.as_ref().is_some_and(|it| it.directory == directory.id);
    is_changed
        && state
            .users_with_role()
            .any(|user| is_guarded(user.role) && is_its_user(user))
}

/// The connection decides who is in a mapped group. While the directory is disabled, its staff are plain users, whom
/// lesser staff could give a token.
fn changes_roles(state: &State, directory: &Directory) -> bool {
    let is_changed = |it: &Directory| it.adapter != directory.adapter || it.enabled != directory.enabled;
    state
        .directory(directory.id)
        .is_some_and(|previous| is_changed(previous))
        && state.role_mappings().any(|mapping| mapping.directory == directory.id)
}

/// An isolated node does not hear that a user was disabled, and at level 2 it accepts a code that was used elsewhere.
fn changes_isolation(state: &State, client: &Client) -> bool {
    state.client(client.id).and_then(|previous| previous.isolation.as_ref()) != client.isolation.as_ref()
}

/// An LDAP client's directory decides whom a name means, so it can have a super admin's password and code sent to it.
/// There is no choice to guard while the cluster has one directory and no LDAP client.
fn redirects_binds(state: &State, client: &Client) -> bool {
    let Some(directory) = client.ldap.as_ref().and_then(|it| it.directory) else {
        return false;
    };
    let in_use = Vec::from_iter(state.clients().filter_map(|it| Some(it.ldap.as_ref()?.directory)));
    let has_choice = !in_use.is_empty() || state.directories().nth(1).is_some();
    state.level() >= Level::FOURTH && has_choice && !in_use.contains(&Some(directory))
}

/// Whether someone new could read what a super admin enters. That takes a server, or the secret that hides passwords.
fn redirects_upstream(state: &State, upstream: &Upstream) -> bool {
    let is_within = |previous: &Upstream| {
        previous.checks_super_admins
            && upstream.servers.iter().all(|server| previous.servers.contains(server))
            && upstream.secret == previous.secret
            && upstream.radsec_profile == previous.radsec_profile
            && upstream.radsec_name == previous.radsec_name
            && (upstream.require_message_authenticator || !previous.require_message_authenticator)
    };
    upstream.checks_super_admins && !state.upstream(upstream.id).is_some_and(|it| is_within(it))
}

/// With RadSec, the profile's CAs and revocation lists decide who can pose as the upstream.
fn redirects_radsec(state: &State, profile: &TlsProfile) -> bool {
    let previous = state.tls_profile(profile.id);
    // An older list, or one that is no longer refreshed, lacks the latest revocations.
    let trusts_more =
        previous.is_some_and(|it| it.peer_ca_pem != profile.peer_ca_pem || !it.has_same_revocation(profile));
    let mut upstreams = state.upstreams();
    trusts_more && upstreams.any(|it| it.checks_super_admins && it.radsec_profile == Some(profile.id))
}
