//! Lockout preview: who could log in before a change and could not after it, found by deciding the change on a copy of
//! the state.
//!
//! "Could log in" means what can be known without any input: the user is not barred, has something to prove each
//! factor of the login's plan with, and has enough approvers. Locks and delays end by themselves and do not count. The user's location does not
//! count either, so a rule or network that depends on an address or attribute is taken not to match. Losing only
//! the logins that need a step-up counts too, because every new device needs one.
//!
//! This is a read-only query. It searches the whole state if the change concerns everyone, so no command in the log
//! uses it.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::{
    ApplicationId, Change, Client, ClientId, Command, Outcome, Refusal, Role, ScopeFilter, State, Token, User, UserId,
    command::Administer,
    decide, evolve,
    isolation::IsolationOptions,
    method,
    plan::{LoginContext, plan},
    risk::Rating,
};

use crate::{
    approvers::Approvers,
    readiness::{ClientProfile, Credentials, Readiness, check, has_password},
};

/// The users whom changes would lock out.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Lockouts {
    /// How many users would lose access to an application that they can use now.
    pub users: u64,
    /// The first of them by name, each with the first application that would be lost.
    pub first: Vec<(UserId, ApplicationId)>,
    /// Whether the change needs a confirmation. A lack of approvers alone does not, because the user at the top never
    /// has a manager.
    pub needs_confirmation: bool,
}

impl Lockouts {
    fn of_all(first: Vec<(UserId, ApplicationId)>) -> Self {
        Lockouts {
            users: first.len() as u64,
            needs_confirmation: !first.is_empty(),
            first,
        }
    }
}

/// The users whom this command would lock out if it were applied next; lists at most `bound` of them.
///
/// # Errors
/// The refusal that the command would get.
pub fn lockouts(state: &State, command: &Administer, bound: usize) -> Result<Lockouts, Refusal> {
    let (after, filter) = (state_after(state, command)?, ScopeFilter::of(state, command.actor));
    // A user outside the actor's scopes can lose only an approver, which needs no confirmation.
    let is_shown = |user: &User| filter.as_ref().is_none_or(|filter| filter.shows(user));
    Ok(lockouts_among(state, &after, &command.changes, bound, &is_shown))
}

/// The same for changes whose result is already known.
pub fn lockouts_between(state: &State, after: &State, changes: &[Change], bound: usize) -> Lockouts {
    lockouts_among(state, after, changes, bound, &|_| true)
}

fn lockouts_among(
    state: &State,
    after: &State,
    changes: &[Change],
    bound: usize,
    is_shown: &dyn Fn(&User) -> bool,
) -> Lockouts {
    let distinct_clients = distinct_clients(state, after);
    let (now, later) = (Approvers::of(state), Approvers::of(after));
    let mut found = Lockouts::default();
    let mut ratings = vec![None];
    ratings.extend(
        after
            .risk_policies()
            .any(|it| it.enforces)
            .then(|| Some(Rating::assumed_low())),
    );
    let lost = |user: &User, now: &Approvers<'_>, later: &Approvers<'_>| {
        let then = after.user(user.id);
        let mut logins = distinct_clients
            .iter()
            .flat_map(|id| ratings.iter().map(move |rating| (id, rating.as_ref())));
        logins.find_map(|(client_id, rating)| {
            let application = reachable_application(now, *client_id, user, rating, &|_| true)?;
            let stays =
                then.is_some_and(|user| reachable_application(later, *client_id, user, rating, &|_| true).is_some());
            // Losing the console with one's role is no surprise.
            let is_meant = *client_id == ClientId::CONSOLE && then.is_some_and(|user| user.role == Role::User);
            (!stays && !is_meant).then_some(application)
        })
    };
    let mut look = |user: &User| {
        if let Some(application) = lost(user, &now, &later).filter(|_| is_shown(user)) {
            found.needs_confirmation = found.needs_confirmation
                || lost(user, &Approvers::assumed(state), &Approvers::assumed(after)).is_some();
            found.users += 1;
            if found.first.len() < bound {
                found.first.push((user.id, application));
            }
        }
    };
    match affected_users(state, changes).filter(|users| !now.include_any(users)) {
        Some(users) => users.iter().filter_map(|id| state.user(*id)).for_each(|it| look(it)),
        None => state.users_after(None).for_each(|user| look(user)),
    }
    found
}

/// The state if this command were applied next.
///
/// # Errors
/// The refusal that the command would get.
pub fn state_after(state: &State, command: &Administer) -> Result<State, Refusal> {
    let decided = decide(state, state.stamp(), &Command::Administer(command.clone()))?;
    if let Outcome::ChangeRefused { refusal, .. } = decided.outcome {
        return Err(refusal);
    }
    let mut after = state.clone();
    decided.events.iter().for_each(|event| evolve(&mut after, event));
    Ok(after)
}

