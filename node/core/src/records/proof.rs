//! What a login has proven. Anything that stands in for a login later, such as a session or a trusted browser, stores
//! it, and [`crate::plan::Plan::is_satisfied_by`] compares it with the plan that applies at each use.

use minicbor::{Decode, Encode};

use crate::{
    ids::TokenId,
    records::{CodeKinds, Token},
    risk::Location,
    state::State,
};

/// The factors that were proven in a login. A waived factor is not among them.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Proof {
    /// When the login was accepted, in ms since 1970.
    #[n(0)]
    pub at_ms: u64,
    /// Whether the password was proven.
    #[n(1)]
    pub has_password: bool,
    /// The codes, each from a different token.
    #[n(2)]
    pub codes: Box<[ProvenCode]>,
    /// Whether the codes were proven earlier, in a browser that has been trusted since.
    #[n(3)]
    pub is_from_trust: bool,
    /// Whether approvers have approved the login.
    #[n(4)]
    pub is_approved: bool,
    /// Where the login came from. Rules test this for as long as the proof is used, because `decide` cannot look
    /// addresses up.
    #[n(5)]
    pub location: Option<Location>,
}

/// One code of a proof.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ProvenCode {
    /// The token; none if an earlier release did not record it.
    #[n(0)]
    pub token: Option<TokenId>,
    /// The kind of the token. If the token is unknown, every kind that it may have had.
    #[n(1)]
    pub kinds: CodeKinds,
}

impl ProvenCode {
    /// Whether it proves a factor that accepts these kinds.
    pub(crate) fn suits(&self, accepted: CodeKinds) -> bool {
        self.kinds.iter().all(|kind| accepted.suit(kind))
    }

    /// A code of this token.
    pub fn of(token: &Token) -> Self {
        ProvenCode {
            token: Some(token.id),
            kinds: CodeKinds::of(&[token.kind.code_kind()]),
        }
    }
}

impl Proof {
    /// The same proof, with only some of its codes.
    pub(crate) fn with_codes_where(&self, counts: impl Fn(&ProvenCode) -> bool) -> Proof {
        let codes = self.codes.iter().copied().filter(counts).collect();
        Proof { codes, ..*self }
    }

    /// The same proof, with the password and the codes of another one. Its time is that of the later proof that has
    /// a factor.
    pub(crate) fn joined(&self, other: &Proof) -> Proof {
        let is_new = |code: &&ProvenCode| self.codes.iter().all(|own| own.token != code.token);
        let has_factor = |proof: &&Proof| proof.has_password || !(proof.codes.is_empty() || proof.is_from_trust);
        let times = [self, other].into_iter().filter(has_factor).map(|proof| proof.at_ms);
        Proof {
            at_ms: times.max().unwrap_or(self.at_ms),
            has_password: self.has_password || other.has_password,
            codes: self
                .codes
                .iter()
                .chain(other.codes.iter().filter(is_new))
                .copied()
                .collect(),
            ..*self
        }
    }

    /// The same proof, with a code of one more token. Codes of deleted tokens are dropped, so that it cannot grow
    /// without limit.
    pub(crate) fn with(&self, state: &State, token: &Token) -> Proof {
        let exists = |code: &ProvenCode| code.token.is_none_or(|id| state.token(id).is_some());
        let kept = self.codes.iter().copied().filter(exists);
        let codes = kept.chain([ProvenCode::of(token)]).collect();
        Proof { codes, ..self.clone() }
    }
}
