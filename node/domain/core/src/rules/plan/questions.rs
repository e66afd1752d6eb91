//! What follows from a plan, for the login conversation, the gate and the audit log.

use crate::{
    plan::{Plan, PlanSummary, Waiver},
    stored::{
        configured::{Client, Factor},
        records::{CodeKind, Method, Policy, SsoUse, User},
    },
    values::outcome::Reason,
};

impl Plan {
    /// Checks what applies even where no factor is proven: the application is enabled, and no refusal is final.
    /// `further` is the caller's own check, whose reason takes precedence over that of a refusal.
    pub(crate) fn check_without_factors(&self, further: Result<(), Reason>) -> Result<(), Reason> {
        if !self.application.enabled {
            return Err(Reason::ApplicationDisabled);
        }
        further?;
        let barring = self.refused.filter(|why| why.is_final());
        barring.map_or(Ok(()), |why| Err(why.reason()))
    }

    /// Whether the login must prove a password.
    pub fn asks_for_password(&self) -> bool {
        self.factors().contains(&Factor::Password)
    }

    /// Whether a password comes before any code: in this login, or earlier in its single sign-on session.
    pub(crate) fn follows_password(&self) -> bool {
        self.asks_for_password() || self.inherits_password()
    }

    /// Whether the first factor is a password that the client has checked, or a certificate.
    pub(crate) fn follows_outside_factor(&self) -> bool {
        self.is_password_checked || self.has_certificate
    }

    /// Whether the password that a machine or a second-factor-only client has checked is all that the login needs.
    pub fn is_proven_by_client(&self) -> bool {
        self.may_ask_nothing && self.factors().is_empty() && !self.enrols
    }

    /// Whether the login must prove a code.
    pub fn asks_for_code(&self) -> bool {
        self.code_count() > 0
    }

    /// Whether a code of this kind proves one of the factors.
    pub fn takes(&self, kind: CodeKind) -> bool {
        self.factors().iter().any(|factor| factor.takes(kind))
    }

    /// Whether a phone may be asked about a login. That is allowed only after a password, checked here or by the
    /// client, and not where codes require a PIN, because there is no place to enter one.
    /// In a password reset, the PIN that was sent stands for the password, and with EAP-TLS the certificate does.
    pub fn may_ask_phone(&self, client: &Client, user: &User, policy: &Policy) -> bool {
        (self.follows_password()
            || self.has_certificate
            || client.modes.passcode_only
            || self.kind.follows_first_factor())
            && user.pin_by(policy).is_none()
    }

    /// Whether a passkey may answer the challenge for the code. It need not verify its user then, so this is allowed
    /// only after a password, another code, or the PIN of a reset.
    pub fn may_ask_passkey(&self) -> bool {
        let is_step = self.takes(CodeKind::Passkey);
        let inherits_code = || {
            self.waived()
                .iter()
                .any(|it| matches!(it, (Factor::Code(_), Waiver::SingleSignOn)))
        };
        let follows_code =
            is_step && (self.code_count() > 1 || self.application.has_several_codes() || inherits_code());
        let is_stepped_up = self.step_up.is_some() || self.required_code.is_some();
        let is_taken = self.takes_passkey || follows_code || (is_step && is_stepped_up);
        let is_later = self.follows_password() || self.kind.follows_first_factor() || follows_code;
        is_taken && is_later && self.kind.has_browser()
    }

    /// Whether the login fails while its user's directory is disabled: it needs the password, or something replaces it.
    pub(crate) fn needs_directory(&self, method: Method) -> bool {
        self.asks_for_password() || self.is_proven_by_tls() || method == Method::Passkey
    }

    /// Whether wrong codes have locked this login.
    pub fn is_locked(&self, user: &User, now_ms: u64) -> bool {
        let is_locked_here = self
            .machine
            .is_some_and(|it| user.lock_at_machine(it, now_ms).is_some());
        is_locked_here
            || user.locked_at(now_ms)
            || (self.is_open_to_guesses && user.guess_lock_at(self.kind, now_ms).is_some())
    }

    /// How many codes the login must prove.
    pub fn code_count(&self) -> usize {
        let is_code = |factor: &&Factor| factor.code_kinds().is_some();
        self.factors().iter().filter(is_code).count()
    }

    /// For the audit. A password that the client checks is left out: that is how the client always works. So is
    /// one that single sign-on covers, because the method of the login says that.
    pub(crate) fn grounds(&self) -> PlanSummary {
        let is_implied = |it: &_| matches!(it, (Factor::Password, Waiver::CheckedByClient | Waiver::SingleSignOn));
        PlanSummary {
            rule: self.rule.as_ref().map(|rule| rule.id),
            waiver: self
                .waived()
                .iter()
                .copied()
                .find(|it| !is_implied(it))
                .map(|(_, waiver)| waiver),
            device: self.device(),
            risk: self.risk,
            asked_password: self.risk.map(|_| self.asks_for_password()),
            sso: self.sso.as_ref().map(|sso| SsoUse {
                session: sso.session,
                asked_password: self.asks_for_password(),
            }),
            ..PlanSummary::default()
        }
    }

    /// Whether any factor is waived for this reason.
    pub fn waives(&self, waiver: Waiver) -> bool {
        self.waived().iter().any(|(_, why)| *why == waiver)
    }
}
