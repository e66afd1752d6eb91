//! Limits of this crate, with reasons.

use std::time::Duration;

/// Controllers of one directory: more than any site has. All are tried within one deadline, so each one reduces the
/// time for the others.
pub const CONTROLLERS_MAX: usize = 16;

/// Length of a filter in the settings, in bytes. Long enough for a list of groups, short enough to read.
pub const FILTER_BYTES_MAX: usize = 4_096;

/// Nesting depth of a filter. ldap3's parser recurses once per level.
pub const FILTER_DEPTH_MAX: usize = 32;

/// Length of a login name as typed, in bytes. A UPN has at most 64 + 1 + 255 characters, so longer names match nobody.
pub const NAME_BYTES_MAX: usize = 512;

/// Length of a password, in bytes: four times what Active Directory keeps, and far below what a message can hold.
pub const PASSWORD_BYTES_MAX: usize = 1_024;

/// Length of an attribute value that is copied into a [`Person`](crate::Person), in bytes. Names, numbers and addresses
/// are shorter; longer values are ignored.
pub const VALUE_BYTES_MAX: usize = 1_024;

/// Length of a value that is written back, in characters: a mail address has at most 254 (RFC 5321 §4.5.3.1.3).
pub const WRITE_BACK_CHARS_MAX: usize = 254;

/// Most concurrent operations that the settings may allow for one directory. Each uses one or two connections.
pub const WIDTH_MAX: usize = 512;

/// Queued operations for each running one. A login takes two round trips, so the last in the queue still gets an answer
/// within a second from a healthy controller. With an unhealthy one, waiting is pointless anyway.
pub const WAITING_PER_WIDTH: usize = 4;

/// A bulkhead narrows to this many operations at most while the directory is so busy that its answers come too late.
pub const WIDTH_UNDER_OVERLOAD: usize = 8;

/// Size of one message from a controller. The requested attributes take a few kilobytes; a peer must not be able to
/// grow our buffer at will.
pub const MESSAGE_BYTES_MAX: usize = 1024 * 1024;

/// Total size of one search result: four times a full page of people with every attribute they can have.
pub const SEARCH_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Idle connections that are kept for each purpose: as many as a directory of the usual width uses. Without one, the
/// next operation pays for a handshake, which costs the controller more than the login itself.
pub const IDLE_CONNECTIONS_MAX: usize = 32;

/// An idle connection is not reused after this time: firewalls drop connections, often after a few minutes, without
/// telling either end.
pub const IDLE_MAX: Duration = Duration::from_secs(60);

/// A connection that was idle for this long is tested before it is reused. A busy node thus sends no extra requests.
pub const IDLE_UNTESTED_MAX: Duration = Duration::from_secs(1);

/// How long that test waits. A login can lose this much time, and still open new connections.
pub const PING: Duration = Duration::from_millis(500);

/// How long it may take to read an account again whose state was hidden: as long as a login.
pub const UNREADABLE_RECHECK: Duration = Duration::from_secs(10);

/// Entries whose attributes the test checks if no user is named. The first could be the service account, which may
/// always read itself.
pub const TESTED_ENTRIES: usize = 20;

/// A connection of this age is not reused, so that a controller taken out of a load balancer's rotation loses its
/// clients.
pub const CONNECTION_AGE_MAX: Duration = Duration::from_secs(600);

/// A controller that has not answered for this long counts as failed. Before that, the caller's deadline may have been
/// too short. This is several round trips to any controller that is usable for logins.
pub const BLAMED_AFTER: Duration = Duration::from_millis(500);

/// Shortest share of time that makes it worthwhile to try another controller.
pub const SHARE_MIN: Duration = Duration::from_millis(50);

/// Entries that are requested when searching for one name: the second makes it ambiguous.
pub const PERSON_ENTRIES_MAX: usize = 2;

/// People on one page. Active Directory's own limit is 1,000.
pub const PAGE_PEOPLE: usize = 500;

/// Pages of one listing: ten million people. Stops a controller whose cookies never end.
pub const PAGES_MAX: usize = 20_000;

/// Groups of one person that are read: ten times what an Active Directory token holds (MaxTokenSize).
pub const GROUPS_MAX: usize = 10_000;

/// People of a listing whose groups are looked up at once. It leaves most of the bulkhead to logins.
pub const LISTING_WIDTH: usize = 4;

/// Time limit for the groups of one person in a listing, over all controllers.
pub const LISTED_GROUPS_TIMEOUT: Duration = Duration::from_secs(30);

/// Groups for which a listing remembers what lies above them. Beyond that, it starts again with none.
pub const LISTING_GROUPS_KEPT: usize = 100_000;

/// Levels of nested groups that are followed, except in Active Directory.
pub const GROUP_DEPTH_MAX: usize = 16;

/// Groups in one search when a level is looked up. Bounds the size of the filter.
pub const GROUPS_PER_SEARCH: usize = 64;

/// Length of the unique ID of a group. A UUID has 36 characters.
pub const UNIQUE_ID_BYTES_MAX: usize = 64;

/// People whose groups are cached, for each directory. A group takes about 100 bytes. When the cache is full, expired
/// entries are dropped, and then all.
pub const GROUP_CACHE_PEOPLE_MAX: usize = 10_000;

/// Longest time that groups may be cached. Someone who was removed from a group may still count as a member for this
/// long.
pub const GROUP_CACHE_AGE_MAX: Duration = Duration::from_secs(3_600);

/// Referrals that are followed for one search, at all levels: more domains than a forest has. With more, the search
/// fails.
pub const REFERRALS_MAX: usize = 64;

/// Servers named in referrals whose health and connections are kept: two for each referral.
pub const REFERRED_SERVERS_MAX: usize = 2 * REFERRALS_MAX;

/// A server is forgotten when no referral has named it for this long, so that the alert about a removed domain ends.
/// It is longer than the usual time between two synchronisations.
pub const REFERRED_SERVER_KEPT: Duration = Duration::from_secs(2 * 3_600);

/// How much earlier a part of an operation ends than the operation, so that a timeout is reported as that of the part.
pub const PART_MARGIN: Duration = Duration::from_millis(10);

/// Length of a controller's diagnostic text that is kept for logs and reports, in characters.
pub const DIAGNOSTIC_CHARS_MAX: usize = 300;

/// Shortest and longest timeout that the settings allow. With a shorter one, a distant controller never answers in
/// time; with a longer one, the NAS has long given up.
pub const TIMEOUT_MIN: Duration = Duration::from_millis(100);
/// See [`TIMEOUT_MIN`].
pub const TIMEOUT_MAX: Duration = Duration::from_secs(60);

/// How often a controller's certificate is read even if no login connects to it, so that a renewal ends the warning.
pub const CERTIFICATE_READ_INTERVAL: Duration = Duration::from_secs(3_600);

/// Password policies that are read to find out whether a lock has ended. Directories have a handful.
pub const PASSWORD_POLICIES_MAX: usize = 100;

/// A test warns about a certificate that expires within this many seconds: a month leaves time to replace it.
pub const CERTIFICATE_WARNING_S: i64 = 30 * 24 * 3_600;