/// Something that proves a factor, and may depend on a server outside the cluster.
#[derive(Clone, Copy)]
pub enum Evidence<'a> {
    /// This user's password.
    Password(&'a User),
    /// A code of this token.
    Token(&'a Token),
}

/// Whether a proof can be given and checked.
type Works<'a> = &'a dyn Fn(Evidence<'_>) -> bool;

/// All users who can log in to an application with the proofs that work `now`, but not with those that work `then`.
pub fn stranded(state: &State, now: Works<'_>, then: Works<'_>) -> Lockouts {
    let (clients, approvers) = (distinct_clients(state, state), Approvers::of(state));
    let lost = state.users_after(None).filter_map(|user| {
        let is_closed = |client: &&ClientId| reachable_application(&approvers, **client, user, None, then).is_none();
        let mut closed = clients.iter().filter(is_closed);
        let application = closed.find_map(|client| reachable_application(&approvers, *client, user, None, now))?;
        Some((user.id, application))
    });
    Lockouts::of_all(lost.collect())
}

/// All users who can log in now to one of the clients that `matters` selects, but not at these nodes in isolation.
pub fn stranded_in_isolation(state: &State, nodes: &[&str], matters: &dyn Fn(&Client) -> bool) -> Lockouts {
    let (approvers, mut distinct) = (Approvers::of(state), BTreeMap::new());
    for client in state.clients().filter(|it| it.enabled && matters(it)) {
        let options = client.isolation.as_deref().filter(|it| it.names_any(nodes));
        let profile = (
            ClientProfile::of(state, client),
            options.map(|it| (it.level, &it.groups)),
        );
        distinct.entry(profile).or_insert((client.id, options));
    }
    let is_served = |user: &User, client: ClientId, options: &IsolationOptions| {
        let works = |evidence: Evidence<'_>| match evidence {
            Evidence::Password(_) => true,
            Evidence::Token(token) => options.level.accepts(token.kind.code_kind()),
        };
        let application = reachable_application(&approvers, client, user, None, &works);
        let application = application.and_then(|id| state.application(id));
        options.admits(user) && application.is_some_and(|it| it.approval.is_none())
    };
    let lost = state.users_after(None).filter_map(|user| {
        let clients = distinct.values();
        let mut closed = clients.filter(|(id, options)| options.is_none_or(|it| !is_served(user, *id, it)));
        let application = closed.find_map(|(id, _)| reachable_application(&approvers, *id, user, None, &|_| true))?;
        Some((user.id, application))
    });
    Lockouts::of_all(lost.collect())
}

/// The users whom the changes concern; none if that may be everyone.
pub(crate) fn affected_users(state: &State, changes: &[Change]) -> Option<BTreeSet<UserId>> {
    let users = changes.iter().map(|change| change.terms(state).users);
    let users: Vec<Vec<UserId>> = users.collect();
    let is_known = users.iter().all(|users| !users.is_empty());
    is_known.then(|| users.into_iter().flatten().collect())
}

/// One client for each combination of properties before and after the change.
fn distinct_clients(state: &State, after: &State) -> Vec<ClientId> {
    let clients = state.clients().filter(|client| client.enabled);
    let mut kinds = BTreeMap::new();
    for client in clients {
        let then = after.client(client.id).map(|client| ClientProfile::of(after, client));
        kinds
            .entry((ClientProfile::of(state, client), then))
            .or_insert(client.id);
    }
    kinds.into_values().collect()
}

/// The application that a user can log in to through this client, with the right password and codes.
fn reachable_application(
    approvers: &Approvers<'_>,
    client_id: ClientId,
    user: &User,
    rating: Option<&Rating>,
    works: Works<'_>,
) -> Option<ApplicationId> {
    let state = approvers.state;
    let client = state.client(client_id).filter(|client| client.enabled)?;
    let mut tokens = method::usable(state.tokens_of(user.id), state.stamp().ms);
    tokens.retain(|token| works(Evidence::Token(token)));
    let credentials = Credentials {
        user,
        has_password: has_password(state, user) && works(Evidence::Password(user)),
        tokens,
        unusable: Vec::new(),
    };
    client.typical_logins().find_map(|network| {
        let context = LoginContext {
            rating,
            network: network.as_ref(),
            ..LoginContext::of_user(client, user, state.stamp().ms)
        };
        let plan = plan(state, &context)?;
        (check(approvers, client, &plan, &credentials) == Readiness::Ready).then_some(plan.application.id)
    })
}
