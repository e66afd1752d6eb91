//! Reads the attributes of an Accounting-Request (RFC 2866 §5, RFC 2869 §5). One with a wrong length counts as absent.

use std::net::IpAddr;

use quorate_app::{received_text, split_name_code, user_named_at};
use quorate_core::accounting::{Interface, Nas, RadiusSessionId, SessionFacts};
use quorate_core::command::{AccountingReport, AccountingStatus};
use quorate_core::limits::FACT_BYTES;
use quorate_core::{ClientId, Level, Sealed, State};
use quorate_radius::{AttributeType, Packet};

use crate::limits::ACCOUNTING_DELAY_S_MAX;

const START: u32 = 1;
const STOP: u32 = 2;
const INTERIM_UPDATE: u32 = 3;
const ACCOUNTING_ON: u32 = 7;
const ACCOUNTING_OFF: u32 = 8;

/// Reads an Accounting-Request. `None` if the request has another status, or names no session. `seal` gets a name
/// that cannot be stored as it was received.
pub fn read_report(
    state: &State,
    packet: &Packet<'_>,
    client: ClientId,
    source: IpAddr,
    now_ms: u64,
    seal: impl FnOnce(RadiusSessionId, &[u8]) -> Sealed,
) -> Option<AccountingReport> {
    let nas = Nas {
        client,
        source: source.to_canonical(),
        address: address(packet, AttributeType::NAS_IP_ADDRESS, AttributeType::NAS_IPV6_ADDRESS),
        identifier: octets(packet, AttributeType::NAS_IDENTIFIER),
    };
    let status = match number(packet, AttributeType::ACCT_STATUS_TYPE) {
        START | INTERIM_UPDATE => AccountingStatus::Active(facts(state, packet, nas, seal)?),
        STOP => AccountingStatus::Stopped(facts(state, packet, nas, seal)?),
        ACCOUNTING_ON | ACCOUNTING_OFF => match interface(state, packet) {
            Some(interface) => AccountingStatus::InterfaceRestarted(nas, interface),
            None => AccountingStatus::Restarted(nas),
        },
        _ => return None,
    };
    // Event-Timestamp is not used, because the clock of a device that has just started is often wrong.
    let delay_s = number(packet, AttributeType::ACCT_DELAY_TIME).min(ACCOUNTING_DELAY_S_MAX);
    Some(AccountingReport {
        at_ms: now_ms.saturating_sub(u64::from(delay_s) * 1_000),
        status,
    })
}

fn facts(
    state: &State,
    packet: &Packet<'_>,
    nas: Nas,
    seal: impl FnOnce(RadiusSessionId, &[u8]) -> Sealed,
) -> Option<SessionFacts> {
    let received = packet.first(AttributeType::USER_NAME).unwrap_or_default();
    let name = name_without_code(received);
    let client = state.client(nas.client);
    let user = client.and_then(|client| user_named_at(state, client, &received_text(&split_name_code(received).0)));
    let user = user.map(|user| user.id);
    let bytes = |high, low| u64::from(number(packet, high)) << 32 | u64::from(number(packet, low));
    let mut facts = SessionFacts {
        nas,
        acct_session_id: octets(packet, AttributeType::ACCT_SESSION_ID)?,
        is_name_exact: !name.is_empty() && name.as_bytes() == received,
        user_name: name.into(),
        user,
        station: octets(packet, AttributeType::CALLING_STATION_ID),
        framed_address: address(
            packet,
            AttributeType::FRAMED_IP_ADDRESS,
            AttributeType::FRAMED_IPV6_ADDRESS,
        ),
        duration_s: number(packet, AttributeType::ACCT_SESSION_TIME),
        input_bytes: bytes(AttributeType::ACCT_INPUT_GIGAWORDS, AttributeType::ACCT_INPUT_OCTETS),
        output_bytes: bytes(AttributeType::ACCT_OUTPUT_GIGAWORDS, AttributeType::ACCT_OUTPUT_OCTETS),
        exact_name: None,
        interface: interface(state, packet),
    };
    if !facts.is_name_exact && !received.is_empty() && state.level() >= Level::FOURTH {
        facts.exact_name = Some(seal(facts.id(), received));
    }
    Some(facts)
}

/// A User-Name as it is stored.
pub(crate) fn name_without_code(received: &[u8]) -> String {
    let mut name = received_text(&split_name_code(received).0).into_owned();
    name.truncate(name.floor_char_boundary(FACT_BYTES));
    name
}

fn interface(state: &State, packet: &Packet<'_>) -> Option<Interface> {
    let called = packet.first(AttributeType::CALLED_STATION_ID)?;
    (!called.is_empty() && state.level() >= Level::FOURTH).then(|| Interface::of(called))
}

fn octets<T: From<Vec<u8>>>(packet: &Packet<'_>, kind: AttributeType) -> Option<T> {
    packet
        .first(kind)
        .filter(|value| !value.is_empty())
        .map(|value| value.to_vec().into())
}

fn number(packet: &Packet<'_>, kind: AttributeType) -> u32 {
    fixed(packet, kind).map_or(0, u32::from_be_bytes)
}

fn address(packet: &Packet<'_>, v4: AttributeType, v6: AttributeType) -> Option<IpAddr> {
    fixed::<4>(packet, v4)
        .map(IpAddr::from)
        .or_else(|| fixed::<16>(packet, v6).map(IpAddr::from))
}

fn fixed<const N: usize>(packet: &Packet<'_>, kind: AttributeType) -> Option<[u8; N]> {
    packet.first(kind)?.try_into().ok()
}
