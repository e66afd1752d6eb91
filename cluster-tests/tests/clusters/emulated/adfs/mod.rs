//! The AD FS adapter under Mono, in a farm of two servers that take turns with the posts of each sign-in.

mod farm;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::http::{Request, changed};
use cluster_tests::{Cluster, Expect, Person, limits, users, wait, with_cluster};
use quorate_gateways::http_server;
use serde_json::json;

use crate::programs::phones::Phone;
use crate::programs::sent_codes::gateway;
use farm::{Farm, Server};

const ASKS: &str = "Enter your code";
const REJECTED: &str = "The code was incorrect";
const POLLS: &str = "poll.submit()";

#[test]
#[ignore = "needs Mono and PowerShell: run node/clients/adfs/test"]
fn a_farm_signs_in_only_the_users_whom_the_cluster_accepts() {
    with_cluster(3, |cluster| {
        let node = &cluster.nodes[0];
        node.cli("application create adfs --factor password --factor code")?;
        let texts = json!({"replies": {"reject": "Call <IT> & say %Context%"}});
        node.api().patch("/api/v1/applications/adfs", &texts)?;
        node.cli("client create adfs --machines --application adfs")?;
        let created = node.cli_json("machine token create --client adfs")?;
        let farm = Farm::enrol(cluster, created["token"].as_str().context("no token")?)?;
        farm.server_with("{")?.start("alice")?.has("not set up correctly")?;
        farm.server()?.start("alice")?.has("is not trusted")?;
        farm.trust_cluster()?;
        farm.request_with_slow_verification(node.https)?
            .has("Automatic Root Certificates Update")?
            .has("machine token is not valid")?;

        let servers = [farm.server()?, farm.server()?];
        codes(cluster, &servers).context("codes")?;
        named_user(cluster, &servers).context("the named user")?;
        choices(cluster, &servers).context("choices")?;
        addresses(cluster, &servers, &farm.server_without_proxy_kinds()?).context("addresses")?;
        languages(cluster, &servers[0]).context("languages")?;
        push_with_failover(cluster, &servers).context("push")?;
        outage_and_revocation(cluster, &servers).context("outage and revocation")
    });
}

fn codes(cluster: &Cluster, [one, two]: &[Server; 2]) -> Result<()> {
    let mut alice = user(cluster, "alice")?;
    let mut page = one.start("alice")?.has(ASKS)?;
    let too_long = format!("&QuorateCode={}", "1".repeat(200));
    for fields in ["", "&QuorateCode=", "&QuorateChoice7=1", &too_long] {
        page = two.post(&page, fields)?.has(ASKS)?;
    }
    ensure!(audit_of(&cluster.api()?, "kind=login_rejected")?.is_empty());
    one.send(&Request::post("/").form("Context=identity%3Dalice"))?
        .has("cannot continue")?;

    let page = one.enter(&page, &alice.wrong_code(0))?.has(REJECTED)?;
    let page = page.has("Call &lt;IT&gt; &amp; say &#37;Context&#37;")?;
    let (page, code) = (two.post(&page, "")?.has(ASKS)?, alice.code());
    // A double click.
    one.enter(&page, &code)?.has("Signed in as alice.")?;
    two.enter(&page, &code)?.has("Signed in as alice.")?;
    two.enter(&one.start("alice")?, &code)?.has(REJECTED)?;
    let machine = cluster.api()?.get("/api/v1/machines/sts.example.org")?;
    machine.must_have(json!({"version": env!("CARGO_PKG_VERSION"), "client": "adfs"}))?;
    Ok(())
}

fn named_user(cluster: &Cluster, [one, two]: &[Server; 2]) -> Result<()> {
    user(cluster, "bob")?;
    let code = user(cluster, "carol")?.code();
    let (bobs, carols) = (one.start("bob")?, one.start("carol")?);
    let fields = format!("&QuorateCode={code}&user=carol&UserName=carol&identity=carol");
    one.post(&bobs, &fields)?.has(REJECTED)?;
    two.post(&carols, &fields)?.has("Signed in as carol.")?;
    two.post(&bobs, &fields)?.has(REJECTED)?;
    two.enter(&one.start("unknown")?, &code)?.has(REJECTED).map(drop)
}

fn choices(cluster: &Cluster, [one, two]: &[Server; 2]) -> Result<()> {
    let (api, provider) = (cluster.api()?, http_server(&[], None));
    gateway(&api, "provider", &provider, "/ok", 0)?;
    user(cluster, "dave")?;
    api.add_token(
        "dave",
        &json!({"kind": "sms", "address": "+491700000101", "verified": true}),
    )?;
    cluster.converged()?;
    let page = one.start("dave")?.has("Send a text message")?;
    let page = two.post(&page, "&QuorateChoice0=1")?.has("We sent a message")?;
    let sent = provider.wait_for(1);
    let code = sent[0]["body"]["code"].as_str().context("no code")?;
    one.enter(&page, code)?.has("Signed in as dave.").map(drop)
}

