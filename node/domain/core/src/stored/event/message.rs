//! Events of messages: sent codes, questions to phones, and turns at message gateways.

use crate::{
    audit::{Entry, PhoneEntry, ReportEntry, SendEntry},
    risk::Incident,
    stored::{
        configured::GatewayId,
        records::{Dispatch, PhoneAnswer, SentCode},
        state::{Notice, SendCount, State},
    },
    values::ids::{CodeId, Fingerprint, NodeId, TokenId},
};

#[derive(Debug, Clone, PartialEq, Eq)]
#[allow(
    clippy::large_enum_variant,
    reason = "an event lives only as long as its command is applied"
)]
pub enum MessageEvent {
    /// A code became the only valid code of a token; the node that made it sends it.
    CodeQueued {
        code: SentCode,
        /// The status of its request.
        dispatch: Dispatch,
        /// The counts that the message belongs to.
        counts: Box<[SendCount]>,
        entry: SendEntry,
    },
    /// The question that one phone was just asked is put to these phones too. That is no further message.
    QuestionShared { asked: TokenId, others: Box<[TokenId]> },
    /// Another phone has answered the question of these phones.
    QuestionClosed(Box<[TokenId]>),
    /// A login with this token has used its advance code, or made it unnecessary.
    AdvanceCodeSpent(TokenId),
    /// The gateways reported the result of a message.
    MessageReported {
        /// The request that asked for the code.
        request: Fingerprint,
        /// The new status of the request.
        dispatch: Dispatch,
        entry: ReportEntry,
    },
    /// A notice waits to be sent.
    NoticeQueued(Notice),
    /// A notice no longer waits.
    NoticeSettled(CodeId),
    /// A phone answered whether a login is its user's.
    PhoneAnswered(PhoneEntry),
    /// A node sends a message through a gateway that takes only so many at a time.
    TurnTaken {
        gateway: GatewayId,
        turn: u64,
        node: NodeId,
        /// When the turn ends by itself, in ms since 1970.
        until_ms: u64,
    },
    /// That message is no longer on its way.
    TurnEnded { gateway: GatewayId, turn: u64 },
    /// A gateway with a daily limit has accepted a message.
    MessageCounted(GatewayId),
}

impl MessageEvent {
    pub(super) fn apply(&self, state: &mut State) {
        let now_ms = state.stamp().ms;
        match self {
            Self::CodeQueued {
                code,
                dispatch,
                counts,
                entry,
            } => {
                match entry.is_advance {
                    true => state.queue_advance_code(code.clone(), *dispatch, counts),
                    false => state.memory_mut().queue(code.clone(), *dispatch, counts, now_ms),
                }
                state.note_strain(dispatch.user, dispatch.token);
                state.append_audit(Entry::CodeQueued(entry.clone()));
            }
            Self::QuestionShared { asked, others } => {
                let Some(code) = state.sent_code(*asked).cloned() else {
                    return;
                };
                for phone in others {
                    state.memory_mut().put_sent_code(*phone, SentCode::clone(&code));
                }
            }
            Self::QuestionClosed(phones) => phones.iter().for_each(|it| state.memory_mut().close_question(*it)),
            Self::AdvanceCodeSpent(token) => state.drop_advance_code(*token),
            Self::MessageReported {
                request,
                dispatch,
                entry,
            } => {
                state.memory_mut().put_dispatch(*request, *dispatch, now_ms);
                state.drop_unsent_advance_code(dispatch);
                state.append_audit(Entry::MessageReported(entry.clone()));
            }
            Self::NoticeQueued(notice) => state.queue_notice(notice),
            Self::NoticeSettled(id) => state.memory_mut().notices.remove(&id.0),
            Self::PhoneAnswered(entry) => {
                state.memory_mut().answer_question(entry.token, entry.answer);
                state.note_strain(entry.user, entry.token);
                if entry.answer == PhoneAnswer::Denied && !state.is_machine_client(entry.client) {
                    state.note_incident(entry.user, Incident::DeniedPush);
                }
                state.append_audit(Entry::PhoneAnswered(entry.clone()));
            }
            Self::TurnTaken {
                gateway,
                turn,
                node,
                until_ms,
            } => state.memory_mut().turns.insert((*gateway, *turn), *node, *until_ms),
            Self::MessageCounted(gateway) => state.count_message(*gateway),
            Self::TurnEnded { gateway, turn } => state.memory_mut().turns.remove(&(*gateway, *turn)),
        }
    }
}
