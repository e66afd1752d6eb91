//! A SAML service provider: requests by HTTP-Redirect, responses by HTTP-POST, and single logout in both directions.

use std::sync::Arc;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, Uri};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use data_encoding::BASE64;
use jiff::Timestamp;
use quorate_api::{AttributeRule, ClientSettings, SamlSettings};
use quorate_outbound::BoxError;
use quorate_saml::{Body, Envelope, Error, Header, LOGOUT, METADATA, NameId, SIGN_ON, Status};
use quorate_signing::Certificate;
use roxmltree::{Document, Node};

use super::page::{Content, Page, Rows};
use super::sessions::{Store, cookie, redirect_with_cookie};
use super::{SampleApps, form};

/// Its URL is also the entity ID.
const HOME: &str = "/saml";
const SIGN_IN: &str = "/saml/sign-in";
const ACS: &str = "/saml/acs";
const SIGN_OUT: &str = "/saml/sign-out";
const SINGLE_LOGOUT: &str = "/saml/logout";

struct App {
    site: Arc<SampleApps>,
    client_id: String,
    /// The IDs of the requests that have not been answered.
    started: Store<()>,
    sessions: Store<Session>,
}

#[derive(Clone)]
struct Session {
    name_id: String,
    name_id_format: String,
    index: String,
    received: Rows,
}

pub fn client(site: &SampleApps) -> ClientSettings {
    let field = |name: &str| AttributeRule {
        name: name.to_owned(),
        source: "field".to_owned(),
        value: name.to_owned(),
        ..AttributeRule::default()
    };
    ClientSettings {
        name: Some("demo-saml".to_owned()),
        home_url: Some(site.url(SIGN_IN)),
        attributes: Some(["username", "display_name"].map(field).into()),
        saml: Some(SamlSettings {
            entity_id: Some(site.url(HOME)),
            acs_urls: Some(vec![site.url(ACS)]),
            logout_url: Some(site.url(SINGLE_LOGOUT)),
            // `Envelope::verify` accepts exactly one signature, which covers the whole message.
            signed: Some("response".to_owned()),
            ..SamlSettings::default()
        }),
        ..ClientSettings::default()
    }
}

pub fn routes(site: Arc<SampleApps>, client_id: String) -> Router {
    Router::new()
        .route(HOME, get(home))
        .route(SIGN_IN, get(sign_in))
        .route(ACS, post(consume))
        .route(SIGN_OUT, post(sign_out))
        .route(SINGLE_LOGOUT, get(single_logout))
        .with_state(Arc::new(App {
            site,
            client_id,
            started: Store::new(),
            sessions: Store::new(),
        }))
}

async fn home(State(app): State<Arc<App>>, headers: HeaderMap) -> Response {
    let session = app.sessions.find(cookie(&headers));
    app.show(session.map_or(Content::SignedOut, |session| Content::SignedIn(session.received)))
}

async fn sign_in(State(app): State<Arc<App>>) -> Redirect {
    let (id, now) = (app.started.add(()), Timestamp::now());
    let (destination, issuer, acs) = (app.at_portal(SIGN_ON), app.site.url(HOME), app.site.url(ACS));
    let request = format!(
        r#"<AuthnRequest xmlns="urn:oasis:names:tc:SAML:2.0:protocol" Version="2.0" ID="{id}" IssueInstant="{now:.0}"
               Destination="{destination}" AssertionConsumerServiceURL="{acs}">
             <Issuer xmlns="urn:oasis:names:tc:SAML:2.0:assertion">{issuer}</Issuer>
           </AuthnRequest>"#
    );
    redirect(&destination, "SAMLRequest", &request)
}

async fn consume(State(app): State<Arc<App>>, form: String) -> Response {
    match app
        .verified(&form)
        .await
        .and_then(|response| app.read_response(&response))
    {
        Ok(session) => redirect_with_cookie(HOME, HOME, &app.sessions.add(session)),
        Err(error) => app.show(Content::Failed(error)),
    }
}

async fn sign_out(State(app): State<Arc<App>>, headers: HeaderMap) -> Redirect {
    let Some(session) = app.sessions.take(cookie(&headers)) else {
        return Redirect::to(HOME);
    };
    let name_id = NameId {
        format: &session.name_id_format,
        value: &session.name_id,
    };
    app.send_logout("SAMLRequest", "", |header| {
        header.logout_request(name_id, &session.index)
    })
}

async fn single_logout(State(app): State<Arc<App>>, uri: Uri) -> Response {
    let message = app.verified(uri.query().unwrap_or_default()).await;
    match message.and_then(|message| app.answer_logout(&message)) {
        Ok(onward) => onward.into_response(),
        Err(error) => app.show(Content::Failed(error)),
    }
}

