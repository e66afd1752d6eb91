//! Templates with placeholders: `{code}`, `{user}`, …; `{{` is a literal brace; `<%TOKEN%>` is the code, as in
//! templates brought along from other products.
//!
//! Messages to people and requests to gateways use the same syntax. The caller defines which placeholders exist. An
//! unknown one is an error with its position, so that a typo is found when the template is saved and not when someone
//! waits for a code. Values are never searched for placeholders.
//!
//! A filter escapes a value for the format *within* its place: in a form field that holds XML, `{text|xml}` is escaped
//! for XML first and then for the form. Filters: `xml`, `json`, `url`.

use std::borrow::Cow;

use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::{
    escape,
    limits::{PLACEHOLDER_BYTES, PLACEHOLDERS, TEMPLATE_BYTES},
};

/// A parsed template.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Template {
    parts: Vec<Part>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Part {
    Text(String),
    Value { name: String, filter: Option<Filter> },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Filter {
    Xml,
    Json,
    Url,
}

/// The current name of the legacy placeholder `<%TOKEN%>`.
const LEGACY_TOKEN: &str = "code";

impl Template {
    /// Parses `text`; only placeholders that are `known` are allowed. The error includes its line and column.
    pub(crate) fn parse(text: &str, known: impl Fn(&str) -> bool) -> Result<Self, Message> {
        if text.len() > TEMPLATE_BYTES {
            return Err(msg::template_too_long(TEMPLATE_BYTES));
        }
        let mut template = Self::default();
        let mut at = 0;
        while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
            let (part, length) = next_part(&text[..at], rest, &known)?;
            template.push(part);
            at += length;
        }
        if template.names().count() > PLACEHOLDERS {
            return Err(msg::too_many_placeholders(PLACEHOLDERS));
        }
        Ok(template)
    }

    /// The names of all placeholders, in order, with repetitions.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| match part {
            Part::Value { name, .. } => Some(name.as_str()),
            Part::Text(_) => None,
        })
    }

    /// Replaces every placeholder with its `value`, escaped for its place. A placeholder without a value becomes empty.
    pub(crate) fn render<'a>(
        &self,
        value: impl Fn(&str) -> Option<Cow<'a, str>>,
        escape: impl Fn(&str, &mut String),
    ) -> Zeroizing<String> {
        let mut rendered = Zeroizing::new(String::with_capacity(self.capacity()));
        for part in &self.parts {
            match part {
                Part::Text(text) => rendered.push_str(text),
                Part::Value { name, filter } => {
                    let value = value(name).unwrap_or_default();
                    escape(&Filter::apply(*filter, &value), &mut rendered);
                }
            }
        }
        rendered
    }

    fn push(&mut self, part: Part) {
        match (self.parts.last_mut(), part) {
            (Some(Part::Text(before)), Part::Text(more)) => before.push_str(&more),
            (_, part) => self.parts.push(part),
        }
    }

    /// An estimate of the rendered size, so that secrets are seldom left behind in an outgrown buffer.
    fn capacity(&self) -> usize {
        let of = |part: &Part| match part {
            Part::Text(text) => text.len(),
            Part::Value { .. } => 512,
        };
        self.parts.iter().map(of).sum()
    }
}

impl Filter {
    fn named(name: &str) -> Option<Self> {
        match name {
            "xml" => Some(Self::Xml),
            "json" => Some(Self::Json),
            "url" => Some(Self::Url),
            _ => None,
        }
    }

    fn apply(filter: Option<Self>, value: &str) -> Zeroizing<String> {
        let mut escaped = Zeroizing::new(String::with_capacity(value.len() * 2));
        match filter {
            None => escaped.push_str(value),
            Some(Self::Xml) => escape::xml(value, &mut escaped),
            Some(Self::Json) => escape::json(value, &mut escaped),
            Some(Self::Url) => escape::url(value, &mut escaped),
        }
        escaped
    }
}

/// A part, and its length in bytes, which is never 0.
type Parsed = Result<(Part, usize), Message>;

/// The part at the start of `rest`.
fn next_part(before: &str, rest: &str, known: impl Fn(&str) -> bool) -> Parsed {
    if rest.starts_with("{{") {
        return Ok((Part::Text("{".to_owned()), 2));
    }
    if rest.starts_with("}}") {
        return Ok((Part::Text("}".to_owned()), 2));
    }
    if rest.starts_with("<%") {
        return legacy(rest, position(before), known);
    }
    if rest.starts_with('{') {
        return placeholder(rest, position(before), known);
    }
    let special = ["{", "}}", "<%"];
    let length = special.iter().filter_map(|word| rest.find(word)).min();
    let plain = &rest[..length.unwrap_or(rest.len())];
    Ok((Part::Text(plain.to_owned()), plain.len()))
}

