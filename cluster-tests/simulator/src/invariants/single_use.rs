//! A code is accepted at most once in the whole cluster, whoever sends it. Checked against the clients' answers and the
//! audit.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::Verdict;
use quorate_core::audit::Entry;

use super::Evidence;
use crate::history::Submission;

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
    let mut recorded = BTreeMap::new();
    for record in evidence.audit {
        match &record.entry {
            Entry::Login(login) if login.verdict == Verdict::Accept => {
                if let Some(first) = recorded.insert(login.fingerprint.0, login) {
                    return Err(format!(
                        "one packet has two accepts in the audit: {first:?} and {record:?}"
                    ));
                }
            }
            // A jump makes the cluster forget packets, though not their codes. A real leader waits so long before it
            // turns the time back that their commands are too old by then, but a simulated one does not.
            Entry::TimeTurnedBack { .. } => recorded.retain(|_, login| !login.tokens.is_empty()),
            _ => {}
        }
    }
    Ok(())
}
