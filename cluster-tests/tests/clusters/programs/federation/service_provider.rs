//! A SAML service provider.

use anyhow::{Result, ensure};
use cluster_tests::http::{Browser, Response, encode};
use data_encoding::BASE64;
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec};
use roxmltree::{Document, Node};
use serde_json::Value;

use super::site::{Site, User};
use super::text;

pub struct ServiceProvider {
    pub id: String,
    pub entity_id: String,
    pub acs: String,
}

impl ServiceProvider {
    /// Registers a provider by hand.
    pub fn create(site: &Site<'_>, name: &str, options: &str) -> Result<Self> {
        Self::register(
            site,
            name,
            &format!("--entity-id urn:{name} --acs-url https://{name}.test/acs {options}"),
        )
    }

    /// Registers a provider whose addresses come from the options.
    pub fn register(site: &Site<'_>, name: &str, options: &str) -> Result<Self> {
        let client = site.client(name, options)?["client"].take();
        let [id, entity_id, acs] = [
            &client["id"],
            &client["saml"]["entity_id"],
            &client["saml"]["acs_urls"][0],
        ]
        .map(|it| text(it).to_owned());
        Ok(Self { id, entity_id, acs })
    }

    /// A message with further attributes and elements. The prefix `a` stands for the namespace of assertions.
    pub fn message(&self, kind: &str, attributes: &str, content: &str) -> String {
        let issuer = &self.entity_id;
        format!(
            "<{kind} xmlns='urn:oasis:names:tc:SAML:2.0:protocol' xmlns:a='urn:oasis:names:tc:SAML:2.0:assertion' \
             ID='_1' Version='2.0' IssueInstant='2026-01-01T00:00:00Z' {attributes}>\
             <a:Issuer>{issuer}</a:Issuer>{content}</{kind}>"
        )
    }

    pub fn request(&self, attributes: &str, content: &str) -> String {
        self.message("AuthnRequest", attributes, content)
    }

    /// The response to a request that needs no interaction.
    pub fn response(&self, browser: &mut Browser, attributes: &str, content: &str) -> Result<Xml> {
        self.receive(&redirect(browser, &self.request(attributes, content))?)
    }

    /// The successful response for a browser that has to sign in.
    pub fn sign_in(&self, browser: &mut Browser, user: &User, attributes: &str) -> Result<Xml> {
        let page = redirect(browser, &self.request(attributes, ""))?;
        let response = self.receive(&user.sign_in(browser, &page)?)?;
        ensure!(response.status() == "Success");
        Ok(response)
    }

    pub fn receive(&self, page: &Response) -> Result<Xml> {
        let response = Xml::decode(&page.sent_to(&self.acs)?["SAMLResponse"])?;
        ensure!(response.attribute("Response", "Destination") == self.acs);
        ensure!(response.texts("NameID").len() == usize::from(response.status() == "Success"));
        Ok(response)
    }
}

/// Sends a request by the HTTP-Redirect binding.
pub fn redirect(browser: &mut Browser, request: &str) -> Result<Response> {
    browser.get(&format!("/saml/sso?{}", encode(&[("SAMLRequest", &deflated(request))])))
}

/// Sends a request by the HTTP-POST binding.
pub fn post(browser: &mut Browser, request: &str) -> Result<Response> {
    browser.post("/saml/sso", &[("SAMLRequest", &BASE64.encode(request.as_bytes()))])
}

pub fn deflated(xml: &str) -> String {
    BASE64.encode(&compress_to_vec(xml.as_bytes(), 6))
}

/// A document whose elements are found by their local names.
pub struct Xml(pub String);

impl Xml {
    pub fn decode(field: &Value) -> Result<Self> {
        let bytes = BASE64.decode(text(field).as_bytes())?;
        Ok(Self(String::from_utf8(decompress_to_vec(&bytes).unwrap_or(bytes))?))
    }

    pub fn each<T>(&self, element: &str, read: impl Fn(Node<'_, '_>) -> Option<T>) -> Vec<T> {
        let document = Document::parse(&self.0).expect("well-formed XML");
        document
            .descendants()
            .filter(|node| node.tag_name().name() == element)
            .filter_map(read)
            .collect()
    }

    pub fn texts(&self, element: &str) -> Vec<String> {
        self.each(element, |node| node.text().map(str::to_owned))
    }

    /// The text of the last such element, which must exist.
    pub fn text(&self, element: &str) -> String {
        self.texts(element)
            .pop()
            .unwrap_or_else(|| panic!("no {element} in {}", self.0))
    }

    /// The same for an attribute.
    pub fn attribute(&self, element: &str, name: &str) -> String {
        let mut values = self.each(element, |node| node.attribute(name).map(str::to_owned));
        values
            .pop()
            .unwrap_or_else(|| panic!("no {element} with {name} in {}", self.0))
    }

    /// The most specific status.
    pub fn status(&self) -> String {
        self.attribute("StatusCode", "Value")
            .replace("urn:oasis:names:tc:SAML:2.0:status:", "")
    }

    /// The user's attributes, each with its list of values.
    pub fn attributes(&self) -> Value {
        Value::from_iter(self.each("Attribute", |node| {
            Some((
                node.attribute("Name")?.to_owned(),
                Value::from_iter(node.children().filter_map(|it| it.text())),
            ))
        }))
    }
}
