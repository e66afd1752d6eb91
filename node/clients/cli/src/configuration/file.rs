//! Converts a TOML file to the API's document, and finds the lines of the mistakes that the cluster reports.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use quorate_api::FieldProblem;
use quorate_api::configuration::{Configuration, stored_secret};
use serde_json::{Map, Value};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::references::{self, Reference};
use crate::exit::Done;
use crate::mistake::{Mistake, did_you_mean};
use crate::terminal;

const SAVE_AS_UTF8: &str = "save the file as UTF-8";

#[derive(Default)]
pub(super) struct File {
    pub configuration: Configuration,
    /// The mistakes that can be found without the cluster.
    found: Vec<Mistake>,
    /// The line of each value, by path.
    lines: BTreeMap<String, usize>,
    /// How to supply each secret that was not found, by path.
    remedies: BTreeMap<String, String>,
    /// The position of each line break.
    breaks: Vec<usize>,
    folder: PathBuf,
}

impl File {
    pub(super) fn read(path: &Path) -> Done<Self> {
        let source = if path == Path::new("-") {
            Path::new("/dev/stdin")
        } else {
            path
        };
        let bytes = terminal::bytes_from(source, quorate_api::limits::CONFIGURATION_MAX_BYTES)?;
        let mut file = Self {
            folder: path.parent().unwrap_or(path).to_owned(),
            ..Self::default()
        };
        // Line breaks in a template must not depend on the system that checked the file out.
        let text = file.decode(&bytes).trim_start_matches('\u{feff}').replace("\r\n", "\n");
        file.parse(&text);
        Ok(file)
    }

    /// All mistakes in the order of their lines, including those that the cluster has reported.
    pub(super) fn mistakes(&self, reported: &[FieldProblem]) -> Vec<Mistake> {
        // What the cluster received for such a line is not what was meant.
        let is_replaced = |line| self.found.iter().any(|it| it.line == line && it.right != SAVE_AS_UTF8);
        let reported = reported
            .iter()
            .map(|it| self.locate(it))
            .filter(|it| !is_replaced(it.line));
        let mut all = Vec::from_iter(self.found.iter().cloned().chain(reported));
        all.sort();
        all.dedup();
        all
    }

    /// Another encoding is a mistake, but the text is still read so that the other mistakes are found too.
    fn decode(&mut self, bytes: &[u8]) -> String {
        let unit = match bytes {
            [0xff, 0xfe, ..] | [_, 0, ..] => u16::from_le_bytes,
            [0xfe, 0xff, ..] | [0, ..] => u16::from_be_bytes,
            _ => {
                let lines = bytes.split(|byte| *byte == b'\n').zip(1..);
                for (_, line) in lines.filter(|(bytes, _)| std::str::from_utf8(bytes).is_err()) {
                    self.add(line, "", "the text is not UTF-8", SAVE_AS_UTF8);
                }
                return quorate_saml::decode_text(bytes);
            }
        };
        self.add(1, "", "the file is UTF-16, not UTF-8", SAVE_AS_UTF8);
        String::from_utf16_lossy(&Vec::from_iter(bytes.as_chunks().0.iter().copied().map(unit)))
    }

    fn parse(&mut self, text: &str) {
        self.breaks = text.match_indices('\n').map(|(at, _)| at).collect();
        let (document, errors) = DeTable::parse_recoverable(text);
        let lines = Vec::from_iter(text.split('\n'));
        let numbered = errors
            .iter()
            .rev()
            .map(|error| (self.line_at(error.span().map_or(0, |it| it.start)), error));
        // Only the first error of a line is its cause.
        for (line, error) in BTreeMap::from_iter(numbered) {
            let right = match lines[line - 1] {
                it if it.contains(['“', '”', '„', '‘', '’']) => {
                    "replace the curly quotes with straight ones: \""
                }
                it if it.contains('\u{a0}') => "replace the non-breaking space with an ordinary one",
                _ => "write each setting once, as name = value, with text in \"quotes\"",
            };
            self.add(
                line,
                "",
                &format!("invalid TOML: {}", error.message().replace('\n', "; ")),
                right,
            );
        }
        self.configuration = Configuration(self.table(document.get_ref(), ""));
        // A failed export leaves an empty file, with which --prune would delete everything.
        if self.configuration.0.is_empty() && self.found.is_empty() {
            self.add(
                1,
                "",
                "the file has no settings",
                "start with the output of quorate config export",
            );
        }
    }

