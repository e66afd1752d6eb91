//! Committing an import: creates the rows that were gathered.

use std::collections::BTreeSet;

use quorate_core::{Actor, Change, State, UserId, limits as core_limits};
use tokio::time::Instant;

use super::{CheckedRows, ImportStatus, Imports, Planned, PlannedObject, Staged};
use crate::administer::AdminError;
use crate::limits;

/// What to do with a row, according to the current state.
enum RowState {
    New,
    /// This import created it already, but the answer was lost.
    Created,
    /// Someone else has created it in the meantime.
    Exists,
    Impossible(&'static str),
}

impl Imports {
    /// Creates the gathered rows, as many as there is time for; if rows are left, commit again. If a row is wrong or
    /// can no longer be created, nothing is created unless such rows are to be skipped. Rows are created in order, each
    /// as a whole.
    ///
    /// # Errors
    /// [`AdminError`]; [`AdminError::RowsWrong`] if nothing was created because of wrong rows. After any other error,
    /// committing again continues where it stopped.
    pub async fn commit_import(
        &self,
        actor: Actor,
        import: &str,
        skip_wrong: bool,
    ) -> Result<ImportStatus, AdminError> {
        let staged = self.find_import(actor, import)?;
        let mut staged = staged.try_lock().map_err(|_| AdminError::Conflict)?;
        if !staged.committing {
            self.judge_again(&mut staged, skip_wrong)?;
        }
        let until = Instant::now() + limits::COMMIT_SLICE;
        while !staged.rows.is_empty() && Instant::now() < until {
            self.make_some(actor, &mut staged).await?;
        }
        Ok(staged.standing.clone())
    }

    /// Last check before anything is created.
    fn judge_again(&self, staged: &mut Staged, skip_wrong: bool) -> Result<(), AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let mut coming = BTreeSet::new();
        let mut wrong = staged.standing.wrong;
        for row in &staged.rows {
            match row.state_of_row(&state, &coming, now_ms) {
                RowState::New => row.announce(&mut coming),
                RowState::Impossible(_) => wrong += 1,
                RowState::Created | RowState::Exists => (),
            }
        }
        if wrong > 0 && !skip_wrong {
            return Err(AdminError::RowsWrong(wrong));
        }
        staged.committing = true;
        // No more rows can be gathered, and the new users need the memory.
        staged.judged = CheckedRows::default();
        Ok(())
    }

    /// Creates the next rows in one log entry. If a row is refused, the others are proposed again without it.
    async fn make_some(&self, actor: Actor, staged: &mut Staged) -> Result<(), AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let mut coming = BTreeSet::new();
        let (mut batch, mut bytes): (Vec<Planned>, usize) = (Vec::new(), 0);
        while batch.len() < limits::ROWS_PER_COMMAND && bytes < limits::IMPORT_BYTES_PER_COMMAND {
            let Some(row) = staged.rows.pop_front() else { break };
            match row.state_of_row(&state, &coming, now_ms) {
                RowState::New => {
                    row.announce(&mut coming);
                    bytes += row.size();
                    batch.push(row);
                }
                RowState::Created => staged.standing.made(&row),
                RowState::Exists => staged.standing.there(&row),
                RowState::Impossible(why) => staged.standing.leave_out(row.subject, why.to_owned()),
            }
        }
        let outcome = self.make(actor, &mut batch, &mut staged.standing).await;
        match &outcome {
            Ok(()) => batch.iter().for_each(|row| staged.standing.made(row)),
            // Whether they were created is unknown; the next commit recognises them by their IDs.
            Err(_) => batch.into_iter().rev().for_each(|row| staged.rows.push_front(row)),
        }
        if staged.rows.len() < staged.rows.capacity() / 2 {
            staged.rows.shrink_to_fit();
        }
        staged.standing.waiting = staged.rows.len() as u64;
        outcome
    }

    async fn make(
        &self,
        actor: Actor,
        batch: &mut Vec<Planned>,
        standing: &mut ImportStatus,
    ) -> Result<(), AdminError> {
        while !batch.is_empty() {
            let changes = batch.iter().flat_map(|row| row.changes.iter().cloned()).collect();
            let patience = limits::ADMINISTRATION_DEADLINE;
            let refused = self.submitter.propose_changes(actor, changes, patience).await?;
            let Some((at, refusal)) = refused else { return Ok(()) };
            // An earlier log entry with these rows, whose answer was lost, may have been applied in the meantime.
            let state = self.submitter.state();
            let rows = batch.len();
            batch.retain(|row| {
                let is_made = row.is_made(&state);
                if is_made {
                    standing.made(row);
                }
                !is_made
            });
            if batch.len() < rows {
                continue;
            }
            let Some(place) = place_of(batch, at) else {
                return Err(refusal.into());
            };
            standing.leave_out(batch.remove(place).subject, refusal.to_string());
        }
        Ok(())
    }
}

