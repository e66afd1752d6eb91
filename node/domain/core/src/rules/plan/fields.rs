//! What other code can read of a plan.

use std::sync::Arc;

use crate::{
    machine::MachineId,
    plan::{Inherited, Mismatch, Plan, Refused, RequiredCode, Shortfall, Waiver, step_up::StepUp},
    risk::RiskAction,
    stored::{
        configured::{Application, Factor, OwnRules, Rule, RuleId, UpstreamId},
        records::{ClientKind, Deadline, PasskeyPolicy},
    },
    values::ids::DeviceId,
};

impl Plan {
    /// The kind of the client.
    pub fn kind(&self) -> ClientKind {
        self.kind
    }

    /// The rule that matched; none if the client's own application applies.
    pub fn rule(&self) -> Option<&Arc<Rule>> {
        self.rule.as_ref()
    }

    /// The rules that were checked before it and do not apply, in order.
    pub fn passed(&self) -> &[(RuleId, Mismatch)] {
        &self.passed
    }

    /// The application that the rules have chosen.
    pub fn application(&self) -> &Arc<Application> {
        &self.application
    }

    /// The application whose reply rules apply. A rule that only adds demands grants nothing.
    pub fn granting_application(&self) -> &Arc<Application> {
        self.base.as_ref().unwrap_or(&self.application)
    }

    /// The application's values that replace the policy's in this login.
    pub(crate) fn own(&self) -> OwnRules {
        self.own
    }

    /// The factors that must be proven here, in the order in which they are judged: the password first, whenever it is
    /// entered.
    pub fn factors(&self) -> &[Factor] {
        self.demands.asked()
    }

    /// The factors that are waived, and why.
    pub fn waived(&self) -> &[(Factor, Waiver)] {
        self.demands.waived()
    }

    /// How many codes are entered before the password, to be judged after it. This is the same for every user who logs
    /// in from there, because it is visible.
    pub fn typed_before(&self) -> usize {
        self.typed_before
    }

    /// When the user's grace period ends, or has ended; none if the user has a token, or no grace period here.
    pub fn deadline(&self) -> Option<Deadline> {
        self.deadline
    }

    /// Whether the user enrols a first token in this login. Its code then takes the place of the one that the
    /// application asks for.
    pub fn enrols(&self) -> bool {
        self.enrols
    }

    /// Whether a passkey alone is a way in.
    pub fn takes_passkey(&self) -> bool {
        self.takes_passkey
    }

    /// Which passkeys count; none if all do. Nothing else in a plan depends on it, so a user whose passkey is not
    /// accepted is never treated like a user without one.
    pub fn passkeys(&self) -> Option<&PasskeyPolicy> {
        self.passkeys.as_ref()
    }

    /// Whether email addresses are sent links, in place of codes.
    pub fn mails_links(&self) -> bool {
        self.mails_links
    }

    /// Whether a trusted browser can replace the codes, and whether the browser can be trusted after this login.
    pub fn accepts_trust(&self) -> bool {
        self.accepts_trust
    }

    /// Whether a token proves no more than the login that enrolled it.
    pub fn applies_ceilings(&self) -> bool {
        self.applies_ceilings
    }

    /// Whether anyone can enter codes here without the password. Wrong ones are then counted separately.
    pub fn is_open_to_guesses(&self) -> bool {
        self.is_open_to_guesses
    }

    /// The machine that the login comes from, if it has limits of its own.
    pub(crate) fn machine(&self) -> Option<MachineId> {
        self.machine
    }

    /// The trusted device that replaces codes.
    pub fn device(&self) -> Option<DeviceId> {
        if !self.waives(Waiver::Device) {
            return None;
        }
        self.trusted_browser
    }

    /// The single sign-on session that covers some or all of the factors.
    pub fn sso(&self) -> Option<&Inherited> {
        self.sso.as_ref()
    }

    /// Whether the user can be asked for more input during the login.
    pub fn has_prompts(&self) -> bool {
        self.has_prompts
    }

    /// The upstream that checks the password.
    pub fn upstream(&self) -> Option<UpstreamId> {
        self.upstream
    }

    /// Whether a certificate is the first factor.
    pub fn has_certificate(&self) -> bool {
        self.has_certificate
    }

    /// Whether a resumed TLS session covers all factors.
    pub fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// What the risk policy has done; none if the login was not rated.
    pub fn risk(&self) -> Option<RiskAction> {
        self.risk
    }

    /// Set if the risk policy has stepped the login up.
    pub(crate) fn step_up(&self) -> Option<&StepUp> {
        self.step_up.as_ref()
    }

    /// Set if the login is stepped up for its client's request, or because its user requires MFA.
    pub fn required_code(&self) -> Option<RequiredCode> {
        self.required_code
    }

    /// Why it is not stepped up for its client's request, at an application that adds factors on request.
    pub fn shortfall(&self) -> Option<Shortfall> {
        self.shortfall
    }

    /// Why this login is refused, whatever is proven.
    pub fn refused(&self) -> Option<Refused> {
        self.refused
    }
}