fn placeholder(rest: &str, (line, column): (usize, usize), known: impl Fn(&str) -> bool) -> Parsed {
    let whole = closed(rest, "}").ok_or_else(|| msg::unclosed_placeholder_at(line, column, "{", "{{"))?;
    let inside = whole[1..whole.len() - 1].trim();
    let (name, filter) = match inside.split_once('|') {
        None => (inside, None),
        Some((name, filter)) => match Filter::named(filter.trim()) {
            Some(filter) => (name.trim(), Some(filter)),
            None => return Err(msg::unknown_filter_at(line, column, whole)),
        },
    };
    if !known(name) {
        return Err(msg::unknown_placeholder_at(line, column, whole));
    }
    let name = name.to_owned();
    Ok((Part::Value { name, filter }, whole.len()))
}

fn legacy(rest: &str, (line, column): (usize, usize), known: impl Fn(&str) -> bool) -> Parsed {
    let whole = closed(rest, "%>").ok_or_else(|| msg::unclosed_placeholder_at(line, column, "<%", "{{"))?;
    let name = whole[2..].trim_end_matches("%>").trim();
    if !name.eq_ignore_ascii_case("TOKEN") || !known(LEGACY_TOKEN) {
        return Err(msg::unknown_placeholder_at(line, column, whole));
    }
    let (name, filter) = (LEGACY_TOKEN.to_owned(), None);
    Ok((Part::Value { name, filter }, whole.len()))
}

/// `rest` up to and including `closing`, if that comes within [`PLACEHOLDER_BYTES`].
fn closed<'a>(rest: &'a str, closing: &str) -> Option<&'a str> {
    let end = rest.find(closing)? + closing.len();
    (end <= PLACEHOLDER_BYTES).then(|| &rest[..end])
}

/// The line and column that follow this text. Both count from 1; the column counts characters.
fn position(before: &str) -> (usize, usize) {
    let last_line = before.rsplit('\n').next().unwrap_or_default();
    (before.matches('\n').count() + 1, last_line.chars().count() + 1)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn known(name: &str) -> bool {
        ["code", "user", "secret.key"].contains(&name)
    }

    fn rendered(text: &str) -> String {
        let template = Template::parse(text, known).unwrap();
        let value = |name: &str| Some(Cow::from(format!("<{name}>")));
        template.render(value, |value, into| into.push_str(value)).to_string()
    }

    #[test]
    fn placeholders_are_replaced() {
        for (text, wanted) in [
            ("", ""),
            ("no placeholder", "no placeholder"),
            ("{code}", "<code>"),
            ("Hello { user }: {code}.", "Hello <user>: <code>."),
            ("Your code is <%TOKEN%>", "Your code is <code>"),
            ("<% token %>{secret.key}", "<code><secret.key>"),
            ("{{code}} is {{{code}}}", "{code} is {<code>}"),
            ("a } b < c % d > e", "a } b < c % d > e"),
            ("{user|xml}", "&lt;user&gt;"),
        ] {
            assert_eq!(rendered(text), wanted, "{text}");
        }
    }

    #[test]
    fn what_is_wrong_is_named_with_its_place() {
        for (text, wanted) in [
            ("{pin}", "line 1, column 1: unknown placeholder {pin}"),
            ("hi\nşu {pin} ", "line 2, column 4: unknown placeholder {pin}"),
            ("<%PIN%>", "line 1, column 1: unknown placeholder <%PIN%>"),
            ("{}", "line 1, column 1: unknown placeholder {}"),
            (
                "{user|html}",
                "line 1, column 1: {user|html} has an unknown filter; use xml, json or url",
            ),
            (
                "your {code",
                "line 1, column 6: { is not closed; write {{ for a literal brace",
            ),
            (
                "<%TOKEN>",
                "line 1, column 1: <% is not closed; write {{ for a literal brace",
            ),
        ] {
            assert_eq!(Template::parse(text, known).unwrap_err().to_string(), wanted, "{text}");
        }
        let long = "x".repeat(TEMPLATE_BYTES + 1);
        assert_eq!(
            Template::parse(&long, known),
            Err(msg::template_too_long(TEMPLATE_BYTES))
        );
        let many = "{code}".repeat(PLACEHOLDERS + 1);
        assert_eq!(
            Template::parse(&many, known),
            Err(msg::too_many_placeholders(PLACEHOLDERS))
        );
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(text in "\\PC*", braces in "[{}<%>a|. \n]{0,60}") {
            let _ = Template::parse(&text, known);
            let _ = Template::parse(&braces, |_| true);
            let _ = Template::parse(&format!("{text}{braces}{text}"), known);
        }

        #[test]
        fn a_value_is_not_looked_at_again(value in "\\PC*") {
            let template = Template::parse("[{code}]", known).unwrap();
            let text = template.render(|_| Some(Cow::from(value.as_str())), |value, into| into.push_str(value));
            prop_assert_eq!(text.as_str(), format!("[{value}]"));
        }

        #[test]
        fn doubled_braces_are_the_text_itself(text in "[a-z{} ]*") {
            let doubled = text.replace('{', "{{").replace('}', "}}");
            let template = Template::parse(&doubled, |_| false).unwrap();
            let text_again = template.render(|_| None, |_, _| ());
            prop_assert_eq!(text_again.as_str(), text);
        }
    }
}
