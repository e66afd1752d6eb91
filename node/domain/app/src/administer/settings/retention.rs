//! How much of the audit is kept.

use quorate_core::change::SetRetention;
use quorate_core::{Actor, Change, Retention, Revision, limits as core_limits};
use quorate_message::msg;

use super::GlobalSettings;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;

impl GlobalSettings {
    /// Replaces the retention rule. `None` means no limit.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_retention(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        max_age_ms: Option<u64>,
        max_bytes: Option<u64>,
    ) -> Result<Retention, AdminError> {
        let mut errors = FieldErrors::default();
        if max_age_ms.is_some_and(|age_ms| age_ms < core_limits::RETENTION_AGE_MS_MIN) {
            errors.add("max_age_ms", msg::is_too_short(), msg::use_at_least_one_day());
        }
        if max_bytes.is_some_and(|bytes| bytes < core_limits::RETENTION_BYTES_MIN) {
            errors.add("max_bytes", msg::is_too_small(), msg::use_at_least_mib(1));
        }
        errors.finish()?;
        let change = Change::SetRetention(SetRetention {
            expected,
            max_age_ms,
            max_bytes,
        });
        self.submitter.administer(actor, vec![change]).await?;
        Ok(*self.submitter.state().retention())
    }
}
