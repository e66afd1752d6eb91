//! Administration of machines and of the tokens that enrol them.

use std::sync::Arc;

use data_encoding::HEXLOWER;
use quorate_core::change::{CreateMachineToken, DeleteMachine, RevokeMachine, RevokeMachineToken};
use quorate_core::machine::{Machine, MachineId, MachineToken, MachineTokenId};
use quorate_core::{Actor, Change, ClientId};
use quorate_message::msg;
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use super::{Submitter, certificate_fingerprint};
use crate::administer::AdminError;
use crate::authenticate::agents::TOKEN_PREFIX;
use crate::clients::fields::FieldErrors;
use crate::clients::secret_text::{self, SECRET_BYTES};
use crate::limits;

/// Machines and machine tokens.
#[derive(Clone)]
pub struct Machines {
    submitter: Arc<Submitter>,
}

/// A new machine token with its text, which is shown only this once.
pub struct IssuedMachineToken {
    pub token: MachineToken,
    pub text: Zeroizing<String>,
}

impl Machines {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
        }
    }

    /// Issues a token that enrols up to `uses` machines.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn create_token(
        &self,
        actor: Actor,
        client: ClientId,
        uses: u32,
        lifetime_s: u64,
    ) -> Result<IssuedMachineToken, AdminError> {
        let (state, mut errors) = (self.submitter.state(), FieldErrors::default());
        if !state.is_machine_client(client) {
            errors.add("client", msg::cannot_be_used(), msg::choose_client_for_machines());
        }
        for (field, value, max) in [
            ("uses", uses.into(), quorate_core::limits::MACHINES as u64),
            ("lifetime_s", lifetime_s, limits::MACHINE_TOKEN_LIFETIME_S_MAX),
        ] {
            errors.require(
                (1..=max).contains(&value),
                field,
                msg::is_out_of_range(),
                msg::use_range(1, max),
            );
        }
        errors.finish()?;
        let cluster = state.cluster().ok_or(AdminError::NotFound { what: "cluster" })?;
        let secret = Zeroizing::new(self.submitter.random::<SECRET_BYTES>());
        let token = MachineToken {
            id: MachineTokenId(self.submitter.random_id()),
            client,
            verifier: Sha256::digest(secret.as_slice()).into(),
            expires_ms: self.submitter.clock.now_ms().saturating_add(lifetime_s * 1_000),
            uses_left: uses,
            issued_ms: None,
        };
        let change = Change::CreateMachineToken(CreateMachineToken { token: token.clone() });
        self.submitter.administer(actor, vec![change]).await?;
        let text = secret_text::text(TOKEN_PREFIX, token.id.0, &secret);
        let fingerprint = HEXLOWER.encode(&certificate_fingerprint(&cluster.ca_cert));
        let text = Zeroizing::new([text.as_str(), &fingerprint].join("."));
        Ok(IssuedMachineToken { token, text })
    }

    /// Revokes a token. The machines that it has enrolled stay.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn revoke_token(&self, actor: Actor, token: MachineTokenId) -> Result<(), AdminError> {
        let change = Change::RevokeMachineToken(RevokeMachineToken { token });
        self.submitter.administer(actor, vec![change]).await
    }

    /// The machine with this ID, or the only one with this name. A machine cannot pose as another by taking its ID as
    /// a name.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn find(&self, id_or_name: &str) -> Result<Arc<Machine>, AdminError> {
        let (state, unknown) = (self.submitter.state(), AdminError::NotFound { what: "machine" });
        if let Ok(id) = id_or_name.parse() {
            return state.machine(id).cloned().ok_or(unknown);
        }
        let mut named = state.machines().filter(|it| it.name.eq_ignore_ascii_case(id_or_name));
        match (named.next(), named.next()) {
            (only, None) => only.cloned().ok_or(unknown),
            _ => Err(AdminError::field(
                "machine",
                msg::names_several_machines(),
                msg::use_id_of_machine(),
            )),
        }
    }

    /// Revokes a machine. Once this returns, every node rejects its credential.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn revoke(&self, actor: Actor, machine: MachineId) -> Result<(), AdminError> {
        let change = Change::RevokeMachine(RevokeMachine { machine });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Revokes a machine and removes its record.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn delete(&self, actor: Actor, machine: MachineId) -> Result<(), AdminError> {
        let change = Change::DeleteMachine(DeleteMachine { machine });
        self.submitter.administer(actor, vec![change]).await
    }
}
