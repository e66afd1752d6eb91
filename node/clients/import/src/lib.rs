//! Imports users and tokens from other products, in the same way for the command line and the console.
//!
//! ```text
//! formats::read ─► Plan::new ─► Plan::look ─► Plan::apply
//!                  rows for     the dry run   users and tokens,
//!                  the API                    then reply rules
//! ```
//!
//! [`formats`] reads and writes the files, and is pure. Everything else goes through the API of one node, the
//! [`Destination`]. Nothing is written before [`Plan::apply`] has sent all rows. What exists already stays unchanged,
//! so an import that has stopped can be repeated.
//!
//! [`clients`] reads RADIUS clients, with the same readers for text and tables.

#![forbid(unsafe_code)]

pub mod clients;
mod destination;
pub mod exported;
pub mod formats;
pub mod limits;
mod passwords;
mod pins;
mod replies;
mod rows;
mod send;
mod warnings;

use quorate_api::ReplyRuleSettings;
use quorate_core::{Channel, PasswordRules};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::formats::{Import, Report};

pub use destination::{Destination, ErrorImpact, Phase};
pub use passwords::password_rules;
pub use rows::{Omitted, OutgoingRow};
pub use send::send;
pub use warnings::Warning;

/// What a file would bring in.
pub struct Plan {
    pub rows: Vec<OutgoingRow>,
    pub report: Report,
    pub omitted: Omitted,
    replies: Vec<ReplyRuleSettings>,
}

/// What the administrator has chosen to import.
#[derive(Default)]
pub struct Choices {
    /// The channels for which addresses become factors.
    pub channels: Vec<Channel>,
    /// Whether the PIN of a token becomes the password of a local owner who has none.
    pub pins_as_passwords: bool,
}

/// The result of an import. Scripts rely on these names.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ImportResult {
    pub users_created: u64,
    pub users_there_before: u64,
    pub tokens_created: u64,
    pub tokens_there_before: u64,
    pub reply_rules_created: u64,
    pub reply_rules_there_before: u64,
    /// Passwords whose hash cannot be verified; their users need a new one.
    pub passwords_left_out: u64,
    pub rows_wrong: usize,
    /// Rows that were valid, but could not be imported in the end: how many, and the first of them with the reason.
    pub left_out: u64,
    pub first_left_out: Vec<(String, String)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
}

impl Plan {
    /// Checks what can be checked without a node.
    pub fn new(mut import: Import, rules: &PasswordRules, choices: &Choices, now_ms: u64) -> Self {
        passwords::judge(&mut import, rules);
        pins::settle(&mut import, choices.pins_as_passwords);
        let replies = std::mem::take(&mut import.replies);
        let (rows, mut report, omitted) = rows::rows_of(import, &choices.channels, now_ms);
        let replies = replies::rules_of(replies, &mut report);
        Self {
            rows,
            report,
            omitted,
            replies,
        }
    }

    /// What the import loses, and where existing users differ from the file.
    pub fn warnings(&self) -> Vec<Warning> {
        warnings::of(&self.report)
    }

    /// Has the node check all rows without keeping them. Invalid ones are marked in the report and removed.
    ///
    /// # Errors
    /// The node does not answer, or refuses the request.
    pub async fn look<D: Destination>(&mut self, api: &D) -> Result<(), D::Error> {
        send::look(api, &mut self.rows, &mut self.report).await
    }

    /// Creates everything.
    ///
    /// # Errors
    /// As [`send()`].
    pub async fn apply<D: Destination>(mut self, api: &D, skip_wrong: bool) -> Result<ImportResult, D::Error> {
        let made = send(api, &self.rows, &mut self.report, skip_wrong).await?;
        let replies = replies::send(api, &self.replies).await?;
        let left_out = made.first_left_out.into_iter().map(|one| (one.subject, one.why));
        Ok(ImportResult {
            users_created: made.users_created,
            users_there_before: made.users_there,
            tokens_created: made.tokens_created,
            tokens_there_before: made.tokens_there,
            reply_rules_created: replies.created,
            reply_rules_there_before: replies.there,
            passwords_left_out: self.omitted.passwords,
            rows_wrong: self.report.totals().wrong,
            left_out: made.left_out + replies.left_out,
            first_left_out: left_out.chain(replies.first_left_out).collect(),
            warnings: self.warnings(),
        })
    }
}

/// The content of a key file without the mark by which Notepad announces UTF-8.
pub fn unmarked(key: &[u8]) -> Zeroizing<Vec<u8>> {
    Zeroizing::new(key.strip_prefix("\u{feff}".as_bytes()).unwrap_or(key).to_vec())
}
