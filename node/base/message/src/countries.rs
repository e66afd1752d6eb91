//! The names of countries. They are translated here, because emails need them as well as pages.

use crate::Message;

/// A heading with the language tags, and then one line for each country.
const TABLE: &str = include_str!("../data/countries.tsv");

/// The code of a message that is the name of a country. Its only argument is the country's ISO 3166-1 code.
const MESSAGE_CODE: &str = "country";

/// Countries whose English name takes "the", besides those that end in "Islands".
const WITH_ARTICLE: [&str; 13] = [
    "AE", "BS", "CF", "DO", "GB", "GM", "IM", "KM", "MV", "NL", "PH", "SC", "US",
];

/// The ISO 3166-1 codes of all countries.
pub fn codes() -> impl Iterator<Item = &'static str> {
    TABLE.lines().skip(1).filter_map(|line| line.split('\t').next())
}

/// The name of a country in a language such as `de`, or the code if there is none.
pub fn name<'a>(code: &'a str, language: &str) -> &'a str {
    let mut rows = TABLE.lines().map(|line| line.split('\t'));
    let column = rows.next().and_then(|mut tags| tags.position(|tag| tag == language));
    let row = rows.find(|row| row.clone().next() == Some(code));
    row.and_then(|mut names| names.nth(column?)).unwrap_or(code)
}

/// The name of a country, to stand alone or in a list.
pub fn label(code: &str) -> Message {
    message(code, name(code, "en").to_owned())
}

/// The name of a country as part of an English sentence. Translations are worded so that they need no article.
pub fn in_sentence(code: &str) -> Message {
    match name(code, "en") {
        name if name.ends_with("Islands") || WITH_ARTICLE.contains(&code) => message(code, format!("the {name}")),
        _ => label(code),
    }
}

fn message(code: &str, english: String) -> Message {
    let arguments = vec![("code".into(), Message::verbatim(code))];
    Message::from_parts(MESSAGE_CODE.into(), english.into(), arguments)
}

/// Translates a message if it is the name of a country.
pub fn translate<'a>(message: &'a Message, language: &str) -> Option<&'a str> {
    let (_, code) = message.arguments().next()?;
    (message.code() == Some(MESSAGE_CODE)).then(|| name(code, language))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn countries_have_names_in_each_language() {
        assert_eq!(label("US"), "United States");
        assert_eq!(in_sentence("US"), "the United States");
        assert_eq!(in_sentence("ZZ"), "ZZ");
        assert_eq!(translate(&in_sentence("PT"), "tr"), Some("Portekiz"));
        assert_eq!(translate(&crate::msg::use_at_most("PT"), "tr"), None);
        assert!(TABLE.lines().all(|line| line.split('\t').count() == 7));
    }
}
