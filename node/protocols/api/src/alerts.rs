//! Alert rules, alert receivers and syslog servers.

use serde::{Deserialize, Serialize};

use crate::Confidential;
use crate::configured::configured;

configured!(AlertRule {
    settings: AlertRuleSettings,
    created: AlertRule,
    path: "/alert-rules" / "rule",
    operation_ids: "AlertRule" / "AlertRules",
    tag: "Alerts",
    nouns: "an" "alert rule" / "alert rules",
    order: "by name",
    when_disabled: "it raises no alerts, nor does the built-in rule for its condition",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// An alert rule. `AlertRuleSettings` explains the fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AlertRule {
    /// `alert-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub rule: String,
    pub count: Option<u32>,
    pub percent: Option<u32>,
    pub within_s: Option<u32>,
    pub days: Option<u32>,
    pub hours: Option<u32>,
    pub after_s: Option<u32>,
    pub interval_s: Option<u32>,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about an alert rule. Absent fields keep their value.
/// A new one needs `name` and `rule`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AlertRuleSettings {
    pub name: Option<String>,
    /// The condition, such as `quorum_lost`. Changing it resets the numbers to its defaults.
    pub rule: Option<String>,
    /// For `lockouts`, the number of lockouts; for `failure_rate`, the minimum number of logins.
    pub count: Option<u32>,
    /// For `failure_rate`, the percentage of rejected logins.
    pub percent: Option<u32>,
    /// For `lockouts` and `failure_rate`, the time window in seconds.
    pub within_s: Option<u32>,
    /// For `certificate_expires` and `disk_filling`, how many days ahead to warn.
    pub days: Option<u32>,
    /// For `backup_old`, the hours without a backup.
    pub hours: Option<u32>,
    /// How many seconds an outage must last before it is reported.
    pub after_s: Option<u32>,
    /// The minimum time between two messages about one subject, in seconds.
    pub interval_s: Option<u32>,
}

configured!(AlertReceiver {
    settings: AlertReceiverSettings,
    created: AlertReceiver,
    path: "/alert-receivers" / "receiver",
    operation_ids: "AlertReceiver" / "AlertReceivers",
    tag: "Alerts",
    nouns: "an" "alert receiver" / "alert receivers",
    order: "by name",
    when_disabled: "no alerts are sent to it",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// An alert receiver. `AlertReceiverSettings` explains the fields.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AlertReceiver {
    /// `receiver-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub email: String,
    pub ca_pem: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub proxy: String,
    /// The host of the URL; empty for a mailbox.
    pub url_host: String,
    pub has_secret: bool,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about an alert receiver. Absent fields keep their value.
/// A new one needs `name` and either `email` or `url`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AlertReceiverSettings {
    pub name: Option<String>,
    /// The address of a mailbox; empty for a webhook.
    pub email: Option<String>,
    /// The URL of a webhook; never shown. `http://` is allowed only for a receiver on the node itself.
    pub url: Option<Confidential>,
    /// The key that signs a webhook's requests, 16 to 1,024 bytes; never shown. Empty for no signature.
    pub secret: Option<Confidential>,
    /// `[USER@]HOST:PORT` of an HTTP proxy for an `https` webhook; empty for none.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that nodes trust for a webhook; empty for the system's.
    pub ca_pem: Option<String>,
}

configured!(SyslogServer {
    settings: SyslogServerSettings,
    created: SyslogServer,
    path: "/syslog-servers" / "server",
    operation_ids: "SyslogServer" / "SyslogServers",
    tag: "Syslog servers",
    nouns: "a" "syslog server" / "syslog servers",
    order: "by name",
    when_disabled: "records wait until it is enabled again",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// A syslog server. `SyslogServerSettings` explains the fields.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SyslogServer {
    /// `syslog-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub address: String,
    pub transport: String,
    pub facility: String,
    pub ca: String,
    pub server_name: String,
    pub certificate_pem: String,
    pub enabled: bool,
    pub revision: u64,
}

/// What can be set about a syslog server. Absent fields keep their value.
/// A new one needs `name` and `address`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SyslogServerSettings {
    pub name: Option<String>,
    /// `HOST:PORT`.
    pub address: Option<String>,
    /// `tls` (the default), `tcp` or `udp`.
    pub transport: Option<String>,
    /// One facility for all messages, such as `local0`; empty to choose it by the kind of record.
    pub facility: Option<String>,
    /// Required for TLS: the CA that signed the server's certificate, as PEM.
    pub ca: Option<String>,
    /// TLS: the name in the server's certificate; empty for the host in `address`.
    pub server_name: Option<String>,
    /// TLS: the client certificate of all nodes; empty for none.
    pub certificate_pem: Option<String>,
    /// TLS: the private key of the client certificate; never shown.
    pub key_pem: Option<Confidential>,
}
