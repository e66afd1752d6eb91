//! What a user could prove in a login, for the explanation of one.

use std::sync::Arc;

use quorate_core::plan::{LoginContext, Plan, Waiver};
use quorate_core::{CodeKind, Factor, FactorKind, Reason, State, Token, TokenKind, method};

/// What a user could prove at this time.
pub(crate) struct AvailableFactors<'a> {
    has_password: bool,
    may_scan: bool,
    tokens: Vec<&'a Arc<Token>>,
    /// Why the passkey policy rejects a passkey of the user, if it does.
    rejected_passkey: Option<Reason>,
}

impl<'a> AvailableFactors<'a> {
    pub(crate) fn of(state: &'a State, plan: &Plan, question: &LoginContext<'_>) -> Self {
        let Some(user) = question.user else {
            return AvailableFactors {
                has_password: false,
                may_scan: false,
                tokens: Vec::new(),
                rejected_passkey: None,
            };
        };
        let mut tokens = method::ready(state.tokens_of(user.id), question.now_ms);
        let may_ask_phone = plan.may_ask_phone(question.client, user, state.policy());
        let may_scan =
            plan.application.takes_qr() && question.client.shows_pictures() && user.pin_by(state.policy()).is_none();
        tokens.retain(|token| token.kind != TokenKind::Push || may_ask_phone || may_scan);
        tokens.retain(|token| token.kind != TokenKind::Passkey || plan.kind.has_browser());
        let rejected_passkey = tokens.iter().find_map(|token| plan.check_passkey(state, token).err());
        tokens.retain(|token| plan.check_passkey(state, token).is_ok());
        AvailableFactors {
            has_password: user.password.is_some() || user.origin.is_some(),
            may_scan,
            tokens,
            rejected_passkey: rejected_passkey.filter(|_| plan.factors.iter().any(|it| it.takes(CodeKind::Passkey))),
        }
    }

    /// Whether the user can prove the last of these factors besides the others. Each code needs a token of its own.
    fn prove_last(&self, factors: &[Factor]) -> bool {
        match factors.last() {
            Some(Factor::Password) => self.has_password,
            _ => have_own_tokens(factors, &self.tokens, self.may_scan),
        }
    }

    fn prove_all(&self, factors: &[Factor]) -> bool {
        (1..=factors.len()).all(|count| self.prove_last(&factors[..count]))
    }
}

fn have_own_tokens(factors: &[Factor], tokens: &[&Arc<Token>], may_scan: bool) -> bool {
    let Some((first, rest)) = factors.split_first() else {
        return true;
    };
    if *first == Factor::Password {
        return have_own_tokens(rest, tokens, may_scan);
    }
    (0..tokens.len()).any(|place| {
        let mut others = tokens.to_vec();
        first.is_met(others.remove(place).kind.code_kind(), may_scan) && have_own_tokens(rest, &others, may_scan)
    })
}

/// The factors of the login in their order: why each is waived, and whether the user could prove it.
pub(super) fn factors(plan: &Plan, available: &AvailableFactors<'_>) -> Vec<(Factor, Option<Waiver>, bool)> {
    let mut waived = plan.waived.clone();
    // Portals and the console ask for what the user has, whatever their application lists.
    let asked = match plan.kind.controls_accounts() && !plan.enrols {
        true => Vec::from_iter(
            plan.factors
                .iter()
                .copied()
                .chain(waived.iter().map(|(factor, _)| *factor)),
        ),
        false => plan.application.factors.to_vec(),
    };
    let is_provable = |place: usize| match asked[place] {
        // What leads to the first token is proven instead of its code.
        Factor::Code(_) if plan.enrols => available.prove_all(&plan.factors),
        factor if plan.mails_links && factor.takes(CodeKind::Link) => {
            have_own_tokens(&plan.factors, &available.tokens, available.may_scan)
        }
        _ => available.prove_last(&asked[..=place]),
    };
    let mut left_out = |factor: Factor| {
        let place = waived.iter().position(|(other, _)| *other == factor)?;
        Some(waived.remove(place).1)
    };
    let asked = asked.iter().enumerate();
    asked
        .map(|(place, factor)| (*factor, left_out(*factor), is_provable(place)))
        .collect()
}

/// Why the login would be rejected whatever is proven: all reasons, not only the one that a real login would report.
pub(crate) fn refusals(
    state: &State,
    plan: &Plan,
    question: &LoginContext<'_>,
    available: &AvailableFactors<'_>,
) -> Vec<Reason> {
    let user = question.user;
    let when = |holds: bool, reason: Reason| holds.then_some(reason);
    let lacks = |factor: Factor| {
        let is_it = |other: &Factor| FactorKind::of(*other) == FactorKind::of(factor);
        let asked: Vec<Factor> = plan.factors.iter().copied().filter(is_it).collect();
        user.is_some() && !available.prove_all(&asked)
    };
    [
        when(
            !question.client.enabled
                || state
                    .portal_of(question.client.id)
                    .is_some_and(|portal| !portal.enabled),
            Reason::ClientDisabled,
        ),
        when(!plan.application.enabled, Reason::ApplicationDisabled),
        when(user.is_none(), Reason::UnknownUser),
        when(user.is_some_and(|user| !user.enabled), Reason::UserDisabled),
        when(user.is_some_and(|user| !user.is_active()), Reason::DisabledInDirectory),
        when(
            user.is_some_and(|user| plan.is_locked(user, question.now_ms)),
            Reason::Locked,
        ),
        when(
            plan.factors.is_empty() && !plan.is_proven_by_machine(),
            Reason::NothingToProve,
        ),
        plan.refused.map(|refused| refused.reason()),
        when(lacks(Factor::Password), Reason::WrongPassword),
        lacks(Factor::ANY_CODE)
            .then(|| (available.rejected_passkey).unwrap_or_else(|| missing_code(state, plan, question))),
        when(
            user.is_some_and(|user| plan.lacks_approvers(state, user, question.now_ms)),
            Reason::NoApprover,
        ),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Why the user has no code for the plan.
fn missing_code(state: &State, plan: &Plan, question: &LoginContext<'_>) -> Reason {
    let is_asked = |token: &&Arc<Token>| {
        token.kind != TokenKind::Passkey && plan.factors.iter().any(|factor| factor.takes(token.kind.code_kind()))
    };
    let tokens = || question.user.into_iter().flat_map(|user| state.tokens_of(user.id));
    if method::usable(tokens(), question.now_ms).iter().any(is_asked) {
        Reason::CodeUsed
    } else if tokens().any(|token| token.waits_at(question.now_ms) && is_asked(&token)) {
        Reason::NotValidYet
    } else {
        Reason::NoToken
    }
}
