//! The options `--preview` and `--allow-lockout`, and the texts of previews and warnings.

use clap::Args;
use quorate_api::{LockoutQuery, Lockouts};
use quorate_message::counted;

use crate::{commands::weakest, output::Table};

/// How to handle a change that could lock out users.
#[derive(Debug, Args)]
pub struct LockoutOptions {
    /// Do not make the change. Show which users it would lock out, and which logins it would weaken
    #[arg(long, global = true, conflicts_with = "allow_lockout")]
    preview: bool,
    /// Make the change even if it locks out users
    #[arg(long, global = true)]
    allow_lockout: bool,
}

impl LockoutOptions {
    /// Whether nothing is to be changed.
    pub fn is_preview(&self) -> bool {
        self.preview
    }

    /// The options as the API takes them.
    pub fn query(&self) -> LockoutQuery {
        LockoutQuery {
            preview: self.preview,
            allow_lockout: self.allow_lockout,
            // `Api` adds it to every change.
            confirm_within_ms: None,
        }
    }
}

/// The users whom a change would lock out, and the ways in that it would weaken.
pub fn text(found: &Lockouts) -> String {
    match &found.weakened {
        Some(weakened) => format!("{}\n\n{}", locked_out(found), weakest::preview(weakened)),
        None => locked_out(found),
    }
}

/// The warning after a change that has locked out these users.
pub fn warning(found: &Lockouts) -> String {
    let mut names = Vec::from_iter(found.first.iter().map(|lockout| lockout.user.as_str()));
    if found.would_lock_out > names.len() as u64 {
        names.push("…");
    }
    let users = counted(found.would_lock_out, "user");
    format!("warning: this change locked out {users}: {}", names.join(", "))
}

fn locked_out(found: &Lockouts) -> String {
    if found.would_lock_out == 0 {
        return "The change would lock out no one.".to_owned();
    }
    let table = Table::of(&found.first)
        .column("USER", |lockout| &lockout.user)
        .column("WOULD LOSE ACCESS TO", |lockout| &lockout.application)
        .render("");
    let named = found.first.len() as u64;
    let rest = match found.would_lock_out.saturating_sub(named) {
        0 => String::new(),
        rest => format!("\n… and {rest} more"),
    };
    let users = counted(found.would_lock_out, "user");
    format!("The change would lock out {users} who can log in now:\n{table}{rest}")
}
