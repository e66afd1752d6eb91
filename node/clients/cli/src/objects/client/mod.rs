//! `quorate client`: RADIUS devices, programs that use the API, and web applications.

mod batch;
mod device;
mod federation;
mod isolation;
mod machines;
mod network;

use clap::{Args, Subcommand, ValueEnum};
use quorate_api::{
    Client, ClientSettings, DeviceProblem, Modes, RotateSecret, ShownClient, TrustedNetwork, Waives, endpoints,
};
use quorate_message::counted;

use super::{Creation, Extras, Help, Kind, Options, Session, Update};
use crate::{
    durations::{
        DurationArg, Span,
        Unit::{Milliseconds, Seconds},
    },
    exit::Done,
    options::{filled, given},
    output::{Table, enabled, facts, joined_or, or_dash, shown_or, yes_no},
    terminal,
};

const DETAILS: &str = "\
Login modes (--mode; separate several with commas):
  two-step       the password first, then the code in reply to a challenge
  one-step       password and code in one field, with the code last
  passcode-only  only the code, because the NAS checks the password itself

Examples:
  quorate client create gate-1 --network 192.0.2.1
  quorate client create fw-1 --network 192.0.2.2 --application vpn \\
      --preset fortigate
  quorate client create wifi --network 10.8.0.0/16 --network 2001:db8:8::/48 \\
      --application wifi --method peap-mschapv2,ttls-pap
  quorate client create files --ldap --network 192.0.2.3 --application web
  quorate client create laptops --machines --application windows
  quorate client create shop --api --application web
  quorate api-token create shop \\
      --client shop                                    # its API token
  quorate client create wiki --application web \\
      --return-url https://wiki.example.org/.quorate/return
  quorate client create grafana --application web \\
      --redirect-uri https://grafana.example.org/login/generic_oauth
  quorate client create crm --application web --metadata crm.xml
  quorate client create idp --application web --duo \\
      --redirect-uri https://idp.example.org/duo-callback
  quorate client attributes crm alice                  # what alice would send
  quorate client set gate-1 --required-group vpn \\
      --trusted-network 10.0.0.0/8=code
  quorate client set wifi --isolation-nodes izmir-1    # also without a quorum
  quorate client set gate-1 --separator ,              # password,492039
  quorate client rotate-secret gate-1 --keep-current   # old secret stays valid
  quorate client import switches.csv --application network --dry-run
  quorate client bulk --with-label switches --required-group admins
  quorate client disable gate-1";

impl Kind for Client {
    type Create = NewClient;
    type Set = Settings;
    type Extras = ClientExtras;

    const HELP: Help = Help {
        about: "Manage clients: RADIUS devices, programs that use the API, and web applications",
        details: DETAILS,
        placeholder: "CLIENT",
        none: "No clients yet. Create one:\n  quorate client create NAME --network ADDRESS",
        notes: &[
            ("show", "Its secret is not shown"),
            ("create", "Its secret is shown only once"),
            ("delete", "No rule, API token or machine may use it"),
            ("disable", "Its logins are rejected immediately"),
        ],
    };

    fn references(&mut self) -> Vec<&mut String> {
        self.portal.iter_mut().chain([&mut self.application]).collect()
    }

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("CLIENT", |it| &it.name)
            .column("PROTOCOL", protocol)
            .column("APPLICATION", |it| &it.application)
            .column("STATE", |it| enabled(it.enabled))
            .column("NETWORKS", |it| joined_or(&it.networks, "anywhere"))
            .column("MODES", |it| modes_text(it.modes))
            .column("DEVICE", |it| or_dash(&it.device_type))
            .column("LABELS", |it| or_dash(&it.labels.join(", ")))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some(match protocol(self) {
            "API" => "give the program an API token:\n  quorate api-token create {} --client {}",
            "Windows or AD FS" => "enrol the machines:\n  quorate machine token create --client {}",
            _ => "set up the client, and watch its first login:\n  quorate audit follow --client {}",
        })
    }

    fn text(&self) -> String {
        let problems = self.problems.iter().map(|problem| {
            let failed = counted(problem.logins, "login");
            let DeviceProblem { text, advice, .. } = problem;
            format!("\n\n{failed} failed in the last 24 hours, because {text}:\n{advice}.")
        });
        let setup = self.device_setup.as_ref().map(device::setup_text);
        federation::text(self).unwrap_or_else(|| facts_of(self))
            + &setup.unwrap_or_default()
            + &problems.collect::<String>()
    }

    fn warnings(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.text.clone()).collect()
    }

    async fn advise(&self, api: &crate::api::Api, sent: &ClientSettings, _is_new: bool) {
        for group in sent.required_groups.iter().flatten() {
            crate::commands::group::warn_if_empty(api, group).await;
        }
    }
}

