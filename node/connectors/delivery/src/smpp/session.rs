//! One session with a message centre: requests, their responses, and the server's own requests in between.
//!
//! Only a response with our sequence number counts (SMPP 3.4 section 3.2); duplicate, late and unrelated PDUs are
//! ignored.

use quorate_message::msg;
use quorate_outbound::BoxStream;
use rusmpp_core::{CommandId, CommandStatus, pdus::borrowed::Pdu};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::pdu::{HEADER_BYTES, Header, Octets, bare};
use crate::{
    attempt::{AttemptError, Blame},
    limits::{SMPP_PDU_BYTES, SMPP_PDUS},
};

pub(super) struct Session {
    stream: BoxStream,
    sequence: u32,
}

/// The response to a request.
pub(super) struct Answer {
    pub(super) status: CommandStatus,
    pub(super) body: Vec<u8>,
}

impl Session {
    pub(super) fn new(stream: BoxStream) -> Self {
        Self { stream, sequence: 0 }
    }

    /// Sends a request and waits for its response, a PDU of the type `wanted`.
    pub(super) async fn ask(
        &mut self,
        wanted: CommandId,
        request: impl FnOnce(u32) -> Octets,
    ) -> Result<Answer, AttemptError> {
        self.sequence += 1;
        self.write(&request(self.sequence)).await?;
        for _ in 0..SMPP_PDUS {
            let (header, body) = self.read().await?;
            match header.command {
                command if command == wanted && header.sequence == self.sequence => {
                    let status = header.status;
                    return Ok(Answer { status, body });
                }
                CommandId::GenericNack => self.nacked(header)?,
                command if command.is_operation() => self.reply(header).await?,
                _ => {}
            }
        }
        Err(AttemptError::Broken(msg::smpp_no_response(SMPP_PDUS)))
    }

    /// Ends the session (section 4.2).
    pub(super) async fn unbind(&mut self) -> Result<(), AttemptError> {
        let unbind = |sequence| bare(Pdu::Unbind, CommandStatus::EsmeRok, sequence);
        self.ask(CommandId::UnbindResp, unbind).await.map(drop)
    }

    /// Handles a `generic_nack` (section 4.3). It concerns our request if it has its sequence number. With sequence
    /// number 0, the server could not read the header, and it is unclear which PDU was meant.
    fn nacked(&self, header: Header) -> Result<(), AttemptError> {
        let answer = msg::smpp_not_understood(format!("{:#010X}", u32::from(header.status)));
        match header.sequence {
            0 => Err(AttemptError::Broken(answer)),
            sequence if sequence == self.sequence => Err(AttemptError::refused(answer, Blame::Gateway)),
            _ => Ok(()),
        }
    }

    /// Responds to a request from the server. A transmitter only gets `enquire_link` (section 4.11) and `unbind`.
    async fn reply(&mut self, header: Header) -> Result<(), AttemptError> {
        let (reply, status) = match header.command {
            CommandId::EnquireLink => (Pdu::EnquireLinkResp, CommandStatus::EsmeRok),
            CommandId::Unbind => (Pdu::UnbindResp, CommandStatus::EsmeRok),
            _ => (Pdu::GenericNack, CommandStatus::EsmeRinvcmdid),
        };
        self.write(&bare(reply, status, header.sequence)).await?;
        match header.command {
            CommandId::Unbind => Err(AttemptError::Broken(msg::smpp_unbound())),
            _ => Ok(()),
        }
    }

    async fn write(&mut self, octets: &Octets) -> Result<(), AttemptError> {
        self.stream.write_all(octets).await.map_err(AttemptError::lost)?;
        self.stream.flush().await.map_err(AttemptError::lost)
    }

    async fn read(&mut self) -> Result<(Header, Vec<u8>), AttemptError> {
        let mut octets = [0; HEADER_BYTES];
        self.stream.read_exact(&mut octets).await.map_err(AttemptError::lost)?;
        let invalid = |length| AttemptError::Broken(msg::smpp_invalid_length(length, HEADER_BYTES, SMPP_PDU_BYTES));
        let header = Header::read(octets).map_err(invalid)?;
        let mut body = vec![0; header.body];
        self.stream.read_exact(&mut body).await.map_err(AttemptError::lost)?;
        Ok((header, body))
    }
}
