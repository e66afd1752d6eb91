//! Citrix.

use super::{EachNode, Fields, Lines, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const CITRIX_NETSCALER: Preset = Preset {
    id: "citrix-netscaler",
    title: "Citrix NetScaler Gateway",
    device_type: "vpn",
    is_for_administrators: false,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Sent,
    group_attribute: Some(GroupAttribute {
        name: "Citrix-User-Groups",
        value: "{groups;}",
        needs_groups: false,
    }),
    screens: &[
        Screen(
            "Traffic Management > Load Balancing > Service Groups > Add",
            &[
                Once(Fields(&[("Name", "quorate-nodes"), ("Protocol", "RADIUS")])),
                EachNode(Fields(&[("IP Address", "{address}"), ("Port", "{port}")])),
            ],
        ),
        Screen(
            "Traffic Management > Load Balancing > Virtual Servers > Add",
            &[Once(Fields(&[
                ("Name", "quorate"),
                ("Protocol", "RADIUS"),
                ("IP Address", "<VIP>"),
                ("Port", "1812"),
                ("Service Group Binding", "quorate-nodes"),
            ]))],
        ),
        Screen(
            "CLI",
            &[Once(Lines(&[
                "add authentication radiusAction quorate -serverIP <VIP> -serverPort 1812 -radKey {secret}",
                "set authentication radiusAction quorate -authTimeout {timeout} -authservRetry {tries}",
                "set authentication radiusAction quorate -passEncoding pap -callingstationid ENABLED",
                "set authentication radiusAction quorate -radVendorID 66 -radAttributeType 16 -radGroupSeparator \";\"",
                "set authentication radiusAction quorate -messageAuthenticator ON",
                "add authentication Policy quorate -rule true -action quorate",
                "bind authentication vserver <vserver> -policy quorate -priority 100",
            ]))],
        ),
    ],
};
