//! Writes users as CSV: without passwords, and with hashes only on request. Tokens are written as encrypted PSKC.

use std::iter::once;

use zeroize::Zeroizing;

use crate::formats::{
    columns::Column,
    csv::push_field,
    date,
    model::{ImportedPassword, ImportedUser},
    spreadsheet::guarded,
};
use crate::limits;

/// The room that is reserved for a row, because a buffer that grows leaves copies behind.
const ROW_BYTES: usize = 160;

type Flag = (Column, fn(&ImportedUser) -> bool);

/// Restrictions that get a column if any user has them.
const FLAGS: [Flag; 3] = [
    (Column::MfaRequired, |user| user.mfa_required),
    (Column::MailSelfEnrolled, |user| user.mail_self_enrolled),
    (Column::MobileSelfEnrolled, |user| user.mobile_self_enrolled),
];

/// Whether the file contains password hashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hashes {
    /// It does. Protect the file: weak passwords can be recovered from it.
    Written,
    /// It does not.
    LeftOut,
}

/// Writes users, with a header, in UTF-8. Clear-text passwords are never written.
#[must_use]
pub fn users_csv(users: &[ImportedUser], hashes: Hashes) -> Zeroizing<String> {
    let mut text = Zeroizing::new(String::with_capacity(64 + users.len() * ROW_BYTES));
    users_csv_pieces(users, hashes).for_each(|piece| text.push_str(&piece));
    text
}

/// The same file in pieces.
pub fn users_csv_pieces(users: &[ImportedUser], hashes: Hashes) -> impl Iterator<Item = Zeroizing<String>> + Send {
    let mut header = String::from("name,domain,display_name,mail,mobile,language,groups,enabled");
    if hashes == Hashes::Written {
        header.push_str(",password_hash");
    }
    let has_ends = users.iter().any(|user| user.ends_s.is_some());
    if has_ends {
        header.push_str(",account_ends");
    }
    let flags = Vec::from_iter(FLAGS.into_iter().filter(|(_, is_set)| users.iter().any(is_set)));
    for (column, _) in &flags {
        header.push(',');
        header.push_str(column.name());
    }
    header.push('\n');
    let rows = users.chunks(limits::ROWS_PER_PIECE).map(move |users| {
        let mut text = Zeroizing::new(String::with_capacity(users.len() * ROW_BYTES));
        for user in users {
            push_user(&mut text, user, hashes);
            if has_ends {
                text.push(',');
                text.extend(user.ends_s.and_then(date::format));
            }
            for (_, is_set) in &flags {
                text.push_str(if is_set(user) { ",yes" } else { ",no" });
            }
            text.push('\n');
        }
        text
    });
    once(header.into()).chain(rows)
}

fn push_user(text: &mut String, user: &ImportedUser, hashes: Hashes) {
    push_text(text, &user.name.name);
    for field in [
        &user.name.domain,
        &user.display_name,
        &user.mail,
        &user.mobile,
        &user.language,
    ] {
        text.push(',');
        push_text(text, field.as_deref().unwrap_or_default());
    }
    text.push(',');
    let groups: Vec<&str> = user.groups.iter().map(String::as_str).collect();
    // A single group with a comma must not be read as two: a `;` at the end shows which character separates.
    let end = if groups.len() == 1 { ";" } else { "" };
    push_text(text, &(groups.join(";") + end));
    text.push_str(if user.enabled { ",yes" } else { ",no" });
    if hashes == Hashes::Written {
        text.push(',');
        if let Some(ImportedPassword::Hash(hash)) = &user.password {
            push_field(text, &hash.text);
        }
    }
}

/// Writes what a user may have chosen. A phone number computes nothing, and other programs expect it as it is.
fn push_text(row: &mut String, text: &str) {
    match text.strip_prefix('+') {
        Some(number) if number.chars().all(|digit| digit.is_ascii_digit() || digit == ' ') => push_field(row, text),
        _ => push_field(row, &guarded(text)),
    }
}
