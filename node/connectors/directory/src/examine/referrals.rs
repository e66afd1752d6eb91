//! Tests the servers that referrals name, if the settings allow following them.

use std::sync::Arc;

use quorate_message::msg;
use tokio::time::Instant;

use super::{Outcome, Step, Walk, advice};
use crate::{
    connection::{Connection, Query},
    controller::Endpoint,
    directory::{Referrals, or_reference},
};

/// A search returns all references only if it is not cut short, so it asks for a name that no one is likely to have.
const UNUSED_NAME: &str = "quorate-referral-test";

impl Walk<'_> {
    /// A server that fails is a warning, because the users of the other servers can log in.
    pub(super) async fn referrals(&mut self, connection: &mut Connection, endpoint: &Arc<Endpoint>) {
        let directory = self.directory;
        let settings = &directory.settings;
        if !settings.referrals {
            return;
        }
        let filter = settings.filter_for(UNUSED_NAME);
        let query = || Query::subtree(&settings.base, &filter, &["1.1"], 1);
        // The next step reports a failure of this search.
        let Ok(found) = or_reference(connection.search(query(), self.deadline).await) else {
            return;
        };
        let mut referrals = Referrals::default();
        referrals.add(&found, &endpoint.at, &settings.base);
        let attempt = directory.endpoints.test_attempt(endpoint, self.deadline).half();
        let mut begun = Instant::now();
        while let Some(answer) = referrals.ask_next(&attempt, &query()).await {
            let (outcome, says) = match answer {
                Ok(it) => (
                    Outcome::Passed,
                    msg::referral_followed(&it.referral.base, &it.referral.server),
                ),
                Err(failure) => (Outcome::Warning, advice(&failure)),
            };
            self.note(Step::Referral, outcome, begun.elapsed(), says);
            begun = Instant::now();
        }
    }
}
