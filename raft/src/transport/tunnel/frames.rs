//! Datagrams in a stream of bytes.
//!
//! ```text
//! frame = length u16 BE ‖ datagram
//! ```
//!
//! A frame has no address, so a tunnel cannot be asked to deliver anywhere but to its other end.

use std::io;

use tokio::io::{AsyncRead, AsyncReadExt};

use crate::limits;

/// Appends the frame of a datagram.
///
/// # Panics
/// If the datagram is longer than 65,535 bytes.
pub fn write(datagram: &[u8], frames: &mut Vec<u8>) {
    let length = u16::try_from(datagram.len()).expect("invariant: QUIC sends no larger datagram than UDP carries");
    frames.extend_from_slice(&length.to_be_bytes());
    frames.extend_from_slice(datagram);
}

/// Reads the next datagram.
///
/// # Errors
/// When the stream ends or breaks, or a frame is empty or longer than [`limits::TUNNEL_DATAGRAM_BYTES`].
pub async fn read(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let length = usize::from(stream.read_u16().await?);
    if !(1..=limits::TUNNEL_DATAGRAM_BYTES).contains(&length) {
        return Err(io::Error::new(io::ErrorKind::InvalidData, "not a datagram"));
    }
    let mut datagram = vec![0; length];
    stream.read_exact(&mut datagram).await?;
    Ok(datagram)
}
