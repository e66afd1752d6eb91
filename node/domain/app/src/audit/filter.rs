//! Filter for audit records.

use quorate_core::audit::{AuditRecord, ChangeEntry, Entry, LoginEntry, Object};
use quorate_core::command::Maintain;
use quorate_core::isolation::IsolationId;
use quorate_core::risk::RiskLevel;
use quorate_core::{ClientId, NodeId, State, UserId, UserName, Verdict};
use quorate_credentials::fold_name;

use super::actor::actor_labels;
use super::class::class_of;
use super::keys::Key;
use crate::ports::LoginResult;
use crate::ports::risk_class::RiskClass;
use crate::users::names::fold_received_name;

/// All criteria that are set must match. The default matches every record.
#[derive(Debug, Clone, Default)]
pub struct AuditFilter {
    /// Logins and changes of this user.
    pub user: Option<UserId>,
    /// Logins with this name, whether or not such a user exists, and changes to the user who had this name at the time.
    pub user_name: Option<UserName>,
    /// The user whom `user_name` leads to now, and that user's own name. Their records match as well.
    pub named_user: Option<(UserId, UserName)>,
    /// What one of these actors did. Each is an ID, or a name in lower case.
    pub actors: Vec<String>,
    /// Logins through this client, and changes to it.
    pub client: Option<ClientId>,
    /// Only logins with this result.
    pub result: Option<LoginResult>,
    /// Only logins that were rejected for the reason with this label.
    pub reason: Option<String>,
    /// Only logins by the method with this label.
    pub method: Option<String>,
    /// Only logins that were rated at this level.
    pub risk: Option<RiskLevel>,
    /// Only records of the kind with this label.
    pub kind: Option<String>,
    /// Only records of logins and requests that this node handled.
    pub node: Option<NodeId>,
    /// Only records that an isolated node has made, or only the others.
    pub isolated: Option<bool>,
    /// Only records of this isolation, including the findings on the node's return.
    pub isolation: Option<IsolationId>,
    /// Only records from this time on, in ms since 1970.
    pub since_ms: Option<u64>,
    /// Only records before this time, in ms since 1970.
    pub until_ms: Option<u64>,
}

impl AuditFilter {
    /// Sets of keys: a record must have all keys of one of them to match. If there are none, only the time is checked.
    #[must_use]
    pub fn keys(&self) -> Vec<Vec<u64>> {
        let result = self.result.map(|result| match result {
            LoginResult::Accepted => "login_accepted",
            LoginResult::Rejected => "login_rejected",
        });
        let parts = [
            self.user.map(|user| Key::User(user).hash()),
            self.client.map(|client| Key::Client(client).hash()),
            result.map(|kind| Key::Kind(kind).hash()),
            self.kind.as_ref().map(|kind| Key::Kind(kind).hash()),
            self.reason.as_ref().map(|reason| Key::Reason(reason).hash()),
            self.method.as_ref().map(|method| Key::Method(method).hash()),
            self.risk.map(|level| Key::Risk(level).hash()),
            self.node.map(|node| Key::Node(node).hash()),
            (self.isolated == Some(true)).then(|| Key::Isolated.hash()),
            self.isolation.map(|id| Key::Isolation(id).hash()),
        ];
        let shared = Vec::from_iter(parts.into_iter().flatten());
        let mut names = Vec::from_iter(self.user_name.iter().map(|name| Key::Name(name).hash()));
        if let Some((id, own)) = &self.named_user {
            names.extend([Key::Name(own).hash(), Key::User(*id).hash()]);
        }
        names.dedup();
        let actors = Vec::from_iter(self.actors.iter().map(|actor| Key::Actor(actor).hash()));
        let mut sets = vec![shared];
        for choices in [names, actors].iter().filter(|choices| !choices.is_empty()) {
            for set in std::mem::take(&mut sets) {
                sets.extend(choices.iter().map(|key| [&[*key], &set[..]].concat()));
            }
        }
        sets.retain(|set| !set.is_empty());
        sets
    }

    /// Whether a record is worth decoding. One of a user contains the user's ID, in eight bytes unless it is small.
    pub(super) fn may_match(&self, encoded: &[u8]) -> bool {
        let id = self.user.map(|user| user.0).filter(|id| *id > u64::from(u32::MAX));
        id.map(u64::to_be_bytes)
            .is_none_or(|id| encoded.windows(id.len()).any(|bytes| bytes[0] == id[0] && *bytes == id))
    }

    #[must_use]
    pub fn matches(&self, record: &AuditRecord) -> bool {
        let entry = &record.entry;
        let (node, client, user) = subjects_of(entry);
        let is_about = |name| self.is_about(name, user, entry);
        let is_of_kind = |kind: &str| {
            entry.label() == kind || class_of(entry) == Some(kind) || RiskClass::of(entry).any(|it| it.kind() == kind)
        };
        self.since_ms.is_none_or(|since_ms| record.at_ms >= since_ms)
            && self.until_ms.is_none_or(|until_ms| record.at_ms < until_ms)
            && self.kind.as_deref().is_none_or(is_of_kind)
            && self.matches_actor(entry)
            && self.node.is_none_or(|wanted| node == wanted)
            && self.isolated.is_none_or(|wanted| record.isolated.is_some() == wanted)
            && (self.isolation.is_none() || isolation_of(record) == self.isolation)
            && (self.client.is_none() || client == self.client)
            && (self.user.is_none() || user == self.user)
            && self.user_name.as_ref().is_none_or(is_about)
            && (self.method.is_none() || method_of(entry) == self.method.as_deref())
            && (self.risk.is_none() || risk_of(entry) == self.risk)
            && (self.result.is_none() || result_of(entry) == self.result)
            && (self.reason.is_none() || reason_of(entry) == self.reason.as_deref())
    }

