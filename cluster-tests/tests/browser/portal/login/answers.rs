//! An application that redeems its answers itself, and requests that get none.

use std::{fs, path::Path, process::Command, thread};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{process, users::PASSWORD};
use data_encoding::BASE64URL_NOPAD;
use serde_json::{Value, json};

use super::proxies::location;
use super::wiki::{Proxy, Wiki, register};
use super::{arrives, only_a_password, way_back};
use crate::portal::Portal;
use crate::sign_in::enter;

// From RFC 7636, appendix B.
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

/// No browser goes there.
const BACK: &str = "https://shop.localhost/back";

pub fn once(portal: &mut Portal) -> Result<()> {
    register(
        portal,
        "shop",
        only_a_password(),
        &[BACK, "https://shop.localhost/other"],
    )?;
    register(portal, "kiosk", only_a_password(), &[BACK])?;
    portal.newcomer("wera.stein")?;
    let login = format!("/login/shop?redirect_uri={BACK}&code_challenge={CHALLENGE}&nonce=n-1&state=s-1");
    let page = portal.post(&login, &[("user", "wera.stein"), ("typed", PASSWORD)])?;
    let back = page.header("refresh").with_context(|| format!("{page:?}"))?;
    let answer = back.strip_prefix(&format!("0; url={BACK}?answer="));
    let answer = answer
        .and_then(|rest| rest.strip_suffix("&state=s-1"))
        .context("no answer")?;

    let folder = portal.cluster.folder();
    let nodes = Vec::from_iter(portal.cluster.nodes.iter().map(Client::of));
    // `what` is a path, or a path and a form with a space between them.
    let ask = |node: usize, what: &str| -> Result<Value> {
        let request = match what.split_once(' ') {
            Some((path, form)) => Request::post(&format!("/login/{path}")).form(form),
            None => Request::get(&format!("/login/{what}")),
        };
        let said = nodes[node].clone().with_name("register.localhost").send(&request)?.body;
        serde_json::from_str(&said).context(said)
    };
    let claims = verified(folder, answer, &ask(2, "shop/keys")?)?;
    ensure!(claims["iss"] == portal.url && claims["nonce"] == "n-1", "{claims}");
    ensure!(claims["aud"] == portal.api()?.get("/api/v1/clients/shop")?["id"]);

    let redeem = format!("shop/redeem redirect_uri={BACK}&code_verifier={VERIFIER}&answer={answer}");
    for (right, wrong) in [
        ("shop/", "kiosk/"),
        ("/back", "/other"),
        ("=dBj", "=eBj"),
        (".eyJ", ".eyK"),
    ] {
        ensure!(
            ask(0, &redeem.replace(right, wrong))?["error"] == "invalid_grant",
            "{wrong}"
        );
    }
    let mut results = thread::scope(|scope| {
        let (ask, redeem) = (&ask, &redeem);
        let running = [0, 1, 2].map(|node| scope.spawn(move || ask(node, redeem)));
        Result::<Vec<_>>::from_iter(running.map(|one| one.join().expect("no request panics")))
    })?;
    results.retain(|result| result["error"] != "invalid_grant");
    ensure!(
        results.len() == 1 && results[0]["preferred_username"] == "wera.stein",
        "{results:?}"
    );

    let field = |name: &str| results[0][name].as_str().context("a field is missing");
    let check = format!("shop/session redirect_uri={BACK}&pass={}", field("pass")?);
    ensure!(ask(1, &check)?["sub"] == claims["sub"]);
    for (right, wrong) in [("shop/", "kiosk/"), ("/back", "/other")] {
        ensure!(
            ask(1, &check.replace(right, wrong))?["error"] == "invalid_grant",
            "{wrong}"
        );
    }
    // The browser has no cookie of this session, so the ticket alone ends it.
    portal.post(field("sign_out_url")?, &[])?;
    for node in 0..nodes.len() {
        ensure!(ask(node, &check)?["error"] == "invalid_grant");
    }
    Ok(())
}

