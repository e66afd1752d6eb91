//! What the cluster knows about isolated nodes, and what makes a state a fork.

use std::{collections::BTreeMap, sync::Arc};

use imbl::OrdMap;

use crate::{
    accounting::{RadiusSession, RadiusSessionId},
    audit::{Entry, Isolated},
    limits,
    stored::{
        configured::ClientId,
        records::{Allowance, Isolation, IsolationId, IsolationReport},
        state::{Expiring, State},
    },
    values::ids::{NodeId, TokenId, UserId},
};

/// The tables of isolation. They are empty unless a client has allowed it.
#[derive(Debug, Clone, Default)]
pub(super) struct Isolations {
    pub allowances: OrdMap<NodeId, Allowance>,
    /// By the number of their first audit record.
    pub reports: OrdMap<u64, IsolationReport>,
    /// The TOTP timesteps that were used while a node may have been isolated. The time of a row is that of the use.
    pub timesteps: Expiring<(TokenId, u64), ()>,
    /// The access that was withdrawn at a return: after which isolation, and when.
    pub withdrawals: Expiring<(UserId, ClientId), (IsolationId, u64)>,
}

/// The part of a fork that is not in the replicated state.
#[derive(Debug, Clone)]
pub(super) struct Forked {
    isolation: Isolation,
    /// The audit records of the current command. They go to the journal, and not into the chain.
    unjournaled: Vec<Entry>,
}

impl State {
    /// Set if this is an isolated node's fork.
    pub fn isolation(&self) -> Option<&Isolation> {
        self.forked.as_ref().map(|it| &it.isolation)
    }

    /// A node's allowance to serve without a quorum. It may have ended.
    pub fn allowance(&self, node: NodeId) -> Option<&Allowance> {
        self.isolations.allowances.get(&node)
    }

    /// The allowances of all nodes.
    pub fn allowances(&self) -> impl Iterator<Item = &Allowance> {
        self.isolations.allowances.values()
    }

    /// The names of the nodes that have an allowance, or get one with their next renewal, each with its length in ms.
    pub fn nodes_that_may_isolate(&self, except: Option<NodeId>) -> BTreeMap<String, u64> {
        let is_valid = |node, until_ms| self.node(node).is_some() || self.stamp().ms < until_ms;
        let allowances = self.allowances().filter(|it| is_valid(it.node, it.until_ms()));
        let allowed = allowances.map(|it| (it.node, &it.name, it.terms.lasts_ms));
        let named = (self.nodes()).map(|it| (it.id, &it.name, self.isolation_terms(it.id).lasts_ms));
        let mut longest = BTreeMap::new();
        for (node, name, lasts_ms) in allowed.chain(named) {
            if lasts_ms > 0 && Some(node) != except {
                let known = longest.entry(name.to_string()).or_default();
                *known = lasts_ms.max(*known);
            }
        }
        longest
    }

    /// The latest reports of each node, the newest first.
    pub fn isolation_reports(&self) -> impl Iterator<Item = &IsolationReport> {
        self.isolations.reports.values().rev()
    }

    pub(crate) fn set_isolation(&mut self, isolation: Isolation) {
        let unjournaled = Vec::new();
        self.forked = Some(Arc::new(Forked { isolation, unjournaled }));
    }

    /// Lets a fork repeat the commands of its journal, even if the node has applied later entries since.
    pub(crate) fn rewind(&mut self, to_ms: u64) {
        self.stamp.ms = self.stamp.ms.min(to_ms);
    }

    pub(crate) fn append_isolated(&mut self, entry: Entry, isolated: Option<Isolated>) {
        self.note_account_use(&entry);
        match &mut self.forked {
            Some(forked) => Arc::make_mut(forked).unjournaled.push(entry),
            None => self.audit.append(self.stamp, entry, isolated),
        }
    }

    pub(crate) fn take_unjournaled(&mut self) -> Vec<Entry> {
        let forked = self.forked.as_mut().map(Arc::make_mut);
        forked.map_or_else(Vec::new, |it| std::mem::take(&mut it.unjournaled))
    }

    /// Forgets what the cluster could still accept once, so that a fork does not accept it too.
    pub(crate) fn forget_unfinished_logins(&mut self) {
        let memory = &mut self.memory;
        memory.sent_codes = Expiring::default();
        memory.advance_codes = Expiring::default();
        memory.dispatches = Expiring::default();
        memory.renewing = Expiring::default();
        memory.waiting = Expiring::default();
        memory.offers = Expiring::default();
        memory.session_offers = Expiring::default();
        memory.device_requests = Expiring::default();
    }

