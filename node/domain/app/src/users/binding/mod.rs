//! Looks up the configured names in a directory, and stores which entries they have (ADR 80).
//!
//! A lookup that fails changes nothing: the names keep their entries until the next one.

mod found_entries;

use std::collections::BTreeSet;
use std::sync::Arc;

use quorate_core::audit::Object;
use quorate_core::command::{BindNames, Rebinding};
use quorate_core::references::{Binding, EntryName, NameKind};
use quorate_core::{Command, Directory, DirectoryId, Group, LevelRule, NodeId, Origin, RuleAction, State};
use tokio::sync::Mutex;
use tokio::time::Instant;

use self::found_entries::FoundEntries;
use crate::limits;
use crate::ports::propose::{batches_by_size, propose_until_known};
use crate::ports::{Deps, Directories, EntryQuery, Replica};
use crate::users::groups::{group_with_keys, spellings};

#[derive(Clone)]
pub(crate) struct NameBinder {
    replica: Arc<dyn Replica>,
    directories: Arc<dyn Directories>,
    node: NodeId,
}

/// A name of one object.
struct Wanted {
    object: Object,
    name: Group,
    previous: Option<Binding>,
    /// False if the name cannot mean an entry of this directory.
    applies: bool,
}

type Selection<'a> = &'a (dyn Fn(&Wanted) -> bool + Sync);

impl NameBinder {
    pub(crate) fn new(deps: &Deps) -> Self {
        Self {
            replica: Arc::clone(&deps.replica),
            directories: Arc::clone(&deps.directories),
            node: deps.node,
        }
    }

    /// Looks up every name. The bases come first, because the search for groups depends on them.
    pub(crate) async fn bind_all(&self, directory: DirectoryId) {
        let deadline = Instant::now() + limits::NAMES_LOOKUP;
        for kind in [NameKind::Entry, NameKind::Group] {
            self.bind(directory, kind, &|_| true, deadline).await;
        }
    }

    /// Looks up the names that were just saved, in one object or in any. A directory's own names wait for its
    /// synchronisation, so that saving it does not try the service account.
    pub(crate) async fn bind_new(&self, object: Option<Object>) {
        let is_new = |it: &Wanted| {
            it.previous.is_none()
                && object.is_none_or(|object| object == it.object)
                && !matches!(it.object, Object::Directory(_))
        };
        let directories = Vec::from_iter(self.replica.state().directories().map(|it| it.id));
        let deadline = Instant::now() + limits::DIRECTORY_LOOKUP;
        for directory in directories {
            let deadline = deadline.min(Instant::now() + limits::OPTIONAL_LOOKUP);
            for kind in [NameKind::Group, NameKind::Entry] {
                self.bind(directory, kind, &is_new, deadline).await;
            }
        }
    }

    /// Looks up the names in rules that restrict a user because of a group which they do not know yet. Call this before
    /// the user is stored: the stored groups tell a renamed group from a new one. That reads all users, so only
    /// the login that gets the `turn` does it.
    pub(crate) async fn bind_for_login(&self, origin: &Origin, turn: &Mutex<()>, deadline: Instant) {
        let rules = rules_with_strangers(&self.replica.state(), origin);
        if !rules.is_empty()
            && let Ok(_turn) = turn.try_lock()
        {
            let deadline = deadline.min(Instant::now() + limits::OPTIONAL_LOOKUP);
            let is_concerned = |it: &Wanted| rules.contains(&it.object);
            self.bind(origin.directory, NameKind::Group, &is_concerned, deadline)
                .await;
        }
    }

    /// Looks up the bound names in a directory's bases and filters. Returns false if that fails.
    pub(crate) async fn bind_searches(&self, directory: DirectoryId, deadline: Instant) -> bool {
        let is_own = |it: &Wanted| it.object == Object::Directory(directory) && it.previous.is_some();
        self.bind(directory, NameKind::Entry, &is_own, deadline).await
    }

    /// Returns false if the directory or the cluster fails.
    async fn bind(&self, id: DirectoryId, kind: NameKind, selection: Selection<'_>, deadline: Instant) -> bool {
        let state = self.replica.state();
        let can_store = state.level().has(LevelRule::BoundNames) && state.isolation().is_none();
        let Some(directory) = state.directory(id).filter(|it| it.enabled && can_store) else {
            return true;
        };
        let mut wanted = self.wanted(&state, directory, kind);
        wanted.retain(|it| (it.applies || it.previous.is_some()) && selection(it));
        if wanted.is_empty() {
            return true;
        }
        let Some(listed) = self
            .directories
            .locate(directory, &query(kind, &wanted), deadline)
            .await
        else {
            tracing::info!(directory = %directory.name, "cannot look up the configured names in a directory");
            return false;
        };
        let read = Arc::clone(&state);
        let batches = crate::run_blocking(move || {
            let mut found = FoundEntries::new(&read, id, listed);
            if kind == NameKind::Group {
                found.add_stored(&read);
            }
            let changed = wanted.into_iter().filter_map(|it| it.rebinding(&read, kind, &found));
            batches_by_size(changed, Rebinding::encoded_len)
        });
        for names in batches.await.unwrap_or_default() {
            let command = Command::BindNames(BindNames {
                node: self.node,
                directory: id,
                names,
            });
            if self.commit(&command, deadline).await.is_none() {
                tracing::warn!(directory = %directory.name, "cannot store the entries of configured names");
                return false;
            }
        }
        true
    }

