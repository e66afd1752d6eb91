//! Directories, and what users know about the directory that they come from.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::{
        Object,
        values::{Values, flag, list, number, text},
    },
    limits, names,
    stored::{
        configured::{Behavior, Places, Rank, Record, Referrers, Secrets, Settings},
        permissions::Permission,
        records::{Channel, EntryName, Group, Outline, Position, User, UserName},
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Revision, Sealed, identifier},
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::require_free,
    },
};

identifier!(
    /// An external directory of users.
    DirectoryId,
    "d-"
);

/// An external directory (LDAP, Active Directory), where the users of a domain are looked up and their passwords are
/// checked. A disabled directory is not asked, so its users cannot log in wherever a password is required.
pub type Directory = Record<DirectoryId, DirectorySettings>;

/// What administrators choose about a directory.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct DirectorySettings {
    /// Unique among directories.
    #[n(0)]
    pub name: Box<str>,
    /// The domain of its users, in canonical form; empty for the default one. Unique among directories. It never
    /// changes, because users are identified by it.
    #[n(1)]
    pub domain: Box<str>,
    /// Where and how it is asked. Sealed as a whole, because it contains a password; the adapter defines the content.
    #[n(2)]
    pub adapter: Sealed,
    /// Further names of its domain.
    #[n(3)]
    pub naming: Naming,
    /// Whether its users' right passwords are remembered for an outage.
    #[n(4)]
    pub memory: PasswordMemory,
    /// What the audit may say about `adapter`.
    #[n(5)]
    pub outline: Option<Outline>,
    /// When the last complete synchronisation started, in ms since 1970. Set by the cluster.
    #[n(6)]
    pub synced_ms: Option<u64>,
    /// Whether no one has chosen how often it is synchronised. New settings of the adapter then keep the schedule.
    #[cbor(n(7), skip_if = "crate::values::codec::is_false")]
    pub has_default_schedule: bool,
    /// None until the way in which its users or groups are found is changed at level 4.
    #[n(8)]
    pub group_changes: Option<GroupChanges>,
    /// Whether users who appear after its first synchronisation are invited by email.
    #[cbor(n(9), skip_if = "crate::values::codec::is_false")]
    pub invites_new_users: bool,
    /// Only the members of these groups are invited; none instead of an empty list.
    #[n(10)]
    pub invited_groups: Option<Box<[Group]>>,
    /// The distinguished names in the bases and filters of `adapter`. Set by the cluster.
    #[n(11)]
    pub search_names: Option<Box<[EntryName]>>,
}

/// Counts the changes to how a directory's groups are found, to tell whether the stored groups follow the last one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct GroupChanges {
    /// How many there were.
    #[n(0)]
    pub made: u32,
    /// How many there were when the last complete synchronisation started. Set by the cluster.
    #[n(1)]
    pub synced: u32,
    /// Whether the search for users has changed since then, which the operator may want to preview.
    #[cbor(n(2), skip_if = "crate::values::codec::is_false")]
    pub changes_users: bool,
    /// Whether the last change has turned the lookup of groups off.
    #[cbor(n(3), skip_if = "crate::values::codec::is_false")]
    pub are_off: bool,
}

