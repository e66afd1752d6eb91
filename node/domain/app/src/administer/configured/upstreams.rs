//! The shared secrets of upstreams.

use quorate_core::{Sealed, Upstream, UpstreamId, UpstreamSettings};
use quorate_message::msg;
use quorate_seal::{KeyRing, SealError};
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};
use crate::cluster::aad::secret_aad;
use crate::limits;
use crate::ports::{Destination, RedirectedSecret};

impl ConfiguredObjects {
    /// Seals the shared secret of an upstream. An empty one keeps the stored secret, unless a server was added: one
    /// request would let that server guess the secret offline.
    pub fn set_upstream_secret(&self, edit: &mut Edit<UpstreamId>, secret: &str) {
        if !secret.is_empty() {
            // There is no minimum, because the other server's administrator has chosen the secret.
            let (errors, max) = (&mut edit.draft.errors, *limits::SECRET_CHARS.end());
            errors.require(secret.len() <= max, "secret", msg::is_longer_than(max), None);
            errors.require(
                !secret.contains(char::is_control),
                "secret",
                msg::has_line_break(),
                None,
            );
            edit.draft.settings.secret = self.seal(edit.id, secret.as_bytes());
        } else if edit.draft.settings.radsec_profile.is_some() {
            edit.draft.settings.secret = Sealed::default();
        } else if let Some(previous) = edit.previous() {
            let redirected =
                RedirectedSecret::find("secret", &destination(previous), &destination(&edit.draft.settings));
            self.check_redirected(edit, redirected);
        }
    }
}

/// The secret that an upstream's packets are signed with. That of RadSec is fixed (RFC 6614, section 2.3).
///
/// # Errors
/// [`SealError`], if this node's keys do not open it.
pub fn upstream_secret(keys: &KeyRing, upstream: &Upstream) -> Result<Zeroizing<Vec<u8>>, SealError> {
    match upstream.radsec_profile {
        Some(_) => Ok(b"radsec".to_vec().into()),
        None => keys.open(secret_aad(upstream.id), upstream.secret.as_bytes()),
    }
}

fn destination(settings: &UpstreamSettings) -> Destination {
    Destination::new(settings.servers.iter().map(|server| ("servers", server)))
}
