//! Gateways: services that deliver codes to users.

use serde::{Deserialize, Serialize};

use crate::FieldProblem;
use crate::configured::configured;

configured!(Gateway {
    settings: GatewaySettings,
    created: Gateway,
    path: "/gateways" / "gateway",
    operation_ids: "Gateway" / "Gateways",
    tag: "Gateways",
    nouns: "a" "gateway" / "gateways",
    order: "in the order in which they are used",
    when_disabled: "it gets no more messages",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A gateway.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Gateway {
    /// `g-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "g-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// The channels that it delivers: `sms`, `email`, `voice`.
    pub channels: Vec<String>,
    /// The domains whose users it serves; empty for all users.
    #[serde(default)]
    pub domains: Vec<String>,
    /// Gateways with a lower value are used first.
    pub priority: u16,
    /// How many messages it takes at a time, from all nodes together. Absent if there is no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_once: Option<u16>,
    /// How many messages its provider takes in 24 hours. Absent if there is no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub daily_limit: Option<u32>,
    /// With such a limit: the messages that count against it now, from all nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent_in_last_day: Option<u32>,
    pub enabled: bool,
    /// Fields with secrets are present, but empty.
    #[cfg_attr(test, schema(value_type = Object))]
    pub settings: serde_json::Value,
    /// Settings that are valid but not recommended.
    pub warnings: Vec<FieldProblem>,
    /// Its state since the responding node started, as seen from that node.
    pub standing: GatewayStanding,
    pub revision: u64,
}

/// The state of a gateway since a node started, as seen from that node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct GatewayStanding {
    /// Whether it accepted the last message, or has not been used yet.
    pub well: bool,
    /// The last error; empty if there is none.
    pub said: String,
    /// `said` with its code and arguments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub said_message: Option<crate::CodedMessage>,
    /// Messages that it accepted.
    pub sent: u64,
    /// Attempts that certainly delivered nothing.
    pub failed: u64,
    /// Attempts with an unknown outcome.
    pub unknown: u64,
    /// Messages withheld because of its rate limit.
    pub rate_limited: u64,
}

/// The state of a gateway in one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum GatewayState {
    /// It accepted the last message.
    Up,
    /// It has not been used since the node started.
    Unasked,
    /// It did not accept the last message, or cannot be used at all.
    Down,
    /// It failed several times in a row, and is used only after all others for a while.
    BackingOff,
    /// It gets no messages.
    Disabled,
}

/// Summary of a gateway since the responding node started, as seen from that node.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct GatewayHealth {
    pub name: String,
    /// `smtp`, `smpp`, `http` or `console`.
    pub kind: String,
    /// `sms`, `email`, `voice`.
    pub channels: Vec<String>,
    pub state: GatewayState,
    /// How much longer it is used only after all others, in milliseconds.
    pub backing_off_ms: Option<u64>,
    /// The last error, even if messages were accepted since; or why it cannot be used.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub last_error: String,
    /// `last_error` with its code and arguments.
    pub last_error_message: Option<crate::CodedMessage>,
    /// When that error occurred, in milliseconds since 1970.
    pub last_error_ms: Option<u64>,
}

/// What can be set about a gateway. Absent fields keep their value; a new gateway needs `name` and `settings`.
///
/// `settings` needs either a `kind` (`{"smtp": {…}}`, `{"smpp": {…}}`, `{"http": {…}}` or `"console"`) or a `preset`
/// with its `fields`. Optional settings are `country_codes`, `mail_domains`, `rate`, `retries`, `retry_unknown`,
/// `connect_timeout_ms` and `timeout_ms`. The guide describes every field.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct GatewaySettings {
    pub name: Option<String>,
    /// The channels that it delivers. Default: all that it supports.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub channels: Option<Vec<String>>,
    /// Serve only the users of the directories with these domains. `local` stands for all local users.
    /// Default: empty, for all users.
    pub domains: Option<Vec<String>>,
    /// Gateways with a lower value are used first. Default: 0.
    pub priority: Option<u16>,
    /// How many messages it may be given at a time by all nodes together, up to 1,000; 0 for no limit. Default: 3 for
    /// Microsoft 365, 4 for Graph, otherwise 0. Refused until every node runs a release that knows this field.
    pub at_once: Option<u16>,
    /// How many messages its provider takes in 24 hours; 0 for no limit. Bulk email waits once three quarters are used.
    /// Default: 2,000 for Google Workspace, 500 for Gmail, 10,000 for Microsoft 365, otherwise 0. Refused until every
    /// node runs a release that knows this field.
    pub daily_limit: Option<u32>,
    /// Replaced as a whole, except for secrets that are absent or empty.
    /// An admin must send a secret again if its destination changes: a server, URL, header, TLS mode, CA or proxy.
    #[cfg_attr(test, schema(value_type = Option<Object>, example = json!({"kind": {"smtp": {
        "servers": [{"host": "mail.example.org", "port": 587}], "from": "quorate@example.org",
    }}})))]
    pub settings: Option<serde_json::Value>,
    /// Changes single fields of `settings` and keeps the others, as a JSON merge patch (RFC 7396): `null` restores a
    /// field's default, and a list is replaced as a whole. Cannot be combined with `settings`.
    #[cfg_attr(test, schema(value_type = Option<Object>, example = json!({"timeout_ms": 5000})))]
    pub settings_patch: Option<serde_json::Map<String, serde_json::Value>>,
}

/// Where to send a test message without a code.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TestGateway {
    /// `sms`, `email` or `voice`. Default: the first channel of the gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// A phone number in international format, or an email address.
    pub address: String,
}
