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
fn known() -> impl Iterator<Item = (&'static str, &'static str)> {
    let built_in = Language::iter().map(|it| (it.tag(), it.name()));
    built_in.chain(OTHERS.iter().copied())
}

/// The name of a language, or its tag if the name is unknown.
pub(crate) fn name(tag: &str) -> Text {
    known().find(|it| it.0 == tag).map_or(tag, |it| it.1).text()
}

/// The options of a list: the known languages, and every other language that has a template.
pub(crate) fn with_templates(visit: &Visit) -> Vec<(String, Text)> {
    let mut all = Vec::from_iter(known().map(|(tag, name)| (tag.to_owned(), format!("{name} ({tag})").text())));
    for template in visit.state().texts() {
        if all.iter().all(|(tag, _)| **tag != *template.language) {
            all.push((template.language.to_string(), template.language.text()));
        }
    }
    all
}
