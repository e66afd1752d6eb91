//! The settings that break chains. Each is tried on a copy of the state before it is offered.

use std::collections::BTreeSet;

use quorate_core::{
    Application, ApplicationId, Change, ClientId, CodeKind, CodeKinds, Configured, DraftState, Factor, RadiusOptions,
    ResetProfileId, RoleMappingId, RuleId, State, UserId, change::SetPolicy, isolation::IsolationLevel,
    plan::is_in_any,
};

use super::{relayed, search};
use crate::{
    impact::Impact,
    weakest::{Step, Way, Ways, search::Search},
};

/// A setting that breaks a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fix {
    /// The factors of this application, which should be the password and then these codes.
    Factors(ApplicationId, [Option<CodeKinds>; 3]),
    /// The period in which this application accepts users without a token.
    Migration(ApplicationId),
    /// Whether this application accepts trusted browsers.
    Trust(ApplicationId),
    /// Whether this application accepts self-enrolled tokens for a step-up.
    SelfEnrolled(ApplicationId),
    /// Whether users enrol their first token at this second-factor-only client.
    FirstFactor(ClientId),
    /// The trusted networks of this client.
    TrustedNetworks(ClientId),
    /// Whether this client remembers stations.
    RememberedStations(ClientId),
    /// Whether a certificate alone is enough at this client.
    CertificateAlone(ClientId),
    /// The DNs that bind at this client with only a password.
    ExemptDns(ClientId),
    /// The upstreams to which this client proxies logins.
    ProxiedRealms(ClientId),
    /// Whether computers can log in to this client.
    Computers(ClientId),
    /// The devices that this client accepts by their MAC address.
    MacBypass(ClientId),
    /// Whether nodes may serve this client in isolation.
    Isolation(ClientId),
    /// Whether this client accepts TOTP codes in isolation.
    IsolationLevel(ClientId),
    /// This rule, which chooses the application.
    Rule(RuleId),
    /// [`quorate_core::Policy::password_enrolment`].
    PasswordEnrolment,
    /// Whether this reset profile requires a factor.
    RequireFactor(ResetProfileId),
    /// Whether this reset profile is offered at all.
    ResetProfile(ResetProfileId),
    /// Who has the helpdesk role.
    HelpdeskRole,
    /// Who has the admin role.
    AdminRole,
    /// This role mapping, and who can change its group.
    RoleMapping(RoleMappingId),
}

/// Removes each fix that leaves its chain as it is, does harm, or could not be tried within the budget. The weakest
/// ways come first, so theirs are tried first.
pub(super) fn keep_helpful(state: &State, ways: &mut [Way], trials: &Search) {
    let mut pending = Vec::<(Fix, Option<UserId>, Vec<usize>)>::new();
    for (index, way) in ways.iter().enumerate() {
        // Taking a role away removes what the way needs, and changes no setting.
        for fix in fixes(way).filter(|fix| !matches!(fix, Fix::HelpdeskRole | Fix::AdminRole)) {
            match pending
                .iter_mut()
                .find(|(known, user, _)| (*user, *known) == (way.example, fix))
            {
                Some((.., indexes)) => indexes.push(index),
                None => pending.push((fix, way.example, vec![index])),
            }
        }
    }
    let (mut useless, mut drafts) = (Vec::new(), Vec::<(Fix, Option<DraftState>)>::new());
    for (fix, user, indexes) in pending {
        let place = drafts.iter().position(|(known, _)| *known == fix).unwrap_or_else(|| {
            drafts.push((fix, fix.draft(state, trials)));
            drafts.len() - 1
        });
        let tried = Vec::from_iter(indexes.iter().map(|index| &ways[*index]));
        let remaining = drafts[place]
            .1
            .as_ref()
            .and_then(|draft| remaining(draft, user, &tried, trials));
        let stays = |index: &usize| {
            remaining
                .as_ref()
                .is_none_or(|all| all.iter().any(|it| is_same(&ways[*index], it)))
        };
        useless.extend(indexes.into_iter().filter(stays).map(|index| (index, fix)));
    }
    for (index, fix) in useless {
        ways[index]
            .steps
            .iter_mut()
            .for_each(|step| step.fix = step.fix.filter(|it| *it != fix));
    }
}

/// The user's ways that could be the same as one of these. None if the budget runs out.
fn remaining(draft: &State, user: Option<UserId>, tried: &[&Way], trials: &Search) -> Option<Vec<Way>> {
    let impact = Impact {
        users: Some(BTreeSet::from_iter(user)),
        clients: Some(tried.iter().map(|way| way.client).collect()),
    };
    let within = Vec::from_iter(BTreeSet::from_iter(tried.iter().map(|way| way.things)));
    let found = (!trials.is_exhausted()).then(|| trials.run_within(draft, None, &impact, &within))?;
    (found.unexamined_users == 0).then(|| [found.ways, relayed::ways(draft, None)].concat())
}

fn fixes(way: &Way) -> impl Iterator<Item = Fix> {
    way.steps.iter().filter_map(|step| step.fix)
}

/// If another setting now allows the same steps, the fix was one of two that are needed.
fn is_same(way: &Way, remaining: &Way) -> bool {
    let path = |step: &Step| (step.action, step.network, step.place);
    (way.client, way.requested) == (remaining.client, remaining.requested)
        && way.things.includes(remaining.things)
        && way.steps.iter().map(path).eq(remaining.steps.iter().map(path))
        && fixes(remaining).all(|fix| fixes(way).any(|known| known.is_same_setting(fix)))
}

