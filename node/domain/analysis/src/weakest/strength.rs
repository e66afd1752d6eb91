//! How strong an intruder's login is: for a client that requests a strength, and for the tokens that it enrols.

use quorate_core::{
    ClientKind, Proof, ProvenCode, State, Strength, gate,
    plan::{LoginContext, Plan},
};

use crate::weakest::login::Login;

impl Login<'_> {
    /// Whether the client is told at least what it has requested. Without a step-up, a plan accepts weaker logins too.
    pub fn meets_request(&self, state: &State, plan: &Plan, question: &LoginContext<'_>) -> bool {
        // A portal requests only an invitation, and accepts every login that satisfies its plan.
        let Some(requested) = question.requested.filter(|_| plan.kind() != ClientKind::Portal) else {
            return true;
        };
        let rating = question.client.saml().and_then(|saml| saml.mfa_rating);
        let told = |proof: &Proof| {
            let strength = gate::strength(state, plan, proof);
            match rating {
                Some(_) => strength.min(Strength::of(proof, rating, state.level())),
                None => strength,
            }
        };
        self.proofs(state, plan).iter().any(|proof| told(proof) >= requested)
    }

    /// The most that a token proves if it is enrolled after this login.
    pub fn enrolling_strength(&self, state: &State, plan: &Plan) -> Strength {
        if self.proven(plan).iter().any(|token| token.is_handed_out()) {
            return Strength::PhishingResistant;
        }
        let proofs = self.proofs(state, plan);
        let best = proofs.iter().map(|proof| Strength::within_ceilings(state, proof)).max();
        best.unwrap_or(Strength::SingleFactor)
    }

    /// The proofs with a code that it can leave. Where one code is asked for, the intruder has to choose one token.
    fn proofs(&self, state: &State, plan: &Plan) -> Vec<Proof> {
        let mut tokens = self.proven(plan);
        tokens.retain(|token| plan.check_passkey(state, token).is_ok());
        let codes = plan.factors().iter().filter_map(|factor| factor.code_kinds()).count();
        let together = if codes > 1 { tokens.len().max(1) } else { 1 };
        let proofs = tokens.chunks(together).map(|tokens| Proof {
            has_password: self.has_password && plan.asks_for_password(),
            codes: tokens.iter().map(|token| ProvenCode::of(token)).collect(),
            ..Proof::default()
        });
        proofs.filter(|proof| plan.is_satisfied_by(state, proof)).collect()
    }
}
