//! Parses what a controller sends: answers to our request, in exactly the form of RFC 4511.
//!
//! In texts for users that are not UTF-8 (some controllers use the character set of their installation), the invalid
//! bytes are replaced. Names and addresses that are not UTF-8 are refused.

use super::{
    ber::{self, CONSTRUCTED, ENUMERATED, Element, Malformed, OCTET_STRING, Reader, SEQUENCE, SET},
    tag::{
        BIND, BIND_RESPONSE, CONTROLS, EXTENDED, EXTENDED_RESPONSE, INTERMEDIATE, MODIFY, MODIFY_RESPONSE, SEARCH,
        SEARCH_DONE, SEARCH_ENTRY, SEARCH_REFERENCE,
    },
};
use crate::{
    connection::{Answer, Entry},
    failure::{Diagnostic, Failure},
    limits::SEARCH_BYTES_MAX,
};

/// Context-specific tags of what may follow a result.
const REFERRAL: u8 = 0xa3;
const SASL_CREDENTIALS: u8 = 0x87;
const RESPONSE_NAME: u8 = 0x8a;
const RESPONSE_VALUE: u8 = 0x8b;

pub(crate) const MISMATCH: Malformed = Malformed("an answer does not match its request");

/// A request that waits for its result.
pub(crate) struct Pending {
    id: u32,
    /// The identifier of its operation.
    request: u8,
    /// The size of the responses so far.
    bytes: usize,
}

/// One message from a controller.
pub(crate) enum Response {
    Entry(Entry),
    /// Other servers that may have more entries (§4.5.3).
    References(Vec<String>),
    Done(Answer),
}

impl Pending {
    pub(crate) fn new(id: u32, request: u8) -> Self {
        Self { id, request, bytes: 0 }
    }

    /// Returns `None` for an intermediate response, and for an answer to another request.
    pub(crate) fn parse(&mut self, message: &[u8]) -> Result<Option<Response>, Failure> {
        self.bytes += message.len();
        if self.bytes > SEARCH_BYTES_MAX {
            return Err(Failure::Malformed("the result of a search is too large"));
        }
        let (id, operation, trailer) = envelope(message)?;
        if id == 0 {
            // The controller is about to close the connection (§4.4.1).
            let answer = diagnostic(&operation).unwrap_or_else(|| Diagnostic::new(52, ""));
            return Err(Failure::Busy { answer });
        }
        if id != self.id {
            return Ok(None);
        }
        let controls = match trailer {
            None => Vec::new(),
            Some(controls) if controls.identifier == CONTROLS => each(&controls, SEQUENCE, control)?,
            Some(_) => return Err(Failure::Malformed("the controls have the wrong type")),
        };
        let response = match (self.request, operation.identifier) {
            (SEARCH | EXTENDED, INTERMEDIATE) => return Ok(None),
            (SEARCH, SEARCH_ENTRY) => entry(&operation).map(Response::Entry),
            (SEARCH, SEARCH_REFERENCE) => each(&operation, OCTET_STRING, text).map(Response::References),
            (SEARCH, SEARCH_DONE)
            | (BIND, BIND_RESPONSE)
            | (MODIFY, MODIFY_RESPONSE)
            | (EXTENDED, EXTENDED_RESPONSE) => answer(&operation, controls).map(Response::Done),
            _ => Err(MISMATCH),
        };
        Ok(Some(response?))
    }
}

/// Message id, operation and controls (RFC 4511 §4.1.1).
fn envelope(message: &[u8]) -> Result<(u32, Element<'_>, Option<Element<'_>>), Malformed> {
    let mut outer = Reader::new(message);
    let mut parts = outer.expect(SEQUENCE, "a message is not a sequence")?.elements();
    outer.end("there is data after a message")?;
    let id = parts.expect(ber::INTEGER, "a message has no ID")?.number()?;
    let operation = parts.next()?.ok_or(Malformed("a message has no operation"))?;
    let controls = parts.next()?;
    // Active Directory puts the name of its disconnection notice where controls belong.
    if id != 0 {
        parts.end("there is data after the controls")?;
    }
    Ok((id, operation, controls))
}

