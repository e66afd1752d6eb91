//! `quorate gateway`: message gateways, which send email, SMS and calls.

mod patch;
mod settings;

use clap::{Args, Subcommand};
use quorate_api::{Gateway, GatewaySettings, TestGateway, endpoints};
use serde_json::{Value, json};

use self::{patch::type_of, settings::ServerOptions};
use crate::{
    exit::{Done, Failure},
    objects::{Change, Extras, Help, Kind, Options, Session, Update, examination, resets},
    options::{filled, given},
    output::{Table, enabled, facts, shown_or},
};

const DETAILS: &str = "\
Examples:
  quorate gateway create email --smtp starttls://mail.example.org \\
      --from quorate@example.org \\
      --user quorate --password-stdin < password
  quorate gateway create texts --smpp tls://smsc.example.org:3550 \\
      --from Example --user quorate \\
      --password-stdin < password
  quorate gateway presets                             # supported providers
  quorate gateway create sms --preset twilio_sms --field account_sid=AC12 \\
      --field sender=+4930123 \\
      --secret-stdin auth_token < token
  quorate gateway create other --settings gateway.json --priority 10
  quorate gateway create screen --console             # for tests: prints codes
  quorate gateway test sms --to '+49 171 2345667'     # tests every step";

impl Kind for Gateway {
    type Create = NewGateway;
    type Set = Settings;
    type Extras = GatewayExtras;

    const HELP: Help = Help {
        about: "Manage message gateways, which send codes by email, SMS or phone call",
        details: DETAILS,
        placeholder: "GATEWAY",
        none: "No message gateways yet. To create one, see: quorate gateway create --help",
        notes: &[
            ("list", "They are tried in this order"),
            (
                "set",
                "Admins must give a secret again if they change its destination: a server, URL, header, TLS mode, \
                 CA or proxy. To remove a limit, use --country-code \"\", --mail-domain \"\" or --rate 0",
            ),
            ("disable", "No more messages are sent through it"),
        ],
    };
    const CHANGE_MEANS_SET: bool = false;

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("GATEWAY", |it| &it.name)
            .column("CHANNELS", |it| it.channels.join(", "))
            .column("PRIORITY", |it| it.priority)
            .column("STATE", |it| enabled(it.enabled))
            .column("SENT", |it| it.standing.sent)
            .column("FAILED", |it| it.standing.failed)
            .column("THIS NODE", here)
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("send a test message:\n  quorate gateway test {} --to ADDRESS")
    }

    fn text(&self) -> String {
        let settings = serde_json::to_string_pretty(&self.settings).unwrap_or_default();
        let standing = &self.standing;
        let counts = format!(
            "{} sent, {} failed, {} unknown, {} rate-limited",
            standing.sent, standing.failed, standing.unknown, standing.rate_limited
        );
        let used = self.daily_limit.zip(self.sent_in_last_day);
        let daily_limit = shown_or(
            used.map(|(limit, sent)| format!("{limit}, of which {sent} are used")),
            "none",
        );
        let lines = [
            ("gateway", self.name.clone()),
            ("id", self.id.clone()),
            ("channels", self.channels.join(", ")),
            (
                "user domains",
                shown_or(given(self.domains.clone()).map(|it| it.join(", ")), "all"),
            ),
            ("priority", self.priority.to_string()),
            ("at a time", shown_or(self.at_once, "any number")),
            ("daily limit", daily_limit),
            ("state", enabled(self.enabled)),
            ("on this node", here(self)),
            ("messages here", counts),
        ];
        format!("{}\n{settings}", facts(&lines))
    }

    fn warnings(&self) -> Vec<String> {
        Vec::from_iter(self.warnings.iter().map(|it| format!("{} {}", it.field, it.problem)))
    }
}

#[derive(Debug, Subcommand)]
pub enum GatewayExtras {
    /// List the supported providers and their fields
    Presets,
    /// Send a test message through every server of a gateway. The message contains no code
    Test {
        gateway: String,
        /// Phone number in international format, or email address
        #[arg(long, value_name = "ADDRESS")]
        to: String,
        /// Channel to test: sms, email or voice [default: the gateway's first channel]
        #[arg(long)]
        channel: Option<String>,
    },
    /// Change a gateway. If you give a server, a preset or a file, all other settings except secrets are reset
    #[command(hide = true)]
    Change(Box<Change<Gateway, AllSettings>>),
}

impl Extras for GatewayExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let context = session.context;
        match self {
            Self::Presets => {
                context.local.show_gateway_presets(context.format);
                Ok(())
            }
            Self::Test { gateway, to, channel } => {
                let test = TestGateway { channel, address: to };
                let tested = session.api()?.tell(endpoints::TEST_GATEWAY, &[&gateway], &test).await?;
                examination::report(context.format, &tested)
            }
            Self::Change(change) => replace(session, *change).await,
        }
    }
}

