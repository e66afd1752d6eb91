//! Lets the console see the state that a previewed change would lead to. The API's own preview has only a summary.

use std::sync::{Arc, OnceLock};

use quorate_analysis::lockout::{Lockouts, state_after};
use quorate_core::{Actor, Change, State};

use super::Submitter;
use crate::administer::AdminError;

tokio::task_local! {
    /// Set only within [`capture_preview`].
    static CAPTURED: Option<Arc<OnceLock<PreviewedChange>>>;
}

/// A change that was not made.
#[derive(Clone)]
pub struct PreviewedChange {
    pub before: Arc<State>,
    pub after: Arc<State>,
}

/// Runs a use case that previews a change, and also returns that change. The preview's own result is then empty,
/// because its searches are skipped.
pub async fn capture_preview<T>(use_case: impl Future<Output = T>) -> (T, Option<PreviewedChange>) {
    let slot = Arc::new(OnceLock::new());
    let result = CAPTURED.scope(Some(slot.clone()), use_case).await;
    (result, slot.get().cloned())
}

/// Keeps [`capture_preview`] in effect for work that the current task hands to another one.
pub fn inherit_capture<F: Future>(work: F) -> impl Future<Output = F::Output> {
    CAPTURED.scope(current(), work)
}

fn current() -> Option<Arc<OnceLock<PreviewedChange>>> {
    CAPTURED.try_with(Clone::clone).ok().flatten()
}

impl Submitter {
    /// Ends a preview early within [`capture_preview`].
    pub(super) fn stop_if_captured(&self, actor: Actor, changes: &[Change]) -> Result<(), AdminError> {
        let Some(slot) = current() else {
            return Ok(());
        };
        let before = self.state();
        let after = Arc::new(state_after(&before, &self.atomic_command(actor, changes.to_vec()))?);
        slot.get_or_init(|| PreviewedChange { before, after });
        Err(AdminError::Previewed(Lockouts::default(), None))
    }
}
