//! The environment variables that an export names for secrets.
//!
//! A variable depends only on its own object and setting, and no other object can get it. Otherwise, creating an object
//! with a similar name would make the next `config apply` store another object's secret in it.

use std::collections::BTreeSet;

use data_encoding::HEXUPPER;
use ring::digest::{SHA256, digest};

/// The settings of two words that need no digest. They are how a variable shows where the name of its object ends.
const TWO_WORDS: [&str; 8] = [
    "access_key",
    "account_password",
    "api_key",
    "api_secret",
    "eab_key",
    "key_pem",
    "refresh_token",
    "secret_key",
];

/// Too long for anyone to find another name with the same digest.
const DIGEST_BYTES: usize = 8;

/// The variables of one object.
#[derive(Default)]
pub(super) struct Variables {
    section: String,
    object: String,
    used: BTreeSet<String>,
}

impl Variables {
    /// `object` is empty for a section that has only one.
    pub(super) fn of(section: &str, object: &str) -> Self {
        Self {
            section: section.to_owned(),
            object: object.to_owned(),
            used: BTreeSet::new(),
        }
    }

    /// The variable for a secret. `setting` is the last key of `path`. Only a variable with a digest has two
    /// underscores in a row.
    pub(super) fn name(&mut self, path: &str, setting: &str) -> String {
        let Self { section, object, .. } = &*self;
        let words = format!("quorate {section} {object} {setting}").to_ascii_uppercase();
        let words = words.split(|letter: char| !letter.is_ascii_alphanumeric());
        let plain = Vec::from_iter(words.filter(|word| !word.is_empty())).join("_");
        let hash = digest(&SHA256, format!("{section}\0{object}\0{path}").as_bytes());
        match is_reversible(object, setting) && self.used.insert(plain.clone()) {
            true => plain,
            false => format!("{plain}__{}", HEXUPPER.encode(&hash.as_ref()[..DIGEST_BYTES])),
        }
    }
}

/// Whether the object and the setting can be read back from their variable.
fn is_reversible(object: &str, setting: &str) -> bool {
    let is_word =
        |word: &str| !word.is_empty() && word.bytes().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit());
    let with_last_word = format!("{}_{setting}", object.rsplit('-').next().unwrap_or_default());
    let is_clear = TWO_WORDS.contains(&setting) || (is_word(setting) && !TWO_WORDS.contains(&with_last_word.as_str()));
    is_clear && (object.is_empty() || object.split('-').all(is_word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_object_gets_the_variable_of_another() {
        let variable = |object, setting| Variables::of("gateway", object).name(setting, setting);
        assert_eq!(variable("sms-main", "token"), "QUORATE_GATEWAY_SMS_MAIN_TOKEN");
        assert_eq!(variable("sms", "api_key"), "QUORATE_GATEWAY_SMS_API_KEY");
        let mut seen = BTreeSet::new();
        for object in [
            "sms",
            "sms-main",
            "sms main",
            "sms_main",
            "SMS-main",
            "sms--main",
            "sms-api",
            "Москва",
            "Сочи",
        ] {
            for setting in ["token", "main_token", "main-token", "Token", "key", "api_key"] {
                assert!(seen.insert(variable(object, setting)), "{object} {setting}");
            }
        }
    }

    #[test]
    fn two_secrets_of_one_object_have_different_variables() {
        let mut variables = Variables::of("gateway", "sms");
        assert_eq!(
            variables.name("basic.password", "password"),
            "QUORATE_GATEWAY_SMS_PASSWORD"
        );
        let second = variables.name("proxy.password", "password");
        assert!(second.starts_with("QUORATE_GATEWAY_SMS_PASSWORD__"));
        assert_ne!(variables.name("secrets.password", "password"), second);
    }
}
