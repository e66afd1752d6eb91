//! What a command prints: text, or JSON for scripts. Standard output has either one or the other, never both. Progress
//! and notes go to standard error.

use std::{fmt::Display, io::Write};

use serde::Serialize;

use crate::wrap::{prose, width_of};

pub use crate::table::Table;

/// How results are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Text,
    Json,
}

impl Format {
    /// Prints `value` as JSON, or the text that `text` returns for it.
    pub fn show<T: Serialize>(self, value: &T, text: impl FnOnce(&T) -> String) {
        match self {
            Format::Json => say(json(value)),
            Format::Text => say(text(value)),
        }
    }
}

/// `value` as indented JSON.
pub fn json<T: Serialize>(value: &T) -> String {
    serde_json::to_string_pretty(value).expect("invariant: our answer types serialise to JSON")
}

/// Prints a line to standard output. If the reader has gone away (`| head`), the process ends quietly.
pub fn say(line: impl Display) {
    let mut out = std::io::stdout().lock();
    if writeln!(out, "{line}").and_then(|()| out.flush()).is_err() {
        std::process::exit(0);
    }
}

/// Prints an error, a warning or a note to standard error.
pub fn remark(text: impl Display) {
    say_aside(prose(&text.to_string(), width_of(std::io::stderr()), 2));
}

/// Prints a line to standard error as it is. Unlike `eprintln!`, it does not panic if the reader has gone away.
pub fn say_aside(line: impl Display) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

/// `name  value` lines, aligned.
pub fn facts(pairs: &[(&str, String)]) -> String {
    let width = pairs.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let line = |(name, value): &(&str, String)| format!("{name:<width$}  {value}").trim_end().to_owned();
    let text = Vec::from_iter(pairs.iter().map(line)).join("\n");
    prose(&text, width_of(std::io::stdout()), width + 2)
}

/// The text, or `-` if it is empty, so that no column looks forgotten.
pub fn or_dash(text: &str) -> String {
    if text.is_empty() { "-" } else { text }.to_owned()
}

/// The value, or `absent` if there is none.
pub fn shown_or(value: Option<impl Display>, absent: &str) -> String {
    value.map_or_else(|| absent.to_owned(), |value| value.to_string())
}

/// The items separated by commas, or `none` if there are no items.
pub fn joined_or(items: &[String], none: &str) -> String {
    shown_or((!items.is_empty()).then(|| items.join(", ")), none)
}

/// A name as one word of a suggested command.
pub fn quoted(name: &str) -> String {
    match name.chars().all(|it| it.is_alphanumeric() || "-_.@+".contains(it)) {
        true => name.to_owned(),
        false => format!("'{}'", name.replace('\'', r"'\''")),
    }
}

pub fn yes_no(value: bool) -> String {
    if value { "yes" } else { "no" }.to_owned()
}

pub fn enabled(value: bool) -> String {
    if value { "enabled" } else { "disabled" }.to_owned()
}

/// A readable duration, rounded up: `3 min`, `2 h 05 min`.
pub fn duration(ms: u64) -> String {
    let seconds = ms.div_ceil(1000);
    match seconds {
        0..=99 => format!("{seconds} s"),
        100..=5999 => format!("{} min", seconds.div_ceil(60)),
        _ => format!("{} h {:02} min", seconds / 3600, seconds / 60 % 60),
    }
}

/// The state of a user or an API token that may have an end.
pub fn enabled_until(is_enabled: bool, ends_ms: Option<u64>) -> String {
    let (state, utc) = (enabled(is_enabled), quorate_message::utc);
    match ends_ms {
        Some(ends_ms) if ends_ms <= now_ms() => format!("ended {} UTC", utc(ends_ms)),
        Some(ends_ms) if is_enabled => format!("{state} until {} UTC", utc(ends_ms)),
        _ => state,
    }
}

/// The wall clock, in milliseconds since 1970.
pub fn now_ms() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0, |d| u64::try_from(d.as_millis()).unwrap_or(u64::MAX))
}
