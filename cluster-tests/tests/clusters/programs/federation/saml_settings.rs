//! Where the settings of a service provider come from, and how its certificate is replaced.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Node, with_cluster_on};
use serde_json::json;

use super::service_provider::{ServiceProvider, Xml};
use super::{peer::Peer, site::Site};
use crate::product::backup::refused;
use crate::programs::alerts::Receiver;

const EXPIRY: &str = "certificate_expires";

#[test]
fn providers_follow_their_template_their_key_and_their_metadata() {
    let receiver = Receiver::started().expect("a receiver");
    let rule = format!("[[alert]]\nrule = '{EXPIRY}'\ninterval_s = 1");
    with_cluster_on(receiver.ground(&rule, "quorate"), 1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let certificate_rotation = |site| certificate_rotation(site, &receiver);
        cases!(&site, [templates, certificate_rotation, uploaded_metadata])?;
        metadata_by_url(&mut cluster.nodes[0])
    });
}

/// The responses are only read here, and never sent to the vendors' URLs.
fn templates(site: &Site<'_>) -> Result<()> {
    let user = site.user("alice")?;
    let attributes = "--attribute email=a@mail.test --attribute upn=a@corp.test --attribute immutable_id=AAEC";
    site.node
        .cli(&format!("user change alice --group staff {attributes}"))?;
    let upn = json!({"http://schemas.xmlsoap.org/ws/2005/05/identity/claims/upn": ["a@corp.test"]});
    let session_name = json!({"https://aws.amazon.com/SAML/Attributes/RoleSessionName": ["alice"]});
    let (email, name) = (Some("a@mail.test"), Some("alice"));
    for (template, audience, name_id, attributes) in [
        (
            "microsoft_365",
            "urn:federation:MicrosoftOnline",
            Some("AAEC"),
            json!({"IDPEmail": ["a@corp.test"]}),
        ),
        ("adfs", "http://sp.test/adfs/services/trust", None, upn),
        (
            "google_workspace",
            "https://www.google.com/a/sp.test/acs",
            email,
            json!({}),
        ),
        (
            "salesforce",
            "https://sp.test",
            email,
            json!({"amr": ["mfa", "otp", "pwd"]}),
        ),
        ("aws", "urn:amazon:webservices", None, session_name),
        (
            "globalprotect",
            "https://sp.test:443/SAML20/SP",
            name,
            json!({"username": ["alice"]}),
        ),
        (
            "cisco_asa",
            "https://sp.test/saml/sp/metadata/DefaultWEBVPNGroup",
            name,
            json!({}),
        ),
        (
            "fortigate",
            "http://sp.test/remote/saml/metadata/",
            name,
            json!({"username": ["alice"], "group": ["staff"]}),
        ),
    ] {
        let options = format!("--template {template} --template-host sp.test");
        let response = ServiceProvider::register(site, template, &options)?.sign_in(&mut site.browser(), &user, "")?;
        ensure!(response.text("Audience") == audience);
        ensure!(
            response.attributes() == attributes,
            "{template}: {}",
            response.attributes()
        );
        ensure!(
            name_id.is_none_or(|expected| response.text("NameID") == expected),
            "{template}: {}",
            response.0
        );
        if template == "microsoft_365" {
            ensure!(response.text("AuthnContextClassRef") == "http://schemas.microsoft.com/claims/multipleauthn");
        }
    }
    let show = |name: &str| site.node.cli_json(&format!("client show {name}"));
    show("salesforce")?["saml"].must_have(json!({"mfa_rating": "salesforce"}))?;
    ensure!(show("google_workspace")?["saml"]["acs_urls"][1] == "https://accounts.google.com/a/sp.test/acs");
    ensure!(show("cisco_asa")?["saml"]["logout_url"] == "https://sp.test/+CSCOE+/saml/sp/logout");
    ensure!(show("globalprotect")?["saml"]["logout_url"] == "https://sp.test:443/SAML20/SP/SLO");
    for (name, change, code) in [
        (
            "google_workspace",
            "--acs-url https://sp.test/samlrp/acs",
            "saml_stale_audience",
        ),
        (
            "salesforce",
            "--acs-url https://a.salesforce.com.test --mfa-rating=",
            "saml_overstated_mfa",
        ),
    ] {
        site.node.cli(&format!("client change {name} {change}"))?;
        show(name)?["warnings"].to_string().must_have([code])?;
    }
    site.node.cli("user change alice --attribute upn=")?;
    let preview = site.node.cli_json("client attributes microsoft_365 alice")?;
    preview["warnings"].to_string().must_have(["federation_attribute"])
}

