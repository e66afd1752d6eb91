//! The list of groups.

use anyhow::{Result, ensure};
use cluster_tests::users::APPLICATION;
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn groups_members_and_uses() {
    play_on_three_nodes(members_and_uses);
}

#[test]
fn pages_without_scripts() {
    play(pages);
}

/// Has the group `Crew-Deck` with two members, who are synchronised.
fn directory(stage: &Stage) -> Result<Slapd> {
    let (authority, mut slapd) = Slapd::with_authority()?;
    let members = format!("member: uid=ahab,ou=people,{SUFFIX}\nmember: uid=pip,ou=people,{SUFFIX}");
    let group = format!("dn: cn=Crew-Deck,ou=groups,{SUFFIX}\nobjectClass: groupOfNames\ncn: Crew-Deck\n{members}\n\n");
    slapd.load(&[person("ahab", ""), person("pip", ""), group].concat())?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "groups": {}, "sync_every_s": 0,
    });
    let directory = json!({"name": "ship", "domain": "ship.example", "is_default": false, "settings": settings});
    let api = stage.api()?;
    api.post("/api/v1/directories", &directory)?;
    api.post("/api/v1/directories/ship/sync", &json!({}))?;
    Ok(slapd)
}

fn members_and_uses(stage: &mut Stage) -> Result<()> {
    let (mut slapd, api) = (directory(stage)?, stage.api()?);
    api.post("/api/v1/users", &json!({"name": "stubb"}))?;
    api.patch("/api/v1/users/stubb", &json!({"groups": ["crew-deck", "crew-galley"]}))?;
    api.patch("/api/v1/users/pip@ship.example", &json!({"groups": ["crew-deck"]}))?;
    let required = ["ship.example\\crew-deck", "crew-typo"];
    let client =
        json!({"name": "gangway", "networks": ["192.0.2.57"], "application": APPLICATION, "required_groups": required});
    api.post("/api/v1/clients", &client)?;
    let entry = format!("cn=crew-deck,ou=groups,{SUFFIX}");
    stage.cluster.nodes[0].quorate(&["reply", "create", "deck-vlan", "--group", &entry, "--vlan", "20"])?;
    slapd.kill();

    stage.sign_in("auditor")?;
    stage.menu("Users", "Groups")?;
    stage.fill("Name contains", "CREW-")?;
    stage.click("Filter")?;
    let rows = [
        [
            "Crew-Deck",
            "3 users",
            "3",
            "Local, ship",
            "Clients gangway Reply rules deck-vlan",
        ],
        ["crew-galley", "1 user", "1", "Local", "–"],
        ["crew-typo", "0 users", "0", "–", "Clients gangway"],
    ];
    let cells = stage.texts("td")?;
    ensure!(cells == rows.concat(), "{cells:?}");
    stage.lacks("unavailable")?;
    stage.inspect("groups")?;
    stage.picture("groups")?;
    for [name, members, ..] in &rows[..2] {
        stage.click_in(name, members)?;
        ensure!(stage.texts("#count")? == [*members]);
        stage.back()?;
    }
    stage.click("deck-vlan")?;
    ensure!(stage.texts("h1")? == ["deck-vlan"]);

    stage.open_as("helpdesk", "/groups?q=crew-")?;
    let cells = stage.texts("td")?;
    ensure!(cells == [&rows[0][..4], &rows[1][..4]].concat(), "{cells:?}");
    stage.open("/search?q=galley")?;
    ensure!(stage.texts("td")? == rows[1][..4]);
    api.ask("DELETE", "/api/v1/clients/gangway", None)?;
    stage.cluster.nodes[0].quorate(&["reply", "delete", "deck-vlan"])?;
    api.ask("POST", "/api/v1/directories/ship/disable", None).map(drop)
}

fn pages(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    for user in 0..6 {
        let groups = Vec::from_iter((0..9).map(|group| format!("watch-{user}{group}")));
        api.post("/api/v1/users", &json!({"name": format!("lookout{user}")}))?;
        api.patch(&format!("/api/v1/users/lookout{user}"), &json!({"groups": groups}))?;
    }
    stage.scripts_off()?;
    stage.open_as("helpdesk", "/groups?q=watch-")?;
    ensure!(stage.texts("#count")? == ["54 groups"]);
    stage.click("Next page")?;
    ensure!(stage.texts("td:first-child")? == ["watch-55", "watch-56", "watch-57", "watch-58"]);
    stage.open("/search?q=watch-")?;
    stage.click("Show all")?;
    ensure!(stage.texts("#count")? == ["54 groups"]);
    Ok(())
}
