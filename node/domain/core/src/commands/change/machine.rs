//! Changes to machines and to the tokens that enrol them.

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms},
    limits,
    machine::{Machine, MachineId, MachineToken, MachineTokenId},
    stored::{
        event::{Event, MachineEvent},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::Revision,
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Creates a machine token, and removes the expired ones.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CreateMachineToken {
    #[n(0)]
    pub token: MachineToken,
}

impl Decide for CreateMachineToken {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::CreateMachineToken, Permission::ManageClients)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        require(state.is_machine_client(self.token.client), Field::Client)?;
        Refusal::IdTaken.unless(state.machine_token(self.token.id).is_none())?;
        let times = state.prune_times();
        let until_ms = times.unless_crowded(times.deletion_ms, state.machine_tokens().count(), limits::HAND_MADE);
        let (kept, expired): (Vec<_>, Vec<_>) = state.machine_tokens().partition(|it| until_ms < it.expires_ms);
        Refusal::LimitReached.unless(kept.len() < limits::HAND_MADE)?;
        let removed = expired
            .iter()
            .map(|it| Event::Machine(MachineEvent::TokenDeleted(it.id)));
        let token = MachineToken {
            issued_ms: state.issue_time_ms(),
            ..self.token
        };
        Ok(of_token(self.token.id, MachineEvent::TokenSaved(token)).with(removed))
    }
}

/// Deletes a machine token. The machines that it has enrolled stay.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RevokeMachineToken {
    #[n(0)]
    pub token: MachineTokenId,
}

impl Decide for RevokeMachineToken {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RevokeMachineToken, Permission::ManageClients)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        state.machine_token(self.token).ok_or(Refusal::NotFound)?;
        Ok(of_token(self.token, MachineEvent::TokenDeleted(self.token)))
    }
}

/// Permanently revokes a machine's credential.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RevokeMachine {
    #[n(0)]
    pub machine: MachineId,
}

impl Decide for RevokeMachine {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RevokeMachine, Permission::ManageClients)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let machine = state.machine(self.machine).ok_or(Refusal::NotFound)?;
        let revoked = Machine {
            revoked: true,
            ..Machine::clone(machine)
        };
        Ok(of_machine(machine, MachineEvent::Saved(revoked)))
    }
}

/// Deletes a machine, and with it its credential.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DeleteMachine {
    #[n(0)]
    pub machine: MachineId,
}

impl Decide for DeleteMachine {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::DeleteMachine, Permission::ManageClients)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let machine = state.machine(self.machine).ok_or(Refusal::NotFound)?;
        Ok(of_machine(machine, MachineEvent::Deleted(machine.id)))
    }
}

fn of_token(id: MachineTokenId, event: MachineEvent) -> Effect {
    Effect::new(Object::MachineToken(id), id.to_string(), vec![Event::Machine(event)])
}

fn of_machine(machine: &Machine, event: MachineEvent) -> Effect {
    Effect::new(Object::Machine(machine.id), &*machine.name, vec![Event::Machine(event)])
}
