//! Applications: the factors that a login must prove.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Held, Values, duration, flag, labels, list, number, text, time},
    limits,
    stored::{
        configured::{
            ApplicationRisk, Behavior, ClientId, ConfiguredKind, Places, Record, Reference, ReplyKind, Settings,
        },
        permissions::Permission,
        records::{Approval, CodeKind, CodeKinds, Deadline, Group, PasskeyPolicy, Policy, Rollout, Strength, Wave},
        state::State,
        violation::{Place, Violations},
    },
    values::{
        ids::identifier,
        level::{Level, LevelRule},
        outcome::Field,
    },
};

identifier!(
    /// An application: the ordered factors that a client's users must prove.
    ApplicationId,
    "a-"
);

impl ApplicationId {
    /// The initial application of [`ClientId::CONSOLE`].
    pub const CONSOLE: ApplicationId = ApplicationId(ClientId::CONSOLE.0);
    /// The initial application of [`ClientId::RESET`].
    pub const RESET: ApplicationId = ApplicationId(ClientId::RESET.0);
}

/// A factor that a user has to prove. The password is judged before any code, so that no one without the password can
/// use up the guesses at a code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Factor {
    /// The user's password.
    #[n(0)]
    Password,
    /// A code of any of these kinds.
    #[n(1)]
    Code(#[n(0)] CodeKinds),
}

impl Factor {
    /// A code of any kind that users normally carry.
    pub const ANY_CODE: Factor = Factor::Code(CodeKinds::CARRIED);

    /// The kinds of code that prove it; none for a password.
    pub fn code_kinds(self) -> Option<CodeKinds> {
        match self {
            Factor::Password => None,
            Factor::Code(kinds) => Some(kinds),
        }
    }

    /// Whether an application may ask for these, in this order. A registration code is refused, because it only leads
    /// to a token and is not a factor of its own.
    pub fn may_be_asked(factors: &[Factor]) -> bool {
        let codes = match factors {
            [Factor::Password, codes @ ..] | [codes @ .., Factor::Password] => codes,
            codes => codes,
        };
        let may_be_code = |kinds: CodeKinds| !kinds.is_empty() && !kinds.contains(CodeKind::Registration);
        let is_code = |factor: &Factor| factor.code_kinds().is_some_and(may_be_code);
        (1..=limits::FACTORS_PER_APPLICATION).contains(&factors.len()) && codes.iter().all(is_code)
    }

    /// Checks the factors that one login is asked for, in this order.
    pub(super) fn check_chain(factors: &[Factor], place: &Place, found: &mut Violations) {
        let takes = |kind| factors.iter().any(|factor| factor.takes(kind));
        let mut add = |hint| found.add(place.clone(), msg::is_invalid_combination(), hint);
        if !Factor::may_be_asked(factors) {
            add(msg::use_valid_factors());
        }
        let has_several_codes = factors.iter().filter_map(|factor| factor.code_kinds()).count() > 1;
        let mut before_last = factors.iter().rev().skip(1);
        if has_several_codes && before_last.any(|factor| factor.takes(CodeKind::Passkey)) {
            add(msg::passkey_comes_last());
        }
        if takes(CodeKind::Qr) && factors.last() == Some(&Factor::Password) {
            add(msg::qr_code_comes_last());
        }
    }

    pub(super) fn audit_value(self) -> Option<Held> {
        match self {
            Factor::Password => labels(["password"]),
            Factor::Code(kinds) => labels(kinds.iter().map(|it| it.into_str())),
        }
    }

    /// Whether a token of this kind can prove it, through a client that shows QR codes or not.
    pub fn is_met(self, token: CodeKind, shows_pictures: bool) -> bool {
        self.takes(token) || (shows_pictures && self.code_kinds().is_some_and(|kinds| kinds.suit(token)))
    }

