//! Groups, which list their members: by distinguished name (groupOfNames) or by uid (posixGroup). They may come before
//! or after their members, so memberships are assigned at the end of the file.

use std::collections::BTreeMap;

use quorate_address::dn::Dn;
use quorate_message::{FieldError, msg};

use super::entry::Entry;
use crate::formats::{error::ImportError, fields, intake::Intake, quote::quoted, text::utf8};

const GROUP: [&str; 5] = [
    "groupofnames",
    "groupofuniquenames",
    "groupofmembers",
    "posixgroup",
    "group",
];

/// Groups, and the users that they may list.
#[derive(Default)]
pub(crate) struct Groups {
    groups: Vec<Group>,
    /// The index of each user, by the key of the distinguished name and by uid.
    by_dn: BTreeMap<String, usize>,
    by_uid: BTreeMap<String, usize>,
    users: usize,
    /// The parts of each list of members that Active Directory gave in parts.
    ranges: BTreeMap<String, Vec<(u64, Option<u64>)>>,
}

struct Group {
    name: String,
    members: Vec<Member>,
}

enum Member {
    Dn(String),
    Uid(String),
}

pub(crate) fn is_group(entry: &Entry) -> bool {
    let mut classes = entry.values("objectclass");
    classes.any(|class| GROUP.iter().any(|name| class.eq_ignore_ascii_case(name.as_bytes())))
}

impl Groups {
    /// Stores and reports a group.
    pub(crate) fn read(&mut self, entry: &Entry, subject: &str, intake: &mut Intake) -> Result<(), ImportError> {
        match group(entry) {
            Ok(group) => {
                let summary = msg::row_group_of(group.members.len());
                intake.part(entry.place, subject, summary, Vec::new())?;
                if !entry.ranges.is_empty() {
                    let ranges = self.ranges.entry(group.name.clone()).or_default();
                    ranges.extend_from_slice(&entry.ranges);
                }
                self.groups.push(group);
            }
            Err(wrong) => intake.refuse(entry.place, subject, wrong)?,
        }
        Ok(())
    }

    /// Stores the user who was accepted last.
    pub(crate) fn remember_user(&mut self, entry: &Entry) {
        let number = self.users;
        self.users += 1;
        if let Ok(Some(name)) = entry.text("dn") {
            self.by_dn.insert(Dn::parse_lossy(name).key(), number);
        }
        if let Ok(Some(uid)) = entry.text("uid") {
            self.by_uid.insert(uid.to_lowercase(), number);
        }
    }

    /// Adds every user to the groups that list them.
    pub(crate) fn assign(self, intake: &mut Intake) {
        for (group, ranges) in self.ranges {
            if let Some(first) = first_missing(ranges) {
                intake.note(msg::group_members_missing(quoted(&group), first + 1));
            }
        }
        for group in &self.groups {
            let mut unknown = 0;
            for member in &group.members {
                let user = match member {
                    Member::Dn(name) => self.by_dn.get(name),
                    Member::Uid(uid) => self.by_uid.get(uid),
                };
                match user {
                    Some(user) => intake.add_group(*user, &group.name),
                    None => unknown += 1,
                }
            }
            if unknown > 0 {
                let (name, all) = (quoted(&group.name), group.members.len());
                intake.note(msg::group_members_ignored(name, unknown, all));
            }
        }
    }
}

/// The first member, from 0, that is in none of these parts of a list.
fn first_missing(mut ranges: Vec<(u64, Option<u64>)>) -> Option<u64> {
    ranges.sort_unstable_by_key(|(from, _)| *from);
    let mut next = 0;
    for (from, to) in ranges {
        match to {
            _ if from > next => break,
            None => return None,
            Some(to) => next = next.max(to.saturating_add(1)),
        }
    }
    Some(next)
}

fn group(entry: &Entry) -> Result<Group, FieldError> {
    let name = entry
        .text("cn")?
        .ok_or_else(|| FieldError::new("cn", msg::is_missing(), None))?;
    let name = fields::group_name("cn", name)?;
    let mut members = Vec::new();
    for member in entry.values("member").filter(|member| !member.is_empty()) {
        members.push(Member::Dn(Dn::parse_lossy(utf8("member", member)?).key()));
    }
    for uid in entry.values("memberuid") {
        members.push(Member::Uid(utf8("memberUid", uid)?.trim().to_lowercase()));
    }
    Ok(Group { name, members })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_in_parts_is_complete_up_to_its_star() {
        assert_eq!(first_missing(vec![(1500, None), (0, Some(1499))]), None);
        assert_eq!(first_missing(vec![(0, Some(1499))]), Some(1500));
        assert_eq!(first_missing(vec![(0, Some(1499)), (3000, None)]), Some(1500));
    }
}
