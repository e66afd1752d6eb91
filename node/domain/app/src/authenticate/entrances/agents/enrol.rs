//! Exchanges a machine token for a credential.
//!
//! The credential is derived from the token's secret and the agent's random key. Every node therefore returns the same
//! one for a repeated request, although none stores it.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::command::{EnrolMachine, MachineContact};
use quorate_core::machine::{MachineId, MachineTokenId};
use quorate_core::{Client, Command, limits as core_limits};
use sha2::{Digest, Sha256};
use zeroize::Zeroizing;

use super::{AgentError, Agents, CREDENTIAL_PREFIX, TOKEN_PREFIX, label, verifies};
use crate::authenticate::entrances::api_login::check_length;
use crate::clients::fields::FieldErrors;
use crate::clients::secret_text;
use crate::limits;

/// A caller who has presented a machine token.
pub struct TokenHolder {
    token: MachineTokenId,
    secret: Zeroizing<Vec<u8>>,
    client: Arc<Client>,
    source: IpAddr,
}

/// A new machine with its credential.
pub struct EnrolledMachine {
    pub id: MachineId,
    pub client: Arc<Client>,
    pub credential: Zeroizing<String>,
}

impl Agents {
    /// Checks the secret of a machine token.
    ///
    /// # Errors
    /// [`AgentError`].
    pub async fn recognise_token(&self, text: &str, source: IpAddr) -> Result<TokenHolder, AgentError> {
        let text = text.split_once('.').map_or(text, |(text, _fingerprint)| text);
        let (id, secret) = secret_text::parse(TOKEN_PREFIX, text).ok_or(AgentError::Unknown)?;
        let state = self.confirmed_state().await?;
        let token = state.machine_token(MachineTokenId(id));
        let token = token
            .filter(|it| verifies(&it.verifier, &secret))
            .ok_or(AgentError::Unknown)?;
        Ok(TokenHolder {
            token: token.id,
            secret,
            client: self.admit(&state, id, token.client, source)?,
            source,
        })
    }

    /// Enrols a machine.
    ///
    /// # Errors
    /// [`AgentError`].
    pub async fn enrol(
        &self,
        holder: TokenHolder,
        name: &str,
        version: &str,
        key: &str,
    ) -> Result<EnrolledMachine, AgentError> {
        let mut errors = FieldErrors::default();
        errors.check_label("name", name, false);
        check_length(&mut errors, "name", name.len(), 0..=core_limits::MACHINE_NAME_BYTES);
        check_length(&mut errors, "idempotency_key", key.len(), limits::IDEMPOTENCY_KEY_BYTES);
        errors.finish()?;
        let derived = Sha256::new_with_prefix(CREDENTIAL_PREFIX)
            .chain_update(&*holder.secret)
            .chain_update(Sha256::digest(name))
            .chain_update(Sha256::digest(key));
        let secret: Zeroizing<[u8; 32]> = Zeroizing::new(derived.finalize().into());
        let verifier: [u8; 32] = Sha256::digest(secret.as_slice()).into();
        let id = MachineId(u64::from_be_bytes(std::array::from_fn(|index| verifier[index])));
        let command = Command::EnrolMachine(EnrolMachine {
            contact: MachineContact {
                machine: id,
                version: label(version, limits::AGENT_VERSION_BYTES),
                source: holder.source,
                node: self.deps.node,
            },
            token: holder.token,
            name: name.into(),
            verifier,
        });
        self.submit(&command).await?;
        Ok(EnrolledMachine {
            id,
            client: holder.client,
            credential: secret_text::text(CREDENTIAL_PREFIX, id.0, &secret),
        })
    }
}
