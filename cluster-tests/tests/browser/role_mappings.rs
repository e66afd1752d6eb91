//! A group of a directory gives a role, and leaving it ends the session.

use anyhow::{Result, ensure};
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::json;

use crate::harness::{Stage, play};

#[test]
fn a_role_comes_and_goes_with_its_group() {
    play(follow);
}

const MIRA: &str = "mira@ward.example";

fn follow(stage: &mut Stage) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    let (group, member) = (
        format!("dn: cn=ward-desk,ou=groups,{SUFFIX}"),
        format!("member: uid=mira,ou=people,{SUFFIX}"),
    );
    slapd.add(&person("mira", ""))?;
    slapd.add(&format!(
        "{group}\nobjectClass: groupOfNames\nmember: {SERVICE}\n{member}\n"
    ))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "groups": {}, "sync_every_s": 0,
    });
    let api = stage.api()?;
    let directory = json!({"name": "ward", "domain": "ward.example", "is_default": false, "settings": settings});
    api.post("/api/v1/directories", &directory)?;
    let sync = || api.post("/api/v1/directories/ward/sync", &json!({}));
    sync()?;
    stage.cluster.converged()?;

    stage.open_as("super_admin", "/role-mappings/new")?;
    stage.fill("Name", "ward-helpdesk")?;
    stage.choose("Directory", "ward")?;
    stage.pick("Group", "ward-d", "ward-desk")?;
    stage.choose("Role", "Helpdesk")?;
    stage.click("Add")?;
    stage.see(MIRA)?;
    stage.inspect("role-mapping")?;
    stage.click(MIRA)?;
    stage.see("Helpdesk, from the role mapping ward-helpdesk")?;
    stage.see("Unconfirmed")?;
    stage.click_and_confirm("Confirm credentials")?;
    stage.see("The credentials were confirmed.")?;
    stage.open(&format!("/people/{MIRA}/edit"))?;
    stage.see("This role comes from a directory group.")?;
    stage.choose("Can trust browsers", "No")?;
    stage.click_in("Role and exceptions", "Save")?;
    stage.see("The account was saved.")?;

    stage.cluster.converged()?;
    stage.sign_in_as(MIRA)?;
    stage.open("/people")?;
    ensure!(stage.path()? == "/people");
    slapd.modify(&format!("{group}\nchangetype: modify\ndelete: member\n{member}\n"))?;
    sync()?;
    stage.cluster.converged()?;
    stage.open("/people")?;
    ensure!(stage.path()?.starts_with("/sign-in"), "the session outlasts the group");

    stage.open_as("auditor", &format!("/audit?user={MIRA}"))?;
    stage.see("Role changed by a directory group")?;
    api.ask("DELETE", "/api/v1/role-mappings/ward-helpdesk", None)?;
    api.ask("POST", "/api/v1/directories/ward/disable", None).map(drop)
}
