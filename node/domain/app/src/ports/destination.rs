//! Who receives a stored secret, and whether a change would send it elsewhere.

use quorate_message::{FieldError, msg};

/// The settings that decide who receives a secret: addresses, TLS modes, trusted CAs and proxies.
pub struct Destination(Vec<(String, String)>);

impl Destination {
    /// Takes the path of each setting with its value. A list of servers has one pair for each server, so that servers
    /// can be removed or reordered.
    pub fn new<P: Into<String>, V: AsRef<str>>(settings: impl IntoIterator<Item = (P, V)>) -> Self {
        // Browsers change the line endings of certificates and templates in a form.
        let normal = |value: &str| Vec::from_iter(value.trim().lines()).join("\n");
        let pairs = settings.into_iter();
        Self(
            pairs
                .map(|(path, value)| (path.into(), normal(value.as_ref())))
                .collect(),
        )
    }

    /// The path of the first setting with a value that `previous` does not have.
    pub(crate) fn changed_from(&self, previous: &Self) -> Option<&str> {
        let changed = self.0.iter().find(|setting| !previous.0.contains(setting));
        changed.map(|(path, _)| path.as_str())
    }
}

/// A stored secret that a change would send to a new destination.
pub struct RedirectedSecret {
    /// The path of the secret in the request.
    pub field: String,
    /// The path of the setting that changes the destination.
    pub setting: String,
}

impl RedirectedSecret {
    /// Returns `None` if the secret in `field` can be kept.
    #[must_use]
    pub fn find(field: &str, previous: &Destination, next: &Destination) -> Option<Self> {
        next.changed_from(previous).map(|setting| Self {
            field: field.to_owned(),
            setting: setting.to_owned(),
        })
    }

    pub(crate) fn error(self) -> FieldError {
        let problem = msg::is_required_after_change(&self.setting);
        let hint = msg::enter_secret_again();
        FieldError::new(self.field, problem, hint)
    }
}
