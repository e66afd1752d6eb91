//! SAML metadata: Quorate's own, and that of service providers.

use std::collections::BTreeMap;

use quorate_core::audit::{FederationAct, FederationEntry, FederationProblem as Problem};
use quorate_core::command::FederationStep;
use quorate_core::federation::{ConsumerService, Federation, LogoutService, NameIdFormat, Protocol, ServiceProvider};
use quorate_core::{Client, ClientId, Der, KeyPurpose, Portal, Revision, Settings, SigningAlgorithm};
use quorate_message::{Message, msg};
use quorate_pacing::ServiceKind;
use quorate_saml::{RequestedAttribute, SpMetadata};
use strum::IntoEnumIterator;

use super::{IdentityProvider, Rejection, detail, entity_id};

/// Why the last refresh of each client has failed, with the client's revision at that time.
pub(super) type Failures = BTreeMap<ClientId, (Revision, Message)>;

/// What a service provider's metadata says.
pub struct ProviderMetadata {
    pub provider: ServiceProvider,
    /// The format that it prefers.
    pub name_id_format: Option<NameIdFormat>,
    pub requested: Vec<RequestedAttribute>,
}

impl IdentityProvider {
    /// The metadata for the client with this ID. Without one, it lists every key that a provider at the portal may see.
    pub async fn saml_metadata(&self, portal: &Portal, client: Option<&str>) -> Result<String, Rejection> {
        let default = self.active_key(KeyPurpose::Saml, SigningAlgorithm::Rs256).await?.id;
        let state = self.deps.state();
        let here = state.clients().filter(|it| it.portal == Some(portal.id));
        let mut providers = here.filter_map(|it| it.saml().filter(|_| client.is_none_or(|id| id.parse() == Ok(it.id))));
        let saml = client
            .map(|id| {
                providers
                    .next()
                    .ok_or_else(|| Rejection::new(Problem::UnknownClient, id))
            })
            .transpose()?;
        let (keys, formats) = match saml {
            Some(saml) => (Vec::from_iter(saml.keys()), vec![saml.name_id_format.uri()]),
            None => {
                let others = std::collections::BTreeSet::from_iter(
                    providers.flat_map(|saml| saml.keys()).filter(|id| *id != default),
                );
                (
                    [default].into_iter().chain(others).collect(),
                    NameIdFormat::iter().map(NameIdFormat::uri).collect(),
                )
            }
        };
        let keys = keys
            .into_iter()
            .filter_map(|id| state.signing_key(id))
            .filter(|key| key.enabled);
        let certificates = Vec::from_iter(keys.map(|key| &key.certificate.0[..]));
        Ok(quorate_saml::idp_metadata(
            &entity_id(portal, saml),
            &portal.url,
            &certificates,
            &formats,
        ))
    }

    /// An error continues the sentence "The metadata …", as that of [`Self::read_metadata`] does.
    pub async fn fetch_metadata(&self, client: &Federation, url: &str) -> Result<String, Message> {
        let body = self.http.send(ServiceKind::SamlMetadata, client, url, None).await;
        if body.is_err() {
            self.unreachable_metadata.lock().insert(url.to_owned());
        }
        Ok(quorate_saml::decode_text(&body.map_err(msg::cannot_be_read)?))
    }

    /// Reads the provider with this entity ID, or else the only one.
    pub fn read_metadata(&self, xml: &str, entity_id: &str) -> Result<ProviderMetadata, Message> {
        let read = SpMetadata::read(xml, Some(entity_id), self.now_ms())?;
        let format = read
            .name_id_formats
            .iter()
            .find_map(|uri| NameIdFormat::iter().find(|format| format.uri() == uri));
        let provider = ServiceProvider {
            entity_id: read.entity_id.into(),
            consumers: read
                .consumers
                .into_iter()
                .map(|it| ConsumerService {
                    url: it.url.into(),
                    index: it.index,
                })
                .collect(),
            logout: read.logout.map(|it| LogoutService {
                url: it.url.into(),
                response_url: it.response_url.map(Into::into),
                is_post: it.is_post,
            }),
            signing_certificates: read.signing.into_iter().map(|it| Der(it.der)).collect(),
            encryption_certificate: read.encryption.map(|it| Der(it.der)),
            signs_requests: read.signs_requests,
            is_metadata_intact: read.is_intact,
        };
        Ok(ProviderMetadata {
            provider,
            name_id_format: format,
            requested: read.requested,
        })
    }

    /// Fetches a client's metadata again, if it has a URL. After a failure, the last good copy stays in use.
    pub(super) async fn refresh_metadata(&self, client: &Client, failures: &mut Failures) {
        if let Err(why) = self.refresh_noting(client, failures).await {
            let (act, problem) = (FederationAct::MetadataFailed, Some(Problem::Unreachable));
            self.count(act, problem);
            self.record(FederationEntry {
                client: Some(client.id),
                problem,
                detail: detail(&why),
                ..FederationEntry::new(act, self.deps.node)
            })
            .await;
        }
    }

    /// Repeats the downloads that have failed, without an audit record for each further failure.
    pub(super) async fn retry_metadata(&self, failures: &mut Failures) {
        let urls = std::mem::take(&mut *self.unreachable_metadata.lock());
        let has_failed = |it: &Client| {
            it.saml()
                .and_then(|saml| urls.get(saml.metadata_url.as_deref()?))
                .is_some()
        };
        let clients = Vec::from_iter(
            self.deps
                .state()
                .clients()
                .filter(|it| it.enabled && has_failed(it))
                .cloned(),
        );
        for client in clients {
            if let Err(why) = self.refresh_noting(&client, failures).await {
                tracing::debug!(client = %client.name, why, "cannot refresh SAML metadata");
            }
        }
    }

    async fn refresh_noting(&self, client: &Client, failures: &mut Failures) -> Result<(), String> {
        failures.remove(&client.id);
        self.try_refresh(client).await.inspect_err(|why| {
            let failure = msg::with_detail(Message::verbatim(&client.name), Message::verbatim(detail(why)));
            failures.insert(client.id, (client.revision, failure));
        })
    }

    async fn try_refresh(&self, client: &Client) -> Result<(), String> {
        let Some((federation, saml)) = client.federation.as_deref().zip(client.saml()) else {
            return Ok(());
        };
        let Some(url) = &saml.metadata_url else { return Ok(()) };
        let read = self
            .fetch_metadata(federation, url)
            .await
            .and_then(|xml| self.read_metadata(&xml, &saml.provider.entity_id));
        let provider = read.map_err(|problem| format!("the metadata {problem}"))?.provider;
        if provider == saml.provider {
            return Ok(());
        } else if provider.entity_id != saml.provider.entity_id {
            return Err(format!("the entity ID has changed to {}", provider.entity_id));
        } else if provider.is_metadata_intact == Some(false) {
            return Err(msg::metadata_signature_broken().to_string());
        }
        let mut changed = client.settings.clone();
        if let Some(Protocol::Saml(saml)) = changed.federation.as_mut().map(|it| &mut it.protocol) {
            saml.provider = provider.clone();
        }
        if let Some(violation) = changed.check(&self.deps.state()).into_iter().next() {
            return Err(violation.to_string());
        }
        let step = FederationStep::RefreshMetadata(client.id, client.revision, provider);
        self.federate(step)
            .await
            .map_err(|rejection| rejection.error().description)?;
        self.count(FederationAct::MetadataChanged, None);
        Ok(())
    }
}
