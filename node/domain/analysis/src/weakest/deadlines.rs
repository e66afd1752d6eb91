//! The enrolment deadlines that a change removes. That opens no new way in, but keeps one open for longer.

use quorate_core::{Application, ApplicationId, Deadline, State};

/// A deadline whose users may now have a later one, or none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemovedDeadline {
    pub application: ApplicationId,
    /// None for the users in no wave.
    pub group: Option<String>,
    /// In ms since 1970.
    pub until_ms: u64,
}

pub fn removed_deadlines(before: &State, after: &State, now_ms: u64) -> Vec<RemovedDeadline> {
    let mut removed = Vec::new();
    for old in before.applications() {
        if let Some(new) = after.application(old.id)
            && new.last_deadline() > Some(Deadline::At(now_ms))
        {
            removed.extend(removed_from(old, new));
        }
    }
    removed
}

fn removed_from(old: &Application, new: &Application) -> Vec<RemovedDeadline> {
    let others = new.others_deadline();
    let deadline = |group, until_ms| RemovedDeadline {
        application: old.id,
        group,
        until_ms,
    };
    let mut removed = Vec::new();
    for wave in old.waves() {
        let is_kept = new
            .waves()
            .iter()
            .any(|it| it.group.to_lowercase() == wave.group.to_lowercase());
        // Its users may be in another wave too.
        if !is_kept && new.last_deadline() > Some(Deadline::At(wave.until_ms)) {
            removed.push(deadline(Some(wave.group.to_string()), wave.until_ms));
        }
    }
    if let (Some(Deadline::At(until_ms)), Some(Deadline::Undated)) = (old.others_deadline(), others) {
        removed.push(deadline(None, until_ms));
    }
    removed
}
