//! A node without a quorum answers `temporarily_unavailable`. After `invalid_grant`, a client would discard its tokens.

use super::Evidence;
use crate::oidc::history::Reply;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let mut requests = evidence.history.oidc.without_quorum();
    match requests.find(|request| request.reply() != Some(&Reply::UNAVAILABLE)) {
        Some(request) => Err(format!("{request:?}")),
        None => Ok(()),
    }
}
