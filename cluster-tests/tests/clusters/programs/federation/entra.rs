//! Quorate as an external MFA method, for a mock of Entra ID on loopback.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Browser, Pairs, Response, changed};
use cluster_tests::{Expect, otp, users::PASSWORD, with_cluster};
use quorate_signing::KeyType;
use serde_json::{Value, json};

use super::peer::{Key, Peer, unsigned};
use super::site::Site;
use super::{relying_party::RelyingParty, text};
use crate::product::backup::refused;

const TENANT: &str = "11111111-1111-1111-1111-111111111111";
const APP: &str = "22222222-2222-2222-2222-222222222222";

struct Entra<'a> {
    site: Site<'a>,
    peer: Peer,
    key: Key,
    client: RelyingParty,
    callback: String,
}

#[test]
fn entra_id_gets_a_token_only_for_a_factor_of_the_user_that_it_names() {
    with_cluster(1, |cluster| {
        let entra = Entra::create(Site::create(&cluster.nodes[0])?)?;
        cases!(
            &entra,
            [
                a_code_is_required_every_time,
                bad_requests,
                renamed_users_and_requested_methods,
                another_users_factor,
                a_self_enrolled_token_within_its_ceiling,
                no_factor,
                a_first_token
            ]
        )
    });
}

fn a_code_is_required_every_time(entra: &Entra<'_>) -> Result<()> {
    let (user, browser) = (entra.site.user("alice@corp.test")?, &mut entra.site.browser());
    let wiki = RelyingParty::create(&entra.site, "wiki", "")?;

    for name in ["alice@corp.test", "Alice@Corp.test"] {
        let page = entra.ask(browser, name, &[])?;
        let response = browser.enter(&page, name, &user.code())?.sent_to(&entra.callback)?;
        ensure!(response["state"] == "s");
        let expected = json!({"sub": "pairwise", "nonce": "n", "acr": "possessionorinherence", "amr": ["otp"]});
        entra.client.claims(&response)?.must_have(expected)?;
    }
    // Sessions are shared in neither direction.
    wiki.sign_in(browser, &user, &[])?;
    ensure!(entra.ask(browser, &user.name, &[])?.is_question());

    // In Entra ID, this account name may belong to someone else.
    entra
        .site
        .node
        .cli("user change alice@corp.test --attribute upn=a.smith@corp.test")?;
    entra
        .ask(browser, &user.name, &[])?
        .sent_to(&entra.callback)?
        .must_have(json!({"error": "access_denied"}))
}

