//! The weakest ways in: for each client and role, the smallest sets of things with which an intruder can log in as a
//! user, and the chain of steps that leads there.
//!
//! The search has no rules of its own. It asks the planner what each login needs, asks the plan whether a proof
//! satisfies it, and takes each step (a reset, an enrolment, a helpdesk action) on a copy of the state. It follows the
//! steps once for all users whom portals and resets cannot tell apart, and then tries each client.
//!
//! Caveats
//! - It assumes that messages are delivered, that approvers can be reached, and that a passkey works at every host.
//!   Locks and delays end by themselves, so it ignores them.
//! - It assumes that an administrator emails an invitation to every user who has a mailbox and no token.
//!   That includes the invitations which a sign-in sends.
//! - It assumes that the intruder is rated Safe, and can come from any place that a rule names, through a VPN or proxy.
//! - It assumes that anyone can forge a remembered station, and that a migration upstream asks for a token.
//! - It assumes that the intruder can cut off, or wait for the isolation of, any node that a client names.
//! - A client that can request a step-up is searched once more for each strength. Only proven codes count there.
//! - A role counts only for the users whom one of its holders reaches (`staff`).
//! - The admin role, mapped groups and stolen sessions open almost every client whatever its settings, so only the
//!   extended search lists them (`extended`).

mod attempts;
mod capabilities;
mod causes;
mod chains;
mod client_class;
mod deadlines;
mod extended;
mod first_token;
mod fix;
mod intruder;
mod login;
mod passkeys;
mod position;
mod relayed;
mod search;
mod staff;
mod strength;

use std::{collections::BTreeSet, sync::Arc};

use quorate_core::{
    Change, Cidr, ClientId, ResetProfileId, Role, RoleMappingId, State, Strength, UserId, risk::PlaceTest,
};

pub use self::capabilities::{Capabilities, Capability};
pub use self::causes::{Cause, causes};
pub use self::deadlines::{RemovedDeadline, removed_deadlines};
pub use self::fix::Fix;
use crate::{impact::Impact, weakest::search::Search};

/// The result of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ways {
    /// The ways with a single factor come first, then those that need the fewest things.
    pub ways: Vec<Way>,
    /// How many users were not examined at every client, because the search reached its limit of plans.
    pub unexamined_users: u64,
    /// Only for a change.
    pub removed_deadlines: Vec<RemovedDeadline>,
}

impl Ways {
    /// Whether these changes have weakened something that an administrator may not expect, or may have.
    pub fn need_confirmation(&self, before: &State, changes: &[Change]) -> bool {
        if !self.removed_deadlines.is_empty() || self.unexamined_users > 0 {
            return true;
        }
        let adds_self_service = changes
            .iter()
            .any(|it| matches!(it, Change::CreatePortal(_) | Change::CreateResetProfile(_)));
        let is_expected = |way: &Way| {
            // A new client alone only inherits what is gained elsewhere.
            let is_inherited = way.steps.len() > 1 && before.client(way.client).is_none();
            // Portals and resets exist to accept the helpdesk's invitations and codes. A question that even their
            // safest settings raise would teach administrators to confirm without reading.
            is_inherited || (adds_self_service && way.things.contains(Capability::Helpdesk))
        };
        !self.ways.iter().all(is_expected)
    }
}

/// A set of things that opens a client for some users of a role. For those users, no part of the set is enough.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Way {
    pub client: ClientId,
    /// The strength that the client requests and is told; none for its usual login.
    pub requested: Option<Strength>,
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
    /// The setting that prevents it; none for an ordinary login with two factors, or if no setting was seen to help.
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
    /// Chooses a new user's first password with an emailed invitation.
    ChoosePassword,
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

impl Way {
    /// Whether one thing alone is enough.
    pub fn is_single_factor(&self) -> bool {
        self.things.is_single_factor()
    }

    /// The first setting that breaks the chain. Accepting self-enrolled tokens comes before the enrolment, because
    /// closing one way to enrol leaves the others.
    pub fn fix(&self) -> Option<Fix> {
        let fixes = self.steps.iter().filter_map(|step| step.fix);
        fixes.min_by_key(|fix| !matches!(fix, Fix::SelfEnrolled(_)))
    }
}

/// The weakest ways into every client: as any user, or only as this one.
pub fn weakest(state: &State, user: Option<UserId>, now_ms: u64) -> Ways {
    find(state, user, now_ms, false)
}

/// As [`weakest`], and also the ways that take the admin role, a mapped group or a stolen remembered login.
pub fn weakest_extended(state: &State, user: Option<UserId>, now_ms: u64) -> Ways {
    find(state, user, now_ms, true)
}

fn find(state: &State, user: Option<UserId>, now_ms: u64, is_extended: bool) -> Ways {
    let state = search::prepared(state, now_ms);
    let impact = Impact {
        users: user.map(|user| BTreeSet::from([user])),
        clients: None,
    };
    let relayed = relayed::ways(&state, user.and_then(|id| state.user(id)).map(Arc::as_ref));
    let found = Search::new(now_ms, is_extended).run(&state, None, &impact);
    finish(&state, relayed, found, &Search::new(now_ms, is_extended))
}

/// The ways in that these changes open, if they are weaker than those that existed.
pub fn weakened(before: &State, after: &State, changes: &[Change], now_ms: u64) -> Ways {
    let impact = search::impact(before, after, changes);
    if impact.is_empty() {
        return Ways::default();
    }
    let [before, after] = [before, after].map(|state| search::prepared(state, now_ms));
    let [known, mut relayed] = [&before, &after].map(|state| relayed::ways(state, None));
    relayed.retain(|way| !known.iter().any(|it| it.fix() == way.fix() && it.users >= way.users));
    let are_new = |clients: &BTreeSet<ClientId>| clients.iter().all(|id| before.client(*id).is_none());
    // Access that is new counts as weaker only with a single factor, so longer chains need not be followed.
    let within = if impact.clients.as_ref().is_some_and(are_new) {
        Vec::from_iter(Capabilities::ALL.iter().map(|thing| Capabilities::from_iter([thing])))
    } else {
        vec![Capabilities::ALL]
    };
    let found = Search::new(now_ms, false).run_within(&after, Some(&before), &impact, &within);
    Ways {
        removed_deadlines: removed_deadlines(&before, &after, now_ms),
        ..finish(&after, relayed, found, &Search::new(now_ms, false))
    }
}

/// Whether [`weakened`] has anything to search for. This reads no users.
pub fn may_weaken(before: &State, after: &State, changes: &[Change]) -> bool {
    !Impact::of(before, after, changes).is_empty()
}

fn finish(state: &State, relayed: Vec<Way>, mut found: Ways, trials: &Search) -> Ways {
    found.ways.splice(0..0, relayed);
    found
        .ways
        .sort_by_key(|way| (!way.is_single_factor(), way.things.len(), way.client));
    fix::keep_helpful(state, &mut found.ways, trials);
    for way in &mut found.ways {
        way.example.take_if(|user| !search::is_real(*user));
    }
    found
}
