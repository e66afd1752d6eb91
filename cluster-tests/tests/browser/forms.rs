//! What holds for every form: nothing typed is lost, nothing is done twice, and no other site can send one.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Request, Response};
use cluster_tests::{Expect, users::APPLICATION};
use quorate_directories::Authority;
use quorate_gateways::ClosedPort;
use serde_json::{Value, json};

use crate::harness::{Stage, play, play_on_three_nodes};

#[test]
fn errors_stand_at_their_fields() {
    play(errors);
}

#[test]
fn two_administrators_change_the_same_object() {
    play_on_three_nodes(two_administrators);
}

#[test]
fn forms_doubled_and_expired() {
    play_on_three_nodes(doubled_and_expired);
}

#[test]
fn the_node_dies_in_the_middle() {
    play_on_three_nodes(node_dies);
}

#[test]
fn kept_while_there_is_no_quorum() {
    play_on_three_nodes(no_quorum);
}

#[test]
fn other_sites_can_neither_send_nor_frame_them() {
    play(other_sites);
}

#[test]
fn saving_and_duplicating_keep_every_setting() {
    play(saving_keeps_everything);
}

#[test]
fn a_duplicated_client_has_its_own_secret() {
    play_on_three_nodes(duplicated_client);
}

#[test]
fn every_form_states_its_defaults() {
    play(defaults);
}

#[test]
fn a_preview_changes_nothing() {
    play(preview);
}

#[test]
fn a_preset_fills_in_what_was_left_untouched() {
    play_on_three_nodes(preset);
}

fn errors(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/clients/new")?;
    stage.fill("Name", "\"><i>lab")?;
    stage.fill("Addresses", "192.0.2.1-9\n\n192.0.2.77/24")?;
    stage.fill("Shared secret", "a-secret-that-took-long-to-type")?;
    stage.click("RADIUS")?;
    stage.fill("Total attempts", "0")?;
    stage.click("Add")?;
    stage.see("Nothing was changed.")?;
    let wrong = stage.texts(".field:has(> [aria-invalid]) > label")?;
    ensure!(wrong == ["Addresses", "Total attempts"], "{wrong:?}");
    ensure!(stage.value("Name")? == "\"><i>lab" && stage.value("Shared secret")? == "a-secret-that-took-long-to-type");
    stage.see("Addresses, line 3: contains \"192.0.2.77/24\"")?;
    stage.see("use 192.0.2.0/24 for the whole network")?;
    stage.inspect("form-errors")?;
    stage.tolerate("404");
    stage.open("/users/adem.kaya")?;
    stage.inspect("not-found")?;
    stage.click("Search for “adem.kaya”")?;
    ensure!(stage.path()?.starts_with("/search"));
    Ok(())
}

fn preset(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/clients/new")?;
    stage.fill("Name", "harbour-firewall")?;
    stage.fill("Addresses", "192.0.2.52")?;
    stage.choose("Device preset", "Fortinet FortiGate")?;
    stage.click("RADIUS")?;
    stage.fill("Total attempts", "7")?;
    stage.click("Add")?;
    stage.see("Shared secret (shown only once)")?;
    ensure!(
        !stage.text()?.contains("<shared secret>"),
        "the commands lack the secret"
    );
    stage.inspect("client-preset")?;
    let client = stored(stage, "/clients/harbour-firewall")?;
    let setup = &client["device_setup"];
    ensure!(
        client["retry_tries"] == 7 && client["retry_timeout_ms"] == setup["preset"]["retry_timeout_ms"],
        "{client}"
    );
    ensure!(
        client["radius"]["group_attribute"] == "Fortinet-Group-Name={group}",
        "{client}"
    );
    ensure!(
        setup["servers"].as_array().map(Vec::len) == Some(stage.cluster.nodes.len()),
        "{setup}"
    );
    stage.see(setup["steps"][0]["path"].as_str().context("no steps")?)
}

fn client(stage: &Stage, name: &str, address: &str) -> Result<String> {
    let settings = json!({"name": name, "networks": [address], "application": APPLICATION});
    let made = stage.api()?.post("/api/v1/clients", &settings)?;
    Ok(format!("/clients/{}", made["client"]["id"].as_str().context("no ID")?))
}

/// The object of a page, as the API shows it.
fn stored(stage: &Stage, page: &str) -> Result<Value> {
    stage.cluster.converged()?;
    stage.api()?.get(&format!("/api/v1{page}"))
}

