//! How much of one user's account an intruder has gained, on a copy of the state.

use std::{net::Ipv4Addr, sync::Arc};

use quorate_core::{
    Actor, ApiToken, ApiTokenId, Change, Channel, CodeKind, DraftState, Issuer, Purpose, Revision, Role, Sealed,
    Standing, State, Token, TokenId, TokenKind, Used, User, UserId,
    change::CreateToken,
    plan::{gives_first_password, needs_first_token},
};

use crate::weakest::{Action, Capabilities, Capability, Fix, Step, attempts::Entry, login::Gains, staff::Limit};

/// The invitation that the search expects an administrator to send. Real IDs are random.
const INVITATION: TokenId = TokenId(u64::MAX / 4);

#[derive(Clone)]
pub(super) struct Position {
    pub state: DraftState,
    pub user: UserId,
    pub gains: Gains,
    pub things: Capabilities,
    pub steps: Vec<Step>,
}

impl Position {
    pub fn start(state: &State, user: UserId) -> Self {
        Position {
            state: DraftState::of(state),
            user,
            gains: Gains::default(),
            things: Capabilities::default(),
            steps: Vec::new(),
        }
    }

    /// The position after a step that takes these things.
    pub fn after(&self, step: Step, things: Capabilities) -> Position {
        let mut next = self.clone();
        next.things = self.things_after(step, things);
        next.steps.push(step);
        next
    }

    pub fn things_after(&self, step: Step, things: Capabilities) -> Capabilities {
        self.things
            .union(things)
            .with(step.network.map(|_| Capability::Network))
    }

    /// An ID for a token that the intruder gains. Real IDs are random.
    pub fn next_token(&self, number: usize) -> TokenId {
        TokenId(u64::MAX / 2 + (self.gains.tokens.len() + number) as u64)
    }

    pub fn new_token(&self, id: TokenId, user: UserId, kind: TokenKind) -> CreateToken {
        CreateToken {
            id,
            user,
            name: Box::default(),
            kind,
            secret: Sealed::from(vec![0]),
            verified: !matches!(kind, TokenKind::Totp { .. } | TokenKind::Push),
            counter: 0,
            expires_ms: Some(self.state.stamp().ms + quorate_core::limits::TEMPORARY_MS_MAX),
            hint: Box::default(),
            valid_from_ms: None,
            drift: None,
            ceiling: None,
        }
    }

    /// The position after an administrator has emailed an invitation, which every user without a token gets eventually.
    pub fn invited(&self, user: &User, now_ms: u64) -> Option<Position> {
        let tokens = || self.state.tokens_of(user.id);
        let has_mailbox = user.listed_address(Channel::Email, now_ms).is_some()
            || tokens().any(|token| token.kind.channel() == Some(Channel::Email));
        let is_open = |token: &Arc<Token>| token.kind == TokenKind::Registration && token.active_at(now_ms);
        if !has_mailbox || !needs_first_token(&self.state, user) || tokens().any(is_open) {
            return None;
        }
        let invitation = Change::CreateToken(CreateToken {
            hint: "@".into(),
            ..self.new_token(INVITATION, user.id, TokenKind::Registration)
        });
        let mut next = self.clone();
        next.state.change(&invitation).ok()?;
        next.steps.push(Step {
            action: Action::Invite,
            network: None,
            place: None,
            fix: None,
        });
        Some(next)
    }

    /// The position after the reader of an open invitation has chosen the user's first password.
    pub fn with_first_password(&self, user: &User, now_ms: u64) -> Option<Position> {
        let gives_it = |token: &&Arc<Token>| gives_first_password(&self.state, user, token.id, now_ms);
        let invitation = self.state.tokens_of(user.id).find(gives_it)?;
        let mut changed = User {
            password: Some(Sealed::default()),
            password_changed_ms: now_ms,
            ..user.clone()
        };
        changed.chooses_password = None;
        changed.set_password_origin(invitation.origin());
        let step = Step {
            action: Action::ChoosePassword,
            network: None,
            place: None,
            fix: None,
        };
        let mut next = self.after(step, Capabilities::from_iter([Capability::Mailbox]));
        next.gains.has_password = true;
        next.state.put_user(Arc::new(changed));
        Some(next)
    }

    /// Gives the user tokens that the intruder holds, up to `copies` of each kind.
    pub fn enrol(&mut self, user: UserId, kinds: &[TokenKind], copies: usize, entry: &Entry) -> Option<()> {
        let is_kept = |token: &&Arc<Token>| token.kind != TokenKind::Registration || !entry.spends_invitation;
        let mut tokens = Vec::from_iter(self.state.tokens_of(user).filter(is_kept).cloned());
        for &kind in kinds {
            let held = tokens.iter().filter(|it| {
                it.kind == kind
                    && it.counts_for(Purpose::Strength(entry.strength))
                    && self.gains.tokens.contains(&it.id)
            });
            // A new sheet of recovery codes replaces the previous one.
            let is_sheet = kind.code_kind() == CodeKind::Recovery;
            let keys = (kind == TokenKind::Passkey).then(|| super::passkeys::obtainable(&self.state));
            let wanted = keys.as_ref().map_or(if is_sheet { 1 } else { copies }, Vec::len);
            for place in held.count()..wanted {
                let mut token = Token {
                    kind,
                    issuer: (!entry.opens_role).then_some(Issuer::Password),
                    used: Used::nothing(kind.code_kind()),
                    ..Token::first(self.next_token(0), user, Sealed::default())
                };
                token.passkey = keys.as_ref().map(|keys| Box::new(keys[place].clone()));
                token.ceiling = entry.strength.ceiling_for(kind.code_kind());
                let token = Arc::new(token);
                self.gains.tokens.push(token.id);
                self.state.put_token(token.clone());
                tokens.push(token);
            }
        }
        let user = User {
            tokens: tokens.iter().map(|token| token.id).collect(),
            ..User::clone(self.state.user(user)?)
        };
        self.state.put_user(Arc::new(user));
        Some(())
    }

    /// The position after these changes, if the helpdesk may make them. It holds the tokens that it creates.
    pub fn as_helpdesk(&self, scopes: Limit<'_>, user: UserId, action: Action, changes: &[Change]) -> Option<Position> {
        let (mut next, id, revision) = (self.clone(), ApiTokenId(u64::MAX), Revision::default());
        let (name, verifier, role) = (Box::default(), Sealed::default(), Role::Helpdesk);
        next.state.put_api_token(ApiToken {
            id,
            name,
            verifier,
            enabled: true,
            revision,
            role,
            client: None,
            metrics: false,
            ends_ms: None,
            scopes: scopes.map(Box::from),
        });
        let actor = Actor::ApiToken {
            id,
            revision,
            source: Ipv4Addr::LOCALHOST.into(),
        };
        for change in changes {
            actor.may(&next.state, change).ok()?;
            // A user may have no room for all tokens. Those that fit are gained.
            let _ = next.state.change(change);
        }
        let is_new = |id: &TokenId| self.state.token(*id).is_none();
        for id in Vec::from_iter(next.state.user(user)?.tokens.iter().copied().filter(is_new)) {
            let mut token = Token::clone(next.state.token(id)?);
            (token.standing, token.expires_ms) = (Standing::Enabled, None);
            next.state.put_token(Arc::new(token));
            next.gains.tokens.push(id);
        }
        next.things = self.things.with([Capability::Helpdesk]);
        next.steps.push(Step {
            action,
            network: None,
            place: None,
            fix: Some(Fix::HelpdeskRole),
        });
        Some(next)
    }
}
