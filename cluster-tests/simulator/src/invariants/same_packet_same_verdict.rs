//! A repeated packet gets the same verdict from every node, unless its user was disabled or locked out meanwhile. The
//! same holds for a code in answer to a challenge, even in a new packet; another code is not judged.

use std::collections::BTreeMap;

use quorate_app::Decision;
use quorate_core::Reason;

use super::Evidence;
use crate::history::{Answered, Payload, Submission};

pub fn check(evidence: &Evidence<'_>) -> Result<(), String> {
    let mut first: BTreeMap<Submission<'_>, &Answered> = BTreeMap::new();
    let mut settled: BTreeMap<usize, &Answered> = BTreeMap::new();
    let history = evidence.history;
    for answer in &history.answers {
        // Not a verdict of the cluster, or one that was withdrawn.
        if let Decision::Reject(Reason::Voided | Reason::OverBudget) = answer.decision {
            continue;
        }
        if answer.decision == Decision::Reject(Reason::UnreadableState) && history.may_be_void(answer) {
            continue;
        }
        let question = history.question(answer.login);
        match &history.logins[answer.login].payload {
            Payload::Code(_) => {}
            // A challenge settles nothing: the password is judged again by the state at that time.
            Payload::Password { .. } => continue,
            Payload::Answer { .. } if answer.decision == Decision::Reject(Reason::ConversationSpent) => {}
            Payload::Answer { to, .. } => {
                let first = *settled.entry(*to).or_insert(answer);
                if history.question(first.login) != question && history.remembers(first, answer) {
                    return Err(format!("a second code was judged in one conversation: {answer:?}"));
                }
            }
        }
        let said = *first.entry(question).or_insert(answer);
        // A jump of the clocks can age a spent conversation so much that it expires between the two tries.
        let has_expired = said.decision == Decision::Reject(Reason::ConversationSpent)
            && answer.decision == Decision::Reject(Reason::ConversationExpired)
            && history.has_jumped(history.logins[question.0].begun_ms..=answer.at_ms);
        if said.decision != answer.decision && history.remembers(said, answer) && !has_expired {
            return Err(format!("first {said:?}, then {answer:?}"));
        }
    }
    Ok(())
}
