//! Duplicating an object. The copy is a filled-in form for a new object, so it passes the same checks as any other.

use super::{Kind, NEW, address, names};
use crate::prelude::*;

/// The ID of the object that the visitor is duplicating.
pub(crate) fn original(visit: &Visit) -> Option<&str> {
    visit.form.filled(Form::COPY).or(visit.query.filled(Form::COPY))
}

impl<K: ConfiguredObject> Kind<K> {
    pub(super) fn duplicate_link(object: &K) -> Link {
        let address = Values::default().with(Form::COPY, object.id()).at(&address::<K>(NEW));
        Link::new(t("Duplicate"), address).class("button")
    }

    /// Fills in a blank form, if the visitor is duplicating an object.
    pub(super) async fn with_original(&self, visit: &Visit, blank: Form) -> Result<Form, Refused> {
        let Some(id) = original(visit) else { return Ok(blank) };
        let original = visit.api(K::SHOW).at(id).call().await?;
        let similar = visit.api(K::LIST).query("search", original.name()).all().await?;
        let name = names::free(original.name(), |name| {
            name == original.name() || similar.iter().any(|it| it.name() == name)
        });
        let notice = t("This is a copy of {name} that is not saved yet. Secrets, passwords and keys are not copied.");
        Ok(blank
            .copying(&original, &(self.fields)(visit, Some(&original)), &name)
            .part(Notice::new(Tone::Neutral, notice.with("name", original.name()))))
    }
}
