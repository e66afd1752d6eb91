//! Options that select audit records.

use clap::{Args, ValueEnum};
use quorate_api::{AuditQuery, LoginResult, limits::FOLLOW_WAIT_MAX_S};

use crate::{exit::Done, output::now_ms, times::time_ms};

/// Records must match all given filters.
#[derive(Debug, Args)]
pub struct Filter {
    /// Only records about this user, by name or ID. The user does not have to exist
    #[arg(long)]
    user: Option<String>,
    /// Only what this user, API token, OAuth client or directory did, by name or ID. Root is "uid 0"
    #[arg(long)]
    actor: Option<String>,
    /// Only records about this client, by name. For a deleted client, use its ID
    #[arg(long)]
    client: Option<String>,
    /// Only logins with this result
    #[arg(long)]
    result: Option<ResultWord>,
    /// Only logins rejected for this reason, such as wrong_code
    #[arg(long)]
    reason: Option<String>,
    /// Only logins that used this method, such as two_step
    #[arg(long)]
    method: Option<String>,
    /// Only logins with this risk level
    #[arg(long, value_name = "LEVEL", value_parser = ["safe", "low", "moderate", "high"])]
    risk: Option<String>,
    /// Only records of this kind, such as login_accepted or create_user
    #[arg(long)]
    kind: Option<String>,
    /// Only records that nodes have made while they were isolated
    #[arg(long)]
    isolated: bool,
    /// Only records of this isolation, including what was found on the node's return
    #[arg(long, value_name = "ID")]
    isolation: Option<String>,
    /// Only records since this time: a time ago (90m, 24h, 7d), or a date and time in UTC (2026-11-22T14:05)
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Only records before this time
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
}

/// The API's `after` for `--after`. The first record has the number 0, so 0 has to mean "from the start".
pub fn cursor(after: u64) -> Option<u64> {
    (after > 0).then_some(after)
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum ResultWord {
    Accepted,
    Rejected,
}

impl Filter {
    pub fn query(self, last: u32, before: Option<u64>, after: Option<u64>) -> Done<AuditQuery> {
        Ok(AuditQuery {
            after: after.and_then(cursor),
            before,
            last: after.is_none().then_some(last),
            // Record 0 alone would make a script that reads page by page ask for the same page forever.
            limit: after.map(|after| if after == 0 { last.max(2) } else { last }),
            ..self.shape()?
        })
    }

    pub fn following(self, after: Option<u64>) -> Done<AuditQuery> {
        Ok(AuditQuery {
            after,
            wait_s: Some(FOLLOW_WAIT_MAX_S),
            ..self.shape()?
        })
    }

    fn shape(self) -> Done<AuditQuery> {
        let now_ms = now_ms();
        let time = |text: Option<String>| text.map(|text| time_ms(&text, now_ms)).transpose();
        Ok(AuditQuery {
            user: self.user,
            actor: self.actor,
            client: self.client,
            result: self.result.map(|word| match word {
                ResultWord::Accepted => LoginResult::Accepted,
                ResultWord::Rejected => LoginResult::Rejected,
            }),
            reason: self.reason,
            method: self.method,
            risk: self.risk,
            kind: self.kind,
            isolated: self.isolated.then_some(true),
            isolation: self.isolation,
            since_ms: time(self.since)?,
            until_ms: time(self.until)?,
            ..AuditQuery::default()
        })
    }
}
