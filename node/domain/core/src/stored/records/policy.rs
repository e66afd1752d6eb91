use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::{
        records::{LocalDomains, PasswordRules, Reminders, RoleRule},
        state::State,
        violation::Violations,
    },
    values::{ids::Revision, outcome::Field},
};

/// What applies to every login of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Policy {
    /// The number of wrong codes that locks the second factor.
    #[n(0)]
    pub max_code_failures: u32,
    /// How long a lock lasts, in ms; it then ends by itself.
    #[n(1)]
    pub lock_ms: u64,
    /// Timesteps before and after the current one whose codes are accepted.
    #[n(2)]
    pub totp_window: u8,
    /// How long a challenge can be answered, in ms.
    #[n(3)]
    pub challenge_ms: u64,
    /// Counters ahead of the next one whose codes are accepted (RFC 4226, section 7.4).
    #[n(4)]
    pub hotp_look_ahead: u8,
    /// Set by every change.
    #[n(5)]
    pub revision: Revision,
    /// How long a sent code is valid, in ms.
    #[n(6)]
    pub sent_code_ms: u64,
    /// The maximum number of messages to one user in one day (UTC).
    #[n(7)]
    pub sends_per_user: u32,
    /// The maximum number of messages to telephones in one region in one day (UTC). A region is identified by the first
    /// digits of the number.
    #[n(8)]
    pub sends_per_prefix: u32,
    /// The rules for the users of each role, in the order of the variants of [`crate::Role`].
    #[n(9)]
    pub roles: [RoleRule; 5],
    /// The rules for local passwords.
    #[n(10)]
    pub passwords: PasswordRules,
    /// Whether codes require a PIN in front of them.
    #[n(11)]
    pub pins: Pins,
    /// The name of the organisation that authenticator apps show; none for that of the appearance.
    #[n(12)]
    pub issuer: Option<Box<str>>,
    /// Names of the domain of local users.
    #[n(13)]
    pub local_domains: LocalDomains,
    /// Whether a password alone may enrol a first factor. `false` requires an invitation everywhere. Otherwise each
    /// application decides; none means that no one has made the choice, and administrators are warned.
    #[n(14)]
    pub password_enrolment: Option<bool>,
    /// Whether a user who needs an invitation gets one by email, after entering the password on a sign-in page.
    #[cbor(n(26), skip_if = "crate::values::codec::is_false")]
    pub invites_at_sign_in: bool,
    /// How long a phone number or email address that has changed in a directory is not used, in ms; none for no wait.
    #[n(15)]
    pub address_wait_ms: Option<u64>,
    /// The country code for phone numbers that are entered without one, such as 49; none to reject such numbers.
    #[n(16)]
    pub default_country: Option<u16>,
    /// Whether a local password that is set also stores its sealed NT hash, which MS-CHAPv2 needs.
    #[cbor(n(17), skip_if = "crate::values::codec::is_false")]
    pub keeps_nt_hashes: bool,
    /// When users are reminded of an invitation; none for the default.
    #[n(18)]
    pub reminders: Option<Reminders>,
    /// How long a code that is sent in advance is valid, in ms; none to send codes only on request.
    #[n(19)]
    pub advance_code_ms: Option<u64>,
    /// Whether users get no email about a password reset or a changed factor.
    #[cbor(n(20), skip_if = "crate::values::codec::is_false")]
    pub mutes_notices: bool,
    /// Whether administrators get no email about important alerts.
    #[cbor(n(21), skip_if = "crate::values::codec::is_false")]
    pub mutes_alerts: bool,
    /// Whether only super admins may change other admins, and give the admin role. None means that no one has made the
    /// choice: admins may, and administrators are warned.
    #[n(22)]
    pub protects_admins: Option<bool>,
    /// How long a user can go without a login before the account is disabled, in ms; none for no limit.
    #[n(27)]
    pub idle_limit_ms: Option<u64>,
    /// Since when last uses are known, in ms since 1970: the time when the limit was turned on, or of a restore.
    #[n(28)]
    pub idle_since_ms: Option<u64>,
    /// When the idle limit was last lowered or turned off, in ms since 1970.
    #[n(29)]
    pub idle_lowered_ms: Option<u64>,
}

impl Policy {
    /// What authenticator apps show unless the policy or the appearance names an organisation.
    pub const ISSUER: &str = "Quorate";

