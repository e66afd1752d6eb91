//! Our own tests for the cases of the OpenID Foundation's logout plans, and a logout across both protocols.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{changed, decode, encode};
use cluster_tests::{Expect, limits, otp, wait, with_cluster};
use data_encoding::BASE64;
use quorate_saml::{Header, NameId, Signer};
use quorate_signing::KeyType;
use serde_json::json;

use super::peer::{Key, Peer, unsigned};
use super::relying_party::{RelyingParty, header};
use super::service_provider::{ServiceProvider, Xml, deflated};
use super::site::{ISSUER, Site};
use super::text;

const BYE: &str = "https://app.test/bye";
const RETURN: &str = "post_logout_redirect_uri";
const HINT: &str = "id_token_hint";
const SUCCESS: &str = r#"<Status><StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:Success"/></Status>"#;

#[test]
fn a_logout_ends_the_session_and_tells_its_clients() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(
            &site,
            [
                started_by_the_client,
                back_channel,
                started_by_saml,
                saml_coverage,
                foreign_confirmations
            ]
        )
    });
}

fn started_by_the_client(site: &Site<'_>) -> Result<()> {
    let app = RelyingParty::create(site, "wiki", &format!("--post-logout-redirect-uri {BYE}"))?;
    let (user, browser) = (site.user("alice")?, &mut site.browser());
    let elsewhere = app.sign_in(&mut site.browser(), &user, &[])?;
    let claims = app.claims(&elsewhere)?;
    let (altered, foreign) = (unsigned(&claims), Key::generate(KeyType::P256)?.sign(&claims));
    let state = Some(json!({"state": "s"}));
    for (changes, must_confirm, returned) in [
        (&[][..], false, state.clone()),
        (&[("state", "")], false, Some(json!({}))),
        (&[(RETURN, "")], false, None),
        (&[(RETURN, "https://other.test/bye")], false, None),
        (&[(RETURN, "https://app.test/bye?foo=bar")], false, None),
        (&[(HINT, &altered)], true, None),
        (&[(HINT, &foreign)], true, None),
        (&[(HINT, "")], true, None),
        (&[(HINT, ""), (RETURN, "")], true, None),
        (&[(HINT, ""), (RETURN, ""), ("state", "")], true, None),
        (&[(HINT, ""), ("client_id", &app.id)], true, state.clone()),
        (&[(HINT, text(&elsewhere["id_token"]))], true, state),
    ] {
        let mut check = || {
            let tokens = app.sign_in(browser, &user, &[])?;
            let usual = [(HINT, text(&tokens["id_token"])), (RETURN, BYE), ("state", "s")];
            let mut page = browser.get(&format!("/oidc/logout?{}", encode(&changed(&usual, changes))))?;
            if must_confirm {
                app.userinfo(&tokens)?.json(200)?;
                page = browser.submit(&page, "Sign out", &[])?;
            }
            match &returned {
                Some(expected) => ensure!(page.sent_to(BYE)? == *expected),
                None => page.stays(200).and(page.body.must_have(["You are signed out"]))?,
            }
            ensure!(app.callback(browser, &[("prompt", "none")])?["error"] == "login_required");
            app.has_lost(&tokens)
        };
        check().with_context(|| format!("{changes:?}"))?;
    }

    // An ID token that has leaked cannot end its session from another browser.
    let stranger = &mut site.browser();
    let page = stranger.post("/oidc/logout", &[(HINT, text(&elsewhere["id_token"]))])?;
    if page.form("Sign out").is_ok() {
        stranger.submit(&page, "Sign out", &[])?;
    }
    app.userinfo(&elsewhere)?.json(200).map(drop)
}

fn back_channel(site: &Site<'_>) -> Result<()> {
    let (peer, user, browser) = (Peer::start()?, site.user("bob")?, &mut site.browser());
    let options = format!("--backchannel-logout-uri {}/logout {}", peer.url, peer.trust);
    let (told, asking) = (
        RelyingParty::create(site, "told", &options)?,
        RelyingParty::create(site, "asking", "")?,
    );
    let next_token = || {
        let form = wait::until("a logout token", limits::READY, || peer.content().received.pop())?;
        anyhow::Ok(decode(&form)["logout_token"].take())
    };
    let session = told.claims(&told.sign_in(browser, &user, &[])?)?["sid"].take();
    let tokens = asking.tokens(browser, &[])?;
    browser.post("/oidc/logout", &[(HINT, text(&tokens["id_token"]))])?;

    // The first attempt gets 503.
    next_token()?;
    peer.serve("/logout", "");
    site.audited("logout_delivered", json!({"user": "bob", "client": "told"}), "")?;
    let token = next_token()?;
    ensure!(header(&token)?["typ"] == "logout+jwt" && session.is_string());
    let events = json!({"http://schemas.openid.net/event/backchannel-logout": {}});
    told.verify(&token)?
        .must_have(json!({"sub": user.id, "sid": session, "events": events, "nonce": null}))?;

    peer.content().received.clear();
    let session = told.claims(&told.sign_in(browser, &user, &[])?)?["sid"].take();
    site.node.cli("user disable bob")?;
    told.verify(&next_token()?)?.must_have(json!({"sid": session}))
}

