//! Headers of the PROXY protocol, as they precede a RADIUS datagram and an HTTPS connection.
//!
//! The input is a header followed by a payload. Both ways of reading it must find the same sender and the same payload.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use futures_util::FutureExt;
use quorate_proxy_header::limits::PROXY_HEADER_BYTES;
use quorate_proxy_header::{self as proxy_header, LINE_BYTES, SIGNATURE};

const PROXY: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 200)), 9);

/// The fixed part of a binary header: signature, command, family and length.
const FIXED_BYTES: usize = SIGNATURE.len() + 4;

pub fn run(input: &[u8]) -> bool {
    let Some((sender, payload)) = proxy_header::split(input, PROXY) else {
        assert_eq!(from_connection(input), None);
        return false;
    };
    let header = input.strip_suffix(payload).expect("the payload follows the header");
    assert!(header.starts_with(&SIGNATURE) || header.len() <= LINE_BYTES);
    assert_eq!(proxy_header::split(header, PROXY), Some((sender, &[][..])));
    assert_eq!(proxy_header::split(&header[..header.len() - 1], PROXY), None);

    let fits = header.len() <= FIXED_BYTES + PROXY_HEADER_BYTES;
    assert_eq!(from_connection(input), fits.then_some((sender, payload)));
    true
}

/// The sender, and the bytes that are left for TLS.
fn from_connection(mut stream: &[u8]) -> Option<(SocketAddr, &[u8])> {
    let header = proxy_header::read(&mut stream).now_or_never();
    let header = header.expect("reading a slice never waits").ok()?;
    assert!(header.len() <= FIXED_BYTES + PROXY_HEADER_BYTES);
    let (sender, excess) = proxy_header::split(&header, PROXY)?;
    assert!(excess.is_empty(), "nothing beyond the header is read");
    Some((sender, stream))
}

pub fn seeds() -> Vec<Vec<u8>> {
    let binary = |command: u8, family: u8, block: &[u8]| {
        let length = u16::try_from(block.len()).expect("a short block").to_be_bytes();
        [&SIGNATURE[..], &[command, family], &length, block].concat()
    };
    let headers = [
        b"PROXY TCP4 192.0.2.1 192.0.2.2 7 443\r\n".to_vec(),
        b"PROXY TCP6 2001:db8::1 ::1 7 443\r\n".to_vec(),
        b"PROXY UNKNOWN\r\n".to_vec(),
        binary(0x20, 0, b""),
        binary(0x21, 0x12, b"\xc0\0\x02\x01\xc0\0\x02\x02\0\x07\x07\x14"),
        binary(0x21, 0x21, &[1; 36]),
        binary(0x21, 0x11, &[1; PROXY_HEADER_BYTES]),
    ];
    headers.map(|header| [&header[..], b"payload"].concat()).into()
}
