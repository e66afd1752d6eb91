//! Limits of RADIUS, LDAP and proxy clients, upstreams, and machines.

use super::HOUR_MS;

/// The longest time, in ms, in which an LDAP client can repeat an accepted bind. The code is reusable for that long.
pub const REMEMBER_BIND_MS_MAX: u64 = 300_000;

/// The same after an approval, when the password alone repeats the bind: only enough for the binds of one login.
pub const REMEMBER_APPROVED_BIND_MS_MAX: u64 = 10_000;

/// The longest time, in ms, in which a device can re-authenticate without a new code: a week, to bound the sessions
/// that every node keeps.
pub const REAUTHENTICATION_MS_MAX: u64 = 7 * 86_400_000;

/// Upstreams that one client proxies to. Their realms are compared with every request.
pub const PROXY_TARGETS: usize = 32;

/// Devices that one client accepts by their MAC address. With their groups, they fit into a command and into a form.
pub const MAC_BYPASSES: usize = 4_000;

/// Service accounts of one LDAP client. They are compared with every bind, and most applications have one.
pub const EXEMPT_DNS: usize = 32;

/// The length of a service account's DN: several times that of any usual one.
pub const EXEMPT_DN_BYTES: usize = 1_024;

/// Networks of one client.
pub const NETWORKS_PER_CLIENT: usize = 256;

/// Labels of one client or rule. Each login compares those of its client with those of every rule.
pub const CLIENT_LABELS: usize = 16;

/// Bytes of such a label, which has to fit into a list on a phone.
pub const CLIENT_LABEL_BYTES: usize = 32;

/// Clients that may share one network and differ by NAS-Identifier or secret; each costs a signature check per packet.
pub const CLIENTS_PER_NETWORK: usize = 64;

/// Secrets of one client: the current one and the one it is rotated to.
pub const SECRETS_PER_CLIENT: usize = 2;

/// The servers of an upstream. A device gives up long before more of them have been tried.
pub const SERVERS_PER_UPSTREAM: usize = 8;

/// The realms of an upstream, which are compared with every request that could be proxied.
pub const REALMS_PER_UPSTREAM: usize = 100;

/// The reply attributes that an upstream may set. A VLAN takes three.
pub const ATTRIBUTES_PER_UPSTREAM: usize = 32;

/// How long to wait for one server of an upstream, in ms. The maximum leaves it time to wait for a push.
pub const UPSTREAM_TIMEOUT_MS: std::ops::RangeInclusive<u32> = 100..=120_000;

/// Bytes of an upstream's State that fit into our own.
pub const UPSTREAM_STATE_BYTES: usize = 100;

/// Machines in all: one for everyone in a very large organisation. Each takes about 200 bytes.
pub const MACHINES: usize = 500_000;

/// Bytes of a machine's name. Together with its ID, it has to fit into a NAS-Identifier.
pub const MACHINE_NAME_BYTES: usize = 200;

/// How often a check-in without news is written to the log, in ms.
pub const MACHINE_CONTACT_MS: u64 = HOUR_MS;

/// How many machines have limits of their own for one user's wrong codes, messages and push requests: a laptop, a
/// desktop and a server. All machines together are limited too, so that stealing more of them gains nothing.
pub const MACHINE_BUDGETS: u32 = 3;

/// Logons and changes that one machine can report in a day, so that it cannot push other records out of the audit.
pub const MACHINE_REPORTS_PER_DAY: u32 = 1_000;

/// Days of offline logon. A disabled user can log on for this long to a machine that stays offline.
pub const OFFLINE_DAYS: std::ops::RangeInclusive<u32> = 1..=365;

/// Offline logons between two online ones. Unlocks count too, so a long trip needs many.
pub const OFFLINE_LOGONS: std::ops::RangeInclusive<u32> = 1..=10_000;
