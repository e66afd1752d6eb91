//! Fortinet.

use super::{Lines, Node, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const FORTIGATE: Preset = Preset {
    id: "fortigate",
    title: "Fortinet FortiGate",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 10_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Since("FortiOS 7.2.10, 7.4.5, 7.6.1"),
    group_attribute: Some(GroupAttribute {
        name: "Fortinet-Group-Name",
        value: "{group}",
        needs_groups: false,
    }),
    screens: &[Screen(
        "CLI",
        &[
            Once(Lines(&[
                "config system global",
                "  set remoteauthtimeout {total}",
                "end",
                "config user radius",
                "  edit quorate",
            ])),
            Node(
                0,
                Lines(&[
                    "    set server {address}",
                    "    set secret {secret}",
                    "    set radius-port {port}",
                ]),
            ),
            Node(
                1,
                Lines(&[
                    "    set secondary-server {address}",
                    "    set secondary-secret {secret}",
                ]),
            ),
            Node(
                2,
                Lines(&["    set tertiary-server {address}", "    set tertiary-secret {secret}"]),
            ),
            Once(Lines(&[
                "    set auth-type pap",
                "    set timeout {timeout}",
                "  next",
                "end",
                "config user group",
                "  edit quorate-users",
                "    set member quorate",
                "  next",
                "end",
            ])),
        ],
    )],
};
