//! Once a revocation or a disable is acknowledged, no node refreshes the grant, introspects its token as active or
//! answers userinfo.

use super::Evidence;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let mut uses = evidence.history.oidc.uses_after_end();
    match uses.find(|(request, _)| request.has_succeeded()) {
        Some((request, end)) => Err(format!("{request:?} after {end:?}")),
        None => Ok(()),
    }
}