impl Creation<Client> for ShownClient {
    fn object(&mut self) -> &mut Client {
        &mut self.client
    }

    fn appendix(&self) -> String {
        let uses_radsec = self.client.radius.iter().any(|it| it.radsec_profile.is_some());
        match &self.secret {
            _ if uses_radsec => String::new(),
            Some(secret) if self.client.oidc.is_some() || self.client.duo.is_some() => {
                super::oauth_client::shown_once(secret)
            }
            Some(secret) => format!("\n\nShared secret, shown only this once:\n{}", secret.expose()),
            None => String::new(),
        }
    }
}

#[derive(Debug, Subcommand)]
pub enum ClientExtras {
    /// Replace a client's secret. The new secret is shown only once
    RotateSecret {
        client: String,
        /// Keep accepting the current secret too, until you rotate again without this option
        #[arg(long)]
        keep_current: bool,
        /// Read the new secret from standard input instead of generating one
        #[arg(long)]
        secret_stdin: bool,
        /// Also give a Duo plugin a new client ID, which Duo's library for Java accepts
        #[arg(long)]
        new_client_id: bool,
    },
    /// Show the claims or SAML attributes that a user would send to a client
    Attributes { client: String, user: String },
    /// List the presets for network devices
    Presets,
    /// Create RADIUS clients from a CSV file or FreeRADIUS's clients.conf, all or none
    Import(Box<batch::Import>),
    /// Change, disable or delete many clients, all or none
    Bulk(Box<batch::Bulk>),
}

impl Extras for ClientExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let (client, keep_current, secret_stdin, new_client_id) = match self {
            Self::RotateSecret {
                client,
                keep_current,
                secret_stdin,
                new_client_id,
            } => (client, keep_current, secret_stdin, new_client_id),
            Self::Attributes { client, user } => return federation::preview(session, &client, &user).await,
            Self::Presets => return device::presets(session).await,
            Self::Import(import) => return import.perform(session).await,
            Self::Bulk(bulk) => return bulk.perform(session).await,
        };
        let secret = terminal::secret_if(secret_stdin, "shared secret")?;
        let rotate = RotateSecret {
            secret,
            keep_current,
            new_client_id,
        };
        let api = session.api()?;
        let mut shown = api
            .tell_and_announce(endpoints::ROTATE_SECRET, &[&client], &rotate)
            .await?;
        session.show::<Client>(&mut shown).await
    }
}

#[derive(Debug, Args)]
#[command(mut_arg("application", |application| {
    application.help("Application that defines the factors [default: one that asks for a password and a code]")
}))]
#[command(mut_arg("network", |network| {
    let others = ["api", "machines", "duo", "return_url", "OidcOptions", "SamlOptions", "EntraOptions"];
    network.required_unless_present_any(others)
}))]
pub struct NewClient {
    /// Create a client that uses the API instead of RADIUS, and authenticates with API tokens
    #[arg(long, conflicts_with_all = ["secret_stdin", "nas_identifier", "require_message_authenticator"])]
    api: bool,
    /// Create a client that logs users in with LDAP binds instead of RADIUS
    #[arg(long, conflicts_with_all = ["api", "secret_stdin", "nas_identifier", "RadiusOptions"])]
    ldap: bool,
    /// Create a client for Windows machines or an AD FS farm (see `quorate machine`)
    #[arg(long, conflicts_with_all = ["api", "ldap", "secret_stdin", "nas_identifier", "mode", "RadiusOptions"])]
    machines: bool,
    /// Create a client for a Duo Universal Prompt plugin, in a system that checks the password itself
    #[arg(long, requires = "redirect_uri", conflicts_with_all = ["api", "ldap", "machines", "secret_stdin"])]
    duo: bool,
    /// Read the shared secret from standard input instead of generating one
    #[arg(long)]
    secret_stdin: bool,
    #[command(flatten)]
    settings: Settings,
}

