//! Reads a directory's responses, and removes what would lead an application around the second factor.

use quorate_directory::ber::{self, Malformed, Reader};

use super::request::Request;
use super::response::LdapResult;
use super::{Envelope, UNEXPECTED, is_withheld, message, octets, string, tag};

const REFERRAL: u32 = 10;
const OTHER: u8 = 80;

/// A response, as the application gets it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Relayed {
    Entry(Vec<u8>),
    Withheld,
    Done { code: u8, response: Vec<u8> },
}

impl Relayed {
    pub fn parse(bytes: &[u8], request: &Request<'_>) -> Result<Self, Malformed> {
        let Envelope {
            id,
            operation,
            controls,
        } = Envelope::parse(bytes)?;
        match operation.identifier {
            _ if id != request.id => Err(Malformed("the response is for another request")),
            tag::ENTRY => {
                let controls = controls.map(|it| ber::encode(tag::CONTROLS, &[it.content()]));
                Ok(Self::Entry(message(
                    id,
                    &entry(operation.elements())?,
                    &controls.unwrap_or_default(),
                )))
            }
            tag::REFERENCE | tag::INTERMEDIATE => Ok(Self::Withheld),
            last if last == request.response_tag => {
                let (code, response) = match operation.elements().expect(ber::ENUMERATED, UNEXPECTED)?.number()? {
                    REFERRAL => (LdapResult::REFERRED.code, LdapResult::REFERRED.encode(request)),
                    code => (u8::try_from(code).unwrap_or(OTHER), bytes.to_vec()),
                };
                Ok(Self::Done { code, response })
            }
            _ => Err(Malformed(UNEXPECTED)),
        }
    }
}

fn entry(mut fields: Reader<'_>) -> Result<Vec<u8>, Malformed> {
    let name = octets(&mut fields)?;
    let (mut attributes, mut kept) = (fields.expect(ber::SEQUENCE, UNEXPECTED)?.elements(), Vec::new());
    while let Some(attribute) = attributes.next()? {
        if !is_withheld(octets(&mut attribute.elements())?) {
            kept.extend(ber::encode(ber::SEQUENCE, &[attribute.content()]));
        }
    }
    Ok(ber::encode(
        tag::ENTRY,
        &[&string(name), &ber::encode(ber::SEQUENCE, &[&kept])],
    ))
}
