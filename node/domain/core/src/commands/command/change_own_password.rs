//! Changes a password on behalf of the user, who has proven the previous one; or counts a wrong previous password.
//! For a first password, an invitation takes the place of the previous one.
//! Issued by the node that received the request.
//!
//! Wrong passwords delay their source, as they do in a login. The source here is only an address, because there is no
//! client. It is counted separately from logins through clients.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind},
    change::AskStage,
    command::Actor,
    commands::decide::Decided,
    limits,
    plan::gives_first_password,
    stored::{
        event::{AdminEvent, Event, LoginEvent},
        records::User,
        state::{Delay, SourceDigest, State},
    },
    values::{
        ids::{Fingerprint, NodeId, Revision, Sealed, TokenId, UserId},
        outcome::{Field, Refusal},
        require::is_sealed,
    },
};

/// Someone entered a user's previous password and a new one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeOwnPassword {
    /// Random: a repeated proposal gets the same answer and changes nothing twice.
    #[n(0)]
    pub request: Fingerprint,
    #[n(1)]
    pub user: UserId,
    /// The revision of the password that was checked, whether the input was right or wrong.
    #[n(2)]
    pub password_revision: Revision,
    /// The source address of the request.
    #[n(3)]
    pub source: IpAddr,
    /// The node that received the request.
    #[n(4)]
    pub node: NodeId,
    /// The result of checking the previous password.
    #[n(5)]
    pub what: OwnPassword,
}

/// The result of checking a previous password.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum OwnPassword {
    /// It was wrong, according to the cluster or to the directory that keeps it.
    #[n(0)]
    Wrong,
    /// It was right, and the password is kept here: the sealed verifier of the new one.
    #[n(1)]
    Here(#[n(0)] Sealed),
    /// The user's directory checks and changes the password; this is the stage of that request.
    #[n(2)]
    InDirectory(#[n(0)] AskStage),
    /// There is none yet, and the node has verified the link of an invitation.
    #[n(3)]
    First {
        #[n(0)]
        invitation: TokenId,
        /// The sealed verifier of the new password.
        #[n(1)]
        password: Sealed,
    },
}

impl ChangeOwnPassword {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        let by = (self.request, self.node);
        match (&user.origin, &self.what) {
            (Some(_), OwnPassword::InDirectory(AskStage::Ordered)) => {}
            (_, OwnPassword::InDirectory(stage)) => return concluded_there(state, user, by, *stage),
            (Some(_), OwnPassword::Here(_)) => return Err(Refusal::OfDirectory),
            (Some(_) | None, _) => {}
        }
        Refusal::Stale.unless(user.password_revision == self.password_revision)?;
        Refusal::NotAllowed.unless(!state.has_account_ended(user, now_ms))?;
        let is_entitled = match self.what {
            OwnPassword::First { invitation, .. } => gives_first_password(state, user, invitation, now_ms),
            _ => user.enabled && (user.origin.is_some() || user.password.is_some()),
        };
        Refusal::NotAllowed.unless(is_entitled)?;
        if state.own_password_delayed(user.id, self.source, now_ms) {
            return Err(Refusal::PasswordDelayed);
        }
        Refusal::LimitReached.unless(state.memory().has_room(state.level()))?;
        match &self.what {
            OwnPassword::Wrong => Ok(self.count(state, user, now_ms)),
            OwnPassword::Here(password) | OwnPassword::First { password, .. } if is_sealed(password) => {
                set_own(state, user, by, password.clone(), now_ms)
            }
            OwnPassword::Here(_) | OwnPassword::First { .. } => Err(Refusal::Invalid(Field::Password)),
            OwnPassword::InDirectory(_) if !may_be_asked_for(state, user) => Err(Refusal::NotAllowed),
            OwnPassword::InDirectory(_) => record_only(state, user, by, ChangeKind::OrderDirectoryPassword, None),
        }
    }

    fn count(&self, state: &State, user: &User, now_ms: u64) -> Decided {
        let source = SourceDigest::of_own(self.source);
        let previous = state
            .memory()
            .delays
            .find_at(&(user.id, source), state.expiry_time_ms());
        let delay = Delay::after(previous, now_ms);
        let revision = state.revision();
        let (record, user) = (recorded(user, self.node, ChangeKind::OwnPasswordWrong), user.id);
        let counted = Event::Login(LoginEvent::WrongPasswordCounted { user, source, delay });
        let events = vec![counted, record, Event::answered(self.request, revision)];
        Decided::done(revision, events)
    }
}

/// Whether the user's directory may be asked to make a change for the user.
fn may_be_asked_for(state: &State, user: &User) -> bool {
    user.is_active() && state.enabled_directory_of(user).is_some()
}

/// Records a directory's answer to the user's own order. The change has already happened there, so it cannot be refused
/// here.
pub(super) fn concluded_there(
    state: &State,
    user: &User,
    by: (Fingerprint, NodeId),
    stage: AskStage,
) -> Result<Decided, Refusal> {
    match stage {
        _ if user.origin.is_none() => Err(Refusal::Invalid(Field::Judgement)),
        AskStage::Ordered => Err(Refusal::Invalid(Field::Judgement)),
        AskStage::Done => changed_there(state, user, by, ChangeKind::ChangeOwnPassword),
        AskStage::Refused => record_only(state, user, by, ChangeKind::DirectoryPasswordRefused, None),
        AskStage::Unknown => changed_there(state, user, by, ChangeKind::DirectoryPasswordUnknown),
    }
}

/// The user's directory has the new password, or may have it: proofs by the previous one become void.
fn changed_there(state: &State, user: &User, by: (Fingerprint, NodeId), kind: ChangeKind) -> Result<Decided, Refusal> {
    concluded(state, user.without_password_proofs(state.next_revision()), by, kind)
}

/// Adds an audit record; changes nothing else but the remembered answers.
pub(super) fn record_only(
    state: &State,
    user: &User,
    (request, node): (Fingerprint, NodeId),
    kind: ChangeKind,
    also: Option<Event>,
) -> Result<Decided, Refusal> {
    Refusal::LimitReached.unless(state.memory().answers.len() + 1 < limits::ANSWERS)?;
    let revision = state.revision();
    let events = [
        recorded(user, node, kind),
        Event::Admin(AdminEvent::AnswerKept { request, revision }),
    ];
    Ok(Decided::done(revision, events.into_iter().chain(also).collect()))
}

/// Sets the user's own new password, and records it.
pub(super) fn set_own(
    state: &State,
    user: &User,
    by: (Fingerprint, NodeId),
    password: Sealed,
    now_ms: u64,
) -> Result<Decided, Refusal> {
    let changed = user.with_password(Some(password), state.policy(), state.next_revision(), now_ms);
    concluded(state, changed, by, ChangeKind::ChangeOwnPassword)
}

/// Saves a user whose password has changed, and records the change.
fn concluded(state: &State, user: User, by: (Fingerprint, NodeId), kind: ChangeKind) -> Result<Decided, Refusal> {
    Refusal::LimitReached.unless(state.memory().answers.len() < limits::ANSWERS)?;
    let ((request, node), id, revision) = (by, user.id, user.revision);
    let record = recorded(&user, node, kind);
    let kept = Event::Admin(AdminEvent::AnswerKept { request, revision });
    let events = vec![Event::user_saved(user), Event::delays_forgotten(id), record, kept];
    Ok(Decided::done(revision, events))
}

fn recorded(user: &User, node: NodeId, kind: ChangeKind) -> Event {
    Event::recorded(ChangeEntry::of_user(Actor::Owner { user: user.id }, node, kind, user))
}
