//! All nodes that accept a refresh token replace it with the same new token.

use std::collections::BTreeMap;

use super::Evidence;
use crate::oidc::history::{Call, Reply};

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let mut successors = BTreeMap::new();
    for request in evidence.history.oidc.of(Call::Refresh) {
        let Some(Reply::Tokens { refresh, .. }) = request.reply() else {
            continue;
        };
        if *refresh == request.presented {
            return Err(format!("{request:?} did not replace the token"));
        }
        if let Some(other) = successors
            .insert(&request.presented, refresh)
            .filter(|other| *other != refresh)
        {
            return Err(format!("{request:?}, although the successor is {other}"));
        }
    }
    Ok(())
}
