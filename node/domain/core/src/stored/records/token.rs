use minicbor::{Decode, Encode};

use crate::{
    stored::records::{
        Channel, CodeKind, Invitation, Issuer, OriginDetails, PasskeyFacts, Rare, Strength, rare::with_rare_fields,
    },
    values::{
        ids::{Revision, Sealed, SessionId, TokenId, UserId},
        level::Level,
    },
};

/// The hash in an HMAC-based one-time code (RFC 6238, section 1.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum OtpAlgorithm {
    /// Supported by every authenticator.
    #[n(0)]
    Sha1,
    /// HMAC-SHA-256.
    #[n(1)]
    Sha256,
    /// HMAC-SHA-512.
    #[n(2)]
    Sha512,
}

/// The kind of a token, with its parameters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum TokenKind {
    /// Codes from the time (RFC 6238).
    #[n(0)]
    Totp {
        /// The hash.
        #[n(0)]
        algorithm: OtpAlgorithm,
        /// Digits of a code, 6 to 8.
        #[n(1)]
        digits: u8,
        /// How long a code lasts, in seconds.
        #[n(2)]
        period_s: u32,
    },
    /// Codes from a counter (RFC 4226).
    #[n(1)]
    Hotp {
        /// The hash; RFC 4226 knows only SHA-1.
        #[n(0)]
        algorithm: OtpAlgorithm,
        /// Digits of a code, 6 to 8.
        #[n(1)]
        digits: u8,
    },
    /// Yubico OTP: 44 letters, an AES-128 block after a public ID.
    #[n(2)]
    Yubikey {
        /// The public ID that each of its codes begins with: twelve letters in modhex.
        #[cbor(n(0), with = "minicbor::bytes")]
        public_id: [u8; 6],
    },
    /// A sheet of codes, each valid once, for the day when everything else is lost.
    #[n(3)]
    Recovery {
        /// How many codes are on the sheet.
        #[n(0)]
        codes: u8,
    },
    /// The same six digits each time: hardly a second factor.
    #[n(4)]
    Static,
    /// A code that is valid for a few days, given out by the helpdesk.
    #[n(5)]
    Temporary {
        /// How often it may be used.
        #[n(0)]
        uses: u32,
        /// Whether the user's other tokens are suspended while it lasts.
        #[n(1)]
        suspends: bool,
    },
    /// A code for a user who has no token yet. It is valid once, and lets the user see the key of a first token.
    #[n(7)]
    Registration,
    /// Codes of six digits, each sent on request and valid once.
    #[n(6)]
    Sent {
        #[n(0)]
        channel: Channel,
    },
    /// A phone that is asked whether a login is its user's. The secret is its public key; before the enrolment, it is
    /// the enrolment secret.
    #[n(18)]
    Push,
    /// A WebAuthn credential. The secret is its ID and public key.
    #[n(25)]
    Passkey,
}

impl TokenKind {
    /// What authenticator apps assume if a URI says nothing: SHA-1, six digits, 30 s.
    pub const DEFAULT: TokenKind = TokenKind::Totp {
        algorithm: OtpAlgorithm::Sha1,
        digits: 6,
        period_s: 30,
    };

    /// Whether its secret is in a device that can be handed on, rather than on paper, in someone's memory, or nowhere.
    pub fn is_device(&self) -> bool {
        match self {
            TokenKind::Totp { .. } | TokenKind::Hotp { .. } | TokenKind::Yubikey { .. } => true,
            TokenKind::Recovery { .. }
            | TokenKind::Static
            | TokenKind::Temporary { .. }
            | TokenKind::Sent { .. }
            | TokenKind::Push
            | TokenKind::Passkey
            | TokenKind::Registration => false,
        }
    }

    /// The kind of its codes.
    pub fn code_kind(&self) -> CodeKind {
        match self {
            TokenKind::Totp { .. } => CodeKind::Totp,
            TokenKind::Hotp { .. } => CodeKind::Hotp,
            TokenKind::Yubikey { .. } => CodeKind::Yubikey,
            TokenKind::Recovery { .. } => CodeKind::Recovery,
            TokenKind::Static => CodeKind::Static,
            TokenKind::Temporary { .. } => CodeKind::Temporary,
            TokenKind::Sent { channel } => channel.code_kind(),
            TokenKind::Registration => CodeKind::Registration,
            TokenKind::Push => CodeKind::Push,
            TokenKind::Passkey => CodeKind::Passkey,
        }
    }

