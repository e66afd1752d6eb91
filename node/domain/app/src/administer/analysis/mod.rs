//! Questions about the configuration: what a login needs, what a draft or an outage would do, and where it is weakest.

mod available_factors;
mod outage;
mod planning;
mod risk_replay;
mod weakest;

use std::sync::Arc;

pub(super) use self::available_factors::{AvailableFactors, refusals};
pub use self::outage::Outage;
pub use self::planning::{ExplainSpec, Explained, Rerouted, WhatIf, WhatIfError, WhatIfSpec};
pub use self::risk_replay::{ReplayedLogin, ReplayedUser, RiskOutcomes, RiskReplay, RiskReplaySpec};
use self::weakest::LatestReport;
use super::{Submitter, Users};
use crate::Geography;
use crate::ports::{Deps, Notifier};

/// Explanations and forecasts, which change nothing.
#[derive(Clone)]
pub struct Analysis {
    submitter: Arc<Submitter>,
    users: Users,
    notifier: Arc<dyn Notifier>,
    geography: Arc<Geography>,
    latest_report: Arc<LatestReport>,
}

impl Analysis {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>, users: &Users) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            users: users.clone(),
            notifier: Arc::clone(&deps.notifier),
            geography: Arc::clone(&deps.geography),
            latest_report: Arc::default(),
        }
    }
}
