//! What a certificate says. Nothing here verifies it.

use std::net::IpAddr;
use std::ops::Range;

use quorate_message::msg;
use x509_parser::asn1_rs::{Error, Sequence, TaggedExplicit};
use x509_parser::prelude::{ASN1Time, FromDer, GeneralName, X509Certificate};
use x509_parser::public_key::PublicKey;

use crate::{Unusable, pem};

/// The type of Microsoft's user principal name.
const UPN: &str = "1.3.6.1.4.1.311.20.2.3";

/// The extension in which AD CS puts the subject's SID, and the type of the name in it ([MS-WCCE] §2.2.2.7.7.4).
const SID_EXTENSION: &str = "1.3.6.1.4.1.311.25.2";
const SID_NAME: &str = "1.3.6.1.4.1.311.25.2.1";

/// The start of the URI in which Intune puts it (KB5014754).
const SID_URI: &str = "tag:microsoft.com,2022-09-14:sid:";

/// The longest SID in its usual notation: an authority of 48 bits, and 15 parts of 32 bits.
const SID_MAX_BYTES: usize = 184;

/// A field of a certificate that can name a user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserField {
    Upn,
    Email,
    CommonName,
}

/// The value of this field. A certificate with several values names no one.
pub fn user_name(certificate: &[u8], field: UserField) -> Option<String> {
    let certificate = parse(certificate).ok()?;
    let names = alternative_names(&certificate)?.iter();
    match field {
        UserField::CommonName => common_name(&certificate),
        UserField::Email => only(names.filter_map(|name| match name {
            GeneralName::RFC822Name(address) => Some(Some(*address)),
            _ => None,
        })),
        UserField::Upn => only(names.filter_map(|name| match name {
            GeneralName::OtherName(kind, value) if kind.to_id_string() == UPN => {
                let text = TaggedExplicit::<&str, Error, 0>::from_der(value);
                Some(text.ok().map(|(_, text)| text.into_inner()))
            }
            _ => None,
        })),
    }
}

/// As [`user_name`], but a computer's certificate gives `host/` and its DNS name, as Windows writes it. That is one
/// with a single DNS name, and with no other name in `field`.
pub fn user_or_computer_name(certificate: &[u8], field: UserField) -> Option<String> {
    let (user, names) = (user_name(certificate, field), dns_names(&parse(certificate).ok()?));
    match &names[..] {
        [only] if user.as_ref().is_none_or(|it| it.eq_ignore_ascii_case(only)) => Some(format!("host/{only}")),
        _ => user,
    }
}

/// The Active Directory SID that a certificate is bound to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SecurityId {
    None,
    One(String),
    /// A SID is malformed, or there are different ones. Such a certificate names no one.
    Unusable,
}

/// The SID in the extension of AD CS, or in the URI of Intune.
pub fn security_id(certificate: &[u8]) -> SecurityId {
    let Ok(certificate) = parse(certificate) else {
        return SecurityId::Unusable;
    };
    let extensions = certificate.extensions().iter();
    let extensions = extensions.filter(|it| it.oid.to_id_string() == SID_EXTENSION);
    let names = alternative_names(&certificate).unwrap_or_default().iter();
    let uris = names.filter_map(|name| match name {
        GeneralName::URI(uri) => uri.strip_prefix(SID_URI),
        _ => None,
    });
    let mut all = extensions
        .map(|it| sid_in_extension(it.value))
        .chain(uris.map(sid_text));
    match all.next() {
        None => SecurityId::None,
        Some(Some(first)) if all.all(|other| other.as_ref() == Some(&first)) => SecurityId::One(first),
        Some(_) => SecurityId::Unusable,
    }
}

/// The extension is a sequence of one `otherName`, whose value is the SID as text in an octet string.
fn sid_in_extension(der: &[u8]) -> Option<String> {
    let (_, sequence) = Sequence::from_der(der).ok()?;
    match GeneralName::from_der(&sequence.content).ok()? {
        ([], GeneralName::OtherName(kind, value)) if kind.to_id_string() == SID_NAME => {
            let (_, bytes) = TaggedExplicit::<&[u8], Error, 0>::from_der(value).ok()?;
            sid_text(str::from_utf8(bytes.into_inner()).ok()?)
        }
        _ => None,
    }
}

fn sid_text(text: &str) -> Option<String> {
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let is_sid = text.strip_prefix("S-1-")?.split('-').all(is_number);
    (is_sid && text.len() <= SID_MAX_BYTES).then(|| text.to_owned())
}

