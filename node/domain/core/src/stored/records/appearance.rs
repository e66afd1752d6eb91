use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::violation::Violations,
    values::{ids::Revision, outcome::Field},
};

/// How the pages and emails look. What is not set is as the product has it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct Appearance {
    /// Shown in place of the product's name.
    #[n(0)]
    pub name: Option<Box<str>>,
    /// A PNG, JPEG or WebP file.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub logo: Option<Box<[u8]>>,
    /// The colour of buttons and links: red, green and blue in sRGB.
    #[n(2)]
    pub accent: Option<[u8; 3]>,
    /// The languages that users can choose from; none for all.
    #[n(3)]
    pub languages: Option<Box<[Box<str>]>>,
    /// For browsers that ask for none of them; none for English.
    #[n(4)]
    pub default_language: Option<Box<str>>,
    /// Set by every change.
    #[n(5)]
    pub revision: Revision,
    /// How users reach the helpdesk, such as a phone number or an email address. Every email to users ends with it.
    #[n(6)]
    pub helpdesk: Option<Box<str>>,
}

impl Appearance {
    /// The media type of the logo, by its content. SVG is not among them, because it can contain scripts.
    pub fn logo_type(&self) -> Option<&'static str> {
        match self.logo.as_deref()? {
            png if png.starts_with(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR") => Some("image/png"),
            [0xff, 0xd8, 0xff, ..] => Some("image/jpeg"),
            [b'R', b'I', b'F', b'F', _, _, _, _, rest @ ..] if rest.starts_with(b"WEBPVP8") => Some("image/webp"),
            _ => None,
        }
    }

    /// What authenticator apps show unless the policy has an issuer. A colon would separate it from the account.
    pub fn issuer(&self) -> String {
        let words = self.name.iter().flat_map(|name| name.split([':', ' ']));
        match Vec::from_iter(words.filter(|word| !word.is_empty())).join(" ") {
            name if name.is_empty() => super::Policy::ISSUER.to_owned(),
            name => name,
        }
    }

    /// Whether users can choose this language.
    pub fn offers(&self, tag: &str) -> bool {
        self.languages
            .as_ref()
            .is_none_or(|all| all.iter().any(|offered| **offered == *tag))
    }

    /// The language for browsers that ask for none that is offered.
    pub fn fallback_language(&self) -> &str {
        self.default_language.as_deref().unwrap_or("en")
    }

    /// Every rule that it breaks, except that of contrast: floating point may differ between nodes.
    pub fn check(&self) -> Violations {
        let mut found = Violations::default();
        if let Some(name) = &self.name {
            let most = limits::BRAND_BYTES;
            if name.len() > most {
                found.add(Field::Name, msg::is_too_long(), msg::use_at_most_utf8_bytes(most));
            }
            found.text(Field::Name, name);
        }
        if let Some(helpdesk) = &self.helpdesk {
            found.text(Field::Settings.named("helpdesk"), helpdesk);
        }
        if let Some(logo) = &self.logo {
            let (place, most) = (Field::Settings.named("logo"), limits::LOGO_BYTES);
            if logo.len() > most {
                found.add(place.clone(), msg::is_too_large(), msg::use_at_most_kib(most / 1024));
            }
            if self.logo_type().is_none() {
                found.add(place, msg::is_not_a_supported_image(), msg::use_image_format());
            }
        }
        let known = limits::PAGE_LANGUAGES;
        if let Some(offered) = &self.languages {
            let place = Field::Language.named("languages");
            let each_once = known.iter().filter(|tag| self.offers(tag)).count() == offered.len();
            if offered.is_empty() {
                found.add(place.clone(), msg::is_empty(), msg::choose_at_least_one());
            }
            if !each_once {
                found.add(place, msg::is_not_supported(), msg::use_one_of(known.join(", ")));
            }
        }
        let fallback = self.fallback_language();
        if !known.contains(&fallback) || !self.offers(fallback) {
            let field = Field::Language.named("default_language");
            found.add(field, msg::is_not_offered(), msg::choose_offered_language());
        }
        found
    }
}
