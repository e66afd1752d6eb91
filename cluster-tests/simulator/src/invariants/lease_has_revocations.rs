//! Once a revocation or a disable is acknowledged, it is in the state of every node that holds a read lease. This checks
//! the states themselves, so it does not depend on a client that asks the right node at the right time.

use quorate_core::State;

use crate::oidc::history::Revoked;
use crate::world::World;

#[derive(Default)]
pub struct Watch {
    /// How many revocations belong to an earlier cluster.
    pub skipped: usize,
}

impl Watch {
    pub fn check(&self, world: &World) -> Result<(), String> {
        let history = world.shared.history.lock();
        let revoked = &history.oidc.revoked[self.skipped..];
        for host in world.hosts.iter().filter(|host| host.has_read_lease()) {
            let Some(state) = host.parts().map(|parts| parts.published.state()) else {
                continue;
            };
            if let Some(missed) = revoked.iter().find(|it| !is_in(&state, **it)) {
                return Err(format!("node {} holds a lease without {missed:?}", host.id));
            }
        }
        Ok(())
    }
}

fn is_in(state: &State, revoked: Revoked) -> bool {
    match revoked {
        Revoked::Grant(user, grant) => state.grant(user, grant).is_none(),
        Revoked::User(user) => state.user(user).is_none_or(|user| !user.enabled),
    }
}
