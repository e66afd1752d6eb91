//! A client that repeats a refresh, after a lost answer or at several nodes at once, is not refused.

use super::Evidence;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let history = &evidence.history.oidc;
    let mut repeated = history.valid_refreshes().filter(|request| history.is_repeated(request));
    match repeated.find(|request| request.was_refused()) {
        Some(request) => Err(format!("{request:?}")),
        None => Ok(()),
    }
}
