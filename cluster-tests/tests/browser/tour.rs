//! Every page that links lead to: as each role, and for each kind of reader. A new page needs no line here.
//!
//! `QUORATE_PAGES=/people,/audit` makes the extended tour inspect only pages whose path begins like that.
//!
//! Caveat: forms are tried as far as the gate, and not carried out. What follows a form is for other scenarios.

use std::{collections::BTreeSet, env, sync::LazyLock};

use anyhow::{Result, ensure};
use cluster_tests::machine::Machine;
use cluster_tests::users::{self, PASSWORD};
use quorate_gateways::ClosedPort;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

use crate::harness::{Stage, play};

#[test]
fn roles_are_offered_what_they_may_do_and_refused_the_rest() {
    play(roles);
}

/// One page of each design: the dashboard, a list, an object, a form, and the pages without a session.
#[test]
fn the_main_pages_are_accessible() {
    play(|stage| {
        let mut missing = BTreeSet::from_iter(MAIN_PAGES.iter().copied());
        pages(stage, |kind| missing.remove(kind))?;
        ensure!(missing.is_empty(), "the tour did not find {missing:?}");
        Ok(())
    });
}

mod extended {
    use super::*;

    #[test]
    fn all_pages_are_accessible_in_light_and_dark_in_german_and_from_right_to_left() {
        let wanted = env::var("QUORATE_PAGES").unwrap_or_default();
        play(|stage| pages(stage, |kind| wanted.split(',').any(|part| kind.starts_with(part))));
    }
}

const MAIN_PAGES: &[&str] = &[
    "/home",
    "/people",
    "/people/one",
    "/audit",
    "/clients/one",
    "/cluster",
    "/nowhere",
    "/sign-in",
];

/// Someone with a name that is hard on a layout.
const GUEST: &str = "maximiliane.von-hohenzollern-sigmaringen";

/// All that the helpdesk may see.
const OF_THE_HELPDESK: &[&str] = &[
    "",
    "account",
    "groups",
    "logins",
    "people",
    "radius-sessions",
    "rollout",
    "search",
    "tokens",
];

/// How many addresses of one kind are tried for each role.
const SAMPLES: usize = 2;

/// The server of the tour's gateway, directory and syslog messages.
static NOBODY: LazyLock<ClosedPort> = LazyLock::new(ClosedPort::new);

/// Where a link or a button leads.
#[derive(Deserialize, Serialize)]
struct Stop {
    method: String,
    kind: String,
    address: String,
    from: String,
    status: u16,
    is_page: bool,
}

fn roles(stage: &mut Stage) -> Result<()> {
    stage.tolerate("status of 403");
    let (mut everything, mut findings) = (Vec::<Stop>::new(), Vec::new());
    for role in ["super_admin", "admin", "auditor", "helpdesk"] {
        let offered = crawl(stage, role, SAMPLES)?;
        for stop in &offered {
            let (method, address, from, status) = (&stop.method, &stop.address, &stop.from, &stop.status);
            let section = stop.kind.split('/').nth(1).unwrap_or_default();
            if *status >= 400 || (role == "helpdesk" && !OF_THE_HELPDESK.contains(&section)) {
                findings.push(format!(
                    "{role}: {from} offers {method} {address}, which answers {status}"
                ));
            }
        }
        let mut kinds: BTreeSet<_> = offered.iter().map(|stop| (&stop.method, &stop.kind)).collect();
        let withheld = Vec::from_iter(
            everything
                .iter()
                .filter(|stop| kinds.insert((&stop.method, &stop.kind))),
        );
        assert_eq!(withheld.is_empty(), role == "super_admin");
        let statuses: Vec<u16> = call(stage, "statuses", json!([withheld]))?;
        for (Stop { method, address, .. }, status) in withheld.into_iter().zip(statuses) {
            // Everyone has an account, and what it offers depends on its sessions and passkeys. Likewise, a user's page
            // offers to end sessions only while there are any, but an auditor must always be refused.
            let may_end_sessions = address.ends_with("/end-sessions") && role != "auditor";
            if status != 403 && !address.starts_with("/account") && !may_end_sessions {
                findings.push(format!(
                    "{role}: {method} {address} is not offered, but answers {status}"
                ));
            }
        }
        everything.extend(offered);
    }
    findings.extend(dead_ends_with_a_scope(stage)?);
    stage.forget_cookies()?;
    for stop in one_of_each_kind(everything) {
        let response = stage.get(&stop.address)?;
        if !response.header("location").is_some_and(|to| to.starts_with("/sign-in")) {
            findings.push(format!(
                "{} answers {} without a session",
                stop.address, response.status
            ));
        }
    }
    ensure!(findings.is_empty(), "{}", findings.join("\n"));
    Ok(())
}

/// What an admin with a scope is offered and then refused.
fn dead_ends_with_a_scope(stage: &Stage) -> Result<Vec<String>> {
    let (node, admin) = (&stage.cluster.nodes[0], stage.user("admin")?);
    node.cli(&format!("user set {GUEST} --group tour"))?;
    node.cli("scope create tour-guests-only --group tour")?;
    node.cli(&format!("user access {admin} --scope tour-guests-only"))?;
    let refused = crawl(stage, "admin", SAMPLES)?
        .into_iter()
        .filter(|it| it.status >= 400);
    let describe = |it: Stop| format!("with a scope, {} offers {}: {}", it.from, it.address, it.status);
    Ok(refused.map(describe).collect())
}

