//! Remembers a browser as a trusted device of the user who has just logged in from it with a code. Issued by the node
//! that received the request.
//!
//! The permission does not depend on that node's word: an accept in which a code was proven leaves an *offer* in the
//! state, for a few minutes and for one device. Any change to the user or the user's tokens meanwhile voids it.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object},
    command::Actor,
    commands::decide::Decided,
    limits, names,
    stored::{
        event::{Event, SessionEvent},
        records::{Device, DeviceClaim, DeviceDigest, User},
        state::State,
    },
    values::{
        ids::{DeviceId, Fingerprint, NodeId},
        outcome::{Field, Refusal},
    },
};

/// A user whose login was accepted wants the browser to be trusted.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct TrustDevice {
    /// Random: a repeated proposal gets the same answer and creates one device.
    #[n(0)]
    pub request: Fingerprint,
    /// The accepted login.
    #[n(1)]
    pub login: Fingerprint,
    /// Random: the device's ID.
    #[n(2)]
    pub device: DeviceId,
    /// The digest by which the browser's new secret is recognised. The secret itself is in no log.
    #[n(3)]
    pub digest: DeviceDigest,
    /// The name that users know it by; may be empty.
    #[n(4)]
    pub name: Box<str>,
    /// The device that the browser was before, whoever trusted it: a browser belongs to one user.
    #[n(5)]
    pub former: Option<DeviceClaim>,
    /// The node that received the request.
    #[n(6)]
    pub node: NodeId,
}

impl TrustDevice {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        if let Some(decided) = Decided::repeated(state, self.request) {
            return Ok(decided);
        }
        if self.name.len() > limits::DEVICE_NAME_BYTES || !names::is_label(&self.name) {
            return Err(Refusal::Invalid(Field::Name));
        }
        let user = self.accepted(state)?;
        Refusal::IdTaken.unless(self.device != DeviceId(0) && state.device(self.device).is_none())?;
        let mut ends = self.evicted(state);
        ends.extend(displaced(state, user, &ends));
        Refusal::LimitReached.unless(state.device_count().saturating_sub(ends.len()) < limits::DEVICES)?;
        // Half of the remembered answers are reserved for administrators: users who log in must not be able to block
        // their work.
        Refusal::LimitReached.unless(state.memory().answers.len() < limits::ANSWERS / 2)?;
        let revision = state.next_revision();
        let mut events = Vec::with_capacity(2 * ends.len() + 3);
        for device in ends {
            events.push(Event::Session(SessionEvent::DeviceForgotten(device.id)));
            let owner = state.user(device.user).map_or(user, |owner| &**owner);
            events.push(self.recorded(user, ChangeKind::EvictDevice, device.id, owner));
        }
        events.push(Event::Session(SessionEvent::DeviceTrusted {
            login: self.login,
            device: self.made(state, user, now_ms),
        }));
        events.push(self.recorded(user, ChangeKind::TrustDevice, self.device, user));
        events.push(Event::answered(self.request, revision));
        Ok(Decided::done(revision, events))
    }

    /// The user whose login was accepted, if a device may be trusted after it and nothing has changed since.
    fn accepted<'a>(&self, state: &'a State) -> Result<&'a User, Refusal> {
        // A machine's offer is for its offline credential.
        let offer = state.memory().offers.find(&self.login);
        let offer = offer.filter(|it| !state.is_machine_client(it.client));
        let offer = offer.ok_or(Refusal::NotFound)?;
        let user = state.user(offer.user).ok_or(Refusal::NotFound)?;
        let is_same = user.revision == offer.revision && state.epochs(offer.client, offer.user) == Some(offer.epochs);
        Refusal::Stale.unless(is_same)?;
        Refusal::NotAllowed.unless(user.may_trust(state.policy()))?;
        Ok(user)
    }

    /// The browser's previous device, if it still exists and the proof is right.
    fn evicted<'a>(&self, state: &'a State) -> Vec<&'a Device> {
        let is_it = |proof: &DeviceClaim| state.device(proof.device).filter(|device| device.claim() == *proof);
        let former = self.former.as_ref().and_then(is_it);
        former.map(|device| &**device).into_iter().collect()
    }

    fn made(&self, state: &State, user: &User, now_ms: u64) -> Device {
        let offer = state.memory().offers.find(&self.login);
        let lasts_ms = state.policy().role(user.role).trust_ms;
        Device {
            id: self.device,
            user: user.id,
            digest: self.digest,
            name: self.name.clone(),
            trusted_ms: now_ms,
            expires_ms: now_ms.saturating_add(lasts_ms),
            used_ms: None,
            proof: offer.and_then(|offer| offer.proof.clone()),
        }
    }

    fn recorded(&self, by: &User, kind: ChangeKind, device: DeviceId, owner: &User) -> Event {
        let (actor, object) = (Actor::Owner { user: by.id }, Object::Device(device, owner.id));
        Event::recorded(ChangeEntry::new(actor, self.node, kind, object, owner.name.to_string()))
    }
}

/// The user's oldest devices, as many as must make room for a new one.
fn displaced<'a>(state: &'a State, user: &User, ends: &[&Device]) -> Vec<&'a Device> {
    let stays = |device: &&Device| ends.iter().all(|end| end.id != device.id);
    let kept = Vec::from_iter(state.devices_of(user.id).map(|device| &**device).filter(stays));
    let too_many = (kept.len() + 1).saturating_sub(limits::DEVICES_PER_USER);
    kept.into_iter().take(too_many).collect()
}
