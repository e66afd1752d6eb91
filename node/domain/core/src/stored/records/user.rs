use std::fmt;

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::{DirectoryId, Origin, RememberedPassword, ScopeId},
        records::{
            Channel, ClientKind, CodeKind, CodeKinds, Local, Mfa, PasswordRules, Pins, Policy, Rare, Role, Trust,
            rare::with_rare_fields,
        },
    },
    values::ids::{Revision, Sealed, TokenId, UserId},
};

/// A user name: the domain and the name within it, both already canonical. Folding happens on the judging node, where
/// Unicode tables are allowed; here, names are only compared, and checked by [`crate::names`].
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct UserName {
    /// The domain; empty for the default one.
    #[n(0)]
    pub domain: Box<str>,
    /// The name within the domain.
    #[n(1)]
    pub name: Box<str>,
}

impl UserName {
    /// Combines two texts that are already canonical.
    pub fn new(domain: &str, name: &str) -> Self {
        UserName {
            domain: domain.into(),
            name: name.into(),
        }
    }

    /// Stands for the name in an index.
    pub fn digest(&self) -> [u8; 16] {
        let (domain, name) = (self.domain.as_bytes(), self.name.as_bytes());
        crate::values::digest::digest_16(b"user name", &[&(domain.len() as u64).to_be_bytes(), domain, name])
    }
}

impl fmt::Display for UserName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.domain.is_empty() {
            true => f.write_str(&self.name),
            false => write!(f, "{}@{}", self.name, self.domain),
        }
    }
}

/// A user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct User {
    /// Opaque; never reused.
    pub id: UserId,
    /// Unique in the cluster.
    pub name: UserName,
    /// The display name; may be empty.
    pub display_name: Box<str>,
    /// The sealed verifier of the local password; if there is none, no local password is ever right.
    pub password: Option<Sealed>,
    /// Set by every change of the password.
    pub password_revision: Revision,
    /// Every node rejects a disabled user.
    pub enabled: bool,
    /// The user's tokens, oldest first.
    pub tokens: Box<[TokenId]>,
    /// Wrong codes since the last right one or the last lock.
    pub code_failures: u32,
    /// Set by every administrative change to the user or one of the user's tokens.
    pub revision: Revision,
    /// Counts disables and locks of the user and the user's tokens: an accept that was remembered under an earlier
    /// epoch is void.
    pub epoch: u32,
    /// What a directory says about the user, and owns; none for a local user.
    pub origin: Option<Box<Origin>>,
    /// The user's role.
    pub role: Role,
    /// Whether the user needs more than one factor.
    pub mfa: Mfa,
    /// Whether the user may trust devices.
    pub trust: Trust,
    /// When the local password was set, in ms since 1970, by replicated time.
    pub password_changed_ms: u64,
    /// Whether the local password must be changed at the next login.
    pub must_change_password: bool,
    /// Whether the local password is still checked by another product's hash. This ends when it is right for the first
    /// time.
    pub foreign_password: bool,
    /// Whether the user has had a token that is gone now, and is therefore no newcomer.
    pub had_factor: bool,
    /// See [`User::password_origin`].
    pub password_issuer: Option<super::Issuer>,
    /// The other fields, which can be used as if they were declared here.
    pub rare: Rare<RareUserFields>,
}

