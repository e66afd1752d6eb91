//! Codes sent in advance, at three nodes: each is accepted once, and each accept sends exactly one message.

use anyhow::{Context, Result, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::http::{self, Client};
use cluster_tests::{
    Cluster, Expect,
    users::{APPLICATION, PASSWORD},
    wire::Request,
    with_cluster,
};
use quorate_gateways::{Server, http_server};
use serde_json::json;

use crate::programs::prometheus::bearer;
use crate::programs::sent_codes::{code_to, everything_reported, gateway, name, user};

#[test]
fn a_code_sent_in_advance_works_once_at_any_node() {
    with_cluster(3, |cluster| {
        let (provider, api, name) = (http_server(&[], None), cluster.api()?, name(0));
        gateway(&api, "provider", &provider, "/ok", 0)?;
        user(&api, 0)?;
        cluster.nodes[0].cli("policy change --advance-code-s 86400")?;
        cluster.converged()?;
        let asked = cluster.gateway_login(0, &name, PASSWORD, None)?;
        let code = last_of(cluster, &provider, 1)?;
        ensure!(cluster.gateway_login(1, &name, &code, asked.state())?.is_accept());

        // Three different requests with the same code, and then three copies of one request.
        let secret = cluster.gateway::<()>();
        let request =
            |code: &str| Request::access(secret.secret(), &name, format!("{PASSWORD}{code}").as_bytes(), None);
        let code = last_of(cluster, &provider, 2)?;
        ensure!(accepts(cluster, || request(&code))? == 1);
        let same = request(&last_of(cluster, &provider, 3)?);
        ensure!(accepts(cluster, || same.clone())? == 3);

        // The code survives a new application key and the loss of the leader.
        let code = last_of(cluster, &provider, 4)?;
        provider.recorded()[3]["body"]["text"]
            .to_string()
            .must_have(["next login code", " UTC"])?;
        cluster.nodes[0].cli("key rotate --grace 0")?;
        let leader = cluster.leader()?;
        cluster.nodes[leader].kill()?;
        let asked = cluster.gateway_login(cluster.leader()?, &name, PASSWORD, None)?;
        asked.message.must_have(["sent in advance", "or type 1"])?;
        cluster.restart(leader)?;
        cluster.converged()?;
        ensure!(cluster.gateway_login(leader, &name, &code, asked.state())?.is_accept());

        // It also works at another client, through the API.
        let login = json!({"user": name, "typed": format!("{PASSWORD}{}", last_of(cluster, &provider, 5)?)});
        let node = &cluster.nodes[0];
        node.cli(&format!("client create shop --api --application {APPLICATION}"))?;
        let request = http::Request::post("/api/v1/logins").bearer(&bearer(node, "shop --client shop")?);
        Client::of(node)
            .send(&request.json(&login))?
            .body
            .must_have(["\"accepted\""])?;
        last_of(cluster, &provider, 6).map(drop)
    });
}

/// The newest code, once exactly this many messages were sent.
fn last_of(cluster: &Cluster, provider: &Server, count: usize) -> Result<String> {
    provider.wait_for(count);
    everything_reported(cluster, None)?;
    cluster.converged()?;
    let sent = provider.recorded();
    ensure!(sent.len() == count, "{sent:?}");
    code_to(&sent, 0).context("no code")
}

/// Sends a request to each node at the same time, and counts the accepts.
fn accepts(cluster: &Cluster, request: impl Fn() -> Request) -> Result<usize> {
    let mut crowd: Crowd<usize> = cluster.gateway();
    for node in 0..3 {
        crowd.send(node, Login::with_retries(request(), cluster.servers_from(node)))?;
    }
    let replies = crowd.all_ended()?.into_iter().filter_map(|ended| ended.reply);
    Ok(replies.filter(|reply| reply.is_accept()).count())
}
