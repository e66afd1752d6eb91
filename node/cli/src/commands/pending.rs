//! `quorate confirm` and `quorate pending`: changes that are undone automatically unless they are confirmed.

use clap::{Args, Subcommand};
use quorate_api::{PendingChange, endpoints};

use crate::{
    Context,
    api::{Api, Connection},
    exit::{Done, Exit, Failure},
    output::{Table, duration, now_ms},
    times,
};

/// Whether changes have to be confirmed.
#[derive(Debug, Args)]
pub struct Within {
    /// Undo the change automatically after this time (30s, 10m, 2h) unless you run `quorate confirm`
    #[arg(long, global = true, value_name = "DURATION", value_parser = within_ms)]
    confirm_within: Option<u64>,
}

impl Within {
    pub fn is_given(&self) -> bool {
        self.confirm_within.is_some()
    }

    /// The API, with changes that have to be confirmed if that was requested.
    pub fn over(&self, api: Api) -> Api {
        api.until_confirmed(self.confirm_within)
    }
}

/// Confirm a change made with --confirm-within
///
/// The ID is optional if only one change is pending.
#[derive(Debug, Args)]
#[command(after_help = "\
Example, for a change that could lock out users:
  quorate rule change admins --application strict --confirm-within 10m
  quorate confirm                # otherwise undone after 10 minutes")]
pub struct Confirm {
    /// ID of the change, as in `quorate pending list`
    id: Option<String>,
    #[command(flatten)]
    at: Connection,
}

impl Confirm {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let id = which(&api, self.id).await?;
        let kept = api.ask(endpoints::CONFIRM_CHANGE, &[&id]).await?;
        context.done(format!("Confirmed {} {}.", kept.change, kept.name));
        Ok(())
    }
}

/// Manage pending changes, which are undone unless they are confirmed
#[derive(Debug, Args)]
pub struct PendingCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List pending changes and the time left to confirm them
    List,
    /// Undo a pending change now. The ID is optional if only one change is pending
    Undo { id: Option<String> },
}

impl PendingCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::List => {
                let waiting = api.ask(endpoints::LIST_PENDING_CHANGES, &[]).await?.items;
                context.format.show(&waiting, |waiting| table(waiting));
            }
            Action::Undo { id } => {
                let id = which(&api, id).await?;
                let gone = api.ask(endpoints::TAKE_BACK_CHANGE, &[&id]).await?;
                context.done(format!("Undid {} {}.", gone.change, gone.name));
            }
        }
        Ok(())
    }
}

/// The given ID, or that of the only pending change.
async fn which(api: &Api, named: Option<String>) -> Done<String> {
    if let Some(id) = named {
        return Ok(id);
    }
    let waiting = api.ask(endpoints::LIST_PENDING_CHANGES, &[]).await?.items;
    match waiting.as_slice() {
        [only] => Ok(only.id.clone()),
        [] => Err(Failure::new(Exit::NotFound, "no change is pending")),
        several => {
            let failure = Failure::refused("several changes are pending; choose one by its ID");
            let line = |pending: &PendingChange| format!("{}: {} {}", pending.id, pending.change, pending.name);
            Err(failure.with_advice(several.iter().map(line).collect()))
        }
    }
}

/// Pending changes, as a table.
pub fn table(waiting: &[PendingChange]) -> String {
    Table::of(waiting)
        .column("ID", |pending| &pending.id)
        .column("CHANGE", |pending| &pending.change)
        .column("NAME", |pending| &pending.name)
        .column("BY", |pending| &pending.actor)
        .column("UNDONE IN", time_left)
        .render("No pending changes.")
}

fn time_left(pending: &PendingChange) -> String {
    duration(pending.until_ms.saturating_sub(now_ms()))
}

/// Tells how to confirm a change that was just made.
pub fn announcement(pending: &PendingChange) -> String {
    let (left, id) = (time_left(pending), &pending.id);
    format!("note: this change will be undone in {left} unless you confirm it: quorate confirm {id}")
}

fn within_ms(typed: &str) -> Result<u64, &'static str> {
    let within_ms = times::duration_ms(typed).filter(|_| !typed.ends_with('d'));
    within_ms.ok_or("expected a number with s, m or h, such as 10m")
}

#[cfg(test)]
mod tests {
    use super::within_ms;

    #[test]
    fn a_time_has_a_unit() {
        assert_eq!(within_ms("2s"), Ok(2_000));
        assert_eq!(within_ms("10m"), Ok(600_000));
        assert_eq!(within_ms("24h"), Ok(86_400_000));
        for wrong in [
            "",
            "10",
            "m",
            "10 m",
            "1d",
            "-1s",
            "99999999999999999999s",
            "18446744073709551615h",
        ] {
            assert!(within_ms(wrong).is_err(), "{wrong}");
        }
    }
}
