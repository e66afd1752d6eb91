//! The configuration file: what a node needs to know before it can reach the others.
//!
//! Everything that belongs to the cluster (users, clients, policies) is in the replicated state and is changed with the
//! admin commands; this file holds what differs between machines, and can override the settings that nodes share.
//! Every setting has a default, so an empty file is valid.
//!
//! [`Config::load`] reports all mistakes of a file at once, each with its line and how to fix it ([`ConfigError`]); a
//! node never starts with an invalid file. After that the values are plain data and are not checked again. No library
//! sees [`Config`]: each defines its own settings, which `boot` fills in.
//!
//! Caveat: loading proves that the text is valid, not that it suits the machine (a port may be in use, a certificate
//! may be missing). `quorate doctor` checks the machine.

mod advertise;
mod backup;
mod check;
mod connectivity;
pub mod describe;
mod mistake;
mod proxy;
mod read;
mod section;
#[cfg(test)]
mod tests;
mod web;
mod write;

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
};

use quorate_adapters::web_push::PushSettings;
use quorate_https::Acme;
use quorate_member::keys::KeySource;

pub use backup::Backup;
pub use mistake::ConfigError;
use quorate_cli::mistake::Mistake;
pub use web::{Console, Https, Metrics, Portals};

/// The configuration file, unless `--config` or `QUORATE_CONFIG` names another.
pub const DEFAULT_FILE: &str = "/etc/quorate/quorate.toml";

const DEFAULT_DATA_DIR: &str = "/var/lib/quorate";

/// The root-only admin socket, unless `[api] socket` names another.
pub const DEFAULT_SOCKET: &str = "/run/quorate/quorate.sock";

/// The settings of one node, validated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Config {
    /// The file that the settings come from; `None` if there is no file and all settings are defaults.
    pub file: Option<PathBuf>,
    pub node: Node,
    pub radius: Radius,
    pub ldap: Ldap,
    pub https: Https,
    pub console: Console,
    pub portals: Portals,
    pub metrics: Metrics,
    pub acme: Option<Acme>,
    pub web_push: PushSettings,
    pub cluster: Cluster,
    pub key: KeySource,
    pub api: Api,
    pub log: Log,
    pub limits: Limits,
    /// `[backup]`: the scheduled backups of this node, unless they are turned off.
    pub backup: Option<Backup>,
    pub overrides: Overrides,
    /// `[[syslog]]`: servers that receive this node's audit records.
    pub syslog: Vec<quorate_alerts::syslog::ServerSettings>,
    /// `[[alert]]`: the rules for alerts.
    pub alerts: Vec<quorate_alerts::Rule>,
    /// `[[webhook]]`: HTTP receivers of alerts.
    pub webhooks: Vec<quorate_alerts::WebhookSettings>,
    /// `[[mail]]`: mailboxes that receive alerts, through the cluster's gateways.
    pub mails: Vec<quorate_delivery::MailAddress>,
}

/// The sections that the file has, among those whose defaults do not show it. Each replaces the cluster's setting.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Overrides {
    pub backup: bool,
    pub web_push: bool,
}

/// `[node]`: the identity of this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    /// Shown in `quorate status`, in metrics and in the audit. Default: the host name.
    pub name: String,
    /// The site where the node is located; nodes of one site share site-wide settings.
    pub site: String,
    /// Log, snapshots, audit segments and state image. Never shared between nodes.
    pub data_dir: PathBuf,
    /// How long a balancer goes on sending after the last check that found this node ready, in seconds.
    pub drain_wait_s: u64,
}

/// `[radius]`: the authentication listener.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Radius {
    /// UDP addresses; `[::]:1812` also serves IPv4.
    pub listen: Vec<SocketAddr>,
    /// HOST:PORT that devices are told to use, if a load balancer or a port mapping hides the listener.
    pub advertise: Option<String>,
    /// TCP addresses for RadSec, if they are not the default ones; see [`Radius::radsec_addresses`].
    pub radsec_listen: Option<Vec<SocketAddr>>,
    /// UDP addresses for accounting alone. None by default, because another program on the host may need port 1813.
    pub accounting_listen: Vec<SocketAddr>,
    /// Size of the kernel's receive buffer (SO_RCVBUF), in bytes; it absorbs bursts.
    pub receive_buffer_bytes: u32,
    /// Balancers that begin every datagram with a header of the PROXY protocol.
    pub proxies: Vec<quorate_core::Cidr>,
}

impl Radius {
    /// Where RadSec is served. The default is port 2083 of the addresses that serve UDP.
    pub fn radsec_addresses(&self) -> Vec<SocketAddr> {
        self.radsec_listen.clone().unwrap_or_else(|| {
            let hosts = std::collections::BTreeSet::from_iter(self.listen.iter().map(SocketAddr::ip));
            hosts.into_iter().map(|host| SocketAddr::new(host, 2083)).collect()
        })
    }
}

/// `[ldap]`: the TCP addresses of the LDAP front end, which is off without any.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ldap {
    /// For LDAP with StartTLS.
    pub listen: Vec<SocketAddr>,
    pub ldaps_listen: Vec<SocketAddr>,
}

