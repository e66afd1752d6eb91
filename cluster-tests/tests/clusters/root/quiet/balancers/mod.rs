//! The configurations in `ops/`, with the real programs: a drained node gets no logins, and none fails while the nodes
//! restart in turn.
//!
//! The nodes know the NAS only by its own address, so every accept also shows that the address got through.

mod https_load;
pub mod site;

use std::fs;

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Node,
    crowd::Login,
    limits,
    rolling::{self, Accepted, more_logins},
    wait,
    wire::Request,
};

use self::site::{BALANCER, NODES, with_site};

pub const SHARED_ADDRESS: &str = "192.0.2.100:1812";

#[test]
fn haproxy_loses_no_login_over_https() {
    with_site("haproxy", |site, cluster| {
        fs::copy(cluster.nodes[0].ca_file(), site.folder.join("quorate-ca.pem"))?;
        site.run(
            BALANCER,
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mfa \
             -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:192.0.2.4 \
             -out mfa.example.org.pem -keyout mfa.example.org.pem.key",
        )?;
        site.start(BALANCER, "haproxy -db -f haproxy.cfg")?;
        let certificate = site.folder.join("mfa.example.org.pem");
        let shop = https_load::Shop::create(cluster, "192.0.2.4:443".parse()?, &certificate)?;
        shop.under_load(rolling::people(cluster)?, |accepted| maintain(cluster, accepted, NODES))
    });
}

/// Further balancers.
mod extended {
    use super::*;

    #[test]
    fn nginx_loses_no_login_over_radius() {
        with_site("nginx", |site, cluster| {
            site.start(BALANCER, "nginx -e stderr -c $PWD/nginx.conf -g 'daemon off;'")?;
            site.start(BALANCER, "bash follow-readyz 192.0.2.1 192.0.2.2 192.0.2.3")?;
            maintain_behind(cluster, "192.0.2.4:1812", NODES)
        });
    }

    #[test]
    fn a_floating_address_loses_no_login() {
        with_site("keepalived", |site, cluster| {
            for at in 0..NODES {
                let files = format!("--use-file $PWD/keepalived.conf --pid $PWD/{at}.pid --vrrp_pid $PWD/{at}.vrrp");
                let line = format!("keepalived --dont-fork --vrrp --log-console --no-syslog {files}");
                site.start(at, &line)?;
            }
            maintain_behind(cluster, SHARED_ADDRESS, 1)
        });
    }
}

/// With a NAS that knows only this address.
pub fn maintain_behind(cluster: &mut Cluster, address: &str, at_work: usize) -> Result<()> {
    let (servers, people) = (vec![address.parse()?], rolling::people(cluster)?);
    let mut nas = cluster.passcode_client();
    wait::until_ok("an answer through the balancer", limits::BOOT, || {
        let status = Request::status_server(nas.secret());
        nas.ask(Login::with_retries(status, servers.clone()))?
            .context("silence")
    })?;
    rolling::under_radius_load(cluster, servers, people, |cluster, accepted| {
        maintain(cluster, accepted, at_work)
    })
}

/// Once logins reach `at_work` nodes, drains one of these, and then restarts all.
fn maintain(cluster: &mut Cluster, accepted: Accepted<'_>, at_work: usize) -> Result<()> {
    let drained = wait::until_ok("logins to be spread", limits::READY, || {
        let busy = busy_nodes(cluster, accepted)?;
        ensure!(busy.len() == at_work, "they reach {busy:?}");
        Ok(busy[0])
    })?;
    cluster.nodes[drained].quorate(&["drain"])?;
    wait::until_true("logins to avoid the drained node", limits::READY, || {
        Ok(!busy_nodes(cluster, accepted)?.contains(&drained))
    })?;
    rolling::restart_in_turn(cluster, accepted)
}

/// The nodes that judge some of the next logins.
fn busy_nodes(cluster: &Cluster, accepted: Accepted<'_>) -> Result<Vec<usize>> {
    let judged =
        |node: &Node| Ok(node.metric("quorate_radius_requests_total")? + node.metric("quorate_http_logins_total")?);
    let counts = || cluster.nodes.iter().map(judged).collect::<Result<Vec<f64>>>();
    let before = counts()?;
    more_logins(accepted)?;
    let after = counts()?;
    Ok((0..NODES).filter(|at| after[*at] > before[*at]).collect())
}