impl Options<ClientSettings> for NewClient {
    fn request(self, name: Option<String>) -> Done<ClientSettings> {
        let mut settings = self.settings.request(name)?;
        if self.machines {
            settings.machines.get_or_insert_default();
        }
        if self.duo {
            federation::use_duo(&mut settings);
        }
        if self.ldap {
            settings.ldap.get_or_insert_default();
        }
        Ok(ClientSettings {
            api: self.api.then_some(true),
            secret: terminal::secret_if(self.secret_stdin, "shared secret")?,
            ..settings
        })
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Name or ID of the application that defines the factors for this client's logins
    #[arg(long)]
    application: Option<String>,
    /// IP address or CIDR network that the client sends requests from; repeat for more. Optional with --api, where the
    /// default is any address
    #[arg(long, value_name = "CIDR")]
    network: Vec<String>,
    /// Login modes that the client accepts [default: one-step,two-step]
    #[arg(long, value_delimiter = ',')]
    mode: Vec<Mode>,
    /// Type of device: vpn, firewall, switch, router, wireless, …
    #[arg(long)]
    device_type: Option<String>,
    /// NAS-Identifier that the client must send, to distinguish clients that share an address; "" for none
    #[arg(long)]
    nas_identifier: Option<String>,
    /// Whether requests without Message-Authenticator are dropped (CVE-2024-3596) [default: true]
    #[arg(long)]
    require_message_authenticator: Option<bool>,
    /// For one-step logins: the character between password and code, such as ",". With "" (the default), the field is
    /// split by the length of the code
    #[arg(long, value_name = "CHARACTER", conflicts_with = "code_length")]
    separator: Option<String>,
    /// For one-step logins: the length of the code, including any PIN. With 0 (the default), the length of the user's
    /// codes is used
    #[arg(long, value_name = "N")]
    code_length: Option<u8>,
    /// Time that the device waits before it retransmits a request. Multiplied by --retry-tries, this is how
    /// long a login can wait for a push request [default: 3s]
    #[arg(long = "retry-timeout", alias = "retry-timeout-ms", duration = Span::<u32>::of(Milliseconds))]
    retry_timeout_ms: Option<u32>,
    /// Total number of times that the device sends a request [default: 3]
    #[arg(long)]
    retry_tries: Option<u8>,
    /// Only users in one of these groups can log in; repeat for more, "" for none
    #[arg(long, value_name = "GROUP")]
    required_group: Vec<String>,
    /// Domain of names that are typed without one; "" for that of the default directory
    #[arg(long, value_name = "DOMAIN")]
    default_domain: Option<String>,
    /// Only users of the directory with this domain can log in, or "local" for local users; repeat for more, "" for all
    #[arg(long, value_name = "DOMAIN")]
    allowed_domain: Vec<String>,
    /// Reject users whose own IP address is in this network; repeat for more, "" for none
    #[arg(long, value_name = "CIDR")]
    blocked_network: Vec<String>,
    /// Do not require the password or the code from users in this network, such as 10.0.0.0/8=code; repeat for more, ""
    /// for none
    #[arg(long, value_name = "CIDR=password|code", value_parser = trusted)]
    trusted_network: Vec<Trusted>,
    /// URL that the login page may return users to after they sign in; repeat for more, "" for none
    #[arg(long, value_name = "URL")]
    return_url: Vec<String>,
    /// Name or ID of the portal that hosts the login page [default: the first portal by name]
    #[arg(long)]
    portal: Option<String>,
    /// Whether the login page shares sign-ins with the other such clients at the portal [default: true]
    #[arg(long)]
    single_sign_on: Option<bool>,
    /// Users sign in again if their factors are older than this when the client asks; 0 for no limit [default: 0]
    #[arg(long = "max-age", alias = "max-age-s", duration = Span::<u32>::of(Seconds))]
    max_age_s: Option<u32>,
    /// Note for administrators, such as the location of the device; "" removes it
    #[arg(long, value_name = "TEXT")]
    note: Option<String>,
    /// Label that rules can name, such as switches; repeat for more, "" for none
    #[arg(long)]
    label: Vec<String>,
    #[command(flatten, next_help_heading = "Isolation")]
    isolation: Option<isolation::IsolationOptions>,
    #[command(flatten, next_help_heading = "RADIUS")]
    radius: Option<network::RadiusOptions>,
    #[command(flatten, next_help_heading = "LDAP")]
    ldap: Option<network::LdapOptions>,
    #[command(flatten, next_help_heading = "Machines")]
    machines: Option<machines::MachineOptions>,
    #[command(flatten)]
    federation: federation::FederationOptions,
}

impl Update<Client> for Settings {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        let mut request = self.request(name)?;
        let has_redirect_uris = request.oidc.as_ref().is_some_and(|oidc| oidc.redirect_uris.is_some());
        if has_redirect_uris && session.read::<Client>(object).await?.duo.is_some() {
            federation::use_duo(&mut request);
        }
        session.change::<Client>(object, &request).await.map(drop)
    }
}