/// The fields of a [`User`] that few users have set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RareUserFields {
    /// End of the lock of the second factor, in ms since 1970.
    pub locked_until_ms: Option<u64>,
    /// The token that the user last chose to have a code sent to.
    pub preferred: Option<TokenId>,
    /// The sealed verifiers of previous local passwords, newest first; as many as the policy required when the last one
    /// was set.
    pub former_passwords: Box<[Sealed]>,
    /// What administrators record about the user in addition; none if nothing.
    pub local: Option<Box<Local>>,
    /// The PIN that is required in front of every code, if the policy says so.
    pub pin: Option<Box<Pin>>,
    /// A password that the user's directory has accepted; see [`crate::Directory::recalled`].
    pub remembered: Option<Box<RememberedPassword>>,
    /// The views of lists that the user has saved in the console; none instead of an empty list.
    pub views: Option<Box<[SavedView]>>,
    /// Wrong codes on pages that ask for no password; none if there are none to count.
    pub guesses: Option<Box<Guesses>>,
    /// Until when the addresses that the directory lists are not used, because one has changed, in ms since 1970.
    pub address_wait_until_ms: Option<u64>,
    /// Wrong codes and denied pushes that count for all machines; none if there are none to count.
    pub machine_guesses: Option<Box<Guesses>>,
    /// Those that count for a single machine; none instead of an empty list.
    pub guesses_by_machine: Option<Box<[super::MachineGuesses]>>,
    /// The channel that alone was enough to reset the password. The user's own changes keep it, because they prove only
    /// the password. A reset with a factor clears it, and so does an administrator who sets the password.
    pub password_reset_by: Option<Channel>,
    /// See [`User::awaits_password`]; none instead of false.
    pub chooses_password: Option<bool>,
    /// Wrong codes and denied pushes in LDAP binds without a password; none if there are none to count.
    pub ldap_guesses: Option<Box<Guesses>>,
    /// Since when a new user of a directory waits for an automatic invitation, in ms since 1970. Any invitation or
    /// factor ends the wait.
    pub uninvited_since_ms: Option<u64>,
    /// See [`User::deadline_notes`].
    pub deadline_notes: Option<Box<super::DeadlineNotes>>,
    /// The scopes that limit the user's role, sorted; none for no limit. They stay when the user loses the role, so
    /// that no one lifts the limit by taking the role and giving it back.
    pub scopes: Option<Box<[ScopeId]>>,
    /// Set while the role and the scopes come from directory groups.
    pub mapped_role: Option<Box<super::MappedRole>>,
    /// See [`User::password_origin`].
    pub password_details: Option<Box<super::OriginDetails>>,
    /// The end date, in ms since 1970. [`crate::State::account_ends_ms`] says what applies.
    pub ends_ms: Option<u64>,
    /// The last end date that was announced to the user.
    pub announced_end_ms: Option<u64>,
    /// A time on the day when the user last logged in or was enabled. It advances only while there is an idle limit.
    pub idle_since_ms: Option<u64>,
    /// When the account ends unless the user logs in, as announced to the user, in ms since 1970.
    pub announced_idle_end_ms: Option<u64>,
    /// See [`User::address_origin`].
    pub address_confirmed_for: Option<Box<super::StaffRank>>,
    /// The restricting groups that the user has left; none if there are none.
    pub departures: Option<Box<super::Departures>>,
}

with_rare_fields! {
    User {
        0: id,
        1: name,
        2: display_name,
        3: password,
        4: password_revision,
        5: enabled,
        6: tokens,
        7: code_failures,
        9: revision,
        10: epoch,
        11: origin,
        14: password_changed_ms,
        15: must_change_password,
        16: role,
        17: mfa,
        18: trust,
        22: foreign_password,
        26: had_factor or false,
        34: password_issuer,
    }
    RareUserFields {
        8: locked_until_ms,
        12: preferred,
        13: former_passwords,
        19: local,
        20: pin,
        21: remembered,
        23: views,
        24: guesses,
        25: address_wait_until_ms,
        27: machine_guesses,
        28: password_reset_by,
        29: guesses_by_machine,
        30: ldap_guesses,
        31: uninvited_since_ms,
        32: scopes,
        33: mapped_role,
        35: password_details,
        36: address_confirmed_for,
        37: chooses_password,
        38: ends_ms,
        39: announced_end_ms,
        40: idle_since_ms,
        41: announced_idle_end_ms,
        42: deadline_notes,
        43: departures,
    }
}

/// Wrong codes that anyone can enter for a user. They lock only the pages without a password, only machines, or only
/// LDAP binds without a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct Guesses {
    /// Wrong codes since the last right one or the last lock.
    #[n(0)]
    pub failures: u32,
    /// End of the lock, in ms since 1970.
    #[n(1)]
    pub locked_until_ms: Option<u64>,
}

/// A filtered and sorted list, under a name.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SavedView {
    /// Which list, as the console calls it.
    #[n(0)]
    pub list: Box<str>,
    /// Unique among the user's views of this list.
    #[n(1)]
    pub name: Box<str>,
    /// Filters and order, as the query of the list's address.
    #[n(2)]
    pub query: Box<str>,
}

