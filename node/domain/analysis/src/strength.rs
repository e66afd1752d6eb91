//! How strong a user's login can be.

use quorate_core::{CodeKind, CodeKinds, CodeMethod, Proof, ProvenCode, Strength, TokenKind, gate, method, plan::Plan};

use crate::readiness::Credentials;

/// The gate's strength for the best tokens that the user has for this plan. None if no tokens satisfy it.
pub(crate) fn highest(plan: &Plan, has: &Credentials<'_>, now_ms: u64) -> Option<Strength> {
    let (state, mut tokens) = (has.state, has.tokens.clone());
    tokens.retain(|token| plan.check_passkey(state, token).is_ok() && plan.accepts_origin(state, token));
    // Tokens of one kind differ only in their ceiling, and a login needs few of them.
    tokens.sort_by_key(|token| {
        (
            token.kind.code_kind(),
            std::cmp::Reverse(token.ceiling.unwrap_or(Strength::PhishingResistant)),
        )
    });
    let wanted = plan.code_count();
    let kinds = tokens.chunk_by(|one, other| one.kind.code_kind() == other.kind.code_kind());
    let tokens = Vec::from_iter(kinds.flat_map(|same| same.iter().take(wanted.max(1))));
    let codes = Vec::from_iter(tokens.iter().map(|token| ProvenCode {
        method: (token.kind == TokenKind::Passkey).then_some(CodeMethod::Passkey),
        ..ProvenCode::of(token)
    }));
    let asked = plan.clone().without_passkey().before_enrolment();
    let proofs = choices(&codes, wanted).into_iter().map(|codes| Proof {
        has_password: plan.asks_for_password(),
        codes: codes.into(),
        ..Proof::default()
    });
    let mut proofs = Vec::from_iter(proofs.filter(|proof| asked.is_satisfied_by(state, proof)));
    // Where ceilings apply, a first token proves no more than what has enrolled it.
    if plan.enrols() && !plan.applies_ceilings() {
        let first = ProvenCode {
            kinds: CodeKinds::of(&[CodeKind::Totp]),
            ..ProvenCode::default()
        };
        for proof in &mut proofs {
            proof.codes = [&proof.codes[..], &[first]].concat().into();
        }
    }
    let usable = method::usable(state.tokens_of(has.user.id), now_ms);
    let passkeys = usable.iter().filter(|token| token.kind == TokenKind::Passkey);
    let alone = passkeys.map(|token| Proof {
        codes: [ProvenCode::of(token)].into(),
        ..Proof::default()
    });
    proofs.extend(alone.filter(|proof| plan.takes_passkey() && plan.is_satisfied_by(state, proof)));
    proofs.iter().map(|proof| gate::strength(state, plan, proof)).max()
}

/// Every way to choose this many of the codes.
fn choices(codes: &[ProvenCode], count: usize) -> Vec<Vec<ProvenCode>> {
    if count == 0 {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for (place, code) in codes.iter().enumerate() {
        for mut others in choices(&codes[place + 1..], count - 1) {
            others.push(*code);
            all.push(others);
        }
    }
    all
}
