//! Which application a login gets, and which of its factors must be proven: a pure function of the state and the login.
//!
//! The same function is used by the judging node, by `decide` on every node (which does not trust what a verdict
//! claims), by *explain*, and by *what-if* with draft rules. A login that no rule matches gets its client's
//! application.
//!
//! Caveats
//! - Names of groups and attributes are compared without regard to ASCII case. Beyond ASCII, case matters, because
//!   `decide` has no Unicode tables.
//! - A login that is refused here is refused only *after* everything was proven, so that no one learns of it who could
//!   not log in anyway. A blocked network reveals nothing about the user and is refused at once.

mod console;
mod glob;
mod link;
mod matching;
mod portal;
mod question;
mod reset;

use std::sync::Arc;

use minicbor::{Decode, Encode};

pub use self::{matching::Mismatch, portal::is_newcomer, question::Question};
use crate::{
    command::Failure,
    ids::{ClientId, DeviceId, RuleId, UserId},
    level::Level,
    limits,
    outcome::Reason,
    records::{
        Application, Client, CodeKind, CodeKinds, Enrolment, Factor, FactorKind, Pins, Policy, Rule, Standing, Then,
        TokenKind, Trusted, User, is_multi_factor,
    },
    state::State,
};

/// What a login has to prove, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// The rule that matched; none if the client's own application applies.
    pub rule: Option<Arc<Rule>>,
    /// The rules that were checked before it and do not apply, in order.
    pub passed: Vec<(RuleId, Mismatch)>,
    /// The application.
    pub application: Arc<Application>,
    /// The factors that must be proven here, in the order in which they are judged: the password first, whenever it is
    /// entered.
    pub factors: Vec<Factor>,
    /// How many codes are entered before the password, to be judged after it. This is the same for every user who logs
    /// in from there, because it is visible.
    pub typed_before: usize,
    /// The application's factors that are waived, and why.
    pub waived: Vec<(Factor, Waiver)>,
    /// Whether the user enrols a first token in this login. Its code then takes the place of the one that the
    /// application asks for.
    pub enrols: bool,
    /// Whether a passkey alone is a way in.
    pub takes_passkey: bool,
    /// Whether mail addresses are sent links, in place of codes.
    pub mails_links: bool,
    /// The trusted device that replaces the codes.
    pub device: Option<DeviceId>,
    /// Why this login is refused, whatever is proven.
    pub refused: Option<Refused>,
}

/// Why a factor of the application need not be proven.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Waiver {
    /// The client has checked the password.
    #[n(0)]
    CheckedByClient,
    /// The user's address is in a network that the client trusts.
    #[n(1)]
    TrustedNetwork,
    /// The user has no token yet, and the application lets such users through for a while.
    #[n(2)]
    Migration,
    /// A trusted device replaces the codes: one was proven on it before.
    #[n(3)]
    Device,
    /// A passkey replaces the password: it has verified its user itself.
    #[n(10)]
    Passkey,
}

impl Waiver {
    /// A stable label for JSON and searches.
    pub fn label(self) -> &'static str {
        match self {
            Waiver::CheckedByClient => "checked_by_client",
            Waiver::TrustedNetwork => "trusted_network",
            Waiver::Migration => "migration",
            Waiver::Device => "device",
            Waiver::Passkey => "passkey",
        }
    }
}

/// Why a login is refused by what is known before anything is proven.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refused {
    /// The client blocks the user's network.
    NetworkBlocked,
    /// A rule refuses the login.
    ByRule,
    /// The user is in none of the groups that the client requires.
    NotInGroups,
    /// The user needs more than one factor, and the plan has only one.
    MfaRequired,
    /// A code is required, and the user has no PIN to put in front of it.
    NoPin,
    /// No password reset waits for this factor.
    NoReset,
    /// The user has no role that may use the console.
    NoConsoleRole,
}

impl Refused {
    /// The reason for the audit.
    pub fn reason(self) -> Reason {
        match self {
            Refused::NetworkBlocked => Reason::NetworkBlocked,
            Refused::ByRule => Reason::RefusedByRule,
            Refused::NotInGroups => Reason::NotInGroups,
            Refused::MfaRequired => Reason::MfaRequired,
            Refused::NoPin => Reason::NoPin,
            Refused::NoReset => Reason::Voided,
            Refused::NoConsoleRole => Reason::NoConsoleRole,
        }
    }

