//! A code is accepted at most once in the whole cluster, whoever sends it. Checked against the clients' answers and the
//! audit.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::Verdict;
use quorate_core::audit::{Entry, LoginEntry};

use super::Evidence;
use crate::history::Submission;
use crate::world::JUMP_MS;

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let mut accepted: BTreeMap<(usize, u64), BTreeSet<Submission<'_>>> = BTreeMap::new();
    for answer in &evidence.history.answers {
        let login = &evidence.history.logins[answer.login];
        if !answer.decision.is_accept() {
            continue;
        }
        let Some(timestep) = login.code().and_then(|code| code.timestep) else {
            return Err(format!("accepted without a valid code: {login:?}"));
        };
        accepted
            .entry((login.user, timestep))
            .or_default()
            .insert(evidence.history.question(answer.login));
    }
    if let Some((code, logins)) = accepted.iter().find(|(_, logins)| logins.len() > 1) {
        return Err(format!("code {code:?} was accepted for {} logins", logins.len()));
    }
    let mut recorded = BTreeMap::<_, &LoginEntry>::new();
    let mut turned_back_to_ms = None;
    for record in evidence.audit {
        // If the clocks jump to the same wrong time again, the cluster forgets packets that are not too old to be
        // evaluated. Their codes stay used.
        if turned_back_to_ms
            .take_if(|to_ms| record.at_ms > *to_ms + JUMP_MS)
            .is_some()
        {
            recorded.retain(|_, login| !login.tokens.is_empty());
        }
        match &record.entry {
            Entry::Login(login) if login.verdict == Verdict::Accept => {
                if let Some(first) = recorded.insert(login.fingerprint.0, login) {
                    return Err(format!(
                        "one packet has two accepts in the audit: {first:?} and {record:?}"
                    ));
                }
            }
            Entry::TimeTurnedBack { .. } => turned_back_to_ms = Some(record.at_ms),
            _ => {}
        }
    }
    Ok(())
}
