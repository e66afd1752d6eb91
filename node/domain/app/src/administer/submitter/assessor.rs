//! Gives the evaluator of logins what only this node's key reveals. Nothing is unsealed until a question needs it.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;

use quorate_analysis::readiness::Assessor;
use quorate_core::{Domain, GatewayId, State, Token, User};
use quorate_seal::Field;

use super::Submitter;

impl Submitter {
    /// The evaluator for this state, which may be a draft.
    pub(in crate::administer) fn assessor<'a>(&'a self, state: &'a State) -> Assessor<'a> {
        Assessor::new(state, self.clock.now_ms())
            .knowing_mschap(self.mschap_test(state))
            .knowing_delivery(self.delivery_test(state, None))
    }

    /// Whether a message gateway, other than the one that has failed, accepts a token's address. An address that cannot
    /// be read, as on a sealed node, is assumed to be accepted by any gateway for its channel.
    pub(in crate::administer) fn delivery_test<'a>(
        &'a self,
        state: &'a State,
        failed: Option<GatewayId>,
    ) -> impl Fn(&User, &Token) -> bool + 'a {
        let reach = OnceCell::new();
        move |user: &User, token: &Token| {
            let Some(channel) = token.kind.channel() else {
                return true;
            };
            let Ok(address) = self.open(Field::TokenSecret, token.id.0, &token.secret) else {
                return state.gateways_for(user, channel).any(|it| Some(it.id) != failed);
            };
            let reach = reach.get_or_init(|| {
                let working = state.gateways().filter(|it| it.enabled && Some(it.id) != failed);
                self.notifier.reach(&Vec::from_iter(working.cloned()))
            });
            str::from_utf8(&address).is_ok_and(|address| reach(Domain::of(user), channel, address))
        }
    }

    /// Whether a user's password can be checked by MS-CHAPv2.
    fn mschap_test<'a>(&'a self, state: &'a State) -> impl Fn(&User) -> bool + 'a {
        let known = RefCell::new(BTreeMap::new());
        move |user: &User| match &user.origin {
            Some(origin) => *known.borrow_mut().entry(origin.directory).or_insert_with(|| {
                let directory = state.directory(origin.directory);
                directory.is_some_and(|it| self.directories.can_check_mschap(it))
            }),
            None => state.policy().keeps_nt_hashes && !self.lacks_nt_hash(user),
        }
    }
}
