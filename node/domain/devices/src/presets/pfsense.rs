//! pfSense.

use super::{EachNode, Fields, ONE_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const PFSENSE: Preset = Preset {
    id: "pfsense",
    title: "pfSense",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_STEP,
    methods: PAP,
    retry_timeout_ms: 10_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Class",
        value: "{group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "System > User Manager > Authentication Servers > Add",
            &[EachNode(Fields(&[
                ("Descriptive name", "quorate-{n}"),
                ("Type", "RADIUS"),
                ("Protocol", "PAP"),
                ("Hostname or IP address", "{address}"),
                ("Shared Secret", "{secret}"),
                ("Disable Message Authenticator", "☐"),
                ("Services offered", "Authentication"),
                ("Authentication port", "{port}"),
                ("Authentication Timeout", "{timeout}"),
            ]))],
        ),
        Screen(
            "VPN > OpenVPN > Servers > Edit",
            &[
                EachNode(Fields(&[("Backend for authentication", "quorate-{n}")])),
                Once(Fields(&[("Custom options", "auth-gen-token 43200")])),
            ],
        ),
    ],
};
