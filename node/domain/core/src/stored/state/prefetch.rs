//! Brings what the next logins will read into the processor's cache, for all of them at once.
//!
//! Among many users, a login mostly waits for memory: for its row in a table, then for the user, then for the token.
//! The processor can wait for a dozen reads at the same time, but only if they follow each other closely. So each step
//! is taken for all logins before the next one is.
//!
//! Nothing here changes a result: what is read is thrown away.

use std::hint::black_box;

use smallvec::SmallVec;

use crate::{
    command::Command,
    limits::PREFETCHED_COMMANDS,
    stored::state::State,
    values::ids::{TokenId, UserId},
};

/// What one step has found for each login.
pub(super) type Batch<T> = SmallVec<T, PREFETCHED_COMMANDS>;

impl State {
    /// Reads ahead what these commands will need. Worth it for a few dozen logins.
    pub fn prefetch(&self, commands: &[Command]) {
        let logins = commands.iter().filter_map(|command| match command {
            Command::ConsumeCode(login) => Some(login),
            _ => None,
        });
        let users = logins.clone().filter_map(|login| Some(login.judged.user?.0));
        let tokens = logins.clone().flat_map(|login| &login.codes).map(|code| code.token);
        let judged = logins.clone().map(|login| &login.judged);
        let sightings = judged.filter_map(|it| Some((it.user?.0, &it.facts.rating.as_ref()?.sighting)));
        let fingerprints = logins.map(|login| login.judged.fingerprint);

        self.memory.verdicts.rows().prefetch(fingerprints);
        self.memory.risk.prefetch(sightings);
        self.prefetch_records(users, tokens);
    }

    /// Reads ahead these users and tokens.
    pub fn prefetch_records(
        &self,
        users: impl Iterator<Item = UserId> + Clone,
        tokens: impl Iterator<Item = TokenId> + Clone,
    ) {
        self.users.prefetch(users.clone());
        self.tokens.prefetch(tokens.clone());
        let users = Batch::from_iter(users.filter_map(|id| self.user(id)));
        let tokens = Batch::from_iter(tokens.filter_map(|id| self.token(id)));
        for user in &users {
            black_box((user.revision, user.locked_until_ms, user.tokens.len(), user.enabled));
        }
        for token in &tokens {
            black_box((token.revision, token.expires_ms, token.used, token.standing));
        }
        for user in &users {
            black_box(user.tokens.first().copied());
        }
    }
}
