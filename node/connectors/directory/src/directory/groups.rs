//! The groups of a person.
//!
//! Groups are followed upwards, level by level: which groups have one of these as a member? A group is looked up only
//! once, so cycles end; depth and number are bounded, and a result that reaches a bound is marked as cut. Active
//! Directory's own rule for nested groups (LDAP_MATCHING_RULE_IN_CHAIN) is not used: in a large domain it can take
//! longer than a login may.
//!
//! In Active Directory, nesting also leads through groups that the base or the filter excludes. A primary group does
//! not list its members, so it is found by its SID and looked up like the person.
//!
//! In other directories, nesting through excluded groups leads only to followed groups, and grants nothing.
//!
//! A person from a referral has the groups on that server, and the controller's groups that contain the person or one
//! of those groups.

use std::{collections::HashSet, sync::Arc};

use quorate_address::dn::{self, Dn};
use tokio::time::Instant;

use super::{Directory, SearchSettings, find::Hit, followed_groups::FollowedGroups, referral::Location};
use crate::{
    active_directory,
    attempt::Attempt,
    connection::{Connection, Entry, Query},
    failure::Failure,
    filter, group_cache,
    limits::{GROUP_DEPTH_MAX, GROUPS_MAX, GROUPS_PER_SEARCH, UNIQUE_ID_BYTES_MAX},
    person::{Group, Person},
    settings::{Groups, Kind, MemberFormat},
};

pub(super) const NAMING_CONTEXTS: &str = "namingContexts";

/// The name of a group, and the unique IDs that servers assign. The attribute that is configured for users may be one
/// that groups lack, or that their owners can set.
pub(super) const ATTRIBUTES: [&str; 4] = ["cn", "entryUUID", "nsUniqueId", "objectGUID"];

/// Matches every entry.
const ANY_ENTRY: &str = "(objectClass=*)";

/// The result code insufficientAccessRights (RFC 4511 §4.1.9).
const INSUFFICIENT_ACCESS: u32 = 50;

impl Directory {
    /// Adds the groups to the person that was found.
    pub(super) async fn with_groups(
        &self,
        hit: Hit,
        service: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Person, Failure> {
        let Some(settings) = &self.settings.groups else {
            return Ok(hit.person);
        };
        let key = hit.person.cache_key();
        let groups = match self.group_cache.find(&key, Instant::now()) {
            Some(known) => known,
            None => {
                let found = self.find_groups(&hit, settings, service, attempt).await?;
                self.group_cache.remember(&key, found.clone(), Instant::now());
                found
            }
        };
        let mut person = hit.person;
        groups.give_to(&mut person);
        Ok(person)
    }

    /// Empties the cache of groups.
    pub fn forget_groups(&self) {
        self.group_cache.clear();
    }

    async fn find_groups(
        &self,
        hit: &Hit,
        settings: &Groups,
        service: &mut Connection,
        attempt: &Attempt,
    ) -> Result<group_cache::Groups, Failure> {
        let member = Member {
            entry: &hit.entry,
            value: member(&hit.person, settings),
            location: &hit.location,
        };
        member.groups(&self.settings, settings, service, attempt).await
    }
}

/// A person whose groups are looked up.
pub(super) struct Member<'a> {
    pub(super) entry: &'a Entry,
    /// See [`member`].
    pub(super) value: String,
    pub(super) location: &'a Location,
}

impl Member<'_> {
    /// `service` is a connection to the controller, wherever the person was found.
    pub(super) async fn groups(
        &self,
        directory: &SearchSettings,
        settings: &Groups,
        service: &mut Connection,
        attempt: &Attempt,
    ) -> Result<group_cache::Groups, Failure> {
        let (mut walk, attempt) = (Walk::new(directory, settings), attempt.part());
        let walked = match self.location {
            Location::Here => walk.starting_at(self, service, &attempt).await,
            Location::Elsewhere(referral) => {
                let walk_there = |there: Attempt| async move {
                    let walk = Walk::new(directory, settings);
                    let walked = walk.elsewhere(self, &referral.base, &there.part()).await;
                    walked.map_err(Failure::of_groups)
                };
                let there = attempt.run_at(&referral.server, |there| Box::pin(walk_there(there)));
                let (groups, members) = there.await?;
                let walked = walk.upwards(members, service, &attempt).await;
                walk.include(&groups);
                match walked {
                    // The whole base is on the other server.
                    Err(Failure::Referred(_)) => Ok(Vec::new()),
                    other => other,
                }
            }
        };
        walked.map_err(Failure::of_groups)?;
        Ok(walk.finish())
    }
}

