//! The StartTLS operation (RFC 4511 §4.14). It runs before ldap3 gets the connection.
//!
//! No byte after the answer is read from the connection: anything that was injected behind it in clear text reaches
//! TLS, which rejects it.

use std::{io, sync::Arc};

use tokio::{io::AsyncWriteExt, net::TcpStream};

use crate::{
    failure::Failure,
    limits::MESSAGE_BYTES_MAX,
    wire::{
        ber::{self, INTEGER, SEQUENCE},
        frame::{self, NoFrame},
        screen::{EXTENDED, Screen},
    },
};

const OID: &[u8] = b"1.3.6.1.4.1.1466.20037";
const REQUEST_NAME: u8 = 0x80;

pub(super) async fn ask(stream: &mut TcpStream) -> Result<(), Failure> {
    let operation = ber::encode(EXTENDED, &[&ber::encode(REQUEST_NAME, &[OID])]);
    let request = ber::encode(SEQUENCE, &[&[INTEGER, 1, 1], &operation]);
    stream.write_all(&request).await.map_err(closed)?;
    let mut message = frame::read(stream, MESSAGE_BYTES_MAX)
        .await
        .map_err(|none| match none {
            NoFrame::Closed => closed(io::ErrorKind::UnexpectedEof.into()),
            NoFrame::Io(error) => closed(error),
            NoFrame::Malformed(what) => Failure::Malformed(what),
        })?;
    let answer = Screen::for_request(&request)?.result(&mut message)?;
    match answer.code {
        0 => Ok(()),
        _ => Err(Failure::StartTls { answer }),
    }
}

fn closed(source: io::Error) -> Failure {
    Failure::Connect {
        source: Arc::new(source),
    }
}
