//! F5.

use super::{EachNode, Fields, Node, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const F5_BIG_IP: Preset = Preset {
    id: "f5-big-ip",
    title: "F5 BIG-IP APM",
    device_type: "vpn",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Class",
        value: "{group}",
        needs_groups: false,
    }),
    screens: &[
        Screen(
            "Access > Authentication > RADIUS > Create",
            &[
                Once(Fields(&[
                    ("Name", "quorate"),
                    ("Mode", "Authentication"),
                    ("Server Connection", "Use Pool"),
                    ("Server Pool Name", "quorate-nodes"),
                ])),
                EachNode(Fields(&[("Server Addresses", "{address}")])),
                Once(Fields(&[("Server Pool Monitor", "udp")])),
                Node(0, Fields(&[("Authentication Service Port", "{port}")])),
                Once(Fields(&[
                    ("Secret", "{secret}"),
                    ("Timeout", "{timeout}"),
                    ("Retries", "{tries}"),
                ])),
            ],
        ),
        Screen(
            "Access > Profiles / Policies > Access Profiles (Per-Session Policies) > Edit > RADIUS Auth",
            &[Once(Fields(&[("AAA Server", "/Common/quorate")]))],
        ),
    ],
};
