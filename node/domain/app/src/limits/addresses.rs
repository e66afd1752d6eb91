//! Limits of address sources.

use std::time::Duration;

/// Levels of regions below a country. ISO 3166-2 has no more.
pub const REGION_LEVELS: usize = 3;

/// Bytes of the file of an address source, packed or unpacked. Nodes keep it in memory. Free city databases have up to
/// about 130 MB.
pub const ADDRESS_FILE_BYTES: usize = 256 << 20;

/// Networks in an address list or an ASN table: four times as many as a table of the whole internet has.
pub const ADDRESS_FILE_ENTRIES: usize = 2_000_000;

/// Bytes of one of its lines. A longer line is something else, such as a web page.
pub const ADDRESS_LINE_BYTES: usize = 4_096;

/// Bytes outside ASCII in a text file of addresses. They occur only in names and comments.
pub const ADDRESS_NON_ASCII_BYTES: usize = 16 << 20;

/// Lines of titles and headings above the first entry. A page with more text is not a list.
pub const ADDRESS_HEADINGS: usize = 10;

/// Bytes of a copy that go to another node at a time: as many as of a snapshot, so that no heartbeat is late.
pub const ADDRESS_PIECE_BYTES: usize = 256 << 10;

/// How long a server may send nothing before the next node tries.
pub const ADDRESS_SERVER_SILENCE: Duration = Duration::from_secs(30);

/// Redirects of a download. The latest release of a GitHub project needs two.
pub const ADDRESS_REDIRECTS: usize = 5;

/// The first and the longest pause after a failed refresh. Publishers limit the downloads per day.
pub const ADDRESS_RETRY: std::ops::RangeInclusive<Duration> = Duration::from_secs(60)..=Duration::from_secs(4 * 3_600);

/// The pause while the server answers no node. Such attempts count towards no limit of the publisher.
pub const ADDRESS_RETRY_UNANSWERED: Duration = Duration::from_secs(30);

/// The shortest pause after a download whose content was rejected. Spamhaus allows one download an hour, and MaxMind's
/// free accounts 30 a day.
pub const ADDRESS_RETRY_REJECTED: Duration = Duration::from_secs(3_600);

/// How long into a month `{YYYY-MM}` in a URL still means the previous one, so that the new file has been published.
pub const ADDRESS_MONTH_DELAY_MS: u64 = 2 * 86_400_000;

/// How often nodes compare their copies. An operator who has added a source waits for this.
pub const ADDRESS_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// How often the coordinator of a refresh asks whether a node has finished.
pub const ADDRESS_PROGRESS_INTERVAL: Duration = Duration::from_millis(100);

/// How long a node may take to answer about its address data: one piece on a slow link, and [`ADDRESS_CATCH_UP`].
pub const ADDRESS_ANSWER_DEADLINE: Duration = Duration::from_secs(5);

/// How long it waits for the settings that the asking node has: several heartbeats.
pub const ADDRESS_CATCH_UP: Duration = Duration::from_secs(1);

/// How long a request waits for a refresh. This is enough for a list; for a database, the caller polls.
pub const ADDRESS_REFRESH_WAIT: Duration = Duration::from_secs(3);

/// The first networks of an MMDB file, whose records show whether it has regions, coordinates or AS numbers.
pub const MMDB_SAMPLE: usize = 10_000;

/// Networks of an MMDB file: more than a tree in [`ADDRESS_FILE_BYTES`] has, unless damage has made it circular.
pub const MMDB_NETWORKS: usize = 50_000_000;

/// One in so many records of a new MMDB file is checked. Reading all would take many seconds.
pub const MMDB_CHECK_INTERVAL: usize = 64;

/// Coordinates with this accuracy radius stand for a whole country or region, and would look like travel.
pub const VAGUE_RADIUS_KM: u16 = 500;

/// Ranges of the built-in countries that one search reads at most: under a microsecond, for an index of 360 kB.
pub const RANGES_PER_MARK: usize = 64;
