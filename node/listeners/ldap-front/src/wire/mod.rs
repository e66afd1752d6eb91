//! The messages of LDAP, as far as the front end has to understand them.

pub(crate) mod relayed;
pub(crate) mod request;
pub(crate) mod response;
#[cfg(test)]
mod tests;

use quorate_directory::ber::{self, Element, Malformed, Reader};
use quorate_outbound::BoxStream;
use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

use self::relayed::Relayed;
use self::request::Request;
use crate::limits;
use crate::metrics::Dropped;

/// The identifiers of operations (RFC 4511, appendix B).
mod tag {
    pub const BIND: u8 = 0x60;
    pub const BIND_RESPONSE: u8 = 0x61;
    pub const UNBIND: u8 = 0x42;
    pub const SEARCH: u8 = 0x63;
    pub const ENTRY: u8 = 0x64;
    pub const SEARCH_DONE: u8 = 0x65;
    pub const MODIFY: u8 = 0x66;
    pub const ADD: u8 = 0x68;
    pub const DELETE: u8 = 0x4a;
    pub const RENAME: u8 = 0x6c;
    pub const COMPARE: u8 = 0x6e;
    pub const ABANDON: u8 = 0x50;
    pub const REFERENCE: u8 = 0x73;
    pub const EXTENDED: u8 = 0x77;
    pub const INTERMEDIATE: u8 = 0x79;
    pub const CONTROLS: u8 = 0xa0;
}

const START_TLS: &str = "1.3.6.1.4.1.1466.20037";
const WHO_AM_I: &str = "1.3.6.1.4.1.4203.1.11.3";
const PAGED_RESULTS: &str = "1.2.840.113556.1.4.319";

const UNEXPECTED: &str = "an element is missing or has the wrong type";

/// Attributes with which an application could check a password by itself, or find the directory's own address.
const WITHHELD: [&str; 14] = [
    "userPassword",
    "authPassword",
    "unicodePwd",
    "unixUserPassword",
    "msSFU30Password",
    "supplementalCredentials",
    "sambaNTPassword",
    "sambaLMPassword",
    "ipaNTHash",
    "krbPrincipalKey",
    "krb5Key",
    "pwdHistory",
    "altServer",
    "ref",
];

/// An object identifier could stand for any of them.
fn is_withheld(description: &[u8]) -> bool {
    let name = description
        .split(|byte| matches!(byte, b';' | 0))
        .next()
        .unwrap_or_default()
        .trim_ascii();
    name.contains(&b'.')
        || WITHHELD
            .iter()
            .any(|withheld| name.eq_ignore_ascii_case(withheld.as_bytes()))
}

/// The parts of every message (RFC 4511 §4.1.1).
struct Envelope<'a> {
    id: u32,
    operation: Element<'a>,
    controls: Option<Element<'a>>,
}

impl<'a> Envelope<'a> {
    fn parse(bytes: &'a [u8]) -> Result<Self, Malformed> {
        let mut parts = Reader::new(bytes).expect(ber::SEQUENCE, UNEXPECTED)?.elements();
        let id = parts.expect(ber::INTEGER, UNEXPECTED)?.number()?;
        let operation = required(&mut parts)?;
        let controls = (!parts.is_empty())
            .then(|| parts.expect(tag::CONTROLS, UNEXPECTED))
            .transpose()?;
        parts.end(UNEXPECTED)?;
        Ok(Self {
            id,
            operation,
            controls,
        })
    }
}

fn required<'a>(reader: &mut Reader<'a>) -> Result<Element<'a>, Malformed> {
    reader.next()?.ok_or(Malformed(UNEXPECTED))
}

fn octets<'a>(reader: &mut Reader<'a>) -> Result<&'a [u8], Malformed> {
    Ok(reader.expect(ber::OCTET_STRING, UNEXPECTED)?.content())
}

fn string(content: impl AsRef<[u8]>) -> Vec<u8> {
    ber::encode(ber::OCTET_STRING, &[content.as_ref()])
}

/// Encodes a message. `id` has at most 31 bits.
fn message(id: u32, operation: &[u8], controls: &[u8]) -> Vec<u8> {
    let unused = id.leading_zeros().saturating_sub(1) as usize / 8;
    let id = ber::encode(ber::INTEGER, &[&id.to_be_bytes()[unused..]]);
    ber::encode(ber::SEQUENCE, &[&id, operation, controls])
}

pub(crate) async fn send(stream: &mut BoxStream, bytes: &[u8]) -> Result<(), Dropped> {
    let sent = timeout(limits::TRANSFER, async {
        stream.write_all(bytes).await?;
        stream.flush().await
    });
    sent.await.ok().and_then(Result::ok).ok_or(Dropped::SendFailed)
}

/// For the fuzz target: reads a request, and the bytes behind it as a directory's response. Returns whether the request
/// is valid.
///
/// # Panics
/// If the front end would send something that it cannot read itself.
pub fn fuzz(bytes: &[u8]) -> bool {
    let Ok(request) = Request::parse(bytes) else {
        return false;
    };
    let end = required(&mut Reader::new(bytes)).map_or(0, |first| first.range().end);
    let sent = match Relayed::parse(&bytes[end..], &request) {
        Ok(Relayed::Entry(response) | Relayed::Done { response, .. }) => response,
        Ok(Relayed::Withheld) | Err(_) => response::LdapResult::UNAVAILABLE.encode(&request),
    };
    assert_eq!(Envelope::parse(&sent).map(|sent| sent.id), Ok(request.id));
    true
}
