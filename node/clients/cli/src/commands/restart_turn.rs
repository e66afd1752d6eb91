//! `quorate restart-turn`: lets machines that update themselves restart one at a time.

use clap::{Args, Subcommand};
use quorate_api::{endpoints, upgrade::EndRestartTurn};

use crate::{Context, api::Connection, exit::Done};

/// Coordinate restarts, so that only one node is down at a time
///
/// A node takes the turn before it restarts, and ends it afterwards. The turn does not expire: if a node does not come
/// back from an update, no other node installs that update.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate restart-turn take && reboot
  quorate restart-turn end             # when the machine is back")]
pub struct RestartTurnCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show which node has the turn
    Show,
    /// Take the turn for this node. Fails if another node has it or is unhealthy
    Take,
    /// End this node's turn. Fails until this node is healthy
    End {
        /// End the turn even if another node has it, or if the node is unhealthy
        #[arg(long)]
        force: bool,
    },
}

impl RestartTurnCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let turn = match self.action {
            Action::Show => api.ask(endpoints::SHOW_RESTART_TURN, &[]).await?,
            Action::Take => api.ask(endpoints::TAKE_RESTART_TURN, &[]).await?,
            Action::End { force } => {
                api.tell(endpoints::END_RESTART_TURN, &[], &EndRestartTurn { force })
                    .await?
            }
        };
        context.format.show(&turn, |turn| {
            format!("{} has the turn to restart.", turn.name.as_deref().unwrap_or("No node"))
        });
        Ok(())
    }
}