fn started_by_saml(site: &Site<'_>) -> Result<()> {
    let asking = ServiceProvider::create(site, "crm", "--logout-url https://crm.test/slo")?;
    let told = ServiceProvider::create(site, "erp", "--logout-url https://erp.test/slo --logout-by-post true")?;
    let (app, browser) = (RelyingParty::create(site, "chat", "")?, &mut site.browser());
    let tokens = app.sign_in(browser, &site.user("carol")?, &[])?;
    let (own, other) = (asking.response(browser, "", "")?, told.response(browser, "", "")?);
    let (name, index) = (own.text("NameID"), own.attribute("AuthnStatement", "SessionIndex"));
    let subject = format!("<a:NameID>{name}</a:NameID><SessionIndex>{index}</SessionIndex>");
    let query = encode(&[
        ("SAMLRequest", &deflated(&asking.message("LogoutRequest", "", &subject))),
        ("RelayState", "r"),
    ]);
    let visit = browser
        .get(&format!("/saml/slo?{query}"))?
        .sent_to("https://erp.test/slo")?;
    app.has_lost(&tokens)?;
    let request = Xml::decode(&visit["SAMLRequest"])?;
    ensure!(request.text("NameID") == other.text("NameID"));
    ensure!(request.text("SessionIndex") == other.attribute("AuthnStatement", "SessionIndex"));

    let answers = format!("InResponseTo='{}'", request.attribute("LogoutRequest", "ID"));
    let confirmation = deflated(&told.message("LogoutResponse", &answers, SUCCESS));
    let last = browser
        .post("/saml/slo", &[("SAMLResponse", &confirmation)])?
        .sent_to("https://crm.test/slo")?;
    ensure!(last["RelayState"] == "r" && last["Signature"].is_string(), "{last}");
    ensure!(Xml::decode(&last["SAMLResponse"])?.status() == "Success");
    Ok(())
}

/// Success means that every session of the request has ended, in any browser.
fn saml_coverage(site: &Site<'_>) -> Result<()> {
    let (key, user) = (Key::generate(KeyType::Rsa)?, site.user("dave")?);
    let der = BASE64.encode(&key.certificate.der);
    let pem = site.file(
        "hr.pem",
        &format!("-----BEGIN CERTIFICATE-----\n{der}\n-----END CERTIFICATE-----\n"),
    )?;
    let hr = ServiceProvider::create(
        site,
        "hr",
        &format!("--logout-url https://hr.test/slo --certificates {pem}"),
    )?;
    let sign_in = || hr.sign_in(&mut site.browser(), &user, "");
    let has_sessions = || anyhow::Ok(site.node.cli("user sessions dave")?.contains("hr"));
    let send = |xml: &str| {
        site.browser()
            .post("/saml/slo", &[("SAMLRequest", &BASE64.encode(xml.as_bytes()))])
    };
    let status =
        |xml: &str| anyhow::Ok(Xml::decode(&send(xml)?.sent_to("https://hr.test/slo")?["SAMLResponse"])?.status());

    let responses = [sign_in()?, sign_in()?];
    let name = responses[0].text("NameID");
    let indexes = responses.map(|it| {
        format!(
            "<SessionIndex>{}</SessionIndex>",
            it.attribute("AuthnStatement", "SessionIndex")
        )
    });
    let unsigned = |indexes: &str| hr.message("LogoutRequest", "", &format!("<a:NameID>{name}</a:NameID>{indexes}"));
    ensure!(status(&unsigned(""))? == "RequestDenied" && has_sessions()?);
    ensure!(status(&unsigned(&indexes.concat()))? == "Success" && !has_sessions()?);

    // A signed request without a session index covers all sessions of its NameID, but only once.
    let signed = |destination: &str, now_s: u64| {
        let header = Header {
            id: [1; 20],
            issuer: &hr.entity_id,
            destination,
            in_response_to: "",
            now_ms: now_s * 1_000,
        };
        let request = header.logout_request(
            NameId {
                format: "urn:any",
                value: &name,
            },
            "none",
        );
        let signer = Signer {
            key: &key.private,
            certificate: &key.certificate.der,
        };
        signer.sign(&request.replace("<samlp:SessionIndex>none</samlp:SessionIndex>", ""))
    };
    let (here, now_s) = (format!("{ISSUER}/saml/slo"), otp::now_s());
    sign_in()?;
    sign_in()?;
    ensure!(status(&signed(&here, now_s)?)? == "Success" && !has_sessions()?);
    sign_in()?;
    for (request, reason, words) in [
        (signed(&here, now_s)?, "reused", "LogoutRequest"),
        (signed(&here, now_s - 3_600)?, "malformed", "expired"),
        (signed("", now_s)?, "malformed", "Destination"),
    ] {
        send(&request)?.stays(200)?;
        site.explained(reason, words)?;
    }
    ensure!(has_sessions()?);
    Ok(())
}

/// Only the provider that was asked can confirm a logout, and only for the request that it was sent.
fn foreign_confirmations(site: &Site<'_>) -> Result<()> {
    let told = ServiceProvider::create(site, "shop", "--logout-url https://shop.test/slo")?;
    let other = ServiceProvider::create(site, "blog", "")?;
    for (name, sender, repeats_id) in [("erin", &other, true), ("fred", &told, false)] {
        let browser = &mut site.browser();
        told.sign_in(browser, &site.user(name)?, "")?;
        let page = browser.get("/oidc/logout")?;
        let visit = browser
            .submit(&page, "Sign out", &[])?
            .sent_to("https://shop.test/slo")?;
        let id = Xml::decode(&visit["SAMLRequest"])?.attribute("LogoutRequest", "ID");
        let answers = format!("InResponseTo='{}'", if repeats_id { id.as_str() } else { "_other" });
        let confirmation = deflated(&sender.message("LogoutResponse", &answers, SUCCESS));
        let last = browser.post("/saml/slo", &[("SAMLResponse", &confirmation)])?;
        last.body.must_have(["may still be signed in"])?;
        site.audited(
            "logout_failed",
            json!({"user": name, "client": "shop"}),
            "did not confirm",
        )?;
    }
    Ok(())
}
