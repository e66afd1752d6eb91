//! The syntax of FreeRADIUS's configuration files (`radiusd.conf(5)`), as version 3.2 reads it.
//!
//! A value without quotes ends only at a space or a comma, so `#`, `;` and braces can be part of a secret.

use std::collections::BTreeMap;

use quorate_message::{Message, msg};
use zeroize::Zeroizing;

use crate::limits;

pub(super) enum Statement<'a> {
    /// `kind name {`. The name may be empty.
    Open(&'a str, &'a str),
    Close,
    Set(&'a str, Word<'a>),
    Include,
    /// `$template name`.
    Template(&'a str),
}

/// A value as it is written, without its quotes.
#[derive(Clone, Copy)]
pub(super) struct Word<'a> {
    text: &'a str,
    quote: Option<char>,
}

/// The text of a value, or why it is unknown. That matters only if the value is used.
pub(super) type Resolved = Result<Zeroizing<String>, Message>;

/// Settings by name.
pub(super) type Settings = BTreeMap<String, Resolved>;

/// Finds a variable: in the current section, or else outside all sections.
pub(super) type Variables<'a> = &'a dyn Fn(&str) -> Option<&'a Resolved>;

/// The statements of a line; `None` if it is malformed.
pub(super) fn statements(mut rest: &str) -> Option<Vec<Statement<'_>>> {
    let mut all = Vec::new();
    loop {
        rest = rest.trim_start_matches(is_separator);
        if rest.is_empty() || rest.starts_with('#') {
            return Some(all);
        }
        let (next, after) = statement(rest)?;
        all.push(next);
        rest = after;
    }
}

fn statement(text: &str) -> Option<(Statement<'_>, &str)> {
    if let Some(rest) = text.strip_prefix('}') {
        return Some((Statement::Close, rest));
    }
    let ends_name = |it: char| it.is_whitespace() || matches!(it, '=' | '{');
    let (key, rest) = word(text, ends_name)?;
    if matches!(key.text, "$INCLUDE" | "$-INCLUDE") {
        return Some((Statement::Include, ""));
    }
    if key.text.eq_ignore_ascii_case("$template") {
        let (name, rest) = word(rest, is_separator)?;
        return Some((Statement::Template(name.text), rest));
    }
    if let Some(rest) = rest.strip_prefix('=').or_else(|| rest.strip_prefix(":=")) {
        let (value, rest) = word(rest.trim_start(), is_separator)?;
        return Some((Statement::Set(key.text, value), rest));
    }
    let (name, rest) = word(rest, ends_name)?;
    Some((Statement::Open(key.text, name.text), rest.strip_prefix('{')?))
}

fn is_separator(character: char) -> bool {
    character.is_whitespace() || character == ','
}

/// The first word, and what follows the spaces after it.
fn word(text: &str, ends: fn(char) -> bool) -> Option<(Word<'_>, &str)> {
    let quote = match text.chars().next() {
        None | Some('#' | '`') => return None,
        first => first.filter(|it| matches!(it, '"' | '\'')),
    };
    let (text, rest) = match quote {
        None => text.split_at(text.find(ends).unwrap_or(text.len())),
        Some(quote) => {
            let mut is_escaped = false;
            text[1..].split_once(|character: char| {
                let closes = character == quote && !is_escaped;
                is_escaped = character == '\\' && !is_escaped;
                closes
            })?
        }
    };
    Some((Word { text, quote }, rest.trim_start()))
}

impl Word<'_> {
    /// The documentation says that `"\101"` is `A`, but version 3.2 keeps the backslash. So between double quotes,
    /// only an escaped quote is accepted.
    pub(super) fn resolve(self, variables: Variables<'_>) -> Resolved {
        let Some(quote) = self.quote else {
            return expanded(self.text, variables);
        };
        let text = Zeroizing::new(self.text.replace(&format!("\\{quote}"), &quote.to_string()));
        match quote {
            '"' if text.contains('\\') => Err(msg::has_ambiguous_backslash()),
            '"' => expanded(&text, variables),
            _ => Ok(text),
        }
    }
}

fn expanded(text: &str, variables: Variables<'_>) -> Resolved {
    if text.contains("$ENV{") {
        return Err(msg::has_unknown_variable());
    }
    let mut parts = text.split("${");
    let mut whole = Zeroizing::new(parts.next().unwrap_or_default().to_owned());
    for part in parts {
        let (name, after) = part.split_once('}').ok_or_else(msg::has_unknown_variable)?;
        let value = variables(name).ok_or_else(msg::has_unknown_variable)?;
        let value = value.as_ref().map_err(Message::clone)?;
        if whole.len() + value.len() > limits::TEXT_BYTES {
            return Err(msg::is_too_long());
        }
        whole.extend([value.as_str(), after]);
    }
    Ok(whole)
}
