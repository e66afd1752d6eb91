//! Bulk actions: one action on many people or tokens, with a preview and a result for each.
//!
//! The preview is a [`BulkJob`]: the rows, what will become of each, and the revision of that forecast. It travels
//! sealed with the administrator, so any node can take its next step, and no node stores it. A row that has changed
//! since the preview is left alone. That also makes a step harmless that is sent twice.
//!
//! Caveat: a job is not atomic. If the administrator goes away, the rest is not done.

mod due;
mod invite;
mod judge;
mod link;
#[cfg(test)]
mod new_user_tests;
mod new_users;
mod queued;
#[cfg(test)]
mod queued_tests;
mod registration;
mod reminders;
mod rollout;
#[cfg(test)]
mod rollout_tests;
mod rounds;
mod route;
mod schedule;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use data_encoding::BASE64URL_NOPAD;
use minicbor::{Decode, Encode};
use quorate_analysis::rollout::Deadlines;
use quorate_core::{Actor, Change, Permission, Refusal, Revision, ScopeLimit, Sealed, UserId};
use quorate_seal::Field;
use tokio::time::Instant;
use zeroize::{Zeroize, Zeroizing};

pub use self::due::EmailQueue;
pub use self::invite::needs_enrolment_allowed;
pub use self::judge::{BulkAction, RowOutcome, TokenAction, UserAction};
pub use self::link::SentLink;
pub use self::rollout::MissingFilter;
pub use self::rounds::InvitationRound;
pub use self::route::takes_registration_codes;
use super::{Listings, Submitter, Tokens};
use crate::administer::AdminError;
use crate::limits;

/// A bulk action, from its preview to its result. Registration codes follow from it, so it has no `Debug`.
#[derive(Encode, Decode)]
pub struct BulkJob {
    #[n(0)]
    pub action: BulkAction,
    #[n(1)]
    pub rows: Vec<BulkRow>,
    /// How many rows have their result. The fates of the others are forecasts.
    #[n(2)]
    pub finished: usize,
    /// How many more rows were asked for than a job holds.
    #[n(3)]
    pub left_out: usize,
    #[n(4)]
    administrator: UserId,
    #[n(5)]
    revision: Revision,
    #[n(6)]
    expires_ms: u64,
    #[cbor(n(7), with = "minicbor::bytes")]
    seed: [u8; 32],
    /// What each row was called, if the action deletes it; otherwise empty.
    #[n(8)]
    pub names: Vec<String>,
}

/// One person or token of a job.
#[derive(Debug, Clone, Copy, Encode, Decode)]
pub struct BulkRow {
    /// The number of the user's or token's ID, as the action says.
    #[n(0)]
    pub id: u64,
    #[n(1)]
    pub fate: RowOutcome,
}

impl Drop for BulkJob {
    fn drop(&mut self) {
        self.seed.zeroize();
    }
}

impl BulkJob {
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.finished == self.rows.len()
    }
}

impl BulkAction {
    /// What it takes to act on many at once. The log checks each change's own permission besides.
    #[must_use]
    pub fn permission(self) -> Permission {
        match self {
            BulkAction::People(_) => Permission::ManageUsers,
            BulkAction::Tokens(_) => Permission::ManageTokens,
        }
    }
}

/// Actions on many users or tokens at once, including invitations.
#[derive(Clone)]
pub struct BulkActions {
    submitter: Arc<Submitter>,
    listings: Listings,
    tokens: Tokens,
}

