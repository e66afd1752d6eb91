//! Finds out whether a lock of OpenLDAP's ppolicy has ended.
//!
//! The server removes pwdAccountLockedTime only at the user's next bind, and a user with a certificate may never bind.
//! The duration is in a policy entry. An entry does not name the default policy, so the longest of all policies stands in
//! for it.
//!
//! Caveat: if the service account cannot read the policies, a lock counts until the server removes it.

use quorate_address::dn;

use super::find::Hit;
use crate::{
    account::{self, LOCKED_TIME, POLICY},
    attempt::Attempt,
    clock,
    connection::{Connection, Query},
    limits::PASSWORD_POLICIES_MAX,
};

const DURATION: &str = "pwdLockoutDuration";

/// Whether the lock in this entry is known to have ended.
pub(super) async fn has_ended(hit: &Hit, connection: &mut Connection, attempt: &Attempt) -> bool {
    let Some(locked_ms) = account::time_ms(&hit.entry, LOCKED_TIME) else {
        return false;
    };
    let suffix = dn::suffix(&hit.entry.dn);
    let base = hit.entry.text(POLICY).unwrap_or(&suffix);
    let query = Query::subtree(base, "(pwdLockout=TRUE)", &[DURATION], PASSWORD_POLICIES_MAX);
    let Ok(found) = connection.search(query, attempt.soon()).await else {
        return false;
    };
    let locked_for_s = clock::now_s().saturating_sub_unsigned(locked_ms / 1_000);
    // Without a duration, a lock lasts until an administrator ends it.
    let mut durations = found.entries.iter().map(|policy| policy.number(DURATION).unwrap_or(0));
    (1..PASSWORD_POLICIES_MAX).contains(&found.entries.len())
        && durations.all(|duration_s| (1..=locked_for_s).contains(&duration_s))
}
