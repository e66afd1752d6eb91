//! How `quorate config check` and `quorate config apply` report the mistakes in a file.

use std::{fmt, path::Path};

use quorate_message::counted;
use serde::Serialize;
use serde_json::json;

use crate::exit::{Exit, Failure};
use crate::output::{Format, json, say};

/// One mistake: where it is, what is wrong, and how to fix it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Mistake {
    /// Line in the file, from 1; 0 if something is missing.
    pub line: usize,
    /// The setting as `section.key`; empty for a syntax error.
    pub setting: String,
    /// What is wrong, as the rest of a sentence that begins with the setting.
    pub problem: String,
    /// How to fix it.
    pub right: String,
}

impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => write!(f, "  (missing)  ")?,
            line => write!(f, "  {:<11}", format!("line {line}"))?,
        }
        if !self.setting.is_empty() {
            write!(f, "{}: ", self.setting)?;
        }
        match self.right.as_str() {
            "" => f.write_str(&self.problem),
            right => write!(f, "{}\n             {right}", self.problem),
        }
    }
}

/// Ends a command because of these mistakes. As JSON, they are printed to standard output.
pub fn failure(file: &Path, mistakes: &[Mistake], format: Format) -> Failure {
    let message = match format {
        Format::Text => report(file, mistakes),
        Format::Json => {
            say(json(
                &json!({ "ok": false, "file": file.to_string_lossy(), "mistakes": mistakes }),
            ));
            format!("{} is invalid", file.display())
        }
    };
    Failure::new(Exit::Configuration, message)
}

/// The number of mistakes, followed by each one.
pub fn report(file: &Path, mistakes: &[Mistake]) -> String {
    let count = counted(mistakes.len(), "error");
    let list: Vec<String> = mistakes.iter().map(Mistake::to_string).collect();
    format!("{count} in {}\n{}", file.display(), list.join("\n"))
}

/// `did you mean "x"? ` if one of the names is close enough to be a typing error, else empty.
pub fn did_you_mean(written: &str, names: &[&str]) -> String {
    let nearest = names.iter().min_by_key(|name| edit_distance(written, name));
    match nearest {
        Some(name) if edit_distance(written, name) <= 1 + name.len() / 4 => {
            format!("did you mean \"{name}\"? ")
        }
        _ => String::new(),
    }
}

/// Levenshtein distance in characters, ignoring case.
fn edit_distance(a: &str, b: &str) -> usize {
    let (a, b) = (a.to_lowercase(), b.to_lowercase());
    let b: Vec<char> = b.chars().collect();
    let mut row: Vec<usize> = (0..=b.len()).collect();
    for (i, ca) in a.chars().enumerate() {
        let mut diagonal = std::mem::replace(&mut row[0], i + 1);
        for (j, cb) in b.iter().enumerate() {
            let substitution = diagonal + usize::from(ca != *cb);
            diagonal = row[j + 1];
            row[j + 1] = substitution.min(row[j] + 1).min(diagonal + 1);
        }
    }
    row[b.len()]
}
