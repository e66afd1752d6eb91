//! Every table of the console as a CSV file.
//!
//! A table links to its own page, with `csv` in the query. That request runs the same handler with the same permission
//! and scopes, so a file never has more than the visitor may see.
//!
//! Caveat: a handler that shows only some rows must ask [`Browser::rows`] how many are wanted, or say what is
//! missing with [`Table::omitting`].

use std::{cell::RefCell, fmt};

use askama::{FastWritable, filters::HtmlSafe};

use crate::prelude::*;
use crate::{csv, layout::Context, text::Reader};

const PARAMETER: &str = "csv";

/// Elements whose text is not exported: controls, drawings, and [`Shown`], which may be a secret.
const OMITTED: [&str; 4] = ["form", "button", "svg", "figure"];

/// The tables of a page that is being written.
pub(crate) struct Exports {
    path: String,
    query: Values,
    /// The headings of each table so far. Unlike a position, they still find a table after another has appeared.
    seen: RefCell<Vec<String>>,
    /// The file that the query asks for, once its table has been written.
    file: RefCell<Option<Response>>,
    /// Whether the page is written only to find that table.
    is_search: bool,
}

impl Exports {
    /// None for portals, and for the answer to a form, which a link cannot ask for again.
    pub(crate) fn of(browser: &Browser) -> Option<Self> {
        (browser.portal.is_none() && !browser.is_post).then(|| Self {
            path: browser.path().to_owned(),
            query: browser.query.clone(),
            seen: RefCell::default(),
            file: RefCell::default(),
            is_search: false,
        })
    }

    /// The table among these parts that the browser asks for.
    pub(crate) fn find(browser: &Browser, parts: &[Html]) -> Option<Response> {
        if !browser.is_export() {
            return None;
        }
        let context = Context {
            exports: Some(Self {
                is_search: true,
                ..Self::of(browser)?
            }),
            ..Context::for_text(browser.reader.clone())
        };
        context.write(&Html::all(parts.iter().cloned())).ok()?;
        context.exports?.file.into_inner()
    }

    fn key_of(&self, table: &Table) -> String {
        let headings = Text::Joined(table.columns.clone(), " ").to_string();
        let headings = headings.to_lowercase().replace(' ', "-");
        let mut seen = self.seen.borrow_mut();
        let key = format!("{headings}-{}", seen.iter().filter(|it| **it == headings).count() + 1);
        seen.push(headings);
        key
    }
}

impl Browser {
    /// Whether a list of this page is wanted as a file.
    pub fn is_export(&self) -> bool {
        self.query.has(PARAMETER)
    }

    /// How many rows of a list are wanted: so many on a page, and all in a file.
    pub fn rows(&self, on_page: usize) -> usize {
        if self.is_export() { usize::MAX } else { on_page }
    }

    /// The button of a page whose list is not one table. Its handler answers with [`Table::download`].
    pub fn export_button(&self) -> Link {
        Link::new(t("Export as CSV"), self.query.with(PARAMETER, 1).at(self.path())).class("button")
    }
}

impl Table {
    /// The text of the table as a file.
    pub fn download(&self, name: &str, reader: &Reader) -> Response {
        let (table, reader) = (self.clone(), reader.clone());
        csv::in_pieces(name, async move |to| {
            for start in (0..table.len.max(1)).step_by(csv::PIECE_ROWS) {
                to.send(table.csv(start, &reader).map_err(Refused::internal)?).await?;
            }
            Ok(())
        })
    }

    /// The piece of the file that starts with this row.
    fn csv(&self, start: usize, reader: &Reader) -> askama::Result<String> {
        // A file is read later, so it has dates in place of "2 days ago".
        let context = Context::for_text(Reader {
            now_ms: u64::MAX,
            ..reader.clone()
        });
        let has_data = |column: &Text| !matches!(column, Text::Own("Actions", _));
        let columns = self.columns.iter().filter(|column| has_data(column));
        let mut piece = match start {
            0 => csv::begin(columns.clone(), reader),
            _ => String::new(),
        };
        let end = self.len.min(start + csv::PIECE_ROWS);
        for row in (start..end).filter_map(&*self.row) {
            let cells = row.iter().zip(&self.columns).filter(|(_, column)| has_data(column));
            let texts = cells.map(|(cell, _)| context.write(cell).map(|html| text_of(&html)));
            csv::line(&mut piece, texts.collect::<askama::Result<Vec<_>>>()?);
        }
        if end == self.len
            && let Some(note) = &self.omission
        {
            let padding = columns.skip(1).map(|_| "".text());
            csv::translated_line(&mut piece, std::iter::once(note.clone()).chain(padding), reader);
        }
        Ok(piece)
    }

