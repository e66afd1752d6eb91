//! What users change of their own: factors, trusted browsers, language. This needs a session and no permission. Issued
//! by the node that the browser asks, which has compared the codes and has checked that the session is fresh.
//!
//! What a session may do is decided here ([`Owner`]), so a page that was opened before a token was blocked, or before
//! someone else registered a first factor, achieves nothing.

mod factors;
mod owner;

use minicbor::{Decode, Encode};

pub use self::owner::is_enough_to_enrol;
pub use self::{
    factors::{NewFactor, NewPasskey},
    owner::Owner,
};
use crate::{
    audit::{ChangeEntry, ChangeKind, Difference, Value},
    change::{RevokeDevice, SetLocal, SetTrip},
    command::Actor,
    commands::decide::Decided,
    gate::Trigger,
    limits,
    method::Use,
    risk::Trip,
    stored::{
        event::{AdminEvent, Event, SessionEvent},
        records::{Local, Used, User},
        state::{SendCount, State},
    },
    values::{
        ids::{DeviceId, Fingerprint, NodeId, TokenId},
        outcome::Refusal,
    },
};

/// A user's change to the user's own account.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ChangeOwn {
    /// Random: a repeated proposal is answered as before.
    #[n(0)]
    pub request: Fingerprint,
    /// A session.
    #[n(1)]
    pub actor: Actor,
    /// The node that received the request.
    #[n(2)]
    pub node: NodeId,
    /// What happens.
    #[n(3)]
    pub change: OwnAction,
}

/// What users can do for themselves.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub enum OwnAction {
    /// Registers a passkey, and ends its ceremony.
    #[n(0)]
    AddPasskey(#[n(0)] NewPasskey),
    /// Gives a token this name.
    #[n(1)]
    Rename(#[n(0)] TokenId, #[n(1)] Box<str>),
    /// Deletes a token.
    #[n(2)]
    Remove(#[n(0)] TokenId),
    /// Creates a token. Recovery codes are in use at once; any other is awaited.
    #[n(3)]
    Add(#[n(0)] NewFactor),
    /// Puts an awaited token into use by its first code. Without a use, counts a wrong guess at a code that was sent.
    #[n(4)]
    Confirm(#[n(0)] TokenId, #[n(1)] Option<Use>),
    /// Sets the clock or counter of a token by two consecutive codes. These also confirm an awaited one.
    #[n(5)]
    Resync(#[n(0)] TokenId, #[n(1)] Used),
    /// Revokes a trusted browser.
    #[n(6)]
    RevokeDevice(#[n(0)] DeviceId),
    /// Sets the language of messages.
    #[n(7)]
    ChooseLanguage(#[n(0)] Box<str>),
    /// Reports that the login with this number in the audit was someone else's. Ends all sessions and all trust.
    #[n(8)]
    DisownLogin(#[n(0)] u64),
    /// Someone else has the token that the awaited one is to replace. It stops working now, not when that is in use.
    #[n(9)]
    DisownReplaced(#[n(0)] TokenId),
    /// Announces or cancels a trip.
    #[n(10)]
    SetTrip(#[n(0)] Option<Trip>),
}

impl ChangeOwn {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let (request, memory) = (self.request, state.memory());
        if let Some(decided) = Decided::repeated(state, request) {
            return Ok(decided);
        }
        let owner = Owner::of(state, self.actor, self.node, now_ms)?;
        let count = SendCount::of_own_changes(owner.user.id, now_ms);
        // An intruder must not be able to use up the means of throwing them out.
        let protects = matches!(self.change, OwnAction::RevokeDevice(_) | OwnAction::DisownLogin(_));
        Refusal::ChangeLimit.unless(protects || memory.sends(count) < limits::OWN_CHANGES_PER_DAY)?;
        // Half of the remembered answers are reserved for administrators.
        if memory.answers.len() >= limits::ANSWERS / 2 || !(protects || memory.has_room_to_send()) {
            return Err(Refusal::LimitReached);
        }
        let mut events = match &self.change {
            OwnAction::AddPasskey(new) => owner.add_passkey(new),
            OwnAction::Rename(token, name) => owner.rename(*token, name),
            OwnAction::Remove(token) => owner.remove(*token),
            OwnAction::Add(new) => owner.add(new),
            OwnAction::Confirm(token, used) => owner.confirm(*token, *used),
            OwnAction::DisownReplaced(token) => owner.disown_replaced(*token),
            OwnAction::Resync(token, used) => owner.resync(*token, *used),
            OwnAction::RevokeDevice(device) => owner.revoke(*device),
            OwnAction::SetTrip(trip) => {
                // A trip turns notices off, so a password must not be enough for it.
                Refusal::NotAllowed.unless(owner.may_change_factors())?;
                let (user, trip) = (owner.user.id, trip.clone());
                owner.make(ChangeKind::SetTrip, &SetTrip { user, trip })
            }
            OwnAction::ChooseLanguage(language) => owner.choose(language),
            OwnAction::DisownLogin(seq) => Ok(disowned(state, self.actor, self.node, owner.user, Some(*seq))),
        }?;
        let revision = state.next_revision();
        events.extend((!protects).then(|| Event::counted([count])));
        events.push(Event::answered(request, revision));
        Ok(Decided::done(revision, events))
    }
}

impl Owner<'_> {
    fn revoke(&self, device: DeviceId) -> Result<Vec<Event>, Refusal> {
        let own = self.state.device(device).filter(|device| device.user == self.user.id);
        own.ok_or(Refusal::NotFound)?;
        self.make(ChangeKind::RevokeDevice, &RevokeDevice { device })
    }

    fn choose(&self, language: &str) -> Result<Vec<Event>, Refusal> {
        Refusal::OfDirectory.unless(self.user.origin.iter().all(|origin| origin.language.is_empty()))?;
        let local = Local {
            language: language.into(),
            ..self.user.local.as_deref().cloned().unwrap_or_default()
        };
        let (user, expected) = (self.user.id, None);
        self.make(ChangeKind::ChooseLanguage, &SetLocal { user, expected, local })
    }
}

/// A user says that a login was someone else's; `seq` is its number in the audit, if it has one yet.
pub(crate) fn disowned(state: &State, actor: Actor, node: NodeId, user: &User, seq: Option<u64>) -> Vec<Event> {
    let login = |seq| Difference {
        setting: "login".into(),
        old: None,
        new: Some(Value::Number(seq)),
    };
    let mut entry = ChangeEntry::of_user(actor, node, ChangeKind::DisownLogin, user);
    entry.differences = seq.map(|seq| [login(seq)].into());
    let revision = state.next_revision();
    let mut saved = user.revised(revision);
    saved.void_accepts();
    vec![
        Event::user_saved(saved),
        Event::Admin(AdminEvent::RevisionSpent(revision)),
        Event::Session(SessionEvent::SignedOut(user.id, Trigger::Compromise)),
        Event::recorded(entry),
    ]
}
