//! The authenticator, in a second browser: approvals, push fatigue, Web Push, and codes without a network.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Person, cluster::audit_of, http, limits, otp, users::PASSWORD, wait, wire::Request};
use serde_json::json;

use super::{Portal, play, play_on_three_nodes};
use crate::harness::{Browser, Phone};

#[test]
fn is_registered_by_its_camera_and_approves_with_a_number() {
    play_on_three_nodes(approves);
}

#[test]
fn falls_quiet_after_denials_and_reports() {
    play(falls_quiet);
}

#[test]
fn can_be_installed_and_is_woken_once_for_each_question() {
    play_on_three_nodes(is_woken);
}

#[test]
fn has_codes_without_a_network_and_with_a_wrong_clock() {
    play(has_codes);
}

const READY: &str = "Ready to approve";

impl Portal {
    /// Gives a user a phone, whose app is open.
    pub fn phone_of(&self, user: &str) -> Result<Phone> {
        let phone = Phone::of(self.other_browser()?)?;
        phone.paste(&self.phone_link(user)?)?;
        phone.see(READY)?;
        self.cluster.converged()?;
        Ok(phone)
    }

    pub fn phone_link(&self, user: &str) -> Result<String> {
        let made = self.api()?.add_token(user, &json!({"kind": "push"}))?;
        let uri = made["phone_uri"].as_str().context("no link")?;
        Ok(format!("{}/app#{uri}", self.url))
    }
}

/// Signs in with the password, and returns the number that the page then shows.
fn number(portal: &Portal, user: &str) -> Result<String> {
    portal.enter_as_newcomer(user)?;
    portal.see("Approve on your phone")?;
    Ok(portal.texts(".phone-number")?.concat())
}

fn approves(portal: &mut Portal) -> Result<()> {
    portal.newcomer("pia")?;
    portal.come_from("129.132.0.1")?;
    let phone = Phone::of(portal.other_browser()?)?;
    phone.keyboard_only();
    phone.see("Works offline")?;
    phone.look("app-empty")?;

    portal.enter_as_newcomer("pia")?;
    portal.steps();
    portal.click("Approve on your phone")?;
    phone.scan(portal)?;
    phone.see(READY)?;
    portal.see("Setup complete")?;
    ensure!(portal.steps() + phone.steps() == 3);
    keys_cannot_be_read(&phone)?;

    portal.forget_cookies()?;
    let shown = number(portal, "pia")?;
    for fact in [
        "Are you signing in?",
        "pia",
        "register",
        "Switzerland",
        "129.132.0.1",
        "Same network as this device",
    ] {
        phone.see(fact)?;
    }
    phone.look("app-question")?;
    phone.picture("authenticator-question")?;
    phone.click("Approve")?;
    phone.see("Enter the two digits")?;
    portal.kill_a_node()?;
    phone.steps();
    phone.approve(Some(&shown))?;
    ensure!(phone.steps() == 2);
    portal.see("Sign out")?;

    let scan = [
        ("de", "QR-Code scannen"),
        ("fr", "Scanner un"),
        ("it", "Scansiona"),
        ("es", "Escanear"),
        ("tr", "tara"),
    ];
    for (language, words) in scan {
        phone.language(language)?;
        phone.reload()?;
        phone.see(words)?;
    }
    phone.finish()
}

fn keys_cannot_be_read(phone: &Phone) -> Result<()> {
    let script = "return import('/assets/app-store.js').then(async (store) =>
        (await store.entries()).map((entry) => entry.key.extractable))";
    ensure!(phone.script(script, json!([]))? == json!([false]));
    Ok(())
}

fn falls_quiet(portal: &mut Portal) -> Result<()> {
    portal.newcomer("quinn")?;
    let phone = portal.phone_of("quinn")?;
    let count = |kind: &str| anyhow::Ok(audit_of(&portal.api()?, &format!("kind={kind}"))?.len());
    let (asked, reported) = (count("phone_asked")?, count("disown_login")?);
    let is_quiet = |questions: usize| {
        portal.see("User name")?;
        portal.enter_as_newcomer("quinn")?;
        portal.see("Too many requests were sent to your phone")?;
        portal.cluster.converged()?;
        ensure!(count("phone_asked")? == asked + questions);
        Ok(())
    };
    let wrong = if number(portal, "quinn")? == "42" { "43" } else { "42" };
    phone.fill("Enter the number", wrong)?;
    phone.click("Approve")?;
    phone.see("The number was incorrect")?;
    portal.see("not approved on your phone")?;
    number(portal, "quinn")?;
    phone.deny()?;
    is_quiet(2)?;

    portal.quorate(&["user", "unlock", "quinn"])?;
    number(portal, "quinn")?;
    phone.click("This is not me")?;
    phone.see("blocked and reported")?;
    phone.look("app-reported")?;
    is_quiet(3)?;
    ensure!(count("disown_login")? == reported + 1);

    portal.api()?.ask("DELETE", "/api/v1/users/quinn", None)?;
    phone.reload()?;
    phone.see("No longer registered")?;
    phone.click("Remove")?;
    phone.look("app-removal")?;
    phone.tolerate("status of 401");
    phone.click("Remove")?;
    phone.see("To start, scan")?;
    phone.finish()
}

