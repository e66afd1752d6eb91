//! Reads one table of the file key by key, and remembers which keys were requested; any others are unknown. A mistake
//! never stops the reading; the value is then treated as absent.

use std::{
    collections::BTreeMap,
    fmt::Display,
    net::{IpAddr, SocketAddr},
    ops::{Range, RangeInclusive},
    path::PathBuf,
};

use quorate_cli::mistake::did_you_mean;
use quorate_message::{FieldError, times};
use strum::IntoEnumIterator;
use toml::{
    Spanned,
    de::{DeTable, DeValue},
};

use super::mistake::Mistakes;

/// The line of each setting in the file, for checks across settings.
pub(super) type Lines = BTreeMap<String, usize>;

/// The whole file.
pub(super) struct Document<'a, 't> {
    pub table: &'a DeTable<'t>,
    pub lines: Lines,
    pub mistakes: &'a mut Mistakes<'t>,
}

impl<'t> Document<'_, 't> {
    /// Reads the section `[name]`; a missing one reads as empty.
    pub(super) fn section<T>(&mut self, name: &'static str, read: impl FnOnce(&mut Section<'_, 't>) -> T) -> T {
        let value = entry(self.table, name);
        if let Some(value) = value {
            if value.get_ref().is_table() {
                let line = self.mistakes.line_at(value.span().start);
                self.lines.insert(name.to_owned(), line);
            } else {
                let problem = "is a section, not a setting";
                let right = format!("write [{name}] on its own line, and the settings below it");
                self.mistakes.at(value.span(), name, problem, right);
            }
        }
        self.read(name, &format!("[{name}]"), value, read)
    }

    /// Reads each section `[[name]]`.
    pub(super) fn each(&mut self, name: &'static str, mut read: impl FnMut(&mut Section<'_, 't>)) {
        let Some(value) = entry(self.table, name) else { return };
        for item in items_of(value) {
            if item.get_ref().is_table() && value.get_ref().is_array() {
                self.read(name, &format!("[[{name}]]"), Some(item), &mut read);
            } else {
                let right = format!("write [[{name}]], with double brackets, above each entry's settings");
                self.mistakes.at(item.span(), name, "must be a list of sections", right);
            }
        }
    }

    /// Reads one section, then reports every key that `read` did not request as unknown.
    fn read<T>(
        &mut self,
        name: &'static str,
        header: &str,
        value: Option<&Spanned<DeValue<'t>>>,
        read: impl FnOnce(&mut Section<'_, 't>) -> T,
    ) -> T {
        let mut section = Section {
            name,
            head: value.map_or(0..0, Spanned::span),
            table: value.and_then(|value| value.get_ref().as_table()),
            asked: Vec::new(),
            lines: &mut self.lines,
            mistakes: self.mistakes,
        };
        let result = read(&mut section);
        section.report_unknown_keys(header);
        result
    }
}

pub(super) struct Section<'a, 't> {
    name: &'static str,
    head: Range<usize>,
    table: Option<&'a DeTable<'t>>,
    asked: Vec<&'static str>,
    lines: &'a mut Lines,
    mistakes: &'a mut Mistakes<'t>,
}

impl<'a, 't> Section<'a, 't> {
    /// A non-empty string.
    pub(super) fn text(&mut self, key: &'static str, example: &str) -> Option<String> {
        let value = self.value(key)?;
        let setting = format!("{key} = \"{example}\"");
        match value.get_ref() {
            DeValue::String(text) if !text.trim().is_empty() => return Some(text.to_string()),
            DeValue::String(_) => self.complain(key, "is empty", format!("write {setting}, or remove the line")),
            _ => self.wrong_type(key, value, format!("write text in quotes: {setting}")),
        }
        None
    }

    /// An absolute path.
    pub(super) fn path(&mut self, key: &'static str, example: &str) -> Option<PathBuf> {
        let text = self.text(key, example)?;
        let path = PathBuf::from(&text);
        if path.is_absolute() {
            return Some(path);
        }
        let right = format!("write an absolute path: {key} = \"{example}\"");
        self.complain(key, format!("\"{text}\" is relative to the working directory"), right);
        None
    }

    /// An integer in `range`, which must fit into `T`; `unit` is for the message ("milliseconds"). A key that ends
    /// in a unit also takes a duration in quotes.
    pub(super) fn number<T: TryFrom<u64>>(
        &mut self,
        key: &'static str,
        range: RangeInclusive<u64>,
        default: impl Display,
        unit: &str,
    ) -> Option<T> {
        let (least, most) = (range.start(), range.end());
        let right = format!("use a whole number, {least} to {most} {unit}; default: {default}");
        let value = self.value(key)?;
        let (number, written) = match value.get_ref() {
            DeValue::Integer(integer) => {
                let number = i128::from_str_radix(integer.as_str(), integer.radix()).ok();
                (number.and_then(|it| u64::try_from(it).ok()), integer.as_str())
            }
            DeValue::String(text) if times::setting(key, text).is_some() => (times::setting(key, text), &**text),
            _ => {
                self.wrong_type(key, value, right);
                return None;
            }
        };
        let number = number.filter(|it| range.contains(it));
        if number.is_none() {
            self.complain(key, format!("{written} is out of range"), right);
        }
        number?.try_into().ok()
    }