fn two_administrators(stage: &mut Stage) -> Result<()> {
    let page = client(stage, "core-switch", "192.0.2.51")?;
    stage.sign_in("admin")?;
    let other = stage.second("super_admin")?;
    stage.open_at(1, &page)?;
    stage.fill("Note", "rack 4")?;
    other.open(&page)?;
    other.fill("Note", "basement")?;
    other.click("Save")?;
    other.see("Saved.")?;
    stage.click("Save")?;
    stage.see("Someone else changed this")?;
    let versions = stage.texts(".notice td")?;
    ensure!(versions == ["Note", "basement", "rack 4"], "{versions:?}");
    ensure!(stored(stage, &page)?["note"] == "basement");
    stage.inspect("both-versions")?;
    stage.click("Save")?;
    stage.see("Saved.")?;
    ensure!(stored(stage, &page)?["note"] == "rack 4");

    other.open("/clients")?;
    other.click("core-switch")?;
    stage.tolerate("404");
    stage.fill("Note", "rack 5")?;
    other.click_and_confirm("Delete")?;
    other.see("core-switch was deleted.")?;
    stage.click("Save")?;
    stage.see("Someone else deleted this")?;
    ensure!(stage.value("Note")? == "rack 5");
    other.finish()
}

const SAME_ORIGIN: (&str, &str) = ("Sec-Fetch-Site", "same-origin");

/// Sends what the browser would send for the page's form, with a header that says where it comes from.
fn send_typed(stage: &Stage, place: &str, origin: (&str, &str)) -> Result<Response> {
    let body = "return String(new URLSearchParams(new FormData(document.querySelector('.form'))))";
    let form = stage.script(body, json!([]))?;
    stage.http(
        Request::post(place)
            .headers(&[origin])
            .form(form.as_str().context("no form")?),
    )
}

fn doubled_and_expired(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/applications/new")?;
    stage.fill("Name", "wiki")?;
    ensure!(send_typed(stage, &(stage.origin_of(1) + "/applications/new"), SAME_ORIGIN)?.status == 303);
    stage.click("Add")?;
    stage.see("This form was already submitted.")?;
    stage.inspect("doubled-form")?;

    // A form outlives its session if its user signs in again in another tab.
    stage.open("/applications/new")?;
    stage.fill("Name", "webmail")?;
    let tab = stage.tab()?;
    stage.new_tab()?;
    stage.forget_cookies()?;
    stage.sign_in("admin")?;
    stage.switch_to(&tab)?;
    stage.click("Add")?;
    stage.see("This form has expired")?;
    ensure!(stored(stage, "/applications/webmail").is_err());
    stage.click("Submit again")?;
    stage.see("Saved.")?;
    ensure!(stored(stage, "/applications/webmail")?["factors"] == json!([["password"], ["code"]]));
    Ok(())
}

fn node_dies(stage: &mut Stage) -> Result<()> {
    let leader = stage.cluster.leader()?;
    stage.sign_in("admin")?;
    stage.open_at(leader, "/applications/new")?;
    stage.fill("Name", "workstations")?;
    stage.cluster.nodes[leader].kill()?;
    // What a balancer does with the browser's request.
    let elsewhere = stage.origin_of(stage.cluster.leader()?) + "/applications/new";
    let sent = send_typed(stage, &elsewhere, SAME_ORIGIN)?;
    ensure!(sent.status == 303, "{}", sent.body);
    stored(stage, "/applications/workstations").map(drop)
}

fn no_quorum(stage: &mut Stage) -> Result<()> {
    stage.tolerate("503");
    stage.open_as("admin", "/applications/new")?;
    stage.fill("Name", "warehouse")?;
    stage.cluster.nodes[1..].iter_mut().try_for_each(|node| node.kill())?;
    stage.click("Add")?;
    stage.see("cannot reach a majority")?;
    stage.cluster.nodes[1..].iter_mut().try_for_each(|node| node.start())?;
    stage.cluster.nodes.iter().try_for_each(|node| node.ready())?;
    stage.click("Submit again")?;
    stage.see("Saved.")?;
    stored(stage, "/applications/warehouse").map(drop)
}

