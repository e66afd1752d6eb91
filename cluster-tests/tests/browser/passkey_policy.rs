//! Passkey policies, with Chromium's virtual authenticators.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, cluster::audit_of, limits, wait};
use data_encoding::BASE64;
use serde_json::{Value, json};

use crate::harness::{Stage, play_on_three_nodes};
use crate::passkeys::{newcomer, with_addresses};

#[test]
fn proven_unlisted_and_compromised_models() {
    play_on_three_nodes(|stage| with_addresses(stage, models));
}

#[test]
fn synced_passkeys() {
    play_on_three_nodes(|stage| with_addresses(stage, synced));
}

/// The AAGUID of every virtual authenticator.
const CHROMIUM: &str = "01020304-0506-0708-0102-030405060708";
const OTHER: &str = "0bb43545-fd2c-4185-87dd-feb0b2916ace";
const PAGE: &str = "/account/passkeys";

fn models(stage: &mut Stage) -> Result<()> {
    let (name, api) = ("kira.model", stage.api()?);
    newcomer(stage, name, "auditor")?;
    let certificate = attestation_certificate(stage)?;
    let ca_pem = quorate_signing::pem("CERTIFICATE", &certificate);
    let source = json!({"name": "chromium", "ca_pem": ca_pem, "models": {CHROMIUM: "Test key", OTHER: "Other key"}});
    api.post("/api/v1/attestation-sources", &source)?;
    stage.open(PAGE)?;

    // Without a policy, no attestation is requested.
    stage.click("Add a passkey")?;
    stage.see("Unknown model · Device-bound")?;
    own_application(stage, name)?;
    let policy = json!({"passkey_models": [CHROMIUM]});
    let preview = api.patch(&format!("/api/v1/applications/{name}?preview=true"), &policy)?;
    ensure!(preview["would_lock_out"] == 1, "{preview}");
    require(stage, name, &policy)?;
    is_rejected(stage, name, "has not proven its model", "passkey_model_unknown")?;

    stage.sign_in_as(name)?;
    stage.open(PAGE)?;
    stage.see("Use one of these keys: Test key.")?;
    stage.inspect("passkey-policy")?;
    // The certificate names no model, so it proves one only while its CA is trusted for no other.
    stage.click("Add a passkey")?;
    stage.see("The passkey was saved, but does not work here")?;
    api.patch(
        "/api/v1/attestation-sources/chromium",
        &json!({"models": {CHROMIUM: "Test key"}}),
    )?;
    stage.cluster.converged()?;
    stage.click("Add a passkey")?;
    stage.see("Test key · Device-bound")?;
    sign_in(stage)?;
    stage.see("Your passkeys")?;
    let listed = stage.cluster.nodes[0].cli(&format!("token list {name}"))?;
    listed.must_have(["passkey, Test key, device-bound", "passkey, unknown model"])?;

    require(stage, name, &json!({"passkey_models": [OTHER]}))?;
    stage.reload()?;
    stage.lacks("Your passkeys")?;
    is_rejected(stage, name, "model is not accepted here", "passkey_model_not_allowed")?;
    require(stage, name, &policy)?;
    upload_revocation(stage, &certificate)?;
    is_rejected(stage, name, "has a known security flaw", "passkey_model_compromised")?;
    // Its models would slow down the forms of later scenarios.
    stage.cluster.nodes[0].cli("attestation-source delete fido").map(drop)
}

fn synced(stage: &mut Stage) -> Result<()> {
    let name = "kai.synced";
    stage.remove_authenticator(&newcomer(stage, name, "auditor")?)?;
    let manager = stage.synced_authenticator()?;
    stage.open(PAGE)?;
    stage.click("Add a passkey")?;
    stage.see("Unknown model · Synced")?;
    own_application(stage, name)?;
    require(stage, name, &json!({"device_bound_passkeys": true}))?;
    is_rejected(stage, name, "This passkey can be synced", "passkey_synced")?;
    let explained = stage.cluster.nodes[0].cli(&format!("policy explain --user {name} --client console"))?;
    explained.must_have(["always rejected: passkey_synced"])?;
    stage.open_as("super_admin", &format!("/people/{name}"))?;
    stage.see("No enrolled passkey meets the passkey policy.")?;

    stage.remove_authenticator(&manager)?;
    let another = stage.synced_authenticator()?;
    stage.sign_in_as(name)?;
    stage.open(PAGE)?;
    stage.see("stays on one device")?;
    stage.click("Add a passkey")?;
    stage.see("Passkey: can be synced between devices")?;
    stage.inspect("passkey-policy-not-added")?;
    stage.remove_authenticator(&another)?;
    stage.authenticator()?;
    stage.click("Add a passkey")?;
    stage.see("The passkey was saved.")?;
    sign_in(stage)?;
    stage.see("Your passkeys")
}

