//! Finds the ways in that a change weakens ([`quorate_analysis::weakest`]), for previews and warnings.

use std::{cell::Cell, sync::Arc, time::Duration};

use quorate_analysis::lockout::state_after;
use quorate_analysis::weakest::{Ways, may_weaken, removed_deadlines, weakened};
use quorate_core::{Actor, Change, ConfiguredAction, ConfiguredKind, Permission, State};
use tokio::time::timeout;

use super::Submitter;
use crate::administer::AdminError;
use crate::limits;

tokio::task_local! {
    /// What the changes of a request have weakened. Set only within [`watch_weakening`].
    static WEAKENED: (WeakeningPolicy, Cell<Option<Ways>>);
}

/// What to do if a change weakens a way in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WeakeningPolicy {
    /// Make the change, and report the ways.
    Warn,
    /// Fail with [`AdminError::WouldWeaken`], and report the ways.
    Refuse,
}

/// Runs a use case, and also returns the ways in that its changes to the configuration have weakened.
///
/// The result is `None` if nothing is weaker, or if the actor may not read the configuration.
pub async fn watch_weakening<T>(policy: WeakeningPolicy, use_case: impl Future<Output = T>) -> (T, Option<Ways>) {
    let watched = async { (use_case.await, WEAKENED.with(|(_, found)| found.take())) };
    WEAKENED.scope((policy, Cell::new(None)), watched).await
}

/// Whether this use case runs within [`watch_weakening`].
#[must_use]
pub fn is_weakening_watched() -> bool {
    weakening_policy().is_some()
}

pub(super) fn weakening_policy() -> Option<WeakeningPolicy> {
    WEAKENED.try_with(|(policy, _)| *policy).ok()
}

impl Submitter {
    /// The ways in that these changes to this state make weaker. If the search takes too long, all users count as
    /// unexamined. The result is `None` if nothing is weaker, or if the actor may not read the configuration.
    pub(super) async fn weakened_by(
        &self,
        state: Arc<State>,
        actor: Actor,
        changes: Vec<Change>,
        patience: Duration,
    ) -> Option<Ways> {
        actor.permit(&state, Permission::ReadConfiguration).ok()?;
        let (before, command) = (state.clone(), self.atomic_command(actor, changes.clone()));
        match crate::run_blocking(move || state_after(&before, &command).map(Arc::new)).await {
            Ok(Ok(after)) => self.weakened_between(state, after, changes, patience).await,
            _ => unexamined(&state),
        }
    }

    /// The same for changes whose result is known. Waits for the search's turn only if they can affect a login.
    pub(crate) async fn weakened_between(
        &self,
        before: Arc<State>,
        after: Arc<State>,
        changes: Vec<Change>,
        patience: Duration,
    ) -> Option<Ways> {
        if !may_weaken(&before, &after, &changes) {
            return None;
        }
        let now_ms = self.clock.now_ms();
        let removed_deadlines = removed_deadlines(&before, &after, now_ms);
        let search = move || weakened(&before, &after, &changes, now_ms);
        match self.searches.run(patience, search).await {
            Some(found) => (found != Ways::default()).then_some(found),
            None => unexamined(&self.state()).map(|ways| Ways {
                removed_deadlines,
                ..ways
            }),
        }
    }

    /// Tells [`watch_weakening`] what these changes, which were made to this state, have weakened.
    pub(super) async fn report_weakening(&self, before: Arc<State>, actor: Actor, changes: Vec<Change>) {
        let found = self.weakened_by(before, actor, changes, limits::WEAKEST_CHANGE_WAIT);
        if let Some(ways) = found.await {
            WEAKENED.with(|(_, weakened)| weakened.set(Some(ways)));
        }
    }

    /// The same before the changes are made, which it stops if they need a confirmation.
    pub(super) async fn refuse_weakening(&self, actor: Actor, changes: Vec<Change>) -> Result<(), AdminError> {
        let before = self.state();
        let found = self.weakened_by(before.clone(), actor, changes.clone(), limits::WEAKEST_PREVIEW_WAIT);
        let found = found.await;
        let is_refused = found
            .as_ref()
            .is_some_and(|ways| ways.need_confirmation(&before, &changes));
        WEAKENED.with(|(_, weakened)| weakened.set(found));
        if is_refused {
            Err(AdminError::WouldWeaken)
        } else {
            Ok(())
        }
    }
}

/// The result of a search that has not finished.
fn unexamined(state: &State) -> Option<Ways> {
    (state.user_count() > 0).then(|| Ways {
        unexamined_users: state.user_count() as u64,
        ..Ways::default()
    })
}

/// Runs searches for weak ways in. A search reads every user and can take seconds, so searches run on a blocking
/// thread, one at a time. A search still runs to its end after its caller has stopped waiting.
#[derive(Clone, Default)]
pub(crate) struct Searches {
    turn: Arc<tokio::sync::Mutex<()>>,
}

impl Searches {
    /// Runs a search when no other one is running. Returns `None` if there is no result in time.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        patience: Duration,
        search: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let in_turn = async {
            let turn = self.turn.clone().lock_owned().await;
            let search = move || {
                let _turn = turn;
                search()
            };
            crate::run_blocking(search).await.ok()
        };
        timeout(patience, in_turn).await.ok()?
    }
}

/// Whether a change sets a policy, and is therefore checked without a preview. Changes to users and tokens are not,
/// because they come in thousands.
pub(super) fn is_policy_change(change: &Change) -> bool {
    matches!(
        change,
        Change::SetPolicy(_) | Change::SetRoleRule(_) | Change::SetConsole(_)
    )
}

/// Whether a change to a configured object is checked without a preview. A search can take seconds, so the kinds that
/// are named here skip some changes. All other kinds, including new ones, are left to [`may_weaken`].
pub(crate) fn can_weaken(kind: ConfiguredKind, action: ConfiguredAction) -> bool {
    use ConfiguredAction::{Configure, Create, Enable};
    use ConfiguredKind as Kind;
    match kind {
        Kind::Client | Kind::Portal | Kind::ResetProfile => matches!(action, Create | Configure | Enable),
        Kind::Application | Kind::Directory | Kind::GeoProfile => matches!(action, Configure | Enable),
        // The search assumes that messages are delivered, and that an intruder is rated Safe.
        Kind::Gateway | Kind::RiskPolicy => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_search_keeps_its_turn_after_its_caller_has_given_up() {
        let (searches, (release, released)) = (Searches::default(), mpsc::channel::<()>());
        assert_eq!(searches.run(Duration::ZERO, move || released.recv()).await, None);
        assert_eq!(searches.run(Duration::ZERO, || 2).await, None);
        drop(release);
        assert_eq!(searches.run(limits::WEAKEST_REPORT_WAIT, || 3).await, Some(3));
    }
}
