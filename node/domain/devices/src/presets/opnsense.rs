//! OPNsense.

use super::{EachNode, Fields, ONE_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const OPNSENSE: Preset = Preset {
    id: "opnsense",
    title: "OPNsense",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_STEP,
    methods: PAP,
    retry_timeout_ms: 10_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Class",
        value: "CN={group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "System > Access > Servers > Add",
            &[EachNode(Fields(&[
                ("Descriptive name", "quorate-{n}"),
                ("Type", "Radius"),
                ("Hostname or IP address", "{address}"),
                ("Shared Secret", "{secret}"),
                ("Services offered", "Authentication"),
                ("Authentication port value", "{port}"),
                ("Authentication Timeout", "{timeout}"),
            ]))],
        ),
        Screen(
            "VPN > OpenVPN > Instances > Edit",
            &[
                EachNode(Fields(&[("Authentication", "quorate-{n}")])),
                Once(Fields(&[("Auth Token Lifetime", "43200")])),
            ],
        ),
    ],
};
