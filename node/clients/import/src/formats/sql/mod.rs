//! Dumps of a database: `CREATE TABLE` gives the columns, `INSERT INTO … VALUES (…),(…);` or `COPY … FROM stdin;` the
//! rows. Everything else is skipped.
//!
//! Written by mysqldump (also with `INSERT IGNORE` or `REPLACE`), by pg_dump or by sqlite3's `.dump`. They differ in
//! how text is quoted: a backslash is an escape only in MySQL and MariaDB. A row that cannot be read ends its
//! statement, not the file.

mod scanner;

use std::{collections::BTreeMap, rc::Rc};

use quorate_message::{FieldError, msg};

use self::scanner::Scanner;
use crate::formats::{report::Place, text::Bytes};
use crate::limits;

/// A row of a table: its values by column.
pub(crate) struct Row<'a> {
    pub(crate) place: Place,
    pub(crate) table: Rc<Table>,
    values: Vec<Option<Bytes<'a>>>,
}

/// A table that is read.
pub(crate) struct Table {
    pub(crate) name: String,
    columns: Vec<String>,
}

impl Row<'_> {
    /// A column's value as text; `None` if it is NULL or empty, or if there is no such column.
    pub(crate) fn text(&self, column: &'static str) -> Result<Option<&str>, FieldError> {
        let index = self.table.columns.iter().position(|name| name == column);
        match index.and_then(|index| self.values.get(index)) {
            Some(Some(value)) => {
                let text = crate::formats::text::utf8(column, value)?;
                Ok((!text.is_empty()).then_some(text))
            }
            _ => Ok(None),
        }
    }
}

/// The rows of the requested tables.
pub(crate) struct Rows<'a> {
    scanner: Scanner<'a>,
    /// The columns of each table, from `CREATE TABLE` or from the product's usual schema.
    columns: BTreeMap<String, Vec<String>>,
    /// The table of the current statement, and how its rows are written.
    open: Option<(Rc<Table>, Form)>,
    row: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Form {
    /// `(1,'alice'),(2,'bob');`
    Values,
    /// Lines with tabs, up to `\.`.
    Copy,
}

/// Whether a file has a statement that creates or fills one of these tables.
pub(crate) fn mentions(input: &[u8], tables: &[&str]) -> bool {
    let mut start = 0;
    input.split_inclusive(|byte| *byte == b'\n').any(|line| {
        let blanks = line.len() - line.trim_ascii_start().len();
        let rest = &input[start + blanks..];
        start += line.len();
        let is_statement = ["insert", "replace", "create", "copy"].iter().any(|word| {
            let head = rest.get(..word.len());
            head.is_some_and(|head| head.eq_ignore_ascii_case(word.as_bytes()))
        });
        if !is_statement {
            return false;
        }
        // The name of the table is near, possibly on the next line.
        let mut scanner = Scanner::new(&rest[..rest.len().min(4 * limits::NAME_BYTES)]);
        let word = scanner.statement().unwrap_or_default().to_ascii_lowercase();
        target(&word, &mut scanner).is_some_and(|table| tables.contains(&table.as_str()))
    })
}

/// The table of a statement, from what follows its first word, which is in lower case.
fn target(word: &[u8], scanner: &mut Scanner) -> Option<String> {
    const MODIFIERS: [&str; 10] = [
        "low_priority",
        "high_priority",
        "delayed",
        "ignore",
        "or",
        "replace",
        "rollback",
        "abort",
        "fail",
        "into",
    ];
    match word {
        b"insert" | b"replace" => while MODIFIERS.iter().any(|word| scanner.keyword(word).is_some()) {},
        b"create" => {
            scanner.keyword("table")?;
            if scanner.keyword("if").is_some() {
                scanner.keyword("not")?;
                scanner.keyword("exists")?;
            }
        }
        b"copy" => {}
        _ => return None,
    }
    scanner.name()
}

/// A table whose rows follow.
type Open = (Rc<Table>, Form);

/// The line of a row, and its values.
type Values<'a> = (u64, Result<Vec<Option<Bytes<'a>>>, FieldError>);

impl<'a> Rows<'a> {
    /// `known` lists the tables to read, with their columns in case the file does not name them.
    pub(crate) fn new(input: &'a [u8], known: &[(&str, &[&str])]) -> Self {
        let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        Self {
            scanner: Scanner::new(input),
            columns: known
                .iter()
                .map(|(table, columns)| ((*table).to_owned(), names(columns)))
                .collect(),
            open: None,
            row: 0,
        }
    }

