//! Whether a proof satisfies a plan. The gate, the planner and the search for the weakest way in all ask here.

use crate::{
    plan::{PerFactor, Plan, Waiver},
    stored::{
        records::{CodeKind, CodeMethod, Proof, ProvenCode, Standing, Token, Voucher},
        state::State,
    },
    values::{level::LevelRule, outcome::Reason},
};

impl Plan {
    /// Whether someone with this proof has no further factor to prove. An approval is not a factor.
    pub fn is_satisfied_by(&self, state: &State, proof: &Proof) -> bool {
        self.is_met_by(state, proof)
            || (self.takes_passkey
                && self
                    .clone()
                    .by_passkey()
                    .is_met_by(state, &proof.without_unverified_passkeys()))
    }

    pub(super) fn is_met_by(&self, state: &State, proof: &Proof) -> bool {
        self.application.enabled
            && self.refused.is_none()
            && !self.enrols
            && (!self.factors().is_empty() || self.has_certificate || self.is_proven_by_client())
            && self.has_factors_in(state, proof)
    }

    /// Whether the proof has the password if that is asked for, and a different token for each code.
    pub(crate) fn has_factors_in(&self, state: &State, proof: &Proof) -> bool {
        let is_in_use = |id| state.token(id).is_some_and(|token| token.standing == Standing::Enabled);
        // Email addresses are accepted here only because they can be sent a link.
        let needs_link = || self.mails_links && !self.application.codes().iter().any(|it| it.contains(CodeKind::Email));
        let is_email_code =
            |code: &ProvenCode| code.method == Some(CodeMethod::Entered) && code.kinds.contains(CodeKind::Email);
        let counts = |code: &&ProvenCode| {
            code.token.is_none_or(is_in_use)
                && self.accepts_origin_of_code(state, code)
                && self.accepts_enrolment_of_code(state, code)
                && self.meets_passkey_policy(state, code)
                && (self.accepts_trust || !proof.is_from_trust)
                && !(is_email_code(code) && needs_link())
        };
        let asked: PerFactor<_> = self.factors().iter().filter_map(|factor| factor.code_kinds()).collect();
        let codes: PerFactor<&ProvenCode> = proof.codes.iter().filter(counts).collect();
        (proof.has_password || !self.asks_for_password())
            && has_one_for_each(&asked, &codes, |kinds, code| code.suits(kinds))
    }

    /// Checks a token against the passkey policy, if there is one.
    ///
    /// # Errors
    /// Why it is a passkey that does not count here.
    pub fn check_passkey(&self, state: &State, token: &Token) -> Result<(), Reason> {
        self.passkeys.as_ref().map_or(Ok(()), |it| it.check_token(state, token))
    }

    /// A code whose token was not recorded fails if it may have been a passkey's.
    pub(super) fn meets_passkey_policy(&self, state: &State, code: &ProvenCode) -> bool {
        if self.passkeys.is_none() || !code.kinds.contains(CodeKind::Passkey) {
            return true;
        }
        let token = code.token.and_then(|id| state.token(id));
        token.is_some_and(|token| self.check_passkey(state, token).is_ok())
    }

    /// Whether the proof has the approval that is required now, and was checked by the upstream or the CA that would
    /// check a login now. A proof that replaces a whole login needs this besides its factors.
    pub(crate) fn accepts_conditions(&self, state: &State, proof: &Proof) -> bool {
        let required = self.application.approval.as_ref();
        if !state.level().has(LevelRule::ProofConditions) {
            return proof.is_approved || required.is_none();
        }
        let is_vouched = match self.voucher() {
            None | Some(Voucher::Client) => !matches!(
                proof.voucher,
                Some(Voucher::UpstreamPassword(_) | Voucher::UpstreamToken(_))
            ),
            Some(Voucher::Certificate) => proof.voucher == Some(Voucher::Certificate),
            Some(voucher @ (Voucher::UpstreamPassword(id) | Voucher::UpstreamToken(id))) => {
                proof.voucher == Some(voucher) && state.upstream(id).is_some_and(|it| it.enabled)
            }
        };
        is_vouched && required.is_none_or(|required| proof.approval.is_some_and(|given| given.meets(required)))
    }

    /// Who checks factors of this login in place of Quorate.
    pub(crate) fn voucher(&self) -> Option<Voucher> {
        match self.upstream.filter(|_| self.asks_for_password()) {
            _ if self.has_certificate => Some(Voucher::Certificate),
            Some(upstream) if self.waives(Waiver::Upstream) => Some(Voucher::UpstreamToken(upstream)),
            Some(upstream) => Some(Voucher::UpstreamPassword(upstream)),
            None => self.waives(Waiver::CheckedByClient).then_some(Voucher::Client),
        }
    }

    /// When the oldest factor that this plan needs was proven.
    pub(crate) fn authenticated_ms(&self, state: &State, proof: &Proof) -> u64 {
        let of_codes = proof.codes.iter().map(|code| proof.time_of(code));
        let mut times = Vec::from_iter(of_codes.chain(proof.time_of_password()));
        times.sort_unstable();
        times.dedup();
        let is_enough = |since_ms: &u64| times.len() == 1 || self.is_satisfied_by(state, &proof.since(*since_ms));
        times.iter().copied().rfind(is_enough).unwrap_or(proof.at_ms)
    }
}

/// Whether there is a different candidate for each factor. There are at most three factors, so every assignment is
/// tried.
pub fn has_one_for_each<F: Copy, C: Copy>(asked: &[F], candidates: &[C], suits: impl Fn(F, C) -> bool + Copy) -> bool {
    let Some((factor, rest)) = asked.split_first() else {
        return true;
    };
    (0..candidates.len())
        .filter(|place| suits(*factor, candidates[*place]))
        .any(|place| {
            let mut others = PerFactor::<C>::from(candidates);
            others.remove(place);
            has_one_for_each(rest, &others, suits)
        })
}
