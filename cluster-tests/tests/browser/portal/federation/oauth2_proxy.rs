//! oauth2-proxy, which by default sends no PKCE challenge and no nonce, and requires a verified email address.

use std::io::{self, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::thread;

use anyhow::Result;
use cluster_tests::http::Request;
use cluster_tests::{Expect, ports::free, provided};
use serde_json::json;

use super::{employee, sign_in_while_a_node_dies, site::Site};
use crate::portal::Portal;

pub fn guards(portal: &mut Portal) -> Result<()> {
    let program = provided::oauth2_proxy()?;
    let site = Site::oidc(
        portal,
        "oauth2-proxy",
        |site| json!({"redirect_uris": [site.at("/oauth2/callback")]}),
    )?;
    let (proxy, program) = (tunnel_to(portal.front)?, program.display());
    let site = site.start(&format!(
        "HTTPS_PROXY={proxy} NO_PROXY= no_proxy= {program} --config oauth2-proxy.cfg"
    ))?;
    let mut user = employee(portal, "priya.hart")?;
    portal.open(&site.at("/private/"))?;
    sign_in_while_a_node_dies(portal, &mut user)?;
    portal.see("Authenticated")?;
    let known = portal.get(&site.at("/oauth2/userinfo"))?.body;
    known.must_have([r#""email":"priya.hart@example.org""#, r#""groups":["app-editors"]"#])?;
    Ok(())
}

/// An HTTP proxy with only one destination, because Go does not resolve the names under `localhost` by itself. It
/// serves until the test ends.
fn tunnel_to(server: SocketAddr) -> Result<SocketAddr> {
    let address = free();
    let listener = TcpListener::bind(address)?;
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            thread::spawn(move || relay(&client, &TcpStream::connect(server)?));
        }
    });
    Ok(address)
}

fn relay(mut client: &TcpStream, server: &TcpStream) -> Result<()> {
    Request::read(client)?;
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
    let copy = |mut from: &TcpStream, mut to: &TcpStream| io::copy(&mut from, &mut to).and(to.shutdown(Shutdown::Both));
    thread::scope(|scope| {
        scope.spawn(|| copy(client, server));
        Ok(copy(server, client)?)
    })
}
