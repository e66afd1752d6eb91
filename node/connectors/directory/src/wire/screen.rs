//! Decides what may pass from a controller to ldap3: responses to the open request, in exactly the form of RFC 4511.
//!
//! Every element is checked, so nothing is nested deeper than expected here. In texts for users that are not UTF-8
//! (some controllers use the character set of their installation), the invalid bytes are replaced. Names and addresses
//! that are not UTF-8 are refused.

use std::ops::Range;

use super::ber::{self, CONSTRUCTED, ENUMERATED, Element, Malformed, OCTET_STRING, Reader, SEQUENCE, SET};
use crate::{
    failure::{Diagnostic, Failure},
    limits::SEARCH_BYTES_MAX,
};

/// The identifiers of operations (RFC 4511, appendix B).
const BIND: u8 = 0x60;
const BIND_RESPONSE: u8 = 0x61;
const SEARCH: u8 = 0x63;
const SEARCH_ENTRY: u8 = 0x64;
const SEARCH_DONE: u8 = 0x65;
const MODIFY: u8 = 0x66;
const MODIFY_RESPONSE: u8 = 0x67;
const SEARCH_REFERENCE: u8 = 0x73;
pub(crate) const EXTENDED: u8 = 0x77;
const EXTENDED_RESPONSE: u8 = 0x78;
const INTERMEDIATE: u8 = 0x79;

/// Context-specific tags: the controls of a message, and what may follow a result.
const CONTROLS: u8 = 0xa0;
const REFERRAL: u8 = 0xa3;
const SASL_CREDENTIALS: u8 = 0x87;
const RESPONSE_NAME: u8 = 0x8a;
const RESPONSE_VALUE: u8 = 0x8b;

const MISMATCH: Malformed = Malformed("an answer does not match its request");

/// Checks the responses to one request.
pub(crate) struct Screen {
    id: u32,
    /// The identifier of the request's operation.
    request: u8,
    /// The size of the responses so far.
    bytes: usize,
}

/// What a message is. All but `Skip` may be forwarded.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// An intermediate response, or a response to another request.
    Skip,
    Entry,
    /// Other servers that may have more entries (§4.5.3).
    Reference,
    /// The last response to the request.
    Result,
}

impl Screen {
    pub(crate) fn for_request(request: &[u8]) -> Result<Self, Malformed> {
        let (id, operation, _) = envelope(request)?;
        Ok(Self {
            id,
            request: operation.identifier,
            bytes: 0,
        })
    }

