//! What changes in a packet on its way through the proxy.

use quorate_app::ProxyRoute;
use quorate_core::Upstream;
use quorate_core::reply::dictionary;
use quorate_radius::{
    AccessRequest, AttributeType, Code, EncodeError, Packet, Protocol, ReceivedAttribute, Reply, Request,
};
use quorate_upstream::Answered;

use crate::judge::ReturnPath;

/// The start of the State in a proxied challenge.
const STATE_PREFIX: &[u8] = b"qpx";

/// RFC 3748 §4 and §5.
const EAP_RESPONSE: u8 = 2;
const EAP_FAILURE: u8 = 4;
const EAP_IDENTITY: u8 = 1;

/// The proxied conversation that a request continues.
pub(super) fn conversation(request: &AccessRequest) -> Option<&[u8]> {
    request.state.as_deref()?.strip_prefix(STATE_PREFIX)
}

/// Whether a request answers a challenge of this cluster.
pub(super) fn continues_local_login(request: &AccessRequest) -> bool {
    request.state.is_some() && conversation(request).is_none() && !is_identity(request)
}

/// An identity gives a conversation its user name. It has our own State if this cluster has answered an EAP-Start.
pub(super) fn is_identity(request: &AccessRequest) -> bool {
    matches!(request.eap[..], [EAP_RESPONSE, _, _, _, EAP_IDENTITY, ..])
}

/// The request for the upstream, without its State.
pub(super) fn request(packet: &Packet<'_>, parsed: &AccessRequest, route: &ProxyRoute) -> Request {
    // MS-CHAPv2 responses and EAP identities contain the whole name, and would no longer match.
    let can_strip = matches!(parsed.protocol, Protocol::Pap | Protocol::Chap);
    let stripped = route.stripped_name.as_deref().filter(|_| can_strip);
    let mut request = Request::new(Code::AccessRequest);
    for attribute in packet.attributes() {
        request = match attribute.kind {
            AttributeType::USER_NAME => {
                request.attribute(attribute.kind, stripped.map_or(attribute.value, str::as_bytes))
            }
            AttributeType::USER_PASSWORD => request.password(&parsed.password),
            AttributeType::MESSAGE_AUTHENTICATOR | AttributeType::STATE | AttributeType::TUNNEL_PASSWORD => request,
            kind => request.attribute(kind, attribute.value),
        };
    }
    // The challenge was the Request Authenticator, which changes.
    if parsed.protocol == Protocol::Chap && packet.first(AttributeType::CHAP_CHALLENGE).is_none() {
        request = request.attribute(AttributeType::CHAP_CHALLENGE, &packet.authenticator());
    }
    request
}

/// The challenge for the NAS, whose State leads to the same server.
pub(super) fn challenge(answered: &Answered) -> Reply {
    Reply::challenge(&[STATE_PREFIX, &answered.conversation()].concat())
}

/// Completes the reply. It has only the attributes that the authentication needs, and those that are allowed for this
/// upstream: a foreign server must not choose a VLAN, a role or another user name here.
pub(super) fn reply(
    mut reply: Reply,
    answered: &Answered,
    upstream: &Upstream,
    back: &ReturnPath,
) -> Result<Reply, EncodeError> {
    let allowed = upstream
        .allowed_attributes
        .iter()
        .filter_map(|name| dictionary::named(name));
    let allowed = Vec::from_iter(
        allowed
            .filter(|it| it.refused.is_none())
            .map(|it| (it.vendor, it.number)),
    );
    for attribute in answered.reply.attributes.iter().filter(|it| !has_markup(it)) {
        let ReceivedAttribute { vendor, kind, value } = attribute;
        if attribute.is_for_authentication() || allowed.contains(&(*vendor, *kind)) {
            reply.try_add(&back.reply_to, back.sender.secret(), *vendor, *kind, value)?;
        }
    }
    Ok(reply)
}

/// Some devices show a Reply-Message in a web page without escaping it.
fn has_markup(attribute: &ReceivedAttribute) -> bool {
    (attribute.vendor, attribute.kind) == (0, AttributeType::REPLY_MESSAGE.0) && attribute.value.contains(&b'<')
}

/// The proxy's own reject.
pub(super) fn reject(request: &AccessRequest) -> Reply {
    match request.eap.get(1) {
        Some(&identifier) => Reply::reject().eap(&[EAP_FAILURE, identifier, 0, 4]),
        None => Reply::reject().mschap_error(&request.reply_to, quorate_chap::MsChapError::AuthenticationFailed),
    }
}
