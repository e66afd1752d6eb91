//! Sums the counts of logins by what a question groups them by.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;

use quorate_core::{ClientId, Method};

use crate::limits::LOGIN_GROUPS;
use crate::ports::LoginResult;
use crate::ports::{LoginCount, LoginStatistics};

/// Which logins to count, and how to group them.
#[derive(Debug, Clone, Default)]
pub struct LoginQuery {
    /// Hours since 1970.
    pub hours: Range<u64>,
    /// Only logins through this client.
    pub client: Option<ClientId>,
    pub by: Vec<Dimension>,
}

/// What logins can be grouped by. Days begin at midnight UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dimension {
    Hour,
    Day,
    Client,
    Method,
    Result,
    Reason,
}

/// What the logins of a group have in common; `None` where they are not grouped by it, or do not have it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct LoginGroup {
    /// The first hour of the period.
    pub hour: Option<u64>,
    pub client: Option<ClientId>,
    pub method: Option<Method>,
    pub result: Option<LoginResult>,
    pub reason: Option<&'static str>,
}

/// Why a question has no answer.
#[derive(Debug, thiserror::Error)]
pub enum StatisticsError {
    #[error("more than {LOGIN_GROUPS} groups")]
    TooManyGroups,
    #[error("the statistics cannot be read")]
    Store(#[from] io::Error),
}

/// Answers a question. Reads from disk and may block.
///
/// # Errors
/// [`StatisticsError`].
pub fn count_logins(
    statistics: &dyn LoginStatistics,
    question: &LoginQuery,
) -> Result<BTreeMap<LoginGroup, u64>, StatisticsError> {
    let mut groups = BTreeMap::new();
    statistics.counts(question.hours.clone(), &mut |count| {
        if question.client.is_none_or(|client| client == count.client) {
            *groups.entry(group(&count, &question.by)).or_default() += count.logins;
        }
        groups.len() <= LOGIN_GROUPS
    })?;
    match groups.len() <= LOGIN_GROUPS {
        true => Ok(groups),
        false => Err(StatisticsError::TooManyGroups),
    }
}

fn group(count: &LoginCount, by: &[Dimension]) -> LoginGroup {
    let mut group = LoginGroup::default();
    for dimension in by {
        match dimension {
            Dimension::Hour => group.hour = Some(count.hour),
            Dimension::Day => group.hour = Some(count.hour / 24 * 24),
            Dimension::Client => group.client = Some(count.client),
            Dimension::Method => group.method = count.method,
            Dimension::Result => group.result = Some(count.result),
            Dimension::Reason => group.reason = count.reason,
        }
    }
    group
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::testing::TestStatistics;

    fn fixed(counts: Vec<LoginCount>) -> TestStatistics {
        let uses = BTreeMap::new();
        TestStatistics {
            counts,
            uses,
            ..TestStatistics::default()
        }
    }

    fn count(hour: u64, client: u64, reason: Option<&'static str>, logins: u64) -> LoginCount {
        LoginCount {
            hour,
            client: ClientId(client),
            method: Some(Method::OneStep),
            result: reason.map_or(LoginResult::Accepted, |_| LoginResult::Rejected),
            reason,
            logins,
        }
    }

    fn ask(by: &[Dimension], client: Option<ClientId>) -> Vec<(LoginGroup, u64)> {
        let statistics = fixed(vec![
            count(23, 1, None, 1),
            count(24, 1, None, 2),
            count(25, 1, Some("wrong_code"), 4),
            count(25, 2, Some("wrong_code"), 8),
            count(48, 2, None, 16),
        ]);
        let question = LoginQuery {
            hours: 24..48,
            client,
            by: by.into(),
        };
        count_logins(&statistics, &question).unwrap().into_iter().collect()
    }

    #[test]
    fn counts_are_summed_over_everything_that_is_not_asked_for() {
        assert_eq!(ask(&[], None), [(LoginGroup::default(), 14)]);
        assert_eq!(ask(&[], Some(ClientId(2))), [(LoginGroup::default(), 8)]);
        let day = LoginGroup {
            hour: Some(24),
            ..LoginGroup::default()
        };
        assert_eq!(ask(&[Dimension::Day], None), [(day, 14)]);
        let reasons = ask(&[Dimension::Reason], None);
        let of = |reason| LoginGroup {
            reason,
            ..LoginGroup::default()
        };
        assert_eq!(reasons, [(of(None), 2), (of(Some("wrong_code")), 12)]);
    }

    #[test]
    fn a_question_with_too_many_groups_is_refused() {
        let hours = 0..LOGIN_GROUPS as u64 + 1;
        let statistics = fixed(hours.clone().map(|hour| count(hour, 1, None, 1)).collect());
        let ask = |hours| {
            let by = vec![Dimension::Hour];
            let client = None;
            count_logins(&statistics, &LoginQuery { hours, client, by })
        };
        assert_eq!(ask(0..hours.end - 1).unwrap().len(), LOGIN_GROUPS);
        assert!(matches!(ask(hours), Err(StatisticsError::TooManyGroups)));
    }
}
