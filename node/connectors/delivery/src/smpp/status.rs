//! What a `command_status` (SMPP 3.4 section 5.1.3) means for the message, and an explanation for the operator.
//!
//! Any status other than ESME_ROK means that the request was not carried out, with two exceptions: ESME_RSYSERR and
//! ESME_RUNKNOWNERR report a server error that may have happened before or after the message was queued, like a plain
//! HTTP 500.

use quorate_message::{Message, msg};
use rusmpp_core::CommandStatus;

use crate::{
    attempt::{AttemptError, Blame},
    limits::REFUSED_RETRY,
};

/// Why the server refused the bind. Nothing of a message was sent.
pub(super) fn bind_refusal(status: CommandStatus) -> AttemptError {
    let answer = describe("bind_transmitter", status);
    match status {
        CommandStatus::EsmeRthrottled | CommandStatus::EsmeRmsgqful => postponed(answer, Blame::Busy),
        // A session of another node, or one that the server has not noticed to be closed.
        CommandStatus::EsmeRalybnd => postponed(answer, Blame::Gateway),
        CommandStatus::EsmeRinvpaswd | CommandStatus::EsmeRinvsysid => AttemptError::refused(answer, Blame::Password),
        // Servers say this about a wrong password, but also about too many sessions.
        CommandStatus::EsmeRbindfail => AttemptError::refused(answer, Blame::Login),
        _ => AttemptError::refused(answer, Blame::Gateway),
    }
}

/// Why the server did not accept the message, or that its outcome is unknown.
pub(super) fn submit_refusal(status: CommandStatus) -> AttemptError {
    let answer = describe("submit_sm", status);
    let blame = match status {
        CommandStatus::EsmeRsyserr | CommandStatus::EsmeRunknownerr => return AttemptError::Uncertain(answer),
        CommandStatus::EsmeRinvdstadr => Blame::Recipient,
        CommandStatus::EsmeRinvmsglen => Blame::Message,
        CommandStatus::EsmeRthrottled | CommandStatus::EsmeRmsgqful => return postponed(answer, Blame::Busy),
        _ => Blame::Gateway,
    };
    AttemptError::refused(answer, blame)
}

fn postponed(answer: Message, blame: Blame) -> AttemptError {
    AttemptError::postponed(answer, blame, Some(REFUSED_RETRY))
}

/// `submit_sm: ESME_RTHROTTLED (0x00000058), the account …`.
fn describe(request: &str, status: CommandStatus) -> Message {
    let number = format!("{:#010X}", u32::from(status));
    let named = match status {
        CommandStatus::Other(0x400..=0x4FF) => msg::smpp_provider_status(number),
        CommandStatus::Other(_) => msg::smpp_unknown_status(number),
        named => Message::verbatim(format!("{} ({number})", name(named))),
    };
    let explained = advice(status).into_iter().fold(named, msg::listed);
    msg::with_detail(Message::verbatim(request), explained)
}

/// As written in the specification: `ESME_RINVPASWD`.
fn name(status: CommandStatus) -> String {
    format!("{status:?}").to_uppercase().replacen("ESME", "ESME_", 1)
}

fn advice(status: CommandStatus) -> Option<Message> {
    Some(match status {
        CommandStatus::EsmeRinvmsglen => msg::smpp_message_too_long(),
        CommandStatus::EsmeRinvbndsts => msg::smpp_may_not_send(),
        CommandStatus::EsmeRalybnd => msg::smpp_no_more_sessions(),
        CommandStatus::EsmeRsyserr => msg::smpp_server_error(),
        CommandStatus::EsmeRinvsrcadr => msg::smpp_sender_refused(),
        CommandStatus::EsmeRinvsrcton => msg::smpp_setting_refused("sender.ton"),
        CommandStatus::EsmeRinvsrcnpi => msg::smpp_setting_refused("sender.npi"),
        CommandStatus::EsmeRinvdstadr => msg::smpp_number_invalid(),
        CommandStatus::EsmeRinvdstton => msg::smpp_setting_refused("destination.ton"),
        CommandStatus::EsmeRinvdstnpi => msg::smpp_setting_refused("destination.npi"),
        CommandStatus::EsmeRbindfail => msg::smpp_bind_failed(),
        CommandStatus::EsmeRinvpaswd => msg::smpp_setting_wrong("password"),
        CommandStatus::EsmeRinvsysid => msg::smpp_setting_wrong("system_id"),
        CommandStatus::EsmeRinvsystyp => msg::smpp_setting_wrong("system_type"),
        CommandStatus::EsmeRmsgqful => msg::smpp_queue_full(),
        CommandStatus::EsmeRthrottled => msg::smpp_throttled(),
        CommandStatus::EsmeRsubmitfail => msg::smpp_submit_failed(),
        CommandStatus::EsmeRinvesmclass => msg::smpp_long_message_refused("message_payload"),
        CommandStatus::EsmeRinvtlvstream | CommandStatus::EsmeRtlvnotallwd => msg::smpp_long_message_refused("udh"),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The cause of a refusal, or `None` if the outcome is unknown.
    fn submitted(status: u32) -> (Option<Blame>, String) {
        match submit_refusal(CommandStatus::from(status)) {
            AttemptError::Refused { answer, blame, .. } => (Some(blame), answer.to_string()),
            AttemptError::Uncertain(answer) => (None, answer.to_string()),
            AttemptError::Broken(reason) => panic!("{reason}"),
        }
    }

    #[test]
    fn every_status_says_who_is_to_blame() {
        let [gateway, busy, message, recipient] =
            [Blame::Gateway, Blame::Busy, Blame::Message, Blame::Recipient].map(Some);
        for (status, wanted, told) in [
            (0x01, message, "ESME_RINVMSGLEN (0x00000001), the message is too long"),
            (0x08, None, "ESME_RSYSERR (0x00000008), internal error of the server"),
            (
                0x0A,
                gateway,
                "ESME_RINVSRCADR (0x0000000A), the account may not use this sender",
            ),
            (0x0B, recipient, "ESME_RINVDSTADR (0x0000000B), the number is not valid"),
            (0x14, busy, "ESME_RMSGQFUL (0x00000014), the server's queue is full"),
            (
                0x45,
                gateway,
                "ESME_RSUBMITFAIL (0x00000045), the server could not accept the message",
            ),
            (
                0x50,
                gateway,
                "ESME_RINVDSTTON (0x00000050), the server does not accept this destination.ton",
            ),
            (
                0x58,
                busy,
                "ESME_RTHROTTLED (0x00000058), the account exceeds its message rate: lower the gateway's rate",
            ),
            (0x63, gateway, "ESME_RINVDFTMSGID (0x00000063)"),
            (0xFF, None, "ESME_RUNKNOWNERR (0x000000FF)"),
            (0x44B, gateway, "provider-specific status (0x0000044B)"),
            (0x2000, gateway, "unknown status (0x00002000)"),
        ] {
            assert_eq!(submitted(status), (wanted, format!("submit_sm: {told}")));
        }
    }
}
