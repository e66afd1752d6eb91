//! Encodes requests. They may contain passwords, so every encoded element is wiped when it is dropped.

use ldap3::{
    Mod,
    asn1::{ASNTag, PL, StructureTag},
    controls::RawControl,
};
use zeroize::Zeroizing;

use super::{
    ber::{self, BOOLEAN, CONSTRUCTED, ENUMERATED, INTEGER, Malformed, OCTET_STRING, SEQUENCE, SET},
    response::Pending,
    tag,
};
use crate::connection::Query;

const VERSION: u32 = 3;
const START_TLS: &str = "1.3.6.1.4.1.1466.20037";
const PASSWORD_MODIFY: &str = "1.3.6.1.4.1.4203.1.11.1";

/// The identifiers of the context-specific fields 0 to 2.
const FIELD: [u8; 3] = [0x80, 0x81, 0x82];

const NEVER_DEREFERENCE_ALIASES: &[u8] = &[ENUMERATED, 1, 0];
const WITH_VALUES: &[u8] = &[BOOLEAN, 1, 0];
const CRITICAL: &[u8] = &[BOOLEAN, 1, 0xff];

type Encoded = Zeroizing<Vec<u8>>;

/// An encoded operation.
pub(crate) struct Request(Encoded);

impl Request {
    /// A simple bind (RFC 4511 §4.2).
    pub(crate) fn bind(name: &str, password: &str) -> Self {
        let password = element(FIELD[0], &[password.as_bytes()]);
        Self(element(tag::BIND, &[&integer(VERSION), &string(name), &password]))
    }

    /// RFC 4511 §4.5.1.
    pub(crate) fn search(query: &Query<'_>, time_limit_s: u32) -> Result<Self, Malformed> {
        let filter = ldap3::parse_filter(query.filter).map_err(|()| Malformed("this node's own filter is invalid"))?;
        let size_limit = match query.cookie {
            // A page has a size of its own.
            Some(_) => 0,
            None => u32::try_from(query.most).unwrap_or(u32::MAX),
        };
        let fields: [&[u8]; 8] = [
            &string(query.base),
            &[ENUMERATED, 1, query.scope as u8],
            NEVER_DEREFERENCE_ALIASES,
            &integer(size_limit),
            &integer(time_limit_s),
            WITH_VALUES,
            &filter_element(filter.into_structure()),
            &list(SEQUENCE, query.attributes.iter().map(string)),
        ];
        Ok(Self(element(tag::SEARCH, &fields)))
    }

    /// RFC 4511 §4.6.
    pub(crate) fn modify(dn: &str, changes: Vec<Mod<Vec<u8>>>) -> Self {
        let changes = list(SEQUENCE, changes.into_iter().map(change));
        Self(element(tag::MODIFY, &[&string(dn), &changes]))
    }

    /// RFC 3062 §2.
    pub(crate) fn modify_password(dn: &str, old: Option<&str>, new: &str) -> Self {
        let fields = FIELD.into_iter().zip([Some(dn), old, Some(new)]);
        let fields = fields.filter_map(|(field, text)| Some(element(field, &[text?.as_bytes()])));
        Self::extended(PASSWORD_MODIFY, &element(FIELD[1], &[&list(SEQUENCE, fields)]))
    }

    /// RFC 4511 §4.14.1.
    pub(crate) fn start_tls() -> Self {
        Self::extended(START_TLS, &[])
    }

    fn extended(oid: &str, value: &[u8]) -> Self {
        Self(element(tag::EXTENDED, &[&element(FIELD[0], &[oid.as_bytes()]), value]))
    }

    /// The message to send, and the parser of its responses.
    pub(crate) fn into_message(self, id: u32, controls: &[RawControl]) -> (Encoded, Pending) {
        let controls = match controls {
            [] => Encoded::default(),
            some => list(tag::CONTROLS, some.iter().map(control)),
        };
        let message = element(SEQUENCE, &[&integer(id), &self.0, &controls]);
        (message, Pending::new(id, self.0[0]))
    }
}

/// The identifiers of a filter's elements all fit into one byte.
fn filter_element(filter: StructureTag) -> Encoded {
    let identifier = (filter.class as u8) << 6 | filter.id as u8;
    match filter.payload {
        PL::P(content) => element(identifier, &[&content]),
        PL::C(parts) => list(identifier | CONSTRUCTED, parts.into_iter().map(filter_element)),
    }
}

fn change(change: Mod<Vec<u8>>) -> Encoded {
    let (operation, name, values) = match change {
        Mod::Add(name, values) => (0, name, values),
        Mod::Delete(name, values) => (1, name, values),
        Mod::Replace(name, values) => (2, name, values),
        Mod::Increment(name, value) => (3, name, [value].into()),
    };
    let values = list(SET, values.into_iter().map(Zeroizing::new).map(string));
    let attribute = element(SEQUENCE, &[&string(name), &values]);
    element(SEQUENCE, &[&[ENUMERATED, 1, operation], &attribute])
}

fn control(control: &RawControl) -> Encoded {
    let criticality = if control.crit { CRITICAL } else { &[] };
    let value = control.val.as_ref().map(string).unwrap_or_default();
    element(SEQUENCE, &[&string(&control.ctype), criticality, &value])
}

/// The shortest form that has a zero sign bit. No number in LDAP is above `maxInt`.
fn integer(number: u32) -> Encoded {
    let number = i32::try_from(number).unwrap_or(i32::MAX);
    let unused_bytes = (number.leading_zeros() as usize - 1) / 8;
    element(INTEGER, &[&number.to_be_bytes()[unused_bytes..]])
}

fn string(content: impl AsRef<[u8]>) -> Encoded {
    element(OCTET_STRING, &[content.as_ref()])
}

fn list(identifier: u8, items: impl Iterator<Item = Encoded>) -> Encoded {
    let items = Vec::from_iter(items);
    element(identifier, &Vec::from_iter(items.iter().map(|item| &item[..])))
}

fn element(identifier: u8, parts: &[&[u8]]) -> Encoded {
    Zeroizing::new(ber::encode(identifier, parts))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn integers_are_short_and_never_negative() {
        assert_eq!(*integer(0), [INTEGER, 1, 0]);
        assert_eq!(*integer(127), [INTEGER, 1, 127]);
        assert_eq!(*integer(128), [INTEGER, 2, 0, 128]);
        assert_eq!(*integer(32_768), [INTEGER, 3, 0, 128, 0]);
        assert_eq!(*integer(u32::MAX), [INTEGER, 4, 127, 255, 255, 255]);
    }
}
