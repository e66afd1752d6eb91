//! What a newer audit says about the time after a backup: which users and objects were withdrawn, so that they are
//! withdrawn again, and what was changed or created, so that someone checks it.
//!
//! For each object, the last record counts. Deleted objects are only disabled, and the operator can delete them: the
//! backup may have been restored to get them back.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{AuditRecord, ChangeEntry, ChangeKind, Entry, Object},
    change::{Change, DeleteApiToken, DisableToken, DisableUser, LoseToken, RevokeMachine},
    command::Command,
    restore::{
        found_tokens::FoundTokens,
        later_access::{LaterAccess, disable_promoted},
        later_credentials::{LaterCredentials, RemovedCredential},
        later_factors::LaterFactors,
        later_objects::{LaterObjects, LostObject},
        later_restrictions::LaterRestrictions,
        later_risk::LaterRisk,
        lost_timesteps::LostTimesteps,
        meaning::Meaning,
        review_roles,
    },
    rules::mapped_roles::Grants,
    stored::{configured::configured_object, event::evolve, state::State},
    values::ids::{NodeId, TokenId, UserId},
};

/// The summary of a newer audit. Empty if there is only the backup.
#[derive(Debug, Clone, Default)]
pub struct LaterAudit {
    records: Option<u64>,
    until_ms: u64,
    withdrawn: BTreeMap<Object, ChangeEntry>,
    /// What was re-enabled. It is withdrawn once more if that change was only pending and taken back.
    given_back: BTreeMap<Object, ChangeEntry>,
    /// Tokens that were assigned to another user. Enabling one there must not give it back to the user who has it in
    /// the backup.
    reassigned: BTreeMap<TokenId, ChangeEntry>,
    /// Keyed by object and kind, so that a password that was set twice is reported once.
    changed: BTreeMap<(Object, &'static str), ChangeEntry>,
    objects: LaterObjects,
    access: LaterAccess,
    credentials: LaterCredentials,
    factors: LaterFactors,
    pub(super) found_tokens: FoundTokens,
    restrictions: LaterRestrictions,
    risk: LaterRisk,
    resynced: BTreeSet<TokenId>,
    pub(super) lost_timesteps: LostTimesteps,
    /// Whether a window for time-based codes may have been wider for a while than the backup knows.
    may_widen: bool,
    survival: Option<RecoveryDetails>,
}

/// What differs if the state is that of a surviving node, and not of a backup.
#[derive(Debug, Clone)]
pub struct RecoveryDetails {
    /// The names of the members that the operator declared gone.
    pub gone: Box<[Box<str>]>,
    /// The node has the audit from this segment on, and the new cluster keeps it.
    pub first_segment: u64,
    /// Whether to assume the worst: that every token was resynchronised since, and the window widened to its limit.
    pub strict: bool,
}

impl LaterAudit {
    /// The same for the time after the last entry of a surviving node.
    #[must_use]
    pub fn of_survivor(self, survival: RecoveryDetails) -> Self {
        LaterAudit {
            may_widen: self.may_widen || survival.strict,
            survival: Some(survival),
            ..self
        }
    }

    pub(super) fn survival(&self) -> Option<&RecoveryDetails> {
        self.survival.as_ref()
    }

    /// Adds the next record after the backup.
    pub fn take(&mut self, record: &AuditRecord) {
        *self.records.get_or_insert(0) += 1;
        self.until_ms = self.until_ms.max(record.at_ms);
        self.objects.take(&record.entry);
        self.access.take(&record.entry);
        self.credentials.take(&record.entry);
        self.factors.take(&record.entry);
        self.restrictions.take(&record.entry);
        self.found_tokens.take(&record.entry);
        self.risk.take(record);
        let Entry::Changed(change) = &record.entry else { return };
        if let (ChangeKind::ResyncToken, Object::Token(token)) = (change.kind, change.object) {
            self.resynced.insert(token);
        }
        self.may_widen |= may_widen(change);
        if let (ChangeKind::AssignToken, Object::Token(token)) = (change.kind, change.object) {
            self.reassigned.insert(token, change.clone());
        }
        if matches!(change.kind, ChangeKind::TakeBackChange | ChangeKind::ChangeNotConfirmed) {
            self.withdrawn.extend(self.given_back.remove_entry(&change.object));
        }
        match change.kind.meaning() {
            Meaning::Withdraws => drop(self.withdrawn.insert(change.object, change.clone())),
            Meaning::GivesBack => self.given_back.extend(self.withdrawn.remove_entry(&change.object)),
            Meaning::Changes => {
                let key = (change.object, change.kind.into_str());
                self.changed.insert(key, change.clone());
            }
            Meaning::Creates | Meaning::Nothing => {}
        }
    }

