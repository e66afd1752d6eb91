//! The data of a login whose packet is known to be genuine.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::login::Credential;
use quorate_core::risk::SeenBrowser;
use quorate_core::{Attribute, Client, ClientId, Fingerprint, NetworkLogin, SsoClaim};
use sha2::{Digest, Sha256};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::RequestedStrength;
use super::factors::patience::WaitingNas;

/// An Access-Request whose Message-Authenticator and secret were correct.
pub struct AccessRequest {
    /// The client whose secret the packet was signed with.
    pub client: Arc<Client>,
    /// User-Name as received, at most 253 bytes.
    pub user_name: Vec<u8>,
    /// What the user presents. Typed text is as it was received, without padding.
    pub credential: Credential,
    /// Set for RADIUS methods other than PAP.
    pub network: Option<NetworkLogin>,
    /// The State attribute, if this answers a challenge.
    pub state: Option<Vec<u8>>,
    /// The source address of the packet.
    pub source: IpAddr,
    /// Calling-Station-Id, at most 253 bytes.
    pub calling_station_id: Option<Vec<u8>>,
    /// NAS-Identifier, at most 253 bytes.
    pub nas_identifier: Option<Vec<u8>>,
    /// Other attributes that rules may use, each once, sorted by kind.
    pub attributes: Vec<Attribute>,
    /// [`fingerprint`] of the datagram, or a digest of everything that an application sent.
    pub fingerprint: Fingerprint,
    /// Where the user's session is, by all that the NAS says about it. The same in every request for the same login.
    /// `None` if it does not say enough to tell two users apart.
    pub session: Option<Vec<u8>>,
    /// The NAS, if a login may wait for a phone for as long as the NAS waits. Otherwise it waits no longer than others.
    pub nas: Option<Arc<dyn WaitingNas>>,
    /// When it was received, for deadlines.
    pub received: Instant,
    /// When it was received, in ms since 1970, for the audit and the code's timestep.
    pub received_ms: u64,
    /// The browser, if the login comes from one and not through RADIUS.
    pub browser: Option<PresentedBrowser>,
    /// The user agent and the device cookie, for the risk rating.
    pub seen_browser: Option<SeenBrowser>,
}

/// What a login knows about the browser that it comes from.
#[derive(Default)]
pub struct PresentedBrowser {
    /// What the browser stored when it was remembered as a device, if it presents something. Not verified yet.
    pub device: Option<Zeroizing<String>>,
    /// The single sign-on session that the login relies on, from its sealed cookie.
    pub sso: Option<SsoClaim>,
    /// In the device flow: the address of the device that the user signs in for.
    pub for_device: Option<IpAddr>,
    /// The strength that the client requests.
    pub requested: Option<RequestedStrength>,
}

/// Identifies a repeated packet on every node: the first half of SHA-256 over client and datagram. `datagram` must end
/// at the packet's Length; what follows is padding (RFC 2865 section 3).
#[must_use]
pub fn fingerprint(client: ClientId, datagram: &[u8]) -> Fingerprint {
    let full = Sha256::new()
        .chain_update(client.0.to_be_bytes())
        .chain_update(datagram)
        .finalize();
    let half = full.first_chunk().expect("invariant: SHA-256 gives more than 16 bytes");
    Fingerprint(*half)
}
