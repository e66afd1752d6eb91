//! Collects what the readers find: counts rows, detects duplicates and writes the report. A dry run keeps only the
//! report.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg, utc};

use crate::formats::{
    error::ImportError,
    format::Format,
    freeradius::ImportedReply,
    model::{ImportedPassword, ImportedToken, ImportedUser, TokenKind, UserName},
    quote::quoted,
    read::{Import, Options},
    report::{Outcome, Place, Report, RowReport},
};
use crate::limits;

/// The content of one row.
pub(crate) struct Content {
    pub(crate) user: Option<ImportedUser>,
    pub(crate) token: Option<ImportedToken>,
    pub(crate) notes: Vec<Message>,
}

impl Content {
    pub(crate) fn token(token: ImportedToken, notes: impl IntoIterator<Item = Message>) -> Self {
        Self {
            user: None,
            token: Some(token),
            notes: Vec::from_iter(notes),
        }
    }
}

/// The import in progress.
pub(crate) struct Intake<'o> {
    pub(crate) options: &'o Options,
    import: Import,
    keep: bool,
    /// Names and serials found so far, with their lines.
    users: BTreeMap<UserName, u64>,
    serials: BTreeMap<String, u64>,
}

impl<'o> Intake<'o> {
    /// `keep` is false for a dry run: users and tokens are dropped, and so wiped, as soon as they are reported.
    pub(crate) fn new(format: Format, options: &'o Options, keep: bool) -> Self {
        Self {
            options,
            import: Import {
                users: Vec::new(),
                tokens: Vec::new(),
                user_rows: Vec::new(),
                token_rows: Vec::new(),
                replies: Vec::new(),
                report: Report {
                    format,
                    notes: Vec::new(),
                    rows: Vec::new(),
                },
            },
            keep,
            users: BTreeMap::new(),
            serials: BTreeMap::new(),
        }
    }

    /// Adds a note on the whole file.
    pub(crate) fn note(&mut self, note: Message) {
        if self.import.report.notes.len() < limits::NOTES {
            self.import.report.notes.push(note);
        }
    }

    pub(crate) fn notes(&mut self, notes: impl IntoIterator<Item = Message>) {
        notes.into_iter().for_each(|note| self.note(note));
    }

    /// Reports one row and keeps its content.
    pub(crate) fn row(
        &mut self,
        place: Place,
        subject: &str,
        taken: Result<Content, RowRefusal>,
    ) -> Result<(), ImportError> {
        match taken {
            Ok(taken) => match self.refuse_duplicates(place, &taken) {
                Ok(()) => self.take(place, subject, taken),
                Err(wrong) => self.refuse(place, subject, wrong),
            },
            Err(RowRefusal::Wrong(wrong)) => self.refuse(place, subject, wrong),
            Err(RowRefusal::Skipped(reason)) => self.report(place, subject, Outcome::Skipped { reason }, Vec::new()),
        }
    }

    /// Reports an invalid row.
    pub(crate) fn refuse(&mut self, place: Place, subject: &str, wrong: FieldError) -> Result<(), ImportError> {
        self.report(place, subject, wrong.into(), Vec::new())
    }

    /// Whether the row that was reported last is valid.
    pub(crate) fn accepted_last(&self) -> bool {
        self.import.report.rows.last().is_some_and(|row| row.outcome.is_ok())
    }

    /// Adds a group to a user, by the user's index in the order in which users were accepted.
    pub(crate) fn add_group(&mut self, user: usize, group: &str) {
        if let Some(user) = self.import.users.get_mut(user)
            && user.groups.len() < limits::GROUPS_PER_USER
        {
            user.groups.insert(group.to_owned());
        }
    }

    /// Reports a valid row of an object that consists of several rows: see [`push_user`](Self::push_user).
    pub(crate) fn part(
        &mut self,
        place: Place,
        subject: &str,
        summary: Message,
        notes: Vec<Message>,
    ) -> Result<(), ImportError> {
        self.report(place, subject, Outcome::Ok { summary }, notes)
    }

    /// Adds a user whose rows have already been reported.
    pub(crate) fn push_user(&mut self, user: ImportedUser, row: u64) {
        if self.keep {
            self.import.users.push(user);
            self.import.user_rows.push(row);
        }
    }

    /// Adds a token whose rows have already been reported.
    pub(crate) fn push_token(&mut self, token: ImportedToken, row: u64) {
        if self.keep {
            self.import.tokens.push(token);
            self.import.token_rows.push(row);
        }
    }

    /// Whether no row was reported so far.
    pub(crate) fn is_empty(&self) -> bool {
        self.import.report.rows.is_empty()
    }

    /// Adds a reply whose rows have already been reported.
    pub(crate) fn push_reply(&mut self, reply: ImportedReply) {
        if self.keep {
            self.import.replies.push(reply);
        }
    }

    /// The position of the next row, if rows are counted as they are reported.
    pub(crate) fn next_place(&self, line: u64) -> Place {
        Place {
            line,
            row: self.import.report.rows.len() as u64 + 1,
        }
    }

