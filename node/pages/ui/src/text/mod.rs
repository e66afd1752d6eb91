//! Texts in the reader's language.
//!
//! A text stands in the source in English, as the argument of [`t`], and in the `texts.toml` of its folder in the other
//! languages. It is translated when the page is written, so handlers need not know the reader. A text is never markup.

mod catalogue;
mod language;
mod time;

use std::{fmt, sync::Arc};

use askama::FastWritable;
use axum::http::HeaderMap;
use jiff::tz::TimeZone;
use quorate_message::Message;

pub use self::language::Language;
use crate::{Bundle, layout::Context, protect};

/// Who reads a page, where and when.
#[derive(Clone)]
pub struct Reader {
    pub language: Language,
    /// The browser's, which a script puts in a cookie; otherwise UTC.
    pub zone: TimeZone,
    /// By the node's clock. The browser's is never used.
    pub now_ms: u64,
    pub(crate) bundle: &'static Bundle,
}

impl Reader {
    pub fn of(bundle: &'static Bundle, headers: &HeaderMap, now_ms: u64) -> Self {
        let zone = protect::cookie(headers, "zone").and_then(|name| TimeZone::get(name).ok());
        Self {
            language: Language::asked_by(headers),
            zone: zone.unwrap_or(TimeZone::UTC),
            now_ms,
            bundle,
        }
    }

    /// The same reader in another language.
    #[must_use]
    pub fn speaking(&self, language: Language) -> Self {
        Self {
            language,
            ..self.clone()
        }
    }

    /// For texts without times, as they stand in the source.
    pub(crate) fn english() -> Self {
        static UNTRANSLATED: Bundle = Bundle::new(&[], &[], &[]);
        Self::of(&UNTRANSLATED, &HeaderMap::new(), 0)
    }
}

/// A text to translate, as a literal on one line. It may have `{placeholders}`, and a plural after `|`.
pub const fn t(english: &'static str) -> Text {
    Text::Own(english, Vec::new())
}

/// Something to say.
#[derive(Clone, Debug, PartialEq)]
pub enum Text {
    /// One of ours, with the values of its placeholders.
    Own(&'static str, Vec<(&'static str, Text)>),
    /// A name or a value, the same in every language.
    Plain(String),
    /// An error, a hint or an alert from the API or a use case.
    Message(Message),
    Number(u64),
    /// Day and time, in ms since 1970.
    Time(u64),
    Date(u64),
    /// Hour and minute.
    Clock(u64),
    /// How long ago a time is; after a month, its day.
    Ago(u64),
    Joined(Vec<Text>, &'static str),
}

impl Default for Text {
    fn default() -> Self {
        Self::Plain(String::new())
    }
}

impl Text {
    /// Fills in a placeholder. A number as `n` also chooses between singular and plural.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl ToText) -> Self {
        if let Self::Own(_, values) = &mut self {
            values.push((name, value.text()));
        }
        self
    }

    /// Several texts with commas between them.
    pub fn list(items: impl IntoIterator<Item = impl ToText>) -> Self {
        Self::Joined(items.into_iter().map(|item| item.text()).collect(), ", ")
    }

    pub fn read_by(&self, reader: &Reader) -> String {
        match self {
            Self::Own(english, values) => {
                let value = |name: &str| values.iter().find(|(own, _)| *own == name).map(|(_, value)| value);
                let forms = catalogue::own(english, reader);
                let form = match (forms.split_once('|'), value("n")) {
                    (Some((one, _)), Some(Self::Number(n))) if reader.language.is_singular(*n) => one,
                    (Some((_, many)), _) => many,
                    (None, _) => forms,
                };
                let filled = catalogue::fill(form, |name| Some(value(name)?.read_by(reader)));
                reader.language.finish(filled)
            }
            Self::Plain(text) => text.clone(),
            Self::Message(message) => catalogue::message(message, reader),
            Self::Number(number) => reader.language.number(*number),
            Self::Time(ms) => reader.format(*ms, &format!("{} %H:%M", reader.language.date_format())),
            Self::Date(ms) => reader.format(*ms, reader.language.date_format()),
            Self::Clock(ms) => reader.format(*ms, "%H:%M"),
            Self::Ago(ms) => time::ago(*ms, reader.now_ms).read_by(reader),
            Self::Joined(items, by) => Vec::from_iter(items.iter().map(|item| item.read_by(reader))).join(by),
        }
    }
}

impl FastWritable for Text {
    fn write_into(&self, to: &mut dyn fmt::Write, values: &dyn askama::Values) -> askama::Result<()> {
        Ok(to.write_str(&self.read_by(&Context::of(values)?.reader))?)
    }
}

/// In English. Templates require it, but write through [`FastWritable`], which knows the reader.
impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.read_by(&Reader::english()))
    }
}

/// What can stand where a text is wanted.
pub trait ToText {
    fn text(&self) -> Text;
}

impl ToText for Text {
    fn text(&self) -> Text {
        self.clone()
    }
}

/// Nothing is a dash.
impl<T: ToText> ToText for Option<T> {
    fn text(&self) -> Text {
        self.as_ref().map_or_else(|| "–".text(), T::text)
    }
}

impl<T: ToText + ?Sized> ToText for &T {
    fn text(&self) -> Text {
        T::text(self)
    }
}

macro_rules! to_text {
    ($($kind:ty),* => $convert:expr) => {$(
        impl ToText for $kind {
            fn text(&self) -> Text {
                let convert: fn(&Self) -> Text = $convert;
                convert(self)
            }
        }
    )*};
}

to_text!(str, String, Box<str>, Arc<str>, std::net::IpAddr, quorate_core::UserName => |it| Text::Plain(it.to_string()));
to_text!(u8, u16, u32, u64, usize => |it| Text::Number(*it as _));
to_text!(Message => |it| Text::Message(it.clone()));
to_text!(bool => |it| if *it { t("Yes") } else { t("No") });
