use minicbor::{Decode, Encode};

/// What a registration code was issued for. Codes of earlier levels have none, and so are never reminded of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Invitation {
    /// It was emailed, for a first token.
    #[n(0)]
    Mailed {
        /// How many scheduled reminders have followed.
        #[n(0)]
        reminders: u8,
    },
    /// It leads to a token in place of a lost one.
    #[n(1)]
    Replacement,
    /// It waits until a message gateway has room for its email.
    #[n(2)]
    Queued {
        /// Whether an earlier email was sent.
        #[n(0)]
        is_reminder: bool,
        /// How often no gateway has taken this email.
        #[n(1)]
        failures: u8,
    },
}

/// When users are reminded of an emailed invitation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Reminders {
    /// The number of reminders for each invitation; 0 for none.
    #[n(0)]
    pub count: u8,
    /// The days between two emails.
    #[n(1)]
    pub interval_days: u8,
}

impl Default for Reminders {
    fn default() -> Self {
        Reminders {
            count: 2,
            interval_days: 3,
        }
    }
}
