//! Microsoft.

use super::{EachNode, Fields, Once, PAP, PASSCODE_ONLY, Screen};
use crate::{MessageAuthenticator, Preset};

pub(super) const RD_GATEWAY: Preset = Preset {
    id: "rd-gateway",
    title: "Microsoft RD Gateway through NPS",
    device_type: "vpn",
    is_for_administrators: false,
    modes: PASSCODE_ONLY,
    methods: PAP,
    retry_timeout_ms: 30_000,
    retry_tries: 1,
    message_authenticator: MessageAuthenticator::Sent,
    group_attribute: None,
    screens: &[
        Screen(
            "RD Gateway Manager > Properties > RD CAP Store",
            &[
                Once(Fields(&[("Central server running NPS", "☑")])),
                EachNode(Fields(&[
                    ("Name or IP address", "{address}"),
                    ("Shared secret", "{secret}"),
                ])),
            ],
        ),
        Screen(
            "NPS > RADIUS Clients and Servers > Remote RADIUS Server Groups > TS GATEWAY SERVER GROUP",
            &[EachNode(Fields(&[
                ("Server", "{address}"),
                ("Authentication port", "{port}"),
                ("Request must contain the message authenticator attribute", "☑"),
                (
                    "Number of seconds without response before request is considered dropped",
                    "{total}",
                ),
                (
                    "Number of seconds between requests when server is identified as unavailable",
                    "{total}",
                ),
            ]))],
        ),
    ],
};
