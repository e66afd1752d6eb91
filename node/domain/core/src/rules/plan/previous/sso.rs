//! Single sign-on: factors that the browser has proven for another client are not asked for again.
//!
//! This runs after the guards, so they see the login as if the user proved every factor in it.
//!
//! A client without single sign-on relies on its own session in the same way, but only to add a requested code.

use super::Inherited;
use crate::{
    method,
    plan::previous::{LoginContext, PerFactor, Plan, Waiver, factors::extract, is_newcomer},
    stored::{
        configured::Factor,
        records::{CodeKind, Proof, ProvenCode, SharedProof, User},
        state::State,
    },
    values::ids::{SessionId, TokenId},
};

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
        let usable = session.usable_factors(state, context.now_ms);
        let proof = usable.with_codes_where(|code| {
            self.accepts_method(code, &session.proof)
                && self.meets_passkey_policy(state, code)
                && self.accepts_enrolment_of_code(state, code)
        });
        let mut plan = self.clone().by_passkey();
        if !plan.is_met_by(state, &proof.without_unverified_passkeys()) {
            plan = self.clone();
        }
        let (covered, tokens) = match plan.is_met_by(state, &proof) {
            true => {
                let (_, tokens) = plan.clone().remove_covered(&proof);
                (std::mem::take(&mut plan.factors), tokens)
            }
            false if plan.can_be_completed(state, user, &proof, context.now_ms) => plan.remove_covered(&proof),
            false => plan.remove_covered(&proof.with_codes_where(|_| false)),
        };
        // A cookie must not lead to a new password or a first token, so those logins start with the password.
        let takes_password = plan.asks_for_password() || covered.contains(&Factor::Password);
        let changes_account = plan.enrols
            || (plan.asks_for_code() && is_newcomer(state, user))
            || (takes_password && user.is_password_due(&state.policy().passwords, context.now_ms));
        let only_renews = own.is_some() && !plan.asks_for_code();
        if covered.is_empty() || changes_account || only_renews {
            return None;
        }
        let of_password = proof.time_of_password().filter(|_| covered.contains(&Factor::Password));
        let used = proof
            .codes
            .iter()
            .filter(|it| it.token.is_some_and(|id| tokens.contains(&id)));
        let proven_ms = used.map(|code| proof.time_of(code)).chain(of_password).min();
        let waived = covered.into_iter().map(|factor| (factor, Waiver::SingleSignOn));
        Some(Plan {
            waived: waived.chain(plan.waived).collect(),
            typed_before: 0,
            sso: Some(Inherited {
                session: session.id,
                tokens,
                proven_ms: proven_ms.unwrap_or(0),
            }),
            ..plan
        })
    }

    /// Whether single sign-on covers the password.
    pub(crate) fn inherits_password(&self) -> bool {
        self.waived.contains(&(Factor::Password, Waiver::SingleSignOn))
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
        let mut rest = self.clone();
        let (_, taken) = rest.remove_covered(proof);
        let mut others = method::ready(state.tokens_of(user.id), now_ms);
        others.retain(|token| !taken.contains(&token.id));
        let mut asked = rest.factors.iter().filter_map(|factor| factor.code_kinds());
        asked.all(|kinds| others.iter().any(|token| kinds.suit(token.kind.code_kind())))
    }

    /// Returns the factors that it has removed, and the tokens that cover them.
    fn remove_covered(&mut self, proof: &Proof) -> (PerFactor<Factor>, Vec<TokenId>) {
        let is_proven_password = |factor: Factor| factor == Factor::Password && proof.has_password;
        let mut covered = extract(&mut self.factors, is_proven_password);
        let mut tokens = Vec::new();
        for code in &proof.codes {
            let asked = self
                .factors
                .iter()
                .enumerate()
                .filter_map(|(place, it)| Some((place, it.code_kinds()?)));
            // A code covers the most demanding factor that it suits, which leaves the user the widest choice.
            let best = asked
                .filter(|(_, kinds)| code.suits(*kinds))
                .min_by_key(|(_, kinds)| kinds.iter().count());
            if let Some((place, _)) = best {
                covered.push(self.factors.remove(place));
                tokens.extend(code.token);
            }
        }
        (covered, tokens)
    }
}