async fn replace(session: &Session<'_>, change: Change<Gateway, AllSettings>) -> Done {
    let request = change.options.request(change.name)?;
    let Some(mut named) = request.settings.clone().filter(Value::is_object) else {
        return session.change::<Gateway>(&change.object, &request).await.map(drop);
    };
    let before = session.read::<Gateway>(&change.object).await;
    let after = session.change::<Gateway>(&change.object, &request).await?;
    // Only the node knows the defaults, so a preview cannot name what would be reset.
    if let (Ok(before), Some(after)) = (before, after) {
        if named["preset"].is_string() {
            named["kind"] = json!(true);
        }
        let mut settings = resets::unnamed_changes(&before.settings, &after.settings, &named);
        if request.channels.is_none() && before.channels != after.channels {
            settings.push("channels".to_owned());
        }
        resets::warn("gateway", &settings);
    }
    Ok(())
}

#[derive(Debug, Args)]
pub struct NewGateway {
    #[command(flatten)]
    settings: AllSettings,
}

impl Options<GatewaySettings> for NewGateway {
    fn request(self, name: Option<String>) -> Done<GatewaySettings> {
        let request = self.settings.request(name)?;
        match request.settings {
            Some(_) => Ok(request),
            None => Err(Failure::refused("the type of gateway is missing")
                .advise("use --smtp, --smpp, --preset, --settings or --console")),
        }
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Channel to use the gateway for: sms, email or voice; repeat for more [default: all that it supports]
    #[arg(long)]
    channel: Vec<String>,
    /// Use the gateway only for the users of this domain: that of a directory, or `local`. Repeat for more, or
    /// give "" for all users [default: all users]
    #[arg(long)]
    domain: Vec<String>,
    /// Gateways with a lower number are tried first
    #[arg(long, value_name = "N")]
    priority: Option<u16>,
    /// Maximum number of messages that all nodes together send at the same time; 0 for no limit [default: 3 for
    /// Microsoft 365, 4 for Graph, otherwise 0]
    #[arg(long, value_name = "N")]
    at_once: Option<u16>,
    /// Number of messages that the provider takes in 24 hours; 0 for no limit. Bulk email waits once three quarters are
    /// used [default: 2000 for Google Workspace, 500 for Gmail, 10000 for Microsoft 365, otherwise 0]
    #[arg(long, value_name = "N")]
    daily_limit: Option<u32>,
    #[command(flatten)]
    server: ServerOptions,
}

impl Settings {
    /// The request without the settings of the servers.
    fn general(self, name: Option<String>) -> GatewaySettings {
        GatewaySettings {
            name,
            channels: given(self.channel),
            domains: given(self.domain).map(filled),
            priority: self.priority,
            at_once: self.at_once,
            daily_limit: self.daily_limit,
            ..GatewaySettings::default()
        }
    }
}

impl Update<Gateway> for Settings {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        let current: Gateway = session.read(object).await?;
        let patch = self.server.patch(&current.settings)?;
        let mut request = self.general(name);
        request.channels = request.channels.map(filled);
        if type_of(&Value::Object(patch.clone())).is_some_and(|new| Some(new) != type_of(&current.settings)) {
            // Another type supports other channels. An empty list selects all of them.
            request.channels.get_or_insert_default();
        }
        request.settings_patch = (!patch.is_empty()).then_some(patch);
        session.change_from(&current, &request).await
    }
}

// The complete settings, in which a server needs its sender or account.
#[derive(Debug, Args)]
#[command(mut_arg("smtp", |it| it.requires("from")))]
#[command(mut_arg("smpp", |it| it.requires("user")))]
#[command(mut_arg("from", |it| it.requires("mail_or_smpp")))]
#[command(mut_arg("user", |it| it.requires("mail_or_smpp").requires("password_stdin")))]
#[command(mut_arg("password_stdin", |it| it.requires("user")))]
#[command(mut_arg("ca", |it| it.requires("mail_or_smpp")))]
pub struct AllSettings {
    #[command(flatten)]
    settings: Settings,
}

impl Options<GatewaySettings> for AllSettings {
    fn request(self, name: Option<String>) -> Done<GatewaySettings> {
        let (settings, limits) = (self.settings.server.read()?, self.settings.server.limits());
        Ok(GatewaySettings {
            settings_patch: (settings.is_none() && !limits.is_empty()).then_some(limits),
            settings,
            ..self.settings.general(name)
        })
    }
}

fn here(gateway: &Gateway) -> String {
    match (gateway.standing.well, gateway.standing.sent) {
        (true, 0) => "not used yet".to_owned(),
        (true, _) => "up".to_owned(),
        (false, _) => gateway.standing.said.clone(),
    }
}
