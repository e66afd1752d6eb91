//! The groups of a person.
//!
//! Active Directory resolves nested groups itself (the in-chain rule), with one exception: a primary group does not
//! list its members. It is found by its SID and looked up like the person. In other directories, groups are followed
//! upwards, level by level: which groups have one of these as a member? A group is looked up only once, so cycles end;
//! depth and number are bounded, and a result that reaches a bound is marked as cut.

use std::{collections::HashSet, sync::Arc};

use tokio::time::Instant;

use super::{Directory, SearchSettings, find::Hit};
use crate::{
    active_directory::{self, IN_CHAIN},
    attempt::Attempt,
    connection::{Connection, Entry, Query},
    dn,
    failure::Failure,
    filter, group_cache,
    limits::{GROUP_DEPTH_MAX, GROUPS_MAX, GROUPS_PER_SEARCH},
    person::{Group, Person},
    settings::{Groups, Kind, MemberFormat},
};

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
        let groups = match self.group_cache.find(&hit.person.dn, Instant::now()) {
            Some(known) => known,
            None => {
                let found = self.find_groups(&hit, settings, service, attempt).await?;
                self.group_cache.remember(&hit.person.dn, found.clone(), Instant::now());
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
        let mut elsewhere = hit.location.service_elsewhere(attempt).await?;
        let connection = elsewhere.as_mut().unwrap_or(service);
        let mut walk = Walk::new(&self.settings, settings);
        let mut begin = vec![member(&hit.person, settings)];
        if let Some(sid) = active_directory::primary_group(&hit.entry).filter(|_| walk.kind == Kind::ActiveDirectory) {
            let primary = walk.primary(&sid, connection, attempt).await?;
            begin.extend(primary.filter(|_| walk.is_nested()));
        }
        walk.upwards(begin, connection, attempt).await?;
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
    let cn = cn.or_else(|| dn::first_value(&entry.dn));
    Group {
        cn: cn.unwrap_or_else(|| entry.dn.clone()),
        dn: entry.dn.clone(),
    }
}

/// A walk from a person up through groups.
pub(super) struct Walk<'a> {
    settings: &'a Groups,
    base: &'a str,
    kind: Kind,
    met: HashSet<String>,
    found: Vec<Group>,
    is_cut: bool,
}

impl<'a> Walk<'a> {
    pub(super) fn new(directory: &'a SearchSettings, settings: &'a Groups) -> Self {
        Self {
            settings,
            base: settings.base.as_deref().unwrap_or(&directory.base),
            kind: directory.kind,
            met: HashSet::new(),
            found: Vec::new(),
            is_cut: false,
        }
    }

    /// Whether groups count through other groups.
    pub(super) fn is_nested(&self) -> bool {
        self.settings.nested && self.settings.member_is == MemberFormat::Dn
    }

    /// Finds the groups of these members, and those above them if groups are nested.
    pub(super) async fn upwards(
        &mut self,
        begin: Vec<String>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<(), Failure> {
        let in_chain = self.is_nested() && self.kind == Kind::ActiveDirectory;
        let attribute = match in_chain {
            true => format!("{}:{IN_CHAIN}:", self.settings.member_attribute),
            false => self.settings.member_attribute.clone(),
        };
        let mut level = begin;
        for _ in 0..GROUP_DEPTH_MAX {
            let mut next = Vec::new();
            for members in level.chunks(GROUPS_PER_SEARCH) {
                next.extend(self.groups_of(&attribute, members, connection, attempt).await?);
            }
            if next.is_empty() || in_chain || !self.is_nested() {
                return Ok(());
            }
            level = next;
        }
        self.is_cut = true;
        Ok(())
    }

    /// Finds the groups that list this member themselves, and returns their names.
    pub(super) async fn direct(
        &mut self,
        member: String,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let attribute = &self.settings.member_attribute;
        self.groups_of(attribute, &[member], connection, attempt).await
    }

    /// Adds the result of another walk.
    pub(super) fn include(&mut self, other: &group_cache::Groups) {
        self.is_cut |= other.are_cut;
        for group in other.all.iter() {
            self.keep(group.clone());
        }
    }

    pub(super) fn finish(mut self) -> group_cache::Groups {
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
        attribute: &str,
        members: &[String],
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Vec<String>, Failure> {
        let each = members
            .iter()
            .map(|member| filter::equals(attribute, member.as_bytes()));
        let mut terms = vec![self.settings.filter.clone(), filter::any(each)];
        let dn_attribute = dn_attribute(self.kind);
        let (mut new, mut returned) = (Vec::new(), HashSet::new());
        loop {
            let filter = filter::all(&terms);
            let query = Query::subtree(self.base, &filter, &["cn"], GROUPS_MAX);
            let found = connection.search(query, attempt.soon()).await?;
            let before = returned.len();
            for entry in found.entries {
                if returned.insert(dn::key(&entry.dn)) {
                    terms.push(format!("(!{})", filter::equals(dn_attribute, entry.dn.as_bytes())));
                    new.extend(self.take(entry));
                }
            }
            // A server that cannot filter by distinguished name returns nothing, or the same entries again.
            let is_stuck = returned.len() == before && (found.is_cut || before > 0);
            self.is_cut |= is_stuck || (found.is_cut && returned.len() >= GROUPS_MAX);
            if !found.is_cut || is_stuck || returned.len() >= GROUPS_MAX {
                return Ok(new);
            }
        }
    }

    /// The name of a group that was not found before.
    fn take(&mut self, entry: Entry) -> Option<String> {
        self.keep(of_entry(&entry)).then_some(entry.dn)
    }

    /// Whether the group is new, and there is room for it.
    fn keep(&mut self, group: Group) -> bool {
        if !self.met.insert(dn::key(&group.dn)) {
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
        let query = Query::entry(base, &["cn"]);
        match connection.search(query, attempt.soon()).await {
            Ok(found) => Ok(found.entries.into_iter().next().and_then(|entry| self.take(entry))),
            Err(Failure::NoBase { .. } | Failure::Referred(_)) => Ok(None),
            Err(Failure::Refused { answer, .. }) if answer.code == INSUFFICIENT_ACCESS => Ok(None),
            Err(failure) => Err(failure),
        }
    }
}
