//! The table of kept restrictions, and which of its rows belong to a user.

use std::{ops::Bound, sync::Arc};

use imbl::{OrdMap, OrdSet};

use crate::{
    stored::{
        records::{KeptRestrictions, User},
        state::State,
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, UserId},
    },
};

#[derive(Debug, Clone, Default)]
pub(super) struct KeptTable {
    pub(super) rows: OrdMap<UserId, Arc<KeptRestrictions>>,
    /// By entry, and by name.
    index: OrdSet<(Fingerprint, UserId)>,
}

impl State {
    /// The kept restrictions after those of this user, by ID.
    pub fn kept_restrictions_after(&self, after: Option<UserId>) -> impl Iterator<Item = &KeptRestrictions> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        self.kept.rows.range::<_, UserId>(range).map(|(_, kept)| &**kept)
    }

    /// What is kept of the user who had this ID.
    pub fn kept_restrictions(&self, user: UserId) -> Option<&KeptRestrictions> {
        self.kept.rows.get(&user).map(|kept| &**kept)
    }

    pub fn kept_restrictions_count(&self) -> usize {
        self.kept.rows.len()
    }

    /// What is kept for a directory user's entry. The name decides only if either side has no unique ID.
    pub(crate) fn kept_for(&self, user: &User) -> Vec<&KeptRestrictions> {
        if self.kept.rows.is_empty() || user.origin.is_none() {
            return Vec::new();
        }
        let entry = self.entry_key(user);
        let by_name = self.kept_by(name_key(&user.name.to_string()));
        let by_name = by_name.filter(|kept| kept.entry.is_none() || entry.is_none());
        by_name
            .chain(entry.into_iter().flat_map(|key| self.kept_by(key)))
            .collect()
    }

    /// Stands for a user's entry, if it has a unique ID. It stays the same if the directory is deleted and added again.
    pub(crate) fn entry_key(&self, user: &User) -> Option<Fingerprint> {
        let origin = user.origin.as_deref().filter(|origin| !origin.unique_id.is_empty())?;
        let domain = self.directory(origin.directory)?.domain.as_bytes();
        let parts: [&[u8]; 3] = [domain, &[0], origin.unique_id.as_bytes()];
        Some(Fingerprint(digest_16(b"kept entry", &parts)))
    }

    fn kept_by(&self, key: Fingerprint) -> impl Iterator<Item = &KeptRestrictions> {
        let found = self.kept.index.range((key, UserId(0))..=(key, UserId(u64::MAX)));
        found.filter_map(move |(_, user)| self.kept_restrictions(*user))
    }

    pub(crate) fn put_kept_restrictions(&mut self, kept: Arc<KeptRestrictions>) {
        self.drop_kept_restrictions(kept.user);
        let table = Arc::make_mut(&mut self.kept);
        for key in keys(&kept) {
            table.index.insert((key, kept.user));
        }
        table.rows.insert(kept.user, kept);
    }

    pub(crate) fn drop_kept_restrictions(&mut self, user: UserId) {
        let table = Arc::make_mut(&mut self.kept);
        let Some(kept) = table.rows.remove(&user) else { return };
        for key in keys(&kept) {
            table.index.remove(&(key, user));
        }
    }
}

fn keys(kept: &KeptRestrictions) -> impl Iterator<Item = Fingerprint> {
    kept.entry.into_iter().chain([name_key(&kept.name)])
}

fn name_key(name: &str) -> Fingerprint {
    Fingerprint(digest_16(b"kept name", &[name.as_bytes()]))
}
