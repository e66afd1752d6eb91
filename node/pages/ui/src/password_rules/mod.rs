//! The rules for local passwords, shown wherever one is chosen. A script marks those that the typed password meets.

use quorate_credentials::limits::PASSPHRASE_DIFFERENT_CHARS;

use quorate_core::PasswordRules;

use crate::prelude::*;

#[derive(Template)]
#[template(path = "password_rules/list.html")]
struct List {
    /// Each with its name and value for the script.
    checked: Vec<(&'static str, String, Text)>,
    passphrase_chars: Option<u8>,
    /// The exception for passphrases, and the rules that only the server can check.
    notes: Text,
}

/// The rules for the page's first new password. `name` is without the domain, and `None` for a user whom the same form
/// creates.
pub fn list(rules: &PasswordRules, name: Option<&str>) -> Html {
    let kinds = [
        rules.upper.then(|| ("upper", t("An upper-case letter"))),
        rules.lower.then(|| ("lower", t("A lower-case letter"))),
        rules.digit.then(|| ("digit", t("A digit"))),
        rules.special.then(|| ("special", t("A special character or space"))),
    ];
    let passphrase_chars = rules.passphrase_chars.filter(|_| kinds.iter().any(Option::is_some));
    let least = rules.min_chars.to_string();
    let mut checked = vec![(
        "length",
        least.clone(),
        t("At least {least} characters").with("least", least),
    )];
    checked.extend(
        kinds
            .into_iter()
            .flatten()
            .map(|(rule, words)| (rule, String::new(), words)),
    );
    if rules.not_the_name {
        checked.push((
            "name",
            name.unwrap_or_default().to_owned(),
            t("Does not contain the user name"),
        ));
    }
    let passphrase =
        t("A passphrase of several words and at least {least} characters needs no capitals, digits or symbols.");
    let notes = [
        passphrase_chars.map(|least| passphrase.with("least", least.to_string())),
        rules.not_common.then(|| t("Common passwords are not accepted.")),
        (rules.history > 0 && name.is_some()).then(|| t("Recent passwords cannot be reused.")),
    ];
    let notes = Text::Joined(notes.into_iter().flatten().collect(), " ");
    Html::of(List {
        checked,
        passphrase_chars,
        notes,
    })
}
