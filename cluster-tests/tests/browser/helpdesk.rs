//! The helpdesk's five jobs with their steps counted, and what the helpdesk does not get to see.

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Person, otp,
    users::{self, PASSWORD},
};
use serde_json::json;

use crate::harness::{ENTER, Stage, play, play_on_three_nodes};

#[test]
fn five_jobs_by_mouse() {
    play(by_mouse);
}

#[test]
fn five_jobs_by_keyboard() {
    play(by_keyboard);
}

#[test]
fn a_caller_approves_on_the_phone() {
    play(by_phone);
}

#[test]
fn helpdesk_back_and_reload() {
    play_on_three_nodes(|stage| back_and_reload(stage, "rita.reload"));
}

#[test]
fn back_and_reload_without_scripts() {
    play_on_three_nodes(|stage| {
        stage.scripts_off()?;
        back_and_reload(stage, "boris.back")
    });
}

#[test]
fn back_to_a_long_form_also_at_another_node() {
    play_on_three_nodes(long_form);
}

#[test]
fn no_button_for_a_guess() {
    play(namesakes);
}

#[test]
fn the_question_about_a_lost_phone_names_the_user() {
    play(lost_phone_question);
}

#[test]
fn helpdesk_sees_nothing_else() {
    play(sees_nothing_else);
}

#[test]
fn markup_stays_text_without_scripts() {
    play(markup);
}

fn by_mouse(stage: &mut Stage) -> Result<()> {
    five_jobs(stage, caller(stage, "mira.novak", "Mira Novák")?, |name| {
        stage.picture(name)
    })?;
    stage.reload()?;
    stage.picture("person")?;
    stage.click("Older logins")?;
    stage.click("The token was last accepted")?;
    stage.see("The client’s default, because no rule matched.")?;
    let factors = stage.texts(".login-steps strong")?;
    ensure!(
        factors[3..] == ["Correct", "Code already used", "Rejected"],
        "{factors:?}"
    );
    stage.picture("login-story")?;
    stage.inspect("login-story")?;
    stage.click("Mira Novák")?;
    stage.click("Explain a login")?;
    stage.picture("explain")?;
    // A client is offered even if the user has never used it.
    stage.choose("Client", "other-gateway")?;
    stage.see("This login would be accepted")
}

fn by_keyboard(stage: &mut Stage) -> Result<()> {
    stage.keyboard_only();
    five_jobs(stage, caller(stage, "kenji.mori", "Kenji Mori")?, |_| Ok(()))
}

/// A refusal on the way would fail the scenario, as every failed request does.
fn five_jobs(stage: &Stage, mut person: Person, picture: impl Fn(&str) -> Result<()>) -> Result<()> {
    let name = person.name.clone();
    let logs_in = |code: &str| stage.radius(&name, &format!("{PASSWORD}{code}"));
    stage.sign_in("helpdesk")?;

    let code = person.code();
    ensure!(logs_in(&code)? && !logs_in(&code)?);
    job(stage, &name, 1, || {
        stage.see("This code was already used. The token was last accepted at")
    })?;
    stage.see("for gateway.")?;
    picture("search")?;

    job(stage, &name, 2, || stage.click("Issue a temporary code"))?;
    let temporary = shown(stage)?;
    ensure!(logs_in(&temporary)?, "the temporary code does not work");

    job(stage, &name, 3, || {
        stage.see("No link can be sent: an administrator must first set up a portal")?;
        stage.click_and_confirm("Block and replace")
    })?;
    picture("replacement")?;
    stage.see("Still valid: Temporary code.")?;
    ensure!(!logs_in(&person.code())?, "the lost phone still works");
    let mut person = owner_of_shown_key(stage, &name)?;
    enter(stage, "Current code", &person.code(), "The token was verified")?;

    let code = person.code();
    job(stage, &name, 2, || {
        stage.fill("Caller’s code", &code)?;
        stage.see("The caller was identified")
    })?;
    ensure!(!logs_in(&code)?, "the agent could log in with the caller's code");
    stage.fill("Caller’s code", &code)?;
    stage.see("The caller could not be identified")?;

    for attempt in 0..5 {
        ensure!(!logs_in(&person.wrong_code(attempt))?);
    }
    ensure!(!logs_in(&temporary)?, "the person is not locked");
    job(stage, &name, 2, || {
        stage.see("The account is locked")?;
        stage.click("Unlock")
    })?;
    stage.see("The problem that stopped the last login has been fixed")?;
    ensure!(logs_in(&temporary)?, "the person is still locked");
    Ok(())
}