    fn table(&mut self, table: &DeTable<'_>, prefix: &str) -> Map<String, Value> {
        let fields = table.iter().map(|(key, value)| {
            let name = key.get_ref().to_string();
            let value = self.value(value, format!("{prefix}{name}"), key.span().start);
            (name, value)
        });
        fields.collect()
    }

    fn value(&mut self, value: &Spanned<DeValue<'_>>, path: String, position: usize) -> Value {
        let line = self.line_at(position);
        self.lines.insert(path.clone(), line);
        let is_reference = path.contains('.') && Reference::is_meant(value.get_ref());
        let value = match value.get_ref() {
            DeValue::String(text) => text.to_string().into(),
            DeValue::Boolean(flag) => (*flag).into(),
            DeValue::Integer(number) => i64::from_str_radix(number.as_str(), number.radix()).ok().into(),
            DeValue::Float(number) => number.as_str().parse::<f64>().ok().into(),
            DeValue::Datetime(time) => time.to_string().into(),
            DeValue::Array(items) => {
                let numbered = items.iter().enumerate();
                numbered
                    .map(|(index, item)| self.value(item, format!("{path}[{index}]"), item.span().start))
                    .collect()
            }
            DeValue::Table(table) => Value::Object(self.table(table, &format!("{path}."))),
        };
        if value.is_null() && self.found.iter().all(|it| it.line != line) {
            self.add(line, &path, "is out of range", "use a smaller number");
        }
        match is_reference {
            true => self
                .resolve(value, path, line)
                .map_or_else(stored_secret, Value::String),
            false => value,
        }
    }

    fn resolve(&mut self, value: Value, path: String, line: usize) -> Option<String> {
        let Some(reference) = Reference::parse(value, &self.folder) else {
            self.add(line, &path, "is not a valid reference", references::USAGE);
            return None;
        };
        match reference.resolve(&path) {
            Ok(Some(value)) => return Some(value),
            Ok(None) => drop(self.remedies.insert(path, reference.remedy())),
            Err(problem) => self.add(line, &path, &problem, &reference.remedy()),
        }
        None
    }

    fn locate(&self, reported: &FieldProblem) -> Mistake {
        let path = reported.field.as_str();
        let (mut problem, mut right) = (reported.problem.clone(), reported.hint.clone());
        if reported.problem().code() == Some("unknown_body_field") {
            let names = Vec::from_iter(reported.hint.split('`').skip(1).step_by(2));
            let guess = did_you_mean(path.rsplit('.').next().unwrap_or(path), &names);
            problem = "is not a known key".to_owned();
            right = match guess.trim_end() {
                "" => format!("use one of these: {}", names.join(", ")),
                guess => guess.to_owned(),
            };
        }
        let right = self.remedies.get(path).cloned().unwrap_or(right);
        Mistake {
            line: self.line_of(path),
            setting: setting(path),
            problem,
            right,
        }
    }

    /// A missing value is reported at the table that lacks it.
    fn line_of(&self, path: &str) -> usize {
        let parent = || {
            path.rsplit_once(['.', '['])
                .map_or(0, |(parent, _)| self.line_of(parent))
        };
        self.lines.get(path).copied().unwrap_or_else(parent)
    }

    fn line_at(&self, position: usize) -> usize {
        1 + self.breaks.partition_point(|at| *at < position)
    }

    fn add(&mut self, line: usize, path: &str, problem: &str, right: &str) {
        self.found.push(Mistake {
            line,
            setting: setting(path),
            problem: problem.to_owned(),
            right: right.to_owned(),
        });
    }
}

/// A path without the number of its entry, which the line identifies better.
fn setting(path: &str) -> String {
    let (entry, rest) = path.split_at(path.find('.').unwrap_or(path.len()));
    format!("{}{rest}", entry.split('[').next().unwrap_or(entry))
}
