//! What each signal is worth, and when it applies. By default, a login is Low from 20 points, Moderate from 50, and
//! High from 80. `bench risk` shows the effect of a change.

use quorate_core::risk::{Incident, ListKind};

pub const NO_HISTORY: u8 = 30;
/// Addresses change all the time, and the device cookie says more.
pub const NEW_ADDRESS: u8 = 2;
/// Without a cookie, only the address tells the user from an intruder in the same city.
pub const NEW_ADDRESS_WITHOUT_DEVICE: u8 = 20;
pub const NEW_NETWORK: u8 = 5;
pub const NETWORK_NEW_TO_ORGANISATION: u8 = 5;
pub const NEW_COUNTRY: u8 = 15;
pub const NEW_PLACE: u8 = 5;
pub const NEW_DEVICE: u8 = 20;
pub const NEW_BROWSER: u8 = 10;
/// A known cookie in another kind of browser.
pub const COPIED_COOKIE: u8 = 20;
pub const IMPOSSIBLE_TRAVEL: u8 = 25;
pub const UNUSUAL_HOUR: u8 = 5;
pub const FAILURES: u8 = 25;
pub const SPRAYING: u8 = 60;

/// More wrong passwords and codes than a user enters before calling the helpdesk.
pub const MANY_FAILURES: u16 = 10;
/// More users at one address than a household has.
pub const COLLEAGUES: u32 = 3;
/// Logins before a user's hours are known.
pub const LOGINS_FOR_HOURS: u32 = 20;
/// Logins from a place before it counts as one of the user's usual ones.
pub const LOGINS_FOR_HABIT: u32 = 3;
/// Location databases are often wrong by less than this.
pub const FAR_KM: u16 = 500;
pub const FLIGHT_KM_PER_HOUR: f64 = 900.0;

/// Three points for each doubling of the score of Freeman et al. above 1.
pub fn unfamiliar(score: f64) -> u8 {
    (3.0 * score.log2()).clamp(0.0, 20.0) as u8
}

pub fn listed(kind: ListKind) -> u8 {
    match kind {
        ListKind::Hostile => 80,
        ListKind::Tor => 40,
        ListKind::Hosting | ListKind::Vpn => 20,
        ListKind::CompanyVpn | ListKind::Carrier | ListKind::Relay => 0,
    }
}

pub fn incident(incident: Incident) -> u8 {
    match incident {
        Incident::Reported => 40,
        Incident::DeniedPush => 25,
        Incident::PasswordReset | Incident::NewFactor => 10,
    }
}
