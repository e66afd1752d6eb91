//! Follows every chain of steps by which an intruder gains more of one user's account, and notes which clients each
//! chain opens.

use std::{collections::BTreeMap, net::Ipv4Addr, sync::Arc};

use quorate_core::{
    Actor, ApiToken, ApiTokenId, Change, Channel, ClientKind, CodeKind, Device, DeviceDigest, DeviceId, DraftState,
    Fingerprint, NetworkSession, Pins, PortalId, Proof, ProvenCode, RadiusMethod, Reset, ResetAddress, ResetClaim,
    ResetId, ResetProfile, ResetStage, Revision, Role, Sealed, Standing, State, Token, TokenId, TokenKind, Used, User,
    UserId,
    change::{CreateToken, LoseToken, ReplaceToken},
    command::is_enough_to_enrol,
    method,
    plan::{LoginContext, Plan, needs_first_token, plan},
};

use super::login::{logins, replays};
use crate::weakest::{
    Action, Capabilities, Capability, Fix, Step, Way,
    client_class::{Approach, ClientClass},
    login::{Gains, Login},
    staff::{Holders, Limit},
};

/// The tokens that users can enrol themselves. Addresses come first, and recovery codes need another token.
const ENROLLABLE: [TokenKind; 7] = [
    TokenKind::Sent {
        channel: Channel::Email,
    },
    TokenKind::Sent { channel: Channel::Sms },
    TokenKind::Sent {
        channel: Channel::Voice,
    },
    TokenKind::DEFAULT,
    TokenKind::Push,
    TokenKind::Passkey,
    TokenKind::Recovery { codes: 1 },
];

/// The invitation that the search expects an administrator to send. Real IDs are random.
const INVITATION: TokenId = TokenId(u64::MAX / 4);

/// How far an intruder has come.
#[derive(Clone)]
struct Position {
    state: DraftState,
    gains: Gains,
    things: Capabilities,
    steps: Vec<Step>,
}

/// What tells positions apart, besides their things: the password, and each token with whether it is the intruder's.
type Progress = (bool, Vec<(CodeKind, u8, bool)>);

struct Search<'a> {
    doors: &'a [ClientClass],
    user: UserId,
    now_ms: u64,
    budget: &'a mut u64,
    /// The scopes of a helpdesk that reaches the user, if there is one.
    helpdesk: Option<Limit<'a>>,
    /// The most codes that any login asks for. The intruder takes that many tokens of a kind.
    copies: usize,
    /// Positions that are still to be explored, the one with the fewest things and steps first.
    open: BTreeMap<(u32, usize, usize), Position>,
    seen: BTreeMap<Progress, Vec<Capabilities>>,
    added: usize,
    /// For each door, the smallest ways through it.
    found: Vec<Vec<(Capabilities, Vec<Step>)>>,
}

/// The smallest ways in as this user, with no users counted yet. None if the budget of plans runs out.
pub(super) fn ways(
    state: &State,
    doors: &[ClientClass],
    user: UserId,
    now_ms: u64,
    budget: &mut u64,
) -> Option<Vec<Way>> {
    let Some(user) = state.user(user).filter(|user| user.enabled && user.is_active()) else {
        return Some(Vec::new());
    };
    let copies = state.applications().map(|application| application.codes().len()).max();
    let mut search = Search {
        doors,
        user: user.id,
        now_ms,
        budget,
        helpdesk: Holders::of(state, Role::Helpdesk).reaching(user),
        copies: copies.unwrap_or(0).max(1),
        open: BTreeMap::new(),
        seen: BTreeMap::new(),
        added: 0,
        found: vec![Vec::new(); doors.len()],
    };
    search.add(Position {
        state: DraftState::of(state),
        gains: Gains::default(),
        things: Capabilities::default(),
        steps: Vec::new(),
    });
    while let Some((_, position)) = search.open.pop_first() {
        search.explore(&position)?;
    }
    let mut ways = Vec::new();
    for (door, found) in doors.iter().zip(search.found) {
        let pairs = door
            .clients
            .iter()
            .flat_map(|id| found.iter().map(move |way| (id, way)));
        for (&client, (things, steps)) in pairs {
            let mut steps = steps.clone();
            if let Some(Action::LogIn(at) | Action::Enrol(at)) = steps.last_mut().map(|step| &mut step.action) {
                *at = client;
            }
            ways.push(Way {
                client,
                role: user.role,
                things: *things,
                users: 0,
                example: None,
                steps,
            });
        }
    }
    Some(ways)
}

