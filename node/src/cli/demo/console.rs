//! The way into the demo's console: an administrator, a link, and a rejected login to look at. Its portal, too.

use std::{net::SocketAddr, time::Duration};

use data_encoding::BASE32_NOPAD;
use quorate_api::{
    ChangeBackupSchedule, ChangeConsole, ChangeHttps, ConfiguredObject, Portal, PortalSettings, Role, endpoints,
};
use quorate_cli::{
    api::Api,
    exit::{Done, Failure},
    output::now_ms,
};
use quorate_core::{OtpAlgorithm, otp};
use quorate_member::random;
use quorate_nas::Request;
use tokio::{net::UdpSocket, time::timeout};

use super::{content, newcomer, plan::Plan};

/// Has the password and the seed of the demo's user.
pub const ADMINISTRATOR: &str = "demo-admin";

/// Browsers find names below `localhost` without DNS, and make passkeys for them.
pub const PORTAL_HOST: &str = "portal.localhost";

/// Logs in by itself, so that the codes of the demo's user stay unused.
pub const GUEST: &str = "demo-guest";

/// RFC 2865, section 3.
const ACCESS_ACCEPT: u8 = 2;

/// A node answers within ten seconds, or not at all.
const REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// A new sign-in link. Prepares the console first, unless an earlier demo has done so.
pub async fn link(api: &Api, plan: &Plan) -> Done<String> {
    let mut urls = api.ask(endpoints::SHOW_CONSOLE, &[]).await?.urls;
    if urls.is_empty() {
        content::person(api, plan, ADMINISTRATOR, "Demo Administrator", Some(Role::SuperAdmin)).await?;
        set_cluster_settings(api).await?;
        urls.extend(plan.nodes.iter().map(|node| url("localhost", node.https)));
    }
    // Links lead to the first address.
    let front = url("localhost", plan.front());
    if !urls.contains(&front) {
        urls.insert(0, front);
        let change = ChangeConsole {
            urls: Some(urls),
            ..ChangeConsole::default()
        };
        api.tell(endpoints::CHANGE_CONSOLE, &[], &change).await?;
    }
    let link = api.ask(endpoints::CREATE_SIGN_IN_LINK, &[ADMINISTRATOR]).await?;
    Ok(link.url.expose().to_owned())
}

/// With the default schedule, the first backup would wait ten minutes, and the dashboard would warn until then.
async fn set_cluster_settings(api: &Api) -> Done {
    let schedule = ChangeBackupSchedule {
        keep: Some(2),
        ..ChangeBackupSchedule::default()
    };
    api.tell(endpoints::CHANGE_BACKUP_SCHEDULE, &[], &schedule).await?;
    let https = ChangeHttps {
        names: Some(vec![PORTAL_HOST.to_owned()]),
        certificate: None,
    };
    api.tell(endpoints::CHANGE_HTTPS, &[], &https).await.map(drop)
}

/// The address of the portal, which is created unless there is one.
pub async fn portal(api: &Api, plan: &Plan) -> Done<String> {
    let at_front = PortalSettings {
        url: Some(url(PORTAL_HOST, plan.front())),
        ..PortalSettings::default()
    };
    if let Some(portal) = api.list(Portal::LIST, &[], 1).await?.0.pop() {
        // Earlier releases gave it the address of the first node.
        if portal.url != url(PORTAL_HOST, plan.nodes[0].https) {
            return Ok(portal.url);
        }
        let change = Portal::CHANGE.without_preview();
        return Ok(api.tell(change, &[&portal.name], &at_front).await?.url);
    }
    let settings = PortalSettings {
        name: Some("demo-portal".to_owned()),
        own_addresses: Some(vec!["sms".to_owned(), "email".to_owned()]),
        ..at_front
    };
    newcomer::create(api, plan, newcomer::NEWCOMER).await?;
    Ok(api.tell(Portal::CREATE.without_preview(), &[], &settings).await?.url)
}

/// Browsers make passkeys only for names, not for addresses.
fn url(host: &str, address: SocketAddr) -> String {
    format!("https://{host}:{}", address.port())
}

/// One node accepts it, and the next one rejects it. Every run does this, so that the rejected login is a recent one.
pub async fn use_a_code_twice(api: &Api, plan: &Plan) -> Done {
    content::person(api, plan, GUEST, "Demo Guest", None).await?;
    let seed = BASE32_NOPAD.decode(plan.seed_base32.as_bytes()).map_err(failed)?;
    let code = otp::hotp(OtpAlgorithm::Sha1, &seed, otp::timestep(now_ms(), 30), 6);
    let field = format!("{}{code}", plan.password);
    let request = Request::access(GUEST.as_bytes()).password(field.as_bytes());
    for node in plan.nodes.iter().take(2) {
        let sent = request.encode(0, random(), plan.secret.as_bytes()).map_err(failed)?;
        // The previous run may have used the same code.
        if exchange(node.radius, sent.datagram()).await.map_err(failed)? != ACCESS_ACCEPT {
            break;
        }
    }
    Ok(())
}

/// Returns the code of the reply.
async fn exchange(node: SocketAddr, datagram: &[u8]) -> std::io::Result<u8> {
    let socket = UdpSocket::bind((content::BOTH_STEPS_FROM, 0)).await?;
    socket.send_to(datagram, node).await?;
    let mut code = [0];
    timeout(REPLY_TIMEOUT, socket.recv(&mut code)).await??;
    Ok(code[0])
}

fn failed(cause: impl std::fmt::Display) -> Failure {
    Failure::system(format!("cannot log in as {GUEST}"), cause)
}
