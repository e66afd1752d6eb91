//! The smallest sets of things that complete one login.

use std::sync::Arc;

use quorate_core::{
    ClientKind, CodeKind, Proof, ProvenCode, Purpose, State, Token, TokenId, TokenKind,
    isolation::IsolationOptions,
    method,
    plan::{LoginContext, Plan, Waiver},
};

use crate::{
    readiness::{can_ask, has_password},
    weakest::{Capabilities, Capability, Fix},
};

/// What an intruder has gained in earlier steps, and so need not have taken from the user.
#[derive(Clone, Default)]
pub(super) struct Gains {
    pub has_password: bool,
    pub tokens: Vec<TokenId>,
}

/// A login that succeeds.
pub(super) struct Login<'a> {
    /// What it takes besides the gains.
    pub things: Capabilities,
    pub has_password: bool,
    /// The tokens that the intruder can use in it.
    pub tokens: Vec<&'a Token>,
}

/// Every smallest way to satisfy the plan. If it enrols a first token, that is what leads to the token.
pub(super) fn logins<'a>(state: &'a State, plan: &Plan, question: &LoginContext<'_>, gains: &Gains) -> Vec<Login<'a>> {
    logins_by(state, plan, question, gains, |token| Some(Capability::of_token(token)))
}

/// The smallest sets of things that satisfy the plan at an isolated node, with a code that was used elsewhere.
pub(super) fn replays(state: &State, plan: &Plan, question: &LoginContext<'_>, gains: &Gains) -> Vec<Capabilities> {
    let is_served =
        |it: &&IsolationOptions| it.level.accepts(CodeKind::Totp) && question.user.is_some_and(|user| it.admits(user));
    let is_local = !plan.enrols() && plan.application().approval.is_none();
    let Some(options) = question
        .client
        .isolation
        .as_deref()
        .filter(|it| is_local && is_served(it))
    else {
        return Vec::new();
    };
    let found = logins_by(state, plan, question, gains, |token| match token.kind.code_kind() {
        kind if !options.level.accepts(kind) => None,
        CodeKind::Totp => Some(Capability::UsedCode),
        _ => Some(Capability::of_token(token)),
    });
    let things = found.into_iter().map(|login| login.things);
    things.filter(|it| it.contains(Capability::UsedCode)).collect()
}

/// `gives_code` says what an intruder needs for a code of a token; nothing helps with one that is not accepted.
fn logins_by<'a>(
    state: &'a State,
    plan: &Plan,
    question: &LoginContext<'_>,
    gains: &Gains,
    gives_code: impl Fn(&Token) -> Option<Capability>,
) -> Vec<Login<'a>> {
    let Some(user) = question.user else {
        return Vec::new();
    };
    let plan = plan.clone().before_enrolment();
    let needs_pin = user.pin_by(state.policy()).is_some();
    let cost = |token: &Token| {
        let code = gives_code(token)?;
        let thing = (!gains.tokens.contains(&token.id)).then_some(code);
        let pin = (needs_pin && token.kind != TokenKind::Passkey).then_some(Capability::Pin);
        Some(Capabilities::from_iter(thing).with(pin))
    };
    let ready = method::ready(state.tokens_of(user.id), question.now_ms)
        .into_iter()
        .map(Arc::as_ref);
    let askable = ready.filter(|token| can_ask(state, question.client, &plan, user, token));
    let tokens = Vec::from_iter(askable.filter_map(|token| Some((token, cost(token)?))));
    let password = Capabilities::from_iter((!gains.has_password).then_some(Capability::Password));
    let always = Capabilities::default()
        .with(plan.application().approval.as_ref().map(|_| Capability::Approval))
        .with(plan.has_certificate().then_some(Capability::Certificate))
        .with(plan.waives(Waiver::Upstream).then_some(Capability::Token))
        .with(plan.device().map(|_| Capability::TrustedBrowser))
        .with(
            password
                .iter()
                .filter(|_| question.client.checks_password() && !plan.has_certificate()),
        );
    let useful = tokens.iter().fold(password, |all, (_, cost)| all.union(*cost));
    let mut found: Vec<Login<'a>> = Vec::new();
    for subset in useful.subsets() {
        let things = subset.union(always);
        if found.iter().any(|login| things.includes(login.things)) {
            continue;
        }
        let usable = tokens.iter().filter(|(_, cost)| things.includes(*cost));
        let tokens = Vec::from_iter(usable.map(|(token, _)| *token));
        let proof = Proof {
            has_password: things.includes(password) && (plan.upstream().is_some() || has_password(state, user)),
            codes: tokens.iter().map(|token| ProvenCode::of(token)).collect(),
            ..Proof::default()
        };
        let login = Login {
            things,
            has_password: proof.has_password,
            tokens,
        };
        if plan.is_satisfied_by(state, &proof) && login.meets_request(state, &plan, question) {
            found.push(login);
        }
    }
    found
}

impl<'a> Login<'a> {
    /// Those of its tokens that the plan asks for.
    pub fn proven(&self, plan: &Plan) -> Vec<&'a Token> {
        let is_proven = |token: &&Token| {
            let is_asked = plan.factors().iter().any(|it| it.is_met(token.kind.code_kind(), true));
            is_asked || (plan.takes_passkey() && token.kind == TokenKind::Passkey)
        };
        self.tokens.iter().copied().filter(is_proven).collect()
    }

    /// The setting that makes this login as weak as it is; none if it takes a token and something else.
    pub fn fix(&self, plan: &Plan, question: &LoginContext<'_>, gains: &Gains) -> Option<Fix> {
        let (application, has_no_code) = (plan.application().id, !plan.asks_for_code());
        if plan.enrols() && question.client.names_user() {
            return Some(Fix::FirstFactor(question.client.id));
        }
        let is_too_weak = |token: &&Token| {
            gains.tokens.contains(&token.id)
                && plan
                    .required_code()
                    .is_some_and(|it| !token.counts_for(Purpose::Strength(it.strength)))
        };
        if !plan.applies_ceilings() && self.tokens.iter().any(is_too_weak) {
            return Some(Fix::SelfEnrolled(application));
        }
        if has_no_code && plan.device().is_none() && (plan.enrols() || plan.kind() == ClientKind::Portal) {
            return Some(Fix::PasswordEnrolment);
        }
        let by_waiver = plan.waived().iter().find_map(|(factor, waiver)| match waiver {
            Waiver::Station => Some(Fix::RememberedStations(question.client.id)),
            Waiver::Certificate => factor.code_kinds().map(|_| Fix::CertificateAlone(question.client.id)),
            Waiver::TrustedNetwork => Some(Fix::TrustedNetworks(question.client.id)),
            Waiver::Migration => Some(Fix::Migration(application)),
            Waiver::Device => Some(Fix::Trust(application)),
            Waiver::CheckedByClient | Waiver::Passkey | Waiver::SingleSignOn | Waiver::Upstream | Waiver::Resumed => {
                None
            }
        });
        let elsewhere = usize::from(plan.has_certificate() || plan.waives(Waiver::Upstream));
        let is_single =
            plan.is_proven_by_client() || (plan.factors().len() + elsewhere < 2 && !question.client.checks_password());
        let is_sent = self.things.contains(Capability::Mailbox) || self.things.contains(Capability::PhoneNumber);
        let is_weak = (is_single || is_sent) && !self.things.contains(Capability::Passkey);
        let setting = plan
            .rule()
            .as_ref()
            .map_or(Fix::of_factors(plan.application()), |rule| Fix::Rule(rule.id));
        by_waiver.or(is_weak.then_some(setting))
    }
}
