//! Turns lines into records: folding, comments, base 64.

use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use crate::formats::{
    encoding,
    quote::quoted_bytes,
    report::Place,
    restrictions,
    text::{Bytes, utf8},
};
use crate::limits;

/// The attributes that are read, besides the [`restrictions`]. Lines with others are skipped.
const READ: [&str; 23] = [
    "dn",
    "search",
    "result",
    "ref",
    "changetype",
    "objectclass",
    "uid",
    "samaccountname",
    "userprincipalname",
    "cn",
    "displayname",
    "mail",
    "mobile",
    "telephonenumber",
    "preferredlanguage",
    "memberof",
    "userpassword",
    "sambantpassword",
    "sambaacctflags",
    "useraccountcontrol",
    "nsaccountlock",
    "member",
    "memberuid",
];

/// One record.
pub(crate) struct Entry<'a> {
    pub(crate) place: Place,
    /// Values of the attributes that are read, in the record's order.
    values: Vec<(&'static str, Bytes<'a>)>,
    /// The first error in its lines.
    pub(crate) problem: Option<FieldError>,
    /// Which of a group's members it has, if Active Directory gave only a part of them: from 0, and up to the last one.
    pub(crate) ranges: Vec<(u64, Option<u64>)>,
    lines: usize,
}

impl<'a> Entry<'a> {
    /// All values of an attribute.
    pub(crate) fn values(&self, name: &'static str) -> impl Iterator<Item = &[u8]> {
        self.values
            .iter()
            .filter(move |(known, _)| *known == name)
            .map(|(_, value)| &value[..])
    }

    /// The first value of an attribute as text, trimmed; `None` if it is absent or empty.
    pub(crate) fn text(&self, name: &'static str) -> Result<Option<&str>, FieldError> {
        let Some(value) = self.values(name).next() else {
            return Ok(None);
        };
        let text = utf8(name, value)?.trim();
        Ok((!text.is_empty()).then_some(text))
    }

    /// Whether it is no entry but what ldapsearch writes about the search, or a reference to another server.
    pub(crate) fn is_about_search(&self) -> bool {
        let first = self.values.first().map(|(name, _)| *name);
        first.is_some_and(|name| ["search", "result", "ref"].contains(&name))
    }

    /// The distinguished name, for a report.
    pub(crate) fn subject(&self) -> String {
        let name = self.values("dn").next().unwrap_or_default();
        String::from_utf8_lossy(name).into_owned()
    }

    fn at(place: Place) -> Self {
        Self {
            place,
            values: Vec::new(),
            problem: None,
            ranges: Vec::new(),
            lines: 0,
        }
    }

    /// Adds one logical line.
    fn take(&mut self, number: u64, line: Bytes<'a>) {
        self.lines += 1;
        if let Some(range) = range(&line)
            && self.ranges.last() != Some(&range)
        {
            self.ranges.push(range);
        }
        let taken = if self.lines > limits::ENTRY_LINES {
            Err(FieldError::new(
                "entry",
                msg::has_more_lines_than(limits::ENTRY_LINES),
                None,
            ))
        } else {
            attribute(number, line)
        };
        match taken {
            Ok(Some(value)) => self.values.push(value),
            Ok(None) => {}
            Err(wrong) => {
                self.problem.get_or_insert(wrong);
            }
        }
    }
}

/// Reads `name: value` or `name:: base 64`; `None` if the attribute is not read.
fn attribute(number: u64, line: Bytes) -> Result<Option<(&'static str, Bytes)>, FieldError> {
    // Separates the changes of a record that is refused anyway.
    if &line[..] == b"-" {
        return Ok(None);
    }
    let colon = line
        .iter()
        .position(|byte| *byte == b':')
        .ok_or_else(|| FieldError::new("line", msg::line_has_no_colon(number), None))?;
    let name = name(&line[..colon]);
    let encoded = line.get(colon + 1) == Some(&b':');
    if line.get(colon + 1) == Some(&b'<') {
        let shown = quoted_bytes(&line[..colon]);
        return Err(FieldError::new("line", msg::line_has_url(number, shown), None));
    }
    let Some(name) = name else { return Ok(None) };
    let start = colon + 1 + usize::from(encoded);
    if line.len() - start > limits::ROW_BYTES {
        return Err(FieldError::new(name, msg::is_longer_than(limits::ROW_BYTES), None));
    }
    if encoded {
        let text = std::str::from_utf8(&line[start..]).ok();
        let value = text.and_then(encoding::base64);
        let problem = || msg::has_problem_in_line(number, msg::is_not_encoded_as("base 64"));
        let value = value.ok_or_else(|| FieldError::new(name, problem(), None))?;
        return Ok(Some((name, Bytes::Owned(value))));
    }
    Ok(Some((name, trimmed(line, start))))
}

