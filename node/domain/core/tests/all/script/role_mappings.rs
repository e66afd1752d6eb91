//! Role mappings in scripts.

use quorate_core::{Change, DirectoryId, Group, GroupKeys, RoleMappingId, RoleMappingSettings, references::EntryId};

use super::words::{Words, id};

/// `create-role-mapping NAME [directory=hq] [group=it/NAME] role=helpdesk [scopes=a,b]`
pub fn settings(words: &Words, name: Box<str>) -> RoleMappingSettings {
    RoleMappingSettings {
        directory: DirectoryId(id(&words.or("directory", "hq"))),
        group: group(&words.or("group", &format!("it/{name}"))),
        role: super::roles::role(words).unwrap_or_default(),
        scopes: super::scopes::held(words),
        name,
    }
}

/// `it/desk` is the group `desk` with a distinguished name of its own. A name without a slash has none.
/// `it/desk:7` also has the unique ID 7.
pub fn group(path: &str) -> Group {
    let (path, unique_id) = path.split_once(':').unwrap_or((path, ""));
    let Some((_, name)) = path.split_once('/') else {
        return path.into();
    };
    let keys = GroupKeys {
        entry: Some(GroupKeys::digest(path)),
        id: EntryId::of(unique_id),
        ..GroupKeys::default()
    };
    Group::new(name, keys)
}

pub fn samples() -> [Change; 5] {
    let words = Words::parse("role=helpdesk scopes=clinic,labs");
    crate::samples::federation::changes_of(RoleMappingId(9), settings(&words, "desk".into()))
}
