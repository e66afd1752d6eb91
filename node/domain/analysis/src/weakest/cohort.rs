//! Groups users who look the same to the planner, so that the search examines one of each.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use quorate_core::{
    Channel, CodeKind, DirectoryId, DraftState, Group, PasskeyPolicy, Revision, Role, RoleMappingId, Sealed, State,
    Token, TokenId, User, UserId, UserName, method, plan,
};

use crate::weakest::{Capability, staff::Holders};

/// The users that [`with_new_users`] adds. Real IDs are random.
const NEWCOMER: UserId = UserId(u64::MAX);
const ENROLLED: UserId = UserId(u64::MAX - 1);

/// Users who look the same.
pub(super) struct Cohort {
    pub example: UserId,
    /// Not counting the users that [`with_new_users`] adds.
    pub users: u64,
}

/// The state with two more users, who stand for those who come later: one with only a password, one with an app too.
pub(super) fn with_new_users(state: &State, now_ms: u64) -> State {
    let mut state = DraftState::of(state);
    let mfa = state.policy().default_mfa(Role::User);
    let app = Token::first(TokenId(ENROLLED.0), ENROLLED, Sealed::default());
    for (id, tokens) in [(NEWCOMER, &[][..]), (ENROLLED, &[app.id])] {
        let name = UserName::new("", &id.to_string());
        state.put_user(Arc::new(User {
            password: Some(Sealed::default()),
            tokens: tokens.into(),
            mfa,
            ..User::new(id, name, Box::default(), Revision::default(), now_ms)
        }));
    }
    state.put_token(Arc::new(app));
    State::clone(&state)
}

/// The cohorts of the users who can log in according to the first state, and look the same in all states. Higher roles
/// and larger cohorts come first, in case the search reaches its limit.
pub(super) fn cohorts(states: &[&State], only: Option<&BTreeSet<UserId>>, now_ms: u64) -> Vec<Cohort> {
    let Some(first) = states.first() else {
        return Vec::new();
    };
    let named = Vec::from_iter(states.iter().map(|state| Named::of(state)));
    let users: Box<dyn Iterator<Item = &Arc<User>>> = match only {
        Some(only) => Box::new(only.iter().filter_map(|id| first.user(*id))),
        None => Box::new(first.users_after(None)),
    };
    let mut found = BTreeMap::new();
    for user in users.filter(|user| user.enabled && user.is_active()) {
        let look = |(state, named): (&&State, _)| Some(Look::of(state, named, state.user(user.id)?, now_ms));
        let is_real = !matches!(user.id, NEWCOMER | ENROLLED);
        let key = (user.role, is_real, Vec::from_iter(states.iter().zip(&named).map(look)));
        let cohort = found.entry(key).or_insert(Cohort {
            example: user.id,
            users: 0,
        });
        cohort.users += u64::from(is_real);
    }
    let mut cohorts = Vec::from_iter(found);
    cohorts.sort_by_key(|((role, ..), cohort)| Reverse((*role, cohort.users)));
    cohorts.into_iter().map(|(_, cohort)| cohort).collect()
}

/// The groups, patterns of names and passkeys that rules, clients and applications ask about, and the staff who can
/// take users over.
struct Named<'a> {
    groups: BTreeSet<&'a Group>,
    patterns: BTreeSet<&'a str>,
    staff: [Holders<'a>; 2],
    passkey_policies: Vec<&'a PasskeyPolicy>,
}

impl<'a> Named<'a> {
    fn of(state: &'a State) -> Self {
        let of_rules = state.rules().flat_map(|rule| rule.when.groups.iter());
        let of_clients = state.clients().flat_map(|client| client.named_groups());
        Named {
            groups: of_rules.chain(of_clients).collect(),
            patterns: state.rules().filter_map(|rule| rule.when.user.as_deref()).collect(),
            staff: [Role::Helpdesk, Role::Admin].map(|role| Holders::of(state, role)),
            passkey_policies: state.applications().filter_map(|it| it.passkeys.as_ref()).collect(),
        }
    }
}

/// Everything about a user that a plan, a reset or an enrolment depends on.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Look<'a> {
    role: Role,
    directory: Option<DirectoryId>,
    flags: [bool; 14],
    reached_by: [(bool, Option<RoleMappingId>); 2],
    groups: Vec<&'a Group>,
    patterns: Vec<bool>,
    tokens: Vec<TokenLook>,
}

/// A token's kind, what it takes, its standing, its flags, and which passkey policies accept it.
type TokenLook = (CodeKind, Capability, u8, [bool; 4], Vec<bool>);

impl<'a> Look<'a> {
    fn of(state: &State, named: &'a Named<'_>, user: &User, now_ms: u64) -> Self {
        let ready = method::ready(state.tokens_of(user.id), now_ms);
        let look = |token: &Arc<Token>| {
            let is_ready = ready.iter().any(|it| it.id == token.id);
            let flags = [
                is_ready,
                token.active_at(now_ms),
                token.expired_at(now_ms),
                token.of_directory,
            ];
            let (kind, thing) = (token.kind.code_kind(), Capability::of_token(token));
            let policies = named.passkey_policies.iter();
            let accepted = Vec::from_iter(policies.map(|it| it.check_token(state, token).is_ok()));
            (kind, thing, token.standing as u8, flags, accepted)
        };
        let mut tokens = Vec::from_iter(state.tokens_of(user.id).map(look));
        tokens.sort();
        let is_member = |group: &&Group| plan::is_in_any(user, std::slice::from_ref(*group));
        let reach = |staff: &Holders<'_>| match staff.reaching(user) {
            Some(_) => (true, staff.mapping_reaching(user)),
            None => (false, None),
        };
        let enrol_by_ms = user.local.as_ref().and_then(|local| local.enrol_by_ms);
        Look {
            role: user.role,
            directory: user.origin.as_ref().map(|origin| origin.directory),
            flags: [
                user.enabled,
                user.is_active(),
                user.needs_mfa(state.policy()),
                user.may_trust(state.policy()),
                user.password.is_some(),
                user.pin.is_some(),
                user.had_factor,
                user.may_know_password(Channel::Email),
                user.may_know_password(Channel::Sms),
                plan::is_invited_again(state, user),
                user.listed_address(Channel::Email, now_ms).is_some(),
                user.listed_address(Channel::Sms, now_ms).is_some(),
                enrol_by_ms.is_some_and(|by_ms| by_ms <= now_ms),
                user.mapped_role.is_some(),
            ],
            reached_by: named.staff.each_ref().map(reach),
            groups: named.groups.iter().copied().filter(is_member).collect(),
            patterns: Vec::from_iter(named.patterns.iter().map(|it| plan::is_named_like(&user.name, it))),
            tokens,
        }
    }
}
