//! FreeRADIUS's SQL tables: `radcheck` (username, attribute, op, value), `radusergroup` (username, groupname) and
//! `radgroupcheck` (groupname, attribute, op, value), as CSV with a header or as a dump; and [`reply`], which only a
//! dump can tell from `radcheck`.
//!
//! A user consists of many rows, so each row is reported by itself, and the user is added at the end of the file. For
//! users, rlm_sql stores passwords and groups; the seed of rlm_totp is the attribute TOTP-Secret.

mod attribute;
mod group;
mod reply;

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};

pub use self::reply::{ImportedAttribute, ImportedReply, ReplyOwner};
use self::{
    attribute::{Meaning, meaning},
    group::RestrictedGroups,
    reply::Replies,
};
use crate::formats::{
    csv::Records,
    error::ImportError,
    fields::{self, OathParts},
    intake::{Intake, RowRefusal, password_note},
    model::{ImportedPassword, ImportedToken, ImportedUser, UserName},
    report::Place,
    restrictions, sql,
};
use crate::limits;

/// Columns in the order of FreeRADIUS's own schema, for dumps that do not name them.
const TABLES: [(&str, &[&str]); 5] = [
    ("radcheck", &["id", "username", "attribute", "op", "value"]),
    ("radusergroup", &["id", "username", "groupname", "priority"]),
    ("radgroupcheck", &["id", "groupname", "attribute", "op", "value"]),
    reply::TABLES[0],
    reply::TABLES[1],
];

pub(crate) const TABLE_NAMES: [&str; 5] = ["radcheck", "radusergroup", "radgroupcheck", "radreply", "radgroupreply"];

/// One row of any of the tables.
struct Row<'r> {
    username: Option<&'r str>,
    attribute: Option<&'r str>,
    op: Option<&'r str>,
    /// Not trimmed: spaces may belong to a password.
    value: Option<&'r str>,
    groupname: Option<&'r str>,
}

/// Users while their rows are collected.
#[derive(Default)]
struct Users {
    users: Vec<PendingUser>,
    by_name: BTreeMap<UserName, usize>,
    groups: RestrictedGroups,
}

struct PendingUser {
    user: ImportedUser,
    token: Option<ImportedToken>,
    /// The user's first row, and the row of the token.
    row: u64,
    token_row: u64,
}

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut users = Users::default();
    if sql::mentions(input, &TABLE_NAMES) {
        let mut replies = Replies::default();
        for row in sql::Rows::new(input, &TABLES) {
            match row {
                Ok(row) if reply::TABLES.iter().any(|(table, _)| row.table.name == *table) => {
                    replies.row(&row, intake)?
                }
                Ok(row) => {
                    replies.rank(&row);
                    let fields = || {
                        Ok(Row {
                            username: row.text("username")?,
                            attribute: row.text("attribute")?,
                            op: row.text("op")?,
                            value: row.text("value")?,
                            groupname: row.text("groupname")?,
                        })
                    };
                    users.row(row.place, fields(), intake)?;
                }
                Err((place, wrong)) => users.row(place, Err(wrong), intake)?,
            }
        }
        replies.import_into(intake);
    } else {
        read_csv(input, &mut users, intake)?;
    }
    if intake.is_empty() {
        return Err(ImportError::Unreadable(msg::file_lacks_tables(
            "radcheck, radusergroup",
        )));
    }
    users.import_into(intake);
    Ok(())
}

fn read_csv(input: &[u8], users: &mut Users, intake: &mut Intake) -> Result<(), ImportError> {
    let mut header: Option<Vec<String>> = None;
    for record in Records::of(input) {
        let record = match record {
            Ok(record) => record,
            Err((place, wrong)) => {
                users.row(intake.next_place(place.line), Err(wrong), intake)?;
                continue;
            }
        };
        let cells = record.names();
        // A second table may follow the first.
        if is_header(&cells) {
            header = Some(cells);
            continue;
        }
        let Some(columns) = &header else {
            if record.is_title() {
                continue;
            }
            let missing = msg::table_columns("username, attribute, value; username, groupname");
            return Err(crate::formats::columns::Header::missing(&record, missing));
        };
        let place = intake.next_place(record.place.line);
        let index = |name: &str| columns.iter().position(|column| column == name).unwrap_or(usize::MAX);
        let fields = || {
            if record.fields.len() != columns.len() {
                return Err(crate::formats::columns::wrong_width(record.fields.len(), columns.len()));
            }
            Ok(Row {
                username: record.text(index("username"), "username")?,
                attribute: record.text(index("attribute"), "attribute")?,
                op: record.text(index("op"), "op")?,
                value: record.verbatim(index("value"), "value")?,
                groupname: record.text(index("groupname"), "groupname")?,
            })
        };
        users.row(place, fields(), intake)?;
    }
    Ok(())
}

/// rlm_sql looks a name up with each character that is unsafe in SQL written as `=XX`, so the tables have it so.
fn user_name(stored: &str) -> Result<UserName, FieldError> {
    let is_safe = |it: &u8| !it.is_ascii() || it.is_ascii_alphanumeric() || b"@.-_: /".contains(it);
    let mut parts = stored.trim().split('=');
    let mut name = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(escaped) if !is_safe(&escaped) => {
                name.extend([char::from(escaped)].into_iter().chain(part[2..].chars()))
            }
            _ => name.extend(["=", part]),
        }
    }
    fields::user_name("username", &name)
}