    pub(crate) fn failure(self) -> Failure {
        match self {
            Refused::NetworkBlocked => Failure::NetworkBlocked,
            Refused::ByRule => Failure::RefusedByRule,
            Refused::NotInGroups => Failure::NotInGroups,
            Refused::MfaRequired => Failure::MfaRequired,
            Refused::NoPin => Failure::NoPin,
            Refused::NoReset => Failure::Voided,
            Refused::NoConsoleRole => Failure::NoConsoleRole,
        }
    }
}

/// What the audit records about a plan, and about codes that do not fit it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Grounds {
    /// The rule that matched.
    pub rule: Option<RuleId>,
    /// Why fewer factors were required than the application asks for.
    pub waiver: Option<Waiver>,
    /// The device that replaced the codes.
    pub device: Option<DeviceId>,
    /// How many seconds the phone's clock is ahead, if a code was refused for that.
    pub clock_s: Option<i32>,
    /// Whether the code is not valid yet after a restore, and only counts as used.
    pub after_restore: bool,
    /// Who has approved the login.
    pub approvers: [Option<UserId>; limits::APPROVALS_NEEDED],
}

impl Plan {
    /// Whether the login must prove a password.
    pub fn asks_for_password(&self) -> bool {
        self.factors.contains(&Factor::Password)
    }

    /// Whether the login must prove a code.
    pub fn asks_for_code(&self) -> bool {
        self.code_count() > 0
    }

    /// Whether a phone may be asked about a login. That is allowed only after a password, checked here or by the
    /// client, and not where codes require a PIN, because there is no place to enter one.
    /// In a password reset, the PIN that was sent stands for the password.
    pub fn may_ask_phone(&self, client: &Client, user: &User, policy: &Policy) -> bool {
        (self.asks_for_password() || client.modes.passcode_only || client.id == ClientId::RESET)
            && user.pin_by(policy).is_none()
    }

    /// Whether a passkey may answer the challenge for the code. It need not verify its user then, so this is allowed
    /// only after a password, or the PIN of a reset.
    pub fn may_ask_passkey(&self, client: &Client) -> bool {
        self.takes_passkey && (self.asks_for_password() || client.id == ClientId::RESET) && client.is_of_api()
    }

    /// How many codes the login must prove.
    pub(crate) fn code_count(&self) -> usize {
        let is_code = |factor: &&Factor| factor.code_kinds().is_some();
        self.factors.iter().filter(is_code).count()
    }

    /// For the audit. A password that the client checks is left out: that is how the client always works.
    pub(crate) fn grounds(&self) -> Grounds {
        let waivers = self.waived.iter().map(|(_, waiver)| *waiver);
        Grounds {
            rule: self.rule.as_ref().map(|rule| rule.id),
            waiver: waivers.into_iter().find(|waiver| *waiver != Waiver::CheckedByClient),
            device: self.device,
            clock_s: None,
            after_restore: false,
            approvers: Default::default(),
        }
    }

    /// The plan for the same login by a passkey, which is two factors in one and has a PIN of its own. Unchanged if the
    /// application does not accept passkeys.
    pub fn by_passkey(self) -> Plan {
        if !self.takes_passkey {
            return self;
        }
        let password = self
            .application
            .asks_for_password()
            .then_some((Factor::Password, Waiver::Passkey));
        Plan {
            factors: vec![Factor::Code([CodeKind::Passkey].into_iter().collect())],
            typed_before: 0,
            waived: password.into_iter().collect(),
            enrols: false,
            device: None,
            refused: self
                .refused
                .filter(|why| !matches!(why, Refused::MfaRequired | Refused::NoPin)),
            ..self
        }
    }

    /// Waives a kind of factor, if another factor remains.
    fn waive(&mut self, kind: FactorKind, waiver: Waiver) {
        let (left_out, kept): (Vec<_>, Vec<_>) = self
            .factors
            .iter()
            .copied()
            .partition(|factor| FactorKind::of(*factor) == kind);
        if !kept.is_empty() {
            self.waived.extend(left_out.into_iter().map(|factor| (factor, waiver)));
            self.factors = kept;
        }
    }
}

/// The plan for a login. None if the client's application does not exist, which `decide` never allows.
pub fn plan(state: &State, question: &Question<'_>) -> Option<Plan> {
    plan_by(state, state.rules(), question)
}

