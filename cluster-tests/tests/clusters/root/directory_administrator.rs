//! The seeded administrator of Active Directory, who also hides the state of accounts from the service account.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, crowd::Login, limits, process, wait, wire::Request, with_cluster};
use quorate_directories::{Authority, DOMAIN, DOMAIN_DN, PASSWORD, Samba, account, unicode_password};
use serde_json::json;

use crate::programs::role_mappings::membership;
use crate::support::directory_administrator::{Scene, Schema, Server, run};

const DIRECTORY: &str = "/api/v1/directories/office";
const PERMISSION: &str = "Read all properties";

/// The first is disabled before the state is hidden, and the second afterwards.
const LEAVERS: [&str; 2] = ["early", "late"];

/// Their static code. The domain itself would reject their passwords.
const CODE: &str = "704213";

#[test]
fn reorganising_and_hardening_a_domain_changes_no_access_silently() {
    with_cluster(1, |cluster| {
        let authority = Authority::new("Example CA")?;
        let samba = Samba::start(&authority.certify(&["127.0.0.1"])?)?;
        samba.add(&account("reader", PASSWORD, ""))?;
        let schema = Schema {
            suffix: DOMAIN_DN,
            group_class: "group",
            login_attribute: "sAMAccountName",
            user_lines: user_lines(),
        };
        let settings = json!({
            "kind": "active_directory", "controllers": [format!("ldaps://{}", samba.tls_address()?)],
            "account": format!("reader@{DOMAIN}"), "account_password": PASSWORD, "ca_pem": authority.pem,
        });
        run(cluster, &samba, schema, settings)
    });
}

impl Server for Samba {
    const HIDES_GROUP_IDS: bool = false;

    fn apply(&self, ldif: &str) -> Result<()> {
        self.modify(ldif)
    }

    fn without_permission(&self, scene: &Scene<'_>, meanwhile: impl FnOnce() -> Result<()>) -> Result<()> {
        let (cluster, base) = (scene.cluster, &scene.base);
        let change = "changetype: modify\nreplace: userAccountControl\nuserAccountControl: 514\n";
        let disable = |name: &str| self.modify(&format!("dn: cn={name},{base}\n{change}"));
        add_leavers(self, cluster, base)?;
        disable("early")?;
        cluster.nodes[0].cli("directory sync office")?;
        cluster.nodes[0].cli("directory test office")?;

        set_hardened(self, cluster, true)?;
        disable("late")?;
        check_not_accepted(cluster, "early")?;
        meanwhile()?;
        for name in LEAVERS {
            check_not_accepted(cluster, name)?;
        }
        let early = cluster.api()?.get(&format!("/api/v1/users/early@{DOMAIN}"))?;
        early.must_have(json!({"disabled_in_directory": true}))?;
        check_reports(cluster)?;
        set_hardened(self, cluster, false)
    }
}

fn user_lines() -> String {
    let password = unicode_password(PASSWORD);
    format!("objectClass: user\nuserAccountControl: 512\nunicodePwd:: {password}\n")
}

fn add_leavers(samba: &Samba, cluster: &Cluster, base: &str) -> Result<()> {
    let (api, lines) = (cluster.api()?, user_lines());
    api.add_application("static", &["password", "static"])?;
    api.patch(
        "/api/v1/clients/passcode-only?allow_lockout=1",
        &json!({"application": "static"}),
    )?;
    for name in LEAVERS {
        samba.add(&format!("dn: cn={name},{base}\n{lines}sAMAccountName: {name}\n"))?;
        cluster.nodes[0].cli("directory sync office")?;
        let user = format!("{name}@{DOMAIN}");
        api.add_token(&user, &json!({"kind": "static", "code": CODE}))?;
        ensure!(cluster.passcode_login(0, &user, CODE)?.is_accept(), "{user}");
    }
    Ok(())
}

fn set_hardened(samba: &Samba, cluster: &Cluster, is_hardened: bool) -> Result<()> {
    let group = format!("CN=Pre-Windows 2000 Compatible Access,CN=Builtin,{DOMAIN_DN}");
    let authenticated_users = format!("CN=S-1-5-11,CN=ForeignSecurityPrincipals,{DOMAIN_DN}");
    let verb = if is_hardened { "delete" } else { "add" };
    samba.modify(&membership(verb, &group, &authenticated_users))?;
    // A connection keeps the rights that it was opened with, and any new setting replaces all connections.
    let change = json!({"settings_patch": {"max_age_s": 3_600 + u32::from(is_hardened)}});
    cluster.api()?.patch(DIRECTORY, &change).map(drop)
}

/// A user whose state is unknown gets no reply.
fn check_not_accepted(cluster: &Cluster, name: &str) -> Result<()> {
    let mut client = cluster.passcode_client::<()>();
    let request = Request::access(client.secret(), &format!("{name}@{DOMAIN}"), CODE.as_bytes(), None);
    let reply = client.ask(Login {
        retry: limits::SILENCE,
        ..Login::once(request, cluster.nodes[0].radius)
    })?;
    ensure!(
        reply.is_none_or(|it| it.is_reject()),
        "the disabled user {name} is accepted"
    );
    Ok(())
}

fn check_reports(cluster: &Cluster) -> Result<()> {
    let (api, node) = (cluster.api()?, &cluster.nodes[0]);
    for asked in [json!({}), json!({"user": "early"})] {
        let tested = api.post(&format!("{DIRECTORY}/test"), &asked)?;
        let steps = tested["steps"].as_array().context("no steps")?;
        let failed = steps.iter().find(|step| step["outcome"] == "failed");
        ensure!(failed.is_some_and(|it| it.to_string().contains(PERMISSION)), "{tested}");
    }
    api.get(DIRECTORY)?["warnings"].to_string().must_have([PERMISSION])?;
    node.wait_for_log(r#"rule="directory_unreadable""#)?;
    wait::for_command("doctor to name the alert", limits::READY, || {
        process::text(&node.try_quorate(&["doctor", "--json"])?).must_have(["directory_unreadable"])
    })
}
