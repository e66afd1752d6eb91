//! Questions about the configuration: what a login needs, what a draft or an outage would do, and where it is weakest.

mod outage;
mod planning;
mod risk_replay;
mod weakest;

use std::sync::Arc;

pub use self::outage::Outage;
pub use self::planning::{ExplainSpec, Explained, WhatIf, WhatIfError, WhatIfSpec};
pub use self::risk_replay::RiskReplaySpec;
use self::weakest::LatestReport;
use super::{Submitter, Users};
use crate::Geography;
use crate::ports::Deps;

/// Explanations and forecasts, which change nothing.
#[derive(Clone)]
pub struct Analysis {
    submitter: Arc<Submitter>,
    users: Users,
    geography: Arc<Geography>,
    latest_report: Arc<LatestReport>,
}

impl Analysis {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>, users: &Users) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            users: users.clone(),
            geography: Arc::clone(&deps.geography),
            latest_report: Arc::default(),
        }
    }
}
