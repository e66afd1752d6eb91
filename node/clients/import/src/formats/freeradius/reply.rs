//! `radreply` and `radgroupreply`: what rlm_sql adds to accepts, for a user or for a group.
//!
//! rlm_sql sends a user's attributes first, then those of the user's first group that has any, in the order of
//! `radusergroup`. `Fall-Through` changes that: `No` for a user leaves out the groups, `Yes` for a group goes on to the
//! next one. Which attributes exist, and what their values look like, only the caller knows.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};

use crate::formats::{error::ImportError, fields, intake::Intake, model::UserName, quote::quoted, sql};

/// Columns in the order of FreeRADIUS's own schema.
pub(super) const TABLES: [(&str, &[&str]); 2] = [
    ("radreply", &["id", "username", "attribute", "op", "value"]),
    ("radgroupreply", &["id", "groupname", "attribute", "op", "value"]),
];

/// What accepted logins carry, of one user or one group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedReply {
    /// Whose logins.
    pub whose: ReplyOwner,
    /// At least one, in the order of the file.
    pub attributes: Vec<ImportedAttribute>,
    /// Whether the replies after this one are left out.
    pub last: bool,
}

/// Whose accepted logins carry something. Users come before groups.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReplyOwner {
    /// One user.
    User(UserName),
    /// Everyone in a group.
    Group(String),
}

/// An attribute of a reply.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedAttribute {
    /// Its name in FreeRADIUS's dictionary.
    pub name: String,
    /// The tag of a tunnel, if it is not zero.
    pub tag: Option<u8>,
    /// The value, as it is written there.
    pub value: String,
    /// Whether it is sent beside an attribute of the same name that came before.
    pub adds: bool,
    /// The row of the file, from 1.
    pub row: u64,
}

/// Replies while their rows are collected.
#[derive(Default)]
pub(super) struct Replies {
    replies: Vec<Pending>,
    by_owner: BTreeMap<ReplyOwner, usize>,
    /// The lowest priority of each group.
    priorities: BTreeMap<String, u64>,
}

struct Pending {
    reply: ImportedReply,
    falls_through: Option<bool>,
}

impl ReplyOwner {
    /// The same for every spelling, as far as ASCII goes.
    fn key(&self) -> ReplyOwner {
        match self {
            ReplyOwner::User(name) => ReplyOwner::User(name.key()),
            ReplyOwner::Group(name) => ReplyOwner::Group(name.to_ascii_lowercase()),
        }
    }
}

impl Replies {
    /// Processes and reports one row.
    pub(super) fn row(&mut self, row: &sql::Row, intake: &mut Intake) -> Result<(), ImportError> {
        let mut owner = ["username", "groupname"].into_iter();
        let subject = owner.find_map(|column| row.text(column).ok()?).unwrap_or_default();
        match self.take(row) {
            Ok(summary) => intake.part(row.place, subject, summary, Vec::new()),
            Err(wrong) => intake.refuse(row.place, subject, wrong),
        }
    }

    /// Notes where a row of `radusergroup` puts a group.
    pub(super) fn rank(&mut self, row: &sql::Row) {
        let text = |column| row.text(column).ok().flatten();
        let priority = text("priority").and_then(|priority| priority.parse().ok());
        if let (Some(group), Some(priority)) = (text("groupname"), priority) {
            let lowest = self.priorities.entry(group.to_ascii_lowercase()).or_insert(priority);
            *lowest = priority.min(*lowest);
        }
    }

    fn take(&mut self, row: &sql::Row) -> Result<Message, FieldError> {
        let missing = |field: &'static str| move || FieldError::new(field, msg::is_empty(), None);
        let whose = match row.table.name.as_str() {
            "radreply" => {
                let name = row.text("username")?.ok_or_else(missing("username"))?;
                ReplyOwner::User(super::user_name(name)?)
            }
            _ => {
                let name = row.text("groupname")?.ok_or_else(missing("groupname"))?;
                ReplyOwner::Group(fields::group_name("groupname", name)?)
            }
        };
        let attribute = row.text("attribute")?.ok_or_else(missing("attribute"))?.trim();
        let value = row.text("value")?.ok_or_else(missing("value"))?;
        let op = row.text("op")?.unwrap_or_default();
        if !matches!(op, "=" | ":=" | "+=") {
            return Err(FieldError::new("op", msg::must_be_reply_operator(quoted(op)), None));
        }
        if value.contains("%{") || value.starts_with('`') {
            return Err(FieldError::new("value", msg::is_computed_by_freeradius(), None));
        }
        let value = unquoted(value);
        if attribute.eq_ignore_ascii_case("Fall-Through") {
            let falls_through = matches!(value.to_ascii_lowercase().as_str(), "yes" | "1");
            self.of(whose).falls_through = Some(falls_through);
            return Ok(Message::verbatim(attribute));
        }
        let (name, tag) = match attribute.split_once(':') {
            None => (attribute, None),
            Some((name, tag)) => {
                let tag: u8 = tag
                    .parse()
                    .map_err(|_| FieldError::new("attribute", msg::value_has_invalid_tag(quoted(attribute)), None))?;
                (name, (tag > 0).then_some(tag))
            }
        };
        self.of(whose).reply.attributes.push(ImportedAttribute {
            name: name.to_owned(),
            tag,
            value: value.to_owned(),
            adds: op == "+=",
            row: row.place.row,
        });
        Ok(msg::row_reply(attribute))
    }

    fn of(&mut self, whose: ReplyOwner) -> &mut Pending {
        let next = self.replies.len();
        let number = *self.by_owner.entry(whose.key()).or_insert(next);
        if number == next {
            let (attributes, last) = (Vec::new(), false);
            self.replies.push(Pending {
                reply: ImportedReply {
                    whose,
                    attributes,
                    last,
                },
                falls_through: None,
            });
        }
        &mut self.replies[number]
    }

    /// Adds all replies to the import, in the order in which they count.
    pub(super) fn import_into(self, intake: &mut Intake) {
        let mut replies = self.replies;
        replies.retain(|pending| !pending.reply.attributes.is_empty());
        replies.sort_by_key(|pending| match pending.reply.whose.key() {
            ReplyOwner::User(_) => None,
            ReplyOwner::Group(group) => Some(*self.priorities.get(&group).unwrap_or(&u64::MAX)),
        });
        for Pending { reply, falls_through } in replies {
            let is_for_user = matches!(reply.whose, ReplyOwner::User(_));
            intake.push_reply(ImportedReply {
                last: !falls_through.unwrap_or(is_for_user),
                ..reply
            });
        }
    }
}

/// A value that is completely in quotes stands for what is between them.
fn unquoted(value: &str) -> &str {
    let inner = |quote| value.strip_prefix(quote)?.strip_suffix(quote);
    inner('"').or_else(|| inner('\'')).unwrap_or(value)
}
