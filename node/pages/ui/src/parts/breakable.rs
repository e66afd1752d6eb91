//! Lets long DNs, URLs and paths wrap at their punctuation. A browser takes each for one word, and would break it
//! wherever the line ends. `<wbr>` adds no character, so copying and searching are not affected.

use std::fmt;

use askama::{FastWritable, Template, filters::HtmlSafe};

use crate::{layout::Context, limits, text::Text};

/// A text as the content of an element. It contains markup, so it cannot be the value of an attribute.
pub struct Breakable<'a>(&'a Text);

impl Text {
    pub fn breakable(&self) -> Breakable<'_> {
        Breakable(self)
    }
}

impl FastWritable for Breakable<'_> {
    fn write_into(&self, to: &mut dyn fmt::Write, values: &dyn askama::Values) -> askama::Result<()> {
        Pieces::of(&self.0.read_by(&Context::of(values)?.reader)).render_into(to)
    }
}

impl fmt::Display for Breakable<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(self.write_into(f, &())?)
    }
}

impl HtmlSafe for Breakable<'_> {}

#[derive(Template)]
#[template(
    ext = "html",
    source = "{% for piece in self.0 %}{% if !loop.first %}<wbr>{% endif %}{{ piece }}{% endfor %}"
)]
pub(super) struct Pieces<'a>(Vec<&'a str>);

impl HtmlSafe for Pieces<'_> {}

impl<'a> Pieces<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let (mut pieces, mut start, mut word_start) = (Vec::new(), 0, 0);
        for word in text.split_inclusive(char::is_whitespace) {
            if word.trim_end().len() > limits::UNBROKEN_BYTES {
                for end in breaks(word).map(|offset| word_start + offset) {
                    pieces.push(&text[start..end]);
                    start = end;
                }
            }
            word_start += word.len();
        }
        pieces.push(&text[start..]);
        Self(pieces)
    }
}

/// The offsets at which a new line may start. An IPv4 address stays whole.
fn breaks(word: &str) -> impl Iterator<Item = usize> {
    let pairs = word.chars().zip(word.char_indices().skip(1));
    pairs.filter_map(|(before, (offset, next))| match before {
        '.' => next.is_alphabetic().then_some(offset),
        ',' | '/' | '\\' | '@' | ':' | '&' | '#' | '_' => next.is_alphanumeric().then_some(offset),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_long_words_get_breaks_and_markup_stays_text() {
        for (text, expected) in [
            ("", ""),
            ("hanna.berg@example.org", "hanna.berg@example.org"),
            ("für cn=Jörg,ou=Büro,dc=example", "für cn=Jörg,|ou=Büro,|dc=example"),
            ("https://192.0.2.1/sign/<b>", "https://|192.0.2.1/|sign/&#60;b&#62;"),
        ] {
            assert_eq!(Pieces::of(text).to_string().replace("<wbr>", "|"), expected);
        }
    }
}
