//! The grant `client_credentials` at a portal (RFC 6749, section 4.4): access tokens that stand for a client.
//!
//! Such a token names no user and has no scope, and only introspection accepts it. It is not stored: it is valid while
//! its client is enabled, allows the token's address, and has the secret or the keys that it was issued for.

use std::net::IpAddr;
use std::ops::Range;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_core::audit::{FederationAct, FederationEntry, FederationProblem as Problem};
use quorate_core::federation::{ClientAuthentication, OidcSettings};
use quorate_core::gate::{Basis, admit};
use quorate_core::{Client, ClientId, Fingerprint, Reason, State};
use quorate_oauth::{ClientCredentials, ClientProof, Parameters};
use quorate_seal::{Aad, Field};
use serde_json::{Value, json};

use super::client_auth::{check_secret, digest, restored_ms};
use super::{Exchange, IdentityProvider, Limited, Rejection};
use crate::ports::aad;

/// Users' tokens are sealed for the record 0, so neither kind opens as the other.
const CLIENT_TOKEN: Aad = aad(Field::AccessToken, 1);

#[derive(Encode, Decode)]
struct ClientToken {
    #[n(0)]
    client: ClientId,
    #[n(1)]
    epoch: u32,
    /// The digest of the secret, or of the key settings.
    #[n(2)]
    credential: Fingerprint,
    /// In seconds since 1970.
    #[n(3)]
    validity_s: Range<u64>,
    /// A restore can bring back an earlier epoch.
    #[n(4)]
    restored_ms: Option<u64>,
    /// The address that it was issued to.
    #[n(5)]
    source: Option<IpAddr>,
}

impl IdentityProvider {
    /// The token response for a client that has authenticated.
    pub(super) async fn client_token(
        &self,
        exchange: &Exchange,
        state: &State,
        client: &Client,
        authorization: &str,
        form: &Parameters,
    ) -> Result<Value, Rejection> {
        let (oidc, source) = (client.oidc().ok_or(Problem::UnknownClient)?, Some(exchange.source));
        let admission = admit(state, Basis::ClientCredentials(client, source), self.now_ms()).map_err(|reason| {
            let why = match reason {
                Reason::NetworkBlocked => "the client's networks do not allow this address",
                _ => "the grant client_credentials is off",
            };
            Rejection::new(Problem::NotAllowed, why)
        })?;
        self.limit(Limited::ClientTokens(client.id))?;
        let (now_s, lifetime_s) = (self.now_ms() / 1_000, oidc.token_lifetime_ms / 1_000);
        let token = ClientToken {
            client: client.id,
            epoch: client.epoch,
            credential: match ClientCredentials::read(authorization, form)?.proof {
                ClientProof::Secret(secret) => check_secret(&oidc.secrets, &secret)?,
                ClientProof::Assertion(_) | ClientProof::None => keys_digest(oidc),
            },
            validity_s: now_s..now_s + lifetime_s,
            restored_ms: restored_ms(state),
            source,
        };
        admission.spend(token.client, None)?;
        self.count(FederationAct::TokensIssued, None);
        self.record(FederationEntry {
            detail: "client_credentials".into(),
            ..self.entry(exchange, FederationAct::TokensIssued)
        })
        .await;
        let text = self.deps.seal_text(CLIENT_TOKEN, &token);
        Ok(json!({"token_type": "Bearer", "access_token": text, "expires_in": lifetime_s}))
    }

    /// The client of a valid token, and the token's validity in seconds since 1970.
    pub(super) fn find_client_token<'a>(&self, state: &'a State, text: &str) -> Option<(&'a Arc<Client>, Range<u64>)> {
        let token: ClientToken = self.deps.open_text(CLIENT_TOKEN, text)?;
        let client = state.client(token.client)?;
        admit(state, Basis::ClientCredentials(client, token.source), self.now_ms()).ok()?;
        let oidc = client.oidc()?;
        let has_credential = match oidc.authentication {
            ClientAuthentication::Secret => oidc.secrets.0.contains(&token.credential),
            ClientAuthentication::PrivateKeyJwt => keys_digest(oidc) == token.credential,
            ClientAuthentication::None => false,
        };
        let is_valid = has_credential
            && client.epoch == token.epoch
            && token.restored_ms == restored_ms(state)
            && super::access_tokens::is_current(&token.validity_s, self.now_ms());
        is_valid.then_some((client, token.validity_s))
    }
}

fn keys_digest(oidc: &OidcSettings) -> Fingerprint {
    let keys = oidc.jwks.as_deref().or(oidc.jwks_uri.as_deref());
    digest("client keys", keys.unwrap_or_default().as_bytes())
}
