//! Notices of changed passwords and factors. They are queued by the same log entry as their change, and wait in the
//! state until the leader has sent them.

use minicbor::{Decode, Decoder, Encode, decode};

use crate::{
    command::Command,
    commands::decide::{Decided, decide},
    stored::{
        event::{Event, MessageEvent},
        state::{Notice, State},
    },
    values::{
        ids::{CodeId, Stamp},
        outcome::{Field, Outcome, Refusal, Verdict},
        require::{is_sealed, require},
    },
};

/// The number of [`Command::WithNotices`].
const TAG: u32 = 460;

/// Another command, and the notices to send if it takes effect. Issued in place of that command.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct WithNotices {
    #[cbor(n(0), decode_with = "decode_plain")]
    pub command: Box<Command>,
    #[n(1)]
    pub notices: Vec<Notice>,
}

/// Takes a notice out of the queue. Issued by the node that has sent it. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SettleNotice {
    #[n(0)]
    pub id: CodeId,
}

impl WithNotices {
    pub(crate) fn decide(&self, state: &State, stamp: Stamp) -> Result<Decided, Refusal> {
        require(self.notices.iter().all(|it| is_sealed(&it.content)), Field::Verifier)?;
        let mut decided = decide(state, stamp, &self.command)?;
        // A repeated command has no events.
        if decided.outcome.is_success() && !decided.events.is_empty() {
            let queued = self.notices.iter().cloned().map(MessageEvent::NoticeQueued);
            decided.events.extend(queued.map(Event::Message));
        }
        Ok(decided)
    }
}

impl SettleNotice {
    pub(crate) fn decide(&self, state: &State) -> Decided {
        let settled = Event::Message(MessageEvent::NoticeSettled(self.id));
        Decided::done(state.revision(), vec![settled])
    }
}

impl Outcome {
    /// Whether the command has done what it was meant to. A verdict that is only repeated has not.
    pub fn is_success(&self) -> bool {
        match self {
            Outcome::Done { .. } | Outcome::Queued { .. } | Outcome::Node(_) => true,
            Outcome::Verdict { verdict, replayed } => *verdict == Verdict::Accept && !replayed,
            Outcome::Refused(_) | Outcome::ChangeRefused { .. } => false,
        }
    }
}

/// Refuses nesting, which could exhaust the stack.
fn decode_plain<C>(decoder: &mut Decoder<'_>, context: &mut C) -> Result<Box<Command>, decode::Error> {
    let mut ahead = decoder.clone();
    match ahead.array().and_then(|_| ahead.u32())? {
        TAG => Err(decode::Error::message("commands with notices cannot be nested")),
        _ => decoder.decode_with(context),
    }
}
