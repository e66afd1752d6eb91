//! Presets for network devices: the settings of a RADIUS client, and what to enter on the device.
//!
//! Menu paths and field names are those of the device's English interface, and are not translated. Explanations and
//! sources are in the guide, which has a page for each preset in `docs/guide/connect/devices`.
//!
//! Clients store the ID of their preset, so an ID must never change.

mod instructions;
mod presets;

use quorate_core::{Modes, RadiusMethod};

pub use self::{
    instructions::{Row, Step, Values},
    presets::PRESETS,
};

/// The preset with this ID.
pub fn preset(id: &str) -> Option<&'static Preset> {
    PRESETS.iter().find(|preset| preset.id == id)
}

/// How to connect one kind of device.
#[derive(Debug)]
pub struct Preset {
    /// Such as `cisco-asa`. It is also the name of the guide page.
    pub id: &'static str,
    /// The product's name.
    pub title: &'static str,
    /// The client's device type.
    pub device_type: &'static str,
    /// Whether its logins manage the device itself, so that they should be limited to a group.
    pub is_for_administrators: bool,
    /// How the device transmits the factors.
    pub modes: Modes,
    /// The methods to allow, in order of preference.
    pub methods: &'static [RadiusMethod],
    /// The device's timeout for one try once it is set up as instructed, in ms.
    pub retry_timeout_ms: u32,
    /// How often the device then sends a request to one server in total.
    pub retry_tries: u8,
    /// Whether the device signs its requests.
    pub message_authenticator: MessageAuthenticator,
    /// The attribute from which the device reads a user's groups or role, if there is one.
    pub group_attribute: Option<GroupAttribute>,
    screens: &'static [instructions::Screen],
}

/// Whether a device includes Message-Authenticator in its requests.
///
/// No preset stops requiring the attribute. That exposes a client to CVE-2024-3596, so an administrator has to decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageAuthenticator {
    /// It does, once it is set up as instructed.
    Sent,
    /// It does from these versions on, once it is set up as instructed.
    Since(&'static str),
    /// It does not, or the sources on the guide page do not confirm that it does.
    Unconfirmed,
}

/// An attribute for a reply rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GroupAttribute {
    /// Its name in the dictionary.
    pub name: &'static str,
    /// Its value, with the placeholders of reply rules.
    pub value: &'static str,
    /// Whether the rule must be limited to groups that an administrator names, because the attribute grants a role or
    /// selects a single policy. Otherwise it lists memberships, and can be sent for every user.
    pub needs_groups: bool,
}
