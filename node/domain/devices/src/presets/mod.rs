//! The presets, with one file for each vendor.
//!
//! A device waits through all its tries before it asks the next node. Timeouts are therefore short where a challenge
//! gives the user time, and longer where the reply has to wait for a push request. Where it is unclear whether a
//! device counts the first try as a retry, it is given `{tries}`, so that it never gives up before Quorate does.

mod aruba;
mod check_point;
mod cisco;
mod citrix;
mod f5;
mod fortinet;
mod juniper;
mod microsoft;
mod openvpn;
mod opnsense;
mod palo_alto;
mod pfsense;
mod ruckus;
mod sonicwall;
mod sophos;
mod watchguard;

use quorate_core::{Modes, RadiusMethod};

use crate::{
    Preset,
    instructions::{
        Rows::{EachNode, Node, Once},
        Screen,
        Template::{self, Fields, Lines},
    },
};

/// All presets, ordered by title.
pub const PRESETS: &[Preset] = &[
    aruba::ARUBA,
    check_point::CHECK_POINT,
    cisco::CISCO_ASA,
    cisco::CISCO_IOS,
    citrix::CITRIX_NETSCALER,
    f5::F5_BIG_IP,
    fortinet::FORTIGATE,
    juniper::JUNIPER,
    microsoft::RD_GATEWAY,
    openvpn::OPENVPN,
    opnsense::OPNSENSE,
    palo_alto::PALO_ALTO_ADMIN,
    palo_alto::PALO_ALTO_GLOBALPROTECT,
    pfsense::PFSENSE,
    ruckus::RUCKUS,
    sonicwall::SONICWALL,
    sophos::SOPHOS,
    watchguard::WATCHGUARD,
];

const ONE_STEP: Modes = Modes {
    one_step: true,
    two_step: false,
    passcode_only: false,
};

const ONE_OR_TWO_STEP: Modes = Modes {
    two_step: true,
    ..ONE_STEP
};

const PASSCODE_ONLY: Modes = Modes {
    one_step: false,
    two_step: false,
    passcode_only: true,
};

const PAP: &[RadiusMethod] = &[RadiusMethod::Pap];

/// Most supplicants default to the first method. The others work with every password store.
const WIFI: &[RadiusMethod] = &[RadiusMethod::PeapMschapv2, RadiusMethod::PeapGtc, RadiusMethod::TtlsPap];
