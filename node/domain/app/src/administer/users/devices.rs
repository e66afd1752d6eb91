//! Trusted devices: revoke them. [`crate::Authenticator::trust_device`] creates them.

use quorate_core::change::{RevokeDevice, RevokeDevices};
use quorate_core::{Actor, Change, DeviceId, Revision, UserId};

use super::Users;
use crate::administer::AdminError;

impl Users {
    /// Revokes a trusted device. Once this returns, no node waives a code for it, and earlier accepts that relied on it
    /// are no longer repeated.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn revoke_device(&self, actor: Actor, device: DeviceId) -> Result<(), AdminError> {
        let state = self.submitter.state();
        state.device(device).ok_or(AdminError::NotFound { what: "device" })?;
        let change = Change::RevokeDevice(RevokeDevice { device });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Revokes all trusted devices of a user.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn revoke_devices(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<(), AdminError> {
        self.submitter.read_user(user)?;
        let change = Change::RevokeDevices(RevokeDevices { user, expected });
        self.submitter.administer(actor, vec![change]).await
    }
}
