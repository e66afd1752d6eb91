//! CAPTCHAs in front of the sign-ins. reCAPTCHA is a stand-in on this machine.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request, encode};
use cluster_tests::{Expect, cluster::audit_of, users::PASSWORD, with_cluster};
use quorate_gateways::{Certificates, http_server, recaptcha_server, tls_in_front_of};
use serde_json::json;

use super::{Portal, play, play_on_three_nodes};
use crate::sign_in::enter;

#[test]
fn work_costs_no_step_and_counts_once() {
    play_on_three_nodes(work);
}

#[test]
fn at_the_console() {
    play(console);
}

#[test]
fn captcha_recaptcha() {
    play(recaptcha);
}

const FAILED: &str = "The CAPTCHA check failed.";
const PASSED: &str = "Enter your code";

/// Opens the sign-in of a new portal with the profile of this name, which is also that of a new user.
fn open_guarded(portal: &Portal, name: &str) -> Result<()> {
    // Invitations lead to the first portal by name, which this must not become.
    let (url, own) = (portal.url_for(name), format!("with-{name}"));
    portal.quorate(&["portal", "create", &own, "--url", &url, "--captcha", name])?;
    portal.person(name)?;
    portal.as_phone_at(&url)?;
    portal.open("/sign-in")
}

fn send(portal: &Portal, user: &str, expected: &str) -> Result<()> {
    enter(portal, user, PASSWORD)?;
    portal.see(expected)
}

fn work(portal: &mut Portal) -> Result<()> {
    portal.quorate(&["captcha", "create", "work", "--effort", "100"])?;
    open_guarded(portal, "work")?;
    let keep = "addEventListener('formdata', ({formData}) => sessionStorage.proof = formData.get('captcha'), true)";
    portal.script(keep, json!([]))?;
    portal.kill_a_node()?;
    send(portal, "work", PASSED)?;
    ensure!(portal.steps() == 3);

    let proof = portal.script("return sessionStorage.proof", json!([]))?;
    let proof = proof.as_str().filter(|proof| proof.contains('.')).context("no proof")?;
    // The balancer takes turns, so both nodes see the used one.
    for answer in [proof, proof, "", "a.1"] {
        let page = portal.post(
            "/sign-in",
            &[("user", "work"), ("typed", PASSWORD), ("captcha", answer)],
        )?;
        ensure!(page.body.contains(FAILED), "{answer}: {}", page.body);
    }
    for name in ["user", "step_up"] {
        let page = portal.post("/sign-in", &[(name, "work"), ("choice", "qr")])?;
        ensure!(page.body.contains(FAILED), "{name}: {}", page.body);
    }
    portal.scripts_off()?;
    portal.open("/sign-in")?;
    portal.see("needs JavaScript")?;
    send(portal, "work", FAILED)?;
    portal.quorate(&["captcha", "disable", "work"])?;
    send(portal, "work", PASSED)
}

fn console(portal: &mut Portal) -> Result<()> {
    portal.as_phone_at(&portal.origin_of(0))?;
    let user = portal.sign_in("super_admin")?;
    portal.open("/captchas/new")?;
    portal.fill("Name", "desk")?;
    portal.fill("Difficulty", "100")?;
    portal.click("reCAPTCHA")?;
    portal.inspect("captcha-profile")?;
    portal.click("Add")?;
    portal.see("Saved.")?;
    portal.open("/access/console")?;
    portal.choose("CAPTCHA", "desk")?;
    portal.click("Save")?;
    portal.see("The settings were saved.")?;
    portal.forget_cookies()?;
    let page = portal.post("/sign-in", &[("user", &user), ("typed", PASSWORD)])?;
    page.body.must_have([FAILED])?;
    portal.open("/sign-in")?;
    send(portal, &user, PASSED)
}