    /// Reads the start of a statement, from its first word. `None` if it fills none of the tables: then it is skipped,
    /// like one that is refused.
    fn begin(&mut self, word: &[u8]) -> Option<Result<Open, FieldError>> {
        let name = target(word, &mut self.scanner);
        let known = name.and_then(|name| Some((self.columns.get(&name)?.clone(), name)));
        let table = |columns, name| Rc::new(Table { name, columns });
        if word == b"copy" {
            let named = self.scanner.names();
            let is_block = self.scanner.enters_block();
            return match known {
                Some((columns, name)) if is_block => Some(Ok((table(named.unwrap_or(columns), name), Form::Copy))),
                _ => {
                    while is_block && self.scanner.block_line().is_some() {}
                    None
                }
            };
        }
        let Some((columns, name)) = known else {
            self.scanner.skip_statement();
            return None;
        };
        if word == b"create" {
            let defined = self.scanner.definitions();
            self.columns.insert(name, defined.unwrap_or(columns));
            self.scanner.skip_statement();
            return None;
        }
        let columns = self.scanner.names().unwrap_or(columns);
        if self.scanner.enters_values() {
            return Some(Ok((table(columns, name), Form::Values)));
        }
        self.scanner.skip_statement();
        let sentence = msg::has_unsupported_statement(name);
        Some(Err(FieldError::new("rows", sentence, None)))
    }

    /// The next row of a list. It ends its statement if it is invalid or the last one.
    fn listed(&mut self, table: &Table) -> Values<'a> {
        self.scanner.skip_blanks();
        let line = self.scanner.line;
        let values = self.scanner.tuple().and_then(|values| table.checked(values));
        if values.is_err() || !self.scanner.takes(b',') {
            self.open = None;
            self.scanner.skip_statement();
        }
        (line, values)
    }

    /// The next line of a block.
    fn copied(&mut self, table: &Table) -> Option<Values<'a>> {
        let (line, text) = self.scanner.block_line()?;
        let values = text.split(|byte| *byte == b'\t').map(scanner::copied_value);
        Some((line, table.checked(values.collect())))
    }
}

impl Table {
    fn checked<'a>(&self, values: Vec<Option<Bytes<'a>>>) -> Result<Vec<Option<Bytes<'a>>>, FieldError> {
        let (found, expected) = (values.len(), self.columns.len());
        if found == expected {
            return Ok(values);
        }
        let name = &self.name;
        Err(FieldError::new(
            "row",
            msg::has_wrong_number_of_values(name, found, expected),
            None,
        ))
    }
}