    /// The length of so many of its timesteps, in seconds. None if it has none.
    pub fn seconds(&self, timesteps: i8) -> Option<i32> {
        match self {
            TokenKind::Totp { period_s, .. } => i32::try_from(*period_s).ok()?.checked_mul(timesteps.into()),
            _ => None,
        }
    }

    /// Whether it works only on request: codes that are sent, and phones.
    pub fn is_on_request(&self) -> bool {
        self.code_kind().keyword().is_some()
    }

    /// The channel by which its codes are sent; none if they are not.
    pub fn channel(&self) -> Option<Channel> {
        match self {
            TokenKind::Sent { channel } => Some(*channel),
            TokenKind::Totp { .. }
            | TokenKind::Hotp { .. }
            | TokenKind::Yubikey { .. }
            | TokenKind::Recovery { .. }
            | TokenKind::Static
            | TokenKind::Temporary { .. }
            | TokenKind::Push
            | TokenKind::Passkey
            | TokenKind::Registration => None,
        }
    }
}

/// Whether a token can be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Standing {
    /// Created, but it has not shown a first code yet.
    #[n(0)]
    Unverified,
    /// In use.
    #[n(1)]
    Enabled,
    /// Disabled by an administrator.
    #[n(2)]
    Disabled,
    /// Reported lost.
    #[n(3)]
    Lost,
    /// It was in use before a restore, and it is unknown which of its codes were used since.
    #[n(4)]
    Suspended,
}

impl Standing {
    /// Whether a code puts the token into use.
    pub fn waits_for_code(self) -> bool {
        matches!(self, Standing::Unverified | Standing::Suspended)
    }
}

/// What a token has used up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Used {
    /// All timesteps up to the last accepted one; also how far the token's clock is off.
    #[n(0)]
    Time {
        /// The last timestep that was accepted.
        #[n(0)]
        last: Option<u64>,
        /// How many timesteps the token's clock is ahead.
        #[n(1)]
        drift: i8,
        /// On which side of the window's centre the last accepted code was; two in a row on one side move the centre.
        #[n(2)]
        lean: i8,
        /// How many timesteps the token's clock was ahead when a code was refused for that. None if it was not, or if a
        /// code was accepted since.
        #[n(3)]
        off: Option<i8>,
        /// Whether the last timestep was used up by a restore, which does not know whether its code was used.
        #[cbor(n(4), skip_if = "crate::values::codec::is_false")]
        by_restore: bool,
    },
    /// All counters up to the last accepted one.
    #[n(1)]
    Counter {
        /// The last counter that was accepted.
        #[n(0)]
        last: Option<u64>,
    },
    /// Some places on the sheet, one bit each.
    #[n(2)]
    Slots {
        /// The used places; the lowest bit is the first place.
        #[n(0)]
        spent: u32,
    },
    /// A number of uses.
    #[n(3)]
    Times {
        /// How often a code was accepted.
        #[n(0)]
        uses: u32,
    },
}

impl Used {
    /// The initial value for a token of this kind.
    pub fn nothing(kind: CodeKind) -> Used {
        match kind {
            CodeKind::Totp => Used::time(None, 0, 0),
            CodeKind::Hotp | CodeKind::Yubikey | CodeKind::Passkey => Used::Counter { last: None },
            CodeKind::Recovery => Used::Slots { spent: 0 },
            CodeKind::Static
            | CodeKind::Temporary
            | CodeKind::Sms
            | CodeKind::Email
            | CodeKind::Link
            | CodeKind::Voice
            | CodeKind::Push
            | CodeKind::Qr
            | CodeKind::Registration => Used::Times { uses: 0 },
        }
    }

    /// A time-based token that has accepted this timestep, and whose clock is `drift` timesteps ahead.
    pub(crate) fn time(last: Option<u64>, drift: i8, lean: i8) -> Used {
        Used::Time {
            last,
            drift,
            lean,
            off: None,
            by_restore: false,
        }
    }

    /// The first unused timestep or counter; 0 if none was used.
    pub fn next(&self) -> u64 {
        self.last().map_or(0, |last| last.saturating_add(1))
    }

    /// The last used timestep or counter, if any.
    pub fn last(&self) -> Option<u64> {
        match self {
            Used::Time { last, .. } | Used::Counter { last } => *last,
            Used::Slots { .. } | Used::Times { .. } => None,
        }
    }
}

