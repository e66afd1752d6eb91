use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    ids::{Fingerprint, SessionId, TokenId, UserId},
    records::{ConsoleSettings, Role, User},
};

/// A session of the console. When it was last used is known only to its cookie, so that using it writes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SessionRecord {
    /// Opaque; not a secret.
    #[n(0)]
    pub id: SessionId,
    /// Who has signed in.
    #[n(1)]
    pub user: UserId,
    /// The offer that it took last.
    #[n(2)]
    pub offer: Fingerprint,
    /// The tokens that it was begun with. It ends if one of them is withdrawn.
    #[n(3)]
    pub tokens: Box<[TokenId]>,
    /// When it began, in ms since 1970.
    #[n(4)]
    pub begun_ms: u64,
    /// Its end by the settings of that time, in ms since 1970.
    #[n(5)]
    pub expires_ms: u64,
    /// The address from which it began.
    #[n(6)]
    pub source: IpAddr,
    /// The browser, for people; may be empty.
    #[n(7)]
    pub browser: Box<str>,
    /// The newest forms that were sent, in the order in which they were shown.
    #[n(8)]
    pub forms: Box<[SpentForm]>,
}

impl SessionRecord {
    /// Its actual end. Later settings can shorten it but not extend it.
    pub fn ends_ms(&self, settings: &ConsoleSettings) -> u64 {
        self.expires_ms.min(self.begun_ms.saturating_add(settings.absolute_ms))
    }
}

/// A form that was sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct SpentForm {
    /// When it was shown, in ms since 1970.
    #[n(0)]
    pub shown_ms: u64,
    /// Random: tells it from other forms.
    #[n(1)]
    pub id: u64,
    /// Random: tells a repeated proposal from a form that is sent twice.
    #[n(2)]
    pub request: u64,
}

/// The right to begin one session, left by an accepted login or a sign-in link.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SessionOffer {
    /// Whose session.
    #[n(0)]
    pub user: UserId,
    /// The tokens that were proven.
    #[n(1)]
    pub tokens: Box<[TokenId]>,
    /// Whether it is a sign-in link.
    #[n(2)]
    pub is_link: bool,
}

impl User {
    /// Whether the user may have a session of the console.
    pub fn may_use_console(&self) -> bool {
        self.role != Role::User && self.enabled && self.is_active()
    }

    /// Whether a change to this user ends the user's sessions. A lock does not, because others can cause it.
    pub(crate) fn ends_sessions(&self, former: &User) -> bool {
        let granted = |user: &User| (user.role, user.password_revision);
        former.may_use_console() && (!self.may_use_console() || granted(self) != granted(former))
    }
}