impl Settings for DirectorySettings {
    const WHAT: &'static str = "directory";
    const PERMISSION: Permission = Permission::ManageDirectories;
    const PLACES: Places = Places::new(4, 5, None);

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        if self.group_changes.is_some() || self.invites_new_users || self.invited_groups.is_some() {
            return Level::FOURTH;
        }
        match self.synced_ms.is_some() || self.has_default_schedule {
            true => Level::THIRD,
            false => self.outline.as_ref().map_or(Level::FIRST, |_| Level::SECOND),
        }
    }

    fn check(&self, state: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<DirectoryId>(&self.name);
        self.outline.iter().for_each(|outline| outline.check(&mut found));
        if !(1..=limits::SETTINGS_BYTES).contains(&self.adapter.0.len()) {
            let hint = msg::use_at_most_bytes(limits::SETTINGS_BYTES);
            found.add(Field::Settings, msg::is_too_long(), hint);
        }
        let is_domain = |domain: &str| names::is_canonical(&UserName::new(domain, "x"));
        let hint = msg::use_domain_as_typed();
        if !is_domain(&self.domain) {
            found.add(Field::Domain, msg::is_not_a_domain(), hint.clone());
        }
        let aliases = &self.naming.aliases;
        found.count(Field::Aliases, aliases.len(), limits::DOMAIN_ALIASES);
        let is_other = |alias: &str| !alias.is_empty() && *alias != *self.domain;
        if !aliases.iter().all(|alias| is_other(alias)) {
            found.add(Field::Aliases, msg::has_own_domain(), msg::list_other_domain_names());
        }
        if !aliases.is_sorted_by(|former, next| former < next) || !aliases.iter().all(|alias| is_domain(alias)) {
            found.add(Field::Aliases, msg::has_invalid_or_duplicate_domain(), hint);
        }
        let (local, hint) = (&state.policy().local_domains, msg::remove_local_domain_first());
        if local.contains(&self.domain) {
            found.add(Field::Domain, msg::is_local_domain(), hint.clone());
        }
        if aliases.iter().any(|alias| local.contains(alias)) {
            found.add(Field::Aliases, msg::has_local_domain(), hint);
        }
        let (hours, range) = (self.memory.hours, 0..=limits::REMEMBER_HOURS_MAX);
        found.within(Field::RememberHours, hours, range, msg::use_range_hours_or_zero);
        found.groups(Field::InvitedGroups, self.invited_groups());
        found
    }
}

impl Behavior for DirectoryId {
    const MAX_COUNT: usize = limits::DIRECTORIES;
    const LEVEL: Level = Level::FIRST;
    /// All have the same rank, so they are listed by ID.
    const RANK: Option<fn(&DirectorySettings) -> Rank> = Some(|_| Rank::default());
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.adapter],
        write: |settings| vec![&mut settings.adapter],
    });

    fn audit_values(directory: &Directory, _: &State, values: &mut Values) {
        let DirectorySettings {
            name,
            domain,
            adapter,
            naming,
            memory,
            outline,
            synced_ms: _,
            has_default_schedule: _,
            group_changes: _,
            invites_new_users,
            invited_groups,
            search_names: _,
        } = &directory.settings;
        values.put("name", text(name));
        values.put("enabled", flag(directory.enabled));
        values.put("domain", text(domain));
        values.put("aliases", list(&naming.aliases));
        values.put("is_default", flag(naming.is_default));
        values.put("remember_passwords_h", number(memory.hours));
        values.put("invite_new_users", flag(true).filter(|_| *invites_new_users));
        values.put("invited_groups", invited_groups.as_deref().and_then(list));
        values.connection(adapter, outline.as_ref());
    }

    /// See `check_beside_others`.
    fn obstacles<'a>(settings: &'a DirectorySettings, state: &'a State) -> Referrers<'a> {
        let aliases = settings.naming.aliases.iter();
        let users = aliases.flat_map(|alias| state.users_of_domain(alias));
        Box::new(users.map(|user| Object::User(user.id)))
    }

    /// Without hours, all passwords that are remembered now are forgotten.
    fn stored(settings: &DirectorySettings, previous: Option<&DirectorySettings>, state: &State) -> DirectorySettings {
        let hours = settings.memory.hours;
        let forgotten_ms = match previous {
            None => 0,
            Some(_) if hours == 0 => state.stamp().ms,
            Some(previous) => previous.memory.forgotten_ms,
        };
        DirectorySettings {
            domain: previous.unwrap_or(settings).domain.clone(),
            memory: PasswordMemory { hours, forgotten_ms },
            search_names: previous.and_then(|previous| previous.search_names.clone()),
            synced_ms: previous.and_then(|previous| previous.synced_ms),
            group_changes: settings.group_changes.map(|changes| GroupChanges {
                synced: previous.and_then(|it| it.group_changes).unwrap_or_default().synced,
                ..changes
            }),
            ..settings.clone()
        }
    }

    /// Each name of a domain means only one directory. Users with a name in an alias's domain could never be found
    /// again, so no user may have one.
    fn check_beside_others(self, settings: &DirectorySettings, state: &State) -> Result<(), Refusal> {
        // ID 0 stands for no directory.
        Refusal::IdTaken.unless(self != DirectoryId(0))?;
        let holder = |domain: &str| state.directory_of_domain(domain).map(|directory| directory.id);
        require_free(holder(&settings.domain), self)?;
        for alias in &settings.naming.aliases {
            require_free(holder(alias), self)?;
            Refusal::InUse.unless(state.users_of_domain(alias).next().is_none())?;
        }
        let mut defaults = state.directories().filter(|directory| directory.is_default());
        Refusal::NameTaken.unless(defaults.all(|directory| directory.id == self || !settings.is_default()))
    }

    fn other_referrers(self, state: &State) -> Referrers<'_> {
        Box::new(state.people_of(self).map(|user| Object::User(user.id)))
    }

    fn on_disabled(directory: &Directory, state: &mut State) {
        state.end_sessions_of(directory.id);
    }

    /// Passwords that were forgotten while the change was pending stay forgotten. Undoing a change to the groups is
    /// another change to them.
    fn undo(previous: &mut Directory, state: &State) {
        if let Some(current) = state.directory(previous.id).and_then(|it| it.group_changes) {
            let restored = previous.group_changes.unwrap_or_default();
            previous.settings.group_changes = Some(GroupChanges {
                are_off: restored.are_off,
                ..current
            });
            if restored.made != current.made {
                previous.settings.note_group_change();
            }
        }
        let now_ms = state.stamp().ms;
        let current_ms = state.directory(previous.id).map_or(now_ms, |it| it.memory.forgotten_ms);
        let memory = &mut previous.settings.memory;
        memory.forgotten_ms = match memory.hours {
            0 => now_ms,
            _ => memory.forgotten_ms.max(current_ms),
        };
    }
}

