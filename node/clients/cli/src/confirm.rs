//! Asks for confirmation before something that cannot be undone.

use clap::Args;

use crate::{
    exit::{Done, Failure},
    terminal,
};

/// The `--yes` option of a command that only asks at a terminal.
#[derive(Debug, Args)]
pub struct Confirm {
    /// Do not ask for confirmation. Scripts without a terminal are never asked
    #[arg(long)]
    yes: bool,
}

impl Confirm {
    /// Asks for confirmation if standard input is a terminal.
    ///
    /// # Errors
    /// The answer was not `yes`.
    pub fn ask(&self, what_happens: &str) -> Done {
        confirm(self.yes || !terminal::is_interactive(), what_happens)
    }
}

/// Asks for confirmation unless `yes` is set. Without a terminal, this fails: a script has to pass `--yes`.
pub(crate) fn confirm(yes: bool, what_happens: &str) -> Done {
    if yes {
        return Ok(());
    }
    let answer = terminal::ask(&format!("{what_happens}\nType yes to continue"), "in a script: --yes")?;
    match answer.as_str() {
        "yes" => Ok(()),
        _ => Err(Failure::refused("not confirmed; nothing was changed")),
    }
}
