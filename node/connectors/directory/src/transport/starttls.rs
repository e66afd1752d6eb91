//! The StartTLS operation (RFC 4511 §4.14).
//!
//! No byte after the answer is read from the connection: anything that was injected behind it in clear text reaches
//! TLS, which rejects it.

use std::{io, sync::Arc};

use tokio::{io::AsyncWriteExt, net::TcpStream};

use crate::{
    failure::Failure,
    limits::MESSAGE_BYTES_MAX,
    wire::{
        frame::{self, NoFrame},
        request::Request,
        response::{MISMATCH, Response},
    },
};

pub(super) async fn ask(stream: &mut TcpStream) -> Result<(), Failure> {
    let (request, mut pending) = Request::start_tls().into_message(1, &[]);
    stream.write_all(&request).await.map_err(closed)?;
    let message = frame::read(stream, MESSAGE_BYTES_MAX)
        .await
        .map_err(|none| match none {
            NoFrame::Closed => closed(io::ErrorKind::UnexpectedEof.into()),
            NoFrame::Io(error) => closed(error),
            NoFrame::Malformed(what) => Failure::Malformed(what),
        })?;
    match pending.parse(&message)? {
        Some(Response::Done(answer)) if answer.is_success() => Ok(()),
        Some(Response::Done(answer)) => Err(Failure::StartTls {
            answer: answer.diagnostic(),
        }),
        _ => Err(MISMATCH.into()),
    }
}

fn closed(source: io::Error) -> Failure {
    Failure::Connect {
        source: Arc::new(source),
    }
}
