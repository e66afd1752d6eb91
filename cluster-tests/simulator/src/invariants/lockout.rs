//! At most K wrong codes in a row are judged, and no accept follows the Kth until the lockout expires or is lifted.

use std::collections::BTreeMap;

use quorate_core::audit::{ChangeKind, Entry, Object};
use quorate_core::{Policy, Reason, UserId, Verdict};

use super::Evidence;

#[derive(Default)]
struct Count {
    wrong: u32,
    /// Further answers to a challenge that had its verdict. Wrong ones count, too, and the audit does not say which.
    late: u32,
    /// When a lock ends at the earliest that these may have caused.
    maybe_until_ms: Option<u64>,
    locked_until_ms: Option<u64>,
}

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let policy = Policy::default();
    let mut users: BTreeMap<UserId, Count> = BTreeMap::new();
    for record in evidence.audit {
        match &record.entry {
            Entry::Login(login) => {
                let Some(user) = login.user else { continue };
                let count = users.entry(user).or_default();
                if count.maybe_until_ms.take_if(|until| record.at_ms >= *until).is_some() {
                    count.late += std::mem::take(&mut count.wrong);
                }
                let locked = count.locked_until_ms.is_some_and(|until| record.at_ms < until);
                match login.verdict {
                    Verdict::Accept if locked => {
                        return Err(format!("record {} accepts a locked-out user", record.seq));
                    }
                    Verdict::Accept => *count = Count::default(),
                    Verdict::Reject(reason) if reason.is_wrong_code() && locked => {
                        return Err(format!("record {} judges a code beyond the limit", record.seq));
                    }
                    Verdict::Reject(reason) if reason.is_wrong_code() => {
                        count.wrong += 1;
                        if count.wrong >= policy.max_code_failures {
                            *count = Count {
                                locked_until_ms: Some(record.at_ms + policy.lock_ms),
                                ..Count::default()
                            };
                        }
                    }
                    Verdict::Reject(Reason::ConversationSpent) => count.late += 1,
                    Verdict::Reject(_) => {}
                }
                if count.wrong + count.late >= policy.max_code_failures {
                    count.maybe_until_ms.get_or_insert(record.at_ms + policy.lock_ms);
                }
            }
            Entry::Changed(change) => {
                if let (ChangeKind::UnlockUser, Object::User(user)) = (change.kind, change.object) {
                    users.insert(user, Count::default());
                }
            }
            // A lock that only the wrong time can have set keeps what was left of it.
            Entry::TimeTurnedBack { from_ms, to_ms, .. } => {
                let ends = users
                    .values_mut()
                    .flat_map(|count| [&mut count.locked_until_ms, &mut count.maybe_until_ms]);
                for until_ms in ends.flatten() {
                    if *until_ms > to_ms + policy.lock_ms {
                        *until_ms = to_ms + until_ms.saturating_sub(*from_ms);
                    }
                }
            }
            _ => {}
        }
    }
    Ok(())
}
