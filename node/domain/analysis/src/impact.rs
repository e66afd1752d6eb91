//! Which logins a change can affect. Whatever is not known to be narrow counts as affecting all of them.

use std::{collections::BTreeSet, sync::Arc};

use quorate_core::{Change, Client, ClientId, ConfiguredKind, Policy, State, User, UserId};

/// The logins of some users at some clients.
#[derive(Default)]
pub(crate) struct Impact {
    /// None for all.
    pub users: Option<BTreeSet<UserId>>,
    /// None for all.
    pub clients: Option<BTreeSet<ClientId>>,
}

impl Impact {
    pub fn of(before: &State, after: &State, changes: &[Change]) -> Self {
        let (mut users, mut has_settings) = (BTreeSet::new(), false);
        for change in changes {
            let terms = change.terms(before);
            match terms.kind.configured().map(|(kind, _)| kind) {
                _ if !terms.users.is_empty() => users.extend(terms.users),
                Some(ConfiguredKind::Client | ConfiguredKind::Application | ConfiguredKind::Rule) => {
                    has_settings = true
                }
                Some(kind) if is_unrelated(kind) => {}
                None if matches!(change, Change::SetPolicy(_))
                    && is_same_for_logins(before.policy(), after.policy()) => {}
                Some(_) | None => return Impact::default(),
            }
        }
        match (has_settings, users.is_empty()) {
            (false, _) => Impact {
                users: Some(users),
                clients: None,
            },
            (true, true) => Impact {
                users: None,
                clients: changed_clients(before, after),
            },
            (true, false) => Impact::default(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.users.as_ref().is_some_and(BTreeSet::is_empty) || self.clients.as_ref().is_some_and(BTreeSet::is_empty)
    }

    pub fn includes(&self, client: &Client) -> bool {
        self.clients.as_ref().is_none_or(|only| only.contains(&client.id))
    }

    /// By name.
    pub fn users<'a>(&self, state: &'a State) -> Vec<&'a User> {
        let Some(only) = &self.users else {
            return state.users_after(None).map(Arc::as_ref).collect();
        };
        let mut users = Vec::from_iter(only.iter().filter_map(|id| state.user(*id)).map(Arc::as_ref));
        users.sort_by_key(|user| &user.name);
        users
    }
}

/// Whether no report of this crate reads objects of this kind.
fn is_unrelated(kind: ConfiguredKind) -> bool {
    matches!(
        kind,
        ConfiguredKind::AddressSource
            | ConfiguredKind::AlertReceiver
            | ConfiguredKind::AlertRule
            | ConfiguredKind::Captcha
            | ConfiguredKind::ReplyRule
            | ConfiguredKind::SigningKey
            | ConfiguredKind::SyslogProfile
            | ConfiguredKind::SyslogServer
    )
}

/// Whether the policies differ only in settings that no report reads.
fn is_same_for_logins(before: &Policy, after: &Policy) -> bool {
    let without_them = Policy {
        revision: before.revision,
        max_code_failures: before.max_code_failures,
        lock_ms: before.lock_ms,
        totp_window: before.totp_window,
        challenge_ms: before.challenge_ms,
        hotp_look_ahead: before.hotp_look_ahead,
        sent_code_ms: before.sent_code_ms,
        sends_per_user: before.sends_per_user,
        sends_per_prefix: before.sends_per_prefix,
        issuer: before.issuer.clone(),
        default_country: before.default_country,
        reminders: before.reminders,
        invites_at_sign_in: before.invites_at_sign_in,
        mutes_notices: before.mutes_notices,
        mutes_alerts: before.mutes_alerts,
        idle_limit_ms: before.idle_limit_ms,
        idle_since_ms: before.idle_since_ms,
        idle_lowered_ms: before.idle_lowered_ms,
        ..after.clone()
    };
    without_them == *before
}

/// The clients whose settings, rules or applications differ. None if that may affect the others too.
fn changed_clients(before: &State, after: &State) -> Option<BTreeSet<ClientId>> {
    let mut changed = BTreeSet::new();
    for (one, other) in [(before, after), (after, before)] {
        for rule in one.rules().filter(|it| other.rule(it.id) != Some(*it)) {
            changed.insert(rule.when.client?);
        }
        let applications = one.applications().filter(|it| other.application(it.id) != Some(*it));
        let applications = BTreeSet::from_iter(applications.map(|it| it.id));
        let uses_one =
            |client| !applications.is_empty() && one.applications_at(client).any(|it| applications.contains(&it.id));
        let clients = one
            .clients()
            .filter(|it| other.client(it.id) != Some(*it) || uses_one(it));
        changed.extend(clients.map(|client| client.id));
    }
    // Portals follow the console for staff, and a migration at one client ends enrolment by password at all.
    (!changed.contains(&ClientId::CONSOLE) && before.lets_password_enrol() == after.lets_password_enrol())
        .then_some(changed)
}
