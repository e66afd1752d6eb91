//! The languages of the logon screen.

use crate::text::translations;
use crate::{Field, Text};

/// A language of the logon screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    English,
    German,
    French,
    Italian,
    Spanish,
    Turkish,
}

impl Language {
    /// The language for a Windows `LANGID`, whose upper six bits name the region. English stands in for all others.
    pub fn from_id(id: u16) -> Self {
        match id & 0x3ff {
            0x07 => Self::German,
            0x0c => Self::French,
            0x10 => Self::Italian,
            0x0a => Self::Spanish,
            0x1f => Self::Turkish,
            _ => Self::English,
        }
    }
}

impl Text {
    pub fn get(self, language: Language) -> &'static str {
        translations(self)[language as usize]
    }

    pub(crate) fn with(self, language: Language, value: &str) -> String {
        self.get(language).replace("{}", value)
    }
}

impl Field {
    pub fn label(self, language: Language) -> &'static str {
        let text = match self {
            Self::User => Text::User,
            Self::Password => Text::Password,
            Self::Code => Text::Code,
            Self::NewPassword => Text::NewPassword,
            Self::ConfirmPassword => Text::ConfirmPassword,
        };
        text.get(language)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regional_variants_share_a_language() {
        // en-GB, de-CH, fr-CA, it-IT, es-MX, tr-TR, ja-JP
        let labels = [0x809, 0x807, 0xc0c, 0x410, 0x80a, 0x41f, 0x411].map(|id| Text::Back.get(Language::from_id(id)));
        assert_eq!(
            labels,
            ["Back", "Zurück", "Retour", "Indietro", "Atrás", "Geri", "Back"]
        );
    }
}
