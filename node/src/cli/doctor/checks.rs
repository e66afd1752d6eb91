//! The name of each check, and the section of the manual that explains it. Scripts rely on the names.

use quorate_message::manual::Help;

#[derive(Clone, Copy)]
pub struct Check(pub &'static str, pub Help);

pub const ADDRESSES: Check = Check(
    "addresses",
    Help::at("docs/guide/operate/address-data.md#refreshes-and-failures"),
);
pub const ADMINS: Check = Check(
    "admins",
    Help::at("docs/guide/operate/roles.md#protect-admins-from-each-other"),
);
pub const ALERTS: Check = Check("alerts", Help::at("docs/guide/operate/alerts.md"));
pub const APPLICATION_KEY: Check = Check(
    "application key",
    Help::at("docs/guide/operate/keys.md#where-a-node-keeps-it"),
);
pub const AUDIT_AGE: Check = Check("audit", Help::at("docs/guide/operate/audit.md#retention"));
pub const AUDIT_GROWTH: Check = Check(
    "audit",
    Help::at("docs/guide/operate/runbooks/full-disk.md#advance-warning"),
);
pub const AUDIT_HEADS: Check = Check("audit", Help::at("docs/guide/operate/runbooks/reverted-or-cloned.md"));
pub const BACKUPS: Check = Check(
    "backups",
    Help::at("docs/guide/operate/backup.md#failed-or-overdue-backups"),
);
pub const BALANCERS: Check = Check("balancers", Help::at("docs/guide/operate/monitoring.md#load-balancers"));
pub const CERTIFICATE: Check = Check(
    "certificate",
    Help::at("docs/guide/operate/alerts.md#a-certificate-expires"),
);
pub const CLOCK: Check = Check(
    "clock",
    Help::at("docs/guide/operate/runbooks/wrong-clock.md#correct-the-clock"),
);
pub const CLUSTER: Check = Check("cluster", Help::at("docs/guide/operate/cluster.md"));
pub const CLUSTER_PORT: Check = Check("cluster port", Help::at("docs/guide/operate/monitoring.md#ports"));
pub const CONFLICT: Check = Check(
    "conflict",
    Help::at("docs/guide/operate/runbooks/reverted-or-cloned.md"),
);
pub const CONSOLE_PORT: Check = Check("console port", Help::at("docs/guide/operate/monitoring.md#ports"));
pub const DATA_DIRECTORY: Check = Check(
    "data directory",
    Help::at("docs/guide/operate/monitoring.md#data-directory-and-permissions"),
);
pub const DNS: Check = Check("DNS", Help::at("docs/guide/operate/monitoring.md#dns"));
pub const FLUSH_SPEED: Check = Check("flush speed", Help::at("docs/guide/operate/monitoring.md#flush-speed"));
pub const HEALTH: Check = Check("health", Help::at("docs/guide/operate/monitoring.md#sick-nodes"));
pub const HTTPS_PORT: Check = Check("HTTPS port", Help::at("docs/guide/operate/monitoring.md#ports"));
pub const ISOLATION: Check = Check("isolation", Help::at("docs/guide/operate/monitoring.md#isolation"));
pub const JOBS: Check = Check("jobs", Help::at("docs/guide/operate/monitoring.md#background-jobs"));
pub const LINK: Check = Check("link", Help::at("docs/guide/install/sites.md#a-broken-link"));
pub const LISTENERS: Check = Check("listeners", Help::at("docs/guide/operate/monitoring.md#full-listeners"));
pub const PROGRESS: Check = Check("progress", Help::at("docs/guide/install/sites.md#a-node-cannot-commit"));
pub const LOCAL_READS: Check = Check("local reads", Help::at("docs/guide/install/sites.md#local-reads"));
pub const MEMBER: Check = Check("member", Help::at("docs/guide/operate/runbooks/dead-node.md"));
pub const MEMBERSHIP: Check = Check(
    "membership",
    Help::at("docs/guide/operate/cluster.md#incomplete-membership-changes"),
);
pub const MTU: Check = Check("MTU", Help::at("docs/guide/operate/monitoring.md#mtu"));
pub const NODE: Check = Check("node", Help::at("docs/guide/operate/monitoring.md#node-and-readiness"));
pub const PERMISSIONS: Check = Check(
    "permissions",
    Help::at("docs/guide/operate/monitoring.md#data-directory-and-permissions"),
);
pub const LABELS: Check = Check("labels", Help::at("docs/guide/connect/many-devices.md#labels"));
pub const REFERENCES: Check = Check("references", Help::at("docs/guide/users/renames.md"));
pub const REPLICA: Check = Check("replica", Help::at("docs/guide/install/replicas.md#a-replica-is-down"));
pub const QUORUM: Check = Check("cluster", Help::at("docs/guide/operate/runbooks/lost-majority.md"));
pub const RADIUS_PORT: Check = Check("RADIUS port", Help::at("docs/guide/operate/monitoring.md#ports"));
pub const RESILIENCE: Check = Check(
    "resilience",
    Help::at("docs/guide/operate/cluster.md#how-many-failures-the-cluster-survives"),
);
pub const SERVICES: Check = Check(
    "services",
    Help::at("docs/guide/operate/monitoring.md#outside-services"),
);
pub const SETTINGS: Check = Check(
    "settings",
    Help::at("docs/reference/configuration.md#settings-that-nodes-share"),
);
pub const SITES: Check = Check("sites", Help::at("docs/guide/install/sites.md#node-placement"));
pub const TLS_PROFILE: Check = Check(
    "tls profile",
    Help::at("docs/guide/connect/tls-profiles.md#expiry-warnings"),
);
pub const UDP_BUFFERS: Check = Check("UDP buffers", Help::at("docs/guide/operate/monitoring.md#udp-buffers"));
pub const UNSEALING: Check = Check(
    "application key",
    Help::at("docs/guide/operate/keys.md#unseal-automatically"),
);
pub const WAYS_IN: Check = Check("ways in", Help::at("docs/guide/operate/weakest-way-in.md#warnings"));

/// One of the checks of `/readyz`. The node names them, and may be of another version than this program.
pub fn ready(name: &str) -> Check {
    let help = match name {
        "certificate" => Help::at("docs/guide/operate/runbooks/certificates.md"),
        "clock" | "time" => Help::at("docs/guide/operate/runbooks/wrong-clock.md"),
        "disk" => Help::at("docs/guide/operate/runbooks/full-disk.md"),
        "drain" => Help::at("docs/guide/operate/service.md#drain"),
        "key" => Help::at("docs/guide/operate/keys.md#sealed-nodes"),
        "quorum" => Help::at("docs/guide/operate/runbooks/lost-majority.md"),
        _ => NODE.1,
    };
    Check("ready", help)
}
