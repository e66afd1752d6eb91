//! Every place where the configuration names entries of a directory. A new one is listed twice here: for reading, and
//! for writing.

use std::{collections::BTreeSet, iter::repeat, sync::Arc};

use crate::{
    audit::Object,
    stored::{
        configured::{ApplicationId, ConfiguredKind, ConfiguredRecord, DirectoryId, RuleAction},
        event::Event,
        records::{EntryName, EntryTie, Group, NameKind},
        state::State,
    },
    values::level::LevelRule,
};

impl State {
    /// The groups that rules, clients, applications, reply rules, directories and scopes name. Some may be repeated.
    pub fn named_groups(&self) -> impl Iterator<Item = &Group> {
        self.group_uses().map(|(_, group)| group)
    }

    /// The same, each with the object that names it.
    pub fn group_uses(&self) -> impl Iterator<Item = (Object, &Group)> {
        let rules = self
            .rules()
            .flat_map(|it| repeat(Object::Rule(it.id)).zip(&it.when.groups));
        let clients = self
            .clients()
            .flat_map(|it| repeat(Object::Client(it.id)).zip(it.named_groups()));
        let approvers = self
            .applications()
            .filter_map(|it| Some((Object::Application(it.id), it.approval.as_ref()?.group.as_ref()?)));
        let waves = self
            .applications()
            .flat_map(|it| repeat(Object::Application(it.id)).zip(it.waves().iter().map(|wave| &wave.group)));
        let replies = self
            .reply_rules()
            .flat_map(|it| repeat(Object::ReplyRule(it.id)).zip(&it.when.groups));
        let mapped = self.clients().flat_map(|it| {
            let rules = it.attribute_rules().iter();
            rules.filter_map(move |rule| Some((Object::Client(it.id), rule.if_group.as_ref()?)))
        });
        let invited = self
            .directories()
            .flat_map(|it| repeat(Object::Directory(it.id)).zip(it.invited_groups()));
        let scopes = self
            .scopes()
            .flat_map(|it| repeat(Object::Scope(it.id)).zip(&it.groups));
        let roles = self.role_mappings().map(|it| (Object::RoleMapping(it.id), &it.group));
        rules
            .chain(clients)
            .chain(mapped)
            .chain(approvers)
            .chain(waves)
            .chain(replies)
            .chain(invited)
            .chain(roles)
            .chain(scopes)
    }

    /// The names of every kind. Some may be repeated.
    pub fn name_uses(&self) -> impl Iterator<Item = (Object, NameKind, &EntryName)> {
        let groups = self
            .group_uses()
            .map(|(object, group)| (object, NameKind::Group, group.name()));
        let users = self
            .rules()
            .filter_map(|it| Some((Object::Rule(it.id), NameKind::Users, it.when.user.as_ref()?)));
        let accounts = self
            .clients()
            .flat_map(|it| repeat(Object::Client(it.id)).zip(it.ldap.iter().flat_map(|ldap| &ldap.exempt_dns)));
        let searches = self
            .directories()
            .flat_map(|it| repeat(Object::Directory(it.id)).zip(it.search_names.iter().flatten()));
        let entries = accounts
            .chain(searches)
            .map(|(object, name)| (object, NameKind::Entry, name));
        groups.chain(users).chain(entries)
    }

    /// The unique IDs of the groups that count wherever they move: those of distinguished names and of refusals.
    pub fn followed_groups(&self, directory: DirectoryId) -> impl Iterator<Item = &str> {
        let bindings = self.group_uses().filter_map(move |(object, group)| {
            let binding = group.name().binding(directory)?;
            (binding.is_exact || self.is_refusal(object)).then_some(binding)
        });
        let entries = bindings.flat_map(|it| &it.entries);
        entries
            .filter(|it| it.tie != EntryTie::Unrelated && !it.unique_id.is_empty())
            .map(|it| &*it.unique_id)
    }

    /// Whether a member of this group can be worse off because the object names it. There is no wildcard, so a new kind
    /// of object has to be decided.
    pub fn may_restrict(&self, object: Object, group: &Group) -> bool {
        if !self.level().has(LevelRule::EmptiedGroups) {
            return self.is_refusal(object);
        }
        let Some((kind, id)) = object.kind_and_number() else {
            return false;
        };
        match kind {
            // The application that it chooses may be stronger than the alternative.
            ConfiguredKind::Rule => true,
            ConfiguredKind::Application => {
                let application = self.application(ApplicationId(id));
                application.is_some_and(|it| it.waves().iter().any(|wave| wave.group.eq_ignore_ascii_case(group)))
            }
            // Their groups only grant something.
            ConfiguredKind::Client
            | ConfiguredKind::Directory
            | ConfiguredKind::ReplyRule
            | ConfiguredKind::Scope
            | ConfiguredKind::RoleMapping => false,
            // These name no groups.
            ConfiguredKind::Gateway
            | ConfiguredKind::Captcha
            | ConfiguredKind::ResetProfile
            | ConfiguredKind::Portal
            | ConfiguredKind::GeoProfile
            | ConfiguredKind::SyslogProfile
            | ConfiguredKind::SigningKey
            | ConfiguredKind::OauthClient
            | ConfiguredKind::RiskPolicy
            | ConfiguredKind::AddressSource
            | ConfiguredKind::TlsProfile
            | ConfiguredKind::Upstream
            | ConfiguredKind::AlertRule
            | ConfiguredKind::AlertReceiver
            | ConfiguredKind::SyslogServer
            | ConfiguredKind::AttestationSource => false,
        }
    }