/// For how long right passwords of a directory's users are remembered. They are used only while none of its controllers
/// answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct PasswordMemory {
    /// The number of hours; 0 if none are remembered.
    #[n(0)]
    pub hours: u16,
    /// Passwords that were remembered up to this time are forgotten, in ms since 1970. Set by the cluster.
    #[n(1)]
    pub forgotten_ms: u64,
}

/// A password that a directory has accepted.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RememberedPassword {
    /// The sealed verifier.
    #[n(0)]
    pub verifier: Sealed,
    /// When it was accepted, in ms since 1970, by replicated time.
    #[n(1)]
    pub at_ms: u64,
}

/// Further names of a directory's domain.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Naming {
    /// The further names (the NetBIOS name, other suffixes), in canonical form, sorted. No stored user name contains
    /// one of them.
    #[n(0)]
    pub aliases: Box<[Box<str>]>,
    /// Whether a name without a domain means this one, unless a local user has that name. This applies to at most one
    /// directory.
    #[n(1)]
    pub is_default: bool,
}

impl DirectorySettings {
    /// Whether this is one of the names of its domain.
    pub fn is_called(&self, domain: &str) -> bool {
        *self.domain == *domain || self.naming.aliases.iter().any(|alias| **alias == *domain)
    }

    /// Whether a name without a domain may mean one of its users.
    pub fn is_default(&self) -> bool {
        self.naming.is_default || self.domain.is_empty()
    }

    /// Records that its groups are now found in another way. Needs level 4.
    pub fn note_group_change(&mut self) {
        let changes = self.group_changes.get_or_insert_default();
        changes.made = changes.made.wrapping_add(1);
    }

    /// Whether it has not been synchronised since its group settings changed.
    pub fn has_outdated_groups(&self) -> bool {
        self.group_changes.is_some_and(|changes| changes.made != changes.synced)
    }

    /// The groups whose new members are invited; empty for all new users.
    pub fn invited_groups(&self) -> &[Group] {
        self.invited_groups.as_deref().unwrap_or_default()
    }

    /// For how long a right password is remembered, in ms.
    pub fn memory_ms(&self) -> u64 {
        u64::from(self.memory.hours) * limits::HOUR_MS
    }
}

impl Directory {
    /// The names in its bases and filters whose entries have moved, each with the name to use instead.
    pub fn moved_names(&self) -> impl Iterator<Item = (&str, &str)> {
        let names = self.search_names.iter().flatten();
        names
            .map(|name| (&**name, name.current(self.id)))
            .filter(|(written, current)| written != current)
    }

