//! Reads the metadata of SPs, and writes that of the IdP. Real files break the schema, so unknown parts are skipped.

use quorate_message::{Message, msg};
use quorate_signing::Certificate;

use crate::xml::{self, DSIG, Element, PROTOCOL, attribute, children, element, flag};
use crate::{LOGOUT, SIGN_ON, limits, signature};

const MD: &str = "urn:oasis:names:tc:SAML:2.0:metadata";
const POST: &str = "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST";
const REDIRECT: &str = "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect";

#[derive(Debug, PartialEq, Eq)]
pub struct SpMetadata {
    pub entity_id: String,
    /// Those that take HTTP-POST, with the default first.
    pub consumers: Vec<ConsumerService>,
    /// HTTP-Redirect is preferred, because browsers then send the SP its cookies.
    pub logout: Option<LogoutService>,
    pub signing: Vec<Certificate>,
    pub encryption: Option<Certificate>,
    pub signs_requests: bool,
    pub name_id_formats: Vec<String>,
    pub requested: Vec<RequestedAttribute>,
    /// Whether the file's signature fits the certificate in it; `None` if it is not signed. This shows whether the file
    /// was edited, but not who made it.
    pub is_intact: Option<bool>,
}

#[derive(Debug, PartialEq, Eq)]
pub struct ConsumerService {
    pub url: String,
    pub index: Option<u16>,
}

#[derive(Debug, PartialEq, Eq)]
pub struct LogoutService {
    pub url: String,
    pub response_url: Option<String>,
    pub is_post: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub struct RequestedAttribute {
    pub name: String,
    /// The URI of its `NameFormat`.
    pub format: Option<String>,
}

/// The text of a file in UTF-8, in UTF-16 with a byte order mark, or else in Windows-1252.
pub fn decode_text(bytes: &[u8]) -> String {
    match encoding_rs::UTF_8.decode(bytes) {
        (text, _, false) => text.into_owned(),
        _ => encoding_rs::WINDOWS_1252.decode(bytes).0.into_owned(),
    }
}

impl SpMetadata {
    /// Reads the SP with this entity ID, or else the only SP in a file. A caller that insists on the entity ID must
    /// compare it. An error continues the sentence "The metadata …".
    pub fn read(text: &str, entity_id: Option<&str>, now_ms: u64) -> Result<Self, Message> {
        if text.len() > limits::METADATA_BYTES {
            return Err(msg::is_larger_than(limits::METADATA_BYTES));
        }
        let document = xml::parse(text.trim_start_matches('\u{feff}').trim()).map_err(msg::cannot_be_read)?;
        let (entity_id, role) = choose(document.root_element(), entity_id)?;
        let ends = role
            .ancestors()
            .filter_map(|node| xml::read_time(attribute(node, "validUntil")?));
        if let Some(end_ms) = ends.min().filter(|end_ms| *end_ms <= now_ms) {
            return Err(msg::expired_on(xml::time(end_ms)));
        }
        let consumers = consumers(role);
        if consumers.is_empty() {
            return Err(msg::has_no_post_consumer());
        }
        Ok(Self {
            entity_id: entity_id.to_owned(),
            consumers,
            logout: [REDIRECT, POST].into_iter().find_map(|binding| logout(role, binding)),
            signing: certificates(role, "signing")?,
            encryption: certificates(role, "encryption")?
                .into_iter()
                .find(|it| it.key.can_encrypt()),
            signs_requests: flag(role, "AuthnRequestsSigned"),
            name_id_formats: children(role, MD, "NameIDFormat").map(xml::text).collect(),
            requested: requested(role),
            is_intact: role.ancestors().find_map(is_intact),
        })
    }
}

fn choose<'a>(root: Element<'a>, wanted: Option<&str>) -> Result<(&'a str, Element<'a>), Message> {
    let entities = || {
        root.descendants()
            .filter(|node| node.has_tag_name((MD, "EntityDescriptor")))
    };
    let is_saml_2 =
        |role: &Element<'_>| attribute(*role, "protocolSupportEnumeration").is_none_or(|all| all.contains(PROTOCOL));
    let roles = Vec::from_iter(
        entities().filter_map(|it| attribute(it, "entityID").zip(children(it, MD, "SPSSODescriptor").find(is_saml_2))),
    );
    let wanted = wanted.filter(|id| !id.is_empty());
    if let Some(id) = wanted {
        if let Some(chosen) = roles.iter().find(|(other, _)| *other == id) {
            return Ok(*chosen);
        } else if entities().any(|it| attribute(it, "entityID") == Some(id)) {
            return Err(msg::describes_without_saml_2(id));
        }
    }
    match roles[..] {
        [] if entities().any(|it| children(it, MD, "IDPSSODescriptor").next().is_some()) => {
            Err(msg::describes_identity_provider())
        }
        [] => Err(msg::describes_no_service_provider()),
        [only] => Ok(only),
        [(first, _), ..] => Err(match wanted {
            Some(id) => msg::does_not_describe(id, first),
            None => msg::describes_several_service_providers(roles.len(), first),
        }),
    }
}