/// The OID and the value (§4.1.11).
fn control(control: &Element<'_>) -> Result<(String, Vec<u8>), Malformed> {
    let mut parts = control.elements();
    let oid = text(&parts.expect(OCTET_STRING, "a control has no type")?)?;
    let mut next = parts.next()?;
    if let Some(criticality) = next.as_ref().filter(|part| part.identifier == ber::BOOLEAN) {
        if criticality.content().len() != 1 {
            return Err(Malformed("the criticality of a control is invalid"));
        }
        next = parts.next()?;
    }
    parts.end("there is data after the value of a control")?;
    match next {
        None => Ok((oid, Vec::new())),
        Some(value) if value.identifier == OCTET_STRING => Ok((oid, value.content().to_vec())),
        Some(_) => Err(Malformed("the value of a control has the wrong type")),
    }
}

/// A name, and attributes with their values (§4.5.2).
fn entry(entry: &Element<'_>) -> Result<Entry, Malformed> {
    let mut parts = entry.elements();
    let dn = text(&parts.expect(OCTET_STRING, "an entry has no name")?)?;
    let attributes = parts.expect(SEQUENCE, "an entry has no attributes")?;
    parts.end("there is data after the attributes of an entry")?;
    Ok(Entry::new(dn, each(&attributes, SEQUENCE, attribute)?))
}

fn attribute(attribute: &Element<'_>) -> Result<(String, Vec<Vec<u8>>), Malformed> {
    let mut parts = attribute.elements();
    let name = text(&parts.expect(OCTET_STRING, "an attribute has no name")?)?;
    let values = parts.expect(SET, "an attribute has no set of values")?;
    parts.end("there is data after the values of an attribute")?;
    Ok((name, each(&values, OCTET_STRING, |value| Ok(value.content().to_vec()))?))
}

/// Code, name, text, and what an operation adds (§4.1.9).
fn answer(result: &Element<'_>, controls: Vec<(String, Vec<u8>)>) -> Result<Answer, Malformed> {
    let mut parts = result.elements();
    let mut answer = Answer {
        code: parts.expect(ENUMERATED, "a result has no code")?.number()?,
        matched: lossy_text(&parts.expect(OCTET_STRING, "a result has no name")?),
        text: lossy_text(&parts.expect(OCTET_STRING, "a result has no text")?),
        referrals: Vec::new(),
        controls,
    };
    while let Some(part) = parts.next()? {
        match part.identifier {
            REFERRAL => answer.referrals.extend(each(&part, OCTET_STRING, text)?),
            SASL_CREDENTIALS | RESPONSE_NAME | RESPONSE_VALUE => {}
            _ => return Err(Malformed("a result contains an element that is not allowed")),
        }
    }
    Ok(answer)
}

fn diagnostic(result: &Element<'_>) -> Option<Diagnostic> {
    if result.identifier & CONSTRUCTED == 0 {
        return None;
    }
    let mut parts = result.elements();
    let code = parts.next().ok()??.number().ok()?;
    parts.next().ok()??;
    let text = parts.next().ok()??;
    Some(Diagnostic::new(code, &lossy_text(&text)))
}

