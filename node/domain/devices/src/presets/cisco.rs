//! Cisco.

use super::{EachNode, Lines, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const CISCO_ASA: Preset = Preset {
    id: "cisco-asa",
    title: "Cisco ASA",
    device_type: "vpn",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 2,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Class",
        value: "OU={group};",
        needs_groups: true,
    }),
    screens: &[Screen(
        "CLI",
        &[
            Once(Lines(&["aaa-server QUORATE protocol radius"])),
            EachNode(Lines(&[
                "aaa-server QUORATE (<interface>) host {address}",
                " authentication-port {port}",
                " key {secret}",
                " retry-interval {timeout}",
                " timeout {total}",
                " no mschapv2-capable",
            ])),
            Once(Lines(&[
                "tunnel-group <tunnel-group> general-attributes",
                " authentication-server-group QUORATE",
            ])),
        ],
    )],
};

pub(super) const CISCO_IOS: Preset = Preset {
    id: "cisco-ios",
    title: "Cisco IOS and IOS XE",
    device_type: "switch",
    is_for_administrators: true,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Cisco-AVPair",
        value: "shell:priv-lvl=15",
        needs_groups: true,
    }),
    screens: &[Screen(
        "CLI",
        &[
            Once(Lines(&["aaa new-model"])),
            EachNode(Lines(&[
                "radius server QUORATE-{n}",
                " address ipv4 {address} auth-port {port}",
                " timeout {timeout}",
                " retransmit {retries}",
                " key {secret}",
            ])),
            Once(Lines(&["aaa group server radius QUORATE"])),
            EachNode(Lines(&[" server name QUORATE-{n}"])),
            Once(Lines(&[
                "aaa authentication login QUORATE group QUORATE local",
                "aaa authorization exec QUORATE group QUORATE local",
                "line vty 0 15",
                " login authentication QUORATE",
                " authorization exec QUORATE",
            ])),
        ],
    )],
};
