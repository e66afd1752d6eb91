//! `quorate machine token`: tokens with which machines enrol.

use clap::Subcommand;
use quorate_api::{CreateMachineToken, CreatedMachineToken, MachineToken, endpoints};
use quorate_message::{counted, utc};

use crate::{
    Context,
    api::Api,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    listing::Listing,
    output::{Table, now_ms},
};

#[derive(Debug, Subcommand)]
pub(super) enum Action {
    /// Create a machine token, and print the installation command
    Create {
        /// Name or ID of the machine client that the machines will belong to
        #[arg(long)]
        client: String,
        /// How many machines can enrol with it [default: 1]
        #[arg(long, value_name = "N")]
        uses: Option<u32>,
        /// How long the machine token is valid [default: 1d]
        #[arg(long = "lifetime", alias = "lifetime-s", duration = Span::<u64>::of(Seconds))]
        lifetime_s: Option<u64>,
        /// Address that machines connect to; repeat for more [default: every node]
        #[arg(long = "address", value_name = "URL")]
        servers: Vec<String>,
    },
    /// List machine tokens. Their secret values are not shown
    List(Listing),
    /// Revoke a machine token. Machines that have enrolled with it keep working
    Revoke {
        /// ID of the machine token, as shown by `quorate machine token list`
        #[arg(value_name = "MACHINE_TOKEN")]
        id: String,
    },
}

impl Action {
    pub(super) async fn perform(self, context: &Context, api: &Api) -> Done {
        match self {
            Self::Create {
                client,
                uses,
                lifetime_s,
                servers,
            } => {
                let create = CreateMachineToken {
                    client,
                    uses,
                    lifetime_s,
                    servers,
                };
                let created = api.tell(endpoints::CREATE_MACHINE_TOKEN, &[], &create).await?;
                context.format.show(&created, instructions);
            }
            Self::List(listing) => listing.show(api, endpoints::LIST_MACHINE_TOKENS, &[], table).await?,
            Self::Revoke { id } => {
                api.order(endpoints::REVOKE_MACHINE_TOKEN, &[&id]).await?;
                context.done(format!("Revoked machine token {id}. Enrolled machines keep working."));
            }
        }
        Ok(())
    }
}

fn instructions(created: &CreatedMachineToken) -> String {
    let token = &created.machine_token;
    format!(
        "Machine token {} is valid for {} until {} UTC.\n\
         It is shown only this once. On Windows, run as an administrator:\n\n  {}\n",
        token.id,
        counted(token.uses_left, "machine"),
        utc(token.expires_ms),
        created.command.expose()
    )
}

fn table(tokens: &[MachineToken]) -> String {
    Table::of(tokens)
        .column("MACHINE TOKEN", |token| &token.id)
        .column("CLIENT", |token| &token.client)
        .column("STATE", state)
        .column("USES LEFT", |token| token.uses_left)
        .column("EXPIRES (UTC)", |token| utc(token.expires_ms))
        .render("No machine tokens. Create one: quorate machine token create --client NAME")
}

fn state(token: &MachineToken) -> &'static str {
    match token.uses_left {
        0 => "used up",
        _ if token.expires_ms <= now_ms() => "expired",
        _ => "valid",
    }
}
