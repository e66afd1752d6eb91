//! The threads on which staff work: every endpoint and page of administrators runs here, and never on those of logins.
//!
//! Much of this work grows with the site, and no author of a page can be expected to notice when. The threads are few,
//! and have a lower priority. Work that a request starts, with `spawn` or `spawn_blocking`, stays on them.
//!
//! Exports also wait for a turn, because each holds a list of the whole site in memory.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use axum::response::Response;
use parking_lot::Mutex;
use quorate_api::{Problem, ProblemKind};
use quorate_core::UserId;
use quorate_message::msg;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::failure::Failure;
use crate::{kept, limits};

/// A handle to those threads.
#[derive(Clone)]
pub struct StaffPool {
    runtime: Handle,
    exports: Arc<Semaphore>,
    places: Arc<Semaphore>,
    shares: Arc<Mutex<HashMap<UserId, Weak<Semaphore>>>>,
}

impl StaffPool {
    /// `runtime` should have the threads of [`limits::STAFF_WORKERS`] and [`limits::STAFF_BLOCKING_THREADS`].
    #[must_use]
    pub fn new(runtime: Handle) -> Self {
        Self {
            runtime,
            exports: Arc::new(Semaphore::new(limits::EXPORTS)),
            places: Arc::new(Semaphore::new(limits::EXPORTS_IN_MEMORY)),
            shares: Arc::default(),
        }
    }

    /// Runs a request to its end, even if the caller leaves.
    ///
    /// # Errors
    /// It has panicked.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, Box<Problem>> {
        self.runtime.spawn(work).await.map_err(panicked)
    }

    /// The same for an export. It gets a thread of its own, so that it delays no other page.
    ///
    /// # Errors
    /// It has had no turn within `limits::EXPORT_WAIT`, or has panicked.
    pub async fn export<E: Send + 'static>(
        &self,
        user: UserId,
        work: impl Future<Output = Result<Response, E>> + Send + 'static,
    ) -> Result<Result<Response, E>, Box<Problem>> {
        let all = async {
            (
                self.share_of(user).acquire_owned().await,
                self.places.clone().acquire_owned().await,
                self.exports.clone().acquire_owned().await,
            )
        };
        let Ok((Ok(share), Ok(place), Ok(turn))) = timeout(limits::EXPORT_WAIT, all).await else {
            return Err(Failure::new(ProblemKind::Overloaded)
                .detail(msg::exports_in_progress())
                .problem);
        };
        let exported = self.runtime.spawn_blocking(move || {
            let _turn = turn;
            Handle::current().block_on(work)
        });
        let exported = exported.await.map_err(panicked)?;
        Ok(exported.map(|response| response.map(|body| kept::until_sent((share, place), body))))
    }

    fn share_of(&self, user: UserId) -> Arc<Semaphore> {
        let mut shares = self.shares.lock();
        shares.retain(|_, share| share.strong_count() > 0);
        let share = shares.get(&user).and_then(Weak::upgrade);
        let share = share.unwrap_or_else(|| Arc::new(Semaphore::new(limits::EXPORTS_PER_USER)));
        shares.insert(user, Arc::downgrade(&share));
        share
    }
}

fn panicked(error: tokio::task::JoinError) -> Box<Problem> {
    tracing::error!(%error, "a request of staff has failed");
    Box::new(Problem::new(ProblemKind::Internal))
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use http_body_util::BodyExt;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_export_beyond_a_bound_is_told_why_and_pages_still_work() {
        let pool = StaffPool::new(Handle::current());
        let export = |user| pool.export(UserId(user), async { Ok::<_, ()>(Response::new(Body::from("rows"))) });
        let mut unsent = Vec::new();
        for user in (1..).take(limits::EXPORTS_IN_MEMORY / limits::EXPORTS_PER_USER) {
            for _ in 0..limits::EXPORTS_PER_USER {
                unsent.push(export(user).await.unwrap().unwrap().into_body().frame().await);
            }
            assert!(export(user).await.is_err());
        }
        assert_eq!(export(99).await.unwrap_err().message(), msg::exports_in_progress());
        assert_eq!(pool.run(async { 1 }).await.unwrap(), 1);
        unsent.pop();
        assert!(export(99).await.is_ok());
    }
}
