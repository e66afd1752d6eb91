//! One order, from the account to the certificate (RFC 8555 section 7.4).

use std::fmt::Display;
use std::sync::Arc;

use data_encoding::BASE64URL_NOPAD;
use instant_acme::{
    Account, AuthorizationStatus, ChallengeType, ExternalAccountKey, Identifier, NewAccount, NewOrder, OrderStatus,
    RetryPolicy,
};
use quorate_outbound::{Authorities, NoSystemAuthorities};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};
use zeroize::Zeroizing;

use super::account::SharedAccount;
use super::client::Client;
use super::{Bundle, Peers, limits};
use crate::pair::PairError;
use crate::settings::{AccountBinding, Acme};

const POLLING: RetryPolicy = RetryPolicy::new().timeout(limits::ORDER);

/// What to order, and where.
pub struct Order {
    pub acme: Acme,
    pub names: Vec<String>,
    pub account: Arc<SharedAccount>,
}

/// Why there is no certificate.
#[derive(Debug, thiserror::Error)]
pub enum OrderError {
    #[error("{file} cannot be used: {why}")]
    File { file: String, why: String },
    #[error(transparent)]
    NoAuthorities(#[from] NoSystemAuthorities),
    #[error(transparent)]
    Authority(#[from] instant_acme::Error),
    #[error("the authority does not offer the challenge tls-alpn-01; use another ACME client and https.certificate")]
    NoChallenge,
    #[error("validation failed ({0}); port 443 of each name must reach a node, with TLS passed through")]
    Validation(String),
    #[error("the authority did not finish in time")]
    Slow(#[from] tokio::time::error::Elapsed),
    #[error(transparent)]
    Request(#[from] rcgen::Error),
    #[error("the authority's certificate cannot be used: {0}")]
    Unusable(#[from] PairError),
}

impl OrderError {
    /// Whether the authority has said no. Other failures, such as a blocked connection, may affect only this node.
    pub fn is_refusal(&self) -> bool {
        matches!(self, Self::Validation(_) | Self::Authority(instant_acme::Error::Api(_)))
    }
}

impl Order {
    pub fn client(&self) -> Result<Client, OrderError> {
        let authorities = match &self.acme.ca {
            Some(ca) => Authorities::from_pem(&ca.read().map_err(unusable(ca))?).map_err(unusable(ca))?,
            None => Authorities::system()?,
        };
        Ok(Client::new(&self.acme.directory, authorities, self.acme.proxy.clone()))
    }

    /// Gets a certificate, for a new key.
    pub async fn place(&self, client: &Client, peers: &Peers) -> Result<Bundle, OrderError> {
        let names: Vec<_> = self.names.iter().cloned().map(Identifier::Dns).collect();
        let order = self.open_account(client).await?.new_order(&NewOrder::new(&names)).await;
        if order.as_ref().is_err_and(is_unknown_account) {
            self.account.forget().await;
        }
        let mut order = order?;
        validate(&mut order, peers).await?;
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut request = CertificateParams::new(self.names.clone())?;
        request.distinguished_name = DistinguishedName::new();
        order.finalize_csr(request.serialize_request(&key)?.der()).await?;
        let chain = order.poll_certificate(&POLLING).await?;
        let key = Zeroizing::new(key.serialize_pem());
        Ok(Bundle::new([chain.as_bytes(), b"\n", key.as_bytes()].concat()))
    }

    /// The cluster's account, which its first order creates.
    async fn open_account(&self, client: &Client) -> Result<Account, OrderError> {
        let known = self.account.find().await;
        let builder = Account::builder_with_http(Box::new(client.clone()));
        if let Some(known) = known {
            return Ok(builder.from_credentials(known).await?);
        }
        let contact = self.acme.contact.as_ref().map(|address| format!("mailto:{address}"));
        let contact = contact.as_deref();
        let new = NewAccount {
            contact: contact.as_slice(),
            terms_of_service_agreed: true,
            only_return_existing: false,
        };
        let binding = self.acme.binding.as_ref().map(binding_key).transpose()?;
        let (account, credentials) = builder
            .create(&new, self.acme.directory.clone(), binding.as_ref())
            .await?;
        let kept = self.account.keep(&credentials).await;
        kept.map_err(unusable(self.account.file.display()))?;
        Ok(account)
    }
}

fn is_unknown_account(error: &instant_acme::Error) -> bool {
    const UNKNOWN: &str = "urn:ietf:params:acme:error:accountDoesNotExist";
    matches!(error, instant_acme::Error::Api(problem) if problem.r#type.as_deref() == Some(UNKNOWN))
}

async fn validate(order: &mut instant_acme::Order, peers: &Peers) -> Result<(), OrderError> {
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        if authorization.status == AuthorizationStatus::Valid {
            continue;
        }
        let mut challenge = authorization
            .challenge(ChallengeType::TlsAlpn01)
            .ok_or(OrderError::NoChallenge)?;
        let mut digest = [0; 32];
        digest.copy_from_slice(challenge.key_authorization().digest().as_ref());
        peers.prove(challenge.identifier().to_string(), digest).await;
        challenge.set_ready().await?;
    }
    match order.poll_ready(&POLLING).await {
        Ok(OrderStatus::Ready) => Ok(()),
        Ok(_) => Err(OrderError::Validation(complaints(order).await?)),
        Err(instant_acme::Error::Api(problem)) => Err(OrderError::Validation(problem.to_string())),
        Err(other) => Err(other.into()),
    }
}

/// Some authorities give the reason for a failed order only with its challenges.
async fn complaints(order: &mut instant_acme::Order) -> Result<String, OrderError> {
    let mut complaints = Vec::new();
    let mut authorizations = order.authorizations();
    while let Some(mut authorization) = authorizations.next().await.transpose()? {
        let challenges = &authorization.refresh().await?.challenges;
        let errors = challenges.iter().filter_map(|one| one.error.as_ref());
        complaints.extend(errors.map(ToString::to_string));
    }
    Ok(complaints.join("; "))
}

/// Authorities hand the key out in base64url, some with padding.
fn binding_key(binding: &AccountBinding) -> Result<ExternalAccountKey, OrderError> {
    let file = &binding.key;
    let mut text = file.read().map_err(unusable(file))?;
    text.retain(|byte| *byte != b'=' && !byte.is_ascii_whitespace());
    let key = Zeroizing::new(BASE64URL_NOPAD.decode(&text).map_err(unusable(file))?);
    Ok(ExternalAccountKey::new(binding.key_id.clone(), &key))
}

fn unusable<E: Display>(file: impl Display) -> impl FnOnce(E) -> OrderError {
    move |why| OrderError::File {
        file: file.to_string(),
        why: why.to_string(),
    }
}
