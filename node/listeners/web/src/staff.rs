//! The threads on which staff work: every endpoint and page of administrators runs here, and never on those of logins.
//!
//! Much of this work grows with the site, and no author of a page can be expected to notice when. The threads are few,
//! and have a lower priority. Work that a request starts, with `spawn` or `spawn_blocking`, stays on them.
//!
//! Exports also wait for a turn, because each holds a list of the whole site in memory.

use std::sync::Arc;

use axum::body::{Body, Bytes, HttpBody};
use axum::http::header::CONTENT_LENGTH;
use axum::response::Response;
use http_body_util::BodyExt;
use quorate_api::{Problem, ProblemKind};
use quorate_message::msg;
use tokio::runtime::Handle;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use crate::failure::Failure;
use crate::limits;

/// A part of an export, which keeps the export's place until it has been sent.
struct Piece {
    bytes: Bytes,
    _place: Arc<OwnedSemaphorePermit>,
}

impl AsRef<[u8]> for Piece {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// A handle to those threads.
#[derive(Clone)]
pub struct StaffPool {
    runtime: Handle,
    exports: Arc<Semaphore>,
    places: Arc<Semaphore>,
}

impl StaffPool {
    /// `runtime` should have the threads of [`limits::STAFF_WORKERS`] and [`limits::STAFF_BLOCKING_THREADS`].
    #[must_use]
    pub fn new(runtime: Handle) -> Self {
        Self {
            runtime,
            exports: Arc::new(Semaphore::new(limits::EXPORTS)),
            places: Arc::new(Semaphore::new(limits::EXPORTS_IN_MEMORY)),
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
    /// It has had no turn within [`limits::EXPORT_WAIT`], or has panicked.
    pub async fn export<E: Send + 'static>(
        &self,
        work: impl Future<Output = Result<Response, E>> + Send + 'static,
    ) -> Result<Result<Response, E>, Box<Problem>> {
        let both = async {
            (
                self.places.clone().acquire_owned().await,
                self.exports.clone().acquire_owned().await,
            )
        };
        let Ok((Ok(place), Ok(turn))) = timeout(limits::EXPORT_WAIT, both).await else {
            return Err(Failure::new(ProblemKind::Overloaded)
                .detail(msg::exports_in_progress())
                .problem);
        };
        let exported = self.runtime.spawn_blocking(move || {
            let _turn = turn;
            Handle::current().block_on(work)
        });
        let exported = exported.await.map_err(panicked)?;
        Ok(exported.map(|response| keeping(Arc::new(place), response)))
    }
}

fn keeping(place: Arc<OwnedSemaphorePermit>, mut response: Response) -> Response {
    if let Some(length) = response.body().size_hint().exact() {
        response.headers_mut().insert(CONTENT_LENGTH, length.into());
    }
    let keep = move |bytes| {
        Bytes::from_owner(Piece {
            bytes,
            _place: place.clone(),
        })
    };
    response.map(|body| Body::new(body.map_frame(move |frame| frame.map_data(&keep))))
}

fn panicked(error: tokio::task::JoinError) -> Box<Problem> {
    tracing::error!(%error, "a request of staff has failed");
    Box::new(Problem::new(ProblemKind::Internal))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_export_beyond_the_bound_is_told_why_and_pages_still_work() {
        let pool = StaffPool::new(Handle::current());
        let export = || pool.export(async { Ok::<_, ()>(Response::new(Body::from("rows"))) });
        let mut unsent = Vec::new();
        for _ in 0..limits::EXPORTS_IN_MEMORY {
            unsent.push(export().await.unwrap().unwrap().into_body().frame().await);
        }
        assert_eq!(export().await.unwrap_err().message(), msg::exports_in_progress());
        assert_eq!(pool.run(async { 1 }).await.unwrap(), 1);
        unsent.pop();
        assert!(export().await.is_ok());
    }
}
