//! Events of machines and their tokens.

use crate::{
    audit::{Entry, MachineEntry},
    machine::{Machine, MachineId, MachineToken, MachineTokenId},
    stored::state::State,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MachineEvent {
    /// A machine has enrolled, checked in or been revoked.
    Saved(Machine),
    Deleted(MachineId),
    /// A machine token was created or used.
    TokenSaved(MachineToken),
    TokenDeleted(MachineTokenId),
    /// A record was added to the audit.
    Recorded(MachineEntry),
}

impl MachineEvent {
    pub(super) fn apply(&self, state: &mut State) {
        match self {
            Self::Saved(machine) => state.put_machine(machine.clone()),
            Self::Deleted(id) => state.drop_machine(*id),
            Self::TokenSaved(token) => state.put_machine_token(token.clone()),
            Self::TokenDeleted(id) => drop(state.fleet_mut().tokens.remove(id)),
            Self::Recorded(entry) => state.append_audit(Entry::Machine(entry.clone())),
        }
    }
}
