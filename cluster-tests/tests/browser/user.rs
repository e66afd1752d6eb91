//! An administrator's work on one user and their tokens.

use anyhow::{Result, ensure};
use cluster_tests::{otp, users::PASSWORD};
use serde_json::json;

use crate::harness::{Stage, play};
use crate::helpdesk::{enter, owner_of_shown_key};

#[test]
fn from_a_new_account_and_a_token_in_stock_to_its_end() {
    play(life);
}

#[test]
fn tokens_of_every_kind() {
    play(kinds);
}

fn life(stage: &mut Stage) -> Result<()> {
    let (api, path) = (stage.cluster.nodes[0].api(), "/api/v1/users/lena.fischer");
    stage.open_as("admin", "/people/new")?;
    stage.fill("User name", "lena.fischer")?;
    enter(stage, "Password", "short", "Nothing was changed")?;
    enter(stage, "Password", PASSWORD, "The account was created")?;

    stage.open("/tokens/new")?;
    stage.picture("new-token")?;
    stage.click("Authenticator")?;
    enter(stage, "Name or serial number", "FOB-70412", "Scan this")?;
    let lena = owner_of_shown_key(stage, "lena.fischer")?;
    stage.inspect("token-secrets")?;
    enter(stage, "Current code", "12", "is incorrect")?;
    enter(stage, "Search", "fob-704", "Unassigned")?;
    stage.click("FOB-70412")?;
    let ahead = otp::timestep() + 10;
    stage.fill("First code", &otp::code(&lena.seed, ahead - 1))?;
    enter(
        stage,
        "Next code",
        &otp::code(&lena.seed, ahead),
        "The token was resynchronised",
    )?;
    enter(stage, "New owner", "lena.fisher", "does not exist")?;
    enter(stage, "New owner", &lena.name, "The token was saved")?;
    ensure!(stage.radius(&lena.name, &format!("{PASSWORD}{}", otp::code(&lena.seed, ahead + 1)))?);

    stage.picture("token")?;

    stage.open("/people/lena.fischer/edit")?;
    stage.picture("edit-person")?;
    api.patch(path, &json!({"display_name": "L. Fischer"}))?;
    enter(stage, "Display name", "Lena Fischer", "Their version")?;
    stage.click("Save")?;
    stage.click("Edit")?;
    stage.choose("Role", "Helpdesk")?;
    stage.click_in("Role and exceptions", "Save")?;
    stage.click("Edit")?;
    enter(stage, "New PIN", "740291", "The account was saved")?;
    stage.click_and_confirm("Disable")?;
    let user = api.get(path)?;
    let stored = json!(["display_name", "role", "mfa", "has_pin", "enabled"].map(|field| &user[field]));
    ensure!(
        stored == json!(["Lena Fischer", "helpdesk", "required", true, false]),
        "{user}"
    );

    for label in ["Enable", "Edit", "Delete", "Yes, continue"] {
        stage.click(label)?;
    }
    ensure!(api.status("GET", path)? == 404, "the account still exists");
    Ok(())
}

fn kinds(stage: &mut Stage) -> Result<()> {
    let api = stage.cluster.nodes[0].api();
    api.post(
        "/api/v1/users",
        &json!({"name": "tomas.kinds", "display_name": "Tomás Oliveira"}),
    )?;
    stage.sign_in("admin")?;
    for (place, (kind, field, text, answer)) in [
        ("hotp", "Name", "fob", "Key for manual entry"),
        ("push", "Name", "work phone", "Enrolment link"),
        ("yubikey", "Public ID", "vvccccbtlhhc", "Write this to the YubiKey"),
        ("sms", "Phone number", "+49 171 7040001", "Send a code"),
        ("voice", "Phone number", "+49 30 7040002", "Send a code"),
        ("email", "Email address", "tomas@example.org", "Send a code"),
        ("recovery", "Number of codes", "4", "Each code works once"),
        ("temporary", "Number of uses", "3", "3 uses left"),
        ("registration", "Name", "letter", "Give this to the user"),
        ("static", "Code", "704213", "704213"),
    ]
    .into_iter()
    .enumerate()
    {
        stage.open(&format!("/tokens/new?user=tomas.kinds&kind={kind}"))?;
        enter(stage, field, text, answer)?;
        ensure!(
            api.get("/api/v1/users/tomas.kinds/tokens")?["items"][place]["kind"] == kind,
            "no {kind}"
        );
    }
    enter(stage, "Search", "0171 7040001", "Forgotten phone")?;
    stage.see("Tomás Oliveira")?;
    // Tokens that are sent need a gateway, whose absence other scenarios would be told about.
    api.ask("DELETE", "/api/v1/users/tomas.kinds", None).map(drop)
}
