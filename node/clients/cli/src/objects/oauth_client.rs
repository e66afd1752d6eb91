//! `quorate oauth-client`: programs that get access tokens for the API.

use clap::{Args, Subcommand};
use quorate_api::{Confidential, OauthClient, OauthClientSettings, RotateOauthSecret, ShownOauthClient, endpoints};

use super::{
    Creation, Extras, Help, Kind, Options, Session,
    scope::{ScopeOptions, scoped_role},
};
use crate::{
    commands::role::RoleArg,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    options::{filled, given, seconds_to_ms},
    output::{Table, duration, enabled, facts, joined_or, shown_or},
};

const DETAILS: &str = "\
The token endpoint is /api/v1/oauth/token. For applications that sign users in
with OpenID Connect, use `quorate client` instead.

Examples:
  quorate oauth-client create hr --role admin --endpoint createUser
  quorate oauth-client create intranet --portal staff   # password grant
  quorate oauth-client rotate-secret hr --keep-current
  quorate oauth-client set hr --retire-previous-secrets";

impl Kind for OauthClient {
    type Create = Settings;
    type Set = Settings;
    type Extras = OauthExtras;

    const HELP: Help = Help {
        about: "Manage OAuth clients, which get access tokens for the API",
        details: DETAILS,
        placeholder: "CLIENT",
        none: "No OAuth clients yet. Create one: quorate oauth-client create NAME --role ROLE",
        notes: &[
            ("create", "Its secret is shown only once"),
            ("disable", "Its access tokens become permanently invalid"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("CLIENT", |it| &it.name)
            .column("CLIENT ID", |it| &it.id)
            .column("STATE", |it| enabled(it.enabled))
            .column("KIND", |it| &it.kind)
            .column("ACCESS", access)
    }

    fn text(&self) -> String {
        facts(&[
            ("client", self.name.clone()),
            ("client ID", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("kind", self.kind.clone()),
            ("access", access(self)),
            ("endpoints", joined_or(&self.endpoints, "all that its access allows")),
            ("networks", joined_or(&self.networks, "anywhere")),
            ("token lifetime", duration(self.token_lifetime_ms)),
            (
                "requests per second",
                shown_or(Some(self.requests_per_second).filter(|rate| *rate > 0), "no limit"),
            ),
            ("secrets", self.secrets.to_string()),
        ])
    }
}

fn access(client: &OauthClient) -> String {
    match (&client.client, &client.portal) {
        (Some(client), _) => format!("logins of client {client}"),
        (_, Some(portal)) => format!("own factors, as at portal {portal}"),
        _ => shown_or(
            client.role.map(|role| scoped_role(role, client.scopes.as_ref())),
            "none",
        ),
    }
}

impl Creation<OauthClient> for ShownOauthClient {
    fn object(&mut self) -> &mut OauthClient {
        &mut self.client
    }

    fn appendix(&self) -> String {
        self.secret.as_ref().map(shown_once).unwrap_or_default()
    }
}

pub(super) fn shown_once(secret: &Confidential) -> String {
    format!("\n\nClient secret, shown only this once:\n{}", secret.expose())
}

#[derive(Debug, Subcommand)]
pub enum OauthExtras {
    /// Generate a new secret, which is shown only once
    RotateSecret {
        client: String,
        /// Keep accepting the current secrets too, until you retire them
        #[arg(long)]
        keep_current: bool,
    },
}

impl Extras for OauthExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::RotateSecret { client, keep_current } = self;
        let mut shown = session
            .api()?
            .tell(
                endpoints::ROTATE_OAUTH_SECRET,
                &[&client],
                &RotateOauthSecret { keep_current },
            )
            .await?;
        session.show::<OauthClient>(&mut shown).await
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Make it an agent that administers Quorate with this role
    #[arg(long)]
    role: Option<RoleArg>,
    #[command(flatten)]
    scopes: ScopeOptions,
    /// Make it an agent that verifies logins for this API client
    #[arg(long)]
    client: Option<String>,
    /// Make it a user client, whose users sign in with the password grant under the rules of this portal
    #[arg(long)]
    portal: Option<String>,
    /// Limit its tokens to this endpoint, such as listUsers or metrics; repeat for more, "" for no limit
    #[arg(long, value_name = "OPERATION")]
    endpoint: Vec<String>,
    /// Accept its requests only from this address or network; repeat for more, "" for anywhere
    #[arg(long, value_name = "CIDR")]
    network: Vec<String>,
    /// Lifetime of its access tokens [default: 10m]
    #[arg(long = "token-lifetime", alias = "token-lifetime-s", duration = Span::<u32>::of(Seconds))]
    token_lifetime_s: Option<u32>,
    /// Rate limit at each node; 0 for none [default: 100]
    #[arg(long, value_name = "N")]
    requests_per_second: Option<u32>,
    /// End a rotation: only the newest secret and its tokens stay valid
    #[arg(long)]
    retire_previous_secrets: bool,
}

impl Options<OauthClientSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<OauthClientSettings> {
        let (scopes, unscoped) = self.scopes.fields();
        Ok(OauthClientSettings {
            name,
            role: self.role.map(Into::into),
            scopes,
            unscoped,
            client: self.client,
            portal: self.portal,
            endpoints: given(self.endpoint).map(filled),
            networks: given(self.network).map(filled),
            token_lifetime_ms: seconds_to_ms(self.token_lifetime_s),
            requests_per_second: self.requests_per_second,
            retire_previous_secrets: self.retire_previous_secrets.then_some(true),
        })
    }
}
