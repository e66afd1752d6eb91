//! Lets the fuzz target reach the parsers of replies.

use crate::ndr::{Writer, utf16};
use crate::pdu::{self, Header};
use crate::sealing::Sealing;
use crate::session_key::SessionKey;
use crate::{channel, logon, mapper};

/// S-1-5-21-9.
pub(crate) const SID: [u8; 16] = [1, 2, 0, 0, 0, 0, 0, 5, 21, 0, 0, 0, 9, 0, 0, 0];

/// Passes the input to every parser, and returns whether it is a sealed fragment, an endpoint or a verdict.
pub fn run(input: &[u8]) -> bool {
    let _ = channel::read_challenge(input);
    let _ = channel::read_options(input, [0; 8]);
    let _ = channel::check_capabilities(input, [0; 8], 0);
    is_sealed_fragment(input) | mapper::read_port(input).is_ok() | logon::read_verdict(input, &SID).is_ok()
}

/// Inputs that [`run`] accepts.
pub fn seeds() -> Vec<Vec<u8>> {
    let mut endpoint = Writer::default();
    endpoint.bytes(&[0; 20]).u32(1).u32(1).u32(0).u32(1).pointer();
    mapper::write_tower(&mut endpoint, 49_152);
    vec![
        pdu::example_response(&mut sealing()),
        endpoint.u32(0).finish().to_vec(),
        accepted_logon(0, [7; 16]),
    ]
}

fn sealing() -> Sealing {
    Sealing::new(SessionKey([1; 16]), true)
}

fn is_sealed_fragment(input: &[u8]) -> bool {
    let Ok(header) = Header::read(input) else { return false };
    let mut fragment = input.to_vec();
    fragment.resize(header.length, 0);
    let _ = header.check_bound(&fragment);
    let _ = header.stub(&mut fragment, None);
    let Ok(stub) = header.stub(&mut fragment, Some(&mut sealing())) else {
        return false;
    };
    assert_eq!(stub, b"stub", "a changed fragment was accepted");
    true
}

/// The results of a logon by the user with [`SID`], who has a name and one group.
pub(crate) fn accepted_logon(flags: u32, key: [u8; 16]) -> Vec<u8> {
    let (mut results, name) = (Writer::default(), utf16("alice"));
    results.u16(6).pointer().bytes(&[0; 48]).counted(&name).bytes(&[0; 44]);
    results.u32(9).u32(513).u32(1).pointer().u32(flags).bytes(&key);
    results.bytes(&[0; 16]).pointer().bytes(&[0; 144]);
    results.array(&name, 2).u32(1).u32(513).u32(7);
    results.u32(1).bytes(&[1, 1]).bytes(&SID[2..12]);
    results.bytes(&[1]).u32(0).u32(0).finish().to_vec()
}
