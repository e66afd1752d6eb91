//! Users as a node that serves in isolation knows them: its own counts of wrong codes, its locks, and root's unlock.

use std::sync::Arc;

use quorate_api::{IsolatedLocks, IsolatedLogins, Nothing};
use quorate_app::AdminError;
use quorate_app::isolation::IsolationError;
use quorate_core::{Actor, State, User, UserId};

use crate::call::Call;
use crate::failure::Failure;
use crate::site::Site;

fn fork(site: &Site) -> Option<Arc<State>> {
    site.nodes.host.isolator()?.isolated_state()
}

pub(super) fn locks(site: &Site, user: UserId) -> Option<IsolatedLocks> {
    let (fork, now_ms) = (fork(site)?, site.clock.now_ms());
    let user = fork.user(user)?;
    Some(IsolatedLocks {
        code_failures: user.code_failures,
        locked_until_ms: user.locked_until_ms.filter(|_| user.locked_at(now_ms)),
        passwordless_locked_until_ms: user.passwordless_lock_at(now_ms),
        machines_locked_until_ms: user.machine_lock_at(now_ms),
    })
}

pub(super) fn logins(site: &Site) -> Option<IsolatedLogins> {
    let (logins, state) = (site.nodes.host.isolator()?.isolated_logins()?, site.replica.state());
    let is_shown = |user: &&Arc<User>| state.filter().is_none() || state.user(user.id).is_some();
    let mut locked = Vec::from_iter(logins.locked.iter().filter(is_shown).map(|user| user.name.to_string()));
    locked.sort();
    Some(IsolatedLogins {
        accepted: logins.accepted,
        rejected: logins.rejected,
        locked,
    })
}

/// For root: the user that the path names, who may have been read from a directory during the isolation.
pub(super) fn find(call: &Call<Nothing>) -> Option<Arc<User>> {
    let fork = fork(&call.site).filter(|_| matches!(call.actor, Actor::Root { .. }))?;
    let site = call.site.at(fork);
    site.administrator.users.find_user_by_any_name(call.name()).ok()
}

/// Unlocks the user at this node. Returns the user, unless the cluster has to be asked: it is asked if this node can
/// commit, does not serve in isolation or does not know the user, and for anyone but root.
pub(super) async fn unlock(call: &Call<Nothing>) -> Result<Option<Arc<User>>, Failure> {
    let (Actor::Root { uid }, Some(isolator), Some(found)) = (call.actor, call.site.nodes.host.isolator(), find(call))
    else {
        return Ok(None);
    };
    let user = call.site.replica.state().user(found.id).cloned().unwrap_or(found);
    if call.expected.is_some_and(|revision| revision != user.revision) {
        return Err(AdminError::Conflict.into());
    }
    let is_in_cluster =
        call.site.replica.commit_status().can_commit() && call.site.replica.state().user(user.id).is_some();
    match isolator.unlock(user.id, uid).await {
        Ok(()) | Err(IsolationError::LevelTooLow) if is_in_cluster => Ok(None),
        unlocked => Ok(unlocked.map(|()| Some(user))?),
    }
}
