//! Machines, their tokens, and which users may log on to them offline.

use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use crate::{
    gate::{Admission, Basis, Remembered, Requester, admit},
    machine::{Machine, MachineId, MachineToken, MachineTokenId, OfflineGrant},
    stored::{
        configured::ClientId,
        records::{Evaluation, is_in_any},
        state::State,
    },
    values::{
        ids::{Fingerprint, TokenId},
        level::Level,
    },
};

#[derive(Debug, Clone, Default)]
pub(crate) struct Fleet {
    pub machines: OrdMap<MachineId, Arc<Machine>>,
    by_client: OrdSet<(ClientId, MachineId)>,
    pub tokens: OrdMap<MachineTokenId, Arc<MachineToken>>,
}

impl State {
    /// A machine by ID; it may be revoked.
    pub fn machine(&self, id: MachineId) -> Option<&Arc<Machine>> {
        self.fleet.machines.get(&id)
    }

    /// All machines, in the order of their IDs.
    pub fn machines(&self) -> impl Iterator<Item = &Arc<Machine>> {
        self.fleet.machines.values()
    }

    /// The machines of a client, in the order of their IDs.
    pub(crate) fn machines_at(&self, client: ClientId) -> impl Iterator<Item = MachineId> {
        let all = (client, MachineId(0))..=(client, MachineId(u64::MAX));
        self.fleet.by_client.range(all).map(|(_, id)| *id)
    }

    pub(crate) fn machine_count(&self) -> usize {
        self.fleet.machines.len()
    }

    /// A machine token by ID; it may be expired or used up.
    pub fn machine_token(&self, id: MachineTokenId) -> Option<&Arc<MachineToken>> {
        self.fleet.tokens.get(&id)
    }

    /// All machine tokens, in the order of their IDs. Expired ones stay until another is created.
    pub fn machine_tokens(&self) -> impl Iterator<Item = &Arc<MachineToken>> {
        self.fleet.tokens.values()
    }

    /// The grant that this login has earned. It counts only while the gate admits it.
    pub fn offline_grant(&self, login: Fingerprint) -> Option<OfflineGrant> {
        let accept = self.memory.verdicts.find(&login).filter(|it| it.earns_offline)?;
        let proof = self.memory.offers.find(&login).and_then(|offer| offer.proof.as_ref());
        let codes = proof.iter().flat_map(|proof| &proof.codes);
        Some(OfflineGrant {
            user: accept.user,
            epochs: accept.epochs,
            tokens: codes.filter_map(|code| code.token).collect(),
        })
    }

    /// Asks the gate whether a machine may have an offline credential with this grant.
    pub fn admit_offline(&self, machine: &Machine, grant: &OfflineGrant, now_ms: u64) -> Option<Admission> {
        let (client, user) = (self.client(machine.client)?, self.user(grant.user)?);
        // Below the fourth level, the gate applies no rules to an offline credential.
        let groups = &client.entrance.required_groups;
        let remembered = Remembered::OfflineCredential(client.id, grant);
        let admission = admit(self, Basis::Remembered(remembered, Requester::Machine(machine)), now_ms);
        admission.ok().filter(|_| groups.is_empty() || is_in_any(user, groups))
    }

    /// Whether an accept with these tokens can lead to offline logons. Those would get around an approval.
    pub(super) fn earns_offline(&self, judged: &Evaluation, tokens: &[TokenId]) -> bool {
        let earns_trust = |id: &TokenId| self.token(*id).is_some_and(|it| it.kind.code_kind().earns_trust());
        self.is_machine_client(judged.client)
            && self.isolation().is_none()
            && self
                .application(judged.application)
                .is_some_and(|it| it.approval.is_none())
            && !tokens.is_empty()
            && tokens.iter().all(earns_trust)
    }

    pub fn is_machine_client(&self, client: ClientId) -> bool {
        self.client(client).is_some_and(|it| it.machines.is_some())
    }

    /// The machine that a login with this NAS-Identifier comes from, if it has limits of its own.
    pub fn machine_of(&self, client: ClientId, nas_identifier: Option<&[u8]>) -> Option<MachineId> {
        let named = nas_identifier.filter(|_| self.level() >= Level::FOURTH && self.is_machine_client(client))?;
        str::from_utf8(named).ok()?.rsplit(' ').next()?.parse().ok()
    }

    /// The same for a login that was evaluated.
    pub(crate) fn machine_of_login(&self, judged: &Evaluation) -> Option<MachineId> {
        self.machine_of(judged.client, judged.facts.nas_identifier.as_deref())
    }

    pub(crate) fn fleet_mut(&mut self) -> &mut Fleet {
        Arc::make_mut(&mut self.fleet)
    }

    pub(crate) fn put_machine(&mut self, machine: Machine) {
        if self.machine(machine.id).is_none_or(|it| it.client != machine.client) {
            self.drop_machine(machine.id);
            self.fleet_mut().by_client.insert((machine.client, machine.id));
        }
        self.fleet_mut().machines.insert(machine.id, Arc::new(machine));
    }

    pub(crate) fn drop_machine(&mut self, id: MachineId) {
        let fleet = self.fleet_mut();
        if let Some(machine) = fleet.machines.remove(&id) {
            fleet.by_client.remove(&(machine.client, id));
        }
    }

    pub(crate) fn put_machine_token(&mut self, token: MachineToken) {
        self.fleet_mut().tokens.insert(token.id, Arc::new(token));
    }
}