/// Timesteps that may have been used while the log's time was ahead. They come once more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct UsedAhead {
    /// The first of them.
    #[n(0)]
    pub first: u64,
    /// The last of them.
    #[n(1)]
    pub last: u64,
}

/// One source of codes. Belongs to one user or to stock.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Token {
    /// Opaque; never reused.
    pub id: TokenId,
    /// The owner; 0 while it is in stock.
    pub user: UserId,
    /// What the user calls it.
    pub name: Box<str>,
    /// What kind of codes it has.
    pub kind: TokenKind,
    /// The sealed seed, key, verifiers or address; each method defines the content ([`crate::method`]).
    pub secret: Sealed,
    /// Whether it can be used.
    pub standing: Standing,
    /// What it has used up.
    pub used: Used,
    /// Set by every administrative change.
    pub revision: Revision,
    /// Whether the address comes from a directory, and changes with it.
    pub of_directory: bool,
    /// Set while its user is registering it at a portal.
    pub awaited: Option<Box<Awaited>>,
    /// What a registration code was issued for.
    pub invitation: Option<Invitation>,
    /// See [`Token::origin`].
    pub issuer: Option<Issuer>,
    /// The other fields, which can be used as if they were declared here.
    pub rare: Rare<RareTokenFields>,
}

/// The fields of a [`Token`] that few tokens have set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RareTokenFields {
    /// End of its validity, in ms since 1970: no code matches from then on.
    pub expires_ms: Option<u64>,
    /// The masked address that the user is shown; empty if codes are not sent.
    pub hint: Box<str>,
    /// Set if staff with scopes declared an email address verified: the domains that their scopes listed. An address in
    /// another domain only receives messages. The log cannot read the address, so it cannot make that comparison.
    pub asserted_domains: Option<Box<[Box<str>]>>,
    /// Start of its validity, in ms since 1970: no code matches before.
    pub valid_from_ms: Option<u64>,
    /// What else it has used up, beyond `used`.
    pub used_ahead: Option<UsedAhead>,
    /// Set while a token that has never shown a code is disabled or lost: the standing that it returns to.
    pub returns_to: Option<Standing>,
    /// When the codes of an invitation before its latest reminder expire, the newest first, in ms since 1970. None if
    /// they last as long as the token, as in earlier levels.
    pub earlier_codes_ms: Option<Box<[u64]>>,
    /// The host name that a passkey is bound to. None for passkeys that were added before the fourth level.
    pub relying_party: Option<Box<str>>,
    /// What is known about a passkey's authenticator. One from before the fourth level has none until it is used.
    pub passkey: Option<Box<PasskeyFacts>>,
    /// See [`Token::origin`].
    pub origin_details: Option<Box<OriginDetails>>,
    /// The strength of the session in which its user enrolled it, if that is less than its kind can prove (ADR 85).
    /// An invitation has the ceiling of its address.
    pub ceiling: Option<Strength>,
    /// Since when an invitation waits for its email, in ms since 1970.
    pub queued_ms: Option<u64>,
}

with_rare_fields! {
    Token {
        0: id,
        1: user,
        2: name,
        3: kind,
        4: secret,
        5: standing,
        6: used,
        7: revision,
        10: of_directory,
        13: awaited,
        14: invitation,
        19: issuer,
    }
    RareTokenFields {
        8: expires_ms,
        9: hint,
        11: valid_from_ms,
        12: used_ahead,
        15: returns_to,
        16: earlier_codes_ms,
        17: relying_party,
        18: passkey,
        20: origin_details,
        21: asserted_domains,
        22: ceiling,
        23: queued_ms,
    }
}

/// A registration that a user has begun.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Awaited {
    /// The only session that sees the key. The registration ends with it.
    #[n(0)]
    pub session: SessionId,
    /// The token that is deleted when this one comes into use.
    #[n(1)]
    pub replaces: Option<TokenId>,
}

impl Token {
    /// A token that a user enrols during a login, with the parameters that authenticator apps assume.
    pub fn first(id: TokenId, user: UserId, secret: Sealed) -> Token {
        Token {
            id,
            user,
            name: "authenticator".into(),
            kind: TokenKind::DEFAULT,
            secret,
            standing: Standing::Enabled,
            used: Used::nothing(CodeKind::Totp),
            revision: Revision(0),
            of_directory: false,
            awaited: None,
            invitation: None,
            issuer: None,
            rare: Rare::default(),
        }
    }