#[test]
fn a_made_up_passkey_does_not_skip_the_captcha() {
    with_cluster(1, |cluster| {
        let (node, api) = (&cluster.nodes[0], cluster.api()?);
        // Without an administrator, the console would show the setup.
        api.post(
            "/api/v1/users",
            &json!({"name": "boss", "password": PASSWORD, "role": "super_admin"}),
        )?;
        node.quorate(&["captcha", "create", "work"])?;
        node.quorate(&["console", "change", "--captcha", "work"])?;
        node.cli("portal create staff --url https://staff.test --captcha work")?;
        // {"type":"a","challenge":"a","origin":"a"}
        let client_data = "eyJ0eXBlIjoiYSIsImNoYWxsZW5nZSI6ImEiLCJvcmlnaW4iOiJhIn0";
        let response = json!({"clientDataJSON": client_data, "authenticatorData": "AA", "signature": "AA"});
        let passkey = json!({"rawId": "AA", "response": response}).to_string();
        let form = encode(&[("user", "made-up"), ("passkey", &passkey)]);
        let request = Request::post("/sign-in")
            .header("sec-fetch-site", "same-origin")
            .form(&form);
        let send = |host: &str| {
            let page = Client::unverified(node.https).with_name(host).send(&request)?.body;
            ensure!(page.contains("The passkey was not accepted."), "{page}");
            Ok(audit_of(&api, "result=rejected")?.len())
        };
        ensure!(send("localhost")? == 0 && send("staff.test")? == 0);
        node.quorate(&["captcha", "disable", "work"])?;
        ensure!(send("localhost")? == 1);
        Ok(())
    });
}

fn recaptcha(portal: &mut Portal) -> Result<()> {
    let (service, certificates, proxy) = (recaptcha_server(), Certificates::new(), http_server(&[], None));
    let tls = tls_in_front_of(service.port("port"), &certificates);
    let url = format!("https://127.0.0.1:{}", tls.port("tls"));
    let profile = json!({
        "name": "score", "kind": "recaptcha_v3", "site_key": "public", "secret_key": "private",
        "service_url": url, "ca_pem": certificates.ca_pem,
    });
    portal.api()?.post("/api/v1/captchas", &profile)?;
    open_guarded(portal, "score")?;
    for (verdict, expected) in [
        (json!({"score": 0.5}), PASSED),
        (json!({"score": 0.4}), FAILED),
        (json!({"success": false}), FAILED),
        (json!({"action": "comment"}), FAILED),
        (json!({"hostname": "shop.example.org"}), FAILED),
        (
            json!({"success": false, "error-codes": ["invalid-input-response"]}),
            FAILED,
        ),
        // Google's answer past the quota: a success with a score of 0.9.
        (json!({"error-codes": ["Over free quota."]}), "is not available"),
    ] {
        portal.open("/sign-in")?;
        portal.script("window.verdict = arguments[0]", json!([verdict]))?;
        send(portal, "score", expected)?;
    }
    ensure!(service.recorded().len() == 7);
    portal.cluster.wait_for_log("Over free quota.")?;
    let guarded = portal.get("/sign-in")?;
    let policy = guarded.header("content-security-policy").context("no policy")?;
    ensure!(policy.contains("https://www.gstatic.cn/recaptcha/"), "{policy}");
    let elsewhere = portal.get(&format!("{}/sign-in", portal.url))?;
    ensure!(
        !elsewhere
            .header("content-security-policy")
            .context("no policy")?
            .contains("https:")
    );

    let through = format!("127.0.0.1:{}", proxy.port("proxy"));
    portal.cli(&format!("captcha change score --kind recaptcha_v2 --proxy {through}"))?;
    portal.open("/sign-in")?;
    send(portal, "score", FAILED)?;
    portal.click("I am not a robot")?;
    portal.look("captcha-failed")?;
    send(portal, "score", PASSED)?;
    ensure!(proxy.recorded().len() == 1);

    portal
        .api()?
        .patch("/api/v1/captchas/score", &json!({"secret_key": "mistyped"}))?;
    portal.cluster.converged()?;
    portal.open("/sign-in")?;
    portal.click("I am not a robot")?;
    send(portal, "score", "is not available")
}