fn endpoints<'a>(
    role: Element<'a>,
    name: &'static str,
    binding: &'static str,
) -> impl Iterator<Item = (Element<'a>, String)> {
    let bound = children(role, MD, name).filter(move |it| attribute(*it, "Binding") == Some(binding));
    bound.filter_map(|it| Some((it, attribute(it, "Location")?.to_owned())))
}

fn consumers(role: Element<'_>) -> Vec<ConsumerService> {
    let mut all = Vec::from_iter(endpoints(role, "AssertionConsumerService", POST));
    // SAML Metadata, section 2.2.3: true, then absent, then false.
    all.sort_by_key(|(it, _)| (!flag(*it, "isDefault"), attribute(*it, "isDefault").is_some()));
    let read = |(it, url)| ConsumerService {
        url,
        index: attribute(it, "index").and_then(|index| index.parse().ok()),
    };
    all.into_iter().map(read).collect()
}

fn requested(role: Element<'_>) -> Vec<RequestedAttribute> {
    let services = children(role, MD, "AttributeConsumingService");
    let read = |it| {
        Some(RequestedAttribute {
            name: attribute(it, "Name")?.to_owned(),
            format: attribute(it, "NameFormat").map(str::to_owned),
        })
    };
    services
        .flat_map(|it| children(it, MD, "RequestedAttribute"))
        .filter_map(read)
        .collect()
}

fn logout(role: Element<'_>, binding: &'static str) -> Option<LogoutService> {
    let (service, url) = endpoints(role, "SingleLogoutService", binding).next()?;
    Some(LogoutService {
        url,
        response_url: attribute(service, "ResponseLocation").map(str::to_owned),
        is_post: binding == POST,
    })
}

fn certificates(role: Element<'_>, purpose: &str) -> Result<Vec<Certificate>, Message> {
    let keys = children(role, MD, "KeyDescriptor").filter(|key| attribute(*key, "use").is_none_or(|it| it == purpose));
    let read = keys
        .filter_map(certificate_in)
        .map(|text| Certificate::from_base64(&text));
    let mut all: Vec<_> = read
        .collect::<Result<_, _>>()
        .map_err(|_| msg::has_unreadable_certificate())?;
    all.dedup();
    Ok(all)
}

fn certificate_in(parent: Element<'_>) -> Option<String> {
    let found = parent
        .descendants()
        .find(|node| node.has_tag_name((DSIG, "X509Certificate")));
    found.map(xml::text).filter(|text| !text.is_empty())
}

fn is_intact(element: Element<'_>) -> Option<bool> {
    let certificate = Certificate::from_base64(&certificate_in(children(element, DSIG, "Signature").next()?)?);
    Some(certificate.is_ok_and(|it| signature::verify(element, &[it.key]).is_ok()))
}

/// The metadata of the IdP at this origin. Certificates are in DER.
pub fn idp_metadata(entity_id: &str, origin: &str, certificates: &[&[u8]], name_id_formats: &[&str]) -> String {
    let keys = certificates
        .iter()
        .map(|der| element("md:KeyDescriptor", &[("use", "signing")], &signature::key_info(der)));
    let services = |name, path| {
        [REDIRECT, POST].map(|binding| {
            element(
                name,
                &[("Binding", binding), ("Location", &format!("{origin}{path}"))],
                "",
            )
        })
    };
    let parts = keys
        .chain(services("md:SingleLogoutService", LOGOUT))
        .chain(
            name_id_formats
                .iter()
                .map(|format| element("md:NameIDFormat", &[], format)),
        )
        .chain(services("md:SingleSignOnService", SIGN_ON));
    let lines = String::from_iter(parts.map(|part| format!("\n  {part}"))) + "\n";
    let role = element(
        "md:IDPSSODescriptor",
        &[("protocolSupportEnumeration", PROTOCOL)],
        &lines,
    );
    let entity = element(
        "md:EntityDescriptor",
        &[("xmlns:md", MD), ("xmlns:ds", DSIG), ("entityID", entity_id)],
        &role,
    );
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{entity}\n")
}