fn pages(stage: &mut Stage, mut is_wanted: impl FnMut(&str) -> bool) -> Result<()> {
    stage.check_accessibility();
    let pages = one_of_each_kind(crawl(stage, "super_admin", 1)?);
    let mut findings = Vec::new();
    let mut inspect = |kind: &str, address: &str| -> Result<()> {
        if !is_wanted(kind) {
            return Ok(());
        }
        for (language, direction) in [("en", "ltr"), ("de", "ltr"), ("ar-XB", "rtl")] {
            stage.language(language)?;
            stage.open(address)?;
            assert_eq!(stage.script("return document.dir", json!([]))?, direction);
            let name = format!("tour-{language}{}", kind.replace('/', "-"));
            let result = if language == "en" {
                stage.inspect(&name)
            } else {
                stage.inspect_layout(&name)
            };
            if let Err(error) = result {
                eprintln!("{error:#}");
                findings.push(name);
            }
        }
        Ok(())
    };
    for page in pages.iter().filter(|stop| stop.is_page) {
        inspect(if page.kind == "/" { "/home" } else { &page.kind }, &page.address)?;
    }
    stage.tolerate("/nowhere");
    inspect("/nowhere", "/nowhere")?;
    stage.forget_cookies()?;
    inspect("/sign-in", "/sign-in")?;
    ensure!(findings.is_empty(), "{}", findings.join("\n"));
    Ok(())
}

fn one_of_each_kind(mut stops: Vec<Stop>) -> Vec<Stop> {
    let mut kinds = BTreeSet::new();
    stops.retain(|stop| stop.method == "get" && kinds.insert(stop.kind.clone()));
    stops
}

fn crawl(stage: &Stage, role: &str, samples: usize) -> Result<Vec<Stop>> {
    furnish(stage)?;
    stage.forget_cookies()?;
    stage.sign_in(role)?;
    call(stage, "crawl", json!([[format!("/search?q={GUEST}"), "/"], samples]))
}

fn call<T: DeserializeOwned>(stage: &Stage, function: &str, arguments: Value) -> Result<T> {
    let script = format!("{}\nreturn {function}(...arguments)", include_str!("tour.js"));
    Ok(serde_json::from_value(stage.script(&script, arguments)?)?)
}

/// Makes sure that there is an object of each kind, so that its page is found.
fn furnish(stage: &Stage) -> Result<()> {
    let api = stage.api()?;
    if api.status("GET", &format!("/api/v1/users/{GUEST}"))? == 200 {
        return Ok(());
    }
    let mut guest = users::create(&api, GUEST)?;
    for code in [guest.code(), guest.wrong_code(1)] {
        stage.radius(GUEST, &format!("{PASSWORD}{code}"))?;
    }
    let server = format!("127.0.0.1:{}", NOBODY.number());
    let settings = json!({"kind": {"http": {"url": format!("http://{server}/send")}}});
    api.add_sms_gateway("tour-sms", &settings)?;
    let settings = json!({
        "controllers": [format!("plain://{server}")], "base": "ou=employees,ou=headquarters,dc=corporate,dc=tour,dc=example",
        "account": "cn=quorate", "account_password": "secret",
    });
    api.add_directory("tour-office", "tour.example", &settings)?;
    api.post("/api/v1/signing-keys", &json!({"name": "tour", "algorithm": "ES256"}))?;
    api.post("/api/v1/oauth-clients", &json!({"name": "tour", "role": "auditor"}))?;
    let node = &stage.cluster.nodes[0];
    node.quorate(&["rule", "create", "tour-guests", "--user", "tour-*", "--refuse"])?;
    node.quorate(&["reply", "create", "tour-vlan", "--group", "tour", "--vlan", "20"])?;
    for command in [
        "alert-rule create tour-attacks --rule lockouts --count 20",
        "alert-receiver create tour-operators --email operators@tour.example",
        &format!("syslog-server create tour-siem --transport tcp --address {server}"),
        "portal create tour-staff --url https://selfservice.headquarters.corporate.tour.localhost",
        "attestation-source create tour-fido",
        "captcha create tour-work",
        "scope create tour-clinic --group nurses",
        "role-mapping create tour-desk --directory tour-office --group cn=desk,dc=tour,dc=example --role helpdesk",
        "reset-profile create tour-reset --captcha tour-work",
        "geo-profile create tour-office --allow 10.0.0.0/8",
        "risk-policy create tour-risk",
    ] {
        node.cli(command)?;
    }
    node.cli("client create tour-laptops --machines --application gateway")?;
    let created = node.cli_json("machine token create --client tour-laptops --uses 2")?;
    Machine::enrol(
        &stage.cluster,
        created["token"].as_str().unwrap_or_default(),
        "tour-laptop",
    )
    .map(drop)
}