/// The row that the change at this position of the command belongs to.
fn place_of(batch: &[Planned], at: usize) -> Option<usize> {
    let mut before = 0;
    batch.iter().position(|row| {
        before += row.changes.len();
        at < before
    })
}

impl Planned {
    /// `coming` holds the users that are created before this row.
    fn state_of_row(&self, state: &State, coming: &BTreeSet<UserId>, now_ms: u64) -> RowState {
        match &self.what {
            _ if self.is_made(state) => RowState::Created,
            PlannedObject::User { name, .. } if state.user_by_name(name).is_some() => RowState::Exists,
            PlannedObject::User { .. } => RowState::New,
            PlannedObject::Token {
                owner,
                sets_password: true,
                ..
            } if state.user(*owner).is_some_and(|it| !super::judge::takes_password(it)) => {
                RowState::Impossible("its owner now has a password")
            }
            PlannedObject::Token { owner, expires_ms, .. } => {
                let free = match (state.user(*owner), owner) {
                    (Some(owner), _) => owner.tokens.len() < core_limits::TOKENS_PER_USER,
                    (None, UserId(0)) => state.stock_count() < core_limits::STOCK,
                    (None, owner) if coming.contains(owner) => true,
                    (None, _) => return RowState::Impossible("its owner no longer exists"),
                };
                let past = expires_ms.is_some_and(|end_ms| end_ms <= now_ms.saturating_add(limits::IMPORT_END_MS));
                match (free, past) {
                    (_, true) => RowState::Impossible("it has expired"),
                    (false, _) => RowState::Impossible("its owner has reached the token limit"),
                    (true, false) => RowState::New,
                }
            }
        }
    }

    /// The IDs were generated for this import, so only this import can have created the object.
    fn is_made(&self, state: &State) -> bool {
        match &self.what {
            PlannedObject::User { id, .. } => state.user(*id).is_some(),
            PlannedObject::Token { id, .. } => state.token(*id).is_some(),
        }
    }

    /// Size in a command, in bytes.
    fn size(&self) -> usize {
        self.changes.iter().map(Change::encoded_len).sum()
    }

    fn announce(&self, coming: &mut BTreeSet<UserId>) {
        if let PlannedObject::User { id, .. } = &self.what {
            coming.insert(*id);
        }
    }
}

impl ImportStatus {
    fn made(&mut self, row: &Planned) {
        match row.what {
            PlannedObject::User { .. } => self.users_created += 1,
            PlannedObject::Token { .. } => self.tokens_created += 1,
        }
    }

    fn there(&mut self, row: &Planned) {
        match row.what {
            PlannedObject::User { .. } => self.users_there += 1,
            PlannedObject::Token { .. } => self.tokens_there += 1,
        }
    }

    fn leave_out(&mut self, subject: String, why: String) {
        self.left_out += 1;
        if self.first_left_out.len() < quorate_core::limits::IMPORT_LEFT_OUT_SHOWN {
            self.first_left_out.push((subject, why));
        }
    }
}
