//! `quorate directory`: LDAP directories and Active Directory domains.

mod connection;
mod extras;
mod invitations;
mod netlogon;
mod references;
mod relink;
mod update;

use clap::Args;
use quorate_api::{Directory, DirectorySettings};
use quorate_message::utc;
use serde_json::Value;

use self::{connection::ConnectionOptions, extras::DirectoryExtras, update::DirectoryUpdate};
use crate::{
    durations::{DurationArg, Span, Unit::Hours},
    exit::{Done, OrFail},
    objects::{Help, Kind, Options},
    output::{Table, enabled, facts, or_dash, shown_or, yes_no},
};

const DETAILS: &str = "\
Examples:
  quorate directory create office --domain example.org --kind active-directory \\
      --controller ldaps://dc1.example.org \\
      --controller ldaps://dc2.example.org \\
      --base dc=example,dc=org --account quorate@example.org \\
      --account-password-stdin --ca ca.pem \\
      --groups < password
  quorate directory set office --sync-every 10m   # changes one setting
  quorate directory test office --user alice      # tests every step of a login
  quorate directory sync office --dry-run         # shows what would change";

impl Kind for Directory {
    type Create = NewDirectory;
    type Set = DirectoryUpdate;
    type Extras = DirectoryExtras;

    const HELP: Help = Help {
        about: "Manage directories: LDAP servers and Active Directory",
        details: DETAILS,
        placeholder: "DIRECTORY",
        none: "No directories yet. To create one, see: quorate directory create --help",
        notes: &[
            ("show", "This includes the state of its controllers"),
            (
                "set",
                "An empty value restores a setting's default. Admins must give the password and the client key \
                 again to add a controller, change the CA or the pins, or turn on referrals",
            ),
            ("delete", "It must have no users in Quorate"),
            ("disable", "Its users cannot log in where a password is required"),
        ],
    };
    const CHANGE_MEANS_SET: bool = false;

    fn columns(table: Table<&Self>) -> Table<&Self> {
        let up = |it: &Self| it.controllers.iter().filter(|one| one.well).count();
        table
            .column("DIRECTORY", |it| &it.name)
            .column("DOMAIN", domain)
            .column("STATE", |it| enabled(it.enabled))
            .column("CONTROLLERS", |it| format!("{} of {} up", up(it), it.controllers.len()))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("test it, and read its users:\n  quorate directory test {}\n  quorate directory sync {}")
    }

    fn text(&self) -> String {
        let settings = &self.settings;
        let schedule = settings.sync_every_s.map(|every_s| format!("every {every_s} s"));
        let mut lines = vec![
            ("directory", self.name.clone()),
            ("id", self.id.clone()),
            ("domain", domain(self)),
            ("other domain names", or_dash(&self.aliases.join(", "))),
            ("default directory", yes_no(self.is_default)),
            ("passwords cached", remembered(self.remember_passwords_h)),
            ("base", settings.base.clone()),
            ("account", settings.account.clone()),
            ("groups", yes_no(settings.groups.is_some())),
            ("synchronised", shown_or(schedule, "on request")),
            ("new users invited", invitations::invited(self)),
            ("state", enabled(self.enabled)),
            ("revision", self.revision.to_string()),
        ];
        lines.extend(
            settings
                .nt_hash_attribute
                .clone()
                .map(|name| ("NT hash attribute", name)),
        );
        if settings.client_certificate_pem.is_some() {
            lines.push(("client certificate", yes_no(true)));
        }
        if let Some(netlogon) = &settings.netlogon {
            let accounts = netlogon
                .accounts
                .iter()
                .map(|it| format!(r"{}: {}\{}$", it.node, netlogon.domain, it.computer));
            lines.extend(accounts.map(|account| ("computer account", account)));
        }
        let controllers = self.controllers.iter();
        lines.extend(controllers.map(|one| ("controller", format!("{}: {}", one.controller, one.said))));
        lines.extend(self.controllers.iter().filter_map(|one| {
            let end = utc(one.certificate_expires_ms?);
            Some(("certificate", format!("{}: expires on {end} UTC", one.controller)))
        }));
        facts(&lines)
    }

    fn warnings(&self) -> Vec<String> {
        let is_plain = self.settings.controllers.iter().any(|one| one.starts_with("plain://"));
        let plain = is_plain.then(|| "a controller is used without encryption, which exposes passwords".to_owned());
        Vec::from_iter(plain.into_iter().chain(self.warnings.iter().map(|it| it.text.clone())))
    }
}

#[derive(Debug, Args)]
pub struct NewDirectory {
    /// Domain that users type with their name; omit it for the default domain
    #[arg(long, default_value = "", hide_default_value = true)]
    domain: String,
    /// Alternative name of the domain that users may type, such as CORP; repeat for more
    #[arg(long, value_name = "DOMAIN")]
    alias: Vec<String>,
    /// Look up names without a domain in this directory, unless a local user has that name
    #[arg(long)]
    default: Option<bool>,
    /// Cache correct passwords for this long, at most 7d, to allow logins during a directory outage
    #[arg(long = "remember-passwords", alias = "remember-passwords-h", duration = Span::<u16>::of(Hours))]
    remember_passwords_h: Option<u16>,
    #[command(flatten)]
    settings: AllSettings,
    #[command(flatten)]
    invitations: invitations::InvitationOptions,
}

impl Options<DirectorySettings> for NewDirectory {
    fn request(self, name: Option<String>) -> Done<DirectorySettings> {
        Ok(DirectorySettings {
            domain: Some(self.domain),
            aliases: Some(self.alias),
            is_default: Some(self.default.unwrap_or_default()),
            remember_passwords_h: Some(self.remember_passwords_h.unwrap_or_default()),
            ..self.invitations.added_to(self.settings.request(name)?)
        })
    }
}

/// The complete connection settings. Those that are not given get their defaults.
#[derive(Debug, Args)]
#[command(mut_arg("controller", |it| it.required(true)))]
#[command(mut_arg("base", |it| it.required(true)))]
#[command(mut_arg("account", |it| it.required(true)))]
#[command(mut_arg("nested_groups", |it| it.requires("groups")))]
#[command(mut_arg("groups_max_age_s", |it| it.requires("groups")))]
pub struct AllSettings {
    #[command(flatten)]
    connection: ConnectionOptions,
}

impl Options<DirectorySettings> for AllSettings {
    fn request(self, name: Option<String>) -> Done<DirectorySettings> {
        replacement(name, Value::Object(self.connection.fields()?))
    }
}

/// A request for the connection settings that are `named`, with defaults for all others.
fn replacement(name: Option<String>, named: Value) -> Done<DirectorySettings> {
    Ok(DirectorySettings {
        name,
        settings: Some(serde_json::from_value(named).or_fail("cannot build the request")?),
        ..DirectorySettings::default()
    })
}

fn domain(directory: &Directory) -> String {
    match directory.domain.is_empty() {
        true => "(default)".to_owned(),
        false => directory.domain.clone(),
    }
}

fn remembered(hours: u16) -> String {
    match hours {
        0 => "no".to_owned(),
        hours => format!("for {hours} h, while no controller responds"),
    }
}
