//! What common applications send and expect with their default settings.

use anyhow::{Result, ensure};
use cluster_tests::http::Browser;
use cluster_tests::{Expect, with_cluster};
use serde_json::{Value, json};

use super::relying_party::{RelyingParty, bearer};
use super::service_provider::{ServiceProvider, redirect};
use super::site::Site;
use super::text;
use crate::product::backup::refused;

/// With an RSA key of 1,024 bits.
const SHORT_CERTIFICATE: &str = include_str!("short_certificate.pem");

#[test]
fn applications_work_with_their_default_settings() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(
            &site,
            [
                idle_timeout,
                default_scopes,
                claim_types,
                chosen_client_id,
                an_api_checks_tokens,
                saml_attributes,
                networks_of_client_tokens,
                weak_factor,
                short_keys
            ]
        )
    });
}

fn idle_timeout(site: &Site<'_>) -> Result<()> {
    ensure!(site.node.cli_json("portal show staff")?["sso_idle_ms"] == 28_800_000);
    // A configuration file keeps the meaning that it had in release 0.3.
    let document = "[[portal]]\nname = 'old'\nurl = 'https://old.localhost'\n\n[[client]]\nname = 'old-app'\n\
                    portal = 'staff'\napplication = 'password-only'\noidc.redirect_uris = ['https://app.test/']\n";
    site.node
        .cli(&format!("config apply {} --yes", site.file("old.toml", document)?))?;
    ensure!(site.node.cli_json("portal show old")?["sso_idle_ms"].is_null());
    let oidc = site.node.cli_json("client show old-app")?["oidc"].take();
    ensure!(
        oidc["typed_claims"] == false && oidc["default_scopes"] == json!([]),
        "{oidc}"
    );
    site.node.cli("portal disable old")?;
    Ok(())
}

/// Gitea sends only `openid`, and JupyterHub no scope at all.
fn default_scopes(site: &Site<'_>) -> Result<()> {
    let (app, browser) = (RelyingParty::create(site, "hub", "")?, &mut site.browser());
    app.sign_in(browser, &site.user("alice")?, &[])?;
    site.node.cli("user change alice --attribute email=a@app.test")?;
    for (requested, granted, email) in [
        ("", "openid profile email", json!("a@app.test")),
        ("openid", "openid", json!("a@app.test")),
        ("profile email", "profile email", json!("a@app.test")),
        ("openid profile groups", "openid profile groups", json!(null)),
    ] {
        let tokens = app.tokens(browser, &[("scope", requested)])?;
        ensure!(tokens["scope"] == granted, "{requested}: {}", tokens["scope"]);
        let claims = app.userinfo(&tokens)?.json(200)?;
        claims.must_have(json!({"preferred_username": "alice", "email": email}))?;
    }
    let shown = site.node.cli("client show hub")?;
    shown.must_have([
        "/oidc/authorize",
        "/oidc/token",
        "/oidc/userinfo",
        "openid profile email",
    ])
}

fn claim_types(site: &Site<'_>) -> Result<()> {
    let rules = [
        "groups=groups:vault-*",
        "role=constant:Admin;if-group=operations",
        "roles=constant:Admin;type=list;if-group=operations",
        "first=constant:a;if-group=board;type=text",
        "first=constant:b;if-group=operations",
        "first=constant:c",
        "quota=constant:5;type=json",
        "link=constant:ftp://files.test/a;type=i",
    ];
    let options = rules.map(|rule| format!("--attribute {rule}")).join(" ");
    let (app, user) = (RelyingParty::create(site, "vault", &options)?, site.user("bob")?);
    site.node.cli("user change bob --group operations")?;
    let tokens = app.sign_in(&mut site.browser(), &user, &[])?;
    let claims = app.claims(&tokens)?;
    let found = ["groups", "role", "roles", "first", "quota", "link"].map(|name| &claims[name]);
    ensure!(
        json!(found) == json!([[], "Admin", ["Admin"], "b", 5, "ftp://files.test/a;type=i"]),
        "{claims}"
    );

    // A client of release 0.3 has this setting.
    site.node.cli("client change vault --typed-claims false")?;
    let claims = app.userinfo(&tokens)?.json(200)?;
    ensure!(
        claims["role"] == json!(["Admin"]) && claims.get("groups").is_none(),
        "{claims}"
    );

    for (rule, words) in [
        ("a=constant:yes;type=json", "not valid JSON"),
        ("a=field:email;type=number", "text, list, json"),
        ("a=field:email;format=basic", "protocol"),
    ] {
        refused(site.node, &["client", "change", "vault", "--attribute", rule], words)?;
    }
    Ok(())
}

