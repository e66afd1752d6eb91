//! Runs the intruder for each class of users and clients, and adds up the ways.

use std::{cell::Cell, cmp::Reverse, collections::BTreeMap, sync::Arc};

use quorate_core::{
    Change, Client, ClientId, Command, DraftState, Revision, Role, Sealed, State, Strength, Token, TokenId, User,
    UserId, UserName, apply_decoded, plan::needs_first_token,
};

use super::{client_class, extended, first_token};
use crate::{
    classes::{Census, Class, Places, Splitter},
    impact::Impact,
    limits,
    weakest::{
        Action, Capabilities, Capability, Way, Ways,
        client_class::ClientClass,
        intruder::{Chain, Intruder},
        position::Position,
    },
};

/// The users that [`prepared`] adds. Real IDs are random.
pub(super) const NEWCOMER: UserId = UserId(u64::MAX);
const ENROLLED: UserId = UserId(u64::MAX - 1);

pub(super) fn is_real(user: UserId) -> bool {
    !matches!(user, NEWCOMER | ENROLLED)
}

/// The state to search in. Two more users stand for those who come later: one with only a password, and one with an app
/// too. It also has the console, which anyone's first attempt to sign in would create.
pub(super) fn prepared(state: &State, now_ms: u64) -> DraftState {
    let (mut opened, mfa) = (state.clone(), state.policy().default_mfa(Role::User));
    apply_decoded(&mut opened, state.stamp(), &Command::OpenConsole);
    let mut draft = DraftState::of(&opened);
    let app = Token::first(TokenId(ENROLLED.0), ENROLLED, Sealed::default());
    for (id, tokens) in [(NEWCOMER, &[][..]), (ENROLLED, &[app.id])] {
        let name = UserName::new("", &id.to_string());
        draft.put_user(Arc::new(User {
            password: Some(Sealed::default()),
            tokens: tokens.into(),
            mfa,
            ..User::new(id, name, Box::default(), Revision::default(), now_ms)
        }));
    }
    draft.put_token(Arc::new(app));
    draft
}

/// Searches that share one budget of plans.
pub(super) struct Search {
    now_ms: u64,
    is_extended: bool,
    budget: Cell<u64>,
}

type Found = BTreeMap<(ClientId, Option<Strength>, Role, Capabilities), Way>;

/// Clients that are alike, with their class in each state.
struct Target<'a> {
    clients: Vec<&'a Arc<Client>>,
    requested: Option<Strength>,
    classes: Vec<Option<ClientClass>>,
    splitter: Splitter,
}

impl Search {
    pub fn new(now_ms: u64, is_extended: bool) -> Self {
        Search {
            now_ms,
            is_extended,
            budget: Cell::new(limits::WEAKEST_PLANS),
        }
    }

    /// Classifying a user costs about as much as a plan.
    pub fn charge(&self, users: usize) {
        self.budget.set(self.budget.get().saturating_sub(users as u64));
    }

    pub fn is_exhausted(&self) -> bool {
        self.budget.get() == 0
    }

    /// The ways in a state, or only those that are weaker than in the state `before`. Their examples need not be real.
    pub fn run(&self, state: &State, before: Option<&State>, impact: &Impact) -> Ways {
        self.run_within(state, before, impact, &[Capabilities::ALL])
    }

    /// The same, but complete only for ways that need no more than one of these sets of things. That is much faster.
    pub fn run_within(&self, state: &State, before: Option<&State>, impact: &Impact, within: &[Capabilities]) -> Ways {
        let states = Vec::from_iter([state].into_iter().chain(before));
        let intruders = Vec::from_iter(
            states
                .iter()
                .map(|it| Intruder::new(it, self.now_ms, within, &self.budget)),
        );
        let census = Census::of(
            &states,
            impact
                .users(state)
                .into_iter()
                .filter(|user| user.enabled && user.is_active()),
        );
        let targets = targets(&states, &census, impact);
        let (mut found, mut unexamined) = (Found::new(), Vec::new());
        for class in self.classes(&census, &intruders) {
            for class in first_token::split(&intruders, &census, class) {
                if self.is_exhausted()
                    || self
                        .examine(&census, &class, &intruders, &targets, &mut found)
                        .is_none()
                {
                    unexamined.push(real_users(&census, &class));
                }
            }
        }
        Ways {
            ways: found.into_values().collect(),
            // The report must not look complete if only the users who come later are missing.
            unexamined_users: unexamined.iter().sum::<u64>().max((!unexamined.is_empty()).into()),
            removed_deadlines: Vec::new(),
        }
    }

