//! Forwards messages between ldap3 and a controller, one request at a time.
//!
//! ldap3 only accepts a socket, so it gets one end of a socket pair. The controller is read only while a request waits
//! for its result.

use futures_util::FutureExt;
use quorate_outbound::BoxStream;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, BufStream},
    net::UnixStream,
};

use super::{
    ber::Malformed,
    frame::{self, NoFrame},
    screen::{Screen, Verdict},
};
use crate::{failure::Failure, limits::MESSAGE_BYTES_MAX};

pub(crate) struct Carrier {
    controller: BufReader<BoxStream>,
    /// Writes are buffered, so that a search does not take a system call for each entry.
    library: BufStream<UnixStream>,
}

impl Carrier {
    pub(crate) fn new(controller: BoxStream, library: UnixStream) -> Self {
        Self {
            controller: BufReader::new(controller),
            library: BufStream::new(library),
        }
    }

    /// Forwards the next request, and then its responses up to the result or the first entry beyond `entries_max`.
    ///
    /// If this fails or is cancelled, a message may be partly read or written, and the carrier must not be used again.
    pub(crate) async fn exchange(&mut self, entries_max: usize) -> Result<(), Failure> {
        // The request is our own, so it needs no limit.
        let request = frame::read(&mut self.library, usize::MAX).await?;
        let mut screen = Screen::for_request(&request)?;
        self.controller.write_all(&request).await.map_err(NoFrame::Io)?;
        self.controller.flush().await.map_err(NoFrame::Io)?;
        let (mut entries, mut has_result) = (0, false);
        while !has_result && entries <= entries_max {
            let mut response = frame::read(&mut self.controller, MESSAGE_BYTES_MAX).await?;
            match screen.admit(&mut response)? {
                Verdict::Skip => continue,
                Verdict::Entry => entries += 1,
                Verdict::Reference => {}
                Verdict::Result => has_result = true,
            }
            self.library.write_all(&response).await.map_err(NoFrame::Io)?;
        }
        Ok(self.library.flush().await.map_err(NoFrame::Io)?)
    }

    /// Whether the controller has neither closed the connection nor sent anything since the last exchange.
    pub(crate) fn is_quiet(&mut self) -> bool {
        self.controller.fill_buf().now_or_never().is_none()
    }
}

impl From<NoFrame> for Failure {
    fn from(none: NoFrame) -> Self {
        match none {
            NoFrame::Closed => Self::Closed("by the controller".to_owned()),
            NoFrame::Io(error) => Self::Closed(error.to_string()),
            NoFrame::Malformed(what) => Self::Malformed(what),
        }
    }
}

impl From<Malformed> for Failure {
    fn from(malformed: Malformed) -> Self {
        Self::Malformed(malformed.0)
    }
}
