//! The translations, styles and scripts of the toolkit, the console and the portals, collected by `build.rs`.
//!
//! They are collected here, above those three crates, for two reasons: only here can the build tell that a translation
//! is unused, and a changed text or style then recompiles none of them.

#![forbid(unsafe_code)]

use quorate_ui::{Bundle, Translation};

static TEXTS: &[Translation] = include!(concat!(env!("OUT_DIR"), "/texts.rs"));
static MESSAGES: &[Translation] = include!(concat!(env!("OUT_DIR"), "/messages.rs"));
static ASSETS: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/assets.rs"));

/// For [`quorate_ui::Services`].
pub static BUNDLE: Bundle = Bundle::new(TEXTS, MESSAGES, ASSETS);

#[cfg(test)]
mod tests {
    use data_encoding::HEXLOWER;
    use sha2::{Digest, Sha256};

    use super::*;

    /// The guide promises the authenticator for iOS 16.5, whose nested selectors must not start with a name.
    #[test]
    fn the_styles_avoid_what_older_iphones_drop() {
        let (_, styles) = ASSETS.iter().find(|(name, _)| *name == "console.css").unwrap();
        assert!(!styles.contains("light-dark("), "use --if-light and --if-dark");
        let (mut open, mut start) = (Vec::<&str>::new(), 0);
        for (at, mark) in styles.match_indices(['{', '}', ';']) {
            let selector = styles[start..at].rsplit("*/").next().unwrap().trim();
            start = at + 1;
            if mark == "{" {
                let is_nested = open.iter().any(|outer| !outer.starts_with('@'));
                assert!(
                    !is_nested || !selector.starts_with(char::is_alphabetic),
                    "write & {selector}"
                );
                open.push(selector);
            } else if mark == "}" {
                open.pop();
            }
        }
    }

    #[test]
    fn the_scripts_of_others_are_as_they_were_published() {
        for line in include_str!("../../ui/assets/vendor/SHA256SUMS").lines() {
            let (digest, name) = line.split_once("  ").unwrap();
            let (_, content) = ASSETS.iter().find(|(known, _)| *known == name).unwrap();
            assert_eq!(HEXLOWER.encode(&Sha256::digest(content)), digest, "{name}");
        }
    }
}