impl Search<'_> {
    /// Keeps a position, unless as much was gained with fewer things.
    fn add(&mut self, position: Position) {
        let (state, gains, things) = (&position.state, &position.gains, &position.things);
        let look = |token: &Arc<Token>| {
            let is_gained = gains.tokens.contains(&token.id);
            (token.kind.code_kind(), token.standing as u8, is_gained)
        };
        let mut tokens = Vec::from_iter(state.tokens_of(self.user).map(look));
        tokens.sort();
        let seen = self.seen.entry((gains.has_password, tokens)).or_default();
        if !seen.iter().any(|fewer| things.includes(*fewer)) {
            seen.push(*things);
            self.added += 1;
            self.open
                .insert((things.len(), position.steps.len(), self.added), position);
        }
    }

    fn plan(&mut self, state: &State, question: &LoginContext<'_>) -> Option<Plan> {
        *self.budget = self.budget.checked_sub(1)?;
        plan(state, question)
    }

    fn explore(&mut self, at: &Position) -> Option<()> {
        let (user, doors) = (at.state.user(self.user)?, self.doors);
        // Every later step ends the trust in browsers, or gives a code that makes it unnecessary.
        let trusted = Some(user).filter(|_| at.steps.is_empty());
        let trusted = trusted.and_then(|user| with_trusted_browser(&at.state, user, self.now_ms));
        for (place, door) in doors.iter().enumerate().filter(|(_, it)| it.kind != ClientKind::Reset) {
            for approach in &door.approaches {
                let question = approach.question(&door.client, user, self.now_ms);
                for network in door.client.typical_logins() {
                    let question = LoginContext {
                        network: network.as_ref(),
                        ..question
                    };
                    self.try_door(at, &at.state, place, approach, &question)?;
                    if let Some((state, question)) =
                        with_remembered_station(&at.state, question).filter(|_| at.steps.is_empty())
                    {
                        self.try_door(at, &state, place, approach, &question)?;
                    }
                }
                if let Some((state, device)) = trusted.as_ref().filter(|_| door.kind.has_browser()) {
                    let device = Some(device.claim());
                    self.try_door(at, state, place, approach, &LoginContext { device, ..question })?;
                }
            }
        }
        for profile in at.state.reset_profiles().filter(|_| !at.gains.has_password) {
            self.try_reset(at, user, profile)?;
        }
        if let Some(invited) = at.invited(user, self.now_ms) {
            self.add(invited);
        }
        self.try_helpdesk(at, user);
        Some(())
    }

    fn try_door(
        &mut self,
        at: &Position,
        state: &State,
        place: usize,
        by: &Approach,
        question: &LoginContext<'_>,
    ) -> Option<()> {
        let (mut plan, client) = (self.plan(state, question)?, question.client.id);
        if question.device.is_some() && plan.device.is_none() {
            return Some(());
        }
        // A passkey logs in without the enrolment that any other login would lead to.
        let by_passkey = (plan.enrols && plan.takes_passkey).then(|| plan.clone().by_passkey());
        plan.takes_passkey &= by_passkey.is_none();
        let with_logins = |plan| {
            logins(state, plan, question, &at.gains)
                .into_iter()
                .map(move |login| (plan, login))
        };
        for (plan, login) in [&plan].into_iter().chain(&by_passkey).flat_map(with_logins) {
            let fix = login.fix(plan, question);
            let after = |action| at.after(action, by, fix, login.things);
            let action = if plan.enrols { Action::Enrol } else { Action::LogIn };
            self.enter(place, after(action(client)));
            for kinds in enrollable(state, plan, question, &login) {
                let mut next = after(Action::Enrol(client));
                let copies = if plan.enrols { 1 } else { self.copies };
                // Only an enrolment ends an invitation: one in a login uses it up, and one at a portal deletes it.
                let is_spent = plan.kind == ClientKind::Portal || (plan.enrols && plan.asks_for_code());
                next.enrol(self.user, &kinds, copies, is_spent)?;
                self.add(next);
            }
        }
        for things in replays(state, &plan, question, &at.gains) {
            let fix = Some(Fix::IsolationLevel(client));
            self.enter(place, at.after(Action::LogIn(client), by, fix, things));
        }
        Some(())
    }

    /// Notes a way through a door, unless fewer things open it.
    fn enter(&mut self, place: usize, entered: Position) {
        let found = &mut self.found[place];
        if !found.iter().any(|(fewer, _)| entered.things.includes(*fewer)) {
            found.retain(|(more, _)| !more.includes(entered.things));
            found.push((entered.things, entered.steps));
        }
    }

    fn try_reset(&mut self, at: &Position, user: &User, profile: &Arc<ResetProfile>) -> Option<()> {
        let (state, now_ms, doors) = (&at.state, self.now_ms, self.doors);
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
        for door in doors.iter().filter(|door| door.kind == ClientKind::Reset && may_reset) {
            for by in door.approaches.iter().filter(is_offered) {
                let question = LoginContext {
                    nas_identifier: Some(named.as_bytes()),
                    ..by.question(&door.client, user, now_ms)
                };
                let needs_no_factor = state.resets_without_factor(profile, user);
                let (fix, factors) = match needs_no_factor {
                    true => (Fix::RequireFactor(profile.id), vec![Capabilities::default()]),
                    false => {
                        let logins = logins(&waiting, &self.plan(&waiting, &question)?, &question, &at.gains);
                        let things = logins.iter().map(|login| login.things).collect();
                        (Fix::ResetProfile(profile.id), things)
                    }
                };
                for factor in factors {
                    let mut next = at.after(Action::Reset(profile.id), by, Some(fix), pin.with(factor.iter()));
                    next.gains.has_password = true;
                    next.state
                        .put_user(Arc::new(state.after_reset(profile, user, !needs_no_factor)));
                    self.add(next);
                }
            }
        }
        Some(())
    }

    /// Takes each action of the helpdesk that the chain does not have yet.
    fn try_helpdesk(&mut self, at: &Position, user: &User) {
        let Some(scopes) = self.helpdesk else { return };
        let new = |kind, number| at.new_token(at.next_token(number), user.id, kind);
        let temporary = TokenKind::Temporary {
            uses: 1,
            suspends: false,
        };
        let codes = (0..self.copies).map(|number| Change::CreateToken(new(temporary, number)));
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
            let apps = [TokenKind::DEFAULT, TokenKind::Push].repeat(self.copies);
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

impl Position {
    fn after(&self, action: Action, by: &Approach, fix: Option<Fix>, things: Capabilities) -> Position {
        let (mut next, network) = (self.clone(), by.network);
        next.things = self
            .things
            .with(things.iter())
            .with(network.map(|_| Capability::Network));
        next.steps.push(Step {
            action,
            network,
            place: by.place,
            fix,
        });
        next
    }

    /// An ID for a token that the intruder gains. Real IDs are random.
    fn next_token(&self, number: usize) -> TokenId {
        TokenId(u64::MAX / 2 + (self.gains.tokens.len() + number) as u64)
    }

    fn new_token(&self, id: TokenId, user: UserId, kind: TokenKind) -> CreateToken {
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
        }
    }

    /// The position after an administrator has emailed an invitation, which every user without a token gets eventually.
    fn invited(&self, user: &User, now_ms: u64) -> Option<Position> {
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

    /// Gives the user tokens that the intruder holds, up to `copies` of each kind.
    fn enrol(&mut self, user: UserId, kinds: &[TokenKind], copies: usize, spends_invitation: bool) -> Option<()> {
        let is_kept = |token: &&Arc<Token>| token.kind != TokenKind::Registration || !spends_invitation;
        let mut tokens = Vec::from_iter(self.state.tokens_of(user).filter(is_kept).cloned());
        for &kind in kinds {
            let held = tokens
                .iter()
                .filter(|it| it.kind == kind && self.gains.tokens.contains(&it.id));
            // A new sheet of recovery codes replaces the previous one.
            let is_sheet = kind.code_kind() == CodeKind::Recovery;
            let keys = (kind == TokenKind::Passkey).then(|| super::passkeys::obtainable(&self.state));
            let wanted = keys.as_ref().map_or(if is_sheet { 1 } else { copies }, Vec::len);
            for place in held.count()..wanted {
                let mut token = Token {
                    kind,
                    used: Used::nothing(kind.code_kind()),
                    ..Token::first(self.next_token(0), user, Sealed::default())
                };
                token.passkey = keys.as_ref().map(|keys| Box::new(keys[place].clone()));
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
    fn as_helpdesk(&self, scopes: Limit<'_>, user: UserId, action: Action, changes: &[Change]) -> Option<Position> {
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

/// The sets of tokens that are worth enrolling after this login. A token makes an email address count for less, so the
/// addresses are tried alone too.
fn enrollable(state: &State, plan: &Plan, question: &LoginContext<'_>, login: &Login<'_>) -> Vec<Vec<TokenKind>> {
    let Some(user) = question.user.filter(|_| plan.device.is_none()) else {
        return Vec::new();
    };
    if plan.enrols {
        return vec![vec![TokenKind::DEFAULT]];
    }
    let is_proven = |token: &&Token| {
        let is_asked = plan.factors.iter().any(|it| it.is_met(token.kind.code_kind(), true));
        is_asked || (plan.takes_passkey && token.kind == TokenKind::Passkey)
    };
    let proven = login.tokens.iter().copied().filter(is_proven);
    if !plan.kind.controls_accounts() || !is_enough_to_enrol(state, plan.kind, user, proven) {
        return Vec::new();
    }
    let mut all = Vec::from(ENROLLABLE);
    all.retain(|kind| state.offers_at(question.client.id, user, kind.code_kind()));
    let is_daily =
        |token: &Arc<Token>| token.identifies_at(question.now_ms) && token.kind.code_kind() != CodeKind::Recovery;
    if all.len() == 1 && !state.tokens_of(user.id).any(is_daily) {
        all.retain(|kind| kind.code_kind() != CodeKind::Recovery);
    }
    let addresses = all.iter().copied().filter(|kind| kind.channel().is_some()).collect();
    [addresses, all].into_iter().filter(|kinds| !kinds.is_empty()).collect()
}

/// The state with a browser that the user trusts after proving every token that leads to trust, if there is one.
fn with_trusted_browser(state: &State, user: &User, now_ms: u64) -> Option<(DraftState, Arc<Device>)> {
    let has_pin = user.pin_by(state.policy()).is_some();
    let needs_pin = state.policy().pins == Pins::Required;
    let can_prove = |token: &&Arc<Token>| match token.kind {
        TokenKind::Passkey => true,
        TokenKind::Push => !has_pin && !needs_pin,
        kind => kind.code_kind().earns_trust() && (has_pin || !needs_pin),
    };
    let tokens = method::ready(state.tokens_of(user.id), now_ms).into_iter();
    let codes: Box<[ProvenCode]> = tokens.filter(can_prove).map(|token| ProvenCode::of(token)).collect();
    if codes.is_empty() || !user.may_trust(state.policy()) {
        return None;
    }
    let device = Arc::new(Device {
        id: DeviceId(u64::MAX),
        user: user.id,
        digest: DeviceDigest([0; 32]),
        name: Box::default(),
        trusted_ms: now_ms,
        expires_ms: u64::MAX,
        used_ms: None,
        proof: Some(Proof {
            codes,
            ..Proof::default()
        }),
    });
    let mut state = DraftState::of(state);
    state.put_device(device.clone());
    Some((state, device))
}

/// The state in which the user has logged in with every token, and a login from the same station.
fn with_remembered_station<'a>(state: &State, question: LoginContext<'a>) -> Option<(DraftState, LoginContext<'a>)> {
    let user = question
        .user
        .filter(|_| question.client.radius().remembers_stations)?
        .id;
    let (client, station) = (
        question.client.id,
        question.calling_station_id.unwrap_or(b"02-00-00-00-00-01"),
    );
    let tokens = method::ready(state.tokens_of(user), question.now_ms);
    let session = NetworkSession {
        client,
        method: RadiusMethod::Pap,
        proof: Proof {
            at_ms: question.now_ms,
            has_password: true,
            codes: tokens.iter().map(|token| ProvenCode::of(token)).collect(),
            is_approved: true,
            ..Proof::default()
        },
        epochs: state.epochs(client, user)?,
        expires_ms: u64::MAX,
        verdict: Fingerprint([0; 16]),
        is_complete: true,
        tls: None,
        station: None,
    };
    let mut state = DraftState::of(state);
    state.put_station(user, station, session);
    Some((
        state,
        LoginContext {
            calling_station_id: Some(station),
            ..question
        },
    ))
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
    };
    state.put_reset(id, reset);
    (state, id.to_string())
}