    /// The classes of users whom portals, resets and staff treat alike. Higher roles and larger classes come first, in
    /// case the budget runs out.
    fn classes(&self, census: &Census<'_>, intruders: &[Intruder<'_>]) -> Vec<Class> {
        let classes = census.classes(self.now_ms, |state, user| {
            let Intruder { helpdesk, admins, .. } = &intruders[state];
            let further = || {
                (
                    admins.reaching(user).is_some(),
                    [helpdesk, admins].map(|it| it.mapping_reaching(user)),
                )
            };
            (
                is_real(user.id),
                helpdesk.reaching(user).is_some(),
                self.is_extended.then(further),
            )
        });
        let sources = intruders.iter().flat_map(|it| it.sources_for(false));
        let splitter = census.splitter(sources.map(|it| it.client.id), Places::Any);
        let mut classes = Vec::from_iter(classes.iter().flat_map(|class| splitter.split(class)));
        classes.sort_by_key(|class| Reverse((census.example(class).role, real_users(census, class))));
        classes
    }

    /// None if the budget runs out.
    fn examine(
        &self,
        census: &Census<'_>,
        class: &Class,
        intruders: &[Intruder<'_>],
        targets: &[Target<'_>],
        found: &mut Found,
    ) -> Option<()> {
        let positions_of = |user: &User| {
            intruders
                .iter()
                .map(|it| it.positions(user.id))
                .collect::<Option<Vec<_>>>()
        };
        let (example, state) = (census.example(class), intruders[0].state);
        let positions = positions_of(example)?;
        for target in targets {
            for class in target.splitter.split(class) {
                let user = census.example(&class);
                let mut chains = target.chains(intruders, &positions, user)?;
                // The steps that are shown must work for the user who is named, who may enrol at another client.
                let is_shown = |(things, _): &Chain| {
                    !found.contains_key(&(target.clients[0].id, target.requested, user.role, *things))
                };
                if user.id != example.id && needs_first_token(state, user) && chains.iter().any(is_shown) {
                    chains = target.chains(intruders, &positions_of(user)?, user)?;
                }
                let mut ways = target.ways(&chains, user, real_users(census, &class));
                if self.is_extended && target.requested.is_none() {
                    ways.extend(extended::ways(&intruders[0], user, &ways));
                }
                for way in ways {
                    let entry = found.entry((way.client, way.requested, way.role, way.things));
                    entry.and_modify(|known| known.users += way.users).or_insert(way);
                }
            }
        }
        Some(())
    }
}

fn targets<'a>(states: &[&'a State], census: &Census<'_>, impact: &Impact) -> Vec<Target<'a>> {
    let target = |clients: Vec<&'a Arc<Client>>, requested: Option<Strength>| Target {
        requested,
        classes: states
            .iter()
            .map(|state| ClientClass::of(state, clients[0].id, requested))
            .collect(),
        splitter: census.splitter([clients[0].id], Places::Any),
        clients,
    };
    let groups = client_class::groups(states, |client| client.id != ClientId::RESET && impact.includes(client));
    let mut targets = Vec::new();
    for clients in groups {
        let requests = client_class::requests(states, clients[0].id);
        targets.extend(requests.iter().map(|requested| target(clients.clone(), *requested)));
    }
    targets
}

impl Target<'_> {
    /// The chains in the first state that are weaker than those in the second, if there is one.
    fn chains(&self, intruders: &[Intruder<'_>], positions: &[Vec<Position>], user: &User) -> Option<Vec<Chain>> {
        let chains_in = |state: usize| match (intruders[state].state.user(user.id), &self.classes[state]) {
            (Some(user), Some(clients)) => intruders[state].chains(&positions[state], user, clients),
            _ => Some(Vec::new()),
        };
        let mut chains = chains_in(0)?;
        if intruders.len() > 1 {
            let before = chains_in(1)?;
            chains.retain(|(things, _)| is_weaker(*things, &before));
        }
        Some(chains)
    }

    /// Each chain for each of the clients.
    fn ways(&self, chains: &[Chain], example: &User, users: u64) -> Vec<Way> {
        let way = |client: ClientId, (things, steps): &Chain| {
            let mut steps = steps.clone();
            if let Some(Action::LogIn(at) | Action::Enrol(at)) = steps.last_mut().map(|step| &mut step.action) {
                *at = client;
            }
            Way {
                client,
                requested: self.requested,
                role: example.role,
                things: *things,
                users,
                example: Some(example.id),
                steps,
            }
        };
        self.clients
            .iter()
            .flat_map(|client| chains.iter().map(move |chain| way(client.id, chain)))
            .collect()
    }
}

fn real_users(census: &Census<'_>, class: &Class) -> u64 {
    if is_real(census.example(class).id) {
        class.len() as u64
    } else {
        0
    }
}

/// Whether these things are less than a user needed for the same client. Access that is new is meant, unless it has a
/// single factor, and a token in place of something else is no weaker.
fn is_weaker(things: Capabilities, before: &[Chain]) -> bool {
    let Some(fewest) = before.iter().map(|(things, _)| things.len()).min() else {
        return things.is_single_factor();
    };
    let has_token = things.contains(Capability::Token) && things.len() >= fewest;
    !has_token && !things.contains(Capability::Passkey) && !before.iter().any(|(needed, _)| things.includes(*needed))
}

/// What [`Impact::of`] says, but a change to a source of credentials affects every client, and one to a role
/// every user.
pub(super) fn impact(before: &State, after: &State, changes: &[Change]) -> Impact {
    let mut impact = Impact::of(before, after, changes);
    let is_source = |state: &State, id| {
        state
            .client(id)
            .is_some_and(|it| client_class::gives_credentials(state, it))
    };
    impact
        .clients
        .take_if(|clients| clients.iter().any(|id| is_source(before, *id) || is_source(after, *id)));
    let reach = |state: &State, id| {
        state
            .user(id)
            .filter(|it| it.role != Role::User)
            .map(|it| (it.role, it.scopes.clone()))
    };
    impact
        .users
        .take_if(|users| users.iter().any(|id| reach(before, *id) != reach(after, *id)));
    impact
}
