//! Wrong codes that are counted for one machine, so that it cannot lock a user out of the others.
//!
//! A user has [`limits::MACHINE_BUDGETS`] such counts. While other machines hold all of them, a wrong code adds to the
//! count that locks all machines. More machines therefore bring no more guesses.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    machine::MachineId,
    stored::records::{ClientKind, Policy, User},
};

/// The wrong codes and denied pushes of one user at one machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct MachineGuesses {
    #[n(0)]
    pub machine: MachineId,
    /// Wrong codes since the last right one or the last lock.
    #[n(1)]
    pub failures: u32,
    /// Whether the user is locked out of the machine until `until_ms`.
    #[n(2)]
    pub is_locked: bool,
    /// One lock time after the last wrong code, in ms since 1970. From then on, another machine can take its place.
    #[n(3)]
    pub until_ms: u64,
}

impl User {
    /// The end of the lock that holds at this machine alone.
    pub fn lock_at_machine(&self, machine: MachineId, now_ms: u64) -> Option<u64> {
        let own = self.locks_at_machines(now_ms).find(|it| it.machine == machine);
        own.map(|it| it.until_ms)
    }

    /// The end of the last lock, if the user is locked out of some or all machines at this time.
    pub fn machine_lock_at(&self, now_ms: u64) -> Option<u64> {
        let of_some = self.locks_at_machines(now_ms).map(|it| it.until_ms).max();
        of_some.max(self.guess_lock_at(ClientKind::Machine, now_ms))
    }

    /// The end of each of the user's locks.
    pub(crate) fn lock_ends_ms(&self, now_ms: u64) -> impl Iterator<Item = u64> {
        let kinds = [ClientKind::LoginPage, ClientKind::Ldap, ClientKind::Machine];
        let of_kinds = kinds
            .into_iter()
            .filter_map(move |kind| self.guess_lock_at(kind, now_ms));
        let of_machines = self.locks_at_machines(now_ms).map(|it| it.until_ms);
        self.locked_until_ms.into_iter().chain(of_kinds).chain(of_machines)
    }

    fn locks_at_machines(&self, now_ms: u64) -> impl Iterator<Item = &MachineGuesses> {
        self.counts_at_machines()
            .filter(move |it| it.is_locked && now_ms < it.until_ms)
    }

    pub(crate) fn counts_at_machines(&self) -> impl Iterator<Item = &MachineGuesses> {
        self.guesses_by_machine.iter().flat_map(|all| all.iter())
    }

    /// The counts of all machines except this one.
    pub(crate) fn counts_at_other_machines(&self, machine: MachineId) -> Vec<MachineGuesses> {
        Vec::from_iter(self.counts_at_machines().filter(|it| it.machine != machine).copied())
    }

    /// The counts after another wrong code at this machine. None if other machines hold all of them.
    pub(crate) fn after_guess_at(
        &self,
        machine: MachineId,
        policy: &Policy,
        now_ms: u64,
    ) -> Option<Vec<MachineGuesses>> {
        let mut counts = self.counts_at_other_machines(machine);
        if counts.len() >= limits::MACHINE_BUDGETS as usize {
            counts.remove(counts.iter().position(|it| it.until_ms <= now_ms)?);
        }
        let own = self.counts_at_machines().find(|it| it.machine == machine);
        let failures = own.map_or(0, |it| it.failures).saturating_add(1);
        let is_locked = failures >= policy.max_code_failures;
        counts.push(MachineGuesses {
            machine,
            failures: if is_locked { 0 } else { failures },
            is_locked,
            until_ms: now_ms.saturating_add(policy.lock_ms),
        });
        Some(counts)
    }
}
