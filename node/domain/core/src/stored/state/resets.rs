//! Reset profiles, the resets under way, and what their users have to prove.

use std::{net::IpAddr, sync::Arc};

use crate::{
    limits, method,
    stored::{
        configured::{Application, ClientId, PortalId, ResetProfile},
        records::{
            Channel, CodeKind, CodeKinds, Evaluation, Reset, ResetAddress, ResetClaim, ResetStage, Role, Standing,
            TokenKind, User, site_of,
        },
        state::{SendCount, State},
    },
    values::{
        digest::digest_16,
        ids::{ResetId, TokenId},
        level::{Level, LevelRule},
        outcome::Verdict,
    },
};

impl State {
    /// The reset profiles that a portal offers.
    pub fn reset_profiles_at(&self, portal: PortalId) -> impl Iterator<Item = &Arc<ResetProfile>> {
        self.reset_profiles()
            .filter(move |it| it.enabled && (it.portals.is_empty() || it.portals.contains(&portal)))
    }

    /// A reset with its profile, unless that has changed since. Its time or its tries may be used up.
    pub fn reset(&self, id: ResetId) -> Option<(&Reset, &Arc<ResetProfile>)> {
        let reset = self.memory.resets.find(&id)?;
        let (profile, revision) = reset.profile;
        Some((reset, self.reset_profile(profile).filter(|it| it.revision == revision)?))
    }

    /// The user of a reset, unless a new password, a disable or a lock has come in between.
    pub fn user_of_reset(&self, reset: &Reset) -> Option<&Arc<User>> {
        let (user, profile) = (self.user(reset.claim?.user)?, self.reset_profile(reset.profile.0)?);
        (reset.claim == Some(ResetClaim::of(user)) && self.may_reset(profile, user)).then_some(user)
    }

    /// Whether a profile is for this user. A password that an administrator has removed does not come back this way.
    pub fn may_reset(&self, profile: &ResetProfile, user: &User) -> bool {
        let has_password = match &user.origin {
            None => user.password.is_some(),
            Some(origin) => origin.active && self.directory(origin.directory).is_some_and(|it| it.enabled),
        };
        self.may_log_in(user, self.stamp.ms) && has_password && profile.includes(user)
    }

    /// Whether the channel alone is enough. A lost or disabled token counts as a factor, or losing it would be a way
    /// around it. Nor is it enough beside an invitation, which may lie in the same mailbox and leads to a factor.
    pub fn resets_without_factor(&self, profile: &ResetProfile, user: &User) -> bool {
        let has_none = self.tokens_of(user.id).all(|token| match token.kind {
            TokenKind::Registration => token.expired_at(self.stamp.ms),
            _ => token.standing == Standing::Unverified,
        });
        // Only a login can be approved.
        let is_unwatched = self.reset_application().is_some_and(|it| it.approval.is_none());
        has_none
            && !user.had_factor
            && is_unwatched
            && !profile.require_factor
            && user.role == Role::User
            && !user.needs_mfa(&self.policy)
    }

    /// A copy of the user that records what a reset with this profile has proven.
    pub fn after_reset(&self, profile: &ResetProfile, user: &User, by_factor: bool) -> User {
        let is_recorded = !by_factor && self.level >= Level::FOURTH;
        let mut user = user.clone();
        user.password_reset_by = is_recorded.then_some(profile.channel);
        user
    }

    /// The kinds of the user's tokens that can follow the PIN.
    pub fn reset_factors(&self, profile: &ResetProfile, user: &User, now_ms: u64) -> CodeKinds {
        let application = self.reset_application();
        let is_taken = |kind| application.is_some_and(|it| it.factors.iter().any(|factor| factor.takes(kind)));
        let ready = method::ready(self.tokens_of(user.id), now_ms);
        let kinds = ready.iter().map(|token| token.kind.code_kind());
        let can_follow = |kind: &CodeKind| is_taken(*kind) && is_apart(*kind, profile.channel, user);
        kinds.filter(can_follow).collect()
    }

    /// Where the codes of a reset are sent: to a token in use, or else to the address that the directory lists.
    pub fn reset_address<'a>(&'a self, user: &'a User, channel: Channel, now_ms: u64) -> Option<ResetAddress<'a>> {
        let tokens = || self.tokens_of(user.id).filter(|it| it.kind.channel() == Some(channel));
        match tokens().find(|token| token.active_at(now_ms)) {
            Some(token) => Some(ResetAddress::Token(token)),
            // A number that was reported lost is probably still in the directory.
            None if tokens().any(|token| token.standing != Standing::Unverified) => None,
            None => user.listed_address(channel, now_ms).map(ResetAddress::Listed),
        }
    }

