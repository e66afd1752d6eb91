//! Settings that exist once per cluster: the policy, message templates, appearance and audit retention.

mod appearance;
mod cluster;
mod policy;
mod retention;
mod texts;
#[cfg(test)]
mod texts_tests;

use std::sync::Arc;

pub use self::cluster::syntax as setting_syntax;
pub use self::texts::TextInUse;
use super::{ChangeOptions, Submitter};
use crate::ports::{Deps, Notifier};

/// The policy, message templates, appearance and audit retention.
#[derive(Clone)]
pub struct GlobalSettings {
    submitter: Arc<Submitter>,
    notifier: Arc<dyn Notifier>,
}

impl GlobalSettings {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            notifier: Arc::clone(&deps.notifier),
        }
    }

    /// A copy that makes its changes with these options.
    #[must_use]
    pub fn with_options(&self, options: ChangeOptions) -> Self {
        Self {
            submitter: Arc::new(self.submitter.with_options(options)),
            ..self.clone()
        }
    }
}