/// Uploads a damaged metadata file, and then one that revokes the model.
fn upload_revocation(stage: &Stage, certificate: &[u8]) -> Result<()> {
    let statement = json!({"description": "Test key", "attestationRootCertificates": [BASE64.encode(certificate)]});
    let entry = json!({"aaguid": CHROMIUM, "metadataStatement": statement, "statusReports": [{"status": "REVOKED"}]});
    // More than the real file has after it is reduced.
    let other = |number: u32| json!({"aaguid": format!("{number:032}"), "statusReports": []});
    let entries = Vec::from_iter((1..1_500).map(other).chain([entry]));
    let metadata = json!({"no": 291, "entries": entries, "legalHeader": "x".repeat(2 << 20)});
    let folder = tempfile::tempdir()?;
    let upload = |content: String| {
        let file = folder.path().join("blob.jwt");
        std::fs::write(&file, content)?;
        stage.upload("Metadata file", &file)?;
        stage.click("Upload")
    };
    stage.open_as("super_admin", "/attestation-sources/new")?;
    stage.fill("Name", "fido")?;
    stage.click("Add")?;
    upload("<html>Too many requests</html>".into())?;
    stage.see("is not a FIDO metadata file")?;
    upload(format!("\u{feff}{metadata}\r\n"))?;
    stage.see("kira.model")?;
    stage.inspect("attestation-metadata")?;
    stage.click("Apply")?;
    stage.click("Lock out these users")?;
    stage.click("Apply")?;
    stage.see(&format!("Test key ({CHROMIUM})"))?;
    stage.inspect("attestation-source")?;
    stage.cluster.converged()
}

/// The certificate is issued again for every passkey, with the same name and key.
fn attestation_certificate(stage: &Stage) -> Result<Vec<u8>> {
    let create = "const id = new Uint8Array(16), user = {id, name: 'probe', displayName: ''};
        const publicKey = {challenge: id, rp: {name: ''}, user, attestation: 'direct',
            pubKeyCredParams: [{type: 'public-key', alg: -7}]};
        return navigator.credentials.create({publicKey}).then(it => [...new Uint8Array(it.response.attestationObject)])";
    let object: Vec<u8> = serde_json::from_value(stage.script(create, json!([]))?)?;
    let start = object
        .windows(5)
        .position(|it| it == b"x5c\x81\x59")
        .context("no chain")?
        + 7;
    let length = u16::from_be_bytes([object[start - 2], object[start - 1]]);
    Ok(object[start..][..length.into()].to_vec())
}

/// Gives one user an application of their own at the console, so that no other scenario meets its policy.
fn own_application(stage: &Stage, name: &str) -> Result<()> {
    let api = stage.api()?;
    api.post(
        "/api/v1/applications",
        &json!({"name": name, "factors": [["password"], ["code", "passkey"]]}),
    )?;
    let rule = json!({"name": name, "application": name, "when": {"client": "console", "user": name}});
    api.post("/api/v1/rules", &rule)?;
    stage.cluster.converged()
}

fn require(stage: &Stage, name: &str, policy: &Value) -> Result<()> {
    let path = format!("/api/v1/applications/{name}?allow_lockout=true");
    stage.api()?.patch(&path, policy)?;
    stage.cluster.converged()
}

fn sign_in(stage: &Stage) -> Result<()> {
    stage.forget_cookies()?;
    stage.open(PAGE)?;
    stage.click("Use a passkey")
}

fn is_rejected(stage: &Stage, name: &str, words: &str, reason: &str) -> Result<()> {
    sign_in(stage)?;
    stage.see(words)?;
    wait::until_ok("the reason in the audit", limits::PAGE, || {
        let records = audit_of(&stage.api()?, &format!("user={name}"))?;
        ensure!(records.iter().any(|it| it["reason"] == reason), "{records:?}");
        Ok(())
    })
}