/// The plan for a login if these were the rules, in this order.
pub fn plan_by<'a>(
    state: &State,
    rules: impl IntoIterator<Item = &'a Arc<Rule>>,
    question: &Question<'_>,
) -> Option<Plan> {
    let mut passed = Vec::new();
    let rule = rules
        .into_iter()
        .find(|rule| match matching::mismatch(rule, question, state.level()) {
            Some(mismatch) => {
                passed.push((rule.id, mismatch));
                false
            }
            None => true,
        });
    let application = match rule.map(|rule| rule.then) {
        Some(Then::Application(application)) => application,
        // A refused login is still asked for its factors first, as usual.
        Some(Then::Refuse) | None => question.client.application,
    };
    let application = state.application(application)?.clone();
    let mut plan = Plan {
        rule: rule.cloned(),
        passed,
        factors: Factor::in_order_of_judging(&application.factors),
        typed_before: 0,
        takes_passkey: application.takes_passkey(),
        application,
        waived: Vec::new(),
        mails_links: false,
        enrols: false,
        device: None,
        refused: refused(rule, question, state.level()),
    };
    if state.portal_of(question.client.id).is_some() {
        plan.guard_portal(state, question, console::application(state, question).as_deref());
        // A newcomer is here to get a second factor.
        let is_enough = plan.factors.len() > 1 || question.user.is_some_and(|user| is_newcomer(state, user));
        plan.recognise(state, question);
        plan.guard_pages(state, question);
        plan.require_mfa_and_pin(state, question, is_enough);
        plan.offer_links(state, question);
        return Some(plan);
    }
    if question.client.id == ClientId::RESET {
        return plan.for_reset(state, question);
    }
    plan.settle_password(question);
    let trusted = question.trusted(state.level());
    plan.typed_before = plan.codes_before_password(trusted);
    plan.migrate(state, question);
    plan.trust(trusted);
    let is_enough = is_multi_factor(&plan.factors, question.client.modes.passcode_only);
    plan.recognise(state, question);
    plan.enrol(state, question);
    plan.guard_pages(state, question);
    plan.require_mfa_and_pin(state, question, is_enough);
    plan.offer_links(state, question);
    Some(plan)
}

fn refused(rule: Option<&Arc<Rule>>, question: &Question<'_>, level: Level) -> Option<Refused> {
    let entrance = &question.client.entrance;
    let is_blocked = |address| entrance.blocked.iter().any(|network| network.contains(address));
    let required = &entrance.required_groups;
    if question.address(level).is_some_and(is_blocked) {
        Some(Refused::NetworkBlocked)
    } else if rule.is_some_and(|rule| rule.then == Then::Refuse) {
        Some(Refused::ByRule)
    } else if !required.is_empty() && question.user.is_some_and(|user| !is_in_any(user, required)) {
        Some(Refused::NotInGroups)
    } else {
        None
    }
}

impl Plan {
    /// If the client checks passwords and nothing else is asked for, nothing remains to be proven, and the login fails.
    fn settle_password(&mut self, question: &Question<'_>) {
        if question.client.modes.passcode_only && self.asks_for_password() {
            self.factors.retain(|factor| *factor != Factor::Password);
            self.waived.push((Factor::Password, Waiver::CheckedByClient));
        }
    }

    /// Runs before `trust`: a user who needs only the password has to prove at least that.
    fn migrate(&mut self, state: &State, question: &Question<'_>) {
        let own = question.user.and_then(|user| user.local.as_ref()?.enrol_by_ms);
        let until = self
            .application
            .passthru_until_ms
            .map(|until| until.min(own.unwrap_or(until)));
        let lasts = until.is_some_and(|until_ms| question.now_ms < until_ms);
        // RADIUS cannot ask for a passkey.
        let can_ask = question.client.id == ClientId::CONSOLE || self.may_ask_passkey(question.client);
        let lasts = lasts && !(can_ask && has_passkey(state, question));
        if lasts && self.asks_for_password() && question.user.is_some_and(|user| has_never_enrolled(state, user)) {
            self.waive(FactorKind::Code, Waiver::Migration);
        }
    }

    fn trust(&mut self, trusted: Option<&Trusted>) {
        if let Some(trusted) = trusted {
            self.waive(trusted.waives, Waiver::TrustedNetwork);
        }
    }

    /// Depends on the client and the network, not on the user, because it is visible before anything is proven.
    fn codes_before_password(&self, trusted: Option<&Trusted>) -> usize {
        let is_whole = self.asks_for_password() && trusted.is_none();
        match self.application.factors.split_last() {
            Some((Factor::Password, before)) if is_whole => before.len(),
            _ => 0,
        }
    }

