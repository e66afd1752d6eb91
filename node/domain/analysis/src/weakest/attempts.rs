//! Every login that an intruder can complete at one client, from one position.

use std::sync::Arc;

use quorate_core::{
    Channel, ClientKind, CodeKind, Device, DeviceDigest, DeviceId, DraftState, Fingerprint, NetworkSession, Pins,
    Proof, ProvenCode, Purpose, RadiusMethod, State, Strength, Token, TokenKind, User,
    command::is_enough_to_enrol,
    method,
    plan::{LoginContext, Plan},
};

use super::login::{logins, replays};
use crate::weakest::{
    Action, Capabilities, Fix, Step,
    client_class::{Approach, ClientClass},
    intruder::Intruder,
    login::{Gains, Login},
    position::Position,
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

/// A login that succeeds.
pub(super) struct Entry {
    pub step: Step,
    /// What it takes besides the gains.
    pub things: Capabilities,
    /// The sets of tokens that the intruder can enrol with it.
    pub enrollable: Vec<Vec<TokenKind>>,
    /// Only an enrolment ends an invitation: one in a login uses it up, and one at a portal deletes it.
    pub spends_invitation: bool,
    /// Whether the tokens that it enrols open the user's role.
    pub opens_role: bool,
    /// The most that those tokens prove.
    pub strength: Strength,
}

impl Intruder<'_> {
    /// None if the budget of plans runs out.
    pub fn entries(&self, at: &Position, user: &User, target: &ClientClass) -> Option<Vec<Entry>> {
        // Every later step ends the trust in browsers, or gives a code that makes it unnecessary.
        let is_start = at.steps.is_empty();
        let trusted = (is_start && target.kind.has_browser() && target.requested.is_none())
            .then(|| with_trusted_browser(&at.state, user, self.now_ms))
            .flatten();
        let has_link = target.kind == ClientKind::Portal
            && at.state.tokens_of(user.id).any(|it| it.kind == TokenKind::Registration);
        let mut found = Vec::new();
        for by in &target.approaches {
            let question = by.question(&target.client, user, self.now_ms);
            for network in target.client.typical_logins() {
                let question = LoginContext {
                    network: network.as_ref(),
                    requested: target.requested,
                    ..question
                };
                found.extend(self.attempt(&at.state, &at.gains, by, &question)?);
                if is_start && let Some((state, question)) = with_remembered_station(&at.state, question) {
                    found.extend(self.attempt(&state, &at.gains, by, &question)?);
                }
            }
            if has_link {
                let requested = Some(Strength::MultiFactor);
                found.extend(self.attempt(&at.state, &at.gains, by, &LoginContext { requested, ..question })?);
            }
            if let Some((state, device)) = &trusted {
                let device = Some(device.claim());
                found.extend(self.attempt(state, &at.gains, by, &LoginContext { device, ..question })?);
            }
        }
        Some(found)
    }

    fn attempt(&self, state: &State, gains: &Gains, by: &Approach, question: &LoginContext<'_>) -> Option<Vec<Entry>> {
        let (mut plan, client, mut found) = (self.plan(state, question)?, question.client.id, Vec::new());
        if question.device.is_some() && plan.device().is_none() {
            return Some(found);
        }
        // A passkey logs in without the enrolment that any other login would lead to.
        let by_passkey = (plan.enrols() && plan.takes_passkey()).then(|| plan.clone().by_passkey());
        if by_passkey.is_some() {
            plan = plan.without_passkey();
        }
        for plan in [&plan].into_iter().chain(&by_passkey) {
            let action = if plan.enrols() { Action::Enrol } else { Action::LogIn };
            found.extend(logins(state, plan, question, gains).iter().map(|login| Entry {
                step: by.step(action(client), login.fix(plan, question, gains)),
                things: login.things,
                enrollable: enrollable(state, plan, question, login),
                spends_invitation: plan.kind() == ClientKind::Portal || (plan.enrols() && plan.asks_for_code()),
                opens_role: opens_role(state, plan, question, login),
                strength: match self.tracks_ceilings {
                    true => login.enrolling_strength(state, plan),
                    false => Strength::PhishingResistant,
                },
            }));
        }
        found.extend(replays(state, &plan, question, gains).into_iter().map(|things| Entry {
            step: by.step(Action::LogIn(client), Some(Fix::IsolationLevel(client))),
            things,
            enrollable: Vec::new(),
            spends_invitation: false,
            opens_role: false,
            strength: Strength::SingleFactor,
        }));
        Some(found)
    }
}

/// The sets of tokens that are worth enrolling after this login. A token makes an email address count for less, so the
/// addresses are tried alone too.
fn enrollable(state: &State, plan: &Plan, question: &LoginContext<'_>, login: &Login<'_>) -> Vec<Vec<TokenKind>> {
    let Some(user) = question.user.filter(|_| plan.device().is_none()) else {
        return Vec::new();
    };
    if plan.enrols() {
        return vec![vec![TokenKind::DEFAULT]];
    }
    if !plan.kind().controls_accounts() || !is_enough_to_enrol(state, plan.kind(), user, login.proven(plan).into_iter())
    {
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

/// A new token inherits the origin of the proven one, and the intruder proves the best that they have.
fn opens_role(state: &State, plan: &Plan, question: &LoginContext<'_>, login: &Login<'_>) -> bool {
    let opens = |token: &Token| {
        question
            .user
            .is_some_and(|user| token.counts_for(Purpose::Role(user, state.policy())))
    };
    !plan.asks_for_code() || login.proven(plan).into_iter().any(opens)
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
