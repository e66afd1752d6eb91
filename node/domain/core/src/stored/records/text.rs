use minicbor::{Decode, Encode};

use crate::{
    stored::records::Channel,
    values::{
        ids::Revision,
        level::{Level, LevelRule},
    },
};

/// A text that an operator has set for messages in one language and channel. It replaces the built-in one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MessageText {
    /// The channel of these messages.
    #[n(0)]
    pub channel: Channel,
    /// The language tag, as [`crate::names::language`] writes it, such as `de` or `pt-br`.
    #[n(1)]
    pub language: Box<str>,
    /// The subject of an email; empty for the other channels.
    #[n(2)]
    pub subject: Box<str>,
    /// The text, with placeholders that the adapter defines.
    #[n(3)]
    pub text: Box<str>,
    /// Set by every administrative change.
    #[n(4)]
    pub revision: Revision,
    /// Which messages use it.
    #[cbor(n(5), skip_if = "TextPurpose::is_login")]
    pub purpose: TextPurpose,
}

/// What a message is for. Each purpose has its own texts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum TextPurpose {
    /// A code for a login that is in progress.
    #[default]
    #[n(0)]
    Login,
    /// A code for the next login.
    #[n(1)]
    AdvanceCode,
    /// A link that confirms a login.
    #[n(2)]
    LoginLink,
    /// A link that approves another user's login.
    #[n(3)]
    Approval,
    /// A link to enrol at a portal.
    #[n(4)]
    Invitation,
    /// A registration code, where there is no portal.
    #[n(5)]
    InvitationCode,
    /// A code for a password reset.
    #[n(6)]
    ResetCode,
    /// The notice of a password reset.
    #[n(7)]
    PasswordReset,
    /// The notice of a new factor.
    #[n(8)]
    FactorAdded,
    /// The notice of a replaced factor.
    #[n(9)]
    FactorReplaced,
    /// The notice of a removed or disabled factor.
    #[n(10)]
    FactorRemoved,
    /// The warning before an end date.
    #[n(840)]
    AccountEnding,
    /// The warning before the idle limit.
    #[n(841)]
    AccountIdle,
    /// The notice to an address that a directory has changed.
    #[n(11)]
    AddressChanged,
    /// The notice of a login from a new place.
    #[n(12)]
    NewPlace,
}

impl TextPurpose {
    /// Whether it is the only purpose that levels 1 and 2 have.
    pub fn is_login(&self) -> bool {
        *self == TextPurpose::Login
    }

    /// Whether such messages are sent on this channel.
    pub fn uses(self, channel: Channel) -> bool {
        use TextPurpose::{AddressChanged, AdvanceCode, Login, NewPlace, ResetCode};
        match channel {
            Channel::Email => true,
            Channel::Sms => matches!(self, Login | AdvanceCode | ResetCode | AddressChanged | NewPlace),
            Channel::Voice => self == Login,
        }
    }

    /// The name of its texts on a channel: `sms` for login codes, and otherwise such as `email.invitation`.
    pub fn name_on(self, channel: Channel) -> String {
        match self {
            TextPurpose::Login => channel.into_str().to_owned(),
            _ => format!("{}.{}", channel.into_str(), self.into_str()),
        }
    }

    /// Its part of a text's key in the state. The keys of login texts are the same at every level.
    pub(crate) fn key(self, language: &str) -> Box<str> {
        match self {
            TextPurpose::Login => language.into(),
            _ => format!("{language} {}", self.into_str()).into(),
        }
    }

    pub(crate) fn required_level(self) -> Level {
        match self {
            TextPurpose::Login => Level::FIRST,
            TextPurpose::AccountEnding | TextPurpose::AccountIdle => LevelRule::AccountEnds.level(),
            _ => Level::THIRD,
        }
    }
}

/// The language of messages to users whose own language has no text.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DefaultLanguage {
    /// The language tag, as [`crate::names::language`] writes it.
    #[n(0)]
    pub language: Box<str>,
    /// Set by every change.
    #[n(1)]
    pub revision: Revision,
}

impl Default for DefaultLanguage {
    fn default() -> Self {
        DefaultLanguage {
            language: "en".into(),
            revision: Revision(0),
        }
    }
}
