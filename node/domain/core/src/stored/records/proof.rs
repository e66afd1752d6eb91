//! What a login has proven. Anything that stands in for a login later, such as a session or a trusted browser, stores
//! it, and [`crate::gate`] compares it with the plan that applies at each use.
//!
//! The times, the methods, the approval and the voucher are stored from [`Level::FOURTH`] on.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    risk::Location,
    stored::{
        configured::UpstreamId,
        records::{Approval, CodeKind, CodeKinds, Token},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, TokenId},
        level::Level,
    },
};

/// The factors that were proven in a login. A waived factor is not among them.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Proof {
    /// When the latest login that added a factor was accepted, in ms since 1970.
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
    /// When the password was proven, in ms since 1970.
    #[n(6)]
    pub password_ms: Option<u64>,
    /// Which approval was given.
    #[n(7)]
    pub approval: Option<GivenApproval>,
    /// Who has checked factors in place of Quorate.
    #[n(8)]
    pub voucher: Option<Voucher>,
    /// In the device flow: the address of the device, which was rated with the login and shown to its approvers.
    #[n(9)]
    pub for_device: Option<IpAddr>,
}

/// One code of a proof.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct ProvenCode {
    /// The token; none if an earlier release did not record it.
    #[n(0)]
    pub token: Option<TokenId>,
    /// The kind of the token. If the token is unknown, every kind that it may have had.
    #[n(1)]
    pub kinds: CodeKinds,
    /// When it was proven, in ms since 1970.
    #[n(2)]
    pub at_ms: Option<u64>,
    #[n(3)]
    pub method: Option<CodeMethod>,
}

/// How a token was used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum CodeMethod {
    /// The user has entered a code.
    #[n(0)]
    Entered,
    /// The user has approved a push request.
    #[n(1)]
    Push,
    /// The phone has scanned the login's QR code.
    #[n(2)]
    Scan,
    /// The user has opened an email link.
    #[n(3)]
    Link,
    /// A passkey has signed after another factor, and need not have verified its user.
    #[n(4)]
    Passkey,
    /// A passkey has verified its user.
    #[n(5)]
    VerifiedPasskey,
}

/// Someone other than Quorate who has checked a factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Voucher {
    /// The client has checked the password.
    #[n(0)]
    Client,
    /// A trusted CA has issued the certificate that replaces the password.
    #[n(1)]
    Certificate,
    /// This upstream has checked the password.
    #[n(2)]
    UpstreamPassword(#[n(0)] UpstreamId),
    /// This upstream has checked everything that the user entered, including the code of a token that it keeps.
    #[n(3)]
    UpstreamToken(#[n(0)] UpstreamId),
}

/// The requirement that the approvers of a login have met.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct GivenApproval {
    /// Whether the user's manager could approve.
    #[n(0)]
    manager: bool,
    /// The digest of the group whose members could approve.
    #[n(1)]
    group: Option<Fingerprint>,
    /// How many have approved.
    #[n(2)]
    count: u8,
}

impl GivenApproval {
    pub(crate) fn new(met: &Approval) -> Self {
        let digest = |group| Fingerprint(digest_16(b"approvers", &[&crate::values::codec::to_bytes(group)]));
        GivenApproval {
            manager: met.manager,
            group: met.group.as_ref().map(digest),
            count: met.needed,
        }
    }

    /// Whether everyone who could approve is accepted by this requirement too, and enough of them have approved.
    pub(crate) fn meets(&self, required: &Approval) -> bool {
        let required = GivenApproval::new(required);
        (required.manager || !self.manager)
            && (self.group.is_none() || self.group == required.group)
            && self.count >= required.count
    }
}

impl ProvenCode {
    /// Whether it proves a factor that accepts these kinds. A scan also proves a push request, but not the reverse.
    pub(crate) fn suits(&self, accepted: CodeKinds) -> bool {
        let is_push = self.method == Some(CodeMethod::Push);
        self.kinds.iter().all(|kind| accepted.suit(kind)) && (!is_push || accepted.contains(CodeKind::Push))
    }

    /// A code of this token, without a time or a method.
    pub fn of(token: &Token) -> Self {
        ProvenCode {
            token: Some(token.id),
            kinds: CodeKinds::of(&[token.kind.code_kind()]),
            ..ProvenCode::default()
        }
    }
}

impl Proof {
    /// The same proof, with only some of its codes.
    pub(crate) fn with_codes_where(&self, counts: impl Fn(&ProvenCode) -> bool) -> Proof {
        let codes = self.codes.iter().copied().filter(counts).collect();
        Proof { codes, ..*self }
    }

    /// When the password was proven, if it was.
    pub(crate) fn time_of_password(&self) -> Option<u64> {
        self.has_password.then(|| self.password_ms.unwrap_or(self.at_ms))
    }

    /// When one of its codes was proven.
    pub(crate) fn time_of(&self, code: &ProvenCode) -> u64 {
        code.at_ms.unwrap_or(self.at_ms)
    }

    /// The factors that were proven at this time or later.
    #[must_use]
    pub fn since(&self, since_ms: u64) -> Proof {
        Proof {
            has_password: self.time_of_password().is_some_and(|at_ms| at_ms >= since_ms),
            ..self.with_codes_where(|code| self.time_of(code) >= since_ms)
        }
    }

    /// The codes that count for a login by a passkey alone, which must have verified its user.
    pub(crate) fn without_unverified_passkeys(&self) -> Proof {
        self.with_codes_where(|code| code.method != Some(CodeMethod::Passkey))
    }

    /// The same proof, with the password and the codes of another one. A factor that both have keeps its later time.
    pub(crate) fn joined(&self, other: &Proof, level: Level) -> Proof {
        let has_times = level >= Level::FOURTH;
        let has_factor = |proof: &&Proof| proof.has_password || !(proof.codes.is_empty() || proof.is_from_trust);
        let times = [self, other].into_iter().filter(has_factor).map(|proof| proof.at_ms);
        let mut codes: Vec<ProvenCode> = Vec::new();
        for proof in [self, other] {
            for code in &proof.codes {
                let at_ms = has_times.then(|| proof.time_of(code));
                let code = ProvenCode { at_ms, ..*code };
                match codes.iter_mut().find(|known| known.token == code.token) {
                    Some(known) if has_times && known.at_ms <= at_ms => *known = code,
                    Some(_) => {}
                    None => codes.push(code),
                }
            }
        }
        let password_ms = self.time_of_password().max(other.time_of_password());
        Proof {
            at_ms: times.max().unwrap_or(self.at_ms),
            has_password: password_ms.is_some(),
            password_ms: password_ms.filter(|_| has_times),
            codes: codes.into(),
            ..*self
        }
    }

    /// The same proof, with a code of one more token. Codes of deleted tokens are dropped, so that it cannot grow
    /// without limit.
    pub(crate) fn with(&self, state: &State, token: &Token) -> Proof {
        let exists = |code: &ProvenCode| code.token.is_none_or(|id| state.token(id).is_some());
        let kept = self.codes.iter().copied().filter(exists);
        let codes = kept.chain([ProvenCode::of(token)]).collect();
        Proof { codes, ..*self }
    }
}