    /// Checks a response. Texts in it may be repaired, which never changes its length.
    pub(crate) fn admit(&mut self, message: &mut [u8]) -> Result<Verdict, Failure> {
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
            return Ok(Verdict::Skip);
        }
        match trailer {
            None => {}
            Some(controls) if controls.identifier == CONTROLS => check_each(&controls, SEQUENCE, check_control)?,
            Some(_) => return Err(Failure::Malformed("the controls have the wrong type")),
        }
        let verdict = match (self.request, operation.identifier) {
            (SEARCH | EXTENDED, INTERMEDIATE) => Ok(Verdict::Skip),
            (SEARCH, SEARCH_ENTRY) => check_entry(&operation).map(|()| Verdict::Entry),
            (SEARCH, SEARCH_REFERENCE) => check_each(&operation, OCTET_STRING, check_text).map(|()| Verdict::Reference),
            (SEARCH, SEARCH_DONE)
            | (BIND, BIND_RESPONSE)
            | (MODIFY, MODIFY_RESPONSE)
            | (EXTENDED, EXTENDED_RESPONSE) => {
                for text in check_result(&operation)? {
                    repair(&mut message[text]);
                }
                Ok(Verdict::Result)
            }
            _ => Err(MISMATCH),
        };
        Ok(verdict?)
    }

    /// Checks a response that must be the result, and reads its code and text.
    pub(crate) fn result(mut self, message: &mut [u8]) -> Result<Diagnostic, Failure> {
        let is_result = self.admit(message)? == Verdict::Result;
        let (_, operation, _) = envelope(message)?;
        Ok(diagnostic(&operation).filter(|_| is_result).ok_or(MISMATCH)?)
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

/// The OID, the criticality and the value (§4.1.11).
fn check_control(control: &Element<'_>) -> Result<(), Malformed> {
    let mut parts = control.elements();
    check_text(&parts.expect(OCTET_STRING, "a control has no type")?)?;
    let mut next = parts.next()?;
    if let Some(criticality) = next.as_ref().filter(|part| part.identifier == ber::BOOLEAN) {
        if criticality.content().len() != 1 {
            return Err(Malformed("the criticality of a control is invalid"));
        }
        next = parts.next()?;
    }
    match next {
        Some(value) if value.identifier != OCTET_STRING => Err(Malformed("the value of a control has the wrong type")),
        _ => parts.end("there is data after the value of a control"),
    }
}

/// A name, and attributes with their values (§4.5.2).
fn check_entry(entry: &Element<'_>) -> Result<(), Malformed> {
    let mut parts = entry.elements();
    check_text(&parts.expect(OCTET_STRING, "an entry has no name")?)?;
    let attributes = parts.expect(SEQUENCE, "an entry has no attributes")?;
    parts.end("there is data after the attributes of an entry")?;
    check_each(&attributes, SEQUENCE, check_attribute)
}

fn check_attribute(attribute: &Element<'_>) -> Result<(), Malformed> {
    let mut parts = attribute.elements();
    check_text(&parts.expect(OCTET_STRING, "an attribute has no name")?)?;
    let values = parts.expect(SET, "an attribute has no set of values")?;
    parts.end("there is data after the values of an attribute")?;
    check_each(&values, OCTET_STRING, |_| Ok(()))
}

/// Code, name, text, and what an operation adds (§4.1.9). Returns the positions of the name and the text.
fn check_result(result: &Element<'_>) -> Result<[Range<usize>; 2], Malformed> {
    let mut parts = result.elements();
    parts.expect(ENUMERATED, "a result has no code")?.number()?;
    let matched = parts.expect(OCTET_STRING, "a result has no name")?.range();
    let text = parts.expect(OCTET_STRING, "a result has no text")?.range();
    while let Some(part) = parts.next()? {
        match part.identifier {
            REFERRAL => check_each(&part, OCTET_STRING, check_text)?,
            RESPONSE_NAME => check_text(&part)?,
            SASL_CREDENTIALS | RESPONSE_VALUE => {}
            _ => return Err(Malformed("a result contains an element that is not allowed")),
        }
    }
    Ok([matched, text])
}

fn diagnostic(result: &Element<'_>) -> Option<Diagnostic> {
    if result.identifier & CONSTRUCTED == 0 {
        return None;
    }
    let mut parts = result.elements();
    let code = parts.next().ok()??.number().ok()?;
    parts.next().ok()??;
    let text = parts.next().ok()??;
    let mut text = text.content().to_vec();
    repair(&mut text);
    Some(Diagnostic::new(code, std::str::from_utf8(&text).ok()?))
}

/// Checks the items of a list, which must all have this identifier.
fn check_each(
    list: &Element<'_>,
    identifier: u8,
    check: impl Fn(&Element<'_>) -> Result<(), Malformed>,
) -> Result<(), Malformed> {
    let mut items = list.elements();
    while !items.is_empty() {
        check(&items.expect(identifier, "an item of a list has the wrong type")?)?;
    }
    Ok(())
}

fn check_text(element: &Element<'_>) -> Result<(), Malformed> {
    let text = std::str::from_utf8(element.content());
    text.map(drop)
        .map_err(|_| Malformed("a name or an address is not text"))
}

/// Replaces invalid UTF-8 with question marks.
fn repair(mut text: &mut [u8]) {
    while let Err(error) = std::str::from_utf8(text) {
        text = &mut text[error.valid_up_to()..];
        text[0] = b'?';
    }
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

    fn screen(request: u8) -> Screen {
        Screen::for_request(&message(7, &[&element(request, b"")])).unwrap()
    }

    fn admit(request: u8, message: &[u8]) -> Result<Verdict, Failure> {
        screen(request).admit(&mut message.to_vec())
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
        assert_eq!(admit(SEARCH, &message(7, &[&entry()])).unwrap(), Verdict::Entry);
        let earlier_success = message(6, &[&element(BIND_RESPONSE, &result(0, b""))]);
        assert_eq!(admit(BIND, &earlier_success).unwrap(), Verdict::Skip);
        assert!(screen(BIND).result(&mut earlier_success.clone()).is_err());
    }

    #[test]
    fn answers_of_another_kind_are_refused() {
        for (request, answer) in [
            (BIND, entry()),
            (SEARCH, element(BIND_RESPONSE, &result(0, b""))),
            (MODIFY, element(EXTENDED_RESPONSE, &result(0, b""))),
        ] {
            assert!(admit(request, &message(7, &[&answer])).is_err());
        }
    }

    #[test]
    fn controls_must_be_controls() {
        let answer = element(BIND_RESPONSE, &result(0, b""));
        let oid = element(OCTET_STRING, b"1.2.3");
        let with = |control: &[u8]| {
            let controls = element(CONTROLS, &element(SEQUENCE, control));
            admit(BIND, &message(7, &[&answer, &controls]))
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
        let with = |text: &[u8]| message(7, &[&element(BIND_RESPONSE, &result(49, text))]);
        let mut answer = with(b"ung\xfcltig, data 52e\xe2\x82");
        assert_eq!(screen(BIND).admit(&mut answer).unwrap(), Verdict::Result);
        assert_eq!(answer, with(b"ung?ltig, data 52e??"));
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
            assert!(matches!(admit(BIND, &disconnection), Err(Failure::Busy { answer }) if answer == expected));
        }
    }

    #[test]
    fn the_result_of_a_search_is_bounded() {
        let mut screen = screen(SEARCH);
        let entry = entry_with(&vec![0; 1 << 20]);
        let admitted = (0..100)
            .take_while(|_| screen.admit(&mut message(7, &[&entry])).is_ok())
            .count();
        assert_eq!(admitted, 15);
    }

    proptest! {
        #[test]
        fn no_bytes_panic(bytes in prop::collection::vec(any::<u8>(), 0..120)) {
            let _ = admit(SEARCH, &bytes);
        }

        #[test]
        fn damaged_messages_do_not_panic(at in 0_usize..200, byte in any::<u8>()) {
            for (request, operation) in [(SEARCH, entry()), (BIND, element(BIND_RESPONSE, &result(49, b"data 52e")))] {
                let mut bytes = message(7, &[&operation]);
                let at = at % bytes.len();
                bytes[at] = byte;
                let _ = admit(request, &bytes);
            }
        }
    }
}
