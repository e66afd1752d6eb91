//! Single sign-on (SSO): what a browser has proven at the login pages of one portal.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    method,
    stored::{
        configured::PortalId,
        records::{CodeKinds, Proof, ProvenCode},
        state::State,
    },
    values::ids::{SessionId, UserId},
};

/// A single sign-on session. It opens nothing by itself: it only covers factors in further logins, each of which starts
/// a session at its own client. Those sessions end with this one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SsoSession {
    /// The same as that of its first session at a client.
    #[n(0)]
    pub id: SessionId,
    #[n(1)]
    pub user: UserId,
    #[n(2)]
    pub portal: PortalId,
    /// Starts at 1, and rises whenever the proof changes, so that an earlier copy of the cookie gains nothing.
    #[n(3)]
    pub generation: u32,
    /// What the user has proven in this browser.
    #[n(4)]
    pub proof: SharedProof,
    /// When it started, in ms since 1970.
    #[n(5)]
    pub begun_ms: u64,
    /// Its end by the settings of that time, in ms since 1970.
    #[n(6)]
    pub expires_ms: u64,
    /// The address from which it started.
    #[n(7)]
    pub source: IpAddr,
    /// A description of the browser; may be empty.
    #[n(8)]
    pub browser: Box<str>,
}

impl SsoSession {
    /// What the browser has to present.
    pub fn claim(&self) -> SsoClaim {
        SsoClaim {
            user: self.user,
            session: self.id,
            generation: self.generation,
        }
    }

    /// Its factors, without tokens that have expired or are suspended.
    pub(crate) fn usable_factors(&self, state: &State, now_ms: u64) -> Proof {
        let usable = method::usable(state.tokens_of(self.user), now_ms);
        let counts = |code: &ProvenCode| usable.iter().any(|token| Some(token.id) == code.token);
        self.proof.factors.with_codes_where(counts)
    }
}

/// The part of a proof that counts at other clients.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SharedProof {
    /// Never includes an approval, a trusted browser or a cached directory password.
    #[n(0)]
    pub factors: Proof,
    /// How the tokens were used, where clients can tell the methods apart: `Push` or `Qr` for a phone, `Link` for an
    /// email address, and `Passkey` only if the passkey has verified its user.
    #[n(1)]
    pub methods: CodeKinds,
}

/// The single sign-on session that a browser presents. It is no secret, so it must only come from a sealed cookie.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SsoClaim {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub session: SessionId,
    #[n(2)]
    pub generation: u32,
}

impl SsoClaim {
    /// The claim of a cookie that has been idle for too long. It proves nothing, but its session can still be ended.
    #[must_use]
    pub fn lapsed(self) -> Self {
        SsoClaim { generation: 0, ..self }
    }
}

/// How a login has relied on single sign-on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct SsoUse {
    #[n(0)]
    pub session: SessionId,
    /// Whether the password was asked for in the login itself.
    #[n(1)]
    pub asked_password: bool,
}
