//! Aruba.

use super::{Fields, Node, ONE_OR_TWO_STEP, Once, Screen, Template, WIFI};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const ARUBA: Preset = Preset {
    id: "aruba",
    title: "Aruba Instant",
    device_type: "wireless",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: WIFI,
    retry_timeout_ms: 10_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Sent,
    group_attribute: Some(GroupAttribute {
        name: "Aruba-User-Role",
        value: "{group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "Security > Authentication Servers > New",
            &[Node(0, SERVER), Node(1, SERVER)],
        ),
        Screen(
            "Networks > Edit > Security",
            &[
                Once(Fields(&[
                    ("Security Level", "Enterprise"),
                    ("Authentication survivability", "☐"),
                ])),
                Node(0, Fields(&[("Authentication server 1", "quorate-1")])),
                Node(1, Fields(&[("Authentication server 2", "quorate-2")])),
            ],
        ),
    ],
};

const SERVER: Template = Fields(&[
    ("Name", "quorate-{n}"),
    ("IP address", "{address}"),
    ("Auth port", "{port}"),
    ("Shared key", "{secret}"),
    ("Timeout", "{timeout}"),
    ("Retry count", "{retries}"),
]);