/// The person's value in the member attribute of a group.
pub(super) fn member(person: &Person, settings: &Groups) -> String {
    match settings.member_is {
        MemberFormat::Dn => person.dn.clone(),
        MemberFormat::Name => person.name.clone(),
    }
}

/// The attribute by which a filter compares distinguished names.
pub(super) fn dn_attribute(kind: Kind) -> &'static str {
    match kind {
        Kind::Ldap => "entryDN",
        Kind::ActiveDirectory => "distinguishedName",
    }
}

pub(super) fn of_entry(entry: &Entry) -> Group {
    let cn = entry.text("cn").map(str::to_owned);
    let cn = cn.or_else(|| Some(Dn::parse_lossy(&entry.dn).first_value()?.trim().to_owned()));
    let mut unique_ids = ATTRIBUTES[1..].iter().filter_map(|name| {
        let value = entry
            .bytes(name)
            .filter(|it| (1..=UNIQUE_ID_BYTES_MAX).contains(&it.len()))?;
        Some(filter::equals(name, value))
    });
    Group {
        unique_id: unique_ids.next().unwrap_or_default(),
        second_id: unique_ids.next(),
        cn: cn.unwrap_or_else(|| entry.dn.clone()),
        dn: entry.dn.clone(),
        only_restricts: false,
    }
}

/// A walk from a person up through groups.
pub(super) struct Walk<'a> {
    settings: &'a Groups,
    /// Where the groups that count are; `None` if they are on another server.
    base: Option<String>,
    filter: &'a str,
    followed: Option<FollowedGroups>,
    /// In Active Directory, the domain through whose groups nesting leads.
    domain: Option<String>,
    kind: Kind,
    /// Distinguished names, each with [`Group::only_restricts`].
    met: HashSet<(String, bool)>,
    /// The members from which nesting still has to be followed outside the base and the filter.
    pub(super) excluded: Vec<String>,
    found: Vec<Group>,
    is_cut: bool,
}

impl<'a> Walk<'a> {
    pub(super) fn new(directory: &'a SearchSettings, settings: &'a Groups) -> Self {
        let base = settings.base.as_deref().unwrap_or(&directory.base);
        Self {
            settings,
            base: Some(base.to_owned()),
            filter: &settings.filter,
            followed: FollowedGroups::of(directory),
            domain: dn::domain(base),
            kind: directory.kind,
            met: HashSet::new(),
            excluded: Vec::new(),
            found: Vec::new(),
            is_cut: false,
        }
    }

    /// Whether groups count through other groups.
    pub(super) fn is_nested(&self) -> bool {
        self.settings.nested && self.settings.member_is == MemberFormat::Dn
    }

    /// Walks on the server of a referral, whose users are under `own_base`. Returns the groups, and the result of
    /// [`Self::upwards`].
    async fn elsewhere(
        mut self,
        member: &Member<'_>,
        own_base: &str,
        attempt: &Attempt,
    ) -> Result<(group_cache::Groups, Vec<String>), Failure> {
        let mut connection = attempt.service().await?;
        let usual = Query::entry(self.base.as_deref().unwrap_or(own_base), &["1.1"]);
        match connection.search(usual, attempt.soon()).await {
            Ok(_) => {}
            // A child domain lacks its parent's base. If the settings name a base for groups, no other counts.
            Err(Failure::NoBase { .. } | Failure::Referred(_)) => {
                self.base = self.settings.base.is_none().then(|| own_base.to_owned());
                self.domain = dn::domain(own_base);
            }
            Err(failure) => return Err(failure),
        }
        let members = self.starting_at(member, &mut connection, attempt).await?;
        Ok((self.finish(), members))
    }

    /// [`Self::upwards`] from a person and the person's primary group.
    async fn starting_at(
        &mut self,
        member: &Member<'_>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let mut begin = vec![member.value.clone()];
        if let Some(sid) = active_directory::primary_group(member.entry).filter(|_| self.kind == Kind::ActiveDirectory)
        {
            let primary = self.primary(&sid, connection, attempt).await?;
            begin.extend(primary.filter(|_| self.is_nested()));
        }
        self.upwards(begin, connection, attempt).await
    }

