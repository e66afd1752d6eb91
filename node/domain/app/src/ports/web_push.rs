//! Port for waking phones.

use async_trait::async_trait;
use zeroize::Zeroizing;

/// Sends wake-up messages through the push services of browsers.
#[async_trait]
pub trait WebPush: Send + Sync {
    /// Whether its keys belong together, and the operator allows its push service.
    fn serves(&self, subscription: &Subscription) -> bool;

    /// Sends one message, once. `portals` are the URLs at which the service might find the operator.
    async fn wake(&self, subscription: &Subscription, portals: &[String]) -> PushOutcome;
}

/// Where a browser is reached, and the P-256 key pair to which its push service restricts that (RFC 8292, section 4).
pub struct Subscription {
    pub endpoint: String,
    pub private_key: Zeroizing<[u8; 32]>,
    pub public_key: [u8; 65],
}

/// What became of a message.
#[derive(Debug, PartialEq, Eq)]
pub enum PushOutcome {
    Sent,
    /// The subscription no longer exists.
    Gone,
    Failed(String),
}
