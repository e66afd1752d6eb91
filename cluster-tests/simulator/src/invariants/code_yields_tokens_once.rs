//! An authorization code yields tokens at most once, whichever nodes it is sent to.

use super::Evidence;
use crate::oidc::history::Call;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let history = &evidence.history.oidc;
    for first in history.of(Call::Redeem).filter(|request| request.has_succeeded()) {
        if let Some(second) = history.copies(first).find(|copy| copy.has_succeeded()) {
            return Err(format!("both {first:?} and {second:?}"));
        }
    }
    Ok(())
}
