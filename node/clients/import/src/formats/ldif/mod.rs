//! LDIF (RFC 2849): the users of a directory, and their groups.
//!
//! Only records that add an entry are read; a record of changes is refused. A URL as a value is never fetched: its
//! record is invalid. For users, the attributes of inetOrgPerson (RFC 2798) and their counterparts in Active Directory
//! are read.

mod entry;
mod group;
mod person;
mod write;

use quorate_message::{FieldError, msg};

pub use self::write::{ldif, ldif_pieces};
use self::{entry::Entries, group::Groups};
use crate::formats::{
    error::ImportError,
    intake::{Intake, RowRefusal},
    quote::quoted,
};

pub(crate) fn read(input: &[u8], intake: &mut Intake) -> Result<(), ImportError> {
    let mut groups = Groups::default();
    for entry in Entries::new(input) {
        let subject = entry.subject();
        if entry.is_about_search() {
            if let Ok(Some(result)) = entry.text("result")
                && !result.starts_with('0')
            {
                let result = quoted(result);
                intake.note(msg::search_incomplete(result));
            }
            intake.row(entry.place, "", Err(RowRefusal::Skipped(msg::row_is_search_result())))?;
            continue;
        }
        let sound = match (&entry.problem, entry.text("changetype")) {
            (Some(wrong), _) => Err(wrong.clone()),
            (None, Err(wrong)) => Err(wrong),
            (None, Ok(Some(change))) if change != "add" => Err(FieldError::new(
                "changetype",
                msg::is_unsupported_except(quoted(change), "add"),
                None,
            )),
            (None, Ok(_)) => Ok(()),
        };
        match sound {
            Err(wrong) => intake.refuse(entry.place, &subject, wrong)?,
            Ok(()) if group::is_group(&entry) => groups.read(&entry, &subject, intake)?,
            Ok(()) if person::is_person(&entry) => {
                intake.row(entry.place, &subject, person::read(&entry))?;
                if intake.accepted_last() {
                    groups.remember_user(&entry);
                }
            }
            Ok(()) => {
                let reason = msg::row_is_not_a_user_or_group();
                intake.row(entry.place, &subject, Err(RowRefusal::Skipped(reason)))?;
            }
        }
    }
    groups.assign(intake);
    Ok(())
}
