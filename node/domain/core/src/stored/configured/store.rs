//! How the state holds the objects of one kind, and the only functions that write them.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use crate::{
    audit::Object,
    stored::{
        configured::{AnyRecord, Behavior, Record, RecordOf, Settings},
        proxy::HttpProxy,
        state::{State, Table},
    },
    values::ids::Sealed,
};

/// The objects of one kind, with their indexes. The indexes hold IDs as numbers, so that all kinds share their code.
#[derive(Debug, Clone)]
pub(crate) struct Store<Id, S> {
    records: Table<u64, Arc<Record<Id, S>>>,
    names: OrdMap<Box<str>, u64>,
    /// Empty if the kind is listed by name.
    ranks: OrdSet<(Rank, u64)>,
}

/// The place of an object in the list of its kind.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rank {
    /// The objects of one group can be read without looking at the others.
    pub group: u64,
    pub position: u32,
}

impl Rank {
    /// For kinds that have no groups.
    pub fn at(position: u32) -> Self {
        Rank { group: 0, position }
    }
}

impl<Id, S> Default for Store<Id, S> {
    fn default() -> Self {
        Store {
            records: Table::default(),
            names: OrdMap::new(),
            ranks: OrdSet::new(),
        }
    }
}

impl<Id: Behavior<Settings = S>, S: Settings> Store<Id, S> {
    pub fn count(&self) -> usize {
        self.records.len()
    }

    pub fn find(&self, id: Id) -> Option<&Arc<Record<Id, S>>> {
        self.records.get(&id.into())
    }

    pub fn named(&self, name: &str) -> Option<&Arc<Record<Id, S>>> {
        self.find(Id::from(*self.names.get(name)?))
    }

    pub fn by_id(&self) -> impl Iterator<Item = &Arc<Record<Id, S>>> {
        self.records.values()
    }

    /// By rank if the kind has one, otherwise by name.
    pub fn listed(&self) -> impl Iterator<Item = &Arc<Record<Id, S>>> {
        let mut by_name = Id::RANK.is_none().then(|| self.names.values());
        let mut by_rank = Id::RANK.is_some().then(|| self.ranks.iter());
        std::iter::from_fn(move || match &mut by_name {
            Some(ids) => self.find(Id::from(*ids.next()?)),
            None => self.find(Id::from(by_rank.as_mut()?.next()?.1)),
        })
    }

    /// The objects whose rank has this group.
    pub fn group(&self, group: u64) -> impl Iterator<Item = &Arc<Record<Id, S>>> {
        let bound = |position: u32, id: u64| (Rank { group, position }, id);
        let ranks = self.ranks.range(bound(0, 0)..=bound(u32::MAX, u64::MAX));
        ranks.filter_map(|(_, id)| self.find(Id::from(*id)))
    }

    /// The objects that refer to another one.
    pub fn referring_to(&self, object: Object) -> impl Iterator<Item = Object> {
        // Most kinds cannot refer to it, and some have too many objects to read without need.
        let can_refer = (Id::REFERENCES.iter()).any(|(kind, _)| object.configured() == Some(*kind));
        let candidates = can_refer.then(|| self.listed()).into_iter().flatten();
        let found = candidates.filter(move |record| record.refers_to(object));
        found.map(|record| record.id.object())
    }

    fn insert(&mut self, record: Arc<Record<Id, S>>) -> Option<Arc<Record<Id, S>>> {
        let old = self.remove(record.id);
        self.names.insert(record.settings.name().into(), record.id.into());
        if let Some(rank) = Id::RANK {
            self.ranks.insert((rank(&record.settings), record.id.into()));
        }
        self.records.insert(record.id.into(), record);
        old
    }

    fn remove(&mut self, id: Id) -> Option<Arc<Record<Id, S>>> {
        let old = self.records.remove(&id.into())?;
        self.names.remove(old.settings.name());
        if let Some(rank) = Id::RANK {
            self.ranks.remove(&(rank(&old.settings), id.into()));
        }
        Some(old)
    }
}

impl State {
    /// Stores a record and updates the indexes, without any further effect.
    pub(crate) fn put_record<Id: Behavior>(&mut self, record: Arc<RecordOf<Id>>) {
        let old = Id::store_mut(self).insert(record.clone());
        let old = old.as_ref().map(|old| &old.settings);
        record.id.reindex(old, Some(&record.settings), self);
    }

    /// Stores a record that a command has saved.
    pub(super) fn save_record<Id: Behavior>(&mut self, record: &Arc<RecordOf<Id>>) {
        if !record.enabled {
            Id::on_disabled(record, self);
        }
        self.put_record::<Id>(record.clone());
    }

    pub(crate) fn drop_record<Id: Behavior>(&mut self, id: Id) {
        if let Some(old) = Id::store_mut(self).remove(id) {
            id.reindex(Some(&old.settings), None, self);
        }
    }

    /// Changes the sealed fields of an object in place.
    pub(super) fn with_secrets<Id: Behavior>(&mut self, id: Id, change: impl Fn(&mut Sealed)) {
        if let Some(record) = Id::store_mut(self).records.get_mut(&id.into()) {
            change_secrets::<Id>(Arc::make_mut(record), change);
        }
    }

    /// The same for every object of a kind whose proxy has a password.
    pub(super) fn with_secrets_of_proxied<Id: Behavior>(&mut self, change: impl Fn(&mut Sealed)) {
        let all = Id::store_mut(self).records.values();
        let proxied = all.filter(|it| it.settings.proxy().and_then(HttpProxy::password).is_some());
        let ids: Vec<Id> = proxied.map(|it| it.id).collect();
        for id in ids {
            self.with_secrets(id, &change);
        }
    }
}

/// Changes the sealed fields of an object, including the password of its proxy.
pub(crate) fn change_secrets<Id: Behavior>(record: &mut RecordOf<Id>, change: impl Fn(&mut Sealed)) {
    if let Some(secrets) = Id::SECRETS {
        (secrets.write)(&mut record.settings).into_iter().for_each(&change);
    }
    if let Some(password) = record.settings.proxy_mut().and_then(HttpProxy::password_mut) {
        change(password);
    }
}
