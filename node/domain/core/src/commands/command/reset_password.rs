//! The steps of a password reset. Issued by the node that the browser asks.
//!
//! ```text
//! Begin ─► Pin ─► Password ─┬─► Factor (a login) ─┬─► Proven ─► Done
//!           └─► Stranded    └─► Code ─────────────┘
//! ```
//!
//! Codes are compared here, by their digests, so no node knows whether a guess is right before it is counted. A step
//! that fails is *done* all the same, because it leaves a record: the node reads the result from the state.

use std::net::IpAddr;

use minicbor::{Decode, Encode};
use subtle::ConstantTimeEq;

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    change::AskStage,
    command::Actor,
    commands::decide::Decided,
    limits, names,
    stored::{
        configured::{ResetProfile, ResetProfileId},
        event::{AdminEvent, Event, UserEvent},
        records::{Reset, ResetClaim, ResetStage, User},
        state::{SendCount, State},
    },
    values::{
        ids::{NodeId, ProofDigest, ResetId, Sealed, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// One step of a reset.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ResetPassword {
    #[n(0)]
    pub reset: ResetId,
    /// Random: tells a repeated proposal from another try.
    #[n(1)]
    pub request: u64,
    /// The name that was entered, for the audit.
    #[n(2)]
    pub name: Box<str>,
    /// The browser's address.
    #[n(3)]
    pub source: IpAddr,
    /// The node that received the request.
    #[n(4)]
    pub node: NodeId,
    #[n(5)]
    pub step: ResetStep,
}

/// What has happened in a reset.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum ResetStep {
    /// A name was entered. No one has looked for it yet.
    #[n(0)]
    Begin(#[n(0)] ResetProfileId),
    /// The user was found, and is sent this PIN if the reset then has it.
    #[n(1)]
    Send {
        #[n(0)]
        user: UserId,
        /// The digest of the PIN.
        #[n(1)]
        pin: ProofDigest,
        /// As in [`crate::command::QueueCode`].
        #[cbor(n(2), with = "minicbor::bytes")]
        prefix: Option<[u8; 16]>,
    },
    /// No message reaches the user.
    #[n(2)]
    Unsent(#[n(0)] ResetUnsent),
    /// The PIN or the second code was entered.
    #[n(3)]
    Enter(#[n(0)] ProofDigest),
    /// A password was chosen. It waits in the browser, sealed. This second code is sent if the reset then has it.
    #[n(4)]
    Choose(#[n(0)] ProofDigest),
    /// A password breaks a rule.
    #[n(5)]
    Unfit,
    /// The sealed verifier of a local user's new password.
    #[n(6)]
    Set(#[n(0)] Sealed),
    /// The user's directory is about to be asked, or has been.
    #[n(7)]
    InDirectory(#[n(0)] AskStage),
    /// A name was entered, but the CAPTCHA was not passed. No reset begins.
    #[n(8)]
    FailCaptcha(#[n(0)] ResetProfileId),
}

/// Why no message reaches the user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum ResetUnsent {
    /// No one has the name, or several users have the email address.
    #[n(0)]
    UnknownName,
    /// A directory does not answer, or no longer allows resets.
    #[n(1)]
    NoDirectory,
    /// The user has no address on the channel.
    #[n(2)]
    NoAddress(#[n(0)] UserId),
    /// No gateway has confirmed the message.
    #[n(3)]
    NoGateway,
    /// The name belongs to another entry of the directory than this user's own.
    #[n(440)]
    Replaced(#[n(0)] UserId),
}

/// What a step does: the reset afterwards, the kind of its record, and other events.
type Taken = (Reset, ChangeKind, Vec<Event>);

impl ResetPassword {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        match matches!(self.step, ResetStep::Unsent(ResetUnsent::Replaced(_))) {
            true => Level::FOURTH,
            false => Level::SECOND,
        }
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        require(names::is_label(&self.name), Field::Name)?;
        let events = match (state.memory().resets.find(&self.reset), &self.step) {
            (Some(reset), _) if reset.request == self.request => Vec::new(),
            (Some(reset), _) => self.advance(state, *reset, now_ms)?,
            (None, ResetStep::Begin(profile)) => self.begin(state, *profile, now_ms)?,
            (None, ResetStep::FailCaptcha(profile)) => self.fail_captcha(state, *profile, now_ms)?,
            (None, _) => return Err(Refusal::NotFound),
        };
        Ok(Decided::done(state.revision(), events))
    }

    fn begin(&self, state: &State, profile: ResetProfileId, now_ms: u64) -> Result<Vec<Event>, Refusal> {
        let profile = state.reset_profile(profile).filter(|it| it.enabled);
        let profile = profile.ok_or(Refusal::NotFound)?;
        if state.memory().resets.len() >= limits::RESETS || state.memory().send_counts.len() >= limits::RESET_COUNTS {
            return Err(Refusal::LimitReached);
        }
        let record = |kind| Event::recorded(self.entry(kind, profile.id, None));
        let count = Event::counted([SendCount::of_resets_from(self.source, now_ms)]);
        match state.resets_from(self.source, now_ms).checked_sub(profile.per_address) {
            Some(limits::RESET_REFUSALS_RECORDED..) => return Err(Refusal::SendLimit),
            Some(_) => return Ok(vec![count, record(ChangeKind::ResetLimited)]),
            None => {}
        }
        let reset = Reset {
            profile: (profile.id, profile.revision),
            claim: None,
            stage: ResetStage::Pin,
            code: None,
            tries_left: limits::RESET_CODE_TRIES,
            until_ms: now_ms.saturating_add(u64::from(profile.expiry_s) * 1_000),
            request: self.request,
            factor: None,
        };
        let saved = Event::User(UserEvent::ResetSaved(self.reset, reset));
        Ok(vec![count, saved, record(ChangeKind::ResetBegun)])
    }

    fn fail_captcha(&self, state: &State, profile: ResetProfileId, now_ms: u64) -> Result<Vec<Event>, Refusal> {
        Refusal::SendLimit.unless(state.records_failed_captcha(self.source, now_ms))?;
        Ok(vec![
            Event::counted(SendCount::of_failed_captchas(self.source, now_ms)),
            Event::recorded(self.entry(ChangeKind::ResetCaptchaFailed, profile, None)),
        ])
    }

    fn advance(&self, state: &State, reset: Reset, now_ms: u64) -> Result<Vec<Event>, Refusal> {
        // What has happened elsewhere is recorded whatever has become of the reset.
        let (reset, kind, mut events) = match self.step {
            ResetStep::Unsent(why) => (reset, why.kind(), Vec::new()),
            ResetStep::InDirectory(stage) if stage != AskStage::Ordered => concluded(state, reset, stage, now_ms)?,
            _ if reset.tries_left == 0 => return Err(Refusal::NoTriesLeft),
            // An order that is done is carried out, so a late one has to be refused.
            ResetStep::InDirectory(_) if now_ms >= reset.until_ms => return Err(Refusal::Expired),
            _ if now_ms >= reset.until_ms => (Reset { tries_left: 0, ..reset }, ChangeKind::ResetExpired, Vec::new()),
            _ => {
                let (_, profile) = state.reset(self.reset).ok_or(Refusal::Stale)?;
                Open { state, profile, now_ms }.take(reset, &self.step)?
            }
        };
        let user = match self.step {
            ResetStep::Send { user, .. }
            | ResetStep::Unsent(ResetUnsent::NoAddress(user) | ResetUnsent::Replaced(user)) => Some(user),
            _ => reset.claim.map(|claim| claim.user),
        };
        let (user, request) = (user.and_then(|id| state.user(id)), self.request);
        let reset = Reset { request, ..reset };
        events.push(Event::User(UserEvent::ResetSaved(self.reset, reset)));
        let mut entry = self.entry(kind, reset.profile.0, user.map(|user| &**user));
        // The directory keeps the password, so a restore has to learn how it was reset.
        if kind == ChangeKind::OrderDirectoryPassword && state.level() >= Level::FOURTH {
            entry.differences = evolve_and_compare(&mut state.clone(), entry.object, &events);
        }
        events.push(Event::recorded(entry));
        Ok(events)
    }

    fn entry(&self, kind: ChangeKind, profile: ResetProfileId, user: Option<&User>) -> ChangeEntry {
        let actor = Actor::Visitor { source: self.source };
        match user {
            Some(user) => ChangeEntry::of_user(actor, self.node, kind, user),
            None => ChangeEntry::new(actor, self.node, kind, Object::ResetProfile(profile), &*self.name),
        }
    }
}

/// Takes a step in a reset whose stage has time and tries left.
struct Open<'a> {
    state: &'a State,
    profile: &'a ResetProfile,
    now_ms: u64,
}

impl Open<'_> {
    fn take(&self, reset: Reset, step: &ResetStep) -> Result<Taken, Refusal> {
        use ResetStage::{Code, Password, Pin, Proven};
        let (reset, kind) = match (reset.stage, step) {
            (Pin, ResetStep::Send { user, pin, prefix }) if reset.claim.is_none() => {
                return self.send(reset, *user, *pin, *prefix);
            }
            (Pin | Code, ResetStep::Enter(typed)) => self.enter(reset, typed),
            (Password, ResetStep::Choose(code)) => (self.choose(reset, *code)?, ChangeKind::ResetPasswordChosen),
            (Password | Proven { .. }, ResetStep::Unfit) => (reset.tried(), ChangeKind::ResetPasswordUnfit),
            (Proven { by_factor }, _) => return self.write(reset, by_factor, step),
            _ => return Err(Refusal::NotAllowed),
        };
        Ok((reset, kind, Vec::new()))
    }

    /// Changes neither time nor tries, which the browser can see.
    fn send(&self, reset: Reset, user: UserId, pin: ProofDigest, prefix: Option<[u8; 16]>) -> Result<Taken, Refusal> {
        let Open { state, profile, now_ms } = *self;
        let user = state.user(user).ok_or(Refusal::NotFound)?;
        if !state.may_reset(profile, user) || user.locked_at(now_ms) {
            return Ok((reset, ChangeKind::ResetBarred, Vec::new()));
        }
        let of_user = SendCount::of_user(user.id, now_ms).for_resets();
        let of_region = prefix.map(|prefix| SendCount::of_prefix(&prefix, now_ms).for_resets());
        let is_full = |count, most| state.memory().sends(count) >= most;
        if is_full(of_user, profile.per_user)
            || of_region.is_some_and(|count| is_full(count, state.policy().sends_per_prefix))
        {
            return Ok((reset, ChangeKind::ResetLimited, Vec::new()));
        }
        let counted = Event::counted(of_region.into_iter().chain([of_user]));
        let (claim, code) = (Some(ResetClaim::of(user)), Some(pin));
        Ok((Reset { claim, code, ..reset }, ChangeKind::ResetPinSent, vec![counted]))
    }

    /// Without a user, every code is just wrong.
    fn enter(&self, reset: Reset, typed: &ProofDigest) -> (Reset, ChangeKind) {
        let Open { state, profile, now_ms } = *self;
        let is_right = reset.code.is_some_and(|code| code.0.ct_eq(&typed.0).into());
        let Some(user) = state.user_of_reset(&reset).filter(|_| is_right) else {
            return (reset.tried(), ChangeKind::ResetCodeWrong);
        };
        let has_factor = || !state.reset_factors(profile, user, now_ms).is_empty();
        let (stage, kind) = match (reset.stage, state.resets_without_factor(profile, user)) {
            (ResetStage::Code, true) => (ResetStage::Proven { by_factor: false }, ChangeKind::ResetCodeRight),
            (ResetStage::Pin, needs_none) if needs_none || has_factor() => {
                (ResetStage::Password, ChangeKind::ResetCodeRight)
            }
            _ => (ResetStage::Stranded, ChangeKind::ResetNoFactor),
        };
        (reset.entering(stage, now_ms, limits::RESET_PASSWORD_S), kind)
    }

    fn choose(&self, reset: Reset, code: ProofDigest) -> Result<Reset, Refusal> {
        let user = self.state.user_of_reset(&reset).ok_or(Refusal::Stale)?;
        let at = |stage| reset.entering(stage, self.now_ms, self.profile.code_expiry_s);
        Ok(match self.state.resets_without_factor(self.profile, user) {
            true => Reset {
                code: Some(code),
                ..at(ResetStage::Code)
            },
            false => at(ResetStage::Factor),
        })
    }

    fn write(&self, reset: Reset, by_factor: bool, step: &ResetStep) -> Result<Taken, Refusal> {
        let Open { state, profile, now_ms } = *self;
        let is_enough = |user: &User| by_factor || state.resets_without_factor(profile, user);
        let user = state.user_of_reset(&reset).filter(|user| is_enough(user));
        let former = user.ok_or(Refusal::Stale)?;
        let user = state.after_reset(profile, former, by_factor);
        match (step, &user.origin) {
            (ResetStep::Set(verifier), None) if is_sealed(verifier) => {
                let user = user.with_password(Some(verifier.clone()), state.policy(), state.next_revision(), now_ms);
                Ok(done(reset, user, now_ms))
            }
            // Sessions end already, because this node may die before it can record the directory's answer.
            (ResetStep::InDirectory(_), Some(_)) => {
                let mut user = user.without_password_proofs(state.next_revision());
                // The directory may refuse, and then keeps the previous password.
                user.password_reset_by = user.password_reset_by.or(former.password_reset_by);
                let mut reset = reset.tried();
                reset.claim = Some(ResetClaim::of(&user));
                Ok((reset, ChangeKind::OrderDirectoryPassword, saved(user)))
            }
            _ => Err(Refusal::NotAllowed),
        }
    }
}

/// The answer of a directory. The previous password has worked until now, so what it has proven meanwhile ends too.
fn concluded(state: &State, reset: Reset, stage: AskStage, now_ms: u64) -> Result<Taken, Refusal> {
    let is_proven = matches!(reset.stage, ResetStage::Proven { .. } | ResetStage::Done);
    let user = reset.claim.and_then(|claim| state.user(claim.user));
    let user = user.filter(|user| is_proven && user.origin.is_some());
    let user = user.ok_or(Refusal::NotAllowed)?;
    let mut user = user.without_password_proofs(state.next_revision());
    if stage == AskStage::Done
        && reset.stage == (ResetStage::Proven { by_factor: true })
        && user.password_reset_by.is_some()
    {
        user.password_reset_by = None;
    }
    Ok(match stage {
        AskStage::Done => done(reset, user, now_ms),
        AskStage::Unknown => {
            // Another try is possible, unless something else has voided the reset.
            let renewed = state.user_of_reset(&reset).map(|_| ResetClaim::of(&user));
            let claim = renewed.or(reset.claim);
            (
                Reset { claim, ..reset },
                ChangeKind::DirectoryPasswordUnknown,
                saved(user),
            )
        }
        AskStage::Refused | AskStage::Ordered => (reset, ChangeKind::DirectoryPasswordRefused, Vec::new()),
    })
}

fn done(reset: Reset, user: User, now_ms: u64) -> Taken {
    let reset = reset.entering(ResetStage::Done, now_ms, 0);
    (reset, ChangeKind::ResetDone, saved(user))
}

/// The new revision of the password ends sessions, trusted browsers, logins under way and other resets.
fn saved(user: User) -> Vec<Event> {
    vec![
        Event::Admin(AdminEvent::RevisionSpent(user.revision)),
        Event::delays_forgotten(user.id),
        Event::user_saved(user),
    ]
}

impl ResetUnsent {
    fn kind(self) -> ChangeKind {
        match self {
            ResetUnsent::UnknownName => ChangeKind::ResetUnknownName,
            ResetUnsent::NoDirectory => ChangeKind::ResetNoDirectory,
            ResetUnsent::NoAddress(_) => ChangeKind::ResetNoAddress,
            ResetUnsent::NoGateway => ChangeKind::ResetNoGateway,
            ResetUnsent::Replaced(_) => ChangeKind::ResetReplaced,
        }
    }
}
