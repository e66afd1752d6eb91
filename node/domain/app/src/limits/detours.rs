//! Limits of detours: work at outside services that a peer does for this node.

use std::time::Duration;

/// When and how the routes to one kind of service are compared.
#[derive(Debug, Clone, Copy)]
pub struct RoutePace {
    /// A request that is unanswered for this long causes a comparison.
    pub suspect_after: Duration,
    /// After a comparison, slow requests cause no other for this long. Some services are slow for every node.
    pub calm: Duration,
    /// The pause between comparisons while the route is sick or a detour lasts.
    pub interval: Duration,
    /// A route whose probe takes longer has failed.
    pub patience: Duration,
    /// How long a probe may take together with its wait for a turn.
    pub probe_within: Duration,
    /// A route is slow if its probe takes twice as long as one through a peer, and this much more.
    pub margin: Duration,
}

/// A probe takes up to six round trips and a login up to ten, so a route within the margin lets a login finish well
/// before a device turns to the next node after 3 s. The result is known before a lookup ends.
pub const DIRECTORY_PACE: RoutePace = RoutePace {
    suspect_after: Duration::from_millis(500),
    calm: Duration::from_secs(2),
    interval: Duration::from_secs(2),
    patience: Duration::from_secs(2),
    probe_within: Duration::from_secs(2),
    margin: Duration::from_millis(300),
};

/// Many servers delay rejects by a second, and some wait for a phone. The patience allows one repeated datagram.
pub const UPSTREAM_PACE: RoutePace = RoutePace {
    suspect_after: Duration::from_millis(1_500),
    calm: Duration::from_secs(10),
    ..DIRECTORY_PACE
};

/// A user does not notice a message that is two seconds late, and providers dislike frequent connections. A probe of a
/// gateway that takes one connection at a time may wait for two others.
pub const GATEWAY_PACE: RoutePace = RoutePace {
    suspect_after: Duration::from_secs(3),
    calm: Duration::from_secs(20),
    interval: Duration::from_secs(10),
    patience: Duration::from_secs(5),
    probe_within: Duration::from_secs(15),
    margin: Duration::from_secs(2),
};

/// How long a route must be good before a detour ends: the first time, and after each relapse. Every relapse costs
/// the logins that discover it.
pub const DETOUR_HOLDS: [Duration; 3] = [
    Duration::from_secs(5),
    Duration::from_secs(30),
    Duration::from_secs(120),
];

/// A route that has been good for this long starts with the shortest hold again.
pub const RELAPSE_MEMORY: Duration = Duration::from_secs(600);

/// If no peer can help either, comparisons stop this long after the last failed request, so that an unused service is
/// not probed permanently.
pub const OUTAGE_WATCHED: Duration = Duration::from_secs(60);

/// A comparison that began this long before a request failed still explains the failure. It limits comparisons to four
/// a second.
pub const COMPARISON_FRESH: Duration = Duration::from_millis(250);

/// How often a node on a detour tells the others, and how long they believe it: two notices may be lost.
pub const DETOUR_NOTICE_INTERVAL: Duration = Duration::from_secs(2);
pub const DETOUR_NOTICE_KEPT: Duration = Duration::from_secs(8);

/// How often due comparisons are started: a fraction of the shortest interval.
pub const DETOUR_TICK: Duration = Duration::from_millis(500);

/// Time for a peer's answer to return, in addition to the round trip.
pub const DETOUR_ANSWER_MARGIN: Duration = Duration::from_millis(100);

/// How long a peer waits for a change of the configuration that the asking node has already applied: many heartbeats.
pub const DETOUR_CATCH_UP: Duration = Duration::from_secs(1);

/// Requests that a node has outstanding at its peers: half of the streams of a link, which consensus needs too.
pub const DETOUR_REQUESTS: usize = 128;

/// The same for one service, so that one that hangs leaves room for the others.
pub const DETOUR_REQUESTS_PER_SERVICE: usize = 64;

/// Those that wait for their turn: as many as the queue of a directory holds, and more.
pub const DETOUR_REQUESTS_WAITING: usize = 512;

/// Listings and LDAP connections that a node keeps for its peers: as many as its own LDAP front end may have.
pub const PARKED_FOR_PEERS: usize = 2_048;

/// Approximate size of one part of a long answer: quick on a narrow line, and far below the 4 MiB of a frame.
pub const DETOUR_PART_BYTES: usize = 256 * 1024;

/// How long a peer may take for the next users of a listing, and how long it keeps the listing meanwhile: twice the
/// time for one command of a synchronisation.
pub const LISTING_PART: Duration = Duration::from_secs(120);
