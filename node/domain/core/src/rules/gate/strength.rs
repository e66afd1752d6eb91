//! How strong a login is. Every protocol, the analysis and the audit log take it from here.

use crate::{
    plan::Plan,
    stored::{
        records::{CodeKind, Proof, Strength, Weakness},
        state::State,
    },
    values::level::LevelRule,
};

/// The strength of a login that has this plan and this proof, whatever its client has requested.
pub fn strength(state: &State, plan: &Plan, proof: &Proof) -> Strength {
    let proof = with_first_factor(plan, proof);
    if !plan.applies_ceilings() {
        return Strength::of(&proof, None, state.level());
    }
    // A request for MFA makes a trusted browser prove a code. Leaving out the request must not avoid that.
    if proof.is_from_trust && state.level().has(LevelRule::OneStrength) {
        return Strength::SingleFactor;
    }
    Strength::within_ceilings(state, &proof)
}

/// Why the codes that were entered do not make this login MFA, if there is more to say than that they are too few.
pub(crate) fn weakness(state: &State, plan: &Plan, proof: &Proof) -> Option<Weakness> {
    if proof.is_from_trust || proof.codes.is_empty() || strength(state, plan, proof) > Strength::SingleFactor {
        return None;
    }
    if Strength::of(&with_first_factor(plan, proof), None, state.level()) > Strength::SingleFactor {
        return Some(Weakness::SelfEnrolled);
    }
    let is_static = proof.codes.iter().all(|code| code.kinds.contains(CodeKind::Static));
    is_static.then_some(Weakness::StaticCode)
}

/// A password that the client has checked, or a certificate, counts like a password.
fn with_first_factor(plan: &Plan, proof: &Proof) -> Proof {
    Proof {
        has_password: proof.has_password || plan.follows_outside_factor(),
        ..proof.clone()
    }
}