/// `[cluster]`: consensus between the nodes, over QUIC.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cluster {
    pub listen: SocketAddr,
    /// HOST:PORT at which the other nodes reach this one; see [`Config::advertised`].
    pub advertise: Option<String>,
    /// Whether this node accepts and opens TCP connections where UDP does not get through.
    pub tcp: bool,
    /// A TCP port on which this node listens too, and which it tries at other nodes.
    pub second_tcp_port: Option<u16>,
    /// The HTTP proxy for its TCP connections to other nodes.
    pub proxy: Option<quorate_outbound::Proxy>,
    /// Whether this replica has no cluster port. It connects to the others, which answer through its connections.
    pub outbound_only: bool,
    /// Interval of the leader's heartbeats, in milliseconds.
    pub heartbeat_ms: u64,
    /// A follower that hears from no leader starts an election after a time in this range, in milliseconds. Long round
    /// trips lengthen it.
    pub election_timeout_min_ms: u64,
    pub election_timeout_max_ms: u64,
    /// How far a node's clock may be from the cluster's time, in milliseconds. Beyond that the node stops judging
    /// time-based codes and gives up leadership.
    pub clock_tolerance_ms: u64,
    /// Whether this node, if its log or state is found damaged, asks the cluster to continue under a new number with an
    /// empty directory. Otherwise it exits and waits for an operator.
    pub replace_damaged: bool,
    /// How long a voter must be silent before this node, if it leads, has a spare replace it, in seconds; 0 for never.
    pub replace_dead_after_s: u64,
    /// Whether this node stays a learner until it replaces a dead voter.
    pub spare: bool,
    /// The sites whose nodes should lead, the best first.
    pub preferred_sites: Vec<String>,
    /// Where to reach members, by name, instead of the addresses that they have advertised.
    pub peer_addresses: std::collections::BTreeMap<String, String>,
    /// How long every member must have known a higher cluster level before it comes into force by itself, in hours; 0
    /// for never: then only `quorate upgrade finalize` raises it.
    pub finalize_after_hours: u32,
}

/// Where the application key is unless `[key]` says otherwise.
pub const DEFAULT_KEY_FILE: &str = "/etc/quorate/application.key";

/// `[api]`: the admin socket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Api {
    pub socket: PathBuf,
}

/// `[log]`: what is logged to standard error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Log {
    pub level: LogLevel,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumIter, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum LogLevel {
    Error,
    Warn,
    Info,
    Debug,
    Trace,
}

/// `[limits]`: how many resources the node may use.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Limits {
    /// RADIUS requests that may be pending; further ones are dropped and counted, and the NAS retries.
    pub pending_requests: u32,
    /// Threads for password hashing, each with 19 MiB of memory. Default: one per processor.
    pub hash_threads: u32,
    /// How much log is written after a snapshot before the next one is taken, in MiB.
    pub snapshot_after_log_mib: u32,
    /// Free space to keep in the data directory, in MiB. If less is left, the node steps aside until there is enough
    /// again.
    pub disk_reserve_mib: u32,
}

impl Config {
    /// Reads `path`. If no path is given and the default file does not exist, all settings are defaults.
    ///
    /// # Errors
    /// The file cannot be read, or contains mistakes; all of them are reported.
    pub fn load(path: Option<&Path>) -> Result<Config, ConfigError> {
        let file = path.unwrap_or(Path::new(DEFAULT_FILE));
        match std::fs::read(file) {
            Ok(bytes) => Config::from_bytes(file, &bytes),
            Err(e) if e.kind() == std::io::ErrorKind::NotFound && path.is_none() => {
                let mut config = Config::from_text(file, "")?;
                config.file = None;
                Ok(config)
            }
            Err(source) => Err(ConfigError::Unreadable {
                file: file.to_owned(),
                source,
            }),
        }
    }

    /// Reads the content of a file. Editors on Windows mark UTF-8, or save something else.
    fn from_bytes(file: &Path, bytes: &[u8]) -> Result<Config, ConfigError> {
        match std::str::from_utf8(bytes) {
            Ok(text) => Config::from_text(file, text.strip_prefix('\u{feff}').unwrap_or(text)),
            Err(error) => {
                let before = &bytes[..error.valid_up_to()];
                let mistake = Mistake {
                    line: 1 + before.iter().filter(|byte| **byte == b'\n').count(),
                    setting: String::new(),
                    problem: "the text is not UTF-8".to_owned(),
                    right: "save the file as UTF-8".to_owned(),
                };
                Err(ConfigError::Mistakes {
                    file: file.to_owned(),
                    mistakes: vec![mistake],
                })
            }
        }
    }

    /// Parses the settings in `text`; `file` is only used in messages.
    ///
    /// # Errors
    /// All mistakes in the text, in order of their lines.
    pub fn from_text(file: &Path, text: &str) -> Result<Config, ConfigError> {
        read::read(file, text)
    }

    /// The `HOST:PORT` at which the other nodes reach this one: `cluster.advertise`, else the address of
    /// `cluster.listen`, else the address that this machine uses to reach other networks.
    ///
    /// # Errors
    /// The address cannot be determined; the message names the setting to use.
    pub fn advertised(&self) -> Result<String, String> {
        advertise::advertised(&self.cluster)
    }
}
