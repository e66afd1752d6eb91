//! The weakest ways in: for each client and role, the smallest sets of things with which an intruder can log in as a
//! user, and the chain of steps that leads there.
//!
//! The search has no rules of its own. It asks [`quorate_core::plan`] what each login needs, asks the plan whether a proof
//! satisfies it, and takes each step (a reset, an enrolment, a helpdesk action) on a copy of the state. Users who look
//! the same to the planner are examined once (`cohort`), and so are such clients (`door`).
//!
//! Caveats
//! - This is a read-only query that reads every user. No command in the log uses it.
//! - It assumes that messages are delivered, that approvers can be reached, and that a passkey works at every host.
//!   Locks and delays end by themselves, so it ignores them.
//! - It assumes that an administrator emails an invitation to every user who has a mailbox and no token.
//! - It assumes that the intruder is rated Safe, and can come from any place that a rule names, through a VPN or proxy.
//! - It assumes that anyone can forge a remembered station, and that a migration upstream asks for a token.
//! - It assumes that the intruder can cut off, or wait for the isolation of, any node that a client names.
//! - A role counts only for the users whom one of its holders reaches (`staff`).
//! - The admin role, mapped groups and stolen sessions open almost every client whatever its settings, so only the
//!   extended search lists them (`extended`).

mod capabilities;
mod client_class;
mod cohort;
mod extended;
mod intruder;
mod login;
mod passkeys;
mod relayed;
mod staff;

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::{
    ApplicationId, Change, Cidr, ClientId, Command, Refusal, ResetProfileId, Role, RoleMappingId, RuleId, State,
    UserId, apply_decoded, command::Administer, risk::PlaceTest,
};

pub use self::capabilities::{Capabilities, Capability};
use self::{client_class::ClientClass, cohort::Cohort};
use crate::{
    limits,
    lockout::{affected_users, state_after},
};

/// The result of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ways {
    /// The ways with a single factor come first, then those that need the fewest things.
    pub ways: Vec<Way>,
    /// How many users were left out, because the search reached its limit of plans.
    pub unexamined_users: u64,
}

/// A set of things that opens a client for some users of a role. For those users, no part of the set is enough.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Way {
    pub client: ClientId,
    /// The role of the users.
    pub role: Role,
    /// What the intruder needs.
    pub things: Capabilities,
    /// How many users it works for. If none, it would work for a new user, before or after enrolling an app.
    pub users: u64,
    /// One of these users.
    pub example: Option<UserId>,
    /// What the intruder does, in order. The last step is at the client.
    pub steps: Vec<Step>,
}

/// One step of a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Step {
    /// What the intruder does.
    pub action: Action,
    /// The network that the intruder has to be in for it, if any.
    pub network: Option<Cidr>,
    /// The country, region or autonomous system that the intruder has to come from, if any.
    pub place: Option<PlaceTest>,
    /// The setting that prevents it; none if it is an ordinary login with two factors.
    pub fix: Option<Fix>,
}

/// What an intruder can do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::VariantNames)]
pub enum Action {
    /// Logs in to a client.
    LogIn(ClientId),
    /// Logs in to a client, and enrols a factor there.
    Enrol(ClientId),
    /// Resets the password.
    Reset(ResetProfileId),
    /// Gives the user a temporary code, as the helpdesk.
    GiveTemporaryCode,
    /// Gives the user a registration code as the helpdesk, or waits until an administrator emails one.
    Invite,
    /// Reports a token lost and replaces it, as the helpdesk.
    ReplaceToken,
    /// Replaces the user's credentials or weakens the client, as an admin.
    Administer,
    /// Joins the group of a role mapping, and so gets its role.
    JoinGroup(RoleMappingId),
}

/// A setting that breaks a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fix {
    /// The factors of this application.
    Factors(ApplicationId),
    /// The period in which this application accepts users without a token.
    Migration(ApplicationId),
    /// Whether this application accepts trusted browsers.
    Trust(ApplicationId),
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

impl Way {
    /// Whether one thing alone is enough. A passkey verifies its user, so it is two things in one.
    pub fn is_single_factor(&self) -> bool {
        self.things.len() < 2 && !self.things.contains(Capability::Passkey)
    }

    /// The first setting that breaks the chain.
    pub fn fix(&self) -> Option<Fix> {
        self.steps.iter().find_map(|step| step.fix)
    }
}

/// The weakest ways into every client: as any user, or only as this one.
pub fn weakest(state: &State, user: Option<UserId>, now_ms: u64) -> Ways {
    search(state, user, now_ms, |_, _, _| Vec::new())
}

