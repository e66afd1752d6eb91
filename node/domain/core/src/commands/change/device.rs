//! Revokes trusted devices.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{
        Decide, Effect, Terms,
        user::{revised_user, saved},
    },
    stored::{
        event::{Event, SessionEvent},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::{DeviceId, Revision, UserId},
        outcome::Refusal,
    },
};

/// Revokes a trusted device, effective as soon as this is acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RevokeDevice {
    #[n(0)]
    pub device: DeviceId,
}

/// Revokes all trusted devices of a user, and any pending offer to trust one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RevokeDevices {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl Decide for RevokeDevice {
    fn terms(&self, state: &State) -> Terms {
        let user = state.device(self.device).map_or(UserId(0), |device| device.user);
        Terms::new(ChangeKind::RevokeDevice, Permission::RevokeDevices).of(user)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let device = state.device(self.device).ok_or(Refusal::NotFound)?;
        let user = state.user(device.user).ok_or(Refusal::NotFound)?;
        let (name, device, user) = (user.name.to_string(), device.id, user.id);
        let event = Event::Session(SessionEvent::DeviceRevoked { device, user });
        Ok(Effect::new(Object::Device(device, user), name, vec![event]))
    }
}

impl Decide for RevokeDevices {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RevokeDevices, Permission::RevokeDevices).of(self.user)
    }

    /// The new epoch revokes the devices, and voids every remembered accept: one of them may have relied on a device.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = revised_user(state, self.user, self.expected, revision)?;
        user.void_accepts();
        Ok(saved(user))
    }
}