    /// Replaces the default in `setting` if the file has a valid [number](Self::number).
    pub(super) fn set_number<T>(&mut self, key: &'static str, setting: &mut T, range: RangeInclusive<u64>, unit: &str)
    where
        T: TryFrom<u64> + Display + Copy,
    {
        *setting = self.number(key, range, *setting, unit).unwrap_or(*setting);
    }

    /// `true` or `false`.
    pub(super) fn flag(&mut self, key: &'static str, default: bool) -> bool {
        let Some(value) = self.value(key) else { return default };
        if let DeValue::Boolean(flag) = value.get_ref() {
            return *flag;
        }
        let right = format!("write {key} = true or {key} = false; the default is {default}");
        self.wrong_type(key, value, right);
        default
    }

    /// The name of one of the variants of `T`.
    pub(super) fn choice<T: IntoEnumIterator + Into<&'static str>>(&mut self, key: &'static str) -> Option<T> {
        let names: Vec<&str> = T::iter().map(Into::into).collect();
        let text = self.text(key, names[0])?;
        if let Some(place) = names.iter().position(|name| *name == text) {
            return T::iter().nth(place);
        }
        let right = format!("{}write one of: {}", did_you_mean(&text, &names), names.join(", "));
        self.complain(key, format!("\"{text}\" is not a valid value"), right);
        None
    }

    /// One IP address with a port.
    pub(super) fn address(&mut self, key: &'static str, example: &str) -> Option<SocketAddr> {
        let text = self.text(key, example)?;
        let span = self.span_of(key);
        self.parse_address(key, span, &text, example)
    }

    /// A list of addresses; a single address may be written without brackets.
    pub(super) fn addresses(&mut self, key: &'static str, example: &str) -> Option<Vec<SocketAddr>> {
        let value = self.value(key)?;
        let DeValue::Array(items) = value.get_ref() else {
            return self.address(key, example).map(|one| vec![one]);
        };
        let right = format!("write {key} = [\"{example}\"]");
        if items.is_empty() {
            self.complain(key, "is an empty list", right);
            return None;
        }
        let mut addresses = Vec::new();
        for item in items.iter() {
            match item.get_ref() {
                DeValue::String(text) => addresses.extend(self.parse_address(key, item.span(), text, example)),
                _ => self.wrong_type(key, item, &right),
            }
        }
        (addresses.len() == items.len()).then_some(addresses)
    }

    /// A list of texts, each of which `parse` must accept as `what`; a single one may be written without brackets.
    /// Empty if the key is absent.
    pub(super) fn list<T>(
        &mut self,
        key: &'static str,
        what: &str,
        example: &str,
        parse: impl Fn(&str) -> Option<T>,
    ) -> Vec<T> {
        self.list_with_hints(key, what, example, |text| parse(text).ok_or(None))
    }

    /// Like [`Self::list`], where `parse` may say how to correct an item.
    pub(super) fn list_with_hints<T>(
        &mut self,
        key: &'static str,
        what: &str,
        example: &str,
        parse: impl Fn(&str) -> Result<T, Option<String>>,
    ) -> Vec<T> {
        let Some(value) = self.value(key) else {
            return Vec::new();
        };
        let right = format!("write {key} = [\"{example}\"]");
        let items = items_of(value);
        if items.is_empty() {
            self.wrong(key, value.span(), "is an empty list", &right);
        }
        let mut list = Vec::new();
        for item in items {
            let DeValue::String(text) = item.get_ref() else {
                self.wrong_type(key, item, &right);
                continue;
            };
            for text in quorate_address::list::entries(text) {
                match parse(text) {
                    Ok(one) => list.push(one),
                    Err(hint) => {
                        let problem = format!("\"{text}\" is not {what}");
                        self.wrong(key, item.span(), problem, hint.as_ref().unwrap_or(&right));
                    }
                }
            }
        }
        list
    }

    /// Whether the key is `[]`, for the lists in which that means something.
    pub(super) fn is_empty_list(&mut self, key: &'static str) -> bool {
        self.value(key)
            .is_some_and(|value| matches!(value.get_ref(), DeValue::Array(items) if items.is_empty()))
    }

    /// Whether the file has this section.
    pub(super) fn exists(&self) -> bool {
        self.table.is_some()
    }

    /// Whether the key is present, valid or not.
    pub(super) fn has(&mut self, key: &'static str) -> bool {
        self.value(key).is_some()
    }