/// Digits that only the user knows.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Pin {
    /// The sealed verifier; [`crate::method::verifiers`] defines its content.
    #[n(0)]
    pub verifier: Sealed,
    /// The number of digits, by which the PIN is separated from the code after it.
    #[n(1)]
    pub digits: u8,
}

impl User {
    /// A new user: enabled, with nothing to log in with, and no special rights.
    pub fn new(id: UserId, name: UserName, display_name: Box<str>, revision: Revision, now_ms: u64) -> User {
        User {
            id,
            name,
            display_name,
            password: None,
            password_revision: revision,
            enabled: true,
            tokens: Box::default(),
            code_failures: 0,
            revision,
            epoch: 0,
            origin: None,
            role: Role::User,
            mfa: Mfa::ByRole,
            trust: Trust::ByRole,
            password_changed_ms: now_ms,
            must_change_password: false,
            foreign_password: false,
            had_factor: false,
            password_issuer: None,
            rare: Rare::default(),
        }
    }

    /// The PIN that is required in front of this user's codes, if any.
    pub fn pin_by(&self, policy: &Policy) -> Option<&Pin> {
        self.pin.as_deref().filter(|_| policy.pins != Pins::Off)
    }

    /// The language for messages to the user: the directory's, otherwise the local one. Empty if neither is set.
    pub fn language(&self) -> &str {
        let of_directory = self.origin.as_ref().map(|origin| &*origin.language);
        let kept_here = self.local.as_ref().map_or("", |local| &*local.language);
        of_directory.filter(|said| !said.is_empty()).unwrap_or(kept_here)
    }

    /// What has happened to the user in a roll-out.
    pub fn deadline_notes(&self) -> super::DeadlineNotes {
        self.deadline_notes.as_deref().copied().unwrap_or_default()
    }

    /// The name that the user's directory is asked about.
    pub fn directory_name(&self) -> &str {
        let own = self.origin.as_ref().and_then(|origin| origin.login_name.as_deref());
        own.unwrap_or(&self.name.name)
    }

    /// The other names that the user's directory lists.
    pub fn other_names(&self) -> &[UserName] {
        let names = self.origin.as_ref().and_then(|origin| origin.other_names.as_deref());
        names.unwrap_or_default()
    }

    /// Whether the user's directory, if there is one, allows the user to log in.
    pub fn is_active(&self) -> bool {
        self.origin.as_ref().is_none_or(|origin| origin.active)
    }

    /// The directory and the user's ID there. A user who has no ID in the directory is keyed by the ID here.
    pub(crate) fn person_key(&self) -> Option<(DirectoryId, Box<str>)> {
        let origin = self.origin.as_ref()?;
        let key = match origin.unique_id.is_empty() {
            true => self.id.to_string().into(),
            false => origin.unique_id.clone(),
        };
        Some((origin.directory, key))
    }

    /// Whether the local password must be changed before the user can log in.
    pub fn is_password_due(&self, rules: &PasswordRules, now_ms: u64) -> bool {
        let due_ms = rules.due_ms(self.password_changed_ms);
        let is_past = due_ms.is_some_and(|due_ms| now_ms >= due_ms);
        self.origin.is_none() && self.password.is_some() && (self.must_change_password || is_past)
    }

    /// Whether the user was created to choose a password at an invitation, and none was set or removed since.
    pub fn awaits_password(&self) -> bool {
        self.chooses_password.is_some() && self.origin.is_none()
    }

    /// A copy to edit, with a new revision.
    pub(crate) fn revised(&self, revision: Revision) -> User {
        User {
            revision,
            ..self.clone()
        }
    }

    pub(crate) fn restart_idle_period(&mut self, now_ms: u64) {
        self.idle_since_ms = Some(now_ms);
        self.announced_idle_end_ms = None;
    }

    /// Starts a new epoch, which voids remembered accepts, open questions and trusted browsers.
    pub(crate) fn void_accepts(&mut self) {
        self.epoch = self.epoch.wrapping_add(1);
    }

