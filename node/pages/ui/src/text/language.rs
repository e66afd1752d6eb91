//! The languages of the console, and how each writes numbers and days.

use axum::http::HeaderMap;
use quorate_core::Appearance;
use strum::IntoEnumIterator;

use crate::protect;

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumIter)]
pub enum Language {
    English,
    German,
    French,
    Italian,
    Spanish,
    Turkish,
    /// English, 40 % longer and from right to left, to try layouts. No menu offers it.
    #[strum(disabled)]
    Pseudo,
}

impl Language {
    /// Tag (RFC 5646), own name, separator of thousands, format of a day.
    fn row(self) -> [&'static str; 4] {
        match self {
            Self::English => ["en", "English", ",", "%-d %b %Y"],
            Self::German => ["de", "Deutsch", ".", "%d.%m.%Y"],
            Self::French => ["fr", "Français", "\u{202f}", "%d/%m/%Y"],
            Self::Italian => ["it", "Italiano", ".", "%d/%m/%Y"],
            Self::Spanish => ["es", "Español", ".", "%d/%m/%Y"],
            Self::Turkish => ["tr", "Türkçe", ".", "%d.%m.%Y"],
            Self::Pseudo => ["ar-XB", "Pseudo", ",", "%Y-%m-%d"],
        }
    }

    pub fn tag(self) -> &'static str {
        self.row()[0]
    }

    pub fn name(self) -> &'static str {
        self.row()[1]
    }

    pub(super) fn date_format(self) -> &'static str {
        self.row()[3]
    }

    pub fn direction(self) -> &'static str {
        if self == Self::Pseudo { "rtl" } else { "ltr" }
    }

    pub fn of_tag(tag: &str) -> Option<Self> {
        let mut known = Self::iter().chain([Self::Pseudo]);
        known.find(|language| language.tag().eq_ignore_ascii_case(tag))
    }

    /// The one that was chosen here, otherwise the first known one of those that the browser lists.
    pub fn asked_by(headers: &HeaderMap) -> Self {
        Self::among(headers, &Appearance::default())
    }

    pub fn offered(appearance: &Appearance) -> Vec<Self> {
        Vec::from_iter(Self::iter().filter(|language| appearance.offers(language.tag())))
    }

    /// As [`Self::asked_by`], among the languages that are offered.
    pub fn among(headers: &HeaderMap, appearance: &Appearance) -> Self {
        let listed = protect::header_text(headers, "accept-language").split(',');
        let listed = listed.filter_map(|one| one.trim().split(['-', ';']).next());
        let tags = protect::cookie(headers, "language").into_iter().chain(listed);
        let mut known = tags.chain([appearance.fallback_language()]).filter_map(Self::of_tag);
        let offered = known.find(|language| appearance.offers(language.tag()));
        offered.unwrap_or(Self::English)
    }

    /// Its place among the translations of a text.
    pub(super) fn column(self) -> Option<usize> {
        Self::iter().skip(1).position(|language| language == self)
    }

    pub(super) fn is_singular(self, number: u64) -> bool {
        number == 1 || (number == 0 && self == Self::French)
    }

    pub(super) fn number(self, number: u64) -> String {
        match number {
            ..1_000 => number.to_string(),
            _ => format!("{}{}{:03}", self.number(number / 1_000), self.row()[2], number % 1_000),
        }
    }

    pub(super) fn finish(self, text: String) -> String {
        if self != Self::Pseudo {
            return text;
        }
        let padding: String = " نص أطول".chars().cycle().take(text.chars().count() * 2 / 5).collect();
        format!("\u{202e}{text}{padding}\u{202c}")
    }
}
