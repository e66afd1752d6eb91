//! Follows every chain of steps by which an intruder gains more of one user's account.

use std::{collections::BTreeMap, sync::Arc};

use quorate_core::{
    Change, ClientKind, CodeKind, CredentialOrigin, DraftState, PortalId, Purpose, Reset, ResetAddress, ResetClaim,
    ResetId, ResetProfile, ResetStage, Standing, State, Strength, Token, TokenKind, User, UserId,
    change::{LoseToken, ReplaceToken},
    plan::{LoginContext, needs_first_token},
};

use super::login::logins;
use crate::weakest::{
    Action, Capabilities, Capability, Fix, Step, client_class::Approach, intruder::Intruder, position::Position,
    staff::Limit,
};

/// What tells positions apart, besides their things: the password, and each token with whether it is the intruder's,
/// whether it opens the user's role, and its ceiling.
type Progress = (bool, Vec<(CodeKind, u8, bool, bool, Option<Strength>)>);

/// The number of a position's things, of its steps, and of the positions that were added before it.
type Turn = (u32, usize, usize);

struct Chains<'a> {
    intruder: &'a Intruder<'a>,
    /// The scopes of a helpdesk that reaches the user, if there is one.
    helpdesk: Option<Limit<'a>>,
    /// Positions that are still to be explored, the one with the fewest things and steps first.
    open: BTreeMap<Turn, Position>,
    seen: BTreeMap<Progress, Vec<(Capabilities, Turn)>>,
    added: usize,
}

impl Intruder<'_> {
    /// Every position that can be reached in a user's account, the cheapest first. None if the budget of plans runs
    /// out.
    pub fn positions(&self, user: UserId) -> Option<Vec<Position>> {
        let mut reached = Vec::new();
        let Some(user) = self.state.user(user).filter(|user| user.enabled && user.is_active()) else {
            return Some(reached);
        };
        let mut chains = Chains {
            intruder: self,
            helpdesk: self.helpdesk.reaching(user),
            open: BTreeMap::new(),
            seen: BTreeMap::new(),
            added: 0,
        };
        chains.add(Position::start(self.state, user.id));
        while let Some((_, position)) = chains.open.pop_first() {
            chains.explore(&position)?;
            reached.push(position);
        }
        Some(reached)
    }
}

