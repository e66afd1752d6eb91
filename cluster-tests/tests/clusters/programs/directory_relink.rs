//! Accounts that are deleted in OpenLDAP: how their users are shown, and how they are linked to recreated accounts.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, api::Api, otp, radclient, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::{Value, json};

const SEED: [u8; 20] = [9; 20];
const RELINK: &str = "/api/v1/directories/office/relink";
const SYNC: &str = "/api/v1/directories/office/sync";

#[test]
fn recreated_accounts_are_linked_exactly_as_previewed_and_keep_their_tokens() {
    with_cluster(1, |cluster| {
        let (slapd, api) = connect(cluster)?;
        for name in ["p1", "p2"] {
            delete(&slapd, name)?;
        }
        slapd.add(&person("p1", ""))?;
        slapd.add(&person("p2", "").replace("p2@example.org", "stranger@example.org"))?;
        // p3 was only renamed, so the newcomer who takes that name must not get the user's tokens.
        slapd.modify(&format!(
            "dn: uid=p3,ou=people,{SUFFIX}\nchangetype: modrdn\nnewrdn: uid=renamed\ndeleteoldrdn: 1\n"
        ))?;
        slapd.add(&person("p3", ""))?;
        let quorate = |arguments: &[&str]| cluster.nodes[0].quorate(arguments);

        let all = api.post(RELINK, &json!({}))?;
        ensure!(names(&all) == ["p1@example.org", "p2@example.org"], "{all}");
        let shown = quorate(&["directory", "relink", "office"])?;
        ensure!(
            shown.contains("stranger@example.org") && shown.contains(digest(&all)?),
            "{shown}"
        );
        api.post(SYNC, &json!({}))?;
        ensure!(
            api.post(RELINK, &json!({}))? == all,
            "a synchronisation has voided the preview"
        );
        ensure!(!logs_in(cluster, "p1@example.org")?, "the preview has linked a user");

        // The entry is recreated once more after the review.
        delete(&slapd, "p2")?;
        slapd.add(&person("p2", "").replace("p2@example.org", "stranger@example.org"))?;
        let stale = api.ask("POST", RELINK, Some(&json!({"confirm": digest(&all)?})))?;
        ensure!(stale.status == 412, "{stale:?}");

        let one = api.post(RELINK, &json!({"except": ["p2@example.org"]}))?;
        ensure!(one == api.post(RELINK, &json!({"users": ["p1@example.org"]}))?);
        let widened = api.ask("POST", RELINK, Some(&json!({"confirm": digest(&one)?})))?;
        ensure!(widened.status == 412, "{widened:?}");
        let confirm = format!(
            "directory relink office --user p1@example.org --confirm {}",
            digest(&one)?
        );
        ensure!(cluster.nodes[0].cli(&confirm)?.contains("Linked 1 user"));
        ensure!(api.get("/api/v1/users/p1@example.org")?["disabled_in_directory"].is_null());
        ensure!(logs_in(cluster, "p1@example.org")?, "the token was not kept");
        ensure!(
            !logs_in(cluster, "p2@example.org")?,
            "a user who was left out was linked"
        );
        ensure!(names(&api.post(RELINK, &json!({}))?) == ["p2@example.org"]);

        let audit = api.get("/api/v1/audit?limit=1000")?;
        let records = audit["items"].as_array().into_iter().flatten();
        let relinks = Vec::from_iter(records.filter(|record| record["kind"] == "relink_user"));
        ensure!(relinks.len() == 1, "{audit}");
        for entry in ["previous", "new"] {
            let id = one["users"][0][entry]["unique_id"].as_str().context("no ID")?;
            ensure!(relinks[0].to_string().contains(id), "{id} is not in {}", relinks[0]);
        }
        Ok(())
    });
}

#[test]
fn a_leaver_is_not_called_enabled() {
    with_cluster(1, |cluster| {
        let (slapd, api) = connect(cluster)?;
        delete(&slapd, "p1")?;
        api.post(SYNC, &json!({}))?;
        let quorate = |arguments: &[&str]| cluster.nodes[0].quorate(arguments);
        let line = |text: &str, start: &str| String::from_iter(text.lines().find(|line| line.starts_with(start)));

        let user = api.get("/api/v1/users/p1@example.org")?;
        ensure!(user["disabled_in_directory"] == true, "{user}");

        let list = quorate(&["user", "list"])?;
        ensure!(line(&list, "p1@").contains("disabled"), "{list}");
        ensure!(line(&list, "p2@").contains("enabled"), "{list}");
        for action in ["show", "enable"] {
            let shown = quorate(&["user", action, "p1@example.org"])?;
            ensure!(shown.contains("disabled in the directory"), "{shown}");
        }

        let folder = tempfile::tempdir()?;
        let file = folder.path().join("users.csv");
        let path = file.to_str().context("the path is not UTF-8")?;
        quorate(&["user", "export", "--output", path])?;
        let export = std::fs::read_to_string(&file)?;
        ensure!(line(&export, "p1,").ends_with(",no"), "{export}");
        ensure!(line(&export, "p2,").ends_with(",yes"), "{export}");

        // Importing the file here leaves the user as it is, so the directory alone decides about a return.
        let before = api.get("/api/v1/users/p1@example.org")?;
        quorate(&["import", path])?;
        ensure!(api.get("/api/v1/users/p1@example.org")? == before);
        Ok(())
    });
}

/// Creates the users p1 to p3, each with a token.
fn connect(cluster: &Cluster) -> Result<(Slapd, Api)> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add_people("p", 3)?;
    let settings = json!({
        "kind": "ldap", "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem,
    });
    let api = cluster.api()?;
    api.add_directory("office", "example.org", &settings)?;
    api.post(SYNC, &json!({}))?;
    for number in 1..=3 {
        let token = json!({"secret_base32": otp::seed_to_base32(&SEED)});
        api.post(&format!("/api/v1/users/p{number}@example.org/tokens"), &token)?;
    }
    Ok((slapd, api))
}

fn delete(slapd: &Slapd, name: &str) -> Result<()> {
    slapd.modify(&format!("dn: uid={name},ou=people,{SUFFIX}\nchangetype: delete\n"))
}

fn names(preview: &Value) -> Vec<&str> {
    let users = preview["users"].as_array().into_iter().flatten();
    users.filter_map(|user| user["name"].as_str()).collect()
}

fn digest(preview: &Value) -> Result<&str> {
    preview["digest"].as_str().context("no digest")
}

/// Logs in with the password and a code.
fn logs_in(cluster: &Cluster, name: &str) -> Result<bool> {
    let server = cluster.nodes[0].radius;
    let first = radclient::ask(server, name, PASSWORD, None)?.context("no answer")?;
    let Some(state) = first.attribute("State") else {
        return Ok(false);
    };
    let second = radclient::ask(server, name, &otp::code(&SEED, otp::timestep()), Some(state))?;
    Ok(second.context("no answer")?.code == 2)
}