/// The trusted proxies are 127.0.0.2 and 192.0.2.20, and the Web Application Proxy is 127.0.0.4.
fn addresses(cluster: &Cluster, [one, two]: &[Server; 2], earlier: &Server) -> Result<()> {
    const CLIENT: &str = "198.51.100.7";
    const FORGED: &str = "10.1.2.3";
    let appended = "10.1.2.3, 198.51.100.7";
    let two_balancers = "10.1.2.3, 198.51.100.7:4711, 192.0.2.20";
    let around_proxy = "10.1.2.3, 198.51.100.7, 127.0.0.4";
    // The server, its peer, the two headers, and the address that counts. An empty header is left out.
    let cases = [
        (one, "127.0.0.2", two_balancers, "", Some(CLIENT)),
        (one, "127.0.0.2", appended, FORGED, Some(CLIENT)),
        (one, "127.0.0.3", FORGED, FORGED, Some("127.0.0.3")),
        (one, "127.0.0.4", FORGED, CLIENT, Some(CLIENT)),
        (one, "127.0.0.4", FORGED, "", None),
        (one, "127.0.0.4", "", appended, None),
        (one, "127.0.0.2", around_proxy, "192.0.2.20", Some(CLIENT)),
        // A Web Application Proxy in the list of trusted proxies, without and with a load balancer in front.
        (earlier, "127.0.0.2", FORGED, CLIENT, None),
        (earlier, "127.0.0.2", appended, "192.0.2.20", Some(CLIENT)),
    ];
    for (number, (server, peer, forwarded, proxy_client, expected)) in cases.into_iter().enumerate() {
        let name = format!("visitor{number}");
        let code = user(cluster, &name)?.code();
        let headers = [
            ("X-Forwarded-For", forwarded),
            ("X-MS-ADFS-Proxy-Client-IP", proxy_client),
        ];
        let request = Request::get(&format!("/?user={name}")).headers(&changed(&headers, &[]));
        two.enter(&server.send_from(peer.parse()?, &request)?, &code)?
            .has("Signed in")?;
        let records = json!(audit_of(&cluster.api()?, &format!("kind=login_accepted&user={name}"))?).to_string();
        let found = [FORGED, CLIENT, peer]
            .into_iter()
            .find(|address| records.contains(address));
        ensure!(found == expected, "{name}: {records}");
    }
    Ok(())
}

fn languages(cluster: &Cluster, server: &Server) -> Result<()> {
    // Swiss German falls back to German, and Japanese to English.
    for (lcid, text) in [
        (2055, "Geben Sie"),
        (12, "Saisissez"),
        (1040, "Inserisca"),
        (3082, "su c&#243;digo"),
        (1055, "Kodunuzu"),
        (1041, ASKS),
    ] {
        let name = user(cluster, &format!("user{lcid}"))?.name;
        server
            .send(&Request::get(&format!("/?user={name}&lcid={lcid}")))?
            .has(text)?;
    }
    Ok(())
}

fn push_with_failover(cluster: &mut Cluster, [one, two]: &[Server; 2]) -> Result<()> {
    let phone = Phone::of(cluster, "grace", 1)?;
    let first = one.start("grace")?.has(POLLS)?;
    two.post(&first, "&QuorateUseCode=1")?
        .has("Recovery code")?
        .lacks(POLLS)?;

    // One server meets a node that hangs, and the other a node that is dead.
    let paused = cluster.nodes[0].id()?;
    cluster.nodes[0].pause()?;
    wait::until_true("another leader", limits::READY, || {
        let leader = cluster.nodes[1].status()?["leader"].as_u64();
        Ok(leader.is_some_and(|leader| leader != paused))
    })?;
    let page = two.post(&first, "")?.has(POLLS)?;
    cluster.nodes[0].kill()?;
    cluster.converged()?;
    let page = one.post(&page, "")?.has(POLLS)?;
    phone.ask(cluster, 2, &["approve", page.number()?])?;
    cluster.converged()?;
    two.post(&page, "")?.has("Signed in as grace.")?;
    ensure!(audit_of(&cluster.api()?, "kind=phone_asked")?.len() == 1);

    let page = one.start("grace")?.has(POLLS)?;
    phone.ask(cluster, 2, &["deny"])?;
    cluster.converged()?;
    two.post(&page, "")?.has(REJECTED)?.lacks(POLLS).map(drop)
}

fn outage_and_revocation(cluster: &mut Cluster, [one, two]: &[Server; 2]) -> Result<()> {
    let mut heidi = user(cluster, "heidi")?;
    let page = one.start("heidi")?.has(ASKS)?;
    cluster.nodes[1].kill()?;
    let page = two.enter(&page, &heidi.code())?.has("is unavailable")?;
    cluster.restart(1)?;
    cluster.converged()?;
    one.post(&page, "")?.has("Signed in as heidi.")?;

    let page = one.start("heidi")?.has(ASKS)?;
    cluster.nodes[2].cli("machine revoke sts.example.org")?;
    two.enter(&page, &heidi.code())?.has("no longer allowed")?;
    one.start("heidi")?.has("no longer allowed").map(drop)
}

fn user(cluster: &Cluster, name: &str) -> Result<Person> {
    let user = users::create(&cluster.api()?, name)?;
    cluster.converged()?;
    Ok(user)
}
