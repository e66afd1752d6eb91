//! What clients are told about a user, and what administrators are told about those clients.

use anyhow::{Result, ensure};
use cluster_tests::http::Pairs;
use cluster_tests::{Expect, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::json;

use super::relying_party::RelyingParty;
use super::service_provider::{ServiceProvider, redirect};
use super::site::{PASSWORD_ONLY, Site};

const ALL_SCOPES: Pairs<'static> = &[("scope", "openid profile email phone")];

#[test]
fn one_mapping_serves_both_protocols_and_equals_its_preview() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        cases!(&site, [local_user, directory_user, shared_identities, weakest_ways])
    });
}

fn local_user(site: &Site<'_>) -> Result<()> {
    const ODD: &str = "<&>\"'山田";
    let rules = "--attribute last=field:surname --attribute org=constant:Example --attribute teams=groups:team-* \
                 --attribute role=constant:editor;if-group=staff --attribute role=constant:owner;if-group=board \
                 --attribute absent=field:room";
    let (wiki, crm) = (
        RelyingParty::create(site, "wiki", rules)?,
        ServiceProvider::create(site, "crm", rules)?,
    );
    let (user, browser) = (site.user("alice")?, &mut site.browser());
    site.node.cli(&format!(
        "user change alice --group staff --group team-a --group team-b --attribute surname={ODD}"
    ))?;

    let response = crm.sign_in(browser, &user, "")?;
    let expected = json!({"last": [ODD], "org": ["Example"], "teams": ["team-a", "team-b"], "role": ["editor"]});
    ensure!(response.attributes() == expected, "{}", response.attributes());
    let preview = site.node.cli_json("client attributes crm alice")?;
    preview.must_have(json!({"subject": response.text("NameID"), "attributes": expected}))?;
    preview["warnings"].to_string().must_have(["absent"])?;

    let claims = wiki.userinfo(&wiki.tokens(browser, ALL_SCOPES)?)?.json(200)?;
    claims.must_have(json!({"last": ODD, "org": "Example", "teams": ["team-a", "team-b"], "role": ["editor"]}))?;
    site.node
        .cli_json("client attributes wiki alice")?
        .must_have(json!({"subject": user.id, "attributes": claims}))
}

fn directory_user(site: &Site<'_>) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add(&person(
        "bob",
        "givenName: Robert\ndepartmentNumber: 7\ndepartmentNumber: 8\n",
    ))?;
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
    });
    site.node.api().add_directory("office", "example.org", &settings)?;
    site.node
        .cli("directory set office --extra-attribute department=departmentNumber")?;
    site.node.cli("directory sync office")?;
    let options = format!("{PASSWORD_ONLY} --attribute unit=field:department");
    let (chat, hr) = (
        RelyingParty::create(site, "chat", &options)?,
        ServiceProvider::create(site, "hr", &options)?,
    );
    let browser = &mut site.browser();
    let page = redirect(browser, &hr.request("", ""))?;
    hr.receive(&browser.enter(&page, "bob@example.org", PASSWORD)?)?
        .attributes()
        .must_have(json!({"unit": ["7", "8"]}))?;
    let tokens = chat.tokens(browser, ALL_SCOPES)?;
    chat.claims(&tokens)?.must_have(json!({
        "given_name": "Robert", "family_name": "bob", "email": "bob@example.org", "email_verified": true,
    }))?;

    let change = "changetype: modify\nreplace: departmentNumber\ndepartmentNumber: 9\n";
    slapd.modify(&format!("dn: uid=bob,ou=people,{SUFFIX}\n{change}"))?;
    site.node
        .cli("user change bob@example.org --attribute given_name=Bob")?;
    site.node.cli("directory sync office")?;
    chat.claims(&chat.refresh(&tokens)?.json(200)?)?
        .must_have(json!({"given_name": "Bob", "unit": "9"}))
}

fn shared_identities(site: &Site<'_>) -> Result<()> {
    let app = RelyingParty::create(site, "mail", "--default-scope openid")?;
    let by_email = ServiceProvider::create(site, "docs", "--name-id-format email")?;
    let by_number = ServiceProvider::create(site, "pay", "--name-id-field number")?;
    let (boss, other) = (site.user("boss")?, site.user("other")?);
    let (own, copying) = (&mut site.browser(), &mut site.browser());
    site.node.cli("user change other --attribute email=other@example.com")?;
    let tokens = app.sign_in(copying, &other, ALL_SCOPES)?;
    site.node
        .cli("user change boss --attribute email=boss@example.com --attribute number=1")?;
    site.node
        .cli("user change other --attribute email=Boss@example.com --attribute number=1")?;

    app.refresh(&tokens)?.fails(400, "access_denied")?;
    app.userinfo(&tokens)?.fails(400, "access_denied")?;
    app.authorize(copying, ALL_SCOPES)?.stays(400)?;
    for (provider, name, field) in [(&by_email, "docs", "email"), (&by_number, "pay", "number")] {
        redirect(copying, &provider.request("", ""))?.stays(400)?;
        let record = json!({"reason": "shared_identity", "user": "other", "client": name});
        site.audited("federation_rejected", record, field)?;
        let preview = site.node.cli_json(&format!("client attributes {name} other"))?;
        preview["warnings"].to_string().must_have(["also belongs to boss"])?;
    }
    app.tokens(copying, &[])?;
    ensure!(by_email.sign_in(own, &boss, "")?.text("NameID") == "boss@example.com");

    site.node.cli("user change other --attribute owns=boss@example.com")?;
    app.refresh(&tokens)?.json(200)?;
    redirect(own, &by_email.request("", ""))?.stays(400)
}

fn weakest_ways(site: &Site<'_>) -> Result<()> {
    site.user("carol")?;
    RelyingParty::create(site, "weak-oidc", PASSWORD_ONLY)?;
    ServiceProvider::create(site, "weak-saml", PASSWORD_ONLY)?;
    RelyingParty::create(site, "strong", "")?;
    for (client, is_weak) in [("weak-oidc", true), ("weak-saml", true), ("strong", false)] {
        let report = site
            .node
            .cli_json(&format!("policy weakest --user carol --client {client}"))?;
        report["ways"][0].must_have(json!({"client": client, "single_factor": is_weak}))?;
    }
    Ok(())
}
