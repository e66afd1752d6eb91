//! The frames of a tunnel between nodes, as they arrive at the cluster port over TCP.
//!
//! Every datagram must fit QUIC's buffer, and writing the datagrams again must give the bytes that were read.

use futures_util::FutureExt;
use quorate_raft::limits::TUNNEL_DATAGRAM_BYTES;
use quorate_raft::tunnel_frames as frames;

pub fn run(input: &[u8]) -> bool {
    let (mut stream, mut written) = (input, Vec::new());
    while let Ok(datagram) = frames::read(&mut stream).now_or_never().expect("a slice never waits") {
        assert!((1..=TUNNEL_DATAGRAM_BYTES).contains(&datagram.len()));
        frames::write(&datagram, &mut written);
        assert_eq!(
            written.len() + stream.len(),
            input.len(),
            "nothing beyond a frame is read"
        );
    }
    assert!(input.starts_with(&written));
    !input.is_empty() && written == input
}

pub fn seeds() -> Vec<Vec<u8>> {
    let stream = |lengths: &[usize]| {
        let mut stream = Vec::new();
        for length in lengths {
            frames::write(&vec![0xc0; *length], &mut stream);
        }
        stream
    };
    vec![stream(&[1]), stream(&[1_200, 40, TUNNEL_DATAGRAM_BYTES])]
}
