//! Names options in errors, in place of the API's fields.
//!
//! Options are named after their fields, so no table is needed. Only the options that were typed are considered, which
//! keeps a field from being mistaken for an unrelated option.

use std::ffi::OsString;

use crate::exit::Failure;

/// The failure, with each field replaced by the option among `words` that has set it.
#[must_use]
pub fn as_options(mut failure: Failure, words: &[OsString]) -> Failure {
    let options = words
        .iter()
        .filter_map(|word| word.to_str()?.strip_prefix("--")?.split('=').next());
    let typed = Vec::from_iter(options);
    for (field, _) in &mut failure.fields {
        if let Some(option) = option_of(field, &typed) {
            *field = format!("--{option}");
        }
    }
    failure
}

/// The option that spells the longest end of the field's path, perhaps without its unit or plural.
fn option_of<'a>(field: &str, typed: &[&'a str]) -> Option<&'a str> {
    let path = Vec::from_iter(field.split('.').filter_map(|part| part.split('[').next()));
    let ends = (0..path.len()).map(|start| path[start..].join("-").replace('_', "-"));
    // `--name` is the name of the whole object.
    ends.filter(|end| end != "name" || path.len() == 1).find_map(|end| {
        let spells_it = |option: &&str| matches!(end.strip_prefix(*option), Some("" | "s" | "es" | "-s" | "-ms"));
        typed.iter().copied().find(spells_it)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_is_named_by_the_option_that_has_set_it() {
        let typed = ["client", "network", "name", "enrol-by", "level", "isolation-level"];
        for (field, option) in [
            ("when.client", Some("client")),
            ("when.networks[1]", Some("network")),
            ("enrol_by_ms", Some("enrol-by")),
            ("isolation.level", Some("isolation-level")),
            ("attributes[0].name", None),
            ("client_secret", None),
        ] {
            assert_eq!(option_of(field, &typed), option, "{field}");
        }
    }
}
