//! Trusted devices: what a browser stores, how it is parsed, and how a device becomes trusted.
//!
//! A browser stores `qbd1-<id>-<secret>` (see [`crate::clients::secret_text`]). The state has the SHA-256 of the
//! secret: 256 random bits need no slow hash, and every node has to compare it, so it is not sealed. The plan decides
//! whether a device counts ([`quorate_core::plan`]), not this module.

use std::sync::Arc;

use quorate_core::command::TrustDevice;
use quorate_core::{
    Browser, Command, Device, DeviceClaim, DeviceDigest, DeviceId, Fingerprint, Outcome, Refusal, limits as core_limits,
};
use quorate_message::{FieldError, msg};
use sha2::{Digest, Sha256};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::{Authenticator, PresentedBrowser};
use crate::clients::fields::FieldErrors;
use crate::clients::secret_text::{self, SECRET_BYTES};
use crate::limits;
use crate::ports::{ProposeError, Proposed};

const PREFIX: &str = "qbd1";

/// A user's wish, right after a login, to have the browser remembered.
pub struct TrustRequest {
    /// The fingerprint of the accepted login.
    pub login: Fingerprint,
    /// The display name of the device, such as `Firefox on Linux`; may be empty.
    pub name: String,
    /// What the browser stored before. That device is revoked, even if another user trusted it.
    pub presented: Option<Zeroizing<String>>,
}

/// A newly trusted device.
pub struct TrustedDevice {
    pub device: Arc<Device>,
    /// What the browser has to store until [`Device::expires_ms`]. Shown only this once.
    pub text: Zeroizing<String>,
}

/// Why a device was not trusted.
#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    /// The name is not valid.
    #[error("the name of the device is not valid")]
    Name(Vec<FieldError>),
    /// There was no recent login with a code by a user who may trust devices, or something has changed since. All cases
    /// get the same answer.
    #[error("this device cannot be trusted right now")]
    NotNow,
    /// The limit for trusted devices is reached.
    #[error("the limit for trusted devices is reached")]
    Full,
    /// The cluster did not accept the command.
    #[error("the cluster did not answer")]
    Unanswered(#[source] ProposeError),
}

impl Authenticator {
    /// Trusts the browser from which a user logged in with a code in the last few minutes. Each such login can create
    /// one device, on any node.
    ///
    /// # Errors
    /// [`TrustError`].
    pub async fn trust_device(&self, wish: TrustRequest) -> Result<TrustedDevice, TrustError> {
        let mut errors = FieldErrors::default();
        check_name(&mut errors, "name", &wish.name);
        errors.finish().map_err(TrustError::Name)?;
        let id = DeviceId(self.deps.random_id());
        let secret: Zeroizing<[u8; SECRET_BYTES]> = Zeroizing::new(self.deps.random());
        let command = Command::TrustDevice(TrustDevice {
            request: Fingerprint(self.deps.random()),
            login: wish.login,
            device: id,
            digest: digest(&*secret),
            name: wish.name.into(),
            former: wish.presented.and_then(|text| device_claim(&text)),
            node: self.deps.node,
        });
        let deadline = Instant::now() + limits::LOGIN_DEADLINE;
        let proposed = self.deps.propose(&command, deadline).await;
        let Proposed { index, outcome } = proposed.map_err(TrustError::Unanswered)?;
        match outcome {
            Outcome::Done { .. } => {}
            Outcome::Refused(Refusal::LimitReached) => return Err(TrustError::Full),
            _ => return Err(TrustError::NotNow),
        }
        let applied = self.deps.replica.wait_applied(index, deadline).await;
        applied.map_err(|_| TrustError::Unanswered(ProposeError::Unknown))?;
        let device = self.deps.state().device(id).cloned().ok_or(TrustError::NotNow)?;
        let text = secret_text::text(PREFIX, id.0, &secret);
        Ok(TrustedDevice { device, text })
    }
}

/// What the login conversation learns about a browser. Any text that is not one of ours counts as no device.
pub(in crate::authenticate) fn read(presented: &PresentedBrowser) -> Browser {
    Browser {
        device: presented.device.as_ref().and_then(|text| device_claim(text)),
        sso: presented.sso,
        is_stepped_up: false,
        for_device: presented.for_device,
        requested: presented.requested.map(|it| it.preferred),
    }
}

/// Whether a text has the format of what browsers store.
pub(in crate::authenticate) fn is_device_text(text: &str) -> bool {
    device_claim(text).is_some()
}

pub(crate) fn device_claim(text: &str) -> Option<DeviceClaim> {
    let (id, secret) = secret_text::parse(PREFIX, text)?;
    Some(DeviceClaim {
        device: DeviceId(id),
        digest: digest(&secret),
    })
}

fn digest(secret: &[u8]) -> DeviceDigest {
    DeviceDigest(Sha256::digest(secret).into())
}

/// Checks the name of a device, which may be empty and has its own maximum length.
pub(in crate::authenticate) fn check_name(errors: &mut FieldErrors, field: &str, name: &str) {
    errors.check_label(field, name, true);
    let max = core_limits::DEVICE_NAME_BYTES;
    if name.len() > max {
        errors.add(field, msg::is_too_long_for_browser(), msg::use_at_most_utf8_bytes(max));
    }
}