fn is_woken(portal: &mut Portal) -> Result<()> {
    portal.newcomer("wanda")?;
    let browser = Browser::with_notifications()?;
    browser.as_phone_at(&portal.url)?;
    let (phone, push) = (Phone::of(browser)?, &portal.push);
    phone.paste(&portal.phone_link("wanda")?)?;
    phone.see("Turn on notifications")?;
    phone.see("Works offline")?;
    let hindrances = phone.devtools("Page.getInstallabilityErrors", json!({}))?;
    ensure!(hindrances["installabilityErrors"] == json!([]), "{hindrances}");

    // The same server, under a name that the operator has not listed.
    phone.set("service", &format!("https://localhost:{}", push.server.port("port")))?;
    phone.tolerate("status of 422");
    phone.click("Turn on notifications")?;
    phone.see("Notifications could not be set up")?;
    phone.set("service", &format!("https://{}", push.address()))?;
    phone.click("Turn on notifications")?;
    phone.see("Notifications are on")?;
    phone.open("/sign-in")?;

    ask_at_all_nodes(portal, "wanda")?;
    let first = push.server.wait_for(1).remove(0);
    ensure!(first["status"] == 201, "{first}");
    shows_notification(&phone, &portal.url)?;

    // The service does check: it refuses the same header with another signature.
    let endpoint = format!(
        "https://{}{}",
        push.address(),
        first["path"].as_str().context("no path")?
    );
    let mut header = first["vapid"].as_str().context("no header")?.to_owned();
    let signature = header.rfind('.').context("no JWT")? + 1;
    header.replace_range(signature..signature + 8, "AAAAAAAA");
    phone.http(http::Request::post(&endpoint).headers(&[("authorization", &header), ("ttl", "1")]))?;
    ensure!(push.server.wait_for(2)[1]["flaws"] == json!(["signature", "body"]));

    phone.http(http::Request::new("PUT", &endpoint))?;
    ask_at_all_nodes(portal, "wanda")?;
    wait::until("the reason for a refusal", limits::PAGE, || {
        let mut nodes = portal.cluster.nodes.iter();
        nodes.any(|node| node.has_logged("set web_push.contact")).then_some(())
    })?;

    // A subscription that has ended is forgotten, and the app makes another when it is next opened.
    phone.http(http::Request::new("DELETE", &endpoint))?;
    ask_at_all_nodes(portal, "wanda")?;
    let script = "return Promise.all([import('/assets/app-store.js'), import('/assets/app-api.js')])
        .then(async ([store, api]) => (await api.listen((await store.phones())[0], true)).is_woken)";
    wait::until_true("the end of the subscription", limits::PAGE, || {
        Ok(phone.script(script, json!([]))? == false)
    })?;
    phone.open("/app")?;
    phone.click("Not now")?;
    phone.see("Notifications are on")?;
    ask_at_all_nodes(portal, "wanda")?;
    let statuses = Vec::from_iter(push.server.wait_for(5).iter().map(|one| one["status"].clone()));
    ensure!(statuses == [201, 403, 403, 410, 201], "{statuses:?}");
    ensure!(push.proxy.recorded().len() == 4, "{:?}", push.proxy.recorded());
    phone.finish()
}

/// Sends one RADIUS request to every node, as a gateway does that fails over.
fn ask_at_all_nodes(portal: &Portal, user: &str) -> Result<()> {
    portal.cluster.converged()?;
    let mut gateway = portal.cluster.gateway();
    let request = Request::access(gateway.secret(), user, PASSWORD.as_bytes(), None);
    for node in portal.cluster.running() {
        let reply = portal.cluster.reply(&mut gateway, node, request.clone())?;
        ensure!(reply.message.contains("on your phone"), "{reply:?}");
    }
    Ok(())
}

