//! The files of the evidence on their way to the client. Adding one blocks until the client has taken the last.

use std::cell::RefCell;
use std::io::{self, BufWriter, Write};

use axum::body::Bytes;
use quorate_api::EvidenceFormat;
use tokio::sync::mpsc::Sender;
use zip::write::{SimpleFileOptions, StreamWriter, ZipWriter};

use crate::files::{CSV_START, TAR_END, csv_line, tar_member};
use crate::limits;

pub(super) struct Archive {
    to: Sender<Bytes>,
    folder: String,
    now_ms: u64,
    /// None for a tar file.
    zip: Option<RefCell<ZipWriter<StreamWriter<BufWriter<Pieces>>>>>,
}

/// Sends what is written to the client.
struct Pieces(Sender<Bytes>);

/// A list that is being written. A long one continues in `NAME-2.csv` and so on.
pub(super) struct Sheet<'a> {
    archive: &'a Archive,
    name: &'static str,
    csv: String,
    section: Section,
}

/// What the page says about a list.
#[derive(Default)]
pub(super) struct Section {
    pub(super) title: &'static str,
    pub(super) lead: &'static str,
    pub(super) columns: Vec<&'static str>,
    pub(super) first_rows: Vec<Vec<String>>,
    pub(super) rows: usize,
    pub(super) files: Vec<String>,
    /// A label and a value for the top of the page.
    pub(super) figure: Option<(&'static str, String)>,
}

impl Archive {
    pub(super) fn new(to: Sender<Bytes>, format: EvidenceFormat, folder: String, now_ms: u64) -> Self {
        let zip = || RefCell::new(ZipWriter::new_stream(BufWriter::new(Pieces(to.clone()))));
        let zip = (format == EvidenceFormat::Zip).then(zip);
        Self {
            to,
            folder,
            now_ms,
            zip,
        }
    }

    pub(super) fn sheet(&self, name: &'static str, columns: &[&'static str]) -> Sheet<'_> {
        Sheet {
            archive: self,
            name,
            csv: heading(columns),
            section: Section {
                columns: columns.to_vec(),
                ..Section::default()
            },
        }
    }

    pub(super) fn add(&self, name: &str, content: &str) {
        let path = format!("{}/{name}", self.folder);
        let Some(zip) = &self.zip else {
            return self.send(tar_member(&path, self.now_ms / 1_000, content.as_bytes()).into());
        };
        let options = SimpleFileOptions::default().unix_permissions(0o600);
        let options = options.last_modified_time(zip_time(self.now_ms).unwrap_or_default());
        let mut zip = zip.borrow_mut();
        // Names are unique, and `Pieces` takes everything, so neither call fails.
        if zip.start_file(path, options).is_ok() {
            let _ = zip.write_all(content.as_bytes()).and_then(|()| zip.flush());
        }
    }

    /// Whether the client has left.
    pub(super) fn is_abandoned(&self) -> bool {
        self.to.is_closed()
    }

    pub(super) fn end(mut self) -> io::Result<()> {
        match self.zip.take() {
            Some(zip) => zip.into_inner().finish()?.flush()?,
            None => self.send(Bytes::from_static(TAR_END)),
        }
        Ok(())
    }

    fn send(&self, piece: Bytes) {
        // It fails only if the client has left.
        let _ = self.to.blocking_send(piece);
    }
}

impl Write for Pieces {
    fn write(&mut self, piece: &[u8]) -> io::Result<usize> {
        // It fails only if the client has left, which `Archive::is_abandoned` reports.
        let _ = self.0.blocking_send(Bytes::copy_from_slice(piece));
        Ok(piece.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn zip_time(at_ms: u64) -> Option<zip::DateTime> {
    let text = quorate_message::utc(at_ms);
    let (year, rest) = text.split_once('-')?;
    let mut parts = rest.split(['-', ' ', ':']).map(|part| part.parse().ok());
    let mut next = || parts.next().flatten();
    zip::DateTime::from_date_and_time(year.parse().ok()?, next()?, next()?, next()?, next()?, next()?).ok()
}

impl Sheet<'_> {
    pub(super) fn push(&mut self, row: impl IntoIterator<Item = impl ToString>) {
        if self.csv.len() >= limits::EVIDENCE_FILE_BYTES {
            self.send();
        }
        let row = Vec::from_iter(row.into_iter().map(|cell| cell.to_string()));
        csv_line(&mut self.csv, &row);
        self.section.rows += 1;
        if self.section.rows <= limits::EVIDENCE_ROWS {
            self.section.first_rows.push(row);
        }
    }

    pub(super) fn finish(mut self, title: &'static str, lead: &'static str) -> Section {
        self.send();
        Section {
            title,
            lead,
            ..self.section
        }
    }

    fn send(&mut self) {
        let file = match self.section.files.len() {
            0 => format!("{}.csv", self.name),
            earlier => format!("{}-{}.csv", self.name, earlier + 1),
        };
        self.archive.add(&file, &self.csv);
        self.csv = heading(&self.section.columns);
        self.section.files.push(file);
    }
}

impl Section {
    pub(super) fn with_figure(mut self, label: &'static str, value: String) -> Self {
        self.figure = Some((label, value));
        self
    }

    /// Makes the number of rows its figure.
    pub(super) fn with_count(self) -> Self {
        let (label, value) = (self.title, self.rows.to_string());
        self.with_figure(label, value)
    }

    /// For a list whose last column is too long to print.
    pub(super) fn without_last_column(mut self) -> Self {
        self.columns.pop();
        for row in &mut self.first_rows {
            row.pop();
        }
        self
    }

    /// For a list that the page summarises in another section.
    pub(super) fn only_in_files(mut self) -> Self {
        self.first_rows.clear();
        self
    }
}

fn heading(columns: &[&str]) -> String {
    let mut csv = CSV_START.to_owned();
    csv_line(&mut csv, columns);
    csv
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_file_is_sent_and_the_list_continues_in_another() {
        let (to, mut from) = tokio::sync::mpsc::channel(2);
        let archive = Archive::new(to, EvidenceFormat::Tar, "evidence".to_owned(), 0);
        let mut sheet = archive.sheet("logins", &["User"]);
        sheet.csv += &"x".repeat(limits::EVIDENCE_FILE_BYTES);
        sheet.push(["gina"]);
        assert!(from.try_recv().unwrap().starts_with(b"evidence/logins.csv\0"));
        assert_eq!(sheet.csv, "\u{feff}\"User\"\r\n\"gina\"\r\n");
        assert_eq!(sheet.finish("", "").files, ["logins.csv", "logins-2.csv"]);
    }
}