impl Settings {
    fn request(self, name: Option<String>) -> Done<ClientSettings> {
        Ok(ClientSettings {
            name,
            application: self.application,
            networks: given(self.network),
            modes: given(self.mode).map(|chosen| modes(&chosen)),
            device_type: self.device_type,
            nas_identifier: self.nas_identifier,
            require_message_authenticator: self.require_message_authenticator,
            separator: self.separator,
            code_length: self.code_length,
            retry_timeout_ms: self.retry_timeout_ms,
            retry_tries: self.retry_tries,
            required_groups: given(self.required_group).map(filled),
            default_domain: self.default_domain,
            allowed_domains: given(self.allowed_domain).map(filled),
            blocked_networks: given(self.blocked_network).map(filled),
            trusted_networks: given(self.trusted_network).map(|all| all.into_iter().filter_map(|it| it.0).collect()),
            return_urls: given(self.return_url).map(filled),
            portal: self.portal,
            single_sign_on: self.single_sign_on,
            max_age_ms: self.max_age_s.map(|age_s| u64::from(age_s) * 1_000),
            note: self.note,
            labels: given(self.label).map(filled),
            isolation: self.isolation.map(isolation::IsolationOptions::request),
            radius: self.radius.map(network::RadiusOptions::request),
            ldap: self.ldap.map(network::LdapOptions::request),
            machines: self.machines.map(machines::MachineOptions::request),
            ..self.federation.request()?
        })
    }
}

/// A trusted network as typed; `None` for the empty text, which removes all.
#[derive(Debug, Clone)]
struct Trusted(Option<TrustedNetwork>);

fn trusted(typed: &str) -> Result<Trusted, String> {
    if typed.is_empty() {
        return Ok(Trusted(None));
    }
    let (network, waives) = typed.rsplit_once('=').unwrap_or((typed, ""));
    let waives = match waives {
        "password" => Waives::Password,
        "code" => Waives::Code,
        _ => return Err("expected CIDR=password or CIDR=code".to_owned()),
    };
    let network = network.to_owned();
    Ok(Trusted(Some(TrustedNetwork { network, waives })))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, strum::Display)]
#[strum(serialize_all = "kebab-case")]
enum Mode {
    OneStep,
    TwoStep,
    PasscodeOnly,
}

fn modes(chosen: &[Mode]) -> Modes {
    Modes {
        one_step: chosen.contains(&Mode::OneStep),
        two_step: chosen.contains(&Mode::TwoStep),
        passcode_only: chosen.contains(&Mode::PasscodeOnly),
    }
}

fn modes_text(modes: Modes) -> String {
    let all = [
        (modes.one_step, Mode::OneStep),
        (modes.two_step, Mode::TwoStep),
        (modes.passcode_only, Mode::PasscodeOnly),
    ];
    let names = all.iter().filter(|(on, _)| *on).map(|(_, mode)| mode.to_string());
    names.collect::<Vec<_>>().join(", ")
}

