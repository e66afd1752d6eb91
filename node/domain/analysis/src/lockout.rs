//! Who can log in now, and could not after a change or during an outage.
//!
//! Both sides are the answers of an [`Assessor`], with its caveats. A user also counts who loses only the logins that
//! need a step-up, because every new device needs one, or only those from a place that no rule names. A change
//! also counts a user who is blocked for now by a gateway or a method, and would lose a factor or be refused as well.

use quorate_core::{
    ApplicationId, Change, Client, ClientId, Command, Outcome, Refusal, Role, ScopeFilter, State, User, UserId,
    command::Administer, decide, evolve,
};

use crate::{
    classes::{Census, Places, alike},
    impact::Impact,
    readiness::{self, Assessor, Assumptions, Checks, Obstacle, Readiness},
};

/// The users who would be locked out.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Lockouts {
    /// How many users would lose access to an application that they can use now.
    pub users: u64,
    /// The first of them by name, each with the first application that would be lost.
    pub first: Vec<(UserId, ApplicationId)>,
    /// Whether an administrator should confirm the change. A lack of approvers alone does not need that, because the
    /// user at the top never has a manager.
    pub needs_confirmation: bool,
    /// Whether the API refuses the change unless it is forced. Obstacles that release 0.4 did not check only warn.
    pub stops_scripts: bool,
    /// Whether someone would lack approvers, which stops only `config apply`.
    pub lacks_approvers: bool,
}

/// The users whom these changes lock out, between the states of the two assessors; lists at most `bound` of them.
///
/// Users outside the `scopes` are left out. They can lose only an approver, which needs no confirmation.
pub fn lockouts<'a>(
    before: &Assessor<'a>,
    after: &Assessor<'a>,
    changes: &[Change],
    scopes: Option<&ScopeFilter>,
    bound: usize,
) -> Lockouts {
    let mut impact = Impact::of(before.state, after.state, changes);
    if impact.is_empty() {
        return Lockouts::default();
    }
    impact.users.take_if(|users| before.approvers.include_any(users));
    let mut users = impact.users(before.state);
    users.retain(|user| scopes.is_none_or(|scopes| scopes.shows(user)));
    let mut found = Comparison {
        before,
        after,
        is_change: true,
    }
    .run(users, &|client| impact.includes(client));
    found.first.truncate(bound);
    found
}

/// All users who can log in `before` at one of the clients that `matters` selects, and not `after`.
pub fn stranded<'a>(before: &Assessor<'a>, after: &Assessor<'a>, matters: &dyn Fn(&Client) -> bool) -> Lockouts {
    Comparison {
        before,
        after,
        is_change: false,
    }
    .run(Impact::default().users(before.state), matters)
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

struct Comparison<'a, 'b> {
    before: &'b Assessor<'a>,
    after: &'b Assessor<'a>,
    /// Unlike an outage, a change can be refused, and lasts beyond what blocks a user now.
    is_change: bool,
}

impl Comparison<'_, '_> {
    fn run(&self, users: Vec<&User>, matters: &dyn Fn(&Client) -> bool) -> Lockouts {
        let (states, mut found) = ([self.before.state, self.after.state], Lockouts::default());
        let clients = readiness::clients(states[0]).filter(|client| matters(client));
        let clients = alike(&states, clients, |_, client| self.after.isolation(client).is_some());
        if clients.is_empty() {
            return found;
        }
        let census = Census::of(&states, users.into_iter());
        let circumstances = [self.before.circumstances(), self.after.circumstances()];
        let classes = census.classes(self.before.now_ms, |state, user| circumstances[state](user));
        let mut lost = vec![None; census.users().len()];
        for client in clients.iter().map(|alike| alike[0]) {
            let splitter = census.splitter([client.id], Places::UnknownOrBest);
            for class in classes.iter().flat_map(|class| splitter.split(class)) {
                let user = census.example(&class);
                let losses = self.losses(client, user, Checks::All);
                let refused = match self.is_change {
                    true => self.losses(client, user, Checks::Refusing),
                    false => Vec::new(),
                };
                let Some((application, _)) = losses.first().or(refused.first()) else {
                    continue;
                };
                let is_serious = |(_, why): &(_, _)| !matches!(why, Some(Obstacle::NoApprover(_)));
                found.stops_scripts |= refused.iter().any(is_serious);
                found.lacks_approvers |= !refused.iter().all(is_serious);
                found.needs_confirmation |= losses.iter().chain(&refused).any(is_serious);
                for position in class {
                    lost[position as usize].get_or_insert(*application);
                }
            }
        }
        found.first = Vec::from_iter(
            census
                .users()
                .iter()
                .zip(lost)
                .filter_map(|(user, lost)| Some((user.id, lost?))),
        );
        found.users = found.first.len() as u64;
        found
    }

    /// The application and the obstacle of each kind of login that the user loses at this client.
    fn losses(&self, client: &Client, user: &User, checks: Checks) -> Vec<(ApplicationId, Option<Obstacle>)> {
        let later = self.after.state.client(client.id).zip(self.after.state.user(user.id));
        // Losing the console with one's role is no surprise.
        if client.id == ClientId::CONSOLE && later.is_some_and(|(_, user)| user.role == Role::User) {
            return Vec::new();
        }
        let loss = |assumed: Assumptions| {
            let then = later.map(|(client, user)| self.after.assess(client, user, assumed).0);
            if then.is_some_and(Readiness::can_log_in) {
                return None;
            }
            let checks = match checks {
                Checks::Refusing => Checks::RefusingBefore,
                other => other,
            };
            let (now, application) = self.before.assess(client, user, Assumptions { checks, ..assumed });
            now.can_log_in()
                .then(|| (application, then.and_then(Readiness::obstacle)))
        };
        self.kinds_of_login(checks).filter_map(loss).collect()
    }

    fn kinds_of_login(&self, checks: Checks) -> impl Iterator<Item = Assumptions> {
        let has_step_ups = self.after.state.risk_policies().any(|it| it.enforces);
        let all = [(false, false), (true, false), (false, true), (true, true)];
        let all = all.map(|(needs_step_up, is_at_best_place)| Assumptions {
            needs_step_up,
            is_at_best_place,
            checks,
        });
        all.into_iter()
            .filter(move |it| (has_step_ups || !it.needs_step_up) && (checks == Checks::All || !it.is_at_best_place))
    }
}
