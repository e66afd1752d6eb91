//! `quorate api-token`: bearer tokens for scripts and applications that use the API over TLS.

use clap::{Args, Subcommand};
use quorate_api::{ApiToken, CreateApiToken, CreatedApiToken, endpoints};

use crate::{
    Context,
    api::Connection,
    commands::role::RoleArg,
    confirm::Confirm,
    exit::Done,
    listing::Listing,
    names,
    objects::scope::scoped_role,
    options::{filled, given},
    output::{Table, enabled_until, facts},
    times,
};

/// Manage API tokens, the credentials of scripts and API clients
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate api-token create backup-script --role auditor   # shows the token once
  quorate api-token create hr --role admin --scope clinic # only for its users
  quorate api-token create shop --client shop             # only for its logins
  quorate api-token create prometheus --metrics           # only for /metrics
  export QUORATE_API_TOKEN=…
  quorate user list --server https://mfa-1.example.org --ca-file ca.pem")]
pub struct ApiTokenCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List API tokens by name
    List(Listing),
    /// Show an API token. Its secret value is not shown
    Show {
        /// Name or ID (k-…) of the API token
        #[arg(value_name = "API_TOKEN", id = "which")]
        which: String,
    },
    /// Create an API token. Its secret value is shown only once
    Create {
        name: String,
        /// Role of the API token. It cannot be higher than your own role
        #[arg(long, value_enum, required_unless_present_any = ["client", "metrics"])]
        role: Option<RoleArg>,
        /// Limit the role to the users in this scope; repeat for more
        #[arg(long, value_name = "SCOPE", conflicts_with_all = ["client", "metrics"])]
        scope: Vec<String>,
        /// Restrict the API token to logins through this API client
        #[arg(long, conflicts_with = "role")]
        client: Option<String>,
        /// Restrict the API token to reading /metrics
        #[arg(long, conflicts_with_all = ["role", "client"])]
        metrics: bool,
        /// End the API token at this time: a duration such as 90d, or a date in UTC
        #[arg(long, value_name = "WHEN")]
        ends: Option<String>,
    },
    /// Delete an API token. It stops working immediately
    Delete {
        /// Name or ID (k-…) of the API token
        #[arg(value_name = "API_TOKEN", id = "which")]
        which: String,
        #[command(flatten)]
        confirm: Confirm,
    },
}

impl ApiTokenCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        match self.action {
            Action::List(listing) => {
                let mut found = listing
                    .fetch(&api, endpoints::LIST_API_TOKENS, &[], |page| page)
                    .await?;
                names::for_output(&api, found.items.iter_mut().flat_map(|it| &mut it.client).collect()).await;
                found.show(&api, table);
            }
            Action::Show { which } => {
                let mut token = api.ask(endpoints::SHOW_API_TOKEN, &[&which]).await?;
                names::for_output(&api, token.client.iter_mut().collect()).await;
                context.format.show(&token, text);
            }
            Action::Create {
                name,
                role,
                scope,
                client,
                metrics,
                ends,
            } => {
                let create = CreateApiToken {
                    name,
                    role: role.map(Into::into),
                    scopes: given(scope).map(filled),
                    ends_ms: times::end_ms(ends.as_deref())?,
                    client,
                    metrics,
                };
                let mut made = api.tell(endpoints::CREATE_API_TOKEN, &[], &create).await?;
                names::for_output(&api, made.api_token.client.iter_mut().collect()).await;
                context.format.show(&made, created);
            }
            Action::Delete { which, confirm } => {
                confirm.ask(&format!("API token {which} will be deleted."))?;
                api.order(endpoints::DELETE_API_TOKEN, &[&which]).await?;
                context.done(format!("Deleted API token {which}."));
            }
        }
        Ok(())
    }
}

fn created(made: &CreatedApiToken) -> String {
    let bearer = made.bearer.expose();
    format!("{}\n\nToken, shown only this once:\n{bearer}", text(&made.api_token))
}

fn table(tokens: &[ApiToken]) -> String {
    Table::of(tokens)
        .column("API TOKEN", |token| &token.name)
        .column("ID", |token| &token.id)
        .column("ROLE", may)
        .column("STATE", |token| enabled_until(token.enabled, token.ends_ms))
        .render("No API tokens yet. Create one: quorate api-token create NAME --role ROLE")
}

/// What the API token allows.
fn may(token: &ApiToken) -> String {
    match &token.client {
        Some(client) => format!("logins of {client}"),
        None if token.metrics => "metrics".to_owned(),
        None => scoped_role(token.role, token.scopes.as_ref()),
    }
}

fn text(token: &ApiToken) -> String {
    facts(&[
        ("API token", token.name.clone()),
        ("id", token.id.clone()),
        ("role", may(token)),
        ("state", enabled_until(token.enabled, token.ends_ms)),
        ("revision", token.revision.to_string()),
    ])
}