    /// Whether a code of this kind proves it.
    pub fn takes(self, kind: CodeKind) -> bool {
        self.code_kinds().is_some_and(|kinds| kinds.contains(kind))
    }
}

/// How users who have never had a token in use can enrol one during a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(index_only)]
pub enum Enrolment {
    /// They cannot: an administrator gives them one.
    #[default]
    #[n(0)]
    Off,
    /// A user who has proven the password is shown a key.
    #[n(1)]
    ByPassword,
    /// A user who has proven a registration code is shown a key; the password is required too where the application
    /// asks for it.
    #[n(2)]
    ByRegistrationCode,
}

impl Enrolment {
    /// Whether a first token, which has time-based codes, can prove what these factors ask for.
    pub fn fits(self, factors: &[Factor]) -> bool {
        let codes: Vec<&Factor> = factors.iter().filter(|factor| **factor != Factor::Password).collect();
        let takes_first_token = matches!(codes[..], [code] if code.takes(CodeKind::Totp));
        match self {
            Enrolment::Off => true,
            Enrolment::ByPassword => takes_first_token && factors.contains(&Factor::Password),
            Enrolment::ByRegistrationCode => takes_first_token,
        }
    }
}

/// Which factors the users of a client must prove. A disabled application rejects every login.
pub type Application = Record<ApplicationId, ApplicationSettings>;

/// What administrators choose about an application.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ApplicationSettings {
    /// Unique among applications.
    #[n(0)]
    pub name: Box<str>,
    /// One to [`crate::limits::FACTORS_PER_APPLICATION`]; a password, if there is one, is the first or the last.
    #[n(1)]
    pub factors: Box<[Factor]>,
    /// Until when users who have never had a token in use are let through with only the password, in ms since 1970;
    /// none for never.
    #[n(2)]
    pub passthru_until_ms: Option<u64>,
    /// How users who have never had a token in use can enrol one during a login.
    #[n(3)]
    pub enrolment: Enrolment,
    /// Values that replace the policy's for its logins.
    #[n(4)]
    pub own: OwnRules,
    /// Texts that its clients show to users.
    #[n(5)]
    pub replies: ReplyTexts,
    /// Who approves its logins, if anyone has to.
    #[n(6)]
    pub approval: Option<Approval>,
    /// Whether a trusted browser never replaces its codes.
    #[cbor(n(7), skip_if = "crate::values::codec::is_false")]
    pub refuses_trust: bool,
    /// Its risk policy, and the factors of a step-up.
    #[n(8)]
    pub risk: Option<ApplicationRisk>,
    /// Which passkeys count; none if all do.
    #[n(9)]
    pub passkeys: Option<PasskeyPolicy>,
    /// Whether portals reject recovery and temporary codes that the factors do not list.
    #[cbor(n(10), skip_if = "crate::values::codec::is_false")]
    pub refuses_spare_codes: bool,
    /// Other dates than `passthru_until_ms` for some users; none instead of the default.
    #[n(11)]
    pub rollout: Option<Box<Rollout>>,
    /// The kinds of code that it may add when a client requests MFA, or a user requires it; empty for none.
    #[cbor(n(12), skip_if = "crate::values::codec::is_default")]
    pub on_request: CodeKinds,
    /// Whether a token counts for `on_request` even if its user enrolled it in a weaker session.
    #[cbor(n(13), skip_if = "crate::values::codec::is_false")]
    pub accept_self_enrolled: bool,
}