/// The DNS names, in lower case, and the IP addresses; the common name if there are neither (RFC 6614, section 2.3).
pub fn names_of(certificate: &[u8]) -> Vec<String> {
    let certificate = parse(certificate).ok();
    certificate.as_ref().and_then(host_names).unwrap_or_default()
}

/// The subject and the serial number, for the audit log. A long subject is cut so that the text fits `max_bytes`.
pub fn describe(certificate: &[u8], max_bytes: usize) -> Option<String> {
    let certificate = parse(certificate).ok()?;
    let serial = format!(", serial {:x}", certificate.serial);
    let subject = subject(&certificate);
    let end = subject.floor_char_boundary(max_bytes.checked_sub(serial.len())?);
    Some(format!("{}{serial}", &subject[..end]))
}

/// A distinguished name as text; none unless `der` is exactly one.
pub fn distinguished_name(der: &[u8]) -> Option<String> {
    match x509_parser::x509::X509Name::from_der(der).ok()? {
        ([], name) => Some(printable(&name)).filter(|text| !text.is_empty()),
        _ => None,
    }
}

/// The parts of a certificate that an administrator sees.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    pub der: Vec<u8>,
    pub subject: String,
    pub issuer: String,
    pub has_rsa_key: bool,
    /// In seconds since 1970.
    pub validity_s: Range<u64>,
}

impl Certificate {
    /// The readable certificates in a PEM text, in their order.
    pub fn all_in(text: &str) -> Vec<Self> {
        let all = pem::certificates(text).unwrap_or_default();
        Vec::from_iter(all.iter().filter_map(|der| {
            let parsed = parse(der).ok()?;
            Some(Self {
                der: der.to_vec(),
                subject: subject(&parsed),
                issuer: printable(parsed.issuer()),
                has_rsa_key: matches!(parsed.public_key().parsed(), Ok(PublicKey::RSA(_))),
                validity_s: validity_s(&parsed),
            })
        }))
    }

    pub fn is_root(&self) -> bool {
        self.subject == self.issuer
    }
}

pub(crate) fn parse(der: &[u8]) -> Result<X509Certificate<'_>, Unusable> {
    Ok(X509Certificate::from_der(der).map_err(msg::has_unusable_certificate)?.1)
}

pub(crate) fn subject(certificate: &X509Certificate<'_>) -> String {
    printable(certificate.subject())
}

pub(crate) fn printable(name: &impl ToString) -> String {
    name.to_string().replace(char::is_control, "?")
}

pub(crate) fn validity_s(certificate: &X509Certificate<'_>) -> Range<u64> {
    seconds(certificate.validity().not_before)..seconds(certificate.validity().not_after)
}

pub(crate) fn seconds(time: ASN1Time) -> u64 {
    u64::try_from(time.timestamp()).unwrap_or(0)
}

pub(crate) fn dns_names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let names = alternative_names(certificate).unwrap_or_default().iter();
    Vec::from_iter(names.filter_map(|name| match name {
        GeneralName::DNSName(name) => Some(name.to_ascii_lowercase()),
        _ => None,
    }))
}

fn host_names(certificate: &X509Certificate<'_>) -> Option<Vec<String>> {
    let mut names = dns_names(certificate);
    for name in alternative_names(certificate)? {
        if let GeneralName::IPAddress(bytes) = *name {
            let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
            names.push(v4.or(<[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()?.to_string());
        }
    }
    if names.is_empty() {
        names.push(common_name(certificate)?);
    }
    Some(names)
}

/// None if any of them is malformed, because that one could be a second value of a field.
fn alternative_names<'a>(certificate: &'a X509Certificate<'_>) -> Option<&'a [GeneralName<'a>]> {
    let extension = certificate.subject_alternative_name().ok()?;
    let names = extension.map_or(&[][..], |it| &it.value.general_names);
    (!names.iter().any(|name| matches!(name, GeneralName::Invalid(..)))).then_some(names)
}

fn common_name(certificate: &X509Certificate<'_>) -> Option<String> {
    only(certificate.subject().iter_common_name().map(|name| name.as_str().ok()))
}

/// The single value of a field. Unreadable values are None, and count too.
fn only<'a>(mut values: impl Iterator<Item = Option<&'a str>>) -> Option<String> {
    let first = values.next()??;
    (values.next().is_none() && !first.is_empty() && !first.contains(char::is_control)).then(|| first.to_owned())
}