    /// Every rule that its values break. The rules for roles have their own check.
    pub fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        let range = limits::SENT_CODE_MS;
        found.within(Field::SentCode, self.sent_code_ms, range, msg::use_range_15_minutes);
        let range = 1..=limits::SENDS_PER_USER_MAX;
        found.within(Field::SendsPerUser, self.sends_per_user, range, msg::use_range);
        let range = 1..=limits::SENDS_PER_PREFIX_MAX;
        found.within(Field::SendsPerPrefix, self.sends_per_prefix, range, msg::use_range);
        self.passwords.check(&mut found);
        if let Some(issuer) = &self.issuer {
            found.text(Field::Issuer, issuer);
            if !crate::otp::fits_label(issuer) {
                let hint = msg::use_issuer(limits::ISSUER_BYTES);
                found.add(Field::Issuer, msg::is_too_long_or_has_colon(), hint);
            }
        }
        if let Some(wait_ms) = self.address_wait_ms {
            let place = Field::Settings.named("address_wait_ms");
            found.within(place, wait_ms, limits::ADDRESS_WAIT_MS, msg::use_range);
        }
        if let Some(lifetime_ms) = self.advance_code_ms {
            let place = Field::Settings.named("advance_code_ms");
            found.within(place, lifetime_ms, limits::ADVANCE_CODE_MS, msg::use_range);
        }
        if let Some(limit_ms) = self.idle_limit_ms {
            let place = Field::Settings.named("idle_limit_ms");
            found.within(place, limit_ms, limits::IDLE_LIMIT_MS, msg::use_range);
        }
        if let Some(code) = self.default_country {
            let place = Field::Settings.named("default_country");
            found.within(place, code, limits::COUNTRY_CODES, msg::use_range);
        }
        if let Some(Reminders { count, interval_days }) = self.reminders {
            found.within(
                Field::Settings.named("reminders"),
                count,
                limits::REMINDERS,
                msg::use_range,
            );
            let place = Field::Settings.named("reminder_days");
            found.within(place, interval_days, limits::REMINDER_DAYS, msg::use_range);
        }
        self.check_judging(&mut found);
        self.local_domains.check(state, &mut found);
        found
    }

    /// The values that an application can replace by its own.
    pub(crate) fn check_judging(&self, found: &mut Violations) {
        let range = 1..=limits::CODE_FAILURES_MAX;
        found.within(Field::MaxCodeFailures, self.max_code_failures, range, msg::use_range);
        let range = 1..=limits::LOCK_MS_MAX;
        found.within(Field::Lock, self.lock_ms, range, msg::use_range_one_day);
        let range = 0..=limits::TOTP_WINDOW_MAX;
        found.within(Field::TotpWindow, self.totp_window, range, msg::use_range);
        let (least, most) = (1_000, limits::CHALLENGE_MS_MAX);
        let hint = msg::use_range_ten_minutes(least, most);
        if !(1..=most).contains(&self.challenge_ms) {
            found.add(Field::Challenge, msg::is_out_of_range(), hint);
        } else if self.challenge_ms < least {
            found.advise(Field::Challenge, msg::is_out_of_range(), hint);
        }
        let range = 0..=limits::HOTP_LOOK_AHEAD_MAX;
        found.within(Field::HotpLookAhead, self.hotp_look_ahead, range, msg::use_range);
    }
}

/// Whether codes require a PIN in front of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Pins {
    /// Never, even for users who have a PIN.
    #[n(0)]
    Off,
    /// For users who have a PIN.
    #[default]
    #[n(1)]
    IfSet,
    /// For every user: without a PIN, no code is accepted.
    #[n(2)]
    Required,
}

impl Default for Policy {
    fn default() -> Self {
        Policy {
            max_code_failures: 5,
            lock_ms: 900_000,
            totp_window: 1,
            challenge_ms: 120_000,
            hotp_look_ahead: 10,
            revision: Revision(0),
            sent_code_ms: 300_000,
            sends_per_user: 20,
            sends_per_prefix: 10_000,
            roles: RoleRule::DEFAULTS,
            passwords: PasswordRules::default(),
            pins: Pins::default(),
            issuer: None,
            local_domains: LocalDomains::default(),
            password_enrolment: None,
            invites_at_sign_in: false,
            address_wait_ms: None,
            default_country: None,
            keeps_nt_hashes: false,
            advance_code_ms: None,
            mutes_notices: false,
            mutes_alerts: false,
            reminders: None,
            protects_admins: None,
            idle_limit_ms: None,
            idle_since_ms: None,
            idle_lowered_ms: None,
        }
    }
}