    /// Finds the groups of these members, and those above them if groups are nested. Returns these members, and all
    /// groups through which they can be in further groups.
    pub(super) async fn upwards(
        &mut self,
        begin: Vec<String>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        if !self.is_nested() || self.kind != Kind::ActiveDirectory {
            let members = self.levels(begin, connection, attempt).await?;
            Box::pin(self.through_excluded(connection, attempt)).await?;
            return Ok(members);
        }
        if let Some(domain) = self.domain.clone() {
            match self.through(domain, begin.clone(), connection, attempt).await {
                Err(Failure::NoBase { .. } | Failure::Referred(_)) => {}
                other => return other,
            }
        }
        // In AD LDS, a partition can have any name.
        match self.partition(connection, attempt).await? {
            Some(partition) => self.through(partition, begin, connection, attempt).await,
            None => self.levels(begin, connection, attempt).await,
        }
    }

    /// Follows nesting through all groups of a partition, and keeps those that the base and the filter select.
    async fn through(
        &mut self,
        partition: String,
        begin: Vec<String>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let is_whole = self.base.as_ref().is_some_and(|base| dn::is_same(base, &partition));
        if is_whole && self.filter == Groups::usual(self.kind).filter {
            return self.levels(begin, connection, attempt).await;
        }
        let mut wide = self.widened(partition, ANY_ENTRY);
        let members = wide.levels(begin, connection, attempt).await?;
        self.is_cut |= wide.is_cut;
        for some in members.chunks(GROUPS_PER_SEARCH) {
            self.groups_of(some, connection, attempt).await?;
        }
        Ok(members)
    }

    /// Finds the followed groups above the excluded ones, so that moving a nested group does not end a refusal.
    async fn through_excluded(&mut self, connection: &mut Connection, attempt: &Attempt) -> Result<(), Failure> {
        let begin = std::mem::take(&mut self.excluded);
        let Some(followed) = &self.followed else {
            return Ok(());
        };
        let mut wide = self.widened(followed.root.clone(), &followed.classes);
        wide.levels(begin, connection, attempt).await?;
        let (groups, is_cut) = (followed.among(wide.found), wide.is_cut);
        self.is_cut |= is_cut;
        for group in groups {
            self.keep(Group {
                only_restricts: true,
                ..group
            });
        }
        Ok(())
    }

