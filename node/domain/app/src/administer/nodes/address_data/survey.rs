//! The address data of all nodes, compared.

use quorate_core::risk::PlaceTest;
use quorate_core::{AddressEntry, AddressSource, AddressSourceId, NodeId, State};

use crate::{AddressReport, CopyVersion, Coverage, Member, SourceReport};

/// What the members have reported at one moment.
pub struct AddressSurvey {
    /// In the order of their IDs. A member that did not answer has no report.
    pub nodes: Vec<(Member, Option<AddressReport>)>,
}

/// The state of a source on the nodes that answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceState {
    Current,
    Updating,
    /// No node has any data.
    Missing,
    /// Not all nodes have the newest data.
    Different,
    /// All nodes have the same data, but the last refresh failed.
    Failed,
}

/// The state of a source on one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyState {
    Current,
    Different,
    Missing,
    NoAnswer,
}

impl AddressSurvey {
    /// What the nodes that answer say about a source.
    pub fn reports(&self, id: AddressSourceId) -> impl Iterator<Item = (&Member, &SourceReport)> {
        let nodes = self.nodes.iter();
        nodes.filter_map(move |(member, report)| Some((member, report.as_ref()?.sources.get(&id)?)))
    }

    #[must_use]
    pub fn report(&self, node: NodeId, id: AddressSourceId) -> Option<&SourceReport> {
        Some(self.reports(id).find(|(member, _)| member.id == node)?.1)
    }

    /// The report of a node that has the newest version.
    #[must_use]
    pub fn newest_report(&self, id: AddressSourceId) -> Option<&SourceReport> {
        self.reports(id).map(|it| it.1).max_by_key(|report| report.version)
    }

    #[must_use]
    pub fn newest(&self, id: AddressSourceId) -> Option<CopyVersion> {
        self.newest_report(id)?.version
    }

    #[must_use]
    pub fn state(&self, source: &AddressSource, now_ms: u64) -> SourceState {
        let (id, newest) = (source.id, self.newest(source.id));
        let has_failed = self.reports(id).any(|(_, report)| report.problem.is_some());
        let is_due = source.enabled && newest.is_none_or(|version| version.is_due(source, now_ms));
        if !source.is_fetched() {
            SourceState::Current
        } else if self.is_updating(id) || (is_due && !has_failed) {
            SourceState::Updating
        } else if newest.is_none() {
            SourceState::Missing
        } else if (self.reports(id)).any(|(member, _)| self.copy_state(member.id, id) != CopyState::Current) {
            SourceState::Different
        } else if has_failed {
            SourceState::Failed
        } else {
            SourceState::Current
        }
    }

    #[must_use]
    pub fn copy_state(&self, node: NodeId, id: AddressSourceId) -> CopyState {
        match self.report(node, id).map(|report| report.version.zip(self.newest(id))) {
            None => CopyState::NoAnswer,
            Some(None) => CopyState::Missing,
            Some(Some((own, newest))) if own.digest == newest.digest => CopyState::Current,
            Some(Some(_)) => CopyState::Different,
        }
    }

    /// What the enabled risk policies, rules and address lists need to look up.
    #[must_use]
    pub fn needed(&self, state: &State) -> Coverage {
        let rates = state.risk_policies().any(|policy| policy.enabled);
        let places = || (state.rules().filter(|rule| rule.enabled)).flat_map(|rule| rule.when.places.iter());
        let lists_asns = state.address_sources().filter(|it| it.enabled).any(|source| {
            source.entries.iter().any(|entry| matches!(entry, AddressEntry::Asn(_)))
                || self.reports(source.id).any(|(_, report)| report.summary.needs_asns)
        });
        Coverage {
            regions: places().any(|place| matches!(place, PlaceTest::Region(..))),
            coordinates: rates,
            asns: rates || lists_asns || places().any(|place| matches!(place, PlaceTest::Network(_))),
        }
    }

    pub(super) fn is_updating(&self, id: AddressSourceId) -> bool {
        self.reports(id).any(|(_, it)| it.is_working || it.is_coordinating)
    }

    /// The newest version, unless this node has it.
    pub(super) fn newer_than(&self, node: NodeId, id: AddressSourceId) -> Option<CopyVersion> {
        let own = self.report(node, id)?.version;
        self.newest(id).filter(|newest| own != Some(*newest))
    }

    pub(super) fn holders(&self, id: AddressSourceId, version: CopyVersion) -> Vec<NodeId> {
        let holders = self.reports(id).filter(|(_, report)| report.version == Some(version));
        holders.map(|(member, _)| member.id).collect()
    }
}