    /// Keeps the codes used that this command has used. It is in the survivor's log, but not in its state.
    pub fn take_lost_command(&mut self, command: &Command) {
        self.lost_timesteps.take(command);
    }

    /// Replaces the effects of lost commands by an export that has them all. None if the export ends before them.
    pub fn replaced_by(&self, mut export: LaterAudit) -> Option<LaterAudit> {
        export.lost_timesteps = self.lost_timesteps.clone();
        // The times alone prove nothing if the clocks were corrected.
        let has = |object| export.withdrawn.contains_key(object) || export.given_back.contains_key(object);
        let is_complete = export.until_ms >= self.until_ms && self.withdrawn.keys().all(has);
        is_complete.then_some(export)
    }

    /// The number of records; none if there is no newer audit.
    pub fn records(&self) -> Option<u64> {
        self.records
    }

    /// The time of the last record, in ms since 1970.
    pub fn until_ms(&self) -> u64 {
        self.until_ms
    }

    pub(super) fn may_widen(&self) -> bool {
        self.may_widen
    }

    /// Whether the token's clock may be further ahead than the backup knows.
    pub(super) fn moves(&self, token: TokenId) -> bool {
        self.resynced.contains(&token) || self.survival().is_some_and(|it| it.strict)
    }

    /// Withdraws again what was withdrawn, if it exists in the backup, and repeats the audit records about it. Returns
    /// those records, and the ones that someone only has to check, each sorted by name.
    pub(super) fn repeat(&self, state: &mut State) -> (Vec<ChangeEntry>, Vec<ChangeEntry>) {
        let revision = state.next_revision();
        let mut withdrawn = Vec::new();
        let is_withdrawn = |token: &TokenId| self.withdrawn.contains_key(&Object::Token(*token));
        let reassigned = self.reassigned.iter().filter(|(token, _)| !is_withdrawn(token));
        for change in self.withdrawn.values().chain(reassigned.map(|(_, change)| change)) {
            let effect = withdrawal(state, change).and_then(|change| change.decide(state, revision).ok());
            if let Some(effect) = effect {
                effect.events.iter().for_each(|event| evolve(state, event));
                state.append_audit(Entry::Changed(change.clone()));
                withdrawn.push(change.clone());
            }
        }
        state.spend(revision);
        let is_known = |object| is_there(state, object) || self.restrictions.awaits(object);
        let known = self.changed.values().filter(|change| is_known(change.object));
        let back_in_stock = self.reassigned.iter().filter(|(token, _)| is_in_stock(state, **token));
        let undone = known.chain(back_in_stock.map(|(_, change)| change)).cloned().collect();
        (by_name(withdrawn), by_name(undone))
    }

    /// Repeats the restrictions that users got since the backup. Returns a record about each user, sorted by name.
    pub(super) fn restrict_users(&self, state: &mut State, node: NodeId) -> Vec<ChangeEntry> {
        let enrolled = self.factors.users(state);
        by_name(self.restrictions.repeat(state, &enrolled, node))
    }