    /// Whether the object is a rule that refuses logins.
    pub fn is_refusal(&self, object: Object) -> bool {
        matches!(object, Object::Rule(id) if self.rule(id).is_some_and(|it| it.then == RuleAction::Refuse))
    }

    /// Stores a record. Its qualified names are marked, because [`Group::means`] does not know the level.
    pub(crate) fn save_tracked(&mut self, mut record: ConfiguredRecord) {
        if self.level().has(LevelRule::BoundNames) {
            for group in record.places_mut().0.into_iter().filter(|it| it.is_qualified()) {
                group.name_mut().bindings_mut();
            }
        }
        self.save(&record);
    }

    /// Marks the qualified names that were stored at an earlier level.
    pub(crate) fn track_names(&mut self) {
        if !self.level().has(LevelRule::BoundNames) {
            return;
        }
        let untracked = self
            .group_uses()
            .filter(|(_, it)| it.is_qualified() && !it.name().is_tracked());
        let objects = BTreeSet::from_iter(untracked.map(|(object, _)| object));
        for object in objects {
            if let Some(record) = ConfiguredRecord::find(object, self) {
                self.save_tracked(record);
            }
        }
    }
}

impl Event {
    /// Gives the names in a saved record the bindings that they have now. Saving a name again confirms nothing.
    pub(crate) fn keeping_bindings(mut self, state: &State) -> Self {
        if let Event::Saved(record) = &mut self
            && let Some(mut stored) = ConfiguredRecord::find(record.as_any().object(), state)
        {
            for (kind, known) in stored.names_mut() {
                record.with_name(kind, known, |name| name.copy_bindings(known));
            }
        }
        self
    }
}

impl ConfiguredRecord {
    /// Changes a name wherever the record has it.
    pub(crate) fn with_name(&mut self, kind: NameKind, text: &str, mut change: impl FnMut(&mut EntryName)) {
        for (own, name) in self.names_mut() {
            if own == kind && name.eq_ignore_ascii_case(text) {
                change(name);
            }
        }
    }

    /// The entries of all its names, as the audit shows them.
    pub(crate) fn into_entries(mut self) -> Vec<String> {
        let names = self.names_mut();
        let entries = names.iter().flat_map(|it| it.1.bindings()).flat_map(|it| &it.entries);
        entries.map(ToString::to_string).collect()
    }

    fn names_mut(&mut self) -> Vec<(NameKind, &mut EntryName)> {
        let (groups, mut names) = self.places_mut();
        names.extend(groups.into_iter().map(|group| (NameKind::Group, group.name_mut())));
        names
    }

    /// Its groups, and its other names.
    fn places_mut(&mut self) -> (Vec<&mut Group>, Vec<(NameKind, &mut EntryName)>) {
        let (mut groups, mut others) = (Vec::<&mut Group>::new(), Vec::<(NameKind, &mut EntryName)>::new());
        match self {
            Self::Rule(it) => {
                let when = &mut Arc::make_mut(it).settings.when;
                groups.extend(when.groups.iter_mut());
                others.extend(when.user.iter_mut().map(|name| (NameKind::Users, name)));
            }
            Self::Client(it) => {
                let client = &mut Arc::make_mut(it).settings;
                groups.extend(client.entrance.required_groups.iter_mut());
                groups.extend(client.isolation.iter_mut().flat_map(|it| it.groups.iter_mut()));
                let attributes = client.federation.iter_mut().flat_map(|it| it.attributes.iter_mut());
                groups.extend(attributes.filter_map(|it| it.if_group.as_mut()));
                let accounts = client.ldap.iter_mut().flat_map(|it| it.exempt_dns.iter_mut());
                others.extend(accounts.map(|name| (NameKind::Entry, name)));
            }
            Self::Directory(it) => {
                let directory = &mut Arc::make_mut(it).settings;
                groups.extend(directory.invited_groups.iter_mut().flatten());
                others.extend(
                    directory
                        .search_names
                        .iter_mut()
                        .flatten()
                        .map(|name| (NameKind::Entry, name)),
                );
            }
            Self::Application(it) => {
                let application = &mut Arc::make_mut(it).settings;
                groups.extend(application.approval.as_mut().and_then(|it| it.group.as_mut()));
                let waves = application.rollout.iter_mut().flat_map(|it| it.waves.iter_mut());
                groups.extend(waves.map(|wave| &mut wave.group));
            }
            Self::ReplyRule(it) => groups.extend(Arc::make_mut(it).settings.when.groups.iter_mut()),
            Self::Scope(it) => groups.extend(Arc::make_mut(it).settings.groups.iter_mut()),
            Self::RoleMapping(it) => groups.push(&mut Arc::make_mut(it).settings.group),
            _ => {}
        }
        (groups, others)
    }
}
