//! Warnings about settings that are valid but probably not intended. Saving them takes another click.

use crate::prelude::*;

/// The hidden button takes the Enter key, which must not overrule a warning.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<input type="submit" hidden>
<div class="row"><button name="warned" value="1">{{ t("Save anyway") }}</button></div>"#
)]
struct SaveAnyway;

/// Whether the administrator has overruled the warnings, or answers a question that comes after them.
pub(crate) fn is_overruled(visit: &Visit) -> bool {
    visit.form.has("warned") || is_test_settled(visit)
}

/// Whether the connection test has passed or was overruled. The questions about lockouts and weaker logins come only
/// after that.
pub(super) fn is_test_settled(visit: &Visit) -> bool {
    ["untested", "allow_lockout", "allow_weaker"]
        .iter()
        .any(|name| visit.form.has(name))
}

/// These warnings, and the button that overrules them. `None` if there are none.
pub(crate) fn question(mut warnings: Vec<Notice>) -> Option<Html> {
    let last = warnings.pop()?.part(t("Nothing was saved.").within("small"));
    Some(Html::all(warnings).and(last.part(Html::of(SaveAnyway))))
}