/// Starts on Home, types the name, does the rest, and counts.
pub fn job(stage: &Stage, name: &str, steps: u32, rest: impl FnOnce() -> Result<()>) -> Result<()> {
    stage.open_at(0, "/")?;
    stage.steps();
    stage.fill("Search", name)?;
    stage.see(&format!("Results for “{name}”"))?;
    rest()?;
    stage.took(steps)
}

fn back_and_reload(stage: &Stage, name: &str) -> Result<()> {
    stage.person(name)?;
    stage.open_as("helpdesk", &format!("/people/{name}"))?;
    stage.click("Issue a temporary code")?;
    let (code, address) = (shown(stage)?, stage.path()?);
    stage.reload()?;
    ensure!(shown(stage)? == code);
    stage.click("Done")?;
    stage.back()?;
    ensure!(shown(stage)? == code);
    stage.open_at(1, &address)?;
    ensure!(shown(stage)? == code);

    // These pages are larger: one has a QR code, and the other several forms.
    stage.open(&format!("/people/{name}"))?;
    stage.click_and_confirm("Block and replace")?;
    let key = shown(stage)?;
    stage.reload()?;
    ensure!(shown(stage)? == key);
    stage.open("/people")?;
    stage.back()?;
    ensure!(shown(stage)? == key);
    enter(
        stage,
        "Current code",
        &owner_of_shown_key(stage, name)?.code(),
        "The token was verified",
    )?;
    stage.open(&format!("/people/{name}"))?;
    enter(stage, "Caller’s code", "1234", "The caller could not be identified")?;
    stage.open("/people")?;
    stage.back()?;
    stage.see("The caller could not be identified")?;
    let tokens = stage.api()?.get(&format!("/api/v1/users/{name}/tokens"))?;
    ensure!(tokens["items"].as_array().map(Vec::len) == Some(3), "{tokens}");
    Ok(())
}

/// The page is too large for a cookie.
fn long_form(stage: &mut Stage) -> Result<()> {
    stage.scripts_off()?;
    stage.open_as("super_admin", "/policy")?;
    stage.click("Preview impact")?;
    let (text, address) = (stage.texts("main")?, stage.path()?);
    let (_, id) = address.split_once("kept=").context("the page was not kept")?;
    let cookie = stage.cookie(&format!("__Host-page-{id}"))?;
    ensure!(cookie["value"].to_string().len() < 300, "the page is in the cookie");
    stage.open("/people")?;
    stage.back()?;
    ensure!(stage.texts("main")? == text);
    stage.open_at(1, &address)?;
    ensure!(stage.path()? == address);
    stage.open_as("admin", &address)?;
    ensure!(stage.path()? != address, "another session sees the page");
    Ok(())
}

fn namesakes(stage: &mut Stage) -> Result<()> {
    caller(stage, "ida.lindqvist", "Ida Lindqvist")?;
    last_login(stage, &caller(stage, "ole.lindqvist", "Ole Lindqvist")?.name)?;
    stage.sign_in("helpdesk")?;
    job(stage, "lindqvist", 1, || stage.see("The password was wrong"))?;
    stage.see("Ida Lindqvist")?;
    stage.lacks("Block and replace")?;
    stage.inspect("namesakes")
}

fn by_phone(stage: &mut Stage) -> Result<()> {
    let name = caller(stage, "noor.haddad", "Noor Haddad")?.name;
    let created = stage.api()?.add_token(&name, &json!({"kind": "push"}))?;
    let node = &stage.cluster.nodes[0];
    let key_file = node.config_file().with_file_name("caller.phone").display().to_string();
    let phone = |words: &[&str]| node.json(&[&["phone"], words, &["--key-file", &key_file, "--json"]].concat());
    stage.cluster.converged()?;
    phone(&["enrol", created["phone_uri"].as_str().context("no link")?])?;
    stage.sign_in("helpdesk")?;
    job(stage, &name, 2, || stage.click("Send a push request"))?;
    stage.inspect("caller-waiting")?;
    phone(&["approve", &stage.texts(".caller-waiting strong")?.concat()])?;
    stage.see("The caller was identified as Noor Haddad")?;
    stage.inspect("caller-identified")?;
    stage.click("Send a push request")?;
    phone(&["deny"])?;
    stage.see("The request was denied on the phone")
}

fn lost_phone_question(stage: &mut Stage) -> Result<()> {
    caller(stage, "lena.lost", "Lena Lost")?;
    stage.open_as("helpdesk", "/search?q=lena.lost")?;
    stage.click("Block and")?;
    ensure!(stage.texts(":popover-open > h2")? == ["Block the lost tokens of Lena Lost (lena.lost)?"]);
    stage.inspect("lost-phone")
}

