//! What a challenge asks for. A device shows the challenge's text; a page makes a form of this, in its reader's
//! language.

use minicbor::{Decode, Encode};
use quorate_message::Message;

use crate::{
    login::Qr,
    stored::records::Channel,
    values::ids::{CodeId, UserId},
};

/// What a challenge asks for.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum ChallengeKind {
    /// The password.
    #[n(0)]
    Password,
    /// A code, or what takes its place.
    #[n(1)]
    Code(#[n(0)] CodeAsked),
    /// A registration code.
    #[n(2)]
    RegistrationCode,
    /// A code of a token that the user first has to enrol, behind this link. The link is empty if only the helpdesk
    /// can help; pages get a reject instead of such a challenge.
    #[n(21)]
    Portal(#[n(0)] Box<str>),
    /// Nothing: any answer waits for the approvers.
    #[n(45)]
    Approval(#[n(0)] ApprovalAsked),
    /// A new password, for the reason in these sentences.
    /// Earlier releases send only their English text.
    #[n(3)]
    NewPassword(#[n(0)] Box<str>, #[n(1)] Option<Vec<Message>>),
    /// The new password once more.
    #[n(4)]
    NewPasswordAgain,
    /// The first code of a new token; [`super::Conversation::first_token`] has its key.
    #[n(5)]
    FirstCode {
        /// Whether a wrong one was entered before.
        #[n(0)]
        is_again: bool,
    },
}

/// The login that waits for approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ApprovalAsked {
    /// Its user, whose name may not have been typed.
    #[n(0)]
    pub user: UserId,
    /// Its ID.
    #[n(1)]
    pub login: CodeId,
}

/// The ways to answer a challenge for a code.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct CodeAsked {
    /// Whether the PIN comes in front of it.
    #[n(0)]
    pub has_pin: bool,
    /// A hint at the address to which it was just sent.
    #[n(1)]
    pub sent_to: Option<Box<str>>,
    /// The number to enter on the phone that was just asked. An answer that is no code waits for the phone.
    #[n(2)]
    pub number: Option<Box<str>>,
    /// What the answers 1, 2, … choose: a channel with a hint at the address, or a phone.
    #[n(3)]
    pub choices: Box<[(Option<Channel>, Box<str>)]>,
    /// Whether one of the user's passkeys can answer.
    #[n(10)]
    pub takes_passkey: bool,
    /// Whether the user has nothing to type until a code is sent, except for recovery codes.
    #[n(11)]
    pub lacks_code: bool,
    /// Whether two consecutive codes, joined by a comma, can answer and correct the clock of their token.
    #[n(12)]
    pub takes_two_codes: bool,
    /// The QR code that the user's phone can scan instead.
    #[n(4)]
    pub qr: Option<Qr>,
    /// The question of the link that was just emailed to `sent_to`. `number` is then for the link's page.
    #[n(20)]
    pub link: Option<CodeId>,
    /// Whether the email addresses among the choices get links.
    #[n(21)]
    pub mails_links: bool,
    /// Whether a registration code can answer.
    #[cbor(n(22), skip_if = "crate::values::codec::is_false")]
    pub takes_invitation: bool,
    /// Whether the code for `sent_to` was sent in advance, after the previous login.
    #[cbor(n(23), skip_if = "crate::values::codec::is_false")]
    pub is_advance: bool,
    /// Whether no message gateway has taken the code for `sent_to`.
    #[cbor(n(40), skip_if = "crate::values::codec::is_false")]
    pub is_undeliverable: bool,
    /// Whether only digits can be right, except for recovery codes.
    #[cbor(n(24), skip_if = "crate::values::codec::is_false")]
    pub is_numeric: bool,
    /// Whether one of the user's recovery codes can answer.
    #[cbor(n(25), skip_if = "crate::values::codec::is_false")]
    pub takes_recovery_code: bool,
}

impl ChallengeKind {
    /// Whether the registration code of an invitation can answer.
    pub fn takes_invitation(&self) -> bool {
        matches!(
            self,
            Self::RegistrationCode
                | Self::Code(CodeAsked {
                    takes_invitation: true,
                    ..
                })
        )
    }
}

impl Default for ChallengeKind {
    fn default() -> Self {
        ChallengeKind::Code(CodeAsked::default())
    }
}
