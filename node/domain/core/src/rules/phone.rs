//! What a phone shows about a login, and the texts that it signs: byte for byte the same on the phone and on the node.
//!
//! A text is a list of parts. Each has its length in bytes in front (`7:approve`) and a line feed at the end, so that
//! no name can be mistaken for two. The first part states the purpose of the text, so a signature is not valid for any
//! other.

use std::fmt::Write;

use crate::{
    stored::{
        records::{PhoneQuestion, Token, WaitingLogin},
        state::State,
    },
    values::ids::{CodeId, TokenId, UserId},
};

/// Signed in place of the number, with a denial that the user reports.
pub const REPORT: &str = "report";

/// A question, as a phone shows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shown {
    /// The question's ID.
    pub question: CodeId,
    /// The user whose login it is said to be.
    pub user: String,
    /// The client that the user logs in through.
    pub client: String,
    /// The application that the user logs in to.
    pub application: String,
    /// The user's location, as the client reports it; may be empty.
    pub station: String,
    /// When it was asked, in ms since 1970.
    pub asked_ms: u64,
    /// Whether the login shows a number that has to be entered on the phone.
    pub is_numbered: bool,
    /// Whether the login is another user's, and the phone's owner is asked to approve it.
    pub is_approval: bool,
}

impl Shown {
    /// The question that the phone was asked last, answered or not.
    pub fn of(state: &State, phone: &Token) -> Option<Shown> {
        let sent = state.sent_code(phone.id)?;
        Shown::new(state, sent.id, phone.user, sent.question.as_ref()?)
    }

    /// A login that waits for approval.
    pub fn of_waiting(state: &State, waiting: &WaitingLogin) -> Option<Shown> {
        Some(Shown {
            is_approval: true,
            ..Shown::new(state, waiting.id, waiting.user, &waiting.question)?
        })
    }

    fn new(state: &State, question: CodeId, user: UserId, asked: &PhoneQuestion) -> Option<Shown> {
        let (client, application) = match asked.is_about_call() {
            true => ("helpdesk", "caller identification"),
            false => (
                &*state.client(asked.client)?.name,
                &*state.application(asked.application)?.name,
            ),
        };
        Some(Shown {
            question,
            user: state.user(user)?.name.to_string(),
            client: client.to_owned(),
            application: application.to_owned(),
            station: asked.station.to_string(),
            asked_ms: asked.asked_ms,
            is_numbered: asked.is_numbered,
            is_approval: false,
        })
    }

    /// The text to sign for an answer: everything that was shown, whether the login is the user's, and the number,
    /// which is empty if there is none.
    pub fn answered(&self, phone: TokenId, is_approved: bool, number: &str) -> String {
        text(&[
            "quorate phone answers",
            &phone.to_string(),
            &self.question.to_string(),
            &self.user,
            &self.client,
            &self.application,
            &self.station,
            &self.asked_ms.to_string(),
            match (self.is_approval, self.is_numbered) {
                (true, _) => "approval",
                (false, true) => "numbered",
                (false, false) => "plain",
            },
            if is_approved { "approve" } else { "deny" },
            number,
        ])
    }
}

/// The text to sign for an enrolment; `key` is the public key in hexadecimal.
pub fn enrols(phone: TokenId, key: &str) -> String {
    text(&["quorate phone enrols", &phone.to_string(), key])
}

/// The text to sign to fetch the phone's question; `at_ms` is the current time, in ms since 1970.
pub fn listens(phone: TokenId, at_ms: u64) -> String {
    text(&["quorate phone listens", &phone.to_string(), &at_ms.to_string()])
}

/// The text to sign for the QR code of a login; `code` is what follows `quorate-login:` in it.
pub fn scans(phone: TokenId, at_ms: u64, code: &str) -> String {
    text(&["quorate phone scans", &phone.to_string(), &at_ms.to_string(), code])
}

/// The text to sign for a subscription to Web Push. Without one, `endpoint` and `key` are empty.
pub fn subscribes(phone: TokenId, at_ms: u64, endpoint: &str, key: &str) -> String {
    text(&[
        "quorate phone subscribes",
        &phone.to_string(),
        &at_ms.to_string(),
        endpoint,
        key,
    ])
}

fn text(parts: &[&str]) -> String {
    parts.iter().fold(String::new(), |mut text, part| {
        writeln!(text, "{}:{part}", part.len()).expect("invariant: writing to memory does not fail");
        text
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_name_can_be_taken_for_two() {
        let shown = |client: &str, application: &str| Shown {
            question: CodeId(1),
            user: "alice".into(),
            client: client.into(),
            application: application.into(),
            station: String::new(),
            asked_ms: 5,
            is_numbered: false,
            is_approval: false,
        };
        let one = shown("vpn", "door\n3:vpn").answered(TokenId(2), true, "");
        let other = shown("vpn\n4:door", "vpn").answered(TokenId(2), true, "");
        assert_ne!(one, other);
        assert_eq!(
            listens(TokenId(2), 5),
            "21:quorate phone listens\n18:t-0000000000000002\n1:5\n"
        );
    }
}