fn sees_nothing_else(stage: &mut Stage) -> Result<()> {
    let (api, admin) = (stage.api()?, stage.user("admin")?);
    let colleague = caller(stage, "colleague", "A Colleague")?.name;
    api.set_role("colleague", "helpdesk")?;
    let (own, above) = (last_login(stage, &colleague)?, last_login(stage, &admin)?);
    let id = api.get("/api/v1/users/colleague")?["id"]
        .as_str()
        .context("no ID")?
        .to_owned();
    stage.sign_in("helpdesk")?;
    for (path, status) in [
        (format!("/logins/{own}?person={id}"), 200),
        (format!("/logins/{own}"), 403),
        (format!("/logins/{above}?person={id}"), 404),
        (format!("/people/{admin}/logins"), 403),
        (format!("/people/{admin}/explain"), 403),
        (format!("/people/{id}/edit"), 403),
        ("/people/new".into(), 403),
        ("/audit".into(), 403),
        ("/clients".into(), 403),
    ] {
        let answered = stage.get(&path)?.status;
        ensure!(answered == status, "{path}: {answered}");
    }
    job(stage, "gateway", 1, || stage.see("No results found"))?;
    job(stage, &admin, 1, || {
        stage.see("Logins by users with higher roles are not shown")
    })?;
    stage.lacks("Issue a temporary code")?;
    ensure!(stage.texts(".desk-contacts")?.is_empty());
    job(stage, &colleague, 1, || stage.see("requires a higher role"))?;
    stage.lacks("Block and replace")?;
    stage.lacks("Issue a temporary code")?;
    let token = stage.script("return document.querySelector('[name=form_token]').value", json!([]))?;
    let sent = stage.post(
        &format!("/people/{id}/replace"),
        &[("form_token", token.as_str().context("no token")?)],
    )?;
    ensure!(
        sent.status == 403 && sent.body.contains("Your role does not allow this"),
        "{}",
        sent.status
    );
    Ok(())
}

/// Fails a login, and returns the number of its record.
fn last_login(stage: &Stage, name: &str) -> Result<u64> {
    stage.cluster.converged()?;
    ensure!(!stage.radius(name, "not the password")?);
    let logins = stage.cluster.nodes[0]
        .api()
        .get(&format!("/api/v1/users/{name}/logins?limit=1"))?;
    logins["items"][0]["seq"].as_u64().context("the login is not listed")
}

fn markup(stage: &mut Stage) -> Result<()> {
    const NAME: &str = "\"><marquee>Mallory</marquee> {name}";
    let person = caller(stage, "mallory.markup", NAME)?;
    stage.api()?.add_token("mallory.markup", &json!({"name": NAME}))?;
    last_login(stage, &person.name)?;
    stage.scripts_off()?;
    stage.sign_in("helpdesk")?;
    enter(stage, "Search", NAME, "The password was wrong")?;
    for next in ["Step by step", NAME, "Issue a temporary code", "Done"] {
        stage.see(NAME)?;
        ensure!(stage.texts("marquee")?.is_empty(), "markup on {}", stage.path()?);
        stage.click(next)?;
    }
    Ok(())
}

fn caller(stage: &Stage, name: &str, display_name: &str) -> Result<Person> {
    let api = stage.api()?;
    let person = users::create(&api, name)?;
    api.patch(&format!("/api/v1/users/{name}"), &json!({"display_name": display_name}))?;
    stage.cluster.converged()?;
    Ok(person)
}

/// Fills a field, presses Enter, and waits for the answer.
pub fn enter(stage: &Stage, field: &str, text: &str, answer: &str) -> Result<()> {
    stage.fill(field, text)?;
    stage.press(ENTER)?;
    stage.see(answer)
}

fn shown(stage: &Stage) -> Result<String> {
    stage.see("shown only once")?;
    stage.texts(".shown code")?.pop().context("no secret is shown")
}

/// Someone who has typed the key on the page into an app.
pub fn owner_of_shown_key(stage: &Stage, name: &str) -> Result<Person> {
    let key = shown(stage)?.replace(' ', "");
    ensure!(
        stage.href("Open in the app")?.contains(&key),
        "the link has another key"
    );
    let seed = otp::seed_from_base32(&key).context("the key is not Base32")?;
    Ok(Person::with_seed(name, seed.as_slice().try_into()?))
}
