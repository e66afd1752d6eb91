//! The result of a login, for the listener that answers it.

use std::borrow::Cow;
use std::fmt;

use crate::cluster::commit_blocker::CommitBlocker;
use quorate_core::gate::{Admission, Grantee};
use quorate_core::login::{ChallengeKind, MissingToken};
use quorate_core::reply::Reply;
use quorate_core::{Method, Reason, Verdict};

/// The answer to one Access-Request.
pub struct Answer {
    pub decision: Decision,
    /// How the factors were submitted, if that is known.
    pub method: Option<Method>,
    /// The packet, or this answer to its challenge, was evaluated before: the verdict is repeated and nothing is used
    /// up.
    pub replayed: bool,
    /// What an accept or a reject carries. Without a message, the reason's own text is used, if it has one.
    pub reply: Reply,
    /// The proof and the keys of an accepted MS-CHAPv2 login.
    pub mschap: Option<quorate_chap::Success>,
    /// The login is rejected only because the password must be changed. The user has proven a code, and may be told.
    pub is_password_due: bool,
    /// The login is rejected only for lack of a token, and a page may say so.
    pub missing_token: Option<MissingToken>,
}

impl Answer {
    /// No reply, for this cause.
    #[must_use]
    pub fn silent(cause: Silence) -> Self {
        Self::new(Decision::Silent(cause), None)
    }

    /// What the peer of a rejected MS-CHAPv2 login is told.
    #[must_use]
    pub fn mschap_error(&self) -> quorate_chap::MsChapError {
        match self.is_password_due {
            true => quorate_chap::MsChapError::PasswordExpired,
            false => quorate_chap::MsChapError::AuthenticationFailed,
        }
    }

    pub(super) fn new(decision: Decision, method: Option<Method>) -> Self {
        Self {
            decision,
            method,
            replayed: false,
            reply: Reply::default(),
            mschap: None,
            is_password_due: false,
            missing_token: None,
        }
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Answer")
            .field("decision", &self.decision)
            .field("method", &self.method)
            .field("replayed", &self.replayed)
            .field("reply", &self.reply)
            .finish_non_exhaustive()
    }
}

/// The reply to send.
#[derive(Debug, Eq)]
pub enum Decision {
    /// Access-Accept.
    Accept(Admission),
    /// Access-Reject with [`Reason::reply_text`]. The reason itself is for metrics only and is never sent.
    Reject(Reason),
    /// Access-Challenge.
    Challenge {
        /// The value of the State attribute.
        state: Vec<u8>,
        /// The text of the Reply-Message.
        prompt: Cow<'static, str>,
        /// Whether the answer must not be shown while it is typed.
        is_secret: bool,
        /// The same as the prompt, for a page.
        asks: ChallengeKind,
    },
    /// No reply: the NAS asks another node.
    Silent(Silence),
}

impl Decision {
    #[cfg(test)]
    pub(crate) const ACCEPT: Decision = Decision::accepted_in_log(Grantee {
        client: quorate_core::ClientId(0),
        user: None,
    });

    /// For an accept that the log has confirmed, to this node or to the one that evaluated the login.
    #[expect(clippy::disallowed_methods, reason = "the verdict comes from the log")]
    pub(super) const fn accepted_in_log(grantee: Grantee) -> Decision {
        match Verdict::Accept.admission(grantee) {
            Ok(admission) => Decision::Accept(admission),
            Err(reason) => Decision::Reject(reason),
        }
    }

    /// Who gets access, if the login is accepted.
    pub fn grantee(&self) -> Option<Grantee> {
        match self {
            Decision::Accept(admission) => Some(admission.grantee()),
            Decision::Reject(_) | Decision::Challenge { .. } | Decision::Silent(_) => None,
        }
    }

    /// Whether the login is accepted.
    pub fn is_accept(&self) -> bool {
        self.grantee().is_some()
    }
}

/// Compares what the client is told, so any two accepts are equal. [`Decision::grantee`] says whom one is for.
impl PartialEq for Decision {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Accept(_), Self::Accept(_)) => true,
            (Self::Reject(own), Self::Reject(other)) => own == other,
            // A sealed State belongs to one challenge.
            (Self::Challenge { state: own, .. }, Self::Challenge { state: other, .. }) => own == other,
            (Self::Silent(own), Self::Silent(other)) => own == other,
            _ => false,
        }
    }
}

/// Why a login gets no reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Silence {
    /// No leader could be reached.
    NoQuorum,
    /// The cluster did not report in time whether the verdict was committed.
    Unknown,
    /// The hash queue or the log is full.
    Overloaded,
    /// The ten seconds for a login have passed.
    Late,
    /// This node's clock differs too much from the cluster's.
    Clock,
    /// The objects that the login depends on kept changing while it was evaluated.
    Restless,
    /// A secret cannot be opened: this node has another application key.
    Sealed,
    /// The user's directory is unavailable.
    Directory,
    /// The cluster refused for another reason, which is in the log.
    Refused,
    /// The user has not answered on the phone yet.
    Phone,
    /// This node's disk is full, or too many of the others' are.
    DiskFull,
    /// The log's time is ahead of the clocks, so every verdict counts as too old.
    LogTime,
    /// No server of the client's upstream has answered.
    Upstream,
}

impl CommitBlocker {
    /// The cause under which logins without an answer are counted.
    #[must_use]
    pub const fn silence(self) -> Silence {
        match self {
            Self::DiskFull | Self::OtherDisksFull => Silence::DiskFull,
            Self::NoQuorum => Silence::NoQuorum,
        }
    }
}
