//! The session store that rustls sees. Each connection has its own, and nothing that is put into it can be read back:
//! rustls stores a session when the handshake ends, before the user has proven anything (RFC 5281 §7.5).

use std::fmt;
use std::mem::take;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::{Fingerprint, RadiusMethod};
use rustls::server::StoresServerSessions;
use zeroize::Zeroizing;

use crate::exchange::Carrier;

/// Finds a session that has passed every factor, by its TLS session ID or ticket.
pub type SessionLookup = Arc<dyn Fn(&[u8]) -> Option<StoredSession> + Send + Sync>;

/// A session that may be resumed.
pub struct StoredSession {
    pub id: Fingerprint,
    pub user_name: Vec<u8>,
    pub method: RadiusMethod,
    /// [`NewSession::secret`].
    pub secret: Zeroizing<Vec<u8>>,
}

/// The TLS session of a conversation.
pub struct NewSession {
    /// The session ID of TLS 1.2, or the ticket of TLS 1.3.
    pub id: Vec<u8>,
    /// The master secret and the client's certificates, as rustls encodes them.
    pub secret: Zeroizing<Vec<u8>>,
}

pub(crate) struct Sessions {
    kind: u8,
    lookup: Option<SessionLookup>,
    /// The last session that rustls was given. If it resumes a session, it is this one.
    pub found: Mutex<Option<StoredSession>>,
    pub captured: Mutex<Option<NewSession>>,
}

impl Sessions {
    /// For a connection of this EAP type. Sessions of other types are not resumed.
    pub(crate) fn new(kind: u8, lookup: Option<SessionLookup>) -> Self {
        Self {
            kind,
            lookup,
            found: Mutex::default(),
            captured: Mutex::default(),
        }
    }
}

impl StoresServerSessions for Sessions {
    fn put(&self, id: Vec<u8>, secret: Vec<u8>) -> bool {
        let secret = Zeroizing::new(secret);
        *self.captured.lock() = self.can_cache().then_some(NewSession { id, secret });
        self.can_cache()
    }

    fn get(&self, id: &[u8]) -> Option<Vec<u8>> {
        let stored = self.lookup.as_ref()?(id);
        let mut stored = stored.filter(|stored| Carrier::Radius.type_of(stored.method) == Some(self.kind))?;
        let secret = take(&mut *stored.secret);
        *self.found.lock() = Some(stored);
        Some(secret)
    }

    /// Tickets have to be single-use only for early data, which is off.
    fn take(&self, id: &[u8]) -> Option<Vec<u8>> {
        self.get(id)
    }

    fn can_cache(&self) -> bool {
        self.lookup.is_some()
    }
}

impl fmt::Debug for Sessions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sessions").finish_non_exhaustive()
    }
}