impl BulkActions {
    pub(super) fn new(submitter: &Arc<Submitter>, listings: &Listings, tokens: &Tokens) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            listings: listings.clone(),
            tokens: tokens.clone(),
        }
    }

    /// What an action would do to each of these rows. Changes nothing. `administrator` is the actor's own account.
    ///
    /// # Errors
    /// [`AdminError::Missing`].
    pub async fn preview_bulk(
        &self,
        actor: Actor,
        administrator: UserId,
        action: BulkAction,
        ids: Vec<u64>,
    ) -> Result<BulkJob, AdminError> {
        self.submitter.permit(actor, action.permission())?;
        let seed = self.submitter.random();
        self.listings
            .scan(actor, move |state, now_ms| {
                let mut job = BulkJob {
                    action,
                    rows: Vec::new(),
                    finished: 0,
                    left_out: ids.len().saturating_sub(limits::BULK_ROWS),
                    administrator,
                    revision: state.revision(),
                    expires_ms: now_ms.saturating_add(limits::BULK_IDLE_MS),
                    seed,
                    names: Vec::new(),
                };
                let rows = ids.into_iter().map(|id| BulkRow {
                    id,
                    fate: job.judge(state, actor, id, now_ms),
                });
                job.rows = rows.collect();
                // Rows with something to do come first, so that repeating the action continues with those left out.
                job.rows.sort_by_key(|row| !row.fate.takes_effect());
                job.rows.truncate(limits::BULK_ROWS);
                let names = job.rows.iter().filter_map(|row| action.former_name(state, row.id));
                job.names = names.collect();
                job
            })
            .await
    }

    /// Works on a job for about [`limits::BULK_STEP`].
    ///
    /// # Errors
    /// [`AdminError`]. The job has the results up to then, and can be continued.
    pub async fn continue_bulk(&self, actor: Actor, job: &mut BulkJob) -> Result<(), AdminError> {
        self.submitter.permit(actor, job.action.permission())?;
        job.expires_ms = self.submitter.clock.now_ms().saturating_add(limits::BULK_IDLE_MS);
        // An empty command: once it is applied, this node knows all that earlier steps saw and did at other nodes.
        self.submitter
            .propose_changes(actor, Vec::new(), limits::ADMINISTRATION_DEADLINE)
            .await?;
        let deadlines = Deadlines::new(&self.submitter.state());
        let pause = Instant::now() + limits::BULK_STEP;
        while !job.is_finished() && Instant::now() < pause {
            self.apply_batch(actor, job, &deadlines).await?;
        }
        Ok(())
    }

    /// The job as a text that opens only for its administrator.
    #[must_use]
    pub fn seal_bulk(&self, job: &BulkJob) -> String {
        let plain = Zeroizing::new(minicbor::to_vec(job).expect("invariant: writing to memory does not fail"));
        let sealed = self.submitter.seal(Field::BulkJob, job.administrator.0, &plain);
        BASE64URL_NOPAD.encode(sealed.as_bytes())
    }

    /// `None` if the text is not a job of this administrator, or has expired.
    #[must_use]
    pub fn open_bulk(&self, administrator: UserId, text: &str) -> Option<BulkJob> {
        let sealed = Sealed::from(BASE64URL_NOPAD.decode(text.as_bytes()).ok()?);
        let job: BulkJob =
            minicbor::decode(&self.submitter.open(Field::BulkJob, administrator.0, &sealed).ok()?).ok()?;
        (self.submitter.clock.now_ms() < job.expires_ms).then_some(job)
    }

    async fn apply_batch(&self, actor: Actor, job: &mut BulkJob, deadlines: &Deadlines) -> Result<(), AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let (mut rows, mut changes, mut letters) = (Vec::new(), Vec::new(), Vec::new());
        let remaining = job.rows[job.finished..].iter().copied();
        for (place, mut row) in remaining.take(limits::BULK_BATCH).enumerate() {
            if row.fate.takes_effect() {
                match job.overtaken(&state, actor, row, now_ms) {
                    Some(fate) => row.fate = fate,
                    None => {
                        let mut letter = self.letter(&state, job, row, deadlines)?;
                        let own = match letter.take_if(|it| !self.submitter.courier.has_room_for(it, letters.len())) {
                            Some(waiting) => {
                                row.fate = RowOutcome::Queued;
                                self.queueing(&state, job, UserId(row.id), &waiting)
                            }
                            None => self.changes_of(&state, job, row.id, letter.as_ref()),
                        };
                        changes.extend(own.into_iter().map(|change| (place, change)));
                        letters.extend(letter.map(|letter| (place, letter)));
                    }
                }
            }
            rows.push(row);
            if letters.len() == limits::INVITATIONS_AT_ONCE || changes.len() >= 2 * limits::BULK_BATCH {
                break;
            }
        }
        self.commit_rows(actor, &mut rows, changes).await?;
        letters.retain(|(place, _)| rows[*place].fate == RowOutcome::Mailed);
        for place in self.unconfirmed(letters).await {
            rows[place].fate = RowOutcome::MailUnconfirmed;
        }
        job.rows[job.finished..][..rows.len()].copy_from_slice(&rows);
        job.finished += rows.len();
        rows.retain(|row| row.fate == RowOutcome::Mailed);
        let reached = Vec::from_iter(rows.iter().map(|row| UserId(row.id)));
        self.note_reached(&reached).await;
        Ok(())
    }

    /// Proposes the changes, each with the place of its row, until no row is left that the log refuses.
    async fn commit_rows(
        &self,
        actor: Actor,
        rows: &mut [BulkRow],
        mut changes: Vec<(usize, Change)>,
    ) -> Result<(), AdminError> {
        while !changes.is_empty() {
            let all = changes.iter().map(|(_, change)| change.clone()).collect();
            let patience = limits::ADMINISTRATION_DEADLINE;
            let refused = self.submitter.propose_changes(actor, all, patience).await?;
            let Some((index, refusal)) = refused else { break };
            let place = changes.get(index).ok_or(AdminError::Unknown)?.0;
            rows[place].fate = match refusal {
                Refusal::IdTaken => rows[place].fate.repeated(),
                Refusal::Conflict | Refusal::NotFound => RowOutcome::Changed,
                Refusal::BeyondScope(ScopeLimit::OwnApprover) => RowOutcome::OwnApprover,
                Refusal::AboveRole | Refusal::BeyondScope(_) => RowOutcome::AboveRole,
                Refusal::ProtectedAdmin => RowOutcome::ProtectedAdmin,
                Refusal::LimitReached => RowOutcome::NoRoom,
                other => return Err(other.into()),
            };
            changes.retain(|(of, _)| *of != place);
        }
        Ok(())
    }
}