fn chosen_client_id(site: &Site<'_>) -> Result<()> {
    let (mut app, browser) = (
        RelyingParty::create(site, "desktop", "--client-id urn:Desktop")?,
        &mut site.browser(),
    );
    app.authorize(browser, &[])?.stays(400)?;
    app.id = "urn:Desktop".to_owned();
    let tokens = app.sign_in(browser, &site.user("carol")?, &[])?;
    app.claims(&tokens)?;
    ensure!(app.introspect(&tokens["access_token"])?["client_id"] == app.id);
    let other = RelyingParty::create(site, "rival", "")?;
    refused(
        site.node,
        &["client", "change", "rival", "--client-id", &app.id],
        "taken",
    )?;
    refused(
        site.node,
        &["client", "change", "desktop", "--client-id", &other.id],
        "taken",
    )
}

fn an_api_checks_tokens(site: &Site<'_>) -> Result<()> {
    let grant = &[("grant_type", "client_credentials")];
    let (api, stranger) = (
        RelyingParty::create(site, "api", "")?,
        RelyingParty::create(site, "stranger", "")?,
    );
    let app = RelyingParty::create(site, "app", "--introspected-by api")?;
    let of_user = app.sign_in(&mut site.browser(), &site.user("dave")?, &[])?;
    app.call("token", grant)?.fails(400, "unauthorized_client")?;
    site.node.cli("client change app --client-credentials true")?;
    let of_client = app.call("token", grant)?.json(200)?;
    let is_active = |asking: &RelyingParty, token: &Value| anyhow::Ok(asking.introspect(token)?["active"] == true);
    for (tokens, user) in [(&of_user, json!("dave")), (&of_client, json!(null))] {
        let expected = json!({"active": true, "client_id": app.id, "aud": api.id, "username": user});
        api.introspect(&tokens["access_token"])?.must_have(expected)?;
        ensure!(!is_active(&stranger, &tokens["access_token"])?);
    }
    ensure!(!is_active(&api, &of_user["refresh_token"])?);

    site.node
        .cli("client change app --attribute room=field:room;required=true")?;
    ensure!(!is_active(&api, &of_user["access_token"])?);
    site.node.cli("client change app --attribute=")?;
    site.node
        .cli("client change api --required-group board --allow-lockout")?;
    ensure!(!is_active(&api, &of_user["access_token"])? && is_active(&app, &of_user["access_token"])?);
    refused(
        site.node,
        &["client", "change", "api", "--introspected-by", "app"],
        "each other",
    )?;
    RelyingParty::create(site, "public", "--authentication none")?;
    refused(
        site.node,
        &["client", "change", "app", "--introspected-by", "public"],
        "a secret or a key",
    )?;

    let token = &of_client["access_token"];
    app.userinfo(&of_client)?.fails(401, "invalid_token")?;
    let admin = Browser::new(site.node, "localhost");
    ensure!(
        admin
            .send("GET", "/api/v1/users", &[("authorization", &bearer(&of_client))], "")?
            .status
            == 401
    );
    app.call("revoke", &[("token", text(token))])?
        .fails(400, "unsupported_token_type")?;
    site.node.cli("client rotate-secret app --keep-current")?;
    ensure!(is_active(&api, token)?);
    site.node.cli("client change app --retire-previous-secrets")?;
    ensure!(!is_active(&api, token)?);
    refused(
        site.node,
        &["client", "change", "app", "--authentication", "none"],
        "public client",
    )?;
    refused(site.node, &["client", "delete", "api"], "app")
}

