//! Tables of text. On a terminal they keep within its width: cells that are too long continue on the next line. If
//! that would break words, which users want to copy, the last columns go below each row instead.
//!
//! In a pipe each row is one line, so that `grep` finds whole rows.

use std::fmt::Display;

use crate::wrap::{prose, width_of};

/// No column is made narrower than this to fit.
const COLUMN_MIN: usize = 10;

/// Words up to this length are never broken: IDs, kinds of records, most names and networks.
const WORD_MAX: usize = 28;

/// A table with one row for each item. Its columns are as wide as their widest cell, if there is room.
pub struct Table<T> {
    items: Vec<T>,
    grid: Grid,
}

impl<T: Copy> Table<T> {
    pub fn of(items: impl IntoIterator<Item = T>) -> Self {
        let items = Vec::from_iter(items);
        let (headings, rows) = (Vec::new(), vec![Vec::new(); items.len()]);
        let grid = Grid { headings, rows };
        Table { items, grid }
    }

    /// Adds a column, with the text that `cell` returns for each item.
    #[must_use]
    pub fn column<C: Display>(mut self, heading: &'static str, cell: impl Fn(T) -> C) -> Self {
        self.grid.add_column(heading, &|row| cell(self.items[row]).to_string());
        self
    }

    /// The table, or `none` if it has no rows.
    pub fn render(&self, none: &str) -> String {
        self.grid.render(width_of(std::io::stdout()), none)
    }

    /// Each row on one line, without headings or alignment.
    pub fn unaligned(&self) -> impl Iterator<Item = String> {
        self.grid.rows.iter().map(|cells| cells.join("  "))
    }
}

struct Grid {
    headings: Vec<&'static str>,
    rows: Vec<Vec<String>>,
}

impl Grid {
    fn add_column(&mut self, heading: &'static str, cell: &dyn Fn(usize) -> String) {
        self.headings.push(heading);
        for (row, cells) in self.rows.iter_mut().enumerate() {
            cells.push(cell(row));
        }
    }

    fn render(&self, most: usize, none: &str) -> String {
        if self.rows.is_empty() {
            return none.to_owned();
        }
        let headings: Vec<String> = self.headings.iter().map(|h| (*h).to_owned()).collect();
        let widths = self.widths(most);
        let rows = self
            .rows
            .iter()
            .flat_map(|cells| [Some(lines(cells, &widths)), self.below(cells, widths.len(), most)]);
        let all = std::iter::once(lines(&headings, &widths)).chain(rows.flatten());
        all.collect::<Vec<_>>().join("\n")
    }

    /// The widths of the first columns, as many as there is room for.
    fn widths(&self, most: usize) -> Vec<usize> {
        let fits = |widths: &[usize]| widths.iter().sum::<usize>() + 2 * (widths.len() - 1) <= most;
        let (mut widths, least): (Vec<_>, Vec<_>) = (0..self.headings.len()).map(|column| self.needs(column)).unzip();
        let is_folded = !fits(&least);
        while !fits(&widths) {
            let shrinkable = (0..widths.len()).filter(|column| widths[*column] > least[*column]);
            match shrinkable.max_by_key(|column| widths[*column]) {
                _ if is_folded && widths.len() > 1 => widths.truncate(widths.len() - 1),
                Some(widest) => widths[widest] -= 1,
                None => break,
            }
        }
        widths
    }

    /// How wide a column is with each cell in one line, and how narrow it can be made.
    fn needs(&self, column: usize) -> (usize, usize) {
        let body = || self.rows.iter().map(|row| row[column].as_str());
        let cells = || body().chain([self.headings[column]]);
        let length = |text: &str| text.chars().count();
        let whole = cells().map(length).max().unwrap_or(0);
        let word = cells().flat_map(|cell| cell.split(' ')).map(length).max().unwrap_or(0);
        (whole, word.clamp(COLUMN_MIN, WORD_MAX).min(whole))
    }

    /// The cells that have no column, each behind its heading.
    fn below(&self, cells: &[String], columns: usize, most: usize) -> Option<String> {
        let rest = self.headings.iter().zip(cells).skip(columns);
        let filled = rest.filter(|(_, cell)| !matches!(cell.as_str(), "" | "-"));
        let named: Vec<_> = filled
            .map(|(heading, cell)| format!("{}: {cell}", heading.to_lowercase()))
            .collect();
        (!named.is_empty()).then(|| prose(&format!("     {}", named.join(" · ")), most, 0))
    }
}

/// One row, with as many lines as its longest cell needs.
fn lines(cells: &[String], widths: &[usize]) -> String {
    let wrapped = Vec::from_iter(cells.iter().zip(widths).map(|(cell, width)| wrap(cell, *width)));
    let height = wrapped.iter().map(Vec::len).max().unwrap_or(0);
    let line = |at: usize| {
        let padded = wrapped.iter().zip(widths).map(|(cell, width)| {
            let text = cell.get(at).map_or("", String::as_str);
            format!("{text:<width$}")
        });
        padded.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    (0..height).map(line).collect::<Vec<_>>().join("\n")
}

/// Breaks a text at a space or behind a comma, or anywhere if a word is too long.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut rest: Vec<char> = text.chars().collect();
    let mut lines = Vec::new();
    while rest.len() > width {
        let breaks = |at: &usize| rest[*at] == ' ' || matches!(rest[*at - 1], ',' | ';');
        let end = (1..=width).rev().find(breaks).unwrap_or(width);
        let next = rest.split_off(end);
        lines.push(rest.iter().collect::<String>().trim_end().to_owned());
        rest = next.into_iter().skip_while(|symbol| *symbol == ' ').collect();
    }
    lines.push(rest.into_iter().collect());
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render<const N: usize>(width: usize, headings: [&'static str; N], rows: &[[&str; N]]) -> String {
        let add = |table: Table<_>, at: usize| table.column(headings[at], |row: &[&str; N]| row[at].to_owned());
        (0..N).fold(Table::of(rows), add).grid.render(width, "nobody")
    }

    #[test]
    fn columns_align_whatever_the_alphabet() {
        let text = render(80, ["NAME", "STATE"], &[["Ömer", "enabled"], ["alexandra", "disabled"]]);
        assert_eq!(text, "NAME       STATE\nÖmer       enabled\nalexandra  disabled");
        assert_eq!(render(80, ["NAME"], &[]), "nobody");
    }

    #[test]
    fn columns_go_below_their_row_before_an_id_is_broken() {
        let rows = [["gate", "c-0123456789abcdef", "198.51.100.0/24", "-"]];
        let wanted = "CLIENT  ID\ngate    c-0123456789abcdef\n     networks: 198.51.100.0/24";
        assert_eq!(render(40, ["CLIENT", "ID", "NETWORKS", "NOTE"], &rows), wanted);
    }

    #[test]
    fn long_cells_continue_on_the_next_line() {
        let rows = [
            ["gate", "192.0.2.0/24, 198.51.100.0/24, 203.0.113.0/24"],
            ["nas", "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff/128"],
        ];
        let text = |width| render(width, ["CLIENT", "NETWORKS"], &rows);
        assert_eq!(
            text(40),
            "\
CLIENT  NETWORKS
gate    192.0.2.0/24, 198.51.100.0/24,
        203.0.113.0/24
nas     2001:db8:aaaa:bbbb:cccc:dddd:eee
        e:ffff/128"
        );
        let widest = text(usize::MAX).lines().map(str::len).max();
        assert_eq!(widest, Some(53));
    }
}