/// Parses the items of a list, which must all have this identifier.
fn each<T>(
    list: &Element<'_>,
    identifier: u8,
    parse: impl Fn(&Element<'_>) -> Result<T, Malformed>,
) -> Result<Vec<T>, Malformed> {
    let (mut items, mut parsed) = (list.elements(), Vec::new());
    while !items.is_empty() {
        let item = items.expect(identifier, "an item of a list has the wrong type")?;
        parsed.push(parse(&item)?);
    }
    Ok(parsed)
}

fn text(element: &Element<'_>) -> Result<String, Malformed> {
    String::from_utf8(element.content().to_vec()).map_err(|_| Malformed("a name or an address is not text"))
}

fn lossy_text(element: &Element<'_>) -> String {
    String::from_utf8_lossy(element.content()).replace(char::REPLACEMENT_CHARACTER, "?")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn element(identifier: u8, content: &[u8]) -> Vec<u8> {
        let mut bytes = vec![identifier, 0x84];
        bytes.extend(u32::try_from(content.len()).unwrap().to_be_bytes());
        bytes.extend(content);
        bytes
    }

    fn message(id: u8, rest: &[&[u8]]) -> Vec<u8> {
        element(SEQUENCE, &[&[ber::INTEGER, 1, id], &rest.concat()[..]].concat())
    }

    fn result(code: u8, text: &[u8]) -> Vec<u8> {
        [
            &[ENUMERATED, 1, code, OCTET_STRING, 0],
            &element(OCTET_STRING, text)[..],
        ]
        .concat()
    }

    fn parse(request: u8, message: &[u8]) -> Result<Option<Response>, Failure> {
        Pending::new(7, request).parse(message)
    }

    fn entry() -> Vec<u8> {
        entry_with(b"alice")
    }

    fn entry_with(value: &[u8]) -> Vec<u8> {
        let values = element(SET, &element(OCTET_STRING, value));
        let attribute = element(SEQUENCE, &[element(OCTET_STRING, b"uid"), values].concat());
        let parts = [element(OCTET_STRING, b"uid=alice"), element(SEQUENCE, &attribute)].concat();
        element(SEARCH_ENTRY, &parts)
    }

    #[test]
    fn only_answers_to_the_open_request_count() {
        let found = parse(SEARCH, &message(7, &[&entry()]));
        assert!(matches!(found, Ok(Some(Response::Entry(entry))) if entry.text("UID") == Some("alice")));
        let earlier_success = message(6, &[&element(BIND_RESPONSE, &result(0, b""))]);
        assert!(matches!(parse(BIND, &earlier_success), Ok(None)));
    }

    #[test]
    fn answers_of_another_kind_are_refused() {
        for (request, answer) in [
            (BIND, entry()),
            (SEARCH, element(BIND_RESPONSE, &result(0, b""))),
            (MODIFY, element(EXTENDED_RESPONSE, &result(0, b""))),
        ] {
            assert!(parse(request, &message(7, &[&answer])).is_err());
        }
    }

    #[test]
    fn controls_must_be_controls() {
        let answer = element(BIND_RESPONSE, &result(0, b""));
        let oid = element(OCTET_STRING, b"1.2.3");
        let with = |control: &[u8]| {
            let controls = element(CONTROLS, &element(SEQUENCE, control));
            parse(BIND, &message(7, &[&answer, &controls]))
        };
        let value = element(OCTET_STRING, b"v");
        assert!(with(&oid).is_ok());
        assert!(with(&[&oid[..], &[1, 1, 255], &value].concat()).is_ok());
        for wrong in [&[1, 0][..], &[2, 1, 0], &[1, 1, 0, 2, 1, 0]] {
            assert!(with(&[&oid[..], wrong].concat()).is_err(), "{wrong:?}");
        }
        assert!(with(&element(OCTET_STRING, b"\xff")).is_err());
    }

    #[test]
    fn text_that_is_not_utf8_is_repaired() {
        let answer = message(7, &[&element(BIND_RESPONSE, &result(49, b"ung\xfcltig, data 52e\xc3"))]);
        let parsed = parse(BIND, &answer);
        assert!(matches!(parsed, Ok(Some(Response::Done(answer))) if answer.text == "ung?ltig, data 52e?"));
    }

    #[test]
    fn a_disconnection_notice_is_understood() {
        let name = element(RESPONSE_NAME, b"1.3.6.1.4.1.1466.20036");
        let text = result(52, b"shutting down");
        let right = message(
            0,
            &[&element(EXTENDED_RESPONSE, &[text.clone(), name.clone()].concat())],
        );
        let active_directory = message(0, &[&element(EXTENDED_RESPONSE, &text), &name]);
        for disconnection in [right, active_directory] {
            let expected = Diagnostic::new(52, "shutting down");
            assert!(matches!(parse(BIND, &disconnection), Err(Failure::Busy { answer }) if answer == expected));
        }
    }

    #[test]
    fn the_result_of_a_search_is_bounded() {
        let mut pending = Pending::new(7, SEARCH);
        let entry = entry_with(&vec![0; 1 << 20]);
        let admitted = (0..100)
            .take_while(|_| pending.parse(&message(7, &[&entry])).is_ok())
            .count();
        assert_eq!(admitted, 15);
    }

    proptest! {
        #[test]
        fn no_bytes_panic(bytes in prop::collection::vec(any::<u8>(), 0..120)) {
            let _ = parse(SEARCH, &bytes);
        }

        #[test]
        fn damaged_messages_do_not_panic(at in 0_usize..200, byte in any::<u8>()) {
            for (request, operation) in [(SEARCH, entry()), (BIND, element(BIND_RESPONSE, &result(49, b"data 52e")))] {
                let mut bytes = message(7, &[&operation]);
                let at = at % bytes.len();
                bytes[at] = byte;
                let _ = parse(request, &bytes);
            }
        }
    }
}