    /// None while a page is written only to find the table for a file.
    pub(super) fn shown_rows(&self, context: Option<&Context>) -> impl Iterator<Item = Vec<Html>> {
        let is_search = context.is_some_and(|it| it.exports.as_ref().is_some_and(|it| it.is_search));
        (0..if is_search { 0 } else { self.len }).filter_map(&*self.row)
    }

    pub(super) fn export_link(&self) -> ExportLink<'_> {
        ExportLink(self)
    }
}

/// The link below a table.
pub(super) struct ExportLink<'a>(&'a Table);

impl FastWritable for ExportLink<'_> {
    fn write_into(&self, to: &mut dyn fmt::Write, values: &dyn askama::Values) -> askama::Result<()> {
        let context = Context::of(values)?;
        let Some(exports) = &context.exports else {
            return Ok(());
        };
        let key = exports.key_of(self.0);
        if exports.query.get(PARAMETER) == key {
            let name = Some(exports.path.trim_matches('/')).filter(|name| !name.is_empty());
            let file = self.0.download(name.unwrap_or("home"), &context.reader);
            *exports.file.borrow_mut() = Some(file);
        }
        let link = Link::new(t("Export as CSV"), exports.query.with(PARAMETER, key).at(&exports.path));
        link.class("button quiet small")
            .within("table-export")
            .write_into(to, values)
    }
}

impl fmt::Display for ExportLink<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(self.write_into(f, &())?)
    }
}

impl HtmlSafe for ExportLink<'_> {}

/// The text of markup that our own templates have written.
fn text_of(html: &str) -> String {
    let mut pieces = html.split('<');
    let (mut text, mut depth) = (pieces.next().unwrap_or_default().to_owned(), 0);
    for (tag, following) in pieces.filter_map(|piece| piece.split_once('>')) {
        let name = tag.split_whitespace().next().unwrap_or_default();
        match name.strip_prefix('/') {
            Some(name) => depth -= i32::from(OMITTED.contains(&name)),
            None if OMITTED.contains(&name) => depth += 1,
            None if name == "wbr" => {}
            None => text.push(' '),
        }
        if depth == 0 {
            text.push_str(following);
        }
    }
    let text = Vec::from_iter(text.split_ascii_whitespace()).join(" ");
    let escapes = [
        ("&#34;", "\""),
        ("&#39;", "'"),
        ("&#60;", "<"),
        ("&#62;", ">"),
        ("&#38;", "&"),
    ];
    escapes
        .into_iter()
        .fold(text, |text, (escape, sign)| text.replace(escape, sign))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_ends_with_the_note_about_omitted_rows() {
        let table = Table::new(["A".text(), "B".text()], [["1".text().html(), "2".text().html()]]);
        let file = table
            .omitting(Some("3 more".text()))
            .csv(0, &Reader::english())
            .unwrap();
        assert!(file.ends_with("\"1\",\"2\"\r\n\"3 more\",\"\"\r\n"), "{file}");
    }

    #[test]
    fn a_cell_is_exported_without_markup_buttons_and_secrets() {
        let name = "cn=O'Neil,ou=<form>,ou=\"R&D\",dc=&#60;,dc=example";
        let cell = Link::new(name, "/people")
            .html()
            .and(Action::new("Delete".text(), "/delete").confirmed("Sure?".text()))
            .and(Shown::new("Code".text(), "123456"))
            .and(Badge(Tone::Good, "Active".text()));
        let html = Context::for_text(Reader::english()).write(&cell).unwrap();
        assert_eq!(text_of(&html), format!("{name} Active"));
    }
}
