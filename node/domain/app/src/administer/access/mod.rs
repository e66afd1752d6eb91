//! Who may administer Quorate: roles, API tokens, and the settings and sign-in links of the console.

mod api_tokens;
mod console;
mod roles;

use std::sync::Arc;

pub use self::api_tokens::{BearerRefused, IssuedApiToken};
pub use self::console::SignInLink;
pub use self::roles::AccessChange;
use super::{ChangeOptions, Submitter};

/// Roles, API tokens and access to the console.
#[derive(Clone)]
pub struct Access {
    submitter: Arc<Submitter>,
}

impl Access {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
        }
    }

    /// A copy that makes its changes with these options.
    #[must_use]
    pub fn with_options(&self, options: ChangeOptions) -> Self {
        Self {
            submitter: Arc::new(self.submitter.with_options(options)),
        }
    }
}