    pub(super) fn matches_actor(&self, entry: &Entry) -> bool {
        self.actors.is_empty() || actor_labels(entry).any(|label| self.actors.contains(&label))
    }

    fn is_about(&self, name: &UserName, user: Option<UserId>, entry: &Entry) -> bool {
        let found = name_of(entry);
        let is_user = |(id, own): &(UserId, UserName)| user == Some(*id) || found.as_ref() == Some(own);
        found.as_ref() == Some(name) || self.named_user.as_ref().is_some_and(is_user)
    }
}

/// The name under which a record is found: the name typed at a login, normalised, or the name of the user who was
/// changed, or whose token was.
pub(super) fn name_of(entry: &Entry) -> Option<UserName> {
    if let Some(login) = login_of(entry) {
        return fold_received_name(&login.facts.user_name).ok();
    }
    if let Entry::Relayed(relayed) = entry {
        return fold_name(&relayed.name).ok();
    }
    let change = change_of(entry)?;
    user_changed(change)?;
    let owner = change.owner.as_ref().map(|(_, name)| name);
    fold_name(owner.unwrap_or(&change.name)).ok()
}

/// The user whom a record is about, by their current name, whatever was typed. A deleted user has the recorded name.
#[must_use]
pub fn audited_user(state: &State, entry: &Entry) -> Option<(UserId, String)> {
    let id = subjects_of(entry).2?;
    let name = state.user(id).map(|user| user.name.clone()).or_else(|| name_of(entry));
    Some((id, name.map_or_else(|| id.to_string(), |name| name.to_string())))
}

pub(super) fn isolation_of(record: &AuditRecord) -> Option<IsolationId> {
    match &record.entry {
        Entry::Isolation(entry) => Some(entry.isolation),
        _ => record.isolated.map(|mark| mark.isolation),
    }
}

const fn login_of(entry: &Entry) -> Option<&LoginEntry> {
    let Entry::Login(login) = entry else { return None };
    Some(login)
}

const fn change_of(entry: &Entry) -> Option<&ChangeEntry> {
    let Entry::Changed(change) = entry else { return None };
    Some(change)
}

fn user_changed(change: &ChangeEntry) -> Option<UserId> {
    match change.object {
        Object::User(user) | Object::Device(_, user) => Some(user),
        Object::Token(_) => change.owner.as_ref().map(|(user, _)| *user),
        _ => None,
    }
}

/// The node that handled an entry, and the client and the user that it is about.
pub(super) fn subjects_of(entry: &Entry) -> (NodeId, Option<ClientId>, Option<UserId>) {
    match entry {
        Entry::Login(login) => (login.facts.node, Some(login.client), login.user),
        Entry::Relayed(relayed) => (relayed.node, Some(relayed.client), relayed.user),
        Entry::RejectsSummarized(rejects) => (rejects.node, Some(rejects.client), None),
        Entry::Changed(change) => match (change.object, change.actor) {
            (Object::Client(client), _) => (change.node, Some(client), None),
            (_, quorate_core::Actor::Nas { client, .. }) => (change.node, Some(client), user_changed(change)),
            _ => (change.node, None, user_changed(change)),
        },
        Entry::CodeQueued(send) => (send.node, send.client, Some(send.user)),
        Entry::MessageReported(report) => (report.node, None, Some(report.user)),
        Entry::PhoneAnswered(phone) => (phone.node, Some(phone.client), Some(phone.user)),
        Entry::Approval(approval) => (approval.node, Some(approval.client), Some(approval.user)),
        Entry::Federation(entry) => (entry.node, entry.client, entry.user),
        Entry::Machine(entry) => (entry.node, Some(entry.client), entry.user()),
        Entry::Isolation(entry) => (entry.node, entry.client(), entry.user()),
        Entry::Restored(restored) => (restored.node, None, None),
        Entry::NodeAdmitted { by: node, .. }
        | Entry::NodeMoved { by: node, .. }
        | Entry::SuccessorAdmitted { by: node, .. }
        | Entry::ReplacementCompleted { by: node, .. }
        | Entry::Founded { node }
        | Entry::JoinTokenDeleted { node, .. }
        | Entry::JoinTokenIssued { node, .. }
        | Entry::NodeRemoved { node, .. }
        | Entry::AuditPruned { node, .. }
        | Entry::Maintained(Maintain { node, .. })
        | Entry::Authority { node, .. }
        | Entry::Key { node, .. }
        | Entry::BackupTaken { node, .. }
        | Entry::LevelRaised { node, .. }
        | Entry::TimeTurnedBack { node, .. } => (*node, None, None),
    }
}

fn result_of(entry: &Entry) -> Option<LoginResult> {
    login_of(entry).map(|login| match login.verdict {
        Verdict::Accept => LoginResult::Accepted,
        Verdict::Reject(_) => LoginResult::Rejected,
    })
}

pub(super) fn reason_of(entry: &Entry) -> Option<&'static str> {
    if let Entry::Federation(entry) = entry {
        return entry.problem.map(|problem| problem.into_str());
    }
    let verdict = match entry {
        Entry::Relayed(relayed) => relayed.verdict,
        _ => login_of(entry)?.verdict,
    };
    match verdict {
        Verdict::Accept => None,
        Verdict::Reject(reason) => Some(reason.into_str()),
    }
}

pub(super) fn method_of(entry: &Entry) -> Option<&'static str> {
    login_of(entry).map(|login| login.facts.method.into_str())
}

pub(super) fn risk_of(entry: &Entry) -> Option<RiskLevel> {
    Some(login_of(entry)?.facts.rating.as_ref()?.level)
}