fn other_sites(stage: &mut Stage) -> Result<()> {
    stage.open_as("admin", "/applications/new")?;
    stage.fill("Name", "planted")?;
    for origin in [
        ("Sec-Fetch-Site", "cross-site"),
        ("Sec-Fetch-Site", "same-site"),
        ("Origin", "https://elsewhere.test"),
    ] {
        let sent = send_typed(stage, "/applications/new", origin)?;
        ensure!(
            sent.status == 403 && !sent.body.contains("planted"),
            "{origin:?}: {}",
            sent.status
        );
    }
    let without_token = [
        ("form", "/applications/new"),
        ("name", "planted"),
        ("factors[0]", "password"),
    ];
    let page = stage.post("/applications/new", &without_token)?;
    page.body.must_have(["This form has expired"])?;
    ensure!(stored(stage, "/applications/planted").is_err());
    ensure!(stage.get("/api/v1/users")?.status == 401, "the API takes the cookie");

    for path in ["/", "/sign-in", "/nowhere"] {
        let page = stage.get(path)?;
        let policy = page.header("content-security-policy").context("no policy")?;
        ensure!(policy.contains("default-src 'none'") && policy.contains("frame-ancestors 'none'"));
        ensure!(
            !policy.contains("unsafe") && page.header("cache-control") == Some("no-store"),
            "{path}"
        );
    }
    let away = stage.post("/language", &[("language", "de"), ("back", "//elsewhere.test")])?;
    ensure!(away.header("location") == Some("/"));
    let cookie = stage.cookie("__Host-session")?;
    ensure!(cookie["httpOnly"] == true && cookie["secure"] == true && cookie["sameSite"] == "Lax");
    Ok(())
}

/// A setting without a field, or with one of the wrong kind, would be lost or changed by saving.
fn saving_keeps_everything(stage: &mut Stage) -> Result<()> {
    let certified = Authority::new("Clinic CA")?.certify(&["quorate"])?;
    let objects = include_str!("forms.json")
        .replace("\"CERTIFICATE\"", &json!(certified.certificate_pem).to_string())
        .replace("\"KEY\"", &json!(certified.key_pem).to_string());
    let objects: Vec<(String, Value)> = serde_json::from_str(&objects)?;
    let mut pages = Vec::new();
    for (kind, settings) in &objects {
        let made = stage.api()?.post(&format!("/api/v1/{kind}"), settings)?;
        let id = made["id"].as_str().or(made["client"]["id"].as_str()).context("no ID")?;
        stage
            .api()?
            .ask("POST", &format!("/api/v1/{kind}/{id}/disable"), None)?;
        pages.push(format!("/{kind}/{id}"));
    }
    stage.sign_in("super_admin")?;
    for page in pages.iter().map(String::as_str).chain(["/policy"]) {
        let mut before = stored(stage, page)?;
        stage.open(page)?;
        if page.starts_with("/rules") {
            stage.click("Apply")?;
            stage.click("Confirm")?;
            stage.see("was confirmed.")?;
        } else {
            stage.click("Save")?;
            stage.see("Saved.")?;
        }
        let mut after = stored(stage, page)?;
        ensure!(
            before["revision"].take() != after["revision"].take(),
            "{page} was not saved"
        );
        ensure!(before == after, "{page}\nwas {before}\n is {after}");
    }
    pages
        .iter()
        .try_for_each(|page| duplicate(stage, page).with_context(|| page.clone()))
}

/// Without its secrets or with the same address, a copy is not always valid. Its form must still have every setting.
fn duplicate(stage: &Stage, page: &str) -> Result<()> {
    const DIFFERENT: &str =
        "active_from_ms aliases certificate_pem confirm_within_ms name position settings.client_certificate_pem";
    let body = "const form = [...document.querySelectorAll('.form')].at(-1);
        const isShown = (name) => !form.querySelector(`[type=hidden][name='${name}']`) && !name.endsWith('-unit');
        return [...new FormData(form)].filter(([name, value]) => value.length && isShown(name))";
    let settings = || -> Result<Vec<(String, String)>> { Ok(serde_json::from_value(stage.script(body, json!([]))?)?) };
    stage.open(page)?;
    let mut lost = settings()?;
    stage.click("Duplicate")?;
    stage.see("This is a copy of")?;
    let copied = settings()?;
    lost.retain(|it| !copied.contains(it) && !DIFFERENT.split(' ').any(|name| name == it.0));
    ensure!(lost.is_empty(), "the copy lacks {lost:?}");
    ensure!(
        stage.texts("[type=password]:not([value=''])")?.is_empty(),
        "a secret was copied"
    );
    Ok(())
}

