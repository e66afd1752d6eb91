//! Sophos.

use super::{EachNode, Fields, ONE_STEP, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const SOPHOS: Preset = Preset {
    id: "sophos",
    title: "Sophos Firewall",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_STEP,
    methods: PAP,
    retry_timeout_ms: 30_000,
    retry_tries: 1,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Filter-Id",
        value: "{group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "Authentication > Servers > Add",
            &[EachNode(Fields(&[
                ("Server type", "RADIUS server"),
                ("Server name", "quorate-{n}"),
                ("Server IP", "{address}"),
                ("Authentication port", "{port}"),
                ("Time-out", "{total}"),
                ("Shared secret", "{secret}"),
                ("Group name attribute", "Filter-Id"),
            ]))],
        ),
        Screen(
            "Authentication > Services",
            &[EachNode(Fields(&[("Selected authentication server", "quorate-{n}")]))],
        ),
    ],
};
