//! The summary of what an import loses: restrictions that no longer apply, and tokens that are left behind.

use std::collections::BTreeMap;

use quorate_api::CodedMessage;
use quorate_message::Message;
use serde::{Deserialize, Serialize};

use crate::formats::{Outcome, Report};
use crate::limits;

/// The codes of the notes and reasons that belong in the summary.
const LOSSES: [&str; 13] = [
    "attribute_not_imported",
    "condition_not_imported",
    "restriction_not_imported",
    "status_not_understood",
    "pin_not_imported",
    "pin_may_be_lost",
    "pin_not_used_as_password",
    "token_not_imported",
    "privacyidea_type_unsupported",
    "disabled_only_in_file",
    "disabled_only_here",
    "end_date_differs",
    "mfa_required_only_in_file",
];

/// One loss, with the rows that it concerns.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Warning {
    #[serde(flatten)]
    pub message: CodedMessage,
    pub rows: u64,
    /// The users or serial numbers of the first rows.
    pub subjects: Vec<String>,
}

/// Those that concern the most rows come first.
pub fn of(report: &Report) -> Vec<Warning> {
    let mut found = BTreeMap::<&Message, Warning>::new();
    for row in &report.rows {
        let reason = match &row.outcome {
            Outcome::Ok { .. } => None,
            Outcome::Skipped { reason } => Some(reason),
            Outcome::Wrong { .. } => continue,
        };
        let mut losses = Vec::from_iter(row.notes.iter().chain(reason).filter(|it| is_loss(it)));
        losses.sort();
        losses.dedup();
        for loss in losses {
            let Some(message) = CodedMessage::of(loss) else {
                continue;
            };
            let (rows, subjects) = Default::default();
            let warning = found.entry(loss).or_insert(Warning {
                message,
                rows,
                subjects,
            });
            warning.rows += 1;
            if warning.subjects.len() < limits::WARNING_SUBJECTS {
                warning.subjects.push(row.subject.clone());
            }
        }
    }
    let mut all = Vec::from_iter(found.into_values());
    all.sort_by_key(|warning| std::cmp::Reverse(warning.rows));
    all
}

fn is_loss(message: &Message) -> bool {
    message.code().is_some_and(|code| LOSSES.contains(&code))
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_loss_is_a_message() {
        for code in super::LOSSES {
            assert!(quorate_message::msg::all().any(|it| it.code == code), "{code}");
        }
    }
}
