//! `quorate join-token`: tokens with which new nodes join the cluster.

use clap::{Args, Subcommand};
use quorate_api::{CreateJoinToken, CreatedJoinToken, JoinToken, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Connection,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    listing::Listing,
    names::Nodes,
    output::{Table, duration, now_ms},
};

/// Manage join tokens, which allow new nodes to join the cluster
#[derive(Debug, Args)]
#[command(after_help = "\
A join token can be used once, by one node, before it expires. It authenticates
both sides: the new node verifies that it is joining your cluster, and the
cluster verifies that you authorised the node.

Examples:
  quorate join-token create             # prints the command for the new machine
  quorate join-token create --lifetime 10m
  quorate join-token list
  quorate join-token delete j-00c0ffee00c0ffee")]
pub struct JoinTokenCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create a join token, and print the command for the new machine
    Create {
        /// How long the join token is valid [default: 1h]
        #[arg(long = "lifetime", alias = "lifetime-s", duration = Span::<u64>::of(Seconds))]
        lifetime_s: Option<u64>,
        /// Address that the new node connects to [default: this node's cluster address]
        #[arg(long, value_name = "HOST:PORT")]
        address: Option<String>,
        /// Only allow joining as a witness, so that the join token cannot be used to get the application key
        #[arg(long)]
        witness: bool,
    },
    /// List join tokens. Their secret values are not shown
    List(Listing),
    /// Delete a join token so that it cannot be used. Fails if a node has already joined with it
    Delete {
        /// ID of the join token (j-…), as shown by `quorate join-token list`
        #[arg(value_name = "JOIN_TOKEN")]
        id: String,
    },
}

impl JoinTokenCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::Delete { id } => {
                api.order(endpoints::DELETE_JOIN_TOKEN, &[&id]).await?;
                context.done(format!("Deleted join token {id}. No node has joined with it."));
                Ok(())
            }
            Action::List(listing) => {
                let found = listing
                    .fetch(&api, endpoints::LIST_JOIN_TOKENS, &[], |page| page)
                    .await?;
                let nodes = Nodes::for_output(&api).await;
                found.show(&api, |tokens| table(tokens, &nodes));
                Ok(())
            }
            Action::Create {
                lifetime_s,
                address,
                witness,
            } => {
                let create = CreateJoinToken {
                    lifetime_s,
                    address,
                    witness,
                };
                let made = api.tell(endpoints::CREATE_JOIN_TOKEN, &[], &create).await?;
                context.format.show(&made, created);
                Ok(())
            }
        }
    }
}

fn created(made: &CreatedJoinToken) -> String {
    let lifetime = duration(made.join_token.expires_ms.saturating_sub(now_ms()));
    let command = made.command.expose();
    format!("Run this on the new machine, once, within {lifetime}:\n\n  {command}\n")
}

fn state(token: &JoinToken, nodes: &Nodes) -> String {
    match token.spent_by {
        Some(node) => format!("used by node {}", nodes.name(node)),
        None if token.expires_ms <= now_ms() => "expired".to_owned(),
        None => "valid".to_owned(),
    }
}

fn table(tokens: &[JoinToken], nodes: &Nodes) -> String {
    Table::of(tokens)
        .column("JOIN TOKEN", |token| &token.id)
        .column("STATE", |token| state(token, nodes))
        .column("EXPIRES (UTC)", |token| utc(token.expires_ms))
        .render("No join tokens. Create one: quorate join-token create")
}
