//! Everything about a user that a plan, a reset or an enrolment depends on, except the name and the groups.

use std::sync::Arc;

use quorate_core::{
    ApplicationId, Channel, CodeKind, DirectoryId, Purpose, Role, State, Strength, Token, TokenKind, User, UserId,
    method,
    plan::{is_invited_again, may_choose_password},
};

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct UserProfile<'a> {
    role: Role,
    may_choose_password: bool,
    directory: Option<DirectoryId>,
    flags: [bool; 15],
    /// Whether the user's own enrolment deadline can be later than an application's.
    is_extended: bool,
    /// Whether the password and the listed address open the user's role.
    confirmed: [bool; 2],
    tokens: Vec<TokenProfile<'a>>,
    /// Set if some of the user's groups are unknown. Then it also matters why each rule does not match.
    alone: Option<UserId>,
    /// The emptied groups that still count for the user, by their places among all named groups.
    unconfirmed: Vec<usize>,
    missed_waves: Vec<(ApplicationId, Box<str>)>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TokenProfile<'a> {
    kind: CodeKind,
    standing: u8,
    flags: [bool; 6],
    ceiling: Option<Strength>,
    invitation_channel: Option<Channel>,
    host: Option<&'a str>,
    /// For a passkey, whether each passkey policy accepts it.
    accepted: Vec<bool>,
}

impl<'a> UserProfile<'a> {
    pub fn of(state: &'a State, user: &User, now_ms: u64) -> Self {
        let (origin, policy) = (user.origin.as_ref(), state.policy());
        let tokens = tokens(state, user, now_ms);
        let is_invited = tokens.iter().any(|token| token.kind == CodeKind::Registration);
        let local = user.local.as_deref();
        let enrol_by_ms = local.and_then(|local| local.enrol_by_ms);
        UserProfile {
            role: user.role,
            may_choose_password: may_choose_password(state, user),
            directory: origin.map(|origin| origin.directory),
            flags: [
                state.may_log_in(user, now_ms),
                user.is_active(),
                user.needs_mfa(policy),
                user.may_trust(policy),
                user.password.is_some(),
                user.is_password_due(&policy.passwords, now_ms),
                user.pin.is_some(),
                user.had_factor,
                user.may_know_password(Channel::Email),
                user.may_know_password(Channel::Sms),
                is_invited && is_invited_again(state, user),
                user.listed_address(Channel::Email, now_ms).is_some(),
                user.listed_address(Channel::Sms, now_ms).is_some(),
                enrol_by_ms.is_some_and(|by_ms| by_ms <= now_ms),
                user.mapped_role.is_some(),
            ],
            is_extended: enrol_by_ms.is_some() && local.is_some_and(|local| local.enrol_by_extends),
            confirmed: [user.password_origin(), user.address_origin()]
                .map(|it| it.counts_for(Purpose::Role(user, policy))),
            tokens,
            alone: origin.and_then(|origin| origin.groups_known_until).map(|_| user.id),
            unconfirmed: unconfirmed_groups(state, user),
            missed_waves: user.departures.iter().flat_map(|it| &it.waves).cloned().collect(),
        }
    }
}

fn unconfirmed_groups(state: &State, user: &User) -> Vec<usize> {
    if user.departures.is_none() {
        return Vec::new();
    }
    let lost = state.named_groups().enumerate().filter(|(_, it)| it.has_lost(user));
    lost.map(|(place, _)| place).collect()
}

/// Whether any login depends on how strong the session was that enrolled a token.
pub(crate) fn reads_ceilings(state: &State) -> bool {
    state.applications().any(|it| !it.on_request.is_empty())
}

fn tokens<'a>(state: &'a State, user: &User, now_ms: u64) -> Vec<TokenProfile<'a>> {
    let all = Vec::from_iter(user.tokens.iter().filter_map(|id| state.token(*id)));
    let (usable, ready) = (
        method::usable(all.iter().copied(), now_ms),
        method::ready(all.iter().copied(), now_ms),
    );
    let policies = || state.applications().filter_map(|it| it.passkeys.as_ref());
    let profile = |token: &'a Arc<Token>| TokenProfile {
        kind: token.kind.code_kind(),
        standing: token.standing as u8,
        flags: [
            usable.iter().any(|it| it.id == token.id),
            ready.iter().any(|it| it.id == token.id),
            token.active_at(now_ms),
            token.expired_at(now_ms),
            token.of_directory,
            token.counts_for(Purpose::Role(user, state.policy())),
        ],
        ceiling: token.ceiling.filter(|_| reads_ceilings(state)),
        invitation_channel: token.invitation_channel(),
        host: token.relying_party.as_deref(),
        accepted: match token.kind {
            TokenKind::Passkey => policies().map(|it| it.check_token(state, token).is_ok()).collect(),
            _ => Vec::new(),
        },
    };
    let mut tokens = Vec::from_iter(all.into_iter().map(profile));
    tokens.sort();
    tokens
}
