use minicbor::{
    Decode, Decoder, Encode, Encoder,
    decode::{self, Error},
    encode::{self, Write},
};
use strum::IntoEnumIterator;

/// A kind of code, as applications ask for it.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, strum::IntoStaticStr, strum::EnumIter, strum::EnumString,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CodeKind {
    /// Codes from the time.
    Totp,
    /// Codes from a counter.
    Hotp,
    /// Yubico OTP.
    Yubikey,
    /// One of a sheet of recovery codes.
    Recovery,
    /// The same digits each time.
    Static,
    /// A code that is valid for a few days.
    Temporary,
    /// Sent as a text message.
    Sms,
    /// Sent by email.
    Email,
    /// Read out in a phone call.
    Voice,
    /// A registration code, which leads to a first token.
    Registration,
    /// Approved on a phone, without entering a code.
    Push = 20,
    /// Approved on a phone that has scanned the login's QR code. No token has this kind of its own.
    Qr = 21,
    /// Signed by a passkey, in a browser.
    Passkey = 27,
    /// A link that is emailed to the address of an [`CodeKind::Email`] token.
    Link = 28,
}

impl CodeKind {
    /// The keyword that a user enters in place of a code, to have one sent or to be asked on the phone. None for kinds
    /// that need no request.
    pub fn keyword(self) -> Option<&'static str> {
        match self {
            CodeKind::Sms => Some("sms"),
            CodeKind::Email => Some("mail"),
            CodeKind::Voice => Some("call"),
            CodeKind::Push => Some("push"),
            CodeKind::Totp
            | CodeKind::Hotp
            | CodeKind::Yubikey
            | CodeKind::Recovery
            | CodeKind::Static
            | CodeKind::Qr
            | CodeKind::Temporary
            | CodeKind::Passkey
            | CodeKind::Link
            | CodeKind::Registration => None,
        }
    }

    /// The kind that this keyword requests, in any case.
    pub fn of_keyword(typed: &[u8]) -> Option<Self> {
        let is_it = |word: &str| typed.eq_ignore_ascii_case(word.as_bytes());
        Self::iter().find(|kind| kind.keyword().is_some_and(is_it))
    }

    /// The kind of the token that proves it.
    pub fn of_token(self) -> CodeKind {
        match self {
            CodeKind::Qr => CodeKind::Push,
            CodeKind::Link => CodeKind::Email,
            kind => kind,
        }
    }

    /// Whether a browser can be trusted after it. Codes that replace a missing device for a day, or that are hardly a
    /// second factor, must not lead to a month without codes.
    pub fn earns_trust(self) -> bool {
        !matches!(
            self,
            CodeKind::Temporary | CodeKind::Static | CodeKind::Recovery | CodeKind::Registration
        )
    }
}

/// A set of kinds of code, any of which is accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct CodeKinds(u32);

impl CodeKinds {
    /// What a user carries or is sent, and what replaces it when it is lost. Static codes are accepted only where an
    /// application names them.
    pub const CARRIED: CodeKinds = CodeKinds(0b1_1110_1111 | 1 << CodeKind::Push as u32);

    /// What a user carries or is sent, or a passkey.
    pub const CARRIED_OR_PASSKEY: CodeKinds = CodeKinds(Self::CARRIED.0 | 1 << CodeKind::Passkey as u32);

    /// The registration code, which leads to a first token.
    pub const REGISTRATION: CodeKinds = CodeKinds(1 << CodeKind::Registration as u32);

    /// A passkey.
    pub(crate) const PASSKEY: CodeKinds = CodeKinds::of(&[CodeKind::Passkey]);
    /// What only its owner holds. An address is weaker: others can read its messages, or have them redirected.
    pub(crate) const HELD: CodeKinds = CodeKinds::of(&[
        CodeKind::Totp,
        CodeKind::Hotp,
        CodeKind::Yubikey,
        CodeKind::Push,
        CodeKind::Passkey,
    ]);
    /// What arrives in a message.
    pub const SENT: CodeKinds =
        CodeKinds::of(&[CodeKind::Email, CodeKind::Sms, CodeKind::Voice, CodeKind::Registration]);

    /// The set of these kinds.
    pub const fn of(kinds: &[CodeKind]) -> CodeKinds {
        match kinds {
            [] => CodeKinds(0),
            [first, rest @ ..] => CodeKinds(1 << *first as u32 | Self::of(rest).0),
        }
    }

    /// The kinds that are in either set.
    pub(crate) fn with(self, other: CodeKinds) -> CodeKinds {
        CodeKinds(self.0 | other.0)
    }

    /// The kinds that are not in the other set.
    pub fn without(self, other: CodeKinds) -> CodeKinds {
        CodeKinds(self.0 & !other.0)
    }

    /// Whether the set contains the kind.
    pub fn contains(self, kind: CodeKind) -> bool {
        self.0 & (1 << kind as u32) != 0
    }

    /// Whether a token of this kind can prove one of them. A phone also scans QR codes.
    pub fn suit(self, token: CodeKind) -> bool {
        self.contains(token) || (token == CodeKind::Push && self.contains(CodeKind::Qr))
    }

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The kinds in the set.
    pub fn iter(self) -> impl Iterator<Item = CodeKind> {
        CodeKind::iter().filter(move |kind| self.contains(*kind))
    }

    /// Of several codes, only the last can be a passkey, because no challenge follows its signature.
    pub(crate) fn keep_passkey_last(codes: &mut [CodeKinds]) {
        for kinds in codes.iter_mut().rev().skip(1) {
            *kinds = kinds.without(CodeKinds::PASSKEY);
        }
    }
}

impl FromIterator<CodeKind> for CodeKinds {
    fn from_iter<I: IntoIterator<Item = CodeKind>>(kinds: I) -> Self {
        CodeKinds(kinds.into_iter().fold(0, |bits, kind| bits | 1 << kind as u32))
    }
}

impl<C> Encode<C> for CodeKinds {
    fn encode<W: Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        encoder.u32(self.0)?.ok()
    }
}

impl<'b, C> Decode<'b, C> for CodeKinds {
    /// An unknown bit comes from a newer version, so the set cannot be decoded by this build.
    fn decode(decoder: &mut Decoder<'b>, _: &mut C) -> Result<Self, decode::Error> {
        let bits = decoder.u32()?;
        let known: CodeKinds = CodeKind::iter().collect();
        match bits & !known.0 {
            0 => Ok(CodeKinds(bits)),
            _ => Err(Error::message("unknown kind of code")),
        }
    }
}