/// Hands the service worker a message, as the browser's push service would.
///
/// The worker tells when the browser has shown its notification. Polling `getNotifications` will not do: it can make
/// Chromium forget those that are not on the screen yet.
fn shows_notification(phone: &Phone, origin: &str) -> Result<()> {
    phone.devtools("ServiceWorker.enable", json!({}))?;
    phone.devtools(
        "ServiceWorker.startWorker",
        json!({"scopeURL": format!("{origin}/app")}),
    )?;
    let worker = wait::until_ok("the service worker", limits::PAGE, || {
        let targets = phone.devtools("Target.getTargets", json!({}))?;
        let mut workers = targets["targetInfos"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|target| target["type"] == "service_worker");
        let ours = workers.find(|worker| worker["url"].as_str().is_some_and(|url| url.starts_with(origin)));
        Ok(ours.context("it is not running")?["targetId"].clone())
    })?;
    phone.script(
        "(window.news = new BroadcastChannel('test')).onmessage = ({ data }) => (window.told = data)",
        json!([]),
    )?;
    let is_told = |words: &str| {
        wait::until_ok(words, limits::PAGE, || {
            let told = phone.script("return window.told", json!([]))?;
            ensure!(told == words, "the worker said {told}");
            Ok(())
        })
    };
    let watch = "const [news, show] = [new BroadcastChannel('test'), registration.showNotification.bind(registration)];
        registration.showNotification = (title, more) => show(title, more).then(() => news.postMessage(more.body));
        news.postMessage('watched')";
    let mut order = phone.devtools("Target.attachToTarget", json!({"targetId": worker}))?;
    order["message"] = json!({"id": 1, "method": "Runtime.evaluate", "params": {"expression": watch}})
        .to_string()
        .into();
    phone.devtools("Target.sendMessageToTarget", order)?;
    is_told("watched")?;
    // Only events tell the worker's number, and the browser may have workers of its own.
    for number in 0..10 {
        let message = json!({"origin": origin, "registrationId": number.to_string(), "data": "wake"});
        phone.devtools("ServiceWorker.deliverPushMessage", message)?;
    }
    is_told("A sign-in is waiting for your approval.")
}

fn has_codes(portal: &mut Portal) -> Result<()> {
    let Person { name, seed, .. } = portal.person("otto")?;
    let phone = Phone::of(portal.other_browser()?)?;
    let link = portal.phone_link(&name)?;

    // Safari leaves the link unused, for the installed app.
    phone.set("safari", "yes")?;
    phone.reload()?;
    phone.open(&link)?;
    phone.see("Add to Home Screen")?;
    phone.see(&link)?;
    phone.look("app-safari")?;
    phone.set("safari", "")?;
    phone.set("clock_ms", "-420000")?;
    phone.reload()?;
    phone.see("This device’s clock is wrong")?;

    phone.click("Scan a QR code")?;
    phone.see("The camera is not available")?;
    phone.look("app-scanner")?;
    phone.click("Cancel")?;
    phone.paste("otpauth://totp/x?secret=1")?;
    phone.see("cannot use that code")?;
    phone.tolerate("status of 401");
    phone.paste(&format!("{}00000000", &link[..link.len() - 8]))?;
    phone.see("This link has expired or was already used")?;
    phone.paste(&format!(
        "otpauth://totp/Example:otto?secret={}",
        otp::seed_to_base32(&seed)
    ))?;
    phone.see("Example · otto")?;
    keys_cannot_be_read(&phone)?;
    phone.open(&link)?;
    phone.click("Add to this device")?;
    phone.see(READY)?;
    phone.see("Works offline")?;
    phone.look("app-clock")?;
    knows_the_vectors_of_rfc_6238(&phone)?;
    phone.finish()?;

    portal.disconnect();
    phone.devtools("Network.clearBrowserCache", json!({}))?;
    phone.reload()?;
    phone.see("No connection. Your codes still work.")?;
    phone.tolerate("ERR_CONNECTION");
    phone.look("app-offline")?;
    let code = phone.texts("#entries code")?.concat().replace(' ', "");
    ensure!(
        portal.radius(&name, &format!("{PASSWORD}{code}"))?,
        "{code} was refused"
    );
    portal.come_from("198.18.0.1")?;
    phone.see(READY)?;
    phone.set("clock_ms", "0")?;
    phone.reload()?;
    phone.see(READY)?;
    phone.lacks("clock is wrong")?;
    phone.picture("authenticator")?;
    phone.finish()
}

fn knows_the_vectors_of_rfc_6238(phone: &Phone) -> Result<()> {
    let script = "return import('/assets/app-codes.js')
        .then(async (codes) => codes.codeAt(await codes.generatorOf(arguments[0]), 1111111109000))";
    for (hash, bytes, code) in [
        ("SHA1", 20, "07081804"),
        ("SHA256", 32, "68084774"),
        ("SHA512", 64, "25091201"),
    ] {
        let secret = otp::seed_to_base32(&b"1234567890".repeat(7)[..bytes]);
        let link = format!("otpauth://totp/rfc?secret={secret}&digits=8&algorithm={hash}");
        ensure!(phone.script(script, json!([link]))? == code, "{hash}");
    }
    Ok(())
}