fn duplicated_client(stage: &mut Stage) -> Result<()> {
    let settings = json!({
        "name": "quay", "networks": ["192.0.2.53"], "application": APPLICATION, "secret": "the-secret-of-the-quay-firewall",
        "required_groups": ["dockers"], "radius": {"preset": "fortigate", "group_attribute": "", "methods": ["eap_gtc", "pap"]},
    });
    stage.api()?.post("/api/v1/clients", &settings)?;
    let mut original = stored(stage, "/clients/quay")?;
    stage.open_as("admin", "/clients/quay")?;
    stage.click("Duplicate")?;
    stage.inspect("client-duplicate")?;
    stage.fill("Addresses", "not an address")?;
    stage.click("Add")?;
    stage.fill("Addresses", "192.0.2.54")?;
    stage.click("Add")?;
    stage.see("Shared secret (shown only once)")?;
    ensure!(!stage.html()?.contains("the-secret-of"));
    let mut copy = stored(stage, "/clients/quay-2")?;
    for own in ["id", "name", "networks", "revision", "device_setup"] {
        (original[own], copy[own]) = (Value::Null, Value::Null);
    }
    ensure!(original == copy, "{original}\n{copy}");
    Ok(())
}

fn defaults(stage: &mut Stage) -> Result<()> {
    stage.sign_in("super_admin")?;
    let run = |call: &str, arguments| {
        let script = [include_str!("tour.js"), include_str!("defaults.js"), call].concat();
        stage.script(&script, arguments)
    };
    let (forms, mut wrong): (usize, Vec<String>) =
        serde_json::from_value(run("return unstatedDefaults()", json!([]))?)?;

    // An object that is saved from an untouched form gets the defaults that the form states.
    let unused = ClosedPort::new();
    let minimal = include_str!("defaults.json").replace("SERVER", &format!("127.0.0.1:{}", unused.number()));
    let minimal: Vec<(String, Value)> = serde_json::from_str(&minimal)?;
    for (kind, filled) in &minimal {
        let differing = run("return saveUntouched(...arguments)", json!([kind, filled]))?;
        wrong.extend(serde_json::from_value::<Vec<String>>(differing)?);
    }
    ensure!(
        forms > 30 && wrong.is_empty(),
        "{forms} forms; no default, or a wrong one: {wrong:#?}"
    );
    ensure!(stored(stage, "/directories/plain")?["settings"]["groups"].is_object());
    stage.open("/captchas/plain")?;
    stage.see("This has no effect until you select it")?;
    stage.inspect("captcha-unused")?;
    stage.fill("Difficulty", "1234")?;
    stage.click("Save")?;
    ensure!(stage.texts(".field:has(.default.changed) > label")? == ["Difficulty"]);
    for (kind, _) in minimal.iter().rev() {
        stage.api()?.ask("DELETE", &format!("/api/v1/{kind}/plain"), None)?;
    }
    stage.open("/policy")?;
    stage.see("Default: 15 minutes")?;
    for (name, default) in [
        ("passwords.upper", "on"),
        ("notify_users", "on"),
        ("pins", "Users who have a PIN"),
    ] {
        let stated = stage.script(
            "return document.querySelector(`.field:has([name='${arguments[0]}']) .default`).textContent",
            json!([name]),
        )?;
        ensure!(
            stated
                .as_str()
                .is_some_and(|it| it.replace(['\u{2068}', '\u{2069}'], "").ends_with(default)),
            "{name}: {stated}"
        );
    }
    stage.inspect("policy")
}

fn preview(stage: &mut Stage) -> Result<()> {
    let made = stage
        .api()?
        .post("/api/v1/captchas", &json!({"name": "previewed", "effort": 1_000}))?;
    let page = format!("/captchas/{}", made["id"].as_str().context("no ID")?);
    let before = stored(stage, &page)?;
    stage.open_as("super_admin", &page)?;
    stage.fill("Difficulty", "2000")?;
    stage.click("Preview impact")?;
    stage.see("No users would be locked out.")?;
    ensure!(stored(stage, &page)? == before);
    stage.click("Save")?;
    stage.see("Saved.")?;
    ensure!(stored(stage, &page)?["effort"] == 2_000);

    // The audit takes the words for the change and the setting from the form.
    stage.open("/audit?kind=change_captcha")?;
    stage.see("CAPTCHA profile changed")?;
    stage.see("Difficulty")?;

    stage.open("/geo-profiles/new")?;
    stage.fill("Name", "previewed")?;
    stage.click("Allow all others")?;
    stage.click("Preview impact")?;
    stage.see("No users would be locked out.")?;
    ensure!(stage.api()?.status("GET", "/api/v1/geo-profiles/previewed")? == 404);
    Ok(())
}
