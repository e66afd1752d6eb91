//! Ruckus.

use super::{Fields, Node, ONE_OR_TWO_STEP, Once, Screen, WIFI};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const RUCKUS: Preset = Preset {
    id: "ruckus",
    title: "Ruckus SmartZone",
    device_type: "wireless",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: WIFI,
    retry_timeout_ms: 10_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Sent,
    group_attribute: Some(GroupAttribute {
        name: "Filter-Id",
        value: "{group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "Security > Authentication > Proxy (SZ Authenticator) > Create",
            &[
                Once(Fields(&[("Name", "quorate"), ("Service Protocol", "RADIUS")])),
                Node(
                    0,
                    Fields(&[
                        ("Primary Server > IP Address", "{address}"),
                        ("Primary Server > Port", "{port}"),
                        ("Primary Server > Shared Secret", "{secret}"),
                    ]),
                ),
                Node(
                    1,
                    Fields(&[
                        ("Backup RADIUS > Enable Secondary Server", "☑"),
                        ("Secondary Server > IP Address", "{address}"),
                        ("Secondary Server > Port", "{port}"),
                        ("Secondary Server > Shared Secret", "{secret}"),
                    ]),
                ),
                Once(Fields(&[("Health Check Policy > Response Window", "{total}")])),
            ],
        ),
        Screen(
            "Network > Wireless > Wireless LANs > Configure",
            &[Once(Fields(&[
                ("Method", "802.1X EAP"),
                ("Use the controller as proxy", "☑"),
                ("Authentication Service", "quorate"),
            ]))],
        ),
    ],
};
