//! The role mappings of each group. Every change to a directory's user looks up that user's groups here.

use imbl::OrdMap;

use crate::{
    stored::{
        configured::{DirectoryId, RoleMapping, RoleMappingId, RoleMappingSettings},
        state::State,
    },
    values::ids::Fingerprint,
};

/// By directory, and the digest of the group's distinguished name. No list is empty.
pub(super) type MappedGroups = OrdMap<(DirectoryId, Fingerprint), Vec<RoleMappingId>>;

impl State {
    /// The mappings of a group, including disabled ones, in no particular order.
    pub(crate) fn mappings_of_group(&self, group: (DirectoryId, Fingerprint)) -> impl Iterator<Item = &RoleMapping> {
        let ids = self.mapped_groups.get(&group).into_iter().flatten();
        ids.filter_map(|id| self.role_mapping(*id)).map(|mapping| &**mapping)
    }

    /// Updates the index for a mapping that is created, changed or deleted.
    pub(crate) fn index_mapping(
        &mut self,
        id: RoleMappingId,
        old: Option<&RoleMappingSettings>,
        new: Option<&RoleMappingSettings>,
    ) {
        if let Some(group) = old.and_then(RoleMappingSettings::group_key) {
            let mut ids = self.mapped_groups.remove(&group).unwrap_or_default();
            ids.retain(|other| *other != id);
            if !ids.is_empty() {
                self.mapped_groups.insert(group, ids);
            }
        }
        if let Some(group) = new.and_then(RoleMappingSettings::group_key) {
            self.mapped_groups.entry(group).or_default().push(id);
        }
    }
}
