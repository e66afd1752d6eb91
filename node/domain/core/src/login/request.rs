use std::{borrow::Cow, net::IpAddr, sync::Arc};

use quorate_chap::Response;
use zeroize::Zeroizing;

use crate::{
    command::Failure,
    login::PasskeyAnswer,
    risk::{Location, Rating},
    stored::{
        configured::ClientId,
        records::{Attribute, Browser, NetworkLogin, UserName},
    },
    values::ids::{ConversationId, Fingerprint, LoginDigest, NodeId, ProofDigest},
};

/// What a request presents to prove who the user is. It contains secrets, so it has no `Debug`.
#[derive(Clone)]
pub enum Credential {
    /// What the user typed, by PAP, on a page or over the API. The login conversation expects it in UTF-8.
    Typed(Zeroizing<Vec<u8>>),
    /// Nothing: the device sent a name alone.
    Absent,
    /// The answer of a passkey.
    Passkey {
        /// The result of verifying the signature.
        answer: PasskeyAnswer,
        /// The signature, which tells one answer to a challenge from another.
        signature: Box<[u8]>,
    },
    /// A CHAP or MS-CHAPv2 response, calculated from what the user typed.
    Response(Box<Response>),
    /// Nothing that can be checked. The login is rejected for this reason.
    Refused(Failure),
}

impl Credential {
    /// What the user typed; empty if the credential is not clear text.
    pub fn typed(&self) -> &[u8] {
        match self {
            Credential::Typed(text) => text,
            Credential::Absent | Credential::Passkey { .. } | Credential::Response(_) | Credential::Refused(_) => &[],
        }
    }

    /// The bytes by which a repeated request is recognised.
    pub fn identity(&self) -> Cow<'_, [u8]> {
        Cow::Borrowed(match self {
            Credential::Typed(text) => text,
            Credential::Passkey { signature, .. } => signature,
            Credential::Response(response) => return response.identity().into(),
            Credential::Absent | Credential::Refused(_) => &[],
        })
    }
}

/// One Access-Request, reduced to what is needed to judge it. It contains the user's input, so it has no `Debug`.
#[derive(Clone)]
pub struct Request {
    /// The client whose secret verified the Message-Authenticator.
    pub client: ClientId,
    /// The canonical name; none if the received one cannot be made canonical, so no user can have it.
    pub user: Option<UserName>,
    /// User-Name as received, up to 253 bytes, but without a code.
    pub user_name: Box<[u8]>,
    /// The code that was appended to the user name.
    pub name_code: Option<Zeroizing<Vec<u8>>>,
    /// Set for RADIUS methods other than PAP.
    pub network: Option<Box<NetworkLogin>>,
    /// What the user presents.
    pub credential: Credential,
    /// Digest of client and datagram.
    pub fingerprint: Fingerprint,
    /// What stays the same if the device sends this first packet again as another request; none if that cannot be told.
    pub login: Option<LoginDigest>,
    /// The conversation that this first packet continued when it was judged before; none if it was not.
    pub begun: Option<ConversationId>,
    /// Keyed digest of the credential.
    pub proof: ProofDigest,
    /// When it was received, by this node's clock, in ms since 1970.
    pub received_ms: u64,
    /// This node.
    pub node: NodeId,
    /// The address that it came from.
    pub source: IpAddr,
    /// Calling-Station-Id, up to 253 bytes.
    pub calling_station_id: Option<Box<[u8]>>,
    /// NAS-Identifier, up to 253 bytes.
    pub nas_identifier: Option<Box<[u8]>>,
    /// Other attributes that rules can match: each at most once, sorted by kind.
    pub attributes: Box<[Attribute]>,
    /// The browser that the login comes from, if any.
    pub browser: Option<Browser>,
    /// Where the user's address is.
    pub location: Option<Location>,
    /// The rating by [`crate::plan::risk_policy`], if there is such a policy.
    pub rating: Option<Arc<Rating>>,
}
