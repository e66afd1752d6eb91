//! `radgroupcheck`: what FreeRADIUS checks for all users of a group. Of that, an import keeps who is kept out.

use std::collections::BTreeSet;

use quorate_message::{FieldError, Message, msg};

use super::{Row, attribute};
use crate::formats::{fields, intake::RowRefusal, model::ImportedUser};

/// The groups with `Auth-Type := Reject`, in lower case, because databases compare them so.
#[derive(Default)]
pub(super) struct RejectedGroups(BTreeSet<String>);

impl RejectedGroups {
    /// Reads a row of the table. Returns its summary.
    pub(super) fn take(&mut self, row: &Row) -> Result<Message, RowRefusal> {
        let group = row
            .groupname
            .ok_or_else(|| FieldError::new("groupname", msg::is_empty(), None))?;
        let group = fields::group_name("groupname", group)?;
        let name = row
            .attribute
            .ok_or_else(|| FieldError::new("attribute", msg::is_empty(), None))?;
        if !attribute::is_reject(name, row.value.unwrap_or_default()) {
            let reason = attribute::not_taken_over(name, row.op.unwrap_or(":="));
            return Err(RowRefusal::Skipped(reason));
        }
        self.0.insert(group.to_lowercase());
        Ok(msg::row_group_disabled())
    }

    /// Disables a user of one of them. Whether the group applied to a login could depend on more, but whoever may have
    /// been kept out must not come in.
    pub(super) fn disable(&self, user: &mut ImportedUser) {
        user.enabled &= !user.groups.iter().any(|group| self.0.contains(&group.to_lowercase()));
    }
}
