//! Lists, their exports and views, and bulk actions.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Person, cluster::audit_of, users};
use serde_json::json;

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn an_export_equals_the_list() {
    play_on_three_nodes(export);
}

#[test]
fn a_table_is_exported_with_all_its_pages() {
    play(table_export);
}

#[test]
fn last_logins_except_those_of_higher_roles() {
    play(last_logins);
}

#[test]
fn a_portals_client_is_built_in() {
    play(built_in);
}

#[test]
fn saved_views_without_scripts() {
    play_on_three_nodes(views);
}

#[test]
fn a_bulk_action_does_what_was_previewed() {
    play_on_three_nodes(bulk);
}

#[test]
fn selected_tokens_without_scripts() {
    play_on_three_nodes(tokens);
}

#[test]
fn reports_and_exports_for_another_system() {
    play_on_three_nodes(reports);
}

const NAMES: &str = "tbody td:first-child";

/// The value of a hidden field of the page.
pub fn hidden(stage: &Stage, name: &str) -> Result<String> {
    let value = stage.script(
        "return document.getElementsByName(arguments[0])[0].value",
        json!([name]),
    )?;
    Ok(value.as_str().context("no such field")?.to_owned())
}

/// What a click on the button with this label would save.
pub fn download(stage: &Stage, label: &str) -> Result<String> {
    let script = "const button = [...document.querySelectorAll('button')].find(b => b.innerText === arguments[0]);
        return [button.getAttribute('formaction') ?? button.form.action, [...new FormData(button.form, button)]]";
    let (address, fields): (String, Vec<(String, String)>) =
        serde_json::from_value(stage.script(script, json!([label]))?)?;
    let fields = Vec::from_iter(fields.iter().map(|(name, value)| (&**name, &**value)));
    let response = stage.post(&address, &fields)?;
    ensure!(
        response.status == 200 && response.header("content-disposition").is_some(),
        "no file: {}",
        response.body
    );
    Ok(response.body)
}

fn export(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    users::import(&api, "teller", 56)?;
    api.post("/api/v1/users/teller000007/disable", &json!(null))?;
    api.patch("/api/v1/users/teller000056", &json!({"display_name": "=1+1 <b>"}))?;
    stage.open_as("admin", "/people")?;
    stage.fill("Name contains", "TELLER0")?;
    stage.choose("Status", "Active")?;
    stage.click("Filter")?;
    stage.click("User name")?;
    stage.see("55 users")?;
    let mut cells = stage.texts("th, td")?;
    ensure!(cells[7..9] == ["teller000056", "=1+1 <b>"], "{cells:?}");
    stage.click("Next page")?;
    cells.extend(stage.texts("td")?);
    cells[8].insert(0, '\'');
    let lines = cells.chunks(7).map(|row| format!("\"{}\"\r\n", row.join("\",\"")));
    let file = download(stage, "Export as CSV")?;
    ensure!(
        file.trim_matches('\u{feff}').trim() == lines.collect::<String>().trim(),
        "{file}"
    );
    stage.cluster.converged()?;
    let records = audit_of(&api, "kind=export_user")?;
    let of_tellers = records.iter().filter(|record| record.to_string().contains("teller0"));
    ensure!(of_tellers.count() == 55);

    stage.open("/people?directory=closed")?;
    stage.see("filters by “closed”")?;
    ensure!(stage.texts("#count")? == ["0 users"]);
    stage.open_as("auditor", "/people")?;
    ensure!(download(stage, "Export as CSV")?.contains("teller000056"));
    stage.lacks("Preview for")?;
    for path in ["/people/bulk", "/tokens/job"] {
        let token = hidden(stage, "form_token")?;
        ensure!(stage.post(path, &[("form_token", &token)])?.status == 403);
    }
    Ok(())
}

fn table_export(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    for user in 0..6 {
        let groups = Vec::from_iter((0..10).map(|group| format!("ward-{user}{group}")));
        api.post("/api/v1/users", &json!({"name": format!("porter{user}")}))?;
        api.patch(&format!("/api/v1/users/porter{user}"), &json!({"groups": groups}))?;
    }
    stage.open_as("helpdesk", "/groups?q=ward-&page=2")?;
    let file = stage.get(&stage.href("Export as CSV")?)?.body;
    let lines = Vec::from_iter(file.trim().lines());
    ensure!(
        lines.len() == 61 && lines[1] == r#""ward-00","1 user","1","Local""#,
        "{file}"
    );
    Ok(())
}

fn last_logins(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    let mut porters = users::import(&api, "porter", 3)?;
    for porter in &mut porters[1..] {
        let field = users::PASSWORD.to_owned() + &porter.code();
        ensure!(stage.radius(&porter.name, &field)?);
    }
    ensure!(!stage.radius(&porters[0].name, "wrong123456")?);
    api.set_role(&porters[2].name, "admin")?;
    let (list, logins) = ("/people?q=porter0&sort=login", "tbody td:last-child");
    stage.sign_in("auditor")?;
    cluster_tests::wait::until_ok("the logins to be counted", cluster_tests::limits::READY, || {
        stage.open(list)?;
        let shown = stage.texts(logins)?;
        ensure!(
            shown[0] == "None recorded" && shown[1..].iter().all(|time| time.contains(':')),
            "{shown:?}"
        );
        Ok(())
    })?;
    ensure!(stage.texts(NAMES)? == ["porter000001", "porter000002", "porter000003"]);
    stage.inspect("last-logins")?;
    stage.open_as("helpdesk", list)?;
    ensure!(
        stage.texts(NAMES)? == ["porter000001", "porter000003", "porter000002"],
        "the order reveals a login"
    );
    ensure!(stage.texts(logins)?[1] == "Not shown");
    Ok(())
}