impl Fix {
    /// Adds the missing one of two factors, or else removes the codes that are sent. A passkey requirement stays.
    pub(super) fn of_factors(application: &Application) -> Self {
        let mut codes = application.codes();
        if codes.is_empty() {
            codes.push(CodeKinds::CARRIED);
        }
        let unsent = |kinds: CodeKinds| {
            let rest = kinds.without(CodeKinds::SENT).without(CodeKinds::of(&[CodeKind::Link]));
            let is_for_daily_use = |kind| !matches!(kind, CodeKind::Recovery | CodeKind::Temporary);
            rest.iter()
                .chain((!rest.iter().any(is_for_daily_use)).then_some(CodeKind::Totp))
                .collect()
        };
        let stronger = |kinds: &CodeKinds| {
            if application.factors.len() < 2 {
                *kinds
            } else {
                unsent(*kinds)
            }
        };
        Fix::Factors(
            application.id,
            std::array::from_fn(|place| codes.get(place).map(stronger)),
        )
    }

    fn is_same_setting(self, other: Fix) -> bool {
        self == other || matches!((self, other), (Fix::Factors(one, _), Fix::Factors(other, _)) if one == other)
    }

    /// The state after this fix. None if it is refused or harmful, or the budget has run out.
    fn draft(self, state: &State, trials: &Search) -> Option<DraftState> {
        let change = self.change(state).filter(|_| !trials.is_exhausted())?;
        let mut draft = DraftState::of(state);
        draft.change(&change).ok()?;
        let is_harmful = match self {
            Fix::Factors(id, _) => admits_newcomers(state, id) && !admits_newcomers(&draft, id),
            // Its users get another application, which may be weaker. All other fixes only restrict.
            Fix::Rule(id) => {
                let groups = &state.rule(id)?.when.groups;
                let members = state
                    .users_by_id()
                    .filter(|user| groups.is_empty() || is_in_any(user, groups));
                let members = BTreeSet::from_iter(members.map(|user| user.id));
                trials.charge(members.len());
                let impact = Impact {
                    users: Some(members),
                    ..search::impact(state, &draft, &[change])
                };
                trials.run(&draft, Some(state), &impact) != Ways::default()
            }
            _ => false,
        };
        (!is_harmful).then_some(draft)
    }

    fn change(self, state: &State) -> Option<Change> {
        match self {
            Fix::Factors(id, codes) => edit(state, id, |it| {
                it.factors = [Factor::Password]
                    .into_iter()
                    .chain(codes.into_iter().flatten().map(Factor::Code))
                    .collect();
            }),
            Fix::Migration(id) => edit(state, id, |it| it.end_grace_period()),
            Fix::Trust(id) => edit(state, id, |it| it.refuses_trust = true),
            Fix::SelfEnrolled(id) => edit(state, id, |it| it.accept_self_enrolled = false),
            Fix::FirstFactor(id) => edit(state, id, |it| {
                it.federation.iter_mut().for_each(|it| it.enrol_first_factor = false)
            }),
            Fix::TrustedNetworks(id) => edit(state, id, |it| it.entrance.trusted = Box::default()),
            Fix::RememberedStations(id) => edit_radius(state, id, |it| it.remembers_stations = false),
            Fix::CertificateAlone(id) => edit_radius(state, id, |it| it.certificate_alone = false),
            Fix::ExemptDns(id) => edit(state, id, |it| {
                it.ldap.iter_mut().for_each(|it| it.exempt_dns = Box::default())
            }),
            Fix::ProxiedRealms(id) => edit_radius(state, id, |it| it.proxy_to = Box::default()),
            Fix::Computers(id) => edit_radius(state, id, |it| it.computer_directory = None),
            Fix::MacBypass(id) => edit_radius(state, id, |it| it.mac_bypass = None),
            Fix::Isolation(id) => edit(state, id, |it| it.isolation = None),
            Fix::IsolationLevel(id) => edit(state, id, |it| {
                it.isolation
                    .iter_mut()
                    .for_each(|it| it.level = IsolationLevel::NoReuse)
            }),
            Fix::Rule(id) => Some(id.disable(None)),
            Fix::PasswordEnrolment => Some(Change::SetPolicy(SetPolicy {
                password_enrolment: Some(false),
                ..SetPolicy::to(state.policy(), None)
            })),
            Fix::RequireFactor(id) => edit(state, id, |it| it.require_factor = true),
            Fix::ResetProfile(id) => Some(id.disable(None)),
            Fix::RoleMapping(id) => Some(id.disable(None)),
            Fix::HelpdeskRole | Fix::AdminRole => None,
        }
    }
}

/// Whether invited users can enrol at a portal with this application.
fn admits_newcomers(state: &State, id: ApplicationId) -> bool {
    let mut clients = state.portals().filter_map(|portal| state.client(portal.client));
    let asked = state.application(id).zip(state.user(search::NEWCOMER));
    clients.any(|client| client.application == id)
        && asked.is_some_and(|(it, user)| it.admits_newcomer(user, state.level()))
}

fn edit<Id: Configured>(state: &State, id: Id, change: impl FnOnce(&mut Id::Settings)) -> Option<Change> {
    let mut settings = id.find(state)?.settings.clone();
    change(&mut settings);
    Some(id.configure(None, settings))
}

fn edit_radius(state: &State, id: ClientId, change: impl FnOnce(&mut RadiusOptions)) -> Option<Change> {
    edit(state, id, |client| {
        let mut options = client.radius().clone();
        change(&mut options);
        client.radius = (options != RadiusOptions::default()).then(|| Box::new(options));
    })
}