    /// A trusted device replaces codes that are required besides the password, never the password itself. Runs after
    /// the check whether there are enough factors: the device counts as the second one, because a code was proven on it
    /// when it was trusted.
    fn recognise(&mut self, state: &State, question: &Question<'_>) {
        let shown = question.user.zip(question.device);
        let Some(device) = shown.and_then(|(user, proof)| state.trusted_device(user, &proof, question.now_ms)) else {
            return;
        };
        if self.asks_for_password() && self.asks_for_code() {
            self.waive(FactorKind::Code, Waiver::Device);
            self.device = Some(device.id);
        }
    }

    /// Runs after everything that waives factors: a user who needs no code needs no token. Without challenges, a key
    /// cannot be shown.
    fn enrol(&mut self, state: &State, question: &Question<'_>) {
        let way = self.application.enrolment;
        let lacks_token = || question.user.is_some_and(|user| has_never_enrolled(state, user));
        if !self.asks_for_code() || !way.fits(&self.factors) || !question.client.modes.two_step || !lacks_token() {
            return;
        }
        if self.may_ask_passkey(question.client) && has_passkey(state, question) && !is_invited(state, question) {
            return;
        }
        match way {
            Enrolment::Off => return,
            // The password alone would lead to a token, and that token around the passkey.
            Enrolment::ByPassword if has_passkey(state, question) => return,
            // Nor may a login page give anyone the console's second factor.
            Enrolment::ByPassword if console::is_staff_elsewhere(state, question) => return,
            Enrolment::ByPassword => self.factors.retain(|factor| *factor == Factor::Password),
            // Whoever only reads the mailbox must get no token.
            Enrolment::ByRegistrationCode if !self.asks_for_password() && has_mailed_code(state, question) => return,
            Enrolment::ByRegistrationCode => {
                let to_first_token = |factor: &mut Factor| match factor {
                    Factor::Password => {}
                    Factor::Code(kinds) => *kinds = CodeKinds::REGISTRATION,
                };
                self.factors.iter_mut().for_each(to_first_token);
            }
        }
        self.enrols = true;
    }

    /// Runs after everything that waives factors. A password that the client has checked counts as a factor; a waived
    /// factor does not. A first token counts as the code that it replaces, not as an additional factor.
    fn require_mfa_and_pin(&mut self, state: &State, question: &Question<'_>, is_multi_factor: bool) {
        let needs = question.user.is_some_and(|user| user.needs_mfa(state.policy()));
        if needs && !is_multi_factor {
            self.refused.get_or_insert(Refused::MfaRequired);
        }
        let lacks_pin = question.user.is_some_and(|user| user.pin.is_none());
        if lacks_pin && state.policy().pins == Pins::Required && (self.asks_for_code() || self.enrols) {
            self.refused.get_or_insert(Refused::NoPin);
        }
    }
}

/// Whether a user has never had a token with codes in use: only unverified ones, registration codes and passkeys.
/// A user who had one and lost it does not qualify, or losing a token would be a way around it.
pub fn has_never_enrolled(state: &State, user: &User) -> bool {
    state.tokens_of(user.id).all(|token| {
        token.standing == Standing::Unverified || matches!(token.kind, TokenKind::Registration | TokenKind::Passkey)
    })
}

fn has_passkey(state: &State, question: &Question<'_>) -> bool {
    let mut tokens = question.user.into_iter().flat_map(|user| state.tokens_of(user.id));
    tokens.any(|token| token.kind == TokenKind::Passkey)
}

fn is_invited(state: &State, question: &Question<'_>) -> bool {
    let tokens = question.user.into_iter().flat_map(|user| state.tokens_of(user.id));
    let ready = crate::method::ready(tokens, question.now_ms);
    ready.iter().any(|token| token.kind == TokenKind::Registration)
}

fn has_mailed_code(state: &State, question: &Question<'_>) -> bool {
    let mut tokens = question.user.into_iter().flat_map(|user| state.tokens_of(user.id));
    tokens.any(|token| token.is_mailed_registration() && token.active_at(question.now_ms))
}

/// The groups of a user: those from the directory, and the local ones.
pub fn groups_of(user: &User) -> impl Iterator<Item = &str> {
    let directory = user.origin.iter().flat_map(|origin| origin.groups.iter());
    let local = user.local.iter().flat_map(|local| local.groups.iter());
    directory.chain(local).map(|group| &**group)
}

/// Whether a user is in any of these groups.
pub fn is_in_any(user: &User, groups: &[Box<str>]) -> bool {
    groups_of(user).any(|group| groups.iter().any(|wanted| wanted.eq_ignore_ascii_case(group)))
}
