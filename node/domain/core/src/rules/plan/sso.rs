//! Single sign-on: factors that the browser has proven for another client are not asked for again.
//!
//! The guards of the login have run by then, and have seen it as if the user proved every factor in it.
//!
//! A client without single sign-on relies on its own session in the same way, but only to add a requested code.

use crate::{
    method,
    plan::{Demands, LoginContext, Plan, Waiver, is_newcomer},
    stored::{
        configured::Factor,
        records::{CodeKind, Proof, ProvenCode, SharedProof, SsoSession, User},
        state::State,
    },
    values::ids::{SessionId, TokenId},
};

/// What a single sign-on session contributes to a login.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inherited {
    pub session: SessionId,
    /// The tokens that cover a factor. They cannot prove one of the remaining factors as well.
    pub tokens: Vec<TokenId>,
    /// When the oldest of the covered factors was proven, in ms since 1970.
    pub proven_ms: u64,
}

impl Plan {
    /// The plan without the factors that the browser's single sign-on session covers; none if it covers no factor.
    pub(super) fn with_sso(&self, state: &State, context: &LoginContext<'_>) -> Option<Plan> {
        let (claim, user) = context
            .sso
            .zip(context.user)
            .filter(|(claim, user)| claim.user == user.id)?;
        let own = (context.requested.and(self.required_code))
            .and_then(|_| state.step_up_session(context.client.id, user.id, claim.session, context.now_ms));
        let session = match context.client.sso_portal() {
            Some(portal) => state.claimed_sso(portal, claim, context.now_ms)?,
            None => own.as_ref().filter(|it| it.claim() == claim)?,
        };
        let (demands, others) = self.demands.split(Waiver::SingleSignOn);
        let coverable = Plan {
            demands,
            takes_passkey: self.takes_passkey && others.asked().is_empty(),
            ..self.clone()
        };
        let mut plan = coverable.covered_by(state, user, session, context.now_ms)?;
        let only_renews = own.is_some() && !plan.asks_for_code();
        if only_renews {
            return None;
        }
        plan.demands.join(others);
        plan.takes_passkey = self.takes_passkey;
        if self.step_up.is_some() {
            // No challenge follows the signature of a passkey.
            plan.demands.put_last(|kinds| kinds.contains(CodeKind::Passkey));
        }
        Some(plan)
    }

    fn covered_by(self, state: &State, user: &User, session: &SsoSession, now_ms: u64) -> Option<Plan> {
        let usable = session.usable_factors(state, now_ms);
        let proof = usable.with_codes_where(|code| {
            self.accepts_method(code, &session.proof)
                && self.meets_passkey_policy(state, code)
                && self.accepts_enrolment_of_code(state, code)
        });
        let mut plan = self.clone().by_passkey();
        if !plan.is_met_by(state, &proof.without_unverified_passkeys()) {
            plan = self;
        }
        let tokens = if plan.is_met_by(state, &proof) {
            let tokens = offer_proof(&mut plan.demands.clone(), &proof);
            plan.demands.offer(Waiver::SingleSignOn, |_| true);
            tokens
        } else if plan.can_be_completed(state, user, &proof, now_ms) {
            offer_proof(&mut plan.demands, &proof)
        } else {
            offer_proof(&mut plan.demands, &proof.with_codes_where(|_| false))
        };
        // A cookie must not lead to a new password or a first token, so those logins start with the password.
        let changes_account = plan.enrols
            || (plan.asks_for_code() && is_newcomer(state, user))
            || (plan.follows_password() && user.is_password_due(&state.policy().passwords, now_ms));
        if changes_account || !plan.waives(Waiver::SingleSignOn) {
            return None;
        }
        let used = proof
            .codes
            .iter()
            .filter(|it| it.token.is_some_and(|id| tokens.contains(&id)));
        let mut times = Vec::from_iter(used.map(|code| proof.time_of(code)));
        if plan.inherits_password() {
            times.extend(proof.time_of_password());
        }
        plan.typed_before = 0;
        plan.sso = Some(Inherited {
            session: session.id,
            tokens,
            proven_ms: times.into_iter().min().unwrap_or(0),
        });
        Some(plan)
    }

    /// Whether single sign-on covers the password.
    pub(crate) fn inherits_password(&self) -> bool {
        self.waived().contains(&(Factor::Password, Waiver::SingleSignOn))
    }

    /// Whether single sign-on or a trusted browser covers a factor with this token.
    pub(crate) fn inherits_token(&self, token: TokenId) -> bool {
        self.sso.as_ref().is_some_and(|sso| sso.tokens.contains(&token))
            || self
                .step_up
                .as_ref()
                .is_some_and(|it| it.trusted_tokens.contains(&token))
    }

    /// Whether the token was used in a way that this login would accept too.
    fn accepts_method(&self, code: &ProvenCode, proof: &SharedProof) -> bool {
        let was_used = |method| proof.methods.contains(method);
        code.kinds.iter().all(|kind| match kind {
            CodeKind::Passkey => was_used(kind) || (proof.factors.has_password && self.may_ask_passkey()),
            CodeKind::Push => [kind, CodeKind::Qr]
                .into_iter()
                .any(|it| was_used(it) && self.takes(it)),
            CodeKind::Email => was_used(CodeKind::Link) || !self.mails_links,
            _ => true,
        })
    }

    /// Whether the user has another token for each code that the proof leaves. If not, a token of the proof may be
    /// needed for a different factor than the one that it would cover.
    fn can_be_completed(&self, state: &State, user: &User, proof: &Proof, now_ms: u64) -> bool {
        let mut rest = self.demands.clone();
        let taken = offer_proof(&mut rest, proof);
        let mut others = method::ready(state.tokens_of(user.id), now_ms);
        others.retain(|token| !taken.contains(&token.id));
        let mut asked = rest.asked().iter().filter_map(|factor| factor.code_kinds());
        asked.all(|kinds| others.iter().any(|token| kinds.suit(token.kind.code_kind())))
    }
}

/// Offers single sign-on for the factors that the proof has. Returns the tokens that cover them.
fn offer_proof(demands: &mut Demands, proof: &Proof) -> Vec<TokenId> {
    if proof.has_password {
        demands.offer(Waiver::SingleSignOn, |factor| factor == Factor::Password);
    }
    let mut tokens = Vec::new();
    for code in &proof.codes {
        let asked = demands.asked().iter().enumerate();
        let codes = asked.filter_map(|(index, it)| Some((index, it.code_kinds()?)));
        // A code covers the most demanding factor that it suits, which leaves the user the widest choice.
        let best = codes
            .filter(|(_, kinds)| code.suits(*kinds))
            .min_by_key(|(_, kinds)| kinds.iter().count());
        if let Some((index, _)) = best {
            demands.offer_at(index, Waiver::SingleSignOn);
            tokens.extend(code.token);
        }
    }
    tokens
}