impl<'a> Iterator for Rows<'a> {
    type Item = Result<Row<'a>, (Place, FieldError)>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let Some((table, form)) = self.open.clone() else {
                let word = self.scanner.statement()?.to_ascii_lowercase();
                let line = self.scanner.line;
                match self.begin(&word) {
                    Some(Ok(open)) => self.open = Some(open),
                    Some(Err(wrong)) => {
                        self.row += 1;
                        return Some(Err((Place { line, row: self.row }, wrong)));
                    }
                    None => {}
                }
                continue;
            };
            let found = match form {
                Form::Values => Some(self.listed(&table)),
                Form::Copy => self.copied(&table),
            };
            let Some((line, values)) = found else {
                self.open = None;
                continue;
            };
            self.row += 1;
            let place = Place { line, row: self.row };
            return Some(match values {
                Ok(values) => Ok(Row { place, table, values }),
                Err(wrong) => Err((place, wrong)),
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Line, table and values, or line and message.
    type Seen = Result<(u64, String, Vec<Option<String>>), (u64, String)>;

    fn read(input: &str) -> Vec<Seen> {
        Rows::new(input.as_bytes(), &[("t", &["a", "b"]), ("u", &[])])
            .map(|row| match row {
                Ok(row) => {
                    let text =
                        |value: &Option<Bytes>| value.as_ref().map(|bytes| String::from_utf8_lossy(bytes).into_owned());
                    Ok((
                        row.place.line,
                        row.table.name.clone(),
                        row.values.iter().map(text).collect(),
                    ))
                }
                Err((place, wrong)) => Err((place.line, wrong.problem.to_string())),
            })
            .collect()
    }

    fn row(line: u64, table: &str, values: &[Option<&str>]) -> Seen {
        Ok((
            line,
            table.to_owned(),
            values.iter().map(|value| value.map(str::to_owned)).collect(),
        ))
    }

    #[test]
    fn rows_of_a_mysqldump() {
        let dump = "-- MySQL dump\n/*!40101 SET NAMES utf8 */;\n\
                    CREATE TABLE `u` (\n  `x` int(11) NOT NULL DEFAULT '1',\n  \
                    `key` varchar(64) COMMENT 'a, b',\n  PRIMARY KEY (`x`),\n  KEY `k` (`key`,`x`)\n) ENGINE=InnoDB;\n\
                    INSERT INTO `other` VALUES (1,'a;b');\nINSERT INTO `u` VALUES (1,'it''s'),(-2,'a\\'b\\n;'),\n\
                    (3,NULL);\n\
                    INSERT INTO `t` (`b`,`a`) VALUES (0x6869,_binary 'x');\n";
        assert_eq!(
            read(dump),
            [
                row(10, "u", &[Some("1"), Some("it's")]),
                row(10, "u", &[Some("-2"), Some("a'b\n;")]),
                row(11, "u", &[Some("3"), None]),
                row(12, "t", &[Some("hi"), Some("x")]),
            ]
        );
    }

    #[test]
    fn other_databases_quote_differently() {
        let dump = "INSERT INTO public.t VALUES (1, 'back\\slash');\nINSERT INTO \"t\" VALUES (2, E'a\\'b');\n";
        assert_eq!(
            read(dump),
            [
                row(1, "t", &[Some("1"), Some("back\\slash")]),
                row(2, "t", &[Some("2"), Some("a'b")]),
            ]
        );
    }

    #[test]
    fn rows_of_a_pg_dump() {
        let dump = "COPY public.other (x) FROM stdin;\nit's ; \\.\n\\.\n\n\
                    CREATE FUNCTION public.f() RETURNS int AS $_$ -- don't\n SELECT 1; $_$;\n\
                    COPY public.t (b, a) FROM stdin;\nit's\t\\N\na\\tb\\\\n\\x41\\102\t1\n1\n\\.\n\
                    INSERT INTO t VALUES (2, 3);\n";
        let read = read(dump);
        assert_eq!(read[0], row(8, "t", &[Some("it's"), None]));
        assert_eq!(read[1], row(9, "t", &[Some("a\tb\\nAB"), Some("1")]));
        assert!(
            read[2]
                .as_ref()
                .is_err_and(|(line, wrong)| *line == 10 && wrong.contains("1 instead of 2"))
        );
        assert_eq!(read[3..], [row(12, "t", &[Some("2"), Some("3")])]);
    }

    #[test]
    fn every_way_to_fill_a_table_is_read_or_refused() {
        for statement in [
            "INSERT  IGNORE INTO `t`",
            "REPLACE INTO t",
            "insert or replace into t",
            "INSERT DELAYED t",
        ] {
            let dump = format!("{statement} VALUES (1,2);\n");
            assert_eq!(read(&dump), [row(1, "t", &[Some("1"), Some("2")])], "{statement}");
            assert!(mentions(dump.as_bytes(), &["t"]), "{statement}");
        }
        let read = read("INSERT INTO t SET a=1;\nINSERT INTO t (a,b) OVERRIDING SYSTEM VALUE VALUES (1,2);\n");
        assert!(read[0].as_ref().is_err_and(|(line, _)| *line == 1));
        assert_eq!(read[1..], [row(2, "t", &[Some("1"), Some("2")])]);
    }

    #[test]
    fn a_long_text_in_another_table_is_no_statement() {
        let long = "x".repeat(limits::ROW_BYTES) + ";\nINSERT INTO t VALUES (6,6);\n";
        let dump = format!("INSERT INTO other VALUES ('{long}');\nINSERT INTO t VALUES (1,2);\n");
        assert_eq!(read(&dump), [row(4, "t", &[Some("1"), Some("2")])]);
    }

    #[test]
    fn an_invalid_row_ends_only_its_statement() {
        let read =
            read("INSERT INTO t VALUES (1,2),(3),(4,5);\nINSERT INTO t VALUES (1,(2));\nINSERT INTO t VALUES (6,7);\n");
        assert_eq!(read[0], row(1, "t", &[Some("1"), Some("2")]));
        assert!(read[1].is_err() && read[2].is_err());
        assert_eq!(read[3], row(3, "t", &[Some("6"), Some("7")]));
        assert_eq!(read.len(), 4);
    }

    #[test]
    fn tables_are_recognised_by_their_statements() {
        assert!(mentions(b"x\nINSERT INTO `radcheck` VALUES (1);", &["radcheck"]));
        assert!(mentions(b"CREATE TABLE IF NOT EXISTS public.radcheck (", &["radcheck"]));
        assert!(mentions(b"INSERT INTO\n  radcheck VALUES (1);", &["radcheck"]));
        assert!(mentions(b"COPY public.radcheck (id) FROM stdin;", &["radcheck"]));
        assert!(!mentions(b"INSERT INTO users VALUES (1);", &["radcheck"]));
    }
}
