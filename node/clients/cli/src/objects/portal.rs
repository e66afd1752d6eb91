//! `quorate portal`: the web pages where users sign in, enrol tokens and reset passwords.

use clap::Args;
use quorate_api::{Application, ConfiguredObject, Enrolment, Portal, PortalSettings, Way};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    api::Api,
    commands::policy,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    options::{filled, seconds_to_ms},
    output::{Table, duration, enabled, facts, or_dash, remark, shown_or},
};

const DETAILS: &str = "\
Each portal needs its own host name. Quorate creates a client with the same name
as the portal, which you can use in rules and in searches of the audit log.

Examples:
  quorate portal create staff --url https://register.example.org
  quorate portal set staff --methods passkey,recovery --own-addresses sms
  quorate portal set staff --geo-profile europe --syslog-profile soc";

impl Kind for Portal {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage portals: web pages where users sign in, enrol tokens and reset passwords",
        details: DETAILS,
        placeholder: "PORTAL",
        none: "No portals yet. To create one, see: quorate portal create --help",
        notes: &[("disable", "Visitors see a page that says that it is closed")],
    };
    const CONFIRMS_DELETE: bool = false;

    fn references(&mut self) -> Vec<&mut String> {
        let profiles = self.geo_profile.iter_mut().chain(&mut self.syslog_profile);
        profiles.chain([&mut self.client, &mut self.application]).collect()
    }

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("URL", |it| &it.url)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("invite users to enrol there:\n  quorate invitation send --group GROUP")
    }

    fn text(&self) -> String {
        let timeout = |ms: Option<u64>| shown_or(ms.map(duration), "same as the console");
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("url", self.url.clone()),
            ("client", self.client.clone()),
            ("application", self.application.clone()),
            ("methods", or_dash(&self.methods.join(", "))),
            ("own addresses", or_dash(&self.own_addresses.join(", "))),
            ("geographic profile", shown_or(self.geo_profile.as_ref(), "-")),
            ("syslog profile", shown_or(self.syslog_profile.as_ref(), "-")),
            ("CAPTCHA", shown_or(self.captcha.as_ref(), "-")),
            ("SSO idle timeout", timeout(self.sso_idle_ms)),
            ("SSO session length", timeout(self.sso_absolute_ms)),
            ("help text", or_dash(&self.help)),
            ("state", enabled(self.enabled)),
        ])
    }

    /// Explains what users without a token need in order to enrol, where that may be unexpected.
    async fn advise(&self, api: &Api, sent: &PortalSettings, is_new: bool) {
        let names_application = sent.application.is_some();
        if !is_new && !names_application {
            return;
        }
        let Ok(application) = api.ask(Application::SHOW, &[&self.application]).await else {
            return;
        };
        if application.factors == [[Way::Password]] || application.enrolment == Enrolment::Password {
            policy::warn_of_password_enrolment(api).await;
        } else if !names_application {
            remark(format!(
                "note: users cannot enrol at this portal with only a password, because an existing portal is \
                 restricted in the same way; see `quorate application show {}`",
                application.name
            ));
        }
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Public URL of the portal, without a path
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    /// Registration application: what users without a token must prove in order to enrol [default: a new application
    /// that is at least as strict as those of the existing portals]
    #[arg(long, value_name = "APPLICATION")]
    application: Option<String>,
    /// Kinds of tokens that users may enrol: totp, push, passkey, recovery; "" for none [default: all]
    #[arg(long, value_name = "LIST", value_delimiter = ',')]
    methods: Option<Vec<String>>,
    /// Kinds of phone numbers and addresses that users may add or change: sms, email, voice; "" for none [default:
    /// none]
    #[arg(long, value_name = "LIST", value_delimiter = ',')]
    own_addresses: Option<Vec<String>>,
    /// Geographic profile that limits where the portal can be accessed from; "" for no limit
    #[arg(long, value_name = "PROFILE")]
    geo_profile: Option<String>,
    /// Syslog profile that receives the portal's events; "" for none
    #[arg(long, value_name = "PROFILE")]
    syslog_profile: Option<String>,
    /// CAPTCHA profile that protects sign-ins; "" for none
    #[arg(long, value_name = "PROFILE")]
    captcha: Option<String>,
    /// End single sign-on sessions after this much inactivity; 0 for the console's timeout [default: 8h]
    #[arg(long = "sso-idle", alias = "sso-idle-s", duration = Span::<u32>::of(Seconds))]
    sso_idle_s: Option<u32>,
    /// End single sign-on sessions this long after the first sign-in; 0 for the console's timeout [default: 0]
    #[arg(long = "sso-absolute", alias = "sso-absolute-s", duration = Span::<u32>::of(Seconds))]
    sso_absolute_s: Option<u32>,
    /// Contact details of the helpdesk, shown on every page
    #[arg(long, value_name = "TEXT")]
    help_text: Option<String>,
}

impl Options<PortalSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<PortalSettings> {
        Ok(PortalSettings {
            name,
            url: self.url,
            application: self.application,
            methods: self.methods.map(filled),
            own_addresses: self.own_addresses.map(filled),
            geo_profile: self.geo_profile,
            syslog_profile: self.syslog_profile,
            captcha: self.captcha,
            sso_idle_ms: seconds_to_ms(self.sso_idle_s),
            sso_absolute_ms: seconds_to_ms(self.sso_absolute_s),
            help: self.help_text,
        })
    }
}
