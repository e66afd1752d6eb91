//! Palo Alto Networks.

use super::{EachNode, Fields, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const PALO_ALTO_ADMIN: Preset = Preset {
    id: "palo-alto-admin",
    title: "Palo Alto administrator login",
    device_type: "firewall",
    is_for_administrators: true,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 2,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "PaloAlto-Admin-Role",
        value: "superuser",
        needs_groups: true,
    }),
    screens: &[
        SERVER_PROFILE,
        Screen(
            "Device > Authentication Profile > Add",
            &[Once(Fields(&[
                ("Name", "quorate-admin"),
                ("Type", "RADIUS"),
                ("Server Profile", "quorate"),
                ("Advanced > Allow List", "all"),
            ]))],
        ),
        Screen(
            "Device > Setup > Management > Authentication Settings",
            &[Once(Fields(&[("Authentication Profile", "quorate-admin")]))],
        ),
    ],
};

pub(super) const PALO_ALTO_GLOBALPROTECT: Preset = Preset {
    id: "palo-alto-globalprotect",
    title: "Palo Alto GlobalProtect",
    device_type: "vpn",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 2,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "PaloAlto-User-Group",
        value: "{group}",
        needs_groups: false,
    }),
    screens: &[
        SERVER_PROFILE,
        Screen(
            "Device > Authentication Profile > Add",
            &[Once(Fields(&[
                ("Name", "quorate-vpn"),
                ("Type", "RADIUS"),
                ("Server Profile", "quorate"),
                ("Retrieve user group from RADIUS", "☑"),
                ("Advanced > Allow List", "all"),
            ]))],
        ),
        Screen(
            "Network > GlobalProtect > Portals",
            &[Once(Fields(&[
                (
                    "Authentication > Client Authentication > Authentication Profile",
                    "quorate-vpn",
                ),
                (
                    "Agent > Authentication > Generate cookie for authentication override",
                    "☑",
                ),
            ]))],
        ),
        Screen(
            "Network > GlobalProtect > Gateways",
            &[Once(Fields(&[
                (
                    "Authentication > Client Authentication > Authentication Profile",
                    "quorate-vpn",
                ),
                (
                    "Agent > Client Settings > Authentication Override > Accept cookie for authentication override",
                    "☑",
                ),
            ]))],
        ),
    ],
};

const SERVER_PROFILE: Screen = Screen(
    "Device > Server Profiles > RADIUS > Add",
    &[
        Once(Fields(&[
            ("Profile Name", "quorate"),
            ("Timeout", "{timeout}"),
            ("Retries", "{tries}"),
            ("Authentication Protocol", "PAP"),
        ])),
        EachNode(Fields(&[
            ("Name", "quorate-{n}"),
            ("RADIUS Server", "{address}"),
            ("Secret", "{secret}"),
            ("Port", "{port}"),
        ])),
    ],
);