    /// The remembered password of one of its users, as long as it may be used: not if it is too old or forgotten, and
    /// never if the user is barred.
    pub fn recalled<'a>(&self, user: &'a User, now_ms: u64) -> Option<&'a RememberedPassword> {
        let remembered = user.remembered.as_deref()?;
        let is_theirs = user.origin.as_ref().is_some_and(|origin| origin.directory == self.id);
        let is_let_in = self.enabled && user.enabled && user.is_active();
        let is_kept =
            remembered.at_ms > self.memory.forgotten_ms && now_ms < remembered.at_ms.saturating_add(self.memory_ms());
        (is_theirs && is_let_in && is_kept).then_some(remembered)
    }
}

/// What a directory says about a user.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Origin {
    #[n(0)]
    pub directory: DirectoryId,
    /// The user's ID in the directory, which survives every renaming (`entryUUID`, `objectGUID`); empty if there is
    /// none.
    #[n(1)]
    pub unique_id: Box<str>,
    /// The email address; may be empty.
    #[n(2)]
    pub mail: Box<str>,
    /// The mobile number for text messages; may be empty.
    #[n(3)]
    pub mobile: Box<str>,
    /// The language, as a BCP 47 tag; may be empty.
    #[n(4)]
    pub language: Box<str>,
    /// The user's groups, sorted.
    #[n(5)]
    pub groups: Box<[Group]>,
    /// Whether the directory allows the user to log in. It does not if the user has left it, or no longer matches
    /// its filter.
    #[n(6)]
    pub active: bool,
    /// Which entry is the user's, and which the manager's. None at the first level.
    #[n(7)]
    pub position: Option<Position>,
    /// The name that the directory is asked about, if it is not the user's name without its domain.
    #[n(8)]
    pub login_name: Option<Box<str>>,
    /// Other names that lead to this user, folded and sorted; none instead of an empty list.
    #[n(9)]
    pub other_names: Option<Box<[UserName]>>,
    /// Set if some groups are missing: none is missing that a rule up to this revision names.
    #[n(10)]
    pub groups_known_until: Option<Revision>,
    /// Attributes for clients.
    #[n(11)]
    pub attributes: Option<crate::federation::UserAttributes>,
    /// The latest password that is known of. None until the user is read at level 4.
    #[n(12)]
    pub password: Option<PasswordStamp>,
    /// The security identifier in Active Directory, such as `S-1-5-21-1-2-3-1104`.
    #[n(13)]
    pub sid: Option<Box<str>>,
    /// Whether the entry is on a server that the directory's controllers refer to.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub is_referred: bool,
    /// Whether the last read could not tell if the account is disabled or expired.
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub is_state_unknown: bool,
}

/// Tells the passwords of a directory's user apart. A greater stamp means that the password has changed. A lesser one
/// comes from a controller that the change has not reached yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Encode, Decode)]
pub struct PasswordStamp {
    /// When the password was set, in ms since 1970 by the directory's clock; 0 if the directory has never said.
    #[n(0)]
    pub set_ms: u64,
    /// Whether an administrator has since required a new password.
    #[n(1)]
    pub must_change: bool,
}

impl Origin {
    /// The level that can store it.
    pub(crate) fn required_level(&self) -> Level {
        if self.is_state_unknown {
            return LevelRule::UnknownAccountState.level();
        }
        if self.password.is_some() || self.sid.is_some() || self.is_referred {
            return Level::FOURTH.max(Group::required_level(&self.groups));
        }
        match self.login_name.is_some()
            || self.other_names.is_some()
            || self.groups_known_until.is_some()
            || self.attributes.is_some()
        {
            true => Level::THIRD,
            false => Group::required_level(&self.groups).max(self.position.map_or(Level::FIRST, |_| Level::SECOND)),
        }
    }

    /// The address for codes on this channel, as the directory spells it.
    pub fn address(&self, channel: Channel) -> &str {
        match channel {
            Channel::Sms | Channel::Voice => &self.mobile,
            Channel::Email => &self.mail,
        }
    }
}