/// As [`weakest`], and also the ways that take the admin role, a mapped group or a stolen remembered login.
pub fn weakest_extended(state: &State, user: Option<UserId>, now_ms: u64) -> Ways {
    search(state, user, now_ms, extended::ways)
}

fn search(state: &State, user: Option<UserId>, now_ms: u64, further: fn(&State, UserId, &[Way]) -> Vec<Way>) -> Ways {
    let (state, doors) = prepared(state, now_ms);
    let only = user.map(|user| BTreeSet::from([user]));
    let relayed = relayed::ways(&state, user.and_then(|id| state.user(id)).map(|user| &**user));
    collect(
        relayed,
        cohort::cohorts(&[&state], only.as_ref(), now_ms),
        |user, budget| {
            let mut ways = intruder::ways(&state, &doors, user, now_ms, budget)?;
            ways.extend(further(&state, user, &ways));
            Some(ways)
        },
    )
}

/// The ways in that this command would open, if they are weaker than those that exist.
///
/// # Errors
/// The refusal that the command would get.
pub fn weakened(state: &State, command: &Administer, now_ms: u64) -> Result<Ways, Refusal> {
    Ok(weakened_between(
        state,
        &state_after(state, command)?,
        &command.changes,
        now_ms,
    ))
}

/// The same for changes whose result is already known.
pub fn weakened_between(state: &State, after: &State, changes: &[Change], now_ms: u64) -> Ways {
    let affected = affected_users(state, changes);
    let [before, after] = [state, after].map(|state| prepared(state, now_ms));
    let cohorts = cohort::cohorts(&[&after.0, &before.0], affected.as_ref(), now_ms);
    let [known, mut relayed] = [&before.0, &after.0].map(|state| relayed::ways(state, None));
    relayed.retain(|way| !known.iter().any(|it| it.fix() == way.fix() && it.users >= way.users));
    collect(relayed, cohorts, |user, budget| {
        let mut ways_in =
            |(state, doors): &(State, Vec<ClientClass>)| intruder::ways(state, doors, user, now_ms, budget);
        let mut known: BTreeMap<ClientId, Vec<Capabilities>> = BTreeMap::new();
        for way in ways_in(&before)? {
            known.entry(way.client).or_default().push(way.things);
        }
        let mut ways = ways_in(&after)?;
        ways.retain(|way| is_weaker(way, known.get(&way.client).map_or(&[], Vec::as_slice)));
        Some(ways)
    })
}

/// The state to search in, with its doors. It has the console, which anyone's first attempt to sign in would create.
fn prepared(state: &State, now_ms: u64) -> (State, Vec<ClientClass>) {
    let mut state = cohort::with_new_users(state, now_ms);
    let stamp = state.stamp();
    apply_decoded(&mut state, stamp, &Command::OpenConsole);
    let doors = client_class::doors(&state);
    (state, doors)
}

/// Whether a way is weaker than those that a user had into the same client. Access that is new is meant, unless it has
/// a single factor, and a token in place of something else is no weaker.
fn is_weaker(way: &Way, before: &[Capabilities]) -> bool {
    let Some(fewest) = before.iter().map(|things| things.len()).min() else {
        return way.is_single_factor();
    };
    let has_token = way.things.contains(Capability::Token) && way.things.len() >= fewest;
    !has_token && !way.things.contains(Capability::Passkey) && !before.iter().any(|things| way.things.includes(*things))
}

/// Adds up the ways of each cohort, for as long as the budget of plans lasts, and joins them with the relayed ones.
fn collect(
    mut ways: Vec<Way>,
    cohorts: Vec<Cohort>,
    mut ways_of: impl FnMut(UserId, &mut u64) -> Option<Vec<Way>>,
) -> Ways {
    let (mut budget, mut unexamined_users) = (limits::WEAKEST_PLANS, 0);
    let mut found = BTreeMap::new();
    for cohort in cohorts {
        let Some(of_cohort) = ways_of(cohort.example, &mut budget) else {
            unexamined_users += cohort.users;
            continue;
        };
        for way in of_cohort {
            let strength = (!way.is_single_factor(), way.things.len());
            let way = found.entry((strength, way.client, way.role, way.things)).or_insert(way);
            way.users += cohort.users;
            way.example = way.example.or((cohort.users > 0).then_some(cohort.example));
        }
    }
    ways.extend(found.into_values());
    ways.sort_by_key(|way| (!way.is_single_factor(), way.things.len(), way.client));
    Ways { ways, unexamined_users }
}
