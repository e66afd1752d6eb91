//! The values that a refusal can name as invalid.

use minicbor::{Decode, Encode};

/// A value that can be invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Field {
    /// The name of an object, or the user's name for a token.
    #[n(0)]
    Name,
    /// A user's display name.
    #[n(1)]
    DisplayName,
    /// The sealed password verifier.
    #[n(2)]
    Password,
    /// The sealed seed.
    #[n(3)]
    Seed,
    /// The number of digits of a code.
    #[n(4)]
    Digits,
    /// The period of a code, in seconds.
    #[n(5)]
    #[strum(serialize = "period_s")]
    Period,
    /// A client's type of device.
    #[n(6)]
    DeviceType,
    /// A client's networks.
    #[n(7)]
    Networks,
    /// A client's NAS-Identifier.
    #[n(8)]
    NasIdentifier,
    /// A client's secrets.
    #[n(9)]
    Secrets,
    /// A client's modes.
    #[n(10)]
    Modes,
    /// A client's application.
    #[n(11)]
    Application,
    /// A client's retransmission timeout.
    #[n(12)]
    #[strum(serialize = "retry_timeout_ms")]
    RetryTimeout,
    /// A client's number of transmissions.
    #[n(13)]
    RetryTries,
    /// An application's factors.
    #[n(14)]
    Factors,
    /// The number of wrong codes until a lock.
    #[n(15)]
    MaxCodeFailures,
    /// How long a lock lasts.
    #[n(16)]
    #[strum(serialize = "lock_ms")]
    Lock,
    /// Timesteps accepted before and after the current one.
    #[n(17)]
    TotpWindow,
    /// How long a challenge can be answered.
    #[n(18)]
    #[strum(serialize = "challenge_ms")]
    Challenge,
    /// The sealed verifier of an API token.
    #[n(19)]
    Verifier,
    /// The secret of a join token.
    #[n(20)]
    Secret,
    /// An expiry time.
    #[n(21)]
    #[strum(serialize = "expires_ms")]
    Expiry,
    /// A node's site.
    #[n(22)]
    Site,
    /// The CA certificate.
    #[n(23)]
    Certificate,
    /// The sealed CA key.
    #[n(24)]
    CaKey,
    /// The data that a login was judged by.
    #[n(25)]
    Judgement,
    /// A fact from a packet.
    #[n(26)]
    Fact,
    /// The maximum age of audit records.
    #[n(27)]
    #[strum(serialize = "max_age_ms")]
    RetentionAge,
    /// The maximum size of the audit.
    #[n(28)]
    #[strum(serialize = "max_bytes")]
    RetentionBytes,
    /// Counters accepted ahead of the next one.
    #[n(29)]
    HotpLookAhead,
    /// How often a temporary code may be used, or how many codes a sheet has.
    #[n(30)]
    Uses,
    /// A token's counter or timestep.
    #[n(31)]
    Counter,
    /// The owner of a token.
    #[n(32)]
    #[strum(serialize = "user")]
    Owner,
    /// The domain of a directory's users.
    #[n(33)]
    Domain,
    /// Further names of that domain.
    #[n(56)]
    Aliases,
    /// For how many hours right passwords are remembered.
    #[n(57)]
    #[strum(serialize = "remember_passwords_h")]
    RememberHours,
    /// The sealed settings of a directory or gateway.
    #[n(34)]
    Settings,
    /// What a directory says about a user.
    #[n(35)]
    Attributes,
    /// A masked address.
    #[n(36)]
    Hint,
    /// How long a sent code is valid.
    #[n(37)]
    #[strum(serialize = "sent_code_ms")]
    SentCode,
    /// The daily limit of messages to one user.
    #[n(38)]
    SendsPerUser,
    /// The daily limit of messages to one region.
    #[n(39)]
    SendsPerPrefix,
    /// The channels of a gateway.
    #[n(40)]
    Channels,
    /// How long a device is trusted.
    #[n(44)]
    #[strum(serialize = "trust_ms")]
    Trust,
    /// The minimum length of a password.
    #[n(41)]
    #[strum(serialize = "passwords.min_chars")]
    PasswordMinChars,
    /// How many previous passwords are remembered.
    #[n(42)]
    #[strum(serialize = "passwords.history")]
    PasswordHistory,
    /// The maximum age of a password, in days.
    #[n(43)]
    #[strum(serialize = "passwords.max_age_days")]
    PasswordMaxAge,
    /// Names of groups.
    #[n(45)]
    Groups,
    /// Groups that a client requires.
    #[n(46)]
    RequiredGroups,
    /// The groups whose new members a directory invites.
    #[n(600)]
    InvitedGroups,
    /// Networks that a client blocks.
    #[n(47)]
    BlockedNetworks,
    /// Networks that a client trusts, and the factor that each waives.
    #[n(48)]
    TrustedNetworks,
    /// Until when users without a token are let through.
    #[n(49)]
    #[strum(serialize = "passthru_until_ms")]
    PassthruUntil,
    /// The client that a rule or an API token refers to.
    #[n(50)]
    Client,
    /// The pattern for user names.
    #[n(51)]
    #[strum(serialize = "user")]
    UserPattern,
    /// The RADIUS attributes that a rule tests.
    #[n(52)]
    #[strum(serialize = "attributes")]
    RadiusAttributes,
    /// How users enrol a first token during a login.
    #[n(53)]
    Enrolment,
    /// A user's PIN.
    #[n(54)]
    Pin,
    /// How fields that contain password and code are split.
    #[n(55)]
    Cut,
    /// How long a change waits for its confirmation, or that it can be pending at all.
    #[n(58)]
    #[strum(serialize = "confirm_within_ms")]
    ConfirmWithin,
    /// The language of a text or a user.
    #[n(59)]
    Language,
    /// The subject of an email.
    #[n(60)]
    Subject,
    /// A text of messages.
    #[n(61)]
    Text,
    /// The start of a token's validity.
    #[n(92)]
    #[strum(serialize = "valid_from_ms")]
    ValidFrom,
    /// A client's note.
    #[n(93)]
    Note,
    /// The organisation that authenticator apps show.
    #[n(100)]
    Issuer,
    /// The public addresses of the console.
    #[n(101)]
    Urls,
    /// What a geographic profile allows.
    #[n(102)]
    Allow,
    /// What it denies.
    #[n(103)]
    Deny,
    /// The scopes of a user, an API token or an OAuth agent.
    #[n(610)]
    Scopes,
}
