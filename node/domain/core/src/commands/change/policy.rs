//! The change to the policy.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms, expect},
    stored::{
        event::AdminEvent,
        permissions::Permission,
        records::{LocalDomains, PasswordRules, Pins, Policy, Reminders},
        state::State,
    },
    values::{
        ids::Revision,
        level::{Level, LevelRule},
        outcome::Refusal,
    },
};

/// Changes the policy; see [`crate::Policy`].
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetPolicy {
    /// The expected revision; none accepts any.
    #[n(0)]
    pub expected: Option<Revision>,
    /// The number of wrong codes that locks the second factor.
    #[n(1)]
    pub max_code_failures: u32,
    /// How long a lock lasts, in ms.
    #[n(2)]
    pub lock_ms: u64,
    /// Timesteps before and after the current one whose codes are accepted.
    #[n(3)]
    pub totp_window: u8,
    /// How long a challenge can be answered, in ms.
    #[n(4)]
    pub challenge_ms: u64,
    /// Counters ahead of the next one whose codes are accepted.
    #[n(5)]
    pub hotp_look_ahead: u8,
    /// How long a sent code is valid, in ms.
    #[n(6)]
    pub sent_code_ms: u64,
    /// The maximum number of messages to one user in one day.
    #[n(7)]
    pub sends_per_user: u32,
    /// The maximum number of messages to telephones in one region in one day.
    #[n(8)]
    pub sends_per_prefix: u32,
    /// See [`Policy::pins`].
    #[n(10)]
    pub pins: Pins,
    /// The rules for local passwords.
    #[n(9)]
    pub passwords: PasswordRules,
    /// The name of the organisation that authenticator apps show; none for the usual one.
    #[n(11)]
    pub issuer: Option<Box<str>>,
    /// See [`Policy::local_domains`].
    #[n(12)]
    pub local_domains: LocalDomains,
    /// See [`Policy::password_enrolment`].
    #[n(13)]
    pub password_enrolment: Option<bool>,
    /// See [`Policy::invites_at_sign_in`].
    #[cbor(n(25), skip_if = "crate::values::codec::is_false")]
    pub invites_at_sign_in: bool,
    /// See [`Policy::address_wait_ms`].
    #[n(14)]
    pub address_wait_ms: Option<u64>,
    /// See [`Policy::default_country`].
    #[n(15)]
    pub default_country: Option<u16>,
    /// See [`Policy::keeps_nt_hashes`].
    #[cbor(n(16), skip_if = "crate::values::codec::is_false")]
    pub keeps_nt_hashes: bool,
    /// See [`Policy::reminders`].
    #[n(17)]
    pub reminders: Option<Reminders>,
    /// See [`Policy::advance_code_ms`].
    #[n(18)]
    pub advance_code_ms: Option<u64>,
    /// See [`Policy::mutes_notices`].
    #[cbor(n(19), skip_if = "crate::values::codec::is_false")]
    pub mutes_notices: bool,
    /// See [`Policy::mutes_alerts`].
    #[cbor(n(20), skip_if = "crate::values::codec::is_false")]
    pub mutes_alerts: bool,
    /// See [`Policy::protects_admins`].
    #[n(21)]
    pub protects_admins: Option<bool>,
    /// See [`Policy::idle_limit_ms`].
    #[n(26)]
    pub idle_limit_ms: Option<u64>,
}

impl SetPolicy {
    /// Replaces the policy by the values of this one. The rules for roles have a change of their own.
    pub fn to(policy: &Policy, expected: Option<Revision>) -> Self {
        SetPolicy {
            expected,
            max_code_failures: policy.max_code_failures,
            lock_ms: policy.lock_ms,
            totp_window: policy.totp_window,
            challenge_ms: policy.challenge_ms,
            hotp_look_ahead: policy.hotp_look_ahead,
            sent_code_ms: policy.sent_code_ms,
            sends_per_user: policy.sends_per_user,
            sends_per_prefix: policy.sends_per_prefix,
            pins: policy.pins,
            passwords: policy.passwords,
            issuer: policy.issuer.clone(),
            local_domains: policy.local_domains.clone(),
            password_enrolment: policy.password_enrolment,
            invites_at_sign_in: policy.invites_at_sign_in,
            address_wait_ms: policy.address_wait_ms,
            default_country: policy.default_country,
            keeps_nt_hashes: policy.keeps_nt_hashes,
            advance_code_ms: policy.advance_code_ms,
            mutes_notices: policy.mutes_notices,
            mutes_alerts: policy.mutes_alerts,
            reminders: policy.reminders,
            protects_admins: policy.protects_admins,
            idle_limit_ms: policy.idle_limit_ms,
        }
    }
}

impl Decide for SetPolicy {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetPolicy, Permission::ManagePolicy)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        expect(state.policy().revision, self.expected)?;
        let idle_since_ms = state.policy().idle_since_ms.unwrap_or(state.stamp().ms);
        let is_lowered = self.idle_limit_ms < state.policy().idle_limit_ms;
        let policy = Policy {
            max_code_failures: self.max_code_failures,
            lock_ms: self.lock_ms,
            totp_window: self.totp_window,
            challenge_ms: self.challenge_ms,
            hotp_look_ahead: self.hotp_look_ahead,
            revision,
            sent_code_ms: self.sent_code_ms,
            sends_per_user: self.sends_per_user,
            sends_per_prefix: self.sends_per_prefix,
            roles: state.policy().roles,
            passwords: self.passwords,
            pins: self.pins,
            issuer: self.issuer.clone(),
            local_domains: self.local_domains.clone(),
            password_enrolment: self.password_enrolment,
            invites_at_sign_in: self.invites_at_sign_in,
            address_wait_ms: self.address_wait_ms,
            default_country: self.default_country,
            keeps_nt_hashes: self.keeps_nt_hashes,
            advance_code_ms: self.advance_code_ms,
            mutes_notices: self.mutes_notices,
            mutes_alerts: self.mutes_alerts,
            reminders: self.reminders,
            protects_admins: self.protects_admins,
            idle_limit_ms: self.idle_limit_ms,
            idle_since_ms: self.idle_limit_ms.and(Some(idle_since_ms)),
            idle_lowered_ms: is_lowered
                .then_some(state.stamp().ms)
                .or(state.policy().idle_lowered_ms),
        };
        policy.check(state).refuse()?;
        Ok(Effect::admin(Object::Policy, "policy", AdminEvent::PolicySet(policy)))
    }

    fn required_level(&self) -> Level {
        match self.issuer.is_none() && self.local_domains.is_empty() {
            _ if self.idle_limit_ms.is_some() => LevelRule::AccountEnds.level(),
            _ if self.invites_at_sign_in => LevelRule::InvitationAtSignIn.level(),
            _ if self.protects_admins.is_some() => Level::FOURTH,
            _ if self.password_enrolment.is_some() || self.address_wait_ms.is_some() => Level::THIRD,
            _ if self.default_country.is_some() || self.keeps_nt_hashes => Level::THIRD,
            _ if self.reminders.is_some() => Level::THIRD,
            _ if self.passwords.passphrase_chars.is_some() => Level::THIRD,
            _ if self.advance_code_ms.is_some() || self.mutes_notices || self.mutes_alerts => Level::THIRD,
            true => Level::FIRST,
            false => Level::SECOND,
        }
    }
}
