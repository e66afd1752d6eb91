//! The languages of messages, to choose from.

use quorate_ui::text::Language;
use strum::IntoEnumIterator;

use crate::prelude::*;

/// Common languages that have no built-in templates, each with its own name.
const OTHERS: &[(&str, &str)] = &[
    ("ar", "العربية"),
    ("bg", "Български"),
    ("cs", "Čeština"),
    ("da", "Dansk"),
    ("el", "Ελληνικά"),
    ("et", "Eesti"),
    ("fi", "Suomi"),
    ("he", "עברית"),
    ("hi", "हिन्दी"),
    ("hr", "Hrvatski"),
    ("hu", "Magyar"),
    ("id", "Bahasa Indonesia"),
    ("ja", "日本語"),
    ("ko", "한국어"),
    ("lt", "Lietuvių"),
    ("lv", "Latviešu"),
    ("nb", "Norsk bokmål"),
    ("nl", "Nederlands"),
    ("pl", "Polski"),
    ("pt", "Português"),
    ("ro", "Română"),
    ("ru", "Русский"),
    ("sk", "Slovenčina"),
    ("sl", "Slovenščina"),
    ("sr", "Српски"),
    ("sv", "Svenska"),
    ("th", "ไทย"),
    ("uk", "Українська"),
    ("vi", "Tiếng Việt"),
    ("zh", "中文"),
];

/// Tags and names. The built-in languages come first.
pub(crate) fn all() -> Vec<(String, Text)> {
    let all = Language::iter()
        .map(|it| (it.tag(), it.name()))
        .chain(OTHERS.iter().copied());
    all.map(|(tag, name)| (tag.to_owned(), format!("{name} ({tag})").text()))
        .collect()
}

/// The same, and every other language that has a template.
pub(crate) fn with_templates(visit: &Visit) -> Vec<(String, Text)> {
    let mut all = all();
    for template in visit.state().texts() {
        if all.iter().all(|(tag, _)| **tag != *template.language) {
            all.push((template.language.to_string(), template.language.text()));
        }
    }
    all
}