/// Whether these cells are the column names of one of the tables.
pub(crate) fn is_header(cells: &[String]) -> bool {
    let has = |name: &str| cells.iter().any(|cell| cell == name);
    let has_attribute = has("attribute") && has("value");
    has("username") && (has("groupname") || has_attribute) || has("groupname") && has_attribute
}

impl Users {
    /// Processes and reports one row.
    fn row(&mut self, place: Place, row: Result<Row, FieldError>, intake: &mut Intake) -> Result<(), ImportError> {
        let row = match row {
            Ok(row) => row,
            Err(wrong) => return intake.refuse(place, "", wrong),
        };
        let subject = row.username.or(row.groupname).unwrap_or_default();
        match self.take(place.row, &row, intake) {
            Ok((summary, notes)) => intake.part(place, subject, summary, notes),
            Err(refusal) => intake.row(place, subject, Err(refusal)),
        }
    }

    fn take(&mut self, number: u64, row: &Row, intake: &Intake) -> Result<(Message, Vec<Message>), RowRefusal> {
        if row.username.is_none() && row.groupname.is_some() && row.attribute.is_some() {
            return self.groups.take(row, intake).map(|summary| (summary, Vec::new()));
        }
        let name = row
            .username
            .ok_or_else(|| FieldError::new("username", msg::is_empty(), None))?;
        let name = user_name(name)?;
        if let Some(group) = row.groupname {
            let group = fields::group_name("groupname", group)?;
            return self.add_group(number, name, group);
        }
        let attribute = row
            .attribute
            .ok_or_else(|| FieldError::new("attribute", msg::is_empty(), None))?;
        let (op, value) = (row.op.unwrap_or(":="), row.value.unwrap_or_default());
        let meaning = meaning(attribute, op, value, intake.options);
        if meaning.is_err() && attribute.eq_ignore_ascii_case("Expiration") {
            // The date may have passed, and `--partial` imports the user's other rows.
            self.of(name.clone(), number).user.enabled = false;
        }
        let meaning = meaning?;
        self.of(name, number).apply(number, attribute, meaning, intake)
    }

    fn add_group(&mut self, number: u64, name: UserName, group: String) -> Result<(Message, Vec<Message>), RowRefusal> {
        let user = &mut self.of(name, number).user;
        if user.groups.len() >= limits::GROUPS_PER_USER {
            return Err(FieldError::new("groupname", msg::exceeds_group_limit(limits::GROUPS_PER_USER), None).into());
        }
        user.groups.insert(group);
        Ok((msg::row_group(), Vec::new()))
    }

    fn of(&mut self, name: UserName, row: u64) -> &mut PendingUser {
        let next = self.users.len();
        let number = *self.by_name.entry(name.key()).or_insert(next);
        if number == next {
            self.users.push(PendingUser {
                user: ImportedUser::named(name),
                row,
                token_row: 0,
                token: None,
            });
        }
        &mut self.users[number]
    }

    /// Adds all users and their tokens to the import.
    fn import_into(self, intake: &mut Intake) {
        let mut without = 0;
        for mut pending in self.users {
            self.groups.restrict(&mut pending.user);
            without += u64::from(pending.user.password.is_none());
            if let Some(mut token) = pending.token {
                token.owner = Some(pending.user.name.clone());
                intake.push_token(token, pending.token_row);
            }
            intake.push_user(pending.user, pending.row);
        }
        if without > 0 {
            intake.note(msg::users_without_password(without));
        }
    }
}

impl PendingUser {
    fn apply(
        &mut self,
        number: u64,
        attribute: &str,
        meaning: Meaning,
        intake: &Intake,
    ) -> Result<(Message, Vec<Message>), RowRefusal> {
        match meaning {
            Meaning::Password(password) => self.password(attribute, password),
            Meaning::Reject => {
                self.user.enabled = false;
                Ok((msg::row_user_disabled(), Vec::new()))
            }
            Meaning::Ends(ends_s) => {
                self.user.ends_s = restrictions::earliest(self.user.ends_s, ends_s);
                Ok((msg::row_user(), Vec::from_iter(intake.end_note(ends_s))))
            }
            Meaning::TotpSecret(secret) => {
                if self.token.is_some() {
                    return Err(FieldError::new("attribute", msg::is_second_totp_secret(), None).into());
                }
                let kind = OathParts::default().totp();
                let summary = kind.summary();
                let notes: Vec<Message> = fields::hash_note(false, &secret).into_iter().collect();
                self.token = Some(ImportedToken::new(kind, secret));
                self.token_row = number;
                Ok((summary, notes))
            }
        }
    }

    /// A clear-text password replaces a hash, and a verifiable hash replaces one that is not. Otherwise the first one
    /// stays.
    fn password(&mut self, attribute: &str, password: ImportedPassword) -> Result<(Message, Vec<Message>), RowRefusal> {
        let rank = |password: &ImportedPassword| match password {
            ImportedPassword::Clear(_) => 2,
            ImportedPassword::Hash(hash) => u8::from(hash.is_verifiable()),
        };
        if let Some(former) = &self.user.password
            && rank(former) >= rank(&password)
        {
            return Err(RowRefusal::Skipped(msg::other_password_preferred()));
        }
        self.user.password = Some(password);
        let summary = msg::listed(msg::row_user(), Message::verbatim(attribute));
        Ok((summary, password_note(&self.user).into_iter().collect()))
    }
}
