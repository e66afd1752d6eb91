//! Registers and starts the sample applications for OpenID Connect and SAML.

use quorate_api::{Client, ClientSettings, ConfiguredObject};
use quorate_cli::{
    api::Api,
    exit::{Done, OrFail},
};
use quorate_outbound::Authorities;
use quorate_setup::SampleApps;

use super::{
    content,
    plan::{Home, Plan},
};

/// Serves them until the demo ends. Returns where a sign-in starts: first for OpenID Connect, then for SAML.
pub async fn start(api: &Api, home: &Home, plan: &Plan, portal: &str) -> Done<[String; 2]> {
    let ca = std::fs::read(home.ca_file()).or_fail("cannot read the demo's ca.pem")?;
    let apps = SampleApps {
        address: plan.apps(),
        portal: portal.to_owned(),
        portal_address: plan.front(),
        authorities: Authorities::from_pem(&ca).or_fail("cannot use the demo's ca.pem")?,
    };
    let [oidc, saml] = apps.clients();
    let urls = [&oidc, &saml].map(|client| client.home_url.clone().unwrap_or_default());
    let started = apps.start(register(api, oidc).await?, register(api, saml).await?).await;
    started.or_fail(format!("cannot listen on {}", plan.apps()))?;
    Ok(urls)
}

/// The ID of the client, which is created unless an earlier demo has done so.
async fn register(api: &Api, mut settings: ClientSettings) -> Done<String> {
    let name = settings.name.clone().unwrap_or_default();
    if let Ok(client) = api.ask(Client::SHOW, &[&name]).await {
        return Ok(client.id);
    }
    settings.application = Some(content::APPLICATION.to_owned());
    Ok(api
        .tell(Client::CREATE.without_preview(), &[], &settings)
        .await?
        .client
        .id)
}
