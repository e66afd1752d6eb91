//! What an intruder may have.

use quorate_core::{Channel, Token, TokenKind};
use strum::IntoEnumIterator;

/// One thing that an intruder may have taken from a user, or have access to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr, strum::EnumIter)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Capability {
    /// The user's password.
    Password,
    /// The user's mailbox.
    Mailbox,
    /// The user's phone number, for text messages and calls.
    PhoneNumber,
    /// A browser that the user trusts.
    TrustedBrowser,
    /// An address in a network that a client, a rule or a geographic profile names.
    Network,
    /// The helpdesk role.
    #[strum(serialize = "helpdesk_role")]
    Helpdesk,
    /// The user's apps, hardware tokens and written codes.
    Token,
    /// The user's passkeys, with the PIN or fingerprint that unlocks them.
    Passkey,
    /// The PIN in front of the user's codes.
    Pin,
    /// The consent of the approvers.
    Approval,
    /// The user's certificate for EAP-TLS, with its private key.
    Certificate,
    /// A TOTP code that the user has just used elsewhere. An isolated node does not know that.
    UsedCode,
    /// The admin role. Only the extended search lists this and the following things.
    #[strum(serialize = "admin_role")]
    Admin,
    /// The right to add an account to a directory group that gives a role.
    MappedGroup,
    /// The cookies of a browser that is signed in.
    Session,
    /// The OpenID Connect tokens that an application has for the user.
    RefreshToken,
    /// What a device keeps to resume an EAP login.
    TlsSession,
    /// The password and the code of a recent LDAP bind.
    ObservedBind,
    /// The secret of the user's offline codes on a machine.
    OfflineCredential,
    /// Credentials that were revoked after a node was cut off.
    RevokedCredentials,
}

impl Capability {
    /// Whether only the extended search lists it.
    pub fn is_extended(self) -> bool {
        self >= Capability::Admin
    }

    /// Whether it works only at an isolated node.
    pub fn needs_isolation(self) -> bool {
        matches!(self, Capability::UsedCode | Capability::RevokedCredentials)
    }

    /// What receives the messages of a channel.
    pub(super) fn of_channel(channel: Channel) -> Capability {
        match channel {
            Channel::Email => Capability::Mailbox,
            Channel::Sms | Channel::Voice => Capability::PhoneNumber,
        }
    }

    /// What gives the codes of a token.
    pub(super) fn of_token(token: &Token) -> Capability {
        match token.kind {
            TokenKind::Sent { channel } => Capability::of_channel(channel),
            TokenKind::Passkey => Capability::Passkey,
            _ => token
                .invitation_channel()
                .map_or(Capability::Token, Capability::of_channel),
        }
    }
}

/// A set of things.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Capabilities(u32);

impl Capabilities {
    pub(super) const ALL: Self = Self(u32::MAX);

    /// Whether the set contains the thing.
    pub fn contains(self, thing: Capability) -> bool {
        self.0 & (1 << thing as u32) != 0
    }

    /// Whether the set contains all things of the other one.
    pub fn includes(self, other: Capabilities) -> bool {
        self.0 & other.0 == other.0
    }

    /// The things in the set.
    pub fn iter(self) -> impl Iterator<Item = Capability> {
        Capability::iter().filter(move |thing| self.contains(*thing))
    }

    /// The same set with more things.
    #[must_use]
    pub fn with(self, more: impl IntoIterator<Item = Capability>) -> Capabilities {
        Capabilities(more.into_iter().fold(self.0, |bits, thing| bits | 1 << thing as u32))
    }

    /// The things of both sets.
    #[must_use]
    pub(super) fn union(self, other: Capabilities) -> Capabilities {
        Capabilities(self.0 | other.0)
    }

    /// Every subset. Each comes after all of its own subsets.
    pub fn subsets(self) -> impl Iterator<Item = Capabilities> {
        let next = move |bits: &u32| Some(bits.wrapping_sub(self.0) & self.0).filter(|next| *next != 0);
        std::iter::successors(Some(0), next).map(Capabilities)
    }

    /// A passkey verifies its user, so it is two things in one.
    pub(super) fn is_single_factor(self) -> bool {
        self.len() < 2 && !self.contains(Capability::Passkey)
    }

    pub(super) fn len(self) -> u32 {
        self.0.count_ones()
    }
}

impl FromIterator<Capability> for Capabilities {
    fn from_iter<I: IntoIterator<Item = Capability>>(things: I) -> Self {
        Capabilities::default().with(things)
    }
}
