//! Records what a machine reports, and tells it which offline credentials it may keep.

use quorate_core::audit::ReportedLogon;
use quorate_core::command::{CheckInMachine, MachineContact};
use quorate_core::machine::OfflineGrant;
use quorate_core::{Command, limits as core_limits};
use quorate_credentials::fold_name;
use tokio::time::{Instant, timeout_at};

use super::{AgentError, Agents, KnownMachine, label};
use crate::authenticate::AccountStatus;
use crate::limits;

impl Agents {
    /// Finds the users of these logons, and records the check-in. Returns the highest number of a logon that is in the
    /// audit.
    ///
    /// # Errors
    /// [`AgentError`].
    pub async fn check_in(
        &self,
        caller: &KnownMachine,
        version: &str,
        enforced: Option<bool>,
        mut logons: Vec<ReportedLogon>,
    ) -> Result<u64, AgentError> {
        let (state, machine) = (self.deps.state(), caller.machine.id);
        // The answer would withdraw offline credentials that the cluster has issued meanwhile.
        if state.isolation().is_some() {
            return Err(AgentError::NoQuorum);
        }
        logons.retain(|logon| logon.number > caller.machine.acknowledged);
        logons.sort_by_key(|logon| logon.number);
        for logon in &mut logons {
            let typed = fold_name(&logon.user_name)
                .ok()
                .zip(state.client(caller.machine.client));
            logon.user = typed.and_then(|(name, client)| Some(state.user_by_name(&state.meant_at(client, &name))?.id));
            logon.user_name = label(&logon.user_name, core_limits::NAME_BYTES);
        }
        let contact = MachineContact {
            machine,
            version: label(version, limits::AGENT_VERSION_BYTES),
            source: caller.source,
            node: self.deps.node,
        };
        let command = Command::CheckInMachine(CheckInMachine {
            contact,
            enforced: enforced.unwrap_or(caller.machine.enforced),
            logons,
        });
        self.submit(&command).await?;
        Ok(self
            .deps
            .state()
            .machine(machine)
            .ok_or(AgentError::Unknown)?
            .acknowledged)
    }

    /// Whether the machine may keep an offline credential with this grant. Asks the user's directory if that is due.
    pub async fn may_keep(&self, caller: &KnownMachine, grant: &str, read_until: Instant) -> bool {
        let is_admitted = |grant: &OfflineGrant| {
            let state = self.deps.state();
            state
                .admit_offline(&caller.machine, grant, self.deps.now_ms())
                .is_some()
        };
        let Some(grant) = OfflineGrant::parse(grant).filter(is_admitted) else {
            return false;
        };
        // A directory that does not answer in time withdraws nothing. The next check-in asks it again.
        let status = timeout_at(read_until, self.authenticator.account_status(grant.user, 0)).await;
        status != Ok(AccountStatus::Refused) && is_admitted(&grant)
    }
}
