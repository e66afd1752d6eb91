//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Requests that one node has outstanding at one server: the identifiers of a RadSec connection. Over UDP, this limits
/// the open sockets. Further requests go to the next server.
pub const OUTSTANDING_MAX: usize = 256;

/// The same at all servers of an upstream together, while they are so busy that their replies come too late.
pub const OUTSTANDING_UNDER_OVERLOAD: usize = 32;

/// Requests that wait for one of these places: as many again.
pub const WAITING_MAX: usize = 256;

/// The time until a UDP request is first repeated; it doubles each time. The default timeout then allows three copies.
pub const FIRST_RETRANSMISSION: Duration = Duration::from_millis(750);

/// How long an address that did not answer over UDP is tried after the server's other addresses. Finding out that it is
/// still dead costs a request, but all nodes should return to the same address some time.
pub const SILENT_FOR: Duration = Duration::from_secs(900);

/// A RadSec connection that is unused for this long is closed, before a firewall silently forgets it.
pub const IDLE_CONNECTION: Duration = Duration::from_secs(240);

/// A RadSec peer that takes longer to accept one packet has stopped reading, and is disconnected.
pub const WRITE_WITHIN: Duration = Duration::from_secs(10);

/// A request that waits for a turn needs this much time left for the answer.
pub(crate) const TURN_RESERVE: Duration = Duration::from_secs(1);
