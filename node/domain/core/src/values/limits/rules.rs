//! Limits of access rules and reply rules.

/// A Tunnel-Password: with its length octet, it fills the 15 blocks that an attribute holds (RFC 2868, section 3.5).
pub const TUNNEL_PASSWORD_BYTES: usize = 239;

/// Rules: each is checked for every login that no earlier rule matched, by the judging node and by every node that
/// applies the verdict.
pub const RULES: usize = 256;

/// Default distance between the positions of two rules: leaves room for others between them.
pub const RULE_STEP: u32 = 10;

/// Groups that a rule or a client may name. With [`RULES`] and [`super::directory_groups`] that is ten million
/// comparisons per verdict in the very worst case: some tens of milliseconds.
pub const GROUPS_PER_RULE: usize = 16;

/// Networks that a rule may name, or that a client may trust or block.
pub const NETWORKS_PER_RULE: usize = 256;

/// Attributes that a rule may test: one of each.
pub const ATTRIBUTES_PER_RULE: usize = 8;

/// Reply rules that apply to more than one user: each is compared with every accepted login.
pub const REPLY_RULES: usize = 1_000;

/// Reply rules for single users, about 300 bytes each: a fixed address for every user of a large site. They are found
/// by the user, so a login does not notice how many there are.
pub const REPLY_RULES_OF_USERS: usize = 200_000;

/// Clients, and applications, that a reply rule may name: for more, there are applications and groups.
pub const NAMED_PER_REPLY_RULE: usize = 64;

/// Attributes of one reply rule: a downloadable access list has one for each of its lines.
pub const ATTRIBUTES_PER_REPLY_RULE: usize = 128;

/// Bytes of a value in a reply rule, as typed: 253 octets in hexadecimal, after `0x`.
pub const REPLY_VALUE_BYTES: usize = 508;

/// Attributes that rules may add to one reply. Receivers such as FreeRADIUS drop packets with more than 200, and texts
/// and Proxy-States count, too.
pub const ATTRIBUTES_PER_REPLY: usize = 180;

/// Octets of all attributes in a reply: what a packet holds (RFC 2865, section 3: 4,096) besides its header and its
/// signature.
pub const REPLY_BYTES: usize = 4_058;