    /// Reports a mistake at `key`, or at the section's header if the key is absent.
    pub(super) fn complain(&mut self, key: &'static str, problem: impl Into<String>, right: impl Into<String>) {
        let span = self.span_of(key);
        self.wrong(key, span, problem, right);
    }

    /// Reports a mistake that another crate has found in a value of this section.
    pub(super) fn report(&mut self, error: &FieldError) {
        let value = self.table.and_then(|table| entry(table, &error.field));
        let span = value.map_or(self.head.clone(), Spanned::span);
        self.wrong(
            &error.field,
            span,
            &*error.problem,
            error.hint.as_deref().unwrap_or_default(),
        );
    }

    /// Reports a mistake if the key is absent.
    pub(super) fn require(&mut self, key: &'static str, right: &str) {
        if !self.has(key) {
            self.complain(key, "is missing", right);
        }
    }

    fn report_unknown_keys(&mut self, header: &str) {
        let Some(table) = self.table else { return };
        for (key, _) in table.iter() {
            let name: &str = key.get_ref().as_ref();
            if !self.asked.contains(&name) {
                let (suggestion, known) = (did_you_mean(name, &self.asked), self.asked.join(", "));
                let right = format!("{suggestion}{header} has: {known}");
                self.wrong(name, key.span(), "unknown setting", right);
            }
        }
    }

    fn value(&mut self, key: &'static str) -> Option<&'a Spanned<DeValue<'t>>> {
        if !self.asked.contains(&key) {
            self.asked.push(key);
        }
        let value = entry(self.table?, key)?;
        let line = self.mistakes.line_at(value.span().start);
        self.lines.insert(format!("{}.{key}", self.name), line);
        Some(value)
    }

    fn span_of(&mut self, key: &'static str) -> Range<usize> {
        self.value(key).map_or(self.head.clone(), Spanned::span)
    }

    fn parse_address(&mut self, key: &str, span: Range<usize>, text: &str, example: &str) -> Option<SocketAddr> {
        if let Ok(address) = text.parse::<SocketAddr>() {
            if address.port() != 0 {
                return Some(address);
            }
            let right = format!("use a fixed port, such as \"{example}\"");
            self.wrong(key, span, format!("\"{text}\" has port 0"), right);
            return None;
        }
        let port = example.rsplit(':').next().unwrap_or("1812");
        let right = match text.parse::<IpAddr>() {
            Ok(IpAddr::V4(ip)) => format!("add the port: \"{ip}:{port}\""),
            Ok(IpAddr::V6(ip)) => format!("put IPv6 in brackets and add the port: \"[{ip}]:{port}\""),
            Err(_) => format!("write an IP address and a port, as in \"{example}\" or \"192.0.2.1:{port}\""),
        };
        self.wrong(key, span, format!("\"{text}\" is not an address with a port"), right);
        None
    }

    fn wrong(&mut self, key: &str, span: Range<usize>, problem: impl Into<String>, right: impl Into<String>) {
        self.mistakes.at(span, format!("{}.{key}", self.name), problem, right);
    }

    fn wrong_type(&mut self, key: &str, found: &Spanned<DeValue<'_>>, right: impl Into<String>) {
        self.wrong(key, found.span(), format!("is {}", kind_of(found.get_ref())), right);
    }
}

/// Reports unknown sections, and settings outside any section.
pub(super) fn check_sections(document: &DeTable<'_>, sections: &[&str], lists: &[&str], mistakes: &mut Mistakes<'_>) {
    let all = [sections, lists].concat();
    let shown = sections.iter().map(|name| format!("[{name}]"));
    let shown: Vec<String> = shown.chain(lists.iter().map(|name| format!("[[{name}]]"))).collect();
    for (key, value) in document.iter() {
        let name = key.get_ref().as_ref();
        if all.contains(&name) {
            continue;
        }
        let problem = match value.get_ref() {
            DeValue::Table(_) | DeValue::Array(_) => "unknown section",
            _ => "is outside any section",
        };
        let right = format!("{}the sections are: {}", did_you_mean(name, &all), shown.join(", "));
        mistakes.at(key.span(), name, problem, right);
    }
}

fn entry<'a, 't>(table: &'a DeTable<'t>, name: &str) -> Option<&'a Spanned<DeValue<'t>>> {
    table.get(name)
}

/// The items of a list; any other value counts as a list of one.
fn items_of<'a, 't>(value: &'a Spanned<DeValue<'t>>) -> Vec<&'a Spanned<DeValue<'t>>> {
    match value.get_ref() {
        DeValue::Array(items) => items.iter().collect(),
        _ => vec![value],
    }
}

fn kind_of(value: &DeValue<'_>) -> &'static str {
    match value {
        DeValue::String(_) => "text in quotes",
        DeValue::Integer(_) => "a number",
        DeValue::Float(_) => "a number with a fraction",
        DeValue::Boolean(_) => "true or false",
        DeValue::Datetime(_) => "a date",
        DeValue::Array(_) => "a list",
        DeValue::Table(_) => "a table",
    }
}