    /// A copy for which everything that the previous password has proven is void.
    pub(crate) fn without_password_proofs(&self, revision: Revision) -> User {
        let mut user = self.revised(revision);
        user.password_revision = revision;
        user.remembered = None;
        user
    }

    /// A copy with another local password, or none. The previous one cannot be used again, even if it is only removed.
    pub(crate) fn with_password(
        &self,
        password: Option<Sealed>,
        policy: &Policy,
        revision: Revision,
        now_ms: u64,
    ) -> User {
        let previous = self.password.iter().chain(&self.former_passwords);
        let mut user = User {
            password,
            password_revision: revision,
            password_changed_ms: now_ms,
            must_change_password: false,
            foreign_password: false,
            ..self.revised(revision)
        };
        user.former_passwords = previous.take(policy.passwords.former_kept()).cloned().collect();
        user.chooses_password = None;
        user
    }

    /// Whether anyone who receives the user's messages on this channel may have chosen the password. An invitation sent
    /// there would give them a second factor too.
    pub fn may_know_password(&self, channel: Channel) -> bool {
        let is_email = |channel| channel == Channel::Email;
        self.password_reset_by
            .is_some_and(|by| is_email(by) == is_email(channel))
    }

    /// The kinds of code that do not count beside the password, because whoever receives them may have chosen it.
    pub(crate) fn kinds_of_reset(&self) -> CodeKinds {
        CodeKinds::of(match self.password_reset_by {
            None => &[],
            Some(Channel::Email) => &[CodeKind::Email, CodeKind::Link],
            Some(Channel::Sms | Channel::Voice) => &[CodeKind::Sms, CodeKind::Voice],
        })
    }

    /// The end of the waiting period of a changed address, if it lasts at this time.
    pub fn address_wait_at(&self, now_ms: u64) -> Option<u64> {
        self.address_wait_until_ms.filter(|until_ms| now_ms < *until_ms)
    }

    /// The address that the directory lists for a channel, unless a change of it is still waiting.
    pub fn listed_address(&self, channel: Channel, now_ms: u64) -> Option<&str> {
        let is_waiting = self.address_wait_at(now_ms).is_some();
        Some(self.origin.as_ref()?.address(channel)).filter(|address| !address.is_empty() && !is_waiting)
    }

    /// The end of the later lock, if pages or binds without a password are locked at this time.
    pub fn passwordless_lock_at(&self, now_ms: u64) -> Option<u64> {
        let of_pages = self.guess_lock_at(ClientKind::LoginPage, now_ms);
        let of_binds = self.guess_lock_at(ClientKind::Ldap, now_ms);
        of_pages.max(of_binds)
    }

    /// The guesses that count at this kind of client. Machines and LDAP clients have their own, or anyone who reaches a
    /// page could lock users out of them.
    pub(crate) fn guesses_at(&self, kind: ClientKind) -> Option<&Guesses> {
        match kind {
            ClientKind::Machine => self.machine_guesses.as_deref(),
            ClientKind::Ldap => self.ldap_guesses.as_deref(),
            _ => self.guesses.as_deref(),
        }
    }

    pub(crate) fn set_guesses(&mut self, kind: ClientKind, guesses: Option<Guesses>) {
        match kind {
            ClientKind::Machine => self.machine_guesses = guesses.map(Box::new),
            ClientKind::Ldap => self.ldap_guesses = guesses.map(Box::new),
            _ => self.guesses = guesses.map(Box::new),
        }
    }

    /// The end of the lock that guesses have caused at this kind of client, if it holds at this time.
    pub fn guess_lock_at(&self, kind: ClientKind, now_ms: u64) -> Option<u64> {
        let until_ms = self.guesses_at(kind)?.locked_until_ms?;
        (now_ms < until_ms).then_some(until_ms)
    }

    /// Ends every lock, and forgets all wrong codes.
    pub(crate) fn unlock(&mut self) {
        self.code_failures = 0;
        self.locked_until_ms = None;
        self.guesses = None;
        self.machine_guesses = None;
        self.ldap_guesses = None;
        self.guesses_by_machine = None;
    }

    /// Whether the second factor is locked at this time.
    pub fn locked_at(&self, now_ms: u64) -> bool {
        self.locked_until_ms.is_some_and(|until_ms| now_ms < until_ms)
    }
}
