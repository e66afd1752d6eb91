//! RADIUS clients from a table, or from FreeRADIUS's `clients.conf` or database.
//!
//! Only the form of the file is checked here. A node checks the settings when it plans the [`ClientBatch`].

mod address;
mod conf;
mod conf_syntax;
mod nas;
mod table;

use quorate_api::limits::CLIENT_BATCH_MAX;
use quorate_api::{ClientBatch, ClientSettings, FieldProblem};
use quorate_message::{FieldError, Message, msg};

use crate::formats::{Charset, ImportError, quote::shortened, text};
use crate::limits;

/// The clients in a file.
#[derive(Default)]
pub struct ClientFile {
    /// What was ignored.
    pub notes: Vec<Message>,
    /// Each with the line where it starts.
    clients: Vec<(u64, ClientSettings)>,
    unreadable: Vec<RowMistake>,
}

/// What is wrong with one client.
#[derive(Debug, Clone)]
pub struct RowMistake {
    /// 0 if it concerns the whole file.
    pub line: u64,
    /// Empty if it is unknown.
    pub name: String,
    pub problem: FieldProblem,
}

impl ClientFile {
    /// Reads a file in either format. The caller limits it to [`limits::CLIENT_FILE_BYTES`].
    ///
    /// # Errors
    /// The file as a whole cannot be read, or has no clients or too many.
    pub fn read(input: &[u8], charset: Option<Charset>) -> Result<Self, ImportError> {
        let (input, mut file) = (text::decoded(input, charset)?, Self::default());
        if nas::is_recognised(&input) {
            nas::read(&input, &mut file)?;
        } else if conf::is_recognised(&input) {
            conf::read(&input, &mut file)?;
        } else {
            table::read(&input, &mut file)?;
        }
        match file.clients.is_empty() && file.unreadable.is_empty() {
            true => Err(ImportError::Unreadable(msg::file_has_no_clients())),
            false => Ok(file),
        }
    }

    /// The request for the readable clients. They get the labels of `defaults`, and its other settings where the file
    /// has none.
    #[must_use]
    pub fn batch(&self, defaults: &ClientSettings) -> ClientBatch {
        let create = self.clients.iter().map(|(_, client)| {
            let (client, usual) = (client.clone(), defaults.clone());
            let labels = Vec::from_iter(client.labels.into_iter().chain(usual.labels).flatten());
            let must_sign = client.require_message_authenticator;
            ClientSettings {
                application: client.application.or(usual.application),
                radius: client.radius.or(usual.radius),
                required_groups: client.required_groups.or(usual.required_groups),
                require_message_authenticator: must_sign.or(usual.require_message_authenticator),
                labels: (!labels.is_empty()).then_some(labels),
                ..client
            }
        });
        ClientBatch {
            create: create.collect(),
            ..ClientBatch::default()
        }
    }

    /// The unreadable rows and the mistakes in the batch's plan, by line. If there are any, nothing may be applied.
    #[must_use]
    pub fn mistakes(&self, of_plan: &[FieldProblem]) -> Vec<RowMistake> {
        let mut all = self.unreadable.clone();
        for problem in of_plan {
            let (line, name, field) = self.locate(&problem.field).unwrap_or((0, "", problem.field.as_str()));
            all.push(RowMistake::new(
                line,
                name,
                FieldProblem::new(field, problem.problem(), problem.hint()),
            ));
        }
        all.sort_by_key(|mistake| mistake.line);
        all
    }

    /// The line, the client and the column that a path such as `client[2].networks[0]` means.
    fn locate<'a>(&'a self, path: &'a str) -> Option<(u64, &'a str, &'a str)> {
        let (index, field) = path.strip_prefix("client[")?.split_once(']')?;
        let (line, client) = self.clients.get(index.parse::<usize>().ok()?)?;
        let column = match field.split('[').next()?.rsplit('.').next()? {
            "networks" => "address",
            "" => "client",
            other => other,
        };
        Some((*line, client.name.as_deref().unwrap_or_default(), column))
    }

    fn add(&mut self, line: u64, name: &str, read: Result<ClientSettings, FieldError>) -> Result<(), ImportError> {
        if self.clients.len() + self.unreadable.len() == CLIENT_BATCH_MAX {
            return Err(ImportError::document(
                line,
                msg::file_has_too_many_rows(CLIENT_BATCH_MAX),
            ));
        }
        match read {
            Ok(client) => self.clients.push((line, client)),
            Err(error) => {
                let problem = FieldProblem::new(error.field, error.problem, error.hint);
                self.unreadable.push(RowMistake::new(line, name, problem));
            }
        }
        Ok(())
    }

    /// A name for a client of FreeRADIUS, whose short name is optional and need not be unique.
    fn distinct_name(&self, short: Option<&str>, address: &str) -> String {
        let Some(short) = short.map(str::trim).filter(|it| !it.is_empty()) else {
            return address.to_owned();
        };
        let mut names = self.clients.iter().filter_map(|(_, client)| client.name.as_deref());
        match names.any(|name| name.eq_ignore_ascii_case(short)) {
            true => format!("{short}-{address}"),
            false => short.to_owned(),
        }
    }

    fn note_all(&mut self, notes: Vec<Message>) {
        notes.into_iter().for_each(|note| self.note(note));
    }

    fn note(&mut self, note: Message) {
        if self.notes.len() < limits::NOTES && !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }
}

fn in_one_line(note: &str) -> String {
    Vec::from_iter(note.split_whitespace()).join(" ")
}

impl RowMistake {
    fn new(line: u64, name: &str, problem: FieldProblem) -> Self {
        let name = shortened(name, limits::QUOTED_BYTES);
        Self { line, name, problem }
    }
}
