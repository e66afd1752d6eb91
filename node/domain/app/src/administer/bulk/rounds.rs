//! Invitations for scripts: a bulk action in short rounds, each of which continues where the last one ended.

use std::sync::Arc;

use quorate_core::{Actor, State, UserId};

use super::{BulkAction, BulkActions, BulkJob, UserAction};
use crate::administer::lists::{FactorState, UserFilter};
use crate::{AdminError, limits};

/// Who is invited or reminded, among those who have no factor or only passkeys.
pub struct InvitationRound {
    pub group: Option<String>,
    /// Only these, whatever their group; empty for all.
    pub users: Vec<UserId>,
    pub is_reminder: bool,
    /// Only say what would happen.
    pub is_preview: bool,
    /// Where the last round ended.
    pub after: Option<UserId>,
}

impl BulkActions {
    /// Returns the rows of this round, and where the next one begins unless it was the last.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn invite(&self, actor: Actor, round: InvitationRound) -> Result<(BulkJob, Option<UserId>), AdminError> {
        let mut users = round.users;
        let (action, factor) = match round.is_reminder {
            true => (UserAction::Remind, FactorState::Awaited),
            false => (UserAction::Invite, FactorState::Missing),
        };
        if users.is_empty() {
            let filter = UserFilter {
                factor: Some(factor),
                ignores_passkeys: true,
                group: round.group,
                ..UserFilter::default()
            };
            // One more than a round takes shows whether another follows.
            let find = move |state: &Arc<State>, now_ms| {
                let matches = filter.matches_after(state, now_ms, round.after);
                Vec::from_iter(matches.map(|user| user.id).take(limits::BULK_BATCH + 1))
            };
            users = self.listings.scan(actor, find).await?;
        }
        users.retain(|user| Some(*user) > round.after);
        users.sort_unstable();
        users.dedup();
        let ids = users.iter().take(limits::BULK_BATCH).map(|user| user.0).collect();
        // The job never leaves this node, so it needs no owner.
        let mut job = self
            .preview_bulk(actor, UserId(0), BulkAction::People(action), ids)
            .await?;
        job.rows.sort_by_key(|row| row.id);
        if !round.is_preview {
            match self.continue_bulk(actor, &mut job).await {
                Err(error) if job.finished == 0 => return Err(error),
                // Codes that were made must reach the caller. The next round meets the error again.
                Ok(()) | Err(_) => job.rows.truncate(job.finished),
            }
        }
        let next = job
            .rows
            .last()
            .filter(|_| job.rows.len() < users.len())
            .map(|row| UserId(row.id));
        Ok((job, next))
    }
}
