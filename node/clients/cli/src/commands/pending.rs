//! `quorate pending`: changes that are undone automatically unless they are confirmed.

use clap::{Args, Subcommand};
use quorate_api::{PendingChange, endpoints};

use crate::{
    Context,
    api::{Api, Connection},
    durations::{DurationArg, Span},
    exit::{Done, Exit, Failure},
    names,
    output::{Table, duration, now_ms},
};

/// Whether changes have to be confirmed.
#[derive(Debug, Args)]
pub struct Within {
    /// Undo the change automatically after this time (30s, 10m, 2h) unless you run `quorate pending confirm`
    #[arg(long, global = true, duration = Span::<u64>::ms(None).within(1..=u64::MAX))]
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
#[derive(Debug, Args)]
pub struct Confirm {
    /// ID of the change, as in `quorate pending list`
    id: Option<String>,
    #[command(flatten)]
    at: Connection,
}

impl Confirm {
    /// The released spelling of `quorate pending confirm`.
    pub async fn perform(self, context: &Context) -> Done {
        let (at, action) = (self.at, Action::Confirm { id: self.id });
        PendingCommand { at, action }.perform(context).await
    }
}

/// Manage pending changes, which are undone unless they are confirmed
#[derive(Debug, Args)]
#[command(after_help = "\
Example, for a change that could lock out users:
  quorate rule set admins --application strict --confirm-within 10m
  quorate pending confirm        # otherwise undone after 10 minutes")]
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
    /// Keep a change made with --confirm-within. The ID is optional if only one change is pending
    Confirm { id: Option<String> },
    /// Undo a pending change now. The ID is optional if only one change is pending
    Undo { id: Option<String> },
}

impl PendingCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::List => {
                let mut waiting = api.ask(endpoints::LIST_PENDING_CHANGES, &[]).await?.items;
                names::for_output(&api, waiting.iter_mut().map(|it| &mut it.actor).collect()).await;
                context.format.show(&waiting, |waiting| table(waiting));
            }
            Action::Confirm { id } => {
                let id = which(&api, id).await?;
                let kept = api.ask(endpoints::CONFIRM_CHANGE, &[&id]).await?;
                context.done(format!("Confirmed {} {}.", kept.change, kept.name));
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

/// Tells how to confirm a change that was just made, given the changes that were pending before and after it.
pub fn announcement(before: &[PendingChange], after: &[PendingChange]) -> Option<String> {
    let is_new = |pending: &&PendingChange| before.iter().all(|earlier| earlier.id != pending.id);
    match Vec::from_iter(after.iter().filter(is_new)).as_slice() {
        [] => None,
        [own] => {
            let (left, id) = (time_left(own), &own.id);
            Some(format!(
                "note: this change will be undone in {left} unless you confirm it: quorate pending confirm {id}"
            ))
        }
        // Someone else made a change at the same time.
        _ => {
            Some("note: this change will be undone unless you confirm it; to find its ID: quorate pending list".into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pending(id: &str) -> PendingChange {
        PendingChange {
            id: id.to_owned(),
            change: "change_rule".into(),
            object: "r-1".into(),
            name: "guests".into(),
            actor: "uid 0".into(),
            changed_ms: 0,
            until_ms: 0,
            revision: 1,
        }
    }

    #[test]
    fn only_a_change_that_was_not_pending_before_is_announced() {
        let all = ["p-1", "p-2"].map(pending);
        assert_eq!(announcement(&all, &all), None);
        let own = announcement(&all[1..], &all).unwrap();
        assert!(own.ends_with("quorate pending confirm p-1"), "{own}");
        let unclear = announcement(&[], &all).unwrap();
        assert!(unclear.ends_with("quorate pending list"), "{unclear}");
    }
}
