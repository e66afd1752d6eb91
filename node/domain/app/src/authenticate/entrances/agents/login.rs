//! Logins through a machine: those of the API without a browser, and with the machine as their NAS-Identifier.

use std::net::IpAddr;

use quorate_core::machine::{MachineOptions, OfflineGrant};
use quorate_core::{AttributeKind, ClientId};
use zeroize::Zeroizing;

use super::{AgentError, Agents, KnownMachine};
use crate::authenticate::entrances::api_login::check;
use crate::{Answer, ApiLogin};

/// One step of a login. See [`ApiLogin`] for the fields.
pub struct MachineLogin {
    pub user_name: String,
    pub typed: Zeroizing<String>,
    pub state: Option<Vec<u8>>,
    pub address: Option<IpAddr>,
    /// The kind of logon, for rules.
    pub kind: &'static str,
    pub idempotency_key: String,
}

/// The result of one step.
pub struct MachineLoginResult {
    pub answer: Answer,
    /// The client of the machine that gets the answer.
    pub client: ClientId,
    /// The offline allowance, if the login has earned one, and its latest end in ms since 1970.
    pub offline: Option<(MachineOptions, OfflineGrant, u64)>,
}

impl Agents {
    /// Evaluates one step. It does not wait for a phone, but returns [`crate::Silence::Phone`] at once.
    ///
    /// # Errors
    /// [`AgentError`].
    pub async fn log_in(&self, caller: KnownMachine, login: MachineLogin) -> Result<MachineLoginResult, AgentError> {
        let mut login = ApiLogin {
            user_name: login.user_name,
            typed: login.typed,
            passkey: None,
            state: login.state,
            address: login.address,
            attributes: vec![(AttributeKind::NasPortId.into_str().into(), login.kind.into())],
            browser: None,
            idempotency_key: Some(login.idempotency_key),
        };
        let attributes = check(&login)?;
        // A machine that repeats another one's request must not get its verdict.
        login.idempotency_key = login.idempotency_key.map(|key| format!("{}{key}", caller.machine.id));
        let options = caller.client.machines.filter(MachineOptions::allows_offline);
        let mut access = self
            .authenticator
            .access_request(caller.client, caller.source, &login, attributes);
        access.nas_identifier = Some(caller.machine.nas_identifier().into_bytes());
        let fingerprint = access.fingerprint;
        let answer = self.authenticator.authenticate(access).await;
        let (client, mut offline) = (caller.machine.client, None);
        if let Some((options, accepted)) = options.zip(answer.decision.grantee()) {
            // The verdict may have reached this node before its log entry.
            let state = self.serving_state().await?;
            offline = state.offline_grant(fingerprint).and_then(|grant| {
                let admission = state.admit_offline(&caller.machine, &grant, self.deps.now_ms())?;
                let until_ms = admission.until_ms();
                admission.spend(client, accepted.user).ok()?;
                Some((options, grant, until_ms))
            });
        }
        Ok(MachineLoginResult {
            answer,
            client,
            offline,
        })
    }
}