    /// A token that belongs to no one, for verifying codes when there is no stored token.
    pub(crate) fn stand_in() -> Token {
        Token::first(TokenId(0), UserId(0), Sealed::default())
    }

    /// A copy to edit, with a new revision.
    pub(crate) fn revised(&self, revision: Revision) -> Token {
        Token {
            revision,
            ..self.clone()
        }
    }

    /// Whether its codes count as used only because a restore cannot know which ones were.
    pub fn waits_after_restore(&self) -> bool {
        matches!(self.used, Used::Time { by_restore: true, .. })
    }

    /// Whether this timestep may have been used while the log's time was ahead.
    pub(crate) fn was_used_ahead(&self, timestep: u64) -> bool {
        let span = self.used_ahead.map(|used| used.first..=used.last);
        span.is_some_and(|span| span.contains(&timestep))
    }

    /// Whether its validity is a number of days from its creation, instead of a date that someone chose.
    pub(crate) fn is_short_lived(&self) -> bool {
        match self.kind {
            TokenKind::Temporary { .. } | TokenKind::Registration => true,
            // Until a phone has enrolled with it.
            TokenKind::Push => self.standing == Standing::Unverified,
            TokenKind::Totp { .. }
            | TokenKind::Hotp { .. }
            | TokenKind::Yubikey { .. }
            | TokenKind::Recovery { .. }
            | TokenKind::Static
            | TokenKind::Passkey
            | TokenKind::Sent { .. } => false,
        }
    }

    /// Whether only its owner has its codes. Others know a code that was handed out, or that never changes.
    pub fn is_personal(&self) -> bool {
        !matches!(
            self.kind,
            TokenKind::Temporary { .. } | TokenKind::Registration | TokenKind::Static
        )
    }

    /// Whether its user is asked for a code at every client from now on. A lost one counts, or losing it would be a way
    /// around it. A passkey counts only where it can be used.
    pub fn ends_grace_period(&self) -> bool {
        self.standing != Standing::Unverified
            && !matches!(
                self.kind,
                TokenKind::Registration | TokenKind::Temporary { .. } | TokenKind::Passkey
            )
    }

    /// Whether it can prove who is calling the helpdesk.
    pub fn identifies_at(&self, now_ms: u64) -> bool {
        self.is_personal() && self.active_at(now_ms)
    }

    /// Whether it is an expired temporary code, which gives way when its user has no room for another token.
    pub fn is_left_over(&self, level: Level, now_ms: u64) -> bool {
        level >= Level::SECOND && matches!(self.kind, TokenKind::Temporary { .. }) && self.expired_at(now_ms)
    }

    /// Whether it is a registration code that was sent to an address.
    pub fn is_mailed_registration(&self) -> bool {
        self.kind == TokenKind::Registration && !self.hint.is_empty()
    }

    /// The channel by which a registration code was sent. Its hint is the masked address.
    pub fn invitation_channel(&self) -> Option<Channel> {
        let is_number = self.hint.starts_with('+');
        self.is_mailed_registration()
            .then_some(if is_number { Channel::Sms } else { Channel::Email })
    }

    /// Whether its user has begun to register it and has not finished.
    pub fn is_awaited(&self) -> bool {
        self.awaited.is_some() && self.standing == Standing::Unverified
    }

    /// Ends its validity, earlier than any time to which the cluster's clock could be turned back.
    pub(crate) fn expire(&mut self) {
        self.expires_ms = Some(0);
        if self.kind == TokenKind::Registration {
            // Otherwise a reminder would make its codes valid again.
            self.earlier_codes_ms = Some(Box::default());
        }
    }

    /// Whether its validity has ended.
    pub fn expired_at(&self, now_ms: u64) -> bool {
        self.expires_ms.is_some_and(|expires_ms| expires_ms <= now_ms)
    }

    /// Whether it is in use but its validity has not started.
    pub fn waits_at(&self, now_ms: u64) -> bool {
        self.standing == Standing::Enabled && self.valid_from_ms.is_some_and(|valid_from_ms| now_ms < valid_from_ms)
    }

    /// Whether the token itself is usable. The user's other tokens are not considered.
    pub fn active_at(&self, now_ms: u64) -> bool {
        self.standing == Standing::Enabled && !self.expired_at(now_ms) && !self.waits_at(now_ms)
    }
}