impl Settings for ApplicationSettings {
    const WHAT: &'static str = "application";
    const PERMISSION: Permission = Permission::ManageApplications;
    const PLACES: Places = Places::new(3, 4, None);

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        let takes_link = self.factors.iter().any(|factor| factor.takes(CodeKind::Link));
        let approvers = self.approval.iter().flat_map(|approval| &approval.group);
        match self.takes_passkey() || self.takes_qr() || takes_link || self.approval.is_some() {
            _ if !self.on_request.is_empty() || self.accept_self_enrolled => LevelRule::StepUpOnRequest.level(),
            _ if self.rollout.is_some() => LevelRule::Rollouts.level(),
            _ if self.refuses_spare_codes => LevelRule::SpareCodes.level(),
            _ if self.takes_passkey_after_code() || self.passkeys.is_some() => Level::FOURTH,
            _ if self.refuses_trust || self.risk.is_some() => Level::THIRD,
            true => Level::SECOND.max(Group::required_level(approvers)),
            false => Level::FIRST,
        }
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<ApplicationId>(&self.name);
        Factor::check_chain(&self.factors, &Field::Factors.into(), &mut found);
        self.risk.iter().for_each(|risk| risk.check(self, state, &mut found));
        if self
            .on_request
            .iter()
            .any(|kind| Strength::of_kind(kind) == Strength::SingleFactor)
        {
            let hint = msg::list_second_factors();
            found.add(Field::Factors.named("on_request"), msg::is_invalid_combination(), hint);
        }
        // Users who are let through without a token still have to prove a password.
        let has_both = self.asks_for_password() && self.factors.len() > 1;
        if self.has_grace_period() && !has_both {
            let hint = msg::set_only_with_password_and_code();
            found.add(Field::PassthruUntil, msg::cannot_be_combined_with_factors(), hint);
        }
        let waves = || Field::PassthruUntil.named("waves");
        found.count(waves(), self.waves().len(), limits::ROLLOUT_WAVES);
        self.waves().iter().for_each(|wave| found.text(waves(), &wave.group));
        if !self.enrolment.fits(&self.factors) {
            let hint = msg::use_valid_enrolment();
            found.add(Field::Enrolment, msg::cannot_be_combined_with_factors(), hint);
        }
        self.approval.iter().for_each(|approval| approval.check(&mut found));
        // The token would exist before anyone has approved.
        if self.approval.is_some() && self.enrolment != Enrolment::Off {
            let hint = msg::enrol_at_portal_instead();
            found.add(Field::Enrolment, msg::cannot_be_combined_with_approval(), hint);
        }
        self.passkeys.iter().for_each(|policy| policy.check(&mut found));
        self.own.over(state.policy()).check_judging(&mut found);
        if !self.replies.are_valid() {
            let hint = msg::use_single_lines(limits::PROMPT_BYTES);
            found.add(Field::Text.named("replies"), msg::has_undisplayable_text(), hint);
        }
        found
    }
}