impl App {
    /// A message that is signed with a key from the identity provider's metadata.
    async fn verified(&self, encoded: &str) -> Result<Envelope, BoxError> {
        let message = Envelope::open(encoded)?;
        let metadata = self.site.get(&format!("{METADATA}?client={}", self.client_id)).await?;
        let metadata = Document::parse(&metadata)?;
        let keys = named(metadata.root(), "X509Certificate")
            .filter_map(|node| Some(Certificate::from_base64(&text(node)).ok()?.key));
        message.verify(&Vec::from_iter(keys))?;
        Ok(message)
    }

    /// SAML Profiles, section 4.1.4.3.
    fn read_response(&self, response: &Envelope) -> Result<Session, BoxError> {
        let document = Document::parse(response.xml())?;
        // Only a child counts, because the signature does not cover what is inside the signature's own element.
        let assertion = document
            .root_element()
            .children()
            .find(|node| node.tag_name().name() == "Assertion");
        let assertion = assertion.ok_or("the response has no assertion")?;
        let value = |name| named(assertion, name).next().map(text).unwrap_or_default();
        let attribute = |of, name: &str| {
            named(assertion, of)
                .find_map(|node| node.attribute(name))
                .unwrap_or_default()
        };
        let confirmation = |name| attribute("SubjectConfirmationData", name);
        for (name, holds) in [
            ("Issuer", value("Issuer") == self.at_portal(METADATA)),
            ("Audience", value("Audience") == self.site.url(HOME)),
            ("Recipient", confirmation("Recipient") == self.site.url(ACS)),
            (
                "NotOnOrAfter",
                confirmation("NotOnOrAfter").parse::<Timestamp>()? > Timestamp::now(),
            ),
            (
                "InResponseTo",
                self.started.take(confirmation("InResponseTo")).is_some(),
            ),
        ] {
            holds.then_some(()).ok_or(Error::Invalid(name))?;
        }
        let statements =
            ["NameID", "Issuer", "Audience", "AuthnContextClassRef"].map(|name| (name.to_owned(), value(name)));
        let attributes = named(assertion, "Attribute").map(|node| {
            let values = Vec::from_iter(named(node, "AttributeValue").map(text));
            (node.attribute("Name").unwrap_or_default().to_owned(), values.join(", "))
        });
        Ok(Session {
            name_id: value("NameID"),
            name_id_format: attribute("NameID", "Format").to_owned(),
            index: attribute("AuthnStatement", "SessionIndex").to_owned(),
            received: attributes.chain(statements).collect(),
        })
    }

    fn answer_logout(&self, message: &Envelope) -> Result<Redirect, BoxError> {
        let received = message.read()?;
        match received.body {
            Body::LogoutRequest(request) => {
                self.sessions
                    .remove_if(|session| request.session_indexes.contains(&session.index));
                Ok(self.send_logout("SAMLResponse", &received.id, |header| {
                    header.logout_response(Status::Success)
                }))
            }
            Body::LogoutResponse { is_success: true, .. } => Ok(Redirect::to(HOME)),
            _ => Err("Quorate did not confirm the sign-out".into()),
        }
    }

    fn send_logout(&self, field: &str, in_response_to: &str, write: impl FnOnce(Header<'_>) -> String) -> Redirect {
        let destination = self.at_portal(LOGOUT);
        let message = write(Header {
            id: quorate_member::random(),
            issuer: &self.site.url(HOME),
            destination: &destination,
            in_response_to,
            now_ms: Timestamp::now().as_millisecond().unsigned_abs(),
        });
        redirect(&destination, field, &message)
    }

    fn at_portal(&self, path: &str) -> String {
        format!("{}{path}", self.site.portal)
    }

    fn show(&self, content: Content) -> Response {
        Page {
            protocol: "SAML",
            proof: "SAML response",
            home: HOME,
            portal: &self.site.portal,
            content,
        }
        .into_response()
    }
}

/// Sends a message by HTTP-Redirect. It is unsigned, because this application has no key.
fn redirect(destination: &str, field: &str, xml: &str) -> Redirect {
    let deflated = BASE64.encode(&miniz_oxide::deflate::compress_to_vec(xml.as_bytes(), 6));
    Redirect::to(&format!("{destination}?{}", form(&[(field, &deflated)])))
}

fn named<'a>(parent: Node<'a, 'a>, name: &'static str) -> impl Iterator<Item = Node<'a, 'a>> {
    parent.descendants().filter(move |node| node.tag_name().name() == name)
}

/// All text of an element. Signatures ignore comments, so a comment must not cut a value short.
fn text(element: Node<'_, '_>) -> String {
    element
        .children()
        .filter(Node::is_text)
        .filter_map(|node| node.text())
        .collect()
}
