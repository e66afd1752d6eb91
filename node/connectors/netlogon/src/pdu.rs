//! The packets of connection-oriented DCE/RPC (C706 chapter 12, MS-RPCE §2.2.2).

use zeroize::Zeroizing;

use crate::Error;
use crate::limits::FRAGMENT_BYTES_MAX;
use crate::ndr::{Reader, Writer};
use crate::sealing::{Sealing, Sender, TOKEN_BYTES};
use crate::session_key::{nonce, verify};

pub(crate) const HEADER_BYTES: usize = 16;
/// Where the arguments of a request or the results of a response start.
const STUB: usize = 24;
const TRAILER_BYTES: usize = 8;

const VERSION: u8 = 5;
/// Little-endian numbers and ASCII characters.
const REPRESENTATION: u8 = 0x10;

const REQUEST: u8 = 0;
const RESPONSE: u8 = 2;
const FAULT: u8 = 3;
const BIND: u8 = 11;
const BIND_ACK: u8 = 12;

const FIRST_FRAGMENT: u8 = 1;
const LAST_FRAGMENT: u8 = 2;
const SIGNS_HEADERS: u8 = 4;

/// `RPC_C_AUTHN_NETLOGON` and `RPC_C_AUTHN_LEVEL_PKT_PRIVACY`.
const SEALED_BY_NETLOGON: [u8; 2] = [0x44, 6];

/// An interface or a transfer syntax: a UUID and a major version.
#[derive(Clone, Copy)]
pub(crate) struct Syntax(u128, u16);

impl Syntax {
    pub(crate) const MAPPER: Self = Self(0xe1af8308_5d1f11c9_91a40800_2b14a0fa, 3);
    pub(crate) const NETLOGON: Self = Self(0x12345678_1234abcd_ef000123_4567cffb, 1);
    pub(crate) const NDR: Self = Self(0x8a885d04_1ceb11c9_9fe80800_2b104860, 2);

    /// The first three fields of a UUID are little-endian.
    pub(crate) fn bytes(self) -> Vec<u8> {
        let mut uuid = self.0.to_be_bytes();
        for field in [0..4, 4..6, 6..8] {
            uuid[field].reverse();
        }
        [&uuid[..], &self.1.to_le_bytes()].concat()
    }
}

/// Selects an interface. A token that is not empty also asks for sealing.
pub(crate) fn bind(call: u32, interface: Syntax, token: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut body = Writer::default();
    body.u16(FRAGMENT_BYTES_MAX).u16(FRAGMENT_BYTES_MAX).u32(0);
    // One presentation context, with ID 0 and one transfer syntax.
    body.u32(1).u16(0).u16(1);
    body.bytes(&interface.bytes()).u16(0).bytes(&Syntax::NDR.bytes()).u16(0);
    if token.is_empty() {
        return packet(BIND, 0, call, &body.finish(), 0);
    }
    let mut packet = packet(BIND, SIGNS_HEADERS, call, &with_trailer(body, 0), token.len());
    packet.extend(token);
    packet
}

pub(crate) fn request(
    call: u32,
    operation: u16,
    stub: &[u8],
    sealing: Option<&mut Sealing>,
) -> Result<Zeroizing<Vec<u8>>, Error> {
    let mut body = Writer::default();
    body.u32(stub.len() as u32).u16(0).u16(operation).bytes(stub);
    let Some(sealing) = sealing else {
        return Ok(packet(REQUEST, 0, call, &body.finish(), 0));
    };
    let padded = stub.len().next_multiple_of(16);
    let mut packet = packet(REQUEST, 0, call, &with_trailer(body, padded - stub.len()), TOKEN_BYTES);
    sealing.seal(Sender::Client, &mut packet, STUB..STUB + padded, nonce()?);
    Ok(packet)
}

/// Appends the padding and the `sec_trailer`, for security context 1.
fn with_trailer(mut body: Writer, padding: usize) -> Zeroizing<Vec<u8>> {
    body.bytes(&[0; 16][..padding]).bytes(&SEALED_BY_NETLOGON);
    body.bytes(&[padding as u8, 0]).u32(1).finish()
}

