//! OpenVPN.

use super::{EachNode, Lines, ONE_STEP, Once, PAP, Screen};
use crate::{MessageAuthenticator, Preset};

pub(super) const OPENVPN: Preset = Preset {
    id: "openvpn",
    title: "OpenVPN with the RADIUS plugin",
    device_type: "vpn",
    is_for_administrators: false,
    modes: ONE_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 4,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: None,
    screens: &[
        Screen(
            "/etc/openvpn/radiusplugin.cnf",
            &[
                Once(Lines(&[
                    "NAS-Identifier=openvpn",
                    "NAS-Port-Type=5",
                    "OpenVPNConfig=/etc/openvpn/server.conf",
                    "overwriteccfiles=false",
                    "useauthcontrolfile=true",
                ])),
                EachNode(Lines(&[
                    "server",
                    "{",
                    "  name={address}",
                    "  authport={port}",
                    "  acctport={port}",
                    "  sharedsecret={secret}",
                    "  wait={timeout}",
                    "  retry={tries}",
                    "}",
                ])),
            ],
        ),
        Screen(
            "/etc/openvpn/server.conf",
            &[Once(Lines(&[
                "plugin /usr/lib/openvpn/radiusplugin.so /etc/openvpn/radiusplugin.cnf",
                "status /var/log/openvpn/status.log 1",
                "auth-gen-token 43200",
            ]))],
        ),
        Screen("client.ovpn", &[Once(Lines(&["auth-user-pass"]))]),
    ],
};
