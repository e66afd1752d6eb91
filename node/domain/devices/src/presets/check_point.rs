//! Check Point.

use super::{EachNode, Fields, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const CHECK_POINT: Preset = Preset {
    id: "check-point",
    title: "Check Point Remote Access VPN",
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
            "SmartConsole > New > Server > More > RADIUS",
            &[EachNode(Fields(&[
                ("Name", "quorate-{n}"),
                ("Host", "{address}"),
                ("Service", "UDP {port}"),
                ("Shared Secret", "{secret}"),
                ("Version", "RADIUS Ver. 2.0"),
                ("Protocol", "PAP"),
                ("Priority", "{n}"),
            ]))],
        ),
        Screen(
            "SmartConsole > New > Server > More > RADIUS Group",
            &[
                Once(Fields(&[("Name", "quorate")])),
                EachNode(Fields(&[("Members", "quorate-{n}")])),
            ],
        ),
        Screen(
            "Gateway > VPN Clients > Authentication > Settings",
            &[Once(Fields(&[
                ("Authentication method", "RADIUS"),
                ("Server", "quorate"),
            ]))],
        ),
        Screen(
            "External User Profiles > generic* > Authentication",
            &[Once(Fields(&[
                ("Authentication Scheme", "RADIUS"),
                ("Select a RADIUS Server or Group of Servers", "quorate"),
            ]))],
        ),
        Screen(
            "Global Properties > Advanced > Configure > FireWall-1 > Authentication > RADIUS",
            &[Once(Fields(&[
                ("radius_retrant_timeout", "{timeout}"),
                ("radius_retrant_num", "{tries}"),
            ]))],
        ),
    ],
};