    /// A new walk with another base and filter.
    fn widened<'b>(&self, base: String, filter: &'b str) -> Walk<'b>
    where
        'a: 'b,
    {
        Walk {
            settings: self.settings,
            base: Some(base),
            filter,
            followed: None,
            domain: None,
            kind: self.kind,
            met: HashSet::new(),
            excluded: Vec::new(),
            found: Vec::new(),
            is_cut: false,
        }
    }

    /// The server's partition that contains the base (RFC 4512 §5.1.2).
    async fn partition(&self, connection: &mut Connection, attempt: &Attempt) -> Result<Option<String>, Failure> {
        let found = connection
            .search(Query::entry("", &[NAMING_CONTEXTS]), attempt.soon())
            .await?;
        let all = found.entries.iter().flat_map(|root| root.texts(NAMING_CONTEXTS));
        let containing = all.filter(|name| self.base.as_ref().is_some_and(|base| dn::is_within(base, name)));
        Ok(containing.max_by_key(|name| name.len()).map(str::to_owned))
    }

    async fn levels(
        &mut self,
        mut members: Vec<String>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let mut done = 0;
        // Active Directory sets no limit to nesting, so only the number of groups limits it.
        let depth = match self.kind == Kind::ActiveDirectory {
            true => GROUPS_MAX,
            false => GROUP_DEPTH_MAX,
        };
        for _ in 0..depth {
            let mut next = Vec::new();
            for some in members[done..].chunks(GROUPS_PER_SEARCH) {
                next.extend(self.groups_of(some, connection, attempt).await?);
            }
            if next.is_empty() || !self.is_nested() {
                return Ok(members);
            }
            done = members.len();
            members.extend(next);
        }
        self.is_cut = true;
        Ok(members)
    }

    /// Finds the groups that list this member themselves, and returns their names.
    pub(super) async fn direct(
        &mut self,
        member: String,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        self.groups_of(&[member], connection, attempt).await
    }

    /// Adds the result of another walk.
    pub(super) fn include(&mut self, other: &group_cache::Groups) {
        self.is_cut |= other.are_cut;
        for group in other.all.iter() {
            self.keep(group.clone());
        }
    }

    pub(super) fn finish(mut self) -> group_cache::Groups {
        self.found
            .retain(|it| !it.only_restricts || !self.met.contains(&(dn::spelling(&it.dn), false)));
        self.found.sort_unstable();
        group_cache::Groups {
            all: Arc::from(self.found),
            are_cut: self.is_cut,
        }
    }

    /// Groups that have one of these as a member and were not found before.
    ///
    /// A server returns only so many entries: by default 500 in OpenLDAP, even with paging, and 1,000 in Active
    /// Directory. So the search is repeated without the entries that it has returned.
    async fn groups_of(
        &mut self,
        members: &[String],
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let Some(base) = self.base.clone() else {
            return Ok(Vec::new());
        };
        let each = members
            .iter()
            .map(|member| filter::equals(&self.settings.member_attribute, member.as_bytes()));
        let has_member = filter::any(each);
        let mut terms = vec![self.filter.to_owned(), has_member.clone()];
        let dn_attribute = dn_attribute(self.kind);
        let (mut new, mut returned) = (Vec::new(), HashSet::new());
        loop {
            let filter = filter::all(&terms);
            let query = Query::subtree(&base, &filter, &ATTRIBUTES, GROUPS_MAX);
            let found = connection.search(query, attempt.soon()).await?;
            let before = returned.len();
            for entry in found.entries {
                if returned.insert(dn::spelling(&entry.dn)) {
                    terms.push(format!("(!{})", filter::equals(dn_attribute, entry.dn.as_bytes())));
                    new.extend(self.take(entry));
                }
            }
            // A server that cannot filter by distinguished name returns nothing, or the same entries again.
            let is_stuck = returned.len() == before && (found.is_cut || before > 0);
            self.is_cut |= is_stuck || (found.is_cut && returned.len() >= GROUPS_MAX);
            if !found.is_cut || is_stuck || returned.len() >= GROUPS_MAX {
                break;
            }
        }
        if let Some(followed) = &self.followed {
            let groups = Box::pin(followed.matching(&has_member, connection, attempt)).await?;
            for group in groups.followed {
                let name = group.dn.clone();
                new.extend(self.keep(group).then_some(name));
            }
            if self.is_nested() && self.kind != Kind::ActiveDirectory {
                let is_excluded = |name: &String| !self.met.contains(&(dn::spelling(name), false));
                match groups.names {
                    Some(names) => self.excluded.extend(names.into_iter().filter(is_excluded)),
                    // A walk gets past the server's size limit.
                    None => self.excluded.extend_from_slice(members),
                }
            }
        }
        Ok(new)
    }

    /// The name of a group that was not found before.
    fn take(&mut self, entry: Entry) -> Option<String> {
        self.keep(of_entry(&entry)).then_some(entry.dn)
    }

    /// Whether the group is new, and there is room for it.
    fn keep(&mut self, group: Group) -> bool {
        if !self.met.insert((dn::spelling(&group.dn), group.only_restricts)) {
            return false;
        }
        if self.found.len() >= GROUPS_MAX {
            self.is_cut = true;
            return false;
        }
        self.found.push(group);
        true
    }

    /// Active Directory's primary group, which `base` names by its SID. It is ignored if the service account cannot see
    /// it, as any other group would be.
    pub(super) async fn primary(
        &mut self,
        base: &str,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Option<String>, Failure> {
        let query = Query::entry(base, &ATTRIBUTES);
        match connection.search(query, attempt.soon()).await {
            Ok(found) => Ok(found.entries.into_iter().next().and_then(|entry| self.take(entry))),
            Err(Failure::NoBase { .. } | Failure::Referred(_)) => Ok(None),
            Err(Failure::Refused { answer, .. }) if answer.code == INSUFFICIENT_ACCESS => Ok(None),
            Err(failure) => Err(failure),
        }
    }
}