fn built_in(stage: &mut Stage) -> Result<()> {
    let node = &stage.cluster.nodes[0];
    node.cli("portal create foyer --url https://foyer.localhost")?;
    stage.open_as("auditor", "/clients?filter=foyer")?;
    let protocols = stage.texts("td[data-label=Protocol]")?;
    node.cli("portal delete foyer")?;
    ensure!(protocols == ["Built-in"], "{protocols:?}");
    Ok(())
}

fn views(stage: &mut Stage) -> Result<()> {
    stage.scripts_off()?;
    stage.open_as("auditor", "/people?role=auditor&sort=-name")?;
    stage.click("Save this view")?;
    stage.see("View name:")?;
    stage.fill("View name", "Checkers <i>")?;
    stage.click("Save this view")?;
    stage.see("The view was saved.")?;
    stage.open_as("admin", "/people")?;
    stage.lacks("Checkers")?;
    stage.sign_in("auditor")?;
    stage.open_at(2, "/people")?;
    stage.click("Checkers <i>")?;
    ensure!(stage.path()? == "/people?role=auditor&sort=-name");
    stage.click("Remove this view")?;
    stage.see("The view was removed.")?;
    stage.lacks("Checkers")
}

fn bulk(stage: &mut Stage) -> Result<()> {
    let api = stage.api()?;
    let staff = [
        "Amira Haddad",
        "Bruno Costa",
        "Chloe Martin",
        "Deniz Aydin",
        "Erik Lindqvist",
    ];
    let names = staff.map(|name| name.to_lowercase().replace(' ', ".") + "@lisbon");
    let path = |place: usize, more: &str| format!("/api/v1/users/{}{more}", names[place]);
    users::import_all(&api, &names.each_ref().map(Person::new))?;
    for (place, name) in staff.iter().enumerate() {
        api.patch(&path(place, ""), &json!({"display_name": name}))?;
    }
    api.post(&path(1, "/disable"), &json!(null))?;
    api.patch(&path(2, "/access"), &json!({"role": "super_admin"}))?;
    stage.open_as("admin", "/people?q=@lisbon")?;
    stage.picture("people")?;
    stage.choose("Bulk action", "Disable")?;
    stage.click("Preview for all matches")?;
    stage.inspect("bulk-preview")?;
    ensure!(api.get(&path(0, ""))?["enabled"] == true, "a preview changes nothing");

    api.patch(&path(3, ""), &json!({"language": "tr"}))?;
    api.post("/api/v1/users", &json!({"name": "newcomer@lisbon"}))?;
    stage.click("Disable: 3 users")?;
    stage.see("Finished")?;
    let results = stage.texts("td + td")?;
    let skipped = [
        "changed since the preview",
        "nothing to change",
        "has a higher role than yours",
    ];
    ensure!(
        results[..3] == skipped.map(|why| format!("Skipped: {why}")) && results[3..] == ["Done"; 2],
        "{results:?}"
    );
    stage.open_at(1, "/people?q=@lisbon&state=active")?;
    ensure!(stage.texts(NAMES)? == [&*names[2], &*names[3], "newcomer@lisbon"]);
    Ok(())
}

fn tokens(stage: &mut Stage) -> Result<()> {
    for serial in ["CRATE-1", "CRATE-2", "CRATE-3"] {
        stage.api()?.post("/api/v1/tokens", &json!({"name": serial}))?;
    }
    stage.scripts_off()?;
    stage.open_as("admin", "/tokens?q=crate&owner=stock")?;
    stage.click_in("CRATE-1", "Select")?;
    stage.click_in("CRATE-3", "Select")?;
    stage.click("Preview for selected rows")?;
    stage.see("Choose a bulk action first.")?;
    stage.choose("Bulk action", "Delete")?;
    stage.click("Preview for selected rows")?;
    stage.click("Delete: 2 tokens")?;
    ensure!(stage.texts("td")? == ["CRATE-1", "Done", "CRATE-3", "Done"]);
    stage.click("Back to the list")?;
    ensure!(stage.texts("td:nth-child(2)")? == ["CRATE-2"]);
    Ok(())
}

fn reports(stage: &mut Stage) -> Result<()> {
    let mut clerks = users::import(&stage.api()?, "clerk", 2)?;
    let field = users::PASSWORD.to_owned() + &clerks[0].code();
    ensure!(stage.radius(&clerks[0].name, &field)?);
    stage.sign_in("super_admin")?;
    cluster_tests::wait::until_ok("the login to be counted", cluster_tests::limits::READY, || {
        stage.open("/tokens?unused=90&q=clerk0")?;
        ensure!(stage.texts("td:nth-child(3)")? == ["clerk000002"]);
        Ok(())
    })?;
    stage.open("/reports")?;
    stage.picture("reports")?;
    let counts = stage.texts(".report-share a")?;
    for (place, title) in [
        "Users without a factor",
        "Invited, not enrolled",
        "Passkey only",
        "Unused tokens",
        "Privileged users",
    ]
    .iter()
    .enumerate()
    {
        stage.click_in(title, &counts[place])?;
        ensure!(stage.texts("#count")? == counts[place..=place]);
        stage.back()?;
    }

    stage.click("Export for another system")?;
    ensure!(download(stage, "Export users")?.contains("\nclerk000002,"));
    stage.fill("Only this user’s tokens", "clerk000002")?;
    stage.click("Export tokens")?;
    stage.see("Enter a password for the file.")?;
    stage.inspect("exports-wrong")?;
    stage.fill("File password or key", users::PASSWORD)?;
    let file = download(stage, "Export tokens")?;
    ensure!(
        file.matches("<KeyPackage>").count() == 1 && file.contains("EncryptedValue"),
        "{file}"
    );
    Ok(())
}
