//! A genuine Access-Request with an EAP message, and the logins that are made from such requests.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_app::{AccessRequest, split_name_code};
use quorate_core::{Attribute, Client, Fingerprint, NameOwner, NetworkLogin, OuterName};
use quorate_eap::Login;
use quorate_radius::{AttributeType, Packet, SharedSecret};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::accounting::name_without_code;
use crate::intake::attributes;

pub(crate) struct EapRequest {
    pub client: Arc<Client>,
    /// The secret that the packet was signed with.
    pub secret: SharedSecret,
    pub packet: Zeroizing<Vec<u8>>,
    pub parsed: quorate_radius::AccessRequest,
    pub source: IpAddr,
    /// When a node received the packet from the NAS.
    pub received: Instant,
}

impl EapRequest {
    /// `None` if the request starts a conversation. Some devices then still send the State of the previous one.
    pub(super) fn state(&self) -> Option<&[u8]> {
        self.parsed
            .state
            .as_deref()
            .filter(|_| !quorate_eap::is_opening(&self.parsed.eap))
    }

    /// User-Name, unless it is missing or is the name that is authenticated. Its owner still has to be looked up.
    pub(super) fn outer_name(&self, authenticated: &[u8]) -> Option<OuterName> {
        let received = &self.parsed.user_name;
        if received.is_empty() || split_name_code(received).0 == authenticated {
            return None;
        }
        let packet = Packet::decode(&self.packet).ok();
        let session = packet.as_ref().and_then(|it| it.first(AttributeType::ACCT_SESSION_ID));
        Some(OuterName {
            name: name_without_code(received).into(),
            owner: NameOwner::OtherUser,
            session: session.map(OuterName::session_of),
        })
    }

    pub(super) fn origin(&self) -> Origin {
        Origin {
            client: Arc::clone(&self.client),
            source: self.source,
            calling_station_id: self.parsed.calling_station_id.clone(),
            nas_identifier: self.parsed.nas_identifier.clone(),
            attributes: Packet::decode(&self.packet)
                .as_ref()
                .map(attributes)
                .unwrap_or_default(),
        }
    }
}

/// Where a conversation comes from. The outer name is taken from the packet that completes the login.
pub(super) struct Origin {
    pub client: Arc<Client>,
    source: IpAddr,
    pub calling_station_id: Option<Vec<u8>>,
    nas_identifier: Option<Vec<u8>>,
    attributes: Vec<Attribute>,
}

impl Origin {
    /// The request for a login from here that starts now.
    pub(super) fn access(&self, login: Login, fingerprint: Fingerprint, now_ms: u64) -> AccessRequest {
        AccessRequest {
            client: Arc::clone(&self.client),
            user_name: login.user_name.to_vec(),
            credential: login.credential,
            network: login.method.map(|method| NetworkLogin {
                certificate: login.certificate,
                sid: login.sid,
                rejected_certificate: login.rejected_certificate,
                session: login.session,
                ..NetworkLogin::new(method)
            }),
            state: None,
            source: self.source,
            calling_station_id: self.calling_station_id.clone(),
            nas_identifier: self.nas_identifier.clone(),
            attributes: self.attributes.clone(),
            fingerprint,
            session: None,
            nas: None,
            received: Instant::now(),
            received_ms: now_ms,
            browser: None,
            seen_browser: None,
        }
    }
}