/// The claims of an answer whose signature OpenSSL accepts.
fn verified(folder: &Path, answer: &str, keys: &Value) -> Result<Value> {
    // What stands before an Ed25519 key in DER (RFC 8410, section 10.1).
    let key = format!("MCowBQYDK2VwAyEA{}", keys["keys"][0]["x"].as_str().context("no key")?);
    let decoded = |text: &str| BASE64URL_NOPAD.decode(text.as_bytes());
    let (signed, signature) = answer.rsplit_once('.').context("no signature")?;
    fs::write(folder.join("answer"), signed)?;
    fs::write(folder.join("answer.sig"), decoded(signature)?)?;
    fs::write(folder.join("answer.key"), decoded(&key)?)?;
    let mut openssl = Command::new("openssl");
    let line = "pkeyutl -verify -pubin -keyform DER -inkey answer.key -rawin -in answer -sigfile answer.sig";
    openssl.current_dir(folder).args(line.split(' '));
    process::succeed(openssl)?;
    Ok(serde_json::from_slice(&decoded(
        signed.split_once('.').context("no claims")?.1,
    )?)?)
}

pub fn refusals(portal: &mut Portal) -> Result<()> {
    let wiki = Wiki::behind(Proxy::Nginx, portal, "archive", only_a_password())?;
    portal.newcomer("wolf.adler")?;
    portal.quorate(&["portal", "create", "visitors", "--url", &portal.url_for("visitors")])?;
    portal.open(&wiki.url)?;
    let login = portal.url.clone() + &portal.path()?;
    enter(portal, "wolf.adler", PASSWORD)?;
    arrives(portal, "wolf.adler")?;
    for (right, wrong) in [
        ("archive.localhost", "archive.localhost.invalid"),
        ("%2Freturn", "%2Freturn%2F..%2F.."),
        ("/login/c-", "/login/x-"),
        ("code_challenge=", "other="),
        ("//register.", "//visitors."),
    ] {
        let page = portal.get(&login.replace(right, wrong))?;
        ensure!(
            page.status == 400 && !page.body.contains("answer="),
            "{wrong}: {page:?}"
        );
    }
    ensure!(portal.api()?.status("DELETE", "/api/v1/portals/visitors")? < 300);
    portal.tolerate("status of 40");
    portal.open(&login.replace("%2Freturn", ""))?;
    portal.see("is not registered")?;
    portal.look("login-bad-link")?;
    let unused = way_back(portal, &login)?;

    portal.cli("client change archive --required-group archivists --allow-lockout")?;
    portal.open(&wiki.url)?;
    portal.see("wolf.adler has no access to archive.localhost")?;
    portal.look("login-no-access")?;
    portal.quorate(&["user", "change", "wolf.adler", "--group", "archivists"])?;
    ensure!(portal.get(&wiki.url)?.status == 200);

    // In a browser without the verifier, an answer leads to the login page once, and then to advice.
    portal.forget_cookies()?;
    ensure!(location(portal, &unused)?.contains("state=again"));
    portal.open(&unused.replace("state=", "state=again:"))?;
    portal.see("Allow cookies for archive.localhost")?;
    portal.look("login-no-cookies")?;
    portal.click("Back to the application")?;
    enter(portal, "wolf.adler", PASSWORD)?;
    arrives(portal, "wolf.adler")?;
    portal.quorate(&["client", "disable", "archive"])?;
    portal.open(&wiki.url)?;
    portal.see("Signing in to this application is disabled.")
}

pub fn console(portal: &mut Portal) -> Result<()> {
    portal.open_at(0, "/sign-in")?;
    portal.open_as("admin", "/clients/add")?;
    portal.click("Login page")?;
    portal.fill("Name", "intranet")?;
    portal.choose("Portal", "register")?;
    portal.fill("Return URLs", "https://*.localhost/")?;
    portal.click("Add")?;
    portal.see("https://HOST/PATH")?;
    portal.fill("Return URLs", BACK)?;
    portal.click("Add")?;
    portal.see(&format!("{}/login/c-", portal.url))?;
    ensure!(portal.api()?.get("/api/v1/clients/intranet")?["return_urls"] == json!([BACK]));
    portal.inspect("client-login-page")?;
    // The page polls its client, which is deleted next.
    portal.open("/clients")
}