impl Chains<'_> {
    /// Keeps a position, unless as much was gained with fewer things.
    fn add(&mut self, position: Position) {
        let (state, gains, things) = (&position.state, &position.gains, &position.things);
        if !self.intruder.can_have(*things) {
            return;
        }
        let look = |token: &Arc<Token>| {
            let is_gained = gains.tokens.contains(&token.id);
            let opens_role = state
                .user(token.user)
                .is_some_and(|user| token.counts_for(Purpose::Role(user, state.policy())));
            (
                token.kind.code_kind(),
                token.standing as u8,
                is_gained,
                opens_role,
                token.ceiling,
            )
        };
        let mut tokens = Vec::from_iter(state.tokens_of(position.user).map(look));
        tokens.sort();
        let seen = self.seen.entry((gains.has_password, tokens)).or_default();
        if seen.iter().any(|(fewer, _)| things.includes(*fewer)) {
            return;
        }
        for (_, superseded) in seen.extract_if(.., |(more, _)| more.includes(*things)) {
            self.open.remove(&superseded);
        }
        let turn = (things.len(), position.steps.len(), self.added);
        seen.push((*things, turn));
        self.open.insert(turn, position);
        self.added += 1;
    }

    fn explore(&mut self, at: &Position) -> Option<()> {
        let (intruder, user) = (self.intruder, at.state.user(at.user)?);
        let sources = intruder.sources_for(needs_first_token(&at.state, user));
        let mut tried = Vec::new();
        for source in sources.filter(|it| it.kind != ClientKind::Reset) {
            let action = Action::Enrol(source.client.id);
            for entry in intruder.entries(at, user, source)? {
                // A login enrols one token, and a session any number.
                let copies = if entry.step.action == action {
                    1
                } else {
                    intruder.copies
                };
                for kinds in &entry.enrollable {
                    // Most logins lead to the same tokens, and enrolling them on a copy of the state is what takes time.
                    let gain = (
                        kinds.clone(),
                        copies,
                        entry.spends_invitation,
                        entry.opens_role,
                        entry.strength,
                    );
                    let things = at.things_after(entry.step, entry.things);
                    let is_tried = tried
                        .iter()
                        .any(|(known, fewer)| *known == gain && things.includes(*fewer));
                    if is_tried || !intruder.can_have(things) {
                        continue;
                    }
                    tried.push((gain, things));
                    let mut next = at.after(Step { action, ..entry.step }, entry.things);
                    next.enrol(user.id, kinds, copies, &entry)?;
                    self.add(next);
                }
            }
        }
        for profile in at.state.reset_profiles().filter(|_| !at.gains.has_password) {
            self.try_reset(at, user, profile)?;
        }
        if let Some(invited) = at.invited(user, intruder.now_ms) {
            self.add(invited);
        }
        if let Some(next) = at.with_first_password(user, intruder.now_ms) {
            self.add(next);
        }
        self.try_helpdesk(at, user);
        Some(())
    }

    fn try_reset(&mut self, at: &Position, user: &User, profile: &Arc<ResetProfile>) -> Option<()> {
        let (state, now_ms, sources) = (&at.state, self.intruder.now_ms, &self.intruder.sources);
        let Some(address) = state.reset_address(user, profile.channel, now_ms) else {
            return Some(());
        };
        // An intruder who has enrolled an address can remove the user's own, unless it is the directory's.
        let is_theirs =
            |token: &Arc<Token>| at.gains.tokens.contains(&token.id) && token.kind.channel() == Some(profile.channel);
        let is_fixed = matches!(address, ResetAddress::Token(token) if token.of_directory);
        let receives = !is_fixed && state.tokens_of(user.id).any(is_theirs);
        let pin = Capabilities::from_iter((!receives).then(|| Capability::of_channel(profile.channel)));
        let (waiting, named) = with_reset(state, user, profile);
        let offers = |portal: &PortalId| state.reset_profiles_at(*portal).any(|it| it.id == profile.id);
        let is_offered = |by: &&Approach| by.portals.iter().any(offers);
        let may_reset = state.may_reset(profile, user);
        for source in sources
            .iter()
            .filter(|source| source.kind == ClientKind::Reset && may_reset)
        {
            for by in source.approaches.iter().filter(is_offered) {
                let question = LoginContext {
                    nas_identifier: Some(named.as_bytes()),
                    ..by.question(&source.client, user, now_ms)
                };
                let needs_no_factor = state.resets_without_factor(profile, user);
                let (fix, factors) = match needs_no_factor {
                    true => (Fix::RequireFactor(profile.id), vec![Capabilities::default()]),
                    false => {
                        let logins = logins(
                            &waiting,
                            &self.intruder.plan(&waiting, &question)?,
                            &question,
                            &at.gains,
                        );
                        let things = logins.iter().map(|login| login.things).collect();
                        (Fix::ResetProfile(profile.id), things)
                    }
                };
                for factor in factors {
                    let mut next = at.after(by.step(Action::Reset(profile.id), Some(fix)), pin.union(factor));
                    next.gains.has_password = true;
                    let mut changed = state.after_reset(profile, user, !needs_no_factor);
                    // Staff can reset only with a factor that opens their role, so the new password does too.
                    changed.set_password_origin(CredentialOrigin::default());
                    next.state.put_user(Arc::new(changed));
                    self.add(next);
                }
            }
        }
        Some(())
    }

    /// Takes each action of the helpdesk that the chain does not have yet.
    fn try_helpdesk(&mut self, at: &Position, user: &User) {
        let Some(scopes) = self.helpdesk else { return };
        if !self.intruder.can_have(at.things.with([Capability::Helpdesk])) {
            return;
        }
        let new = |kind, number| at.new_token(at.next_token(number), user.id, kind);
        let temporary = TokenKind::Temporary {
            uses: 1,
            suspends: false,
        };
        let codes = (0..self.intruder.copies).map(|number| Change::CreateToken(new(temporary, number)));
        let invitation = Change::CreateToken(new(TokenKind::Registration, 0));
        let mut actions = vec![
            (Action::GiveTemporaryCode, Vec::from_iter(codes)),
            (Action::Invite, vec![invitation]),
        ];
        // Replacing an app or a lost token costs the intruder nothing, so no other choice needs to be tried then.
        let tokens = Vec::from_iter(at.state.tokens_of(user.id).filter(|token| token.is_personal()));
        let is_free =
            |token: &&&Arc<Token>| token.standing != Standing::Enabled || token.kind.code_kind() == CodeKind::Totp;
        for lost in tokens.iter().find(is_free).map_or(&tokens[..], std::slice::from_ref) {
            let lose = Change::LoseToken(LoseToken {
                token: lost.id,
                expected: None,
            });
            let apps = [TokenKind::DEFAULT, TokenKind::Push].repeat(self.intruder.copies);
            let apps = apps.into_iter().enumerate().map(|(number, kind)| {
                Change::ReplaceToken(ReplaceToken {
                    lost: lost.id,
                    new: new(kind, number),
                })
            });
            actions.push((Action::ReplaceToken, [lose].into_iter().chain(apps).collect()));
        }
        for (action, changes) in actions {
            let is_new = at.steps.iter().all(|step| step.action != action || step.fix.is_none());
            let next = is_new.then(|| at.as_helpdesk(scopes, user.id, action, &changes));
            if let Some(next) = next.flatten() {
                self.add(next);
            }
        }
    }
}

/// The state with a reset that waits for the user's factor, and the name by which a login refers to it.
fn with_reset(state: &State, user: &User, profile: &ResetProfile) -> (DraftState, String) {
    let (mut state, id) = (DraftState::of(state), ResetId(u64::MAX));
    let reset = Reset {
        profile: (profile.id, profile.revision),
        claim: Some(ResetClaim::of(user)),
        stage: ResetStage::Factor,
        code: None,
        tries_left: 1,
        until_ms: u64::MAX,
        request: 0,
        factor: None,
    };
    state.put_reset(id, reset);
    (state, id.to_string())
}