/// The attribute's name without options (`;lang-de`), if the attribute is read.
fn name(bytes: &[u8]) -> Option<&'static str> {
    let plain = bytes.split(|byte| *byte == b';').next()?.trim_ascii();
    // For an import, uniqueMember is the same as member.
    let plain = if plain.eq_ignore_ascii_case(b"uniquemember") {
        b"member"
    } else {
        plain
    };
    READ.into_iter()
        .chain(restrictions::names())
        .find(|known| known.as_bytes().eq_ignore_ascii_case(plain))
}

/// The part of a list in `member;range=0-1499: …`; the last part ends with `*`.
fn range(line: &[u8]) -> Option<(u64, Option<u64>)> {
    let name = line.get(..7).filter(|name| name.eq_ignore_ascii_case(b"member;"))?;
    let options = line[name.len()..]
        .split(|byte| *byte == b':')
        .next()?
        .to_ascii_lowercase();
    let options = String::from_utf8(options).ok()?;
    let (from, to) = options
        .split(';')
        .find_map(|option| option.strip_prefix("range=")?.split_once('-'))?;
    Some((from.parse().ok()?, to.parse().ok()))
}

/// The value from `start`, without spaces around it: a value that has some is written in base 64.
fn trimmed(line: Bytes<'_>, start: usize) -> Bytes<'_> {
    match line {
        Bytes::Borrowed(line) => Bytes::Borrowed(line[start..].trim_ascii()),
        Bytes::Owned(line) => Bytes::Owned(Zeroizing::new(line[start..].trim_ascii().to_vec())),
    }
}

/// The records of a file.
pub(crate) struct Entries<'a> {
    rest: &'a [u8],
    line: u64,
    row: u64,
}

impl<'a> Entries<'a> {
    pub(crate) fn new(input: &'a [u8]) -> Self {
        Entries {
            rest: input,
            line: 1,
            row: 0,
        }
    }

    /// A line with its continuation lines, which start with a space.
    fn logical_line(&mut self) -> Option<(u64, Bytes<'a>)> {
        let number = self.line;
        let mut end = 0;
        loop {
            let len = self.rest[end..].iter().position(|byte| *byte == b'\n');
            end = len.map_or(self.rest.len(), |len| end + len + 1);
            self.line += 1;
            if self.rest.get(end) != Some(&b' ') {
                break;
            }
        }
        let (text, rest) = self.rest.split_at(end);
        self.rest = rest;
        let mut lines = text.split_inclusive(|byte| *byte == b'\n').map(without_end);
        let first = lines.next()?;
        if self.line == number + 1 {
            return Some((number, Bytes::Borrowed(first)));
        }
        let mut joined = Zeroizing::new(Vec::with_capacity(text.len()));
        joined.extend_from_slice(first);
        lines.for_each(|more| joined.extend_from_slice(&more[1..]));
        Some((number, Bytes::Owned(joined)))
    }
}

fn without_end(line: &[u8]) -> &[u8] {
    let line = line.strip_suffix(b"\n").unwrap_or(line);
    line.strip_suffix(b"\r").unwrap_or(line)
}

impl<'a> Iterator for Entries<'a> {
    type Item = Entry<'a>;

    fn next(&mut self) -> Option<Entry<'a>> {
        let mut entry: Option<Entry> = None;
        while let Some((number, line)) = self.logical_line() {
            let version = self.row == 0 && entry.is_none() && line.starts_with(b"version:");
            if line.starts_with(b"#") || version {
                continue;
            }
            if line.trim_ascii().is_empty() {
                if entry.is_some() {
                    break;
                }
                continue;
            }
            let row = self.row + 1;
            entry
                .get_or_insert_with(|| Entry::at(Place { line: number, row }))
                .take(number, line);
        }
        self.row += u64::from(entry.is_some());
        let mut entry = entry?;
        let has_name = entry.values.first().is_some_and(|(name, _)| *name == "dn");
        if entry.problem.is_none() && !has_name && !entry.is_about_search() {
            entry.problem = Some(FieldError::new("dn", msg::is_not_first_line(), None));
        }
        Some(entry)
    }
}
