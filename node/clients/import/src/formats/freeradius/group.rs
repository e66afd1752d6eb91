//! `radgroupcheck`: what FreeRADIUS checks for all users of a group. An import keeps rejections and end dates.

use std::collections::BTreeMap;

use quorate_message::{FieldError, Message, msg};

use super::{
    Row,
    attribute::{self, Meaning},
};
use crate::formats::{
    fields,
    intake::{Intake, RowRefusal},
    model::ImportedUser,
    restrictions,
};

/// By name in lower case, because databases compare names so.
#[derive(Default)]
pub(super) struct RestrictedGroups(BTreeMap<String, Restriction>);

#[derive(Default)]
struct Restriction {
    is_rejected: bool,
    ends_s: Option<i64>,
}

impl RestrictedGroups {
    /// Reads a row of the table. Returns its summary.
    pub(super) fn take(&mut self, row: &Row, intake: &Intake) -> Result<Message, RowRefusal> {
        let required = |field, value: Option<_>| value.ok_or_else(|| FieldError::new(field, msg::is_empty(), None));
        let group = fields::group_name("groupname", required("groupname", row.groupname)?)?;
        let (name, op) = (required("attribute", row.attribute)?, row.op.unwrap_or(":="));
        let restriction = self.0.entry(group.to_lowercase()).or_default();
        match attribute::meaning(name, op, row.value.unwrap_or_default(), intake.options) {
            Ok(Meaning::Reject) => {
                restriction.is_rejected = true;
                Ok(msg::row_group_disabled())
            }
            Ok(Meaning::Ends(ends_s)) => {
                restriction.ends_s = restrictions::earliest(restriction.ends_s, ends_s);
                Ok(intake.end_note(ends_s).unwrap_or_else(msg::row_group))
            }
            Err(wrong) if name.eq_ignore_ascii_case("Expiration") => {
                // The date may have passed, and `--partial` imports the group's users.
                restriction.is_rejected = true;
                Err(wrong)
            }
            _ => Err(RowRefusal::Skipped(attribute::not_taken_over(name, op))),
        }
    }

    /// Whether a group applied to a login could depend on more, but a user who may have been rejected must not be
    /// accepted now.
    pub(super) fn restrict(&self, user: &mut ImportedUser) {
        for restriction in user.groups.iter().filter_map(|group| self.0.get(&group.to_lowercase())) {
            user.enabled &= !restriction.is_rejected;
            user.ends_s = restrictions::earliest(user.ends_s, restriction.ends_s);
        }
    }
}