fn bad_requests(entra: &Entra<'_>) -> Result<()> {
    let (site, browser) = (&entra.site, &mut entra.site.browser());
    site.user("bob")?;
    site.node.cli("user change bob --attribute entra_object_id=id-bob")?;
    ensure!(entra.ask(browser, "bob", &[])?.is_question());
    let with = |claim: &str, value: Value| {
        let mut claims = entra.hint("bob");
        claims[claim] = value;
        entra.key.sign(&claims)
    };
    site.user("heidi")?;
    let (mut guest, idp) = (entra.hint("heidi"), json!(format!("https://sts.windows.net/{APP}/")));
    guest["idp"] = idp.clone();
    ensure!(
        entra
            .ask(browser, "bob", &[("id_token_hint", &with("idp", idp))])?
            .is_question()
    );
    for (hint, reason, words) in [
        (String::new(), "malformed", "id_token_hint is missing"),
        (unsigned(&entra.hint("bob")), "signature", "unsigned"),
        (
            Key::generate(KeyType::P256)?.sign(&entra.hint("bob")),
            "signature",
            "no registered key",
        ),
        (with("iss", json!(entra.peer.url)), "malformed", "claim iss"),
        (with("aud", json!(TENANT)), "malformed", "claim aud"),
        (with("tid", json!(APP)), "malformed", "claim tid"),
        (with("iat", json!(otp::now_s() - 3_600)), "malformed", "claim iat"),
        (entra.key.sign(&guest), "unknown_user", "guest"),
        (
            with("preferred_username", json!("heidi")),
            "unknown_user",
            "different users",
        ),
        (entra.key.sign(&entra.hint("stranger")), "unknown_user", "stranger"),
        (with("oid", json!("object-2")), "unknown_user", "object-2"),
    ] {
        let response = entra
            .ask(browser, "bob", &[("id_token_hint", &hint)])?
            .sent_to(&entra.callback)?;
        ensure!(
            response["error"].is_string() && response["id_token"].is_null(),
            "{response}"
        );
        site.explained(reason, words)?;
    }
    let inherence = entra.ask(
        browser,
        "bob",
        &[("claims", r#"{"id_token":{"acr":{"values":["inherence"]}}}"#)],
    )?;
    ensure!(inherence.sent_to(&entra.callback)?["error"] == "unmet_authentication_requirements");
    entra
        .ask(browser, "bob", &[("redirect_uri", "https://other.test/")])?
        .stays(400)
}

fn renamed_users_and_requested_methods(entra: &Entra<'_>) -> Result<()> {
    let (user, browser) = (entra.site.user("grace")?, &mut entra.site.browser());
    entra
        .site
        .node
        .cli("user change grace --attribute entra_object_id=ID-Renamed")?;
    let mut answer = |method: &str| {
        let claims = json!({"id_token": {
            "acr": {"essential": true, "values": ["possession"]}, "amr": {"essential": true, "values": [method]},
        }});
        let page = entra.ask(browser, "renamed", &[("nonce", ""), ("claims", &claims.to_string())])?;
        browser.enter(&page, "grace", &user.code())?.sent_to(&entra.callback)
    };
    let claims = entra.client.claims(&answer("otp")?)?;
    ensure!(
        claims["amr"] == json!(["otp"]) && claims.get("nonce").is_none(),
        "{claims}"
    );
    answer("fido")?.must_have(json!({"error": "unmet_authentication_requirements"}))
}

fn another_users_factor(entra: &Entra<'_>) -> Result<()> {
    let (named, other) = (entra.site.user("carol")?, entra.site.user("dave")?);
    let browser = &mut entra.site.browser();
    let (_, own) = entra.ask(browser, "dave", &[])?.form("challenge")?;
    let code = other.code();
    for fields in [
        &[("user", "dave"), ("typed", &code)][..],
        &[("user", "dave"), ("typed", &code), ("challenge", &own["challenge"])],
        &[("user", "dave"), ("typed", &code), ("challenge", "")],
        &[("user", "carol"), ("typed", PASSWORD)],
    ] {
        let page = entra.ask(browser, "carol", &[])?;
        has_no_token(&browser.submit(&page, "challenge", fields)?)?;
    }
    for (user, code) in [("dave", code), ("carol", named.code())] {
        let page = entra.ask(browser, user, &[])?;
        entra
            .client
            .claims(&browser.enter(&page, user, &code)?.sent_to(&entra.callback)?)?;
    }
    Ok(())
}

/// Entra ID counts every answer as MFA.
fn a_self_enrolled_token_within_its_ceiling(entra: &Entra<'_>) -> Result<()> {
    let (site, browser) = (&entra.site, &mut entra.site.browser());
    site.node.api().add_user("ivy")?;
    let secret = "3132333435363738393031323334353637383930";
    let header = "name,token_type,token_secret_hex,self_enrolled";
    let file = site.file("ivy.csv", &format!("{header}\nivy,hotp,{secret},yes\n"))?;
    site.node.cli(&format!("import {file}"))?;
    site.node
        .cli("application create stepped --factor password --on-request code")?;
    site.node
        .cli("rule create nobody --client entra --user nobody --application stepped")?;
    let page = entra.ask(browser, "ivy", &[])?;
    has_no_token(&browser.enter(&page, "ivy", "755224")?)?;
    site.explained("weak_login", "does not count as MFA")?;
    site.node.cli("rule delete nobody --yes").map(drop)
}

/// Settings that let a user in without a code must not make Entra ID believe in a second factor.
fn no_factor(entra: &Entra<'_>) -> Result<()> {
    let node = entra.site.node;
    node.cli("gateway create screen --console")?;
    node.api().add_user("erin")?;
    entra.site.user("frank")?;
    let page_for = |user| entra.ask(&mut entra.site.browser(), user, &[]);
    for change in [
        "application change gateway --enrol password",
        "user change erin --enrol-by 30d",
        "user access erin --mfa exempt",
        "client change entra --trusted-network 127.0.0.0/8=code",
        "token create erin --kind email --address erin@corp.test --verified",
    ] {
        node.cli(change)?;
        let page = page_for("erin")?;
        has_no_token(&page)?;
        ensure!(
            page.body.contains("You have no sign-in method that works here."),
            "{change}: {page}"
        );
        ensure!(page_for("frank")?.is_question(), "{change}");
    }
    refused(
        node,
        &["client", "change", "entra", "--application", "password-only"],
        "asks for a code",
    )
}

/// For users whose password is only in Entra ID.
fn a_first_token(entra: &Entra<'_>) -> Result<()> {
    let (node, browser) = (entra.site.node, &mut entra.site.browser());
    ensure!(
        node.cli("user create jo --no-password")?
            .contains("quorate invitation send jo")
    );
    node.cli("client set entra --enrol-first-factor true")?;
    let page = entra.ask(browser, "jo", &[])?;
    let (_, after) = page.body.split_once("secret=").with_context(|| page.to_string())?;
    let seed = String::from_iter(after.chars().take_while(char::is_ascii_alphanumeric));
    let code = otp::code(&data_encoding::BASE32_NOPAD.decode(seed.as_bytes())?, otp::timestep());
    let response = browser.enter(&page, "jo", &code)?.sent_to(&entra.callback)?;
    entra.client.claims(&response)?.must_have(json!({"amr": ["otp"]}))?;
    ensure!(!entra.ask(browser, "jo", &[])?.body.contains("secret="));
    Ok(())
}

fn has_no_token(page: &Response) -> Result<()> {
    ensure!(page.status < 500 && !page.body.contains("id_token"), "{page}");
    Ok(())
}

impl<'a> Entra<'a> {
    fn create(site: Site<'a>) -> Result<Self> {
        let (peer, key) = (Peer::start()?, Key::generate(KeyType::Rsa)?);
        peer.serve(&format!("/{TENANT}/discovery/v2.0/keys"), &key.key_set());
        let Peer { url, trust, .. } = &peer;
        let options = format!("--entra-tenant-id {TENANT} --entra-app-id {APP} --entra-authority {url} {trust}");
        let created = site.client("entra", &options)?["client"].take();
        ensure!(
            created["entra"]["authority"] == *url,
            "the client would contact Microsoft: {created}"
        );
        let client = RelyingParty {
            id: text(&created["id"]).to_owned(),
            secret: String::new(),
            http: site.browser(),
        };
        let callback = format!("{url}/common/federation/externalauthprovider");
        Ok(Self {
            site,
            peer,
            key,
            client,
            callback,
        })
    }

    /// Entra ID issues hints that have already expired.
    fn hint(&self, user: &str) -> Value {
        json!({
            "iss": format!("{}/{TENANT}/v2.0", self.peer.url), "aud": APP, "tid": TENANT, "oid": format!("id-{user}"),
            "sub": "pairwise", "preferred_username": user, "iat": otp::now_s(), "exp": otp::now_s() - 1,
        })
    }

    fn ask(&self, browser: &mut Browser, user: &str, changes: Pairs<'_>) -> Result<Response> {
        let usual = [
            ("scope", "openid"),
            ("response_type", "Id_token"),
            ("response_mode", "form_post"),
            ("client_id", &self.client.id),
            ("redirect_uri", &self.callback),
            ("nonce", "n"),
            ("state", "s"),
            ("id_token_hint", &self.key.sign(&self.hint(user))),
            (
                "claims",
                r#"{"id_token":{"acr":{"essential":true,"values":["possessionorinherence"]}}}"#,
            ),
        ];
        browser.post("/oidc/authorize", &changed(&usual, changes))
    }
}
