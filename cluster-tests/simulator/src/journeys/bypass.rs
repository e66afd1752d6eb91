//! A listed MAC address is accepted without a verdict in the log. Once its client is disabled, no node accepts it, not
//! even one that has been cut off since before.

use anyhow::{Result, ensure};
use quorate_app::AccessRequest;
use quorate_core::{Attribute, AttributeKind, ClientId, Factor, MacBypass, RadiusOptions};

use super::setup::{Account, draft_client, save_radius_client};
use super::{Caller, Case, Sent, sent};
use crate::clients::ROOT;
use crate::host::Parts;

const PRINTER: &str = "00-11-22-aa-bb-cc";

pub async fn create_client(parts: &Parts) -> Result<ClientId> {
    let mut settings = draft_client(parts, "switch", Factor::ANY_CODE, None).await?;
    let address = PRINTER.parse().expect("invariant: it is a MAC address");
    settings.set_radius(RadiusOptions {
        mac_bypass: Some([MacBypass { address, group: None }].into()),
        ..RadiusOptions::default()
    });
    save_radius_client(parts, settings, "10.9.0.0/16").await
}

/// The journeys share the client, so only those that start early can be accepted.
pub async fn run(caller: &Caller, account: Account) -> Result<()> {
    let (client, connect) = (account.clients.bypass, move |parts| connect(parts, account));
    let first = caller.ask(connect).await.first();
    let is_enabled = caller.state().await.client(client).is_some_and(|it| it.enabled);
    ensure!(first.is_accept() || !is_enabled, "a listed address got {first:?}");
    caller.cover(Case::BypassAccepted, first.is_accept().into());
    caller.pause().await;

    let disable = move |parts: Parts| async move {
        let disabled = parts.admin.configured.set_enabled(ROOT, client, None, false);
        disabled.await.ok().map(drop)
    };
    caller.ask(disable).await;
    let late = caller.ask_all(connect).await;
    caller.rest().await;
    ensure!(
        !late.so_far().iter().any(|it| it.is_accept()),
        "a disabled client's printer was accepted"
    );
    caller.cover(Case::BypassAfterDisable, late.so_far().len());
    Ok(())
}

async fn connect(parts: Parts, account: Account) -> Option<Sent> {
    let access = AccessRequest {
        user_name: PRINTER.into(),
        calling_station_id: Some(PRINTER.into()),
        // Call-Check.
        attributes: vec![Attribute {
            kind: AttributeKind::ServiceType,
            value: 10u32.to_be_bytes().into(),
        }],
        ..account.request(&parts, account.clients.bypass, "", PRINTER)?
    };
    sent(parts.logins.authenticate(access).await.decision)
}
