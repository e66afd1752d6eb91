//! Juniper.

use super::{EachNode, Lines, ONE_OR_TWO_STEP, Once, PAP, Screen};
use crate::{GroupAttribute, MessageAuthenticator, Preset};

pub(super) const JUNIPER: Preset = Preset {
    id: "juniper",
    title: "Juniper Junos",
    device_type: "router",
    is_for_administrators: true,
    modes: ONE_OR_TWO_STEP,
    methods: PAP,
    retry_timeout_ms: 5_000,
    retry_tries: 3,
    message_authenticator: MessageAuthenticator::Unconfirmed,
    group_attribute: Some(GroupAttribute {
        name: "Juniper-Local-User-Name",
        value: "quorate-admin",
        needs_groups: true,
    }),
    screens: &[Screen(
        "CLI",
        &[
            EachNode(Lines(&[
                "set system radius-server {address} port {port} secret \"{secret}\"",
                "set system radius-server {address} timeout {timeout} retry {tries}",
            ])),
            Once(Lines(&[
                "set system login user quorate-admin class super-user",
                "set system authentication-order radius",
                "commit confirmed",
            ])),
        ],
    )],
};
