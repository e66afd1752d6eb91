//! SonicWall.

use super::{Fields, Node, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const SONICWALL: Preset = Preset {
    id: "sonicwall",
    title: "SonicWall SonicOS",
    device_type: "firewall",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "SonicWall-User-Group",
        value: "{group}",
        needs_groups: true,
    }),
    screens: &[
        Screen(
            "Users > Settings",
            &[Once(Fields(&[("User authentication method", "RADIUS + Local Users")]))],
        ),
        Screen(
            "Users > Settings > Configure RADIUS",
            &[
                Once(Fields(&[
                    ("RADIUS Server Timeout (seconds)", "{timeout}"),
                    ("Retries", "{tries}"),
                ])),
                Node(
                    0,
                    Fields(&[
                        ("Primary Server > Name or IP Address", "{address}"),
                        ("Primary Server > Shared Secret", "{secret}"),
                        ("Primary Server > Port Number", "{port}"),
                    ]),
                ),
                Node(
                    1,
                    Fields(&[
                        ("Secondary Server > Name or IP Address", "{address}"),
                        ("Secondary Server > Shared Secret", "{secret}"),
                        ("Secondary Server > Port Number", "{port}"),
                    ]),
                ),
            ],
        ),
        Screen(
            "Users > Settings > Configure RADIUS > RADIUS Users",
            &[Once(Fields(&[(
                "Use SonicWall vendor-specific attribute on RADIUS server",
                "☑",
            )]))],
        ),
    ],
};
