//! Where the user's session is, by what the NAS says: the same in every request for one login, whichever node gets it.

use quorate_radius::{AttributeType, Packet};

/// All attributes that belong to a session.
const PARTS: [AttributeType; 4] = [
    AttributeType::CALLING_STATION_ID,
    AttributeType::ACCT_SESSION_ID,
    AttributeType::NAS_PORT,
    AttributeType::NAS_PORT_ID,
];

/// The attributes of the session, as in the packet. `None` without an address or a session ID: many NASes send the same
/// port for everybody, so it cannot tell two people apart on its own.
pub(crate) fn session(packet: &Packet<'_>) -> Option<Vec<u8>> {
    let has = |kind| packet.first(kind).is_some_and(|value| !value.is_empty());
    if !has(AttributeType::CALLING_STATION_ID) && !has(AttributeType::ACCT_SESSION_ID) {
        return None;
    }
    let values = PARTS.map(|kind| packet.first(kind).map(|value| (kind, value)));
    let mut session = Vec::with_capacity(values.iter().flatten().map(|(_, value)| 2 + value.len()).sum());
    for (kind, value) in values.into_iter().flatten() {
        session.extend([kind.0, u8::try_from(value.len()).unwrap_or(u8::MAX)]);
        session.extend_from_slice(value);
    }
    Some(session)
}
