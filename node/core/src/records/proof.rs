//! What a login has proven. Anything that stands in for a login later, such as a session or a trusted browser, stores
//! it, and [`crate::plan::Plan::is_satisfied_by`] compares it with the plan that applies at each use.

use minicbor::{Decode, Encode};

use crate::{
    ids::TokenId,
    records::{CodeKinds, Token},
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
    /// A code of this token.
    pub fn of(token: &Token) -> Self {
        ProvenCode {
            token: Some(token.id),
            kinds: CodeKinds::of(&[token.kind.code_kind()]),
        }
    }
}

impl Proof {
    /// The same proof, with a code of one more token. Codes of deleted tokens are dropped, so that it cannot grow
    /// without limit.
    pub(crate) fn with(&self, state: &State, token: &Token) -> Proof {
        let exists = |code: &ProvenCode| code.token.is_none_or(|id| state.token(id).is_some());
        let kept = self.codes.iter().copied().filter(exists);
        let codes = kept.chain([ProvenCode::of(token)]).collect();
        Proof { codes, ..self.clone() }
    }
}