/// A packet without its token.
fn packet(kind: u8, flags: u8, call: u32, body: &[u8], token_bytes: usize) -> Zeroizing<Vec<u8>> {
    let length = HEADER_BYTES + body.len() + token_bytes;
    let mut packet = Writer::default();
    packet.bytes(&[VERSION, 0, kind, flags | FIRST_FRAGMENT | LAST_FRAGMENT]);
    packet
        .u32(REPRESENTATION.into())
        .u16(length as u16)
        .u16(token_bytes as u16);
    packet.u32(call).bytes(body).finish()
}

/// The start of a fragment from the server.
pub(crate) struct Header {
    kind: u8,
    flags: u8,
    /// The size of the whole fragment.
    pub(crate) length: usize,
    token_bytes: usize,
    pub(crate) call: u32,
}

impl Header {
    pub(crate) fn read(fragment: &[u8]) -> Result<Self, Error> {
        let mut reader = Reader::new(fragment);
        let [VERSION, _, kind, flags, REPRESENTATION, ..] = reader.bytes::<8>()? else {
            return Err(Error::Malformed);
        };
        let (length, token_bytes, call) = (reader.u16()?.into(), reader.u16()?.into(), reader.u32()?);
        if !(HEADER_BYTES + token_bytes..=FRAGMENT_BYTES_MAX.into()).contains(&length) {
            return Err(Error::Malformed);
        }
        Ok(Self {
            kind,
            flags,
            length,
            token_bytes,
            call,
        })
    }

    pub(crate) fn is_last(&self) -> bool {
        self.flags & LAST_FRAGMENT != 0
    }

    pub(crate) fn signs_headers(&self) -> bool {
        self.flags & SIGNS_HEADERS != 0
    }

    /// Checks that this header's fragment accepts a binding.
    pub(crate) fn check_bound(&self, fragment: &[u8]) -> Result<(), Error> {
        if self.kind != BIND_ACK {
            return Err(Error::BindRefused);
        }
        let mut reader = Reader::new(fragment);
        // The header is followed by the fragment sizes and the association group.
        reader.take(HEADER_BYTES + 8)?;
        let address_bytes = reader.u16()?;
        reader.take(address_bytes.into())?;
        let (_count, result) = (reader.u32()?, reader.u16()?);
        (result == 0).then_some(()).ok_or(Error::BindRefused)
    }

    /// The results in this header's fragment. On a sealed connection, they are verified and decrypted.
    pub(crate) fn stub<'a>(&self, fragment: &'a mut [u8], sealing: Option<&mut Sealing>) -> Result<&'a [u8], Error> {
        let (fragment, token) = fragment.split_at_mut(self.length - self.token_bytes);
        let body = fragment.get(STUB..).ok_or(Error::Malformed)?;
        match self.kind {
            RESPONSE => {}
            FAULT => return Err(Error::Fault(Reader::new(body).u32()?)),
            _ => return Err(Error::Malformed),
        }
        let Some(sealing) = sealing else {
            return Ok(&fragment[STUB..]);
        };
        let (padded, trailer) = body.split_last_chunk::<TRAILER_BYTES>().ok_or(Error::Malformed)?;
        verify(&trailer[..2], &SEALED_BY_NETLOGON)?;
        let length = padded.len().checked_sub(trailer[2].into()).ok_or(Error::Malformed)?;
        let encrypted = STUB..STUB + padded.len();
        sealing.unseal(fragment, encrypted, token)?;
        Ok(&fragment[STUB..][..length])
    }
}

/// A sealed response, as a server sends it.
pub(crate) fn example_response(sealing: &mut Sealing) -> Vec<u8> {
    let mut body = Writer::default();
    body.u32(4).u32(0).bytes(b"stub");
    let mut packet = packet(RESPONSE, 0, 1, &with_trailer(body, 12), TOKEN_BYTES);
    sealing.seal(Sender::Server, &mut packet, STUB..STUB + 16, [0; 8]);
    packet.to_vec()
}
