//! `quorate reset-profile`: who can reset a forgotten password at a portal, and how.

use clap::Args;
use quorate_api::{ResetProfile, ResetProfileSettings};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    output::{Table, enabled, facts, or_dash},
};

const DETAILS: &str = "\
Users open /reset at a portal, receive a PIN, and choose a new password. They
confirm the reset with a factor that does not use the same channel as the PIN.
To remove a setting, pass an empty value, such as --gateway ''.

Examples:
  quorate reset-profile create staff --directory hq --directory branch
  quorate reset-profile set staff --channel sms --message 'PIN: <%TOKEN%>'
  quorate reset-profile disable staff";

impl Kind for ResetProfile {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage reset profiles, which let users reset a forgotten password at a portal",
        details: DETAILS,
        placeholder: "PROFILE",
        none: "No reset profiles yet. To create one, see: quorate reset-profile create --help",
        notes: &[
            ("set", "Resets that are in progress are cancelled"),
            ("disable", "Portals no longer offer it"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("PROFILE", |it| &it.name)
            .column("STATE", |it| enabled(it.enabled))
            .column("FOR", users)
            .column("CHANNEL", |it| &it.channel)
    }

    fn text(&self) -> String {
        let or = |text: &str, otherwise: &str| if text.is_empty() { otherwise } else { text }.replace('\n', " ");
        let without_factor = match self.require_factor {
            true => "refused",
            false => "a second code is sent",
        };
        let expiry = format!("PIN {} s, second code {} s", self.expiry_s, self.code_expiry_s);
        let per_day = format!("{} per user, {} per address", self.per_user, self.per_address);
        facts(&[
            ("reset profile", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("for", users(self)),
            ("portals", or(&self.portals.join(", "), "all")),
            ("captcha", or_dash(&self.captcha)),
            ("channel", self.channel.clone()),
            ("gateway", or(&self.gateway, "any")),
            ("subject", or(&self.subject, "built in")),
            ("message", or(&self.message, "built in")),
            ("expiry", expiry),
            ("without a factor", without_factor.to_owned()),
            ("per day", per_day),
            ("revision", self.revision.to_string()),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Offer password resets at this portal; repeat for more [default: all portals]
    #[arg(long)]
    portal: Option<Vec<String>>,
    /// Search this directory for users; repeat for more, in search order. The directory must allow password resets
    #[arg(long)]
    directory: Option<Vec<String>>,
    /// Whether local users can reset their password [default: true if no directory is given]
    #[arg(long)]
    local_users: Option<bool>,
    /// CAPTCHA profile that protects the form where users enter their name
    #[arg(long)]
    captcha: Option<String>,
    /// How the PIN is sent: sms or email [default: email]
    #[arg(long)]
    channel: Option<String>,
    /// Send only through this message gateway [default: any gateway for the channel]
    #[arg(long)]
    gateway: Option<String>,
    /// Subject of the email [default: a built-in text in the user's language]
    #[arg(long)]
    subject: Option<String>,
    /// Text of the message, with <%TOKEN%> in place of the code [default: a built-in text in the user's language]
    #[arg(long)]
    message: Option<String>,
    /// How long the PIN is valid, at most 15m [default: 3m]
    #[arg(long, duration = Span::<u32>::of(Seconds))]
    expiry: Option<u32>,
    /// How long the second code is valid, at most 15m [default: 5m]
    #[arg(long, duration = Span::<u32>::of(Seconds))]
    code_expiry: Option<u32>,
    /// Also turn on --reset-passwords in the profile's directories
    #[arg(long)]
    allow_resets: bool,
    /// Reject users who have no token, instead of sending them a second code [default: false]
    #[arg(long)]
    require_factor: Option<bool>,
    /// Maximum number of resets per user per day [default: 5]
    #[arg(long, value_name = "N")]
    per_user: Option<u32>,
    /// Maximum number of resets per IP address per day [default: 100]
    #[arg(long, value_name = "N")]
    per_address: Option<u32>,
}

impl Options<ResetProfileSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<ResetProfileSettings> {
        Ok(ResetProfileSettings {
            name,
            portals: self.portal,
            local_users: self.local_users,
            directories: self.directory,
            allow_resets: self.allow_resets.then_some(true),
            captcha: self.captcha,
            channel: self.channel,
            gateway: self.gateway,
            subject: self.subject,
            message: self.message,
            expiry_s: self.expiry,
            code_expiry_s: self.code_expiry,
            require_factor: self.require_factor,
            per_user: self.per_user,
            per_address: self.per_address,
        })
    }
}

fn users(profile: &ResetProfile) -> String {
    let local = profile.local_users.then_some("local users").into_iter();
    Vec::from_iter(local.chain(profile.directories.iter().map(String::as_str))).join(", ")
}