fn cut_text(client: &Client) -> String {
    match (&client.separator, client.code_length) {
        _ if !client.modes.one_step => "not allowed".to_owned(),
        (Some(separator), _) => format!("separated by {separator:?}"),
        (None, Some(length)) => format!("the last {length} characters are the code"),
        (None, None) => "split by the length of the user's codes".to_owned(),
    }
}

fn protocol(client: &Client) -> &'static str {
    let protocols = [
        (client.oidc.is_some(), "OpenID Connect"),
        (client.saml.is_some(), "SAML"),
        (client.entra.is_some(), "Microsoft Entra ID"),
        (client.duo.is_some(), "Duo plugin"),
        (client.ldap.is_some(), "LDAP"),
        (client.machines.is_some(), "Windows or AD FS"),
        (!client.return_urls.is_empty(), "Login page"),
        // Quorate gives its own clients these device types.
        (
            client.api && ["console", "portal"].contains(&&*client.device_type),
            "Built in",
        ),
        (client.api, "API"),
    ];
    let found = protocols.into_iter().find(|(is_used, _)| *is_used);
    found.map_or("RADIUS", |(_, name)| name)
}

fn facts_of(client: &Client) -> String {
    let must_sign = client.require_message_authenticator;
    let (timeout_ms, tries) = (client.retry_timeout_ms, counted(client.retry_tries, "request"));
    let secrets = match client.secrets {
        2 => "2 (rotation in progress)".to_owned(),
        n => n.to_string(),
    };
    let mut lines = vec![
        ("client", client.name.clone()),
        ("id", client.id.clone()),
        ("state", enabled(client.enabled)),
        ("device", or_dash(&client.device_type)),
        ("protocol", protocol(client).to_owned()),
        ("networks", joined_or(&client.networks, "anywhere")),
        ("application", client.application.clone()),
    ];
    lines.extend(match &client.machines {
        Some(settings) => machines::facts(settings),
        None => vec![
            ("modes", modes_text(client.modes)),
            ("one-step logins", cut_text(client)),
        ],
    });
    lines.extend(client.radius.iter().flat_map(network::radius_lines));
    lines.extend(match &client.ldap {
        Some(ldap) => network::ldap_lines(ldap),
        None if client.machines.is_some() => Vec::new(),
        None => vec![
            ("NAS-Identifier", shown_or(client.nas_identifier.as_ref(), "any")),
            ("Message-Authenticator required", yes_no(must_sign)),
            ("retransmits after", format!("{timeout_ms} ms, {tries} in total")),
            ("secrets", secrets),
        ],
    });
    lines.extend([
        ("required groups", or_dash(&client.required_groups.join(", "))),
        (
            "default domain",
            or_dash(client.default_domain.as_deref().unwrap_or_default()),
        ),
        ("allowed domains", or_dash(&client.allowed_domains.join(", "))),
        ("blocked networks", or_dash(&client.blocked_networks.join(", "))),
        ("trusted networks", or_dash(&trusted_text(&client.trusted_networks))),
        ("return addresses", or_dash(&client.return_urls.join(", "))),
        ("portal", or_dash(client.portal.as_deref().unwrap_or_default())),
        ("single sign-on", yes_no(client.single_sign_on)),
        ("maximum age", max_age(client)),
    ]);
    lines.extend(isolation::facts(client));
    lines.extend([
        ("labels", or_dash(&client.labels.join(", "))),
        ("note", or_dash(client.note.as_deref().unwrap_or_default())),
        ("revision", client.revision.to_string()),
    ]);
    facts(&lines)
}

fn max_age(client: &Client) -> String {
    match client.max_age_ms {
        0 => "-".to_owned(),
        age_ms => format!("{} s", age_ms / 1_000),
    }
}

fn trusted_text(networks: &[TrustedNetwork]) -> String {
    let one = |trusted: &TrustedNetwork| match trusted.waives {
        Waives::Password => format!("{} (no password)", trusted.network),
        Waives::Code => format!("{} (no code)", trusted.network),
    };
    networks.iter().map(one).collect::<Vec<_>>().join(", ")
}