impl Behavior for ApplicationId {
    const MAX_COUNT: usize = limits::HAND_MADE;
    const LEVEL: Level = Level::FIRST;
    const REFERENCES: &'static [Reference<Self>] = &[(ConfiguredKind::RiskPolicy, |application, id| {
        application.risk.as_ref().is_some_and(|risk| risk.policy.0 == id)
    })];

    fn audit_values(application: &Application, state: &State, values: &mut Values) {
        let ApplicationSettings {
            name,
            factors,
            passthru_until_ms,
            rollout,
            enrolment,
            own,
            replies,
            approval,
            refuses_trust,
            refuses_spare_codes,
            risk,
            passkeys,
            on_request,
            accept_self_enrolled,
        } = &application.settings;
        values.put("name", text(name));
        values.put("enabled", flag(application.enabled));
        for (place, factor) in (1..).zip(factors) {
            values.put(format!("factor.{place}"), factor.audit_value());
        }
        risk.iter()
            .for_each(|risk| risk.audit_values(application, state, values));
        if !on_request.is_empty() {
            values.put("on_request", Factor::Code(*on_request).audit_value());
        }
        values.put(
            "accept_self_enrolled",
            accept_self_enrolled.then_some(true).and_then(flag),
        );
        values.put("passthru_until_ms", passthru_until_ms.and_then(time));
        if let Some(Rollout {
            waves,
            others_wait,
            sends_emails,
        }) = rollout.as_deref()
        {
            for wave in waves {
                values.put(format!("waves.{}", wave.group), time(wave.until_ms));
            }
            values.put("others_wait", flag(*others_wait));
            values.put("rollout_emails", flag(*sends_emails));
        }
        let enrolment = match enrolment {
            Enrolment::Off => "off",
            Enrolment::ByPassword => "password",
            Enrolment::ByRegistrationCode => "registration",
        };
        values.put("enrolment", labels([enrolment]));
        values.put("refuses_trust", refuses_trust.then_some(true).and_then(flag));
        values.put(
            "refuses_spare_codes",
            refuses_spare_codes.then_some(true).and_then(flag),
        );
        if let Some(PasskeyPolicy { device_bound, models }) = passkeys {
            values.put("device_bound_passkeys", device_bound.then_some(true).and_then(flag));
            values.put("passkey_models", list(models.as_deref().unwrap_or_default()));
        }
        if let Some(approval) = approval {
            values.put("approval.manager", flag(approval.manager));
            values.put("approval.group", list(&approval.group));
            values.put("approval.needed", number(approval.needed));
            values.put("approval.within_ms", duration(approval.within_ms));
        }
        values.put("max_code_failures", own.max_code_failures.and_then(number));
        values.put("lock_ms", own.lock_ms.and_then(duration));
        values.put("totp_window", own.totp_window.and_then(number));
        values.put("hotp_look_ahead", own.hotp_look_ahead.and_then(number));
        values.put("challenge_ms", own.challenge_ms.and_then(duration));
        values.replies(replies);
    }
}

impl ApplicationSettings {
    /// Whether it asks for a password.
    pub fn asks_for_password(&self) -> bool {
        self.factors.contains(&Factor::Password)
    }

    /// The groups that have their own enrolment deadline.
    pub fn waves(&self) -> &[Wave] {
        self.rollout.as_ref().map_or(&[][..], |rollout| &rollout.waves[..])
    }

    /// The enrolment deadline of users in no wave; none if they have no grace period.
    pub fn others_deadline(&self) -> Option<Deadline> {
        let waits = self.rollout.as_ref().is_some_and(|rollout| rollout.others_wait);
        self.passthru_until_ms
            .map(Deadline::At)
            .or(waits.then_some(Deadline::Undated))
    }

    /// The last of its enrolment deadlines, without extensions.
    pub fn last_deadline(&self) -> Option<Deadline> {
        let of_waves = self.waves().iter().map(|wave| Deadline::At(wave.until_ms));
        of_waves.chain(self.others_deadline()).max()
    }

    /// Whether any user has a grace period, or has had one.
    pub fn has_grace_period(&self) -> bool {
        self.last_deadline().is_some()
    }

    /// Removes all enrolment deadlines, so that every user needs a token.
    pub fn end_grace_period(&mut self) {
        (self.passthru_until_ms, self.rollout) = (None, None);
    }

    /// Whether a passkey alone is a way in.
    pub fn takes_passkey(&self) -> bool {
        self.factors.iter().any(|factor| factor.takes(CodeKind::Passkey)) && !self.has_several_codes()
    }

    /// Whether a passkey is the last of several codes, in every login or in a step-up.
    fn takes_passkey_after_code(&self) -> bool {
        let mut codes = self.codes();
        codes.extend(self.risk.iter().flat_map(|risk| &risk.extra_codes));
        matches!(codes[..], [_, .., last] if last.contains(CodeKind::Passkey))
    }

    pub(crate) fn has_several_codes(&self) -> bool {
        self.factors.iter().filter_map(|factor| factor.code_kinds()).count() > 1
    }

    /// Whether a phone can scan a QR code for one of its factors.
    pub fn takes_qr(&self) -> bool {
        self.factors.iter().any(|factor| factor.takes(CodeKind::Qr))
    }

    /// The kinds of each code that it asks for, in order.
    pub fn codes(&self) -> Vec<CodeKinds> {
        self.factors.iter().filter_map(|factor| factor.code_kinds()).collect()
    }

