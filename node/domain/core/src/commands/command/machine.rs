//! Enrolments and check-ins of machines. Issued by the node that has checked the token or the credential.
//!
//! Both can be applied twice with the same result, so they need no fingerprint.

use std::net::IpAddr;

use minicbor::{Decode, Encode};

use crate::{
    audit::{MachineAct, MachineEntry, ReportedLogon},
    commands::decide::Decided,
    limits,
    machine::{Machine, MachineId, MachineToken, MachineTokenId},
    names,
    stored::{
        event::{Event, MachineEvent},
        state::State,
    },
    values::{
        ids::NodeId,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Adds a machine, with one use of a token. It never changes an existing machine.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EnrolMachine {
    #[n(0)]
    pub contact: MachineContact,
    #[n(1)]
    pub token: MachineTokenId,
    #[n(2)]
    pub name: Box<str>,
    /// See [`Machine::verifier`].
    #[cbor(n(3), with = "minicbor::bytes")]
    pub verifier: [u8; 32],
}

/// Records what a machine says. This changes only the machine's own record and the audit.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CheckInMachine {
    #[n(0)]
    pub contact: MachineContact,
    #[n(1)]
    pub enforced: bool,
    /// In the order of their numbers.
    #[n(2)]
    pub logons: Vec<ReportedLogon>,
}

/// Who has sent a request, and to which node.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MachineContact {
    #[n(0)]
    pub machine: MachineId,
    /// The version of its agent.
    #[n(1)]
    pub version: Box<str>,
    #[n(2)]
    pub source: IpAddr,
    #[n(3)]
    pub node: NodeId,
}

impl EnrolMachine {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        require(
            names::is_name(&self.name) && self.name.len() <= limits::MACHINE_NAME_BYTES,
            Field::Name,
        )?;
        require(names::is_label(&self.contact.version), Field::Fact)?;
        let token = state.machine_token(self.token).ok_or(Refusal::NotFound)?;
        Refusal::Expired.unless(now_ms < token.expires_ms)?;
        Refusal::NotAllowed.unless(state.client(token.client).is_some_and(|it| it.enabled))?;
        if let Some(existing) = state.machine(self.contact.machine) {
            Refusal::IdTaken.unless(existing.verifier == self.verifier && !existing.revoked)?;
            return Ok(Decided::done(state.revision(), Vec::new()));
        }
        let uses_left = token.uses_left.checked_sub(1).ok_or(Refusal::Spent)?;
        Refusal::LimitReached.unless(state.machine_count() < limits::MACHINES)?;
        let machine = Machine {
            id: self.contact.machine,
            client: token.client,
            name: self.name.clone(),
            verifier: self.verifier,
            version: self.contact.version.clone(),
            enrolled_ms: now_ms,
            last_contact_ms: now_ms,
            ..Machine::default()
        };
        let events = vec![
            Event::Machine(MachineEvent::TokenSaved(MachineToken { uses_left, ..**token })),
            self.contact.recorded(&machine, MachineAct::Enrolled(self.token)),
            Event::Machine(MachineEvent::Saved(machine)),
        ];
        Ok(Decided::done(state.revision(), events))
    }
}

impl CheckInMachine {
    /// There are no events if nothing is new, and the last contact is recent. The node then proposes nothing.
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let is_valid = |logon: &ReportedLogon| names::is_label(&logon.user_name) && names::is_label(&logon.kind);
        require(
            names::is_label(&self.contact.version) && self.logons.iter().all(is_valid),
            Field::Fact,
        )?;
        let before = state.machine(self.contact.machine).filter(|it| !it.revoked);
        let before = before.ok_or(Refusal::NotFound)?;
        let is_same_day = before.last_contact_ms / limits::DAY_MS == now_ms / limits::DAY_MS;
        let mut machine = Machine {
            version: self.contact.version.clone(),
            enforced: self.enforced,
            last_contact_ms: now_ms,
            reports_today: if is_same_day { before.reports_today } else { 0 },
            ..Machine::clone(before)
        };
        let has_changed = (&machine.version, machine.enforced) != (&before.version, before.enforced);
        let mut is_due = now_ms.abs_diff(before.last_contact_ms) >= limits::MACHINE_CONTACT_MS;
        is_due |= has_changed && count_report(&mut machine);
        let mut events = Vec::new();
        for logon in &self.logons {
            if logon.number > machine.acknowledged && count_report(&mut machine) {
                machine.acknowledged = logon.number;
                events.push(self.contact.recorded(before, MachineAct::Reported(logon.clone())));
            }
        }
        if is_due || !events.is_empty() {
            if machine.enforced != before.enforced {
                events.push(self.contact.recorded(before, MachineAct::Enforces(self.enforced)));
            }
            events.push(Event::Machine(MachineEvent::Saved(machine)));
        }
        Ok(Decided::done(state.revision(), events))
    }
}

/// Returns false if the machine has reached its daily limit.
fn count_report(machine: &mut Machine) -> bool {
    let has_room = machine.reports_today < limits::MACHINE_REPORTS_PER_DAY;
    machine.reports_today += u32::from(has_room);
    has_room
}

impl MachineContact {
    fn recorded(&self, machine: &Machine, act: MachineAct) -> Event {
        Event::Machine(MachineEvent::Recorded(MachineEntry {
            machine: machine.id,
            name: machine.name.clone(),
            client: machine.client,
            node: self.node,
            source: self.source,
            act,
        }))
    }
}