fn certificate_rotation(site: &Site<'_>, receiver: &Receiver) -> Result<()> {
    let (node, browser) = (site.node, &mut site.browser());
    let (crm, other) = (
        ServiceProvider::create(site, "crm", "")?,
        ServiceProvider::create(site, "other", "")?,
    );
    let old = &*crm.sign_in(browser, &site.user("bob")?, "")?.text("X509Certificate");
    let mut signer =
        |provider: &ServiceProvider| anyhow::Ok(provider.response(browser, "", "")?.text("X509Certificate"));
    let published = |client: &str| {
        let metadata = site.browser().get(&format!("/saml/metadata?client={client}"))?;
        anyhow::Ok(Xml(metadata.body).texts("X509Certificate"))
    };
    node.cli("signing-key create brief --purpose saml --valid-days 3")?;
    let new = &*String::from_iter(
        node.cli("signing-key certificate brief")?
            .lines()
            .filter(|it| !it.starts_with('-')),
    );
    node.cli("client change crm --next-signing-key brief")?;
    ensure!(published(&crm.id)? == [old, new] && published("")? == [old, new] && published(&other.id)? == [old]);
    ensure!(signer(&crm)? == old);
    node.cli("client change crm --signing-key brief --next-signing-key=")?;
    ensure!(signer(&crm)? == new && signer(&other)? == old && published(&crm.id)? == [new]);
    refused(node, &["signing-key", "delete", "brief"], "crm")?;

    receiver.until(EXPIRY, "begun", |alert| alert.to_string().contains("SAML key brief"))?;
    node.cli("client change crm --signing-key saml-1")?;
    receiver
        .until(EXPIRY, "over", |alert| alert.to_string().contains("SAML key brief"))
        .map(drop)
}

fn uploaded_metadata(site: &Site<'_>) -> Result<()> {
    let file = site.file(
        "sp.xml",
        &format!("\u{feff}{}", metadata("urn:hr", "https://hr.test/acs")),
    )?;
    ensure!(ServiceProvider::register(site, "hr", &format!("--metadata {file}"))?.acs == "https://hr.test/acs");
    site.node
        .cli("client show hr")?
        .must_have(["urn:hr", "/saml/metadata"])?;
    ServiceProvider::create(site, "rival", "")?;
    refused(
        site.node,
        &[
            "client",
            "change",
            "rival",
            "--metadata",
            &file,
            "--entity-id",
            "urn:absent",
        ],
        "does not describe the entity ID urn:absent",
    )?;
    refused(
        site.node,
        &["client", "change", "rival", "--audience", "urn:hr"],
        "--audience: is already taken",
    )?;
    let without_role = site.file("idp.xml", &site.browser().get("/saml/metadata")?.body)?;
    refused(
        site.node,
        &["client", "change", "hr", "--metadata", &without_role],
        "service provider",
    )
}

/// A node refreshes all metadata when it starts to lead.
fn metadata_by_url(node: &mut Node) -> Result<()> {
    let (peer, site) = (Peer::start()?, Site { node });
    peer.serve("/sp", &metadata("urn:erp", "https://erp.test/first"));
    let mut erp = ServiceProvider::register(&site, "erp", &format!("--metadata-url {}/sp {}", peer.url, peer.trust))?;
    let browser = &mut site.browser();
    erp.sign_in(browser, &site.user("carol")?, "")?;
    erp.acs = "https://erp.test/second".to_owned();
    for (document, kind, words) in [
        (Some(metadata("urn:erp", &erp.acs)), "metadata_changed", &*erp.acs),
        (
            Some(metadata("urn:new", "https://erp.test/third")),
            "metadata_failed",
            "urn:",
        ),
        (None, "metadata_failed", "503"),
    ] {
        node.kill()?;
        peer.content().documents = document.map(|it| ("/sp".to_owned(), it)).into_iter().collect();
        node.start_and_wait()?;
        Site { node }.audited(kind, json!({"client": "erp"}), words)?;
        ensure!(erp.response(browser, "", "")?.status() == "Success");
    }
    refused(node, &["client", "change", "erp", "--refresh-metadata"], "503")?;
    node.cli("client change erp --note unaffected")?;
    refused(
        node,
        &["client", "change", "erp", "--acs-url", "https://erp.test/own"],
        "would replace",
    )?;

    // Only an administrator can choose another entity ID.
    peer.serve("/moved", &metadata("urn:new", &erp.acs));
    let url = format!("{}/moved", peer.url);
    refused(node, &["client", "change", "erp", "--metadata-url", &url], "entity ID")?;
    node.cli(&format!("client change erp --metadata-url {url} --entity-id urn:new"))?
        .must_have(["urn:new"])
}

pub fn metadata(entity_id: &str, acs: &str) -> String {
    format!(
        "<EntityDescriptor xmlns='urn:oasis:names:tc:SAML:2.0:metadata' entityID='{entity_id}'>\
         <SPSSODescriptor protocolSupportEnumeration='urn:oasis:names:tc:SAML:2.0:protocol'>\
         <AssertionConsumerService Binding='urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST' Location='{acs}' \
         index='0'/></SPSSODescriptor></EntityDescriptor>"
    )
}
