//! The newest refresh token of a grant is not refused until the grant is ended. Neither a crash nor an earlier
//! repetition of its code or of a refresh may cost the client its grant.

use super::Evidence;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let history = &evidence.history.oidc;
    let mut single = history
        .valid_refreshes()
        .filter(|request| !history.is_repeated(request));
    match single.find(|request| request.was_refused()) {
        Some(request) => Err(format!("{request:?}")),
        None => Ok(()),
    }
}