    /// Takes away the administrative access that was taken away since the backup, and brings the roles from directory
    /// groups up to date. Returns a record about each object that has lost access, sorted by name.
    pub(super) fn lower_access(&self, state: &mut State, in_backup: &Grants, node: NodeId) -> Vec<ChangeEntry> {
        let mut lowered = self.access.lower(state);
        let promoted = disable_promoted(state, in_backup, node);
        // Only a review shows what the groups in the backup give under the remaining mappings.
        review_roles(state, node);
        lowered.extend(self.access.forget_groups(state, &promoted));
        review_roles(state, node);
        // The promoted come first, because only the first record about each user is returned.
        let mut lowered = by_name([promoted, lowered].concat());
        lowered.dedup_by_key(|change| change.object);
        lowered
    }

    /// Removes the passwords, secrets and CAs that were replaced since the backup.
    pub(super) fn remove_credentials(&self, state: &mut State) -> Vec<RemovedCredential> {
        self.credentials.remove(state)
    }

    /// Marks the users who got their first factor since the backup, and returns them.
    pub(super) fn mark_enrolled(&self, state: &mut State) -> Vec<UserId> {
        self.factors.mark(state)
    }

    /// Adds the reports and logins since the backup to the risk histories.
    pub(super) fn update_risk(&self, state: &mut State) {
        self.risk.repeat(state);
    }

    /// What was created since the backup.
    pub(super) fn lost(&self, state: &State) -> Vec<LostObject> {
        self.objects.lost(|object| is_there(state, object))
    }
}

/// Whether the change may have widened a window: the policy has one, and each application can have its own.
fn may_widen(change: &ChangeEntry) -> bool {
    let sets = matches!(
        change.kind,
        ChangeKind::SetPolicy
            | ChangeKind::CreateApplication
            | ChangeKind::ChangeApplication
            | ChangeKind::ConfirmChange
            | ChangeKind::TakeBackChange
            | ChangeKind::ChangeNotConfirmed
    );
    sets && matches!(change.object, Object::Policy | Object::Application(_))
}

/// Object IDs are random, so a report in their order would differ from one cluster to the next.
fn by_name(mut changes: Vec<ChangeEntry>) -> Vec<ChangeEntry> {
    changes.sort_by(|one, other| one.name.cmp(&other.name));
    changes
}

/// The change that withdraws the object of this change again, if objects of its kind can be withdrawn. API tokens are
/// deleted, because they are valid as long as they exist.
fn withdrawal(state: &State, change: &ChangeEntry) -> Option<Change> {
    let expected = None;
    Some(match change.object {
        Object::User(user) => Change::DisableUser(DisableUser { user, expected }),
        // The token was assigned to a user, but is in stock in the backup.
        Object::Token(token) if change.kind == ChangeKind::AssignToken && is_in_stock(state, token) => return None,
        Object::Token(token) if change.kind == ChangeKind::LoseToken => {
            Change::LoseToken(LoseToken { token, expected })
        }
        Object::Token(token) => Change::DisableToken(DisableToken { token, expected }),
        Object::ApiToken(token) => Change::DeleteApiToken(DeleteApiToken { token, expected }),
        Object::Machine(machine) => Change::RevokeMachine(RevokeMachine { machine }),
        Object::MachineToken(_) => return None,
        configured_object!() => state.record(change.object)?.disabling(),
        Object::Policy
        | Object::Retention
        | Object::Audit
        | Object::Configuration
        | Object::Appearance
        | Object::ClusterSettings
        | Object::Texts
        | Object::Device(..) => return None,
    })
}

fn is_in_stock(state: &State, token: TokenId) -> bool {
    state.token(token).is_some_and(|token| token.user == UserId(0))
}

fn is_there(state: &State, object: Object) -> bool {
    match object {
        Object::User(id) => state.user(id).is_some(),
        Object::Token(id) => state.token(id).is_some(),
        Object::ApiToken(id) => state.api_token(id).is_some(),
        configured_object!() => state.record(object).is_some(),
        Object::Machine(id) => state.machine(id).is_some(),
        Object::MachineToken(id) => state.machine_token(id).is_some(),
        Object::Device(id, _) => state.device(id).is_some(),
        Object::Policy
        | Object::Retention
        | Object::Audit
        | Object::Configuration
        | Object::Appearance
        | Object::ClusterSettings
        | Object::Texts => true,
    }
}
