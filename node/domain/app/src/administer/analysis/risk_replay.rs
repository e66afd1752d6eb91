//! Reads past logins from the audit log, and replays them with a draft risk policy ([`quorate_analysis::risk_replay`]).

use quorate_analysis::risk_replay::{Replayer, RiskReplay};
use quorate_core::audit::Entry;
use quorate_core::{RiskPolicyId, RiskPolicySettings};
use tokio::time::Instant;

use super::{Analysis, WhatIfError};
use crate::administer::AdminError;
use crate::audit::{AuditError, AuditFilter, AuditQuery, AuditReader};
use crate::clients::fields::Draft;
use crate::limits;
use crate::ports::LoginResult;
use crate::ports::Order;

/// Draft settings to try on the past logins of a policy.
#[derive(Debug, Clone)]
pub struct RiskReplaySpec {
    pub policy: RiskPolicyId,
    /// It is replayed as if it were enforced.
    pub draft: Draft<RiskPolicySettings>,
    pub since_ms: Option<u64>,
    pub until_ms: Option<u64>,
    /// How many of the latest logins to examine, up to [`limits::RISK_REPLAY_LOGINS`].
    pub limit: Option<u64>,
}

impl Analysis {
    /// Replays recorded logins, the latest first. Changes nothing.
    ///
    /// # Errors
    /// [`WhatIfError`].
    pub async fn replay_risk(&self, audit: &AuditReader, spec: RiskReplaySpec) -> Result<RiskReplay, WhatIfError> {
        let state = self.submitter.state();
        let draft = spec.draft.check(&state).map_err(AdminError::from)?;
        let replayer = Replayer {
            state: &state,
            policy: spec.policy,
            draft: RiskPolicySettings {
                enforces: true,
                ..draft
            },
            now_ms: self.submitter.clock.now_ms(),
        };
        let filter = AuditFilter {
            since_ms: spec.since_ms,
            until_ms: spec.until_ms,
            ..AuditFilter::default()
        };
        let limit = spec.limit.unwrap_or(u64::MAX).min(limits::RISK_REPLAY_LOGINS);
        let mut found = RiskReplay::default();
        if let Some(end) = read(&replayer, audit, &filter, limit, &mut found).await? {
            found.beyond_limit = Some(count_logins(audit, filter, end).await?);
        }
        found
            .users
            .retain(|_, user| user.outcomes.stepped_up + user.outcomes.refused > 0);
        Ok(found)
    }
}

/// Returns the end of the records that remain unread, if it reaches a limit.
async fn read(
    replayer: &Replayer<'_>,
    audit: &AuditReader,
    filter: &AuditFilter,
    mut logins_left: u64,
    found: &mut RiskReplay,
) -> Result<Option<u64>, AuditError> {
    let mut query = AuditQuery {
        filter: filter.clone(),
        range: 0..u64::MAX,
        order: Order::NewestFirst,
        limit: limits::WHAT_IF_RECORDS,
        deadline: Instant::now() + limits::RISK_REPLAY,
    };
    loop {
        let page = audit.list(query.clone()).await?;
        found.unavailable += page.unavailable;
        for record in &page.records {
            let Entry::Login(login) = &record.entry else { continue };
            if logins_left == 0 {
                return Ok(Some(record.seq + 1));
            }
            logins_left -= 1;
            replayer.examine(record.seq, login, found);
        }
        if page.left.is_empty() || Instant::now() >= query.deadline {
            return Ok((!page.left.is_empty()).then_some(page.left.end));
        }
        query.range = page.left;
    }
}

async fn count_logins(audit: &AuditReader, mut filter: AuditFilter, end: u64) -> Result<u64, AuditError> {
    let (mut logins, deadline) = (0, Instant::now() + limits::AUDIT_LOOK);
    for result in [LoginResult::Accepted, LoginResult::Rejected] {
        filter.result = Some(result);
        logins += audit.count(filter.clone(), end, deadline).await?.records;
    }
    Ok(logins)
}
