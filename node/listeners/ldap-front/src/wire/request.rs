//! Reads an application's requests.

use quorate_directory::ber::{self, Element, Malformed, Reader};

use super::response::LdapResult;
use super::{Envelope, START_TLS, UNEXPECTED, WHO_AM_I, is_withheld, octets, required, tag};
use crate::limits;

/// A request. It may contain a password, so it has no `Debug`.
pub(crate) struct Request<'a> {
    pub bytes: &'a [u8],
    pub id: u32,
    pub operation: Operation<'a>,
    pub has_critical_control: bool,
    /// The identifier of the response that ends the operation.
    pub(super) response_tag: u8,
}

#[derive(strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub(crate) enum Operation<'a> {
    Bind {
        name: &'a [u8],
        password: &'a [u8],
    },
    Search,
    /// A search for the server's own entry (RFC 4512 §5.1).
    RootDse {
        attributes: Vec<&'a [u8]>,
    },
    Compare,
    StartTls,
    WhoAmI,
    Unbind,
    Abandon,
    /// A valid request that always gets this result.
    Unsupported(LdapResult),
}

impl<'a> Request<'a> {
    pub fn parse(bytes: &'a [u8]) -> Result<Self, Malformed> {
        let Envelope {
            id,
            operation,
            controls,
        } = Envelope::parse(bytes)?;
        let (identifier, fields) = (operation.identifier, operation.elements());
        let operation = match identifier {
            tag::BIND => bind(fields)?,
            tag::SEARCH => search(fields)?,
            tag::COMPARE => compare(fields)?,
            tag::EXTENDED => extended(fields)?,
            tag::UNBIND => Operation::Unbind,
            tag::ABANDON => Operation::Abandon,
            tag::MODIFY | tag::ADD | tag::DELETE | tag::RENAME => Operation::Unsupported(LdapResult::READ_ONLY),
            _ => return Err(Malformed("the operation is unknown")),
        };
        Ok(Self {
            bytes,
            id,
            operation,
            has_critical_control: controls.map_or(Ok(false), |controls| has_critical(controls.elements()))?,
            response_tag: match identifier {
                tag::SEARCH => tag::SEARCH_DONE,
                other => (other | ber::CONSTRUCTED) + 1,
            },
        })
    }

    /// Includes the kinds of bind that are not supported.
    pub fn is_bind(&self) -> bool {
        self.response_tag == tag::BIND_RESPONSE
    }

    /// Whether it may be passed to a directory.
    pub fn is_query(&self) -> bool {
        matches!(
            self.operation,
            Operation::Search | Operation::RootDse { .. } | Operation::Compare
        )
    }
}

fn bind(mut fields: Reader<'_>) -> Result<Operation<'_>, Malformed> {
    const SIMPLE: u8 = 0x80;
    let version = fields.expect(ber::INTEGER, UNEXPECTED)?.number()?;
    let (name, credentials) = (octets(&mut fields)?, required(&mut fields)?);
    Ok(match (version, credentials.identifier) {
        (3, SIMPLE) => Operation::Bind {
            name,
            password: credentials.content(),
        },
        (3, _) => Operation::Unsupported(LdapResult::NOT_SIMPLE),
        _ => Operation::Unsupported(LdapResult::OLD_VERSION),
    })
}

fn search(mut fields: Reader<'_>) -> Result<Operation<'_>, Malformed> {
    let base = octets(&mut fields)?;
    let scope = fields.expect(ber::ENUMERATED, UNEXPECTED)?.number()?;
    // Aliases, size limit, time limit and typesOnly are for the directory.
    for identifier in [ber::ENUMERATED, ber::INTEGER, ber::INTEGER, ber::BOOLEAN] {
        fields.expect(identifier, UNEXPECTED)?;
    }
    if tests_withheld(&required(&mut fields)?, limits::FILTER_DEPTH)? {
        return Ok(Operation::Unsupported(LdapResult::WITHHELD));
    }
    let (mut list, mut attributes) = (fields.expect(ber::SEQUENCE, UNEXPECTED)?.elements(), Vec::new());
    while !list.is_empty() {
        attributes.push(octets(&mut list)?);
    }
    fields.end(UNEXPECTED)?;
    Ok(if base.is_empty() && scope == 0 {
        Operation::RootDse { attributes }
    } else {
        Operation::Search
    })
}

/// Whether a filter (RFC 4511 §4.5.1) can test the value of a withheld attribute.
fn tests_withheld(filter: &Element<'_>, depth: usize) -> Result<bool, Malformed> {
    let depth = depth.checked_sub(1).ok_or(Malformed("a filter is nested too deeply"))?;
    let mut parts = filter.elements();
    match filter.identifier {
        // and, or, not
        0xa0..=0xa2 => any(parts, |part| tests_withheld(part, depth)),
        // equalityMatch, substrings, greaterOrEqual, lessOrEqual, approxMatch
        0xa3..=0xa6 | 0xa8 => octets(&mut parts).map(is_withheld),
        // present
        0x87 => Ok(false),
        // extensibleMatch, which tests all attributes unless it names one
        0xa9 => Ok(!any(parts, |part| {
            Ok(part.identifier == 0x82 && !is_withheld(part.content()))
        })?),
        _ => Err(Malformed("the filter is unknown")),
    }
}

fn compare(mut fields: Reader<'_>) -> Result<Operation<'_>, Malformed> {
    octets(&mut fields)?;
    let attribute = octets(&mut fields.expect(ber::SEQUENCE, UNEXPECTED)?.elements())?;
    Ok(if is_withheld(attribute) {
        Operation::Unsupported(LdapResult::WITHHELD)
    } else {
        Operation::Compare
    })
}

fn extended(mut fields: Reader<'_>) -> Result<Operation<'_>, Malformed> {
    Ok(match std::str::from_utf8(fields.expect(0x80, UNEXPECTED)?.content()) {
        Ok(START_TLS) => Operation::StartTls,
        Ok(WHO_AM_I) => Operation::WhoAmI,
        _ => Operation::Unsupported(LdapResult::UNKNOWN_EXTENSION),
    })
}

fn has_critical(controls: Reader<'_>) -> Result<bool, Malformed> {
    any(controls, |control| {
        any(control.elements(), |field| {
            Ok(field.identifier == ber::BOOLEAN && field.content() != [0])
        })
    })
}

fn any(mut elements: Reader<'_>, test: impl Fn(&Element<'_>) -> Result<bool, Malformed>) -> Result<bool, Malformed> {
    while let Some(element) = elements.next()? {
        if test(&element)? {
            return Ok(true);
        }
    }
    Ok(false)
}
