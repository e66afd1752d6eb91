//! The State attribute of an EAP conversation.

use quorate_core::NodeId;

/// Distinguishes it from the State of a PAP challenge or of a proxied request.
const PREFIX: &[u8] = b"qea";

/// Random, so that no one can guess it. The owner finds it only among the conversations of the sending client.
pub(super) type ConversationId = [u8; 16];

#[derive(Clone, Copy)]
pub(super) struct EapState {
    pub owner: NodeId,
    pub conversation: ConversationId,
    /// How many packets the conversation has taken before, which tells a retransmission from the next packet.
    pub round: u8,
}

impl EapState {
    pub(super) fn read(value: &[u8]) -> Option<Self> {
        let (owner, rest) = value.strip_prefix(PREFIX)?.split_first_chunk()?;
        let (round, conversation) = rest.split_last()?;
        Some(Self {
            owner: NodeId(u64::from_be_bytes(*owner)),
            conversation: conversation.try_into().ok()?,
            round: *round,
        })
    }

    pub(super) fn to_bytes(self) -> Vec<u8> {
        [PREFIX, &self.owner.0.to_be_bytes(), &self.conversation, &[self.round]].concat()
    }
}
