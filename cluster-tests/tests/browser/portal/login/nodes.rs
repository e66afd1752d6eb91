//! The proxies in front of nodes that are set up differently from those of the other scenarios.

use std::{fs, path::Path, process::Command};

use anyhow::{Result, ensure};
use cluster_tests::http::Request;
use cluster_tests::{limits, process, users::PASSWORD, wait};

use super::wiki::{Proxy, Wiki};
use super::{arrives, only_a_password};
use crate::harness::servers::configure;
use crate::portal::{Portal, play_on_three_nodes};
use crate::sign_in::enter;

#[test]
fn nginx_and_haproxy_behind_a_long_chain_and_a_sealed_node() {
    play_on_three_nodes(|portal| {
        long_chain_and_sealed_node(portal, &[(Proxy::Haproxy, "haproxy"), (Proxy::Nginx, "nginx")])
    });
}

mod extended {
    use super::*;

    #[test]
    fn traefik_and_caddy_behind_a_long_chain_and_a_sealed_node() {
        let proxies = [
            (Proxy::Traefik, "traefik"),
            (Proxy::Caddy, "caddy"),
            (Proxy::Nginx, "nginx"),
        ];
        play_on_three_nodes(|portal| long_chain_and_sealed_node(portal, &proxies));
    }
}

fn long_chain_and_sealed_node(portal: &mut Portal, proxies: &[(Proxy, &str)]) -> Result<()> {
    let folder = portal.cluster.folder().to_owned();
    issue_long_chain(&folder)?;
    let (own, authorities) = (folder.join("n1/data/certificates/ca.pem"), folder.join("both.pem"));
    fs::write(&authorities, [fs::read(own)?, fs::read(folder.join("0.pem"))?].concat())?;
    portal.newcomer("wanda")?;
    let mut wikis = Vec::new();
    for &(proxy, name) in proxies {
        let wiki = Wiki::trusting(&authorities, proxy, portal, name, only_a_password())?;
        portal.open(&wiki.url)?;
        // Single sign-on opens the others.
        if wikis.is_empty() {
            enter(portal, "wanda", PASSWORD)?;
        }
        arrives(portal, "wanda")?;
        wikis.push(wiki);
    }

    let (chain, key) = (folder.join("chain.pem"), folder.join("4.key"));
    let settings = format!("certificate = {chain:?}\nkey = {key:?}");
    configure(&mut portal.cluster.nodes, &settings)?;
    let sealed = portal.cluster.follower()?;
    let node = &mut portal.cluster.nodes[sealed];
    crate::key::seal(node)?;
    let direct = format!("https://register.localhost:{}/login/nginx/forward", node.https.port());
    wait::until_true("the sealed node", limits::READY, || {
        Ok(portal.get(&direct)?.status == 503)
    })?;
    // Each proxy asks the nodes in turn.
    for wiki in &wikis {
        for _ in 0..6 {
            let page = portal.http(
                Request::post(&wiki.at("/edit"))
                    .header("Remote-User", "boss")
                    .form("text=hello"),
            )?;
            let parts = ["[post /edit", "[remote-user: wanda]", "[text=hello]"];
            let is_served = parts.iter().all(|part| page.body.contains(part));
            ensure!(is_served && !page.body.contains("boss"), "{}: {page:?}", wiki.url);
        }
    }
    Ok(())
}

/// The shape of Let's Encrypt's chain: the root `0.pem`, three intermediates, and the portal's certificate.
fn issue_long_chain(folder: &Path) -> Result<()> {
    let mut chain = String::new();
    for level in 0..=4 {
        let mut line = format!(
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=level-{level} \
             -out {level}.pem -keyout {level}.key"
        );
        if level > 0 {
            line += &format!(" -CA {0}.pem -CAkey {0}.key", level - 1);
        }
        if level == 4 {
            line += " -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:register.localhost";
        }
        let mut openssl = Command::new("openssl");
        openssl.current_dir(folder).args(line.split_whitespace());
        process::succeed(openssl)?;
        if level > 0 {
            chain.insert_str(0, &fs::read_to_string(folder.join(format!("{level}.pem")))?);
        }
    }
    Ok(fs::write(folder.join("chain.pem"), chain)?)
}
