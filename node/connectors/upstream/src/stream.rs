//! RADIUS packets on a byte stream (RFC 6613), for RadSec in both directions.

use std::io;

use quorate_radius::DecodeError;
use quorate_radius::limits::{PACKET_MAX_BYTES, PACKET_MIN_BYTES};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::limits::WRITE_WITHIN;

/// Reads as many octets as the next packet's Length field says. If this is cancelled, the stream becomes unusable.
///
/// # Errors
/// The stream's, or [`io::ErrorKind::InvalidData`] for a length that no packet can have.
pub async fn read_packet(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut packet = vec![0; 4];
    stream.read_exact(&mut packet).await?;
    let length = usize::from(u16::from_be_bytes([packet[2], packet[3]]));
    if !(PACKET_MIN_BYTES..=PACKET_MAX_BYTES).contains(&length) {
        return Err(io::Error::new(io::ErrorKind::InvalidData, DecodeError::LengthField));
    }
    packet.resize(length, 0);
    stream.read_exact(&mut packet[4..]).await?;
    Ok(packet)
}

/// Writes the queued packets, and closes the stream when all senders are gone. Each packet gets its own TLS record,
/// because some peers read only one packet from a record.
///
/// # Errors
/// The stream's, or [`io::ErrorKind::TimedOut`] if the peer has stopped reading.
pub async fn write_packets(mut stream: impl AsyncWrite + Unpin, mut queue: mpsc::Receiver<Vec<u8>>) -> io::Result<()> {
    while let Some(packet) = queue.recv().await {
        timeout(WRITE_WITHIN, stream.write_all(&packet)).await??;
        timeout(WRITE_WITHIN, stream.flush()).await??;
    }
    timeout(WRITE_WITHIN, stream.shutdown()).await?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn every_length_field_yields_that_many_octets_or_an_error() {
        let mut bytes = [0; PACKET_MAX_BYTES + 1];
        for length in 0..=u16::MAX {
            bytes[2..4].copy_from_slice(&length.to_be_bytes());
            let read = read_packet(&mut bytes[..3].chain(&bytes[3..])).await;
            let expected = (20..=4096).contains(&length).then_some(usize::from(length));
            assert_eq!(read.ok().map(|packet| packet.len()), expected);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_peer_that_stops_reading_is_disconnected() {
        let ((ours, _theirs), (packets, queue)) = (tokio::io::duplex(10), mpsc::channel(1));
        packets.try_send(vec![0; 20]).unwrap();
        assert_eq!(
            write_packets(ours, queue).await.unwrap_err().kind(),
            io::ErrorKind::TimedOut
        );
    }
}
