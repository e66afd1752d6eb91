//! Notices that this node and a peer have certificates from different CAs, as after a missed rotation.
//!
//! Caveat: a failed handshake does not prove who was at the other end. Use this only to explain an outage.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quinn::{Connection, ConnectionError, TransportErrorCode};
use rustls::AlertDescription;
use tokio::time::Instant;

use crate::limits;

/// When a connection of this node last failed because one side did not know the other's CA.
#[derive(Default)]
pub struct Distrust(Mutex<Option<Instant>>);

impl Distrust {
    pub fn is_recent(&self) -> bool {
        let last = *self.0.lock();
        last.is_some_and(|at| at.elapsed() < Duration::from_millis(limits::DISTRUST_MS))
    }

    pub fn note(&self, error: &ConnectionError) {
        let code = match error {
            ConnectionError::TransportError(error) => error.code,
            ConnectionError::ConnectionClosed(close) => close.error_code,
            _ => return,
        };
        if code == TransportErrorCode::crypto(AlertDescription::UnknownCA.into()) {
            *self.0.lock() = Some(Instant::now());
        }
    }

    /// In TLS 1.3, a client's handshake is complete before the server has checked the client's certificate. A refusal
    /// therefore arrives as the end of an open connection.
    pub fn watch(self: &Arc<Self>, connection: Connection) -> Watch {
        Watch(self.clone(), connection)
    }
}

/// Notes why its connection has ended when it is dropped.
pub struct Watch(Arc<Distrust>, Connection);

impl Drop for Watch {
    fn drop(&mut self) {
        if let Some(error) = self.1.close_reason() {
            self.0.note(&error);
        }
    }
}