    async fn commit(&self, command: &Command, deadline: Instant) -> Option<()> {
        let proposed = propose_until_known(&*self.replica, command, deadline).await.ok()?;
        self.replica.wait_applied(proposed.index, deadline).await.ok()
    }

    fn wanted(&self, state: &State, directory: &Directory, kind: NameKind) -> Vec<Wanted> {
        match kind {
            NameKind::Group if self.directories.reads_groups(directory) => groups(state, directory.id),
            NameKind::Entry => {
                let searched = self.directories.search_names(directory);
                searched.map_or_else(Vec::new, |searched| entries(state, directory, &searched))
            }
            NameKind::Group | NameKind::Users => Vec::new(),
        }
    }
}

impl Wanted {
    /// `None` if nothing has changed.
    fn rebinding(self, state: &State, kind: NameKind, found: &FoundEntries) -> Option<Rebinding> {
        let binding = self
            .applies
            .then(|| found.binding(state, self.object, &self.name, self.previous.as_ref()));
        // The service account need not be able to read a base or another service account.
        let binding = binding.filter(|it| kind == NameKind::Group || !it.entries.is_empty());
        (binding != self.previous).then(|| Rebinding {
            object: self.object,
            kind,
            name: Box::from(&*self.name),
            previous: self.previous,
            binding,
        })
    }
}

fn groups(state: &State, directory: DirectoryId) -> Vec<Wanted> {
    let all = state.group_uses().map(|(object, group)| Wanted {
        object,
        name: group.clone(),
        previous: group.name().binding(directory).cloned(),
        applies: match object {
            Object::RoleMapping(id) => state.role_mapping(id).is_some_and(|it| it.directory == directory),
            Object::Directory(id) if id != directory => false,
            _ => group.can_be_in(directory),
        },
    });
    all.collect()
}

/// Service accounts, and the names in the directory's searches, which are now `searched`.
fn entries(state: &State, directory: &Directory, searched: &[String]) -> Vec<Wanted> {
    let own = Object::Directory(directory.id);
    let wanted = |object: Object, name: &EntryName| Wanted {
        object,
        name: group_with_keys(state, name),
        previous: name.binding(directory.id).cloned(),
        applies: match object {
            Object::Client(id) => state.client(id).and_then(|it| it.ldap.as_ref()?.directory) == Some(directory.id),
            _ => object == own && searched.iter().any(|it| it.eq_ignore_ascii_case(name)),
        },
    };
    let is_stored = |name: &str| {
        directory
            .search_names
            .iter()
            .flatten()
            .any(|it| it.eq_ignore_ascii_case(name))
    };
    let new = searched.iter().filter(|name| !is_stored(name));
    let stored = state.name_uses().filter(|it| it.1 == NameKind::Entry);
    let mut all = Vec::from_iter(stored.map(|(object, _, name)| wanted(object, name)));
    all.extend(new.map(|name| wanted(own, &EntryName::from(name.as_str()))));
    all.retain(|it| it.name.entry_in(directory.id).is_some());
    all
}

fn query(kind: NameKind, wanted: &[Wanted]) -> EntryQuery {
    let is_for_groups = kind == NameKind::Group;
    let (mut names, mut ids) = (BTreeSet::<&str>::new(), BTreeSet::<&str>::new());
    for it in wanted.iter().filter(|it| it.applies) {
        names.extend(spellings(&it.name).take(if is_for_groups { 2 } else { 1 }));
        for entry in it.previous.iter().flat_map(|it| &it.entries) {
            names.insert(&entry.name);
            ids.insert(&entry.unique_id);
        }
    }
    let owned =
        |texts: BTreeSet<&str>| Vec::from_iter(texts.into_iter().filter(|it| !it.is_empty()).map(str::to_owned));
    EntryQuery {
        is_for_groups,
        names: owned(names),
        unique_ids: owned(ids),
    }
}

fn rules_with_strangers(state: &State, origin: &Origin) -> BTreeSet<Object> {
    let meets_stranger = |wanted: &Group| {
        let known = wanted
            .name()
            .binding(origin.directory)
            .map_or(&[][..], |it| &it.entries[..]);
        let mut matching = origin
            .groups
            .iter()
            .filter(|it| wanted.may_mean(it, Some(origin.directory)));
        matching.any(|group| group.id().is_some() && known.iter().all(|it| it.id != group.id()))
    };
    let rules = state.rules().filter(|rule| {
        let mut groups = rule.when.groups.iter();
        rule.enabled && groups.any(|it| (rule.then == RuleAction::Refuse || it.is_bound()) && meets_stranger(it))
    });
    rules.map(|rule| Object::Rule(rule.id)).collect()
}
