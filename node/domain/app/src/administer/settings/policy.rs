//! The policy: the rules for all logins.

use quorate_core::change::SetPolicy;
use quorate_core::{Actor, Change, Policy, Revision};

use super::GlobalSettings;
use crate::administer::AdminError;
use crate::clients::fields::Draft;

impl GlobalSettings {
    /// Replaces the whole policy, except the rules for roles.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_policy(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        policy: impl Into<Draft<Policy>>,
    ) -> Result<Policy, AdminError> {
        let Draft {
            settings: policy,
            mut errors,
        } = policy.into();
        errors.add_violations(policy.check(&self.submitter.state()));
        errors.finish()?;
        let change = Change::SetPolicy(SetPolicy::to(&policy, expected));
        self.submitter.administer(actor, vec![change]).await?;
        Ok(self.submitter.state().policy().clone())
    }
}
