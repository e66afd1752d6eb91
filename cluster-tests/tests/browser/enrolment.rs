//! Who can enrol a first factor, and what administrators see when a directory changes an address.

use anyhow::{Context, Result, ensure};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::mail_server;
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn an_admin_is_warned_and_cannot_weaken_the_console() {
    play(warnings);
}

#[test]
fn an_address_changes_and_is_removed() {
    play(changed_address);
}

fn warnings(stage: &mut Stage) -> Result<()> {
    let node = &stage.cluster.nodes[0];
    let create = "application create open --factor password --factor code --enrol password";
    let created = node.try_quorate(&Vec::from_iter(create.split(' ')))?;
    ensure!(created.status.success() && String::from_utf8(created.stderr)?.contains("--password-enrolment"));
    node.quorate(&["reset-profile", "create", "guarded"])?;
    stage.cluster.converged()?;
    stage.open_as("admin", "/applications/open")?;
    stage.see("To require an invitation or explicitly allow this")?;
    stage.inspect("enrolment-warning")?;
    stage.tolerate("403");
    stage.open("/applications/password-reset")?;
    stage.click("Save")?;
    stage.see("Only a super admin can change")?;
    stage.inspect("guarded-application")?;
    ensure!(stage.api()?.status("DELETE", "/api/v1/reset-profiles/guarded")? < 300);
    Ok(())
}

fn changed_address(stage: &mut Stage) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add_people("p", 2)?;
    let (api, mailbox) = (stage.cluster.nodes[0].api(), mail_server(&[], None));
    let server = json!({"host": "127.0.0.1", "port": mailbox.port("port"), "tls": "none"});
    let smtp = json!({"kind": {"smtp": {"servers": [server], "from": "quorate@example.org"}}});
    api.post(
        "/api/v1/gateways",
        &json!({"name": "notices", "priority": 0, "settings": smtp}),
    )?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "send_codes_to": ["email"],
        "kind": "ldap", "user_filter": "(&(objectClass=inetOrgPerson)(uid={name}))",
    });
    api.add_directory("branch", "branch.example", &settings)?;
    let sync = |stage: &Stage| {
        stage.cluster.nodes[0].quorate(&["directory", "sync", "branch"])?;
        stage.cluster.converged()
    };
    let modify = |change: &str| {
        slapd.modify(&format!(
            "dn: uid=p1,ou=people,{SUFFIX}\nchangetype: modify\n{change}\n"
        ))
    };
    sync(stage)?;
    api.patch("/api/v1/policy", &json!({"address_wait_ms": 3_600_000}))?;
    modify("replace: mail\nmail: other@example.org")?;
    sync(stage)?;
    let notice = mailbox.wait_for(1)[0].clone();
    ensure!(notice["to"] == json!(["p1@example.org"]), "{notice}");
    stage.open_as("admin", "/policy")?;
    stage.inspect("policy")?;
    let tokens = api.get("/api/v1/users/p1@branch.example/tokens")?;
    stage.open(&format!(
        "/tokens/{}",
        tokens["items"][0]["id"].as_str().context("no token")?
    ))?;
    stage.inspect("waiting-token")?;
    stage.click_and_confirm("End waiting period")?;
    stage.see("Saved.")?;
    stage.lacks("End waiting period")?;

    modify("delete: mail")?;
    sync(stage)?;
    stage.open("/people/p1@branch.example")?;
    stage.see("New address usable from")?;
    stage.inspect("removed-factor")?;
    stage.click_and_confirm("Allow enrolment")?;
    stage.see("The user can be invited")?;
    stage.lacks("Allow enrolment")?;
    api.patch("/api/v1/policy", &json!({"address_wait_ms": 0})).map(drop)
}