    /// Whether a portal with this application gives a first factor to a user who proves only the password, unless the
    /// policy forbids that.
    pub fn enrols_by_password(&self) -> bool {
        !self.asks_for_code() || self.enrolment == Enrolment::ByPassword
    }

    /// Whether it asks for a code.
    pub fn asks_for_code(&self) -> bool {
        self.factors.iter().any(|factor| factor.code_kinds().is_some())
    }
}

/// An application's own values; the policy applies where there is none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct OwnRules {
    /// See [`Policy::max_code_failures`]. A user's wrong codes are counted together, whichever application they were
    /// entered for.
    #[n(0)]
    pub max_code_failures: Option<u32>,
    /// See [`Policy::lock_ms`].
    #[n(1)]
    pub lock_ms: Option<u64>,
    /// See [`Policy::totp_window`].
    #[n(2)]
    pub totp_window: Option<u8>,
    /// See [`Policy::hotp_look_ahead`].
    #[n(3)]
    pub hotp_look_ahead: Option<u8>,
    /// See [`Policy::challenge_ms`].
    #[n(4)]
    pub challenge_ms: Option<u64>,
}

impl OwnRules {
    /// The same values, without those that allow more guesses than the policy does.
    pub(crate) fn no_looser_than(self, policy: &Policy) -> OwnRules {
        OwnRules {
            max_code_failures: self.max_code_failures.filter(|own| *own < policy.max_code_failures),
            lock_ms: self.lock_ms.filter(|own| *own > policy.lock_ms),
            totp_window: self.totp_window.filter(|own| *own < policy.totp_window),
            hotp_look_ahead: self.hotp_look_ahead.filter(|own| *own < policy.hotp_look_ahead),
            ..self
        }
    }

    /// The policy with the application's own values. It keeps the policy's revision: a login that is judged by it is
    /// judged by the application's revision too.
    pub fn over(&self, policy: &Policy) -> Policy {
        Policy {
            max_code_failures: self.max_code_failures.unwrap_or(policy.max_code_failures),
            lock_ms: self.lock_ms.unwrap_or(policy.lock_ms),
            totp_window: self.totp_window.unwrap_or(policy.totp_window),
            hotp_look_ahead: self.hotp_look_ahead.unwrap_or(policy.hotp_look_ahead),
            challenge_ms: self.challenge_ms.unwrap_or(policy.challenge_ms),
            ..policy.clone()
        }
    }
}

/// Texts that users see through the clients of an application, instead of the built-in ones. They always come from the
/// client's own application, even if a rule sends the login to another one: a text that depended on the user would tell
/// strangers who the user is.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct ReplyTexts {
    /// Sent with an accept; none sends no text.
    #[n(0)]
    pub accept: Option<Box<str>>,
    /// Sent with every reject, whatever the reason.
    #[n(1)]
    pub reject: Option<Box<str>>,
    /// Sent when a code is asked for and there is nothing to choose.
    #[n(2)]
    pub challenge: Option<Box<str>>,
}

impl ReplyTexts {
    /// The text for this reply.
    pub fn of(&self, kind: ReplyKind) -> Option<&str> {
        match kind {
            ReplyKind::Accept => self.accept.as_deref(),
            ReplyKind::Reject => self.reject.as_deref(),
            ReplyKind::Challenge => self.challenge.as_deref(),
        }
    }

    /// Whether each text fits into a Reply-Message (RFC 2865, section 5.18) and can be shown on one line.
    pub fn are_valid(&self) -> bool {
        let is_line = |text: &str| {
            (1..=limits::PROMPT_BYTES).contains(&text.len())
                && !text.chars().any(char::is_control)
                && text.trim() == text
        };
        let said = [&self.accept, &self.reject, &self.challenge];
        said.into_iter().flatten().all(|text| is_line(text))
    }
}