    pub(crate) fn renew_allowance(&mut self, renewed: Allowance) {
        let (now_ms, nodes) = (self.deletion_time_ms(self.stamp.ms), &self.nodes);
        let tables = Arc::make_mut(&mut self.isolations);
        tables.allowances.insert(renewed.node, renewed);
        let is_needed =
            |it: &Allowance| it.terms.lasts_ms > 0 && (nodes.contains_key(&it.node) || now_ms < it.until_ms());
        let kept = tables.allowances.values().filter(|it| is_needed(it));
        tables.allowances = kept.map(|it| (it.node, it.clone())).collect();
        // A node renews only after its journal is recorded.
        let of_totp = tables.allowances.values().filter(|it| it.terms.accepts_totp);
        match of_totp.map(|it| it.renewed_ms).min() {
            Some(oldest_ms) => tables.timesteps.prune(
                oldest_ms
                    .min(now_ms)
                    .saturating_sub(limits::ISOLATION_TIMESTEP_MARGIN_MS),
                limits::ISOLATION_TIMESTEPS_PRUNED,
            ),
            None => tables.timesteps = Expiring::default(),
        }
        tables.withdrawals.prune(now_ms, limits::ISOLATION_TIMESTEPS_PRUNED);
    }

    /// Remembers a used timestep if a node may accept it too, or may have.
    pub(crate) fn note_timestep(&mut self, token: TokenId, timestep: u64) {
        let now_ms = self.stamp.ms;
        let may_accept = |it: &Allowance| {
            it.terms.accepts_totp && now_ms < it.until_ms().saturating_add(limits::ISOLATION_TIMESTEP_MARGIN_MS)
        };
        if self.allowances().any(may_accept) && self.isolations.timesteps.len() < limits::ISOLATION_TIMESTEPS {
            let timesteps = &mut Arc::make_mut(&mut self.isolations).timesteps;
            timesteps.insert((token, timestep), (), now_ms);
        }
    }

    pub(crate) fn knows_timestep(&self, token: TokenId, timestep: u64) -> bool {
        self.isolations.timesteps.find(&(token, timestep)).is_some()
    }

    pub(crate) fn put_isolation_report(&mut self, report: IsolationReport) {
        let (node, reports) = (report.node, &mut Arc::make_mut(&mut self.isolations).reports);
        reports.insert(report.first_seq, report);
        let of_node = reports.values().rev().filter(|it| it.node == node);
        for first_seq in Vec::from_iter(of_node.skip(limits::ISOLATION_REPORTS).map(|it| it.first_seq)) {
            reports.remove(&first_seq);
        }
    }

    /// Disconnects a user's RADIUS sessions at a client, also those that are reported later. Returns whether that is
    /// new for this isolation.
    pub(crate) fn withdraw_access(&mut self, user: UserId, client: ClientId, isolation: IsolationId) -> bool {
        let (now_ms, withdrawals) = (self.stamp.ms, &mut Arc::make_mut(&mut self.isolations).withdrawals);
        if withdrawals.find(&(user, client)).is_some_and(|it| it.0 == isolation) {
            return false;
        }
        let expires_ms = now_ms.saturating_add(limits::WITHDRAWAL_MS);
        withdrawals.insert((user, client), (isolation, now_ms), expires_ms);
        withdrawals.evict_above(limits::WITHDRAWALS);
        let all = (user, RadiusSessionId(0))..=(user, RadiusSessionId(u64::MAX));
        for (_, id) in Vec::from_iter(self.memory.accounting.by_user.range(all).copied()) {
            if self.radius_session(id).is_some_and(|it| self.is_withdrawn(it)) {
                self.request_disconnect(id);
            }
        }
        true
    }

    /// Whether the session may rest on access that was withdrawn at a return.
    pub(super) fn is_withdrawn(&self, session: &RadiusSession) -> bool {
        let key = session.facts.user.map(|user| (user, session.facts.nas.client));
        let withdrawal = key.and_then(|key| self.isolations.withdrawals.find_at(&key, self.stamp.ms));
        withdrawal.is_some_and(|(_, at_ms)| session.started_ms < *at_ms)
    }

    /// Lets no renewal be later than the log's time.
    pub(super) fn turn_back_allowances(&mut self) {
        for mut allowance in Vec::from_iter(self.allowances().cloned()) {
            allowance.renewed_ms = allowance.renewed_ms.min(self.stamp.ms);
            let allowances = &mut Arc::make_mut(&mut self.isolations).allowances;
            allowances.insert(allowance.node, allowance);
        }
    }
}