    pub(crate) fn finish(mut self) -> Import {
        // Some readers find invalid rows before valid ones.
        self.import.report.rows.sort_by_key(|row| row.row);
        self.import
    }

    fn take(&mut self, place: Place, subject: &str, taken: Content) -> Result<(), ImportError> {
        let summary = summary(&taken);
        let Content { user, token, mut notes } = taken;
        if let Some(user) = user {
            notes.extend(password_note(&user));
            notes.extend(self.end_note(user.ends_s));
            self.push_user(user, place.row);
        }
        if let Some(token) = token {
            notes.extend(self.validity_note(&token));
            self.push_token(token, place.row);
        }
        self.report(place, subject, Outcome::Ok { summary }, notes)
    }

    fn report(
        &mut self,
        place: Place,
        subject: &str,
        outcome: Outcome,
        notes: Vec<Message>,
    ) -> Result<(), ImportError> {
        let rows = &mut self.import.report.rows;
        if rows.len() >= limits::ROWS {
            return Err(ImportError::TooManyRows { line: place.line });
        }
        rows.push(RowReport::new(place, subject, outcome, notes));
        Ok(())
    }

    fn refuse_duplicates(&mut self, place: Place, taken: &Content) -> Result<(), FieldError> {
        if let Some(serial) = taken.token.as_ref().and_then(identity) {
            if let Some(line) = self.serials.get(&serial) {
                return Err(FieldError::new(
                    "serial",
                    msg::value_already_in_line(quoted(&serial), line),
                    None,
                ));
            }
            self.serials.insert(serial, place.line);
        }
        if let Some(user) = &taken.user {
            let key = user.name.key();
            if let Some(line) = self.users.get(&key) {
                let problem = msg::value_already_in_line(quoted(&user.name.to_string()), line);
                return Err(FieldError::new("name", problem, None));
            }
            self.users.insert(key, place.line);
        }
        Ok(())
    }

    /// The line where this user was read before.
    pub(crate) fn line_of(&self, name: &UserName) -> Option<u64> {
        self.users.get(&name.key()).copied()
    }

    /// Whether a token with this serial was read before.
    pub(crate) fn has_serial(&self, serial: &str) -> bool {
        self.serials.contains_key(serial)
    }

    /// Says how an end date was understood.
    pub(crate) fn end_note(&self, ends_s: Option<i64>) -> Option<Message> {
        let (ends_s, now_s) = (ends_s?, self.options.now_s);
        let time = utc(ends_s.max(0).cast_unsigned().saturating_mul(1_000));
        match now_s.is_some_and(|now_s| ends_s <= now_s) {
            true => Some(msg::account_has_ended(time)),
            false => Some(msg::account_will_end(time)),
        }
    }

    fn validity_note(&self, token: &ImportedToken) -> Option<Message> {
        let now_s = self.options.now_s?;
        if token.valid_until_s.is_some_and(|until_s| until_s < now_s) {
            Some(msg::token_expired())
        } else if token.valid_from_s.is_some_and(|from_s| from_s > now_s) {
            Some(msg::token_not_valid_yet())
        } else {
            None
        }
    }
}

/// Why nothing is imported from a row.
#[derive(Debug)]
pub(crate) enum RowRefusal {
    Wrong(FieldError),
    Skipped(Message),
}

impl From<FieldError> for RowRefusal {
    fn from(wrong: FieldError) -> Self {
        RowRefusal::Wrong(wrong)
    }
}

/// What identifies a token: its serial, or a YubiKey's public ID.
fn identity(token: &ImportedToken) -> Option<String> {
    match (&token.serial, &token.kind) {
        (Some(serial), _) => Some(serial.clone()),
        (None, TokenKind::YubikeyOtp { public_id, .. }) => Some(crate::formats::encoding::to_modhex(public_id)),
        (None, _) => None,
    }
}

fn summary(taken: &Content) -> Message {
    let user = taken.user.as_ref().map(|user| match &user.password {
        Some(ImportedPassword::Clear(_)) => msg::row_user_with_password(),
        Some(ImportedPassword::Hash(hash)) => msg::row_user_with_hash(hash.scheme.name()),
        None => msg::row_user(),
    });
    let token = taken.token.as_ref().map(|token| match (&token.owner, &user) {
        (Some(owner), None) => msg::row_token_of(token.kind.summary(), quoted(&owner.to_string())),
        _ => token.kind.summary(),
    });
    let summary = user.into_iter().chain(token).reduce(msg::listed);
    summary.expect("invariant: a row has a user or a token")
}

/// A note for the operator if a password hash cannot be verified or is weak.
pub(crate) fn password_note(user: &ImportedUser) -> Option<Message> {
    let Some(ImportedPassword::Hash(hash)) = &user.password else {
        return None;
    };
    let name = hash.scheme.name();
    match (hash.is_verifiable(), hash.is_weak()) {
        (false, _) => Some(msg::hash_unsupported(name)),
        (true, true) => Some(msg::hash_weak(name)),
        (true, false) => None,
    }
}