    fn reset_application(&self) -> Option<&Arc<Application>> {
        self.application(self.client(ClientId::RESET)?.application)
    }

    /// How many resets were begun from this address today, or refused with a record.
    pub fn resets_from(&self, source: IpAddr, now_ms: u64) -> u32 {
        self.memory.sends(SendCount::of_resets_from(source, now_ms))
    }

    /// Whether another failed CAPTCHA from this address gets a record today.
    pub fn records_failed_captcha(&self, source: IpAddr, now_ms: u64) -> bool {
        let [own, all] = SendCount::of_failed_captchas(source, now_ms).map(|count| self.memory.sends(count));
        own < limits::RESET_REFUSALS_RECORDED && all < limits::FAILED_CAPTCHAS_RECORDED
    }

    pub(crate) fn put_reset(&mut self, id: ResetId, value: Reset) {
        let expires_ms = value.until_ms.saturating_add(limits::RESET_MEMORY_MS);
        self.memory.resets.insert(id, value, expires_ms);
    }

    /// The reset that a login names in its NAS-Identifier, if it waits for a factor of this user.
    pub(crate) fn reset_awaiting(
        &self,
        named: &[u8],
        user: &User,
        now_ms: u64,
    ) -> Option<(ResetId, &Reset, &Arc<ResetProfile>)> {
        let id = str::from_utf8(named).ok()?.parse().ok()?;
        let (reset, profile) = self.reset(id)?;
        let waits = reset.stage == ResetStage::Factor && reset.is_open_at(now_ms);
        (waits && self.user_of_reset(reset)?.id == user.id).then_some((id, reset, profile))
    }

    /// A verdict of [`ClientId::RESET`] advances its reset, or costs it a try.
    pub(crate) fn note_reset_login(&mut self, judged: &Evaluation, tokens: &[TokenId], verdict: Verdict) {
        let (user, now_ms) = (judged.user.and_then(|(id, _)| self.user(id)), self.stamp.ms);
        let named = judged.facts.nas_identifier.as_deref().unwrap_or_default();
        if let Some((id, reset, _)) = user.and_then(|user| self.reset_awaiting(named, user, now_ms)) {
            let proven = ResetStage::Proven { by_factor: true };
            let reset = match verdict {
                Verdict::Accept => Reset {
                    factor: tokens
                        .first()
                        .copied()
                        .filter(|_| self.level().has(LevelRule::CredentialOrigins)),
                    ..reset.entering(proven, now_ms, limits::RESET_PASSWORD_S)
                },
                Verdict::Reject(_) => reset.tried(),
            };
            self.put_reset(id, reset);
        }
    }
}

/// Whether reading the PIN gives no access to such a code as well. Staff need one that is not sent at all, because
/// lesser administrators manage the gateways. A new kind is left out until it is added here.
fn is_apart(kind: CodeKind, pin_by: Channel, user: &User) -> bool {
    use CodeKind::*;
    match kind {
        Totp | Hotp | Yubikey | Recovery | Static | Temporary | Push | Passkey => true,
        Sms | Voice => pin_by == Channel::Email && user.role == Role::User,
        Email => pin_by != Channel::Email && user.role == Role::User,
        _ => false,
    }
}

impl SendCount {
    /// Resets are counted apart from other messages, so that strangers cannot use up those of logins.
    pub(crate) fn for_resets(self) -> Self {
        SendCount(digest_16(b"resets", &[&self.0]))
    }

    /// Those of this address, and those of all. They use up no resets: users may share an address with a robot.
    pub(crate) fn of_failed_captchas(source: IpAddr, now_ms: u64) -> [Self; 2] {
        let day = (now_ms / limits::DAY_MS).to_be_bytes();
        [site_of(source).to_string(), String::new()]
            .map(|site| SendCount(digest_16(b"failed captchas", &[&day, site.as_bytes()])))
    }

    pub(crate) fn of_resets_from(source: IpAddr, now_ms: u64) -> Self {
        let (site, day) = (site_of(source).to_string(), now_ms / limits::DAY_MS);
        SendCount(digest_16(b"resets from", &[&day.to_be_bytes(), site.as_bytes()]))
    }
}
