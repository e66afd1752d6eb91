//! The header by which a balancer names the true sender of a connection or datagram: HAProxy's "The PROXY protocol",
//! versions 1 and 2.
//!
//! Caveat: anyone can write one. Read it only from a balancer that the operator has declared.

#![forbid(unsafe_code)]

pub mod limits;

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use tokio::io::{AsyncRead, AsyncReadExt};

/// How a binary header begins (section 2.2). Command, family and the length of the rest follow.
pub const SIGNATURE: [u8; 12] = *b"\r\n\r\n\0\r\nQUIT\n";

/// The longest header in text, with its line end (section 2.1).
pub const LINE_BYTES: usize = 107;

/// Stands for an address that cannot be read. The proxy's own would pass for one of the internal network.
pub const UNKNOWN: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

/// Reads a header and nothing beyond it. One that is too long is cut short, which makes it invalid.
pub async fn read(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut header = vec![0; SIGNATURE.len()];
    stream.read_exact(&mut header).await?;
    if header == SIGNATURE {
        let (kind, length) = (stream.read_u16().await?, stream.read_u16().await?);
        let mut rest = vec![0; usize::from(length).min(limits::PROXY_HEADER_BYTES)];
        stream.read_exact(&mut rest).await?;
        header.extend(kind.to_be_bytes().into_iter().chain(length.to_be_bytes()).chain(rest));
    }
    while header.starts_with(b"PROXY ") && !header.ends_with(b"\r\n") && header.len() < LINE_BYTES {
        header.push(stream.read_u8().await?);
    }
    Ok(header)
}

/// The sender that the header at the start of `bytes` names, and what follows it. None without a valid header.
#[must_use]
pub fn split(bytes: &[u8], proxy: SocketAddr) -> Option<(SocketAddr, &[u8])> {
    match bytes.strip_prefix(&SIGNATURE) {
        Some(rest) => binary(rest, proxy),
        None => line(bytes, proxy),
    }
}

fn line(bytes: &[u8], proxy: SocketAddr) -> Option<(SocketAddr, &[u8])> {
    let end = bytes.windows(2).take(LINE_BYTES - 1).position(|pair| pair == b"\r\n")?;
    let words: Vec<&str> = std::str::from_utf8(&bytes[..end]).ok()?.split(' ').collect();
    let sender = match words[..] {
        // Version 1 has no word for UDP, so nginx writes these for datagrams, too.
        ["PROXY", "TCP4" | "TCP6", ip, _, port, _] => SocketAddr::new(ip.parse().ok()?, port.parse().ok()?),
        ["PROXY", "UNKNOWN", ..] => proxy,
        _ => return None,
    };
    Some((sender, &bytes[end + 2..]))
}

fn binary(bytes: &[u8], proxy: SocketAddr) -> Option<(SocketAddr, &[u8])> {
    let (&[command, family, high, low], rest) = bytes.split_first_chunk::<4>()?;
    let (block, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes([high, low])))?;
    let sender = match (command, family) {
        // The proxy's own health check.
        (0x20, _) => proxy,
        (0x21, 0x11 | 0x12) => source::<4>(block)?,
        (0x21, 0x21 | 0x22) => source::<16>(block)?,
        (0x21, _) => UNKNOWN,
        _ => return None,
    };
    Some((sender, rest))
}

/// The addresses of source and destination are followed by their ports.
fn source<const BYTES: usize>(block: &[u8]) -> Option<SocketAddr>
where
    IpAddr: From<[u8; BYTES]>,
{
    let port = u16::from_be_bytes(*block.get(2 * BYTES..)?.first_chunk()?);
    Some(SocketAddr::new(IpAddr::from(*block.first_chunk::<BYTES>()?), port))
}
