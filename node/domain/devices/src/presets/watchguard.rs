//! WatchGuard.

use super::{Fields, Node, ONE_OR_TWO_STEP, Once, PAP, Screen, Template};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const WATCHGUARD: Preset = Preset {
    id: "watchguard",
    title: "WatchGuard Firebox",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Filter-Id",
        value: "{group}",
        needs_groups: false,
    }),
    screens: &[
        Screen(
            "Authentication > Servers > RADIUS > Add",
            &[Once(Fields(&[("Domain Name", "quorate")]))],
        ),
        Screen(
            "Authentication > Servers > RADIUS > Primary Server Settings",
            &[Node(0, SERVER)],
        ),
        Screen(
            "Authentication > Servers > RADIUS > Backup Server Settings",
            &[Node(1, SERVER)],
        ),
        Screen(
            "VPN > Mobile VPN > SSL > Authentication",
            &[Once(Fields(&[("Authentication Server", "quorate")]))],
        ),
    ],
};

const SERVER: Template = Fields(&[
    ("IP Address", "{address}"),
    ("Port", "{port}"),
    ("Shared Secret", "{secret}"),
    ("Timeout", "{timeout}"),
    ("Retries", "{tries}"),
    ("Group Attribute", "11"),
]);
