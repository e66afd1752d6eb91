//! Limits of the portals.

/// The `state` of a request to the login page, percent-encoded. It must fit with the answer into the 8 KiB that nginx
/// accepts for a URL.
pub(crate) const LOGIN_STATE_BYTES: usize = 7_000;

/// The longest page, percent-encoded, that a proxy's `state` names as it is. Nodes of release 0.2 read only that form,
/// and up to this length.
pub(crate) const PLAIN_PAGE_BYTES: usize = 1_024;

/// The longest page that is unpacked from a `state`, in bytes: twice the URL that nginx accepts.
pub(crate) const PACKED_PAGE_BYTES: usize = 16 * 1024;

/// Its `nonce`: several times any random ID.
pub(crate) const LOGIN_NONCE_BYTES: usize = 256;

/// Logins that a user's own page shows before it folds the rest away: about one screen of a phone.
pub(crate) const MY_LOGINS_UNFOLDED: usize = 3;