fn saml_attributes(site: &Site<'_>) -> Result<()> {
    const MAIL: &str = "urn:mace:dir:attribute-def:mail";
    const BASIC: &str = "urn:oasis:names:tc:SAML:2.0:attrname-format:basic";
    let (user, browser) = (site.user("erin")?, &mut site.browser());
    site.node.cli("user change erin --attribute email=e@app.test")?;
    let response = ServiceProvider::create(site, "crm", "")?.sign_in(browser, &user, "")?;
    response
        .attributes()
        .must_have(json!({"username": ["erin"], "email": ["e@app.test"]}))?;

    let metadata = format!(
        "<EntityDescriptor xmlns='urn:oasis:names:tc:SAML:2.0:metadata' entityID='urn:hr'><SPSSODescriptor>\
         <AssertionConsumerService Binding='urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST' \
         Location='https://hr.test/acs'/><AttributeConsumingService><RequestedAttribute Name='mobile'/>\
         <RequestedAttribute Name='{MAIL}' NameFormat='{BASIC}'/></AttributeConsumingService>\
         </SPSSODescriptor></EntityDescriptor>"
    );
    let hr = ServiceProvider::register(site, "hr", &format!("--metadata {}", site.file("hr.xml", &metadata)?))?;
    let response = hr.response(browser, "", "")?;
    response
        .attributes()
        .must_have(json!({MAIL: ["e@app.test"], "mobile": null}))?;
    ensure!(response.attribute("Attribute", "NameFormat") == BASIC);

    site.node
        .cli("client change hr --attribute IDPEmail=field:upn;required=true")?;
    redirect(browser, &hr.request("", ""))?.stays(400)?;
    site.explained("attribute", "IDPEmail=field:upn")
}

fn networks_of_client_tokens(site: &Site<'_>) -> Result<()> {
    let grant = &[("grant_type", "client_credentials")];
    for (name, options) in [
        ("outside", "--network 192.0.2.0/24"),
        ("blocked", "--blocked-network 127.0.0.0/8"),
    ] {
        let job = RelyingParty::create(site, name, "--client-credentials true")?;
        let earlier = job.call("token", grant)?.json(200)?;
        site.node
            .cli(&format!("client change {name} {options} --allow-lockout"))?;
        job.call("token", grant)?.fails(400, "unauthorized_client")?;
        ensure!(job.introspect(&earlier["access_token"])?["active"] == false);
    }
    site.explained("not_allowed", "do not allow this address")
}

fn weak_factor(site: &Site<'_>) -> Result<()> {
    site.node.api().add_user("frank")?;
    site.node
        .cli("application create fixed --factor password --factor static")?;
    let created = site.node.cli_json("token create frank --kind static")?;
    let cloud = ServiceProvider::create(site, "cloud", "--application fixed --mfa-rating microsoft")?;
    let mfa = "<RequestedAuthnContext><a:AuthnContextClassRef>https://refeds.org/profile/mfa\
               </a:AuthnContextClassRef></RequestedAuthnContext>";
    let browser = &mut site.browser();
    let page = redirect(browser, &cloud.request("", mfa))?;
    let page = browser.enter(&page, "frank", cluster_tests::users::PASSWORD)?;
    let page = browser.enter(&page, "frank", text(&created["codes"][0]))?;
    page.body.must_have(["as MFA", "Sign out"])?;
    site.explained("weak_factor", "")?;
    ensure!(
        cloud
            .response(browser, "", "")?
            .text("AuthnContextClassRef")
            .ends_with(":PasswordProtectedTransport")
    );
    Ok(())
}

fn short_keys(site: &Site<'_>) -> Result<()> {
    let certificate = quorate_signing::Certificate::all_in(SHORT_CERTIFICATE)?.remove(0);
    let key_set = json!({"keys": [quorate_oauth::jwt::jwk("short", &certificate)]});
    let file = site.file("short.pem", SHORT_CERTIFICATE)?;
    ServiceProvider::create(site, "old-saml", &format!("--certificates {file}"))?;
    let shown = site.node.cli_json("client show old-saml")?;
    shown["warnings"].to_string().must_have(["1024 bits"])?;
    let signing = "client create signing --application password-only --entity-id urn:s --acs-url https://s.test \
                   --require-signed-requests true --certificates";
    let arguments = Vec::from_iter(signing.split_whitespace().chain([&*file]));
    refused(site.node, &arguments, "1024 bits")?;
    RelyingParty::create(site, "old-oidc", "")?;
    let file = site.file("keys", &key_set.to_string())?;
    refused(
        site.node,
        &["client", "change", "old-oidc", "--jwks", &file],
        "1024 bits",
    )
}
