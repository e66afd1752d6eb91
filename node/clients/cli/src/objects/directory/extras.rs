//! The subcommands that only directories have. The hidden ones are released commands that `set` has replaced.

use clap::Subcommand;
use quorate_api::{Directory, DirectorySettings, DirectorySync, ExamineDirectory, SyncDirectory, endpoints};

use super::{
    AllSettings,
    references::{self, References},
    relink::Relink,
    update,
};
use crate::{
    durations::{DurationArg, Span, Unit::Hours},
    exit::Done,
    limits,
    objects::{Change, Extras, Session, examination},
    options::{filled, given},
    output::facts,
    terminal,
};

#[derive(Debug, Subcommand)]
pub enum DirectoryExtras {
    /// Replace all connection settings of a directory, except the account's password
    #[command(hide = true)]
    Change(Box<Change<Directory, AllSettings>>),
    /// Rename a directory
    #[command(hide = true)]
    Rename { directory: String, name: String },
    /// Change the alternative names of a directory's domain, or make it the default directory
    #[command(hide = true)]
    Names {
        directory: String,
        /// Replace the alternative names of the domain; repeat for more, "" for none
        #[arg(long, value_name = "DOMAIN", required_unless_present = "default")]
        alias: Vec<String>,
        /// Whether names without a domain are looked up in this directory, unless a local user has that name
        #[arg(long)]
        default: Option<bool>,
    },
    /// Set how long correct passwords are cached, to allow logins during a directory outage
    #[command(hide = true)]
    RememberPasswords {
        directory: String,
        /// At most 7d. 0 turns caching off and deletes all cached passwords
        #[arg(long, duration = Span::<u16>::of(Hours))]
        hours: u16,
    },
    /// Delete the cached passwords of a directory's users
    ForgetPasswords { directory: String },
    /// Test every step of a login, from resolving the controllers' names to checking a user's password
    Test {
        directory: String,
        /// User to look up, without domain
        #[arg(long)]
        user: Option<String>,
        /// Read the user's password from standard input, and test it
        #[arg(long, requires = "user")]
        password_stdin: bool,
    },
    /// Synchronise the users of a directory
    Sync {
        directory: String,
        /// Only report what would change
        #[arg(long)]
        dry_run: bool,
        /// Maximum number of users who may lose access [default: 20% of the directory's users, and at least 10]
        #[arg(long, value_name = "N")]
        allow_leavers: Option<u64>,
    },
    /// Reconnect users to directory accounts that were recreated, so that they keep their tokens
    Relink(Relink),
    /// Show the configured names whose directory entries have changed, and confirm such changes
    References(References),
}

impl Extras for DirectoryExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let (api, format) = (session.api()?, session.context.format);
        let mut change = DirectorySettings::default();
        let directory = match self {
            Self::Change(change) => return update::replace(session, *change).await,
            Self::Rename { directory, name } => {
                change.name = Some(name);
                directory
            }
            Self::Names {
                directory,
                alias,
                default,
            } => {
                change.aliases = given(alias).map(filled);
                change.is_default = default;
                directory
            }
            Self::RememberPasswords { directory, hours } => {
                change.remember_passwords_h = Some(hours);
                directory
            }
            Self::ForgetPasswords { directory } => {
                let mut directory = api.ask(endpoints::FORGET_PASSWORDS, &[&directory]).await?;
                api.warn_of_permanent_change();
                return session.show::<Directory>(&mut directory).await;
            }
            Self::Test {
                directory,
                user,
                password_stdin,
            } => {
                let password = terminal::secret_if(password_stdin, "password")?;
                let test = ExamineDirectory { user, password };
                let tested = api.tell(endpoints::EXAMINE_DIRECTORY, &[&directory], &test).await?;
                return examination::report(format, &tested);
            }
            Self::Sync {
                directory,
                dry_run,
                allow_leavers,
            } => {
                let sync = SyncDirectory { dry_run, allow_leavers };
                let api = api.with_timeout(limits::SYNC_TIMEOUT);
                let synced = api.tell(endpoints::SYNC_DIRECTORY, &[&directory], &sync).await?;
                if !dry_run {
                    api.warn_of_permanent_change();
                }
                format.show(&synced, |synced| sync_text(synced, dry_run));
                return Ok(());
            }
            Self::References(references) => return references.perform(&api, format).await,
            Self::Relink(relink) => return relink.perform(api, session.context).await,
        };
        session.change::<Directory>(&directory, &change).await.map(drop)
    }
}

fn sync_text(synced: &DirectorySync, dry_run: bool) -> String {
    let mut lines = vec![
        ("users found", synced.seen.to_string()),
        ("users created", synced.created.to_string()),
        ("users updated", synced.updated.to_string()),
        ("users without access", synced.gone.to_string()),
    ];
    if synced.gone > synced.gone_allowed {
        let (gone, allowed) = (synced.gone, synced.gone_allowed);
        let text = format!("only {allowed} may lose access; to allow all: --allow-leavers {gone}");
        lines.push(("refused", text));
    }
    for [name, why] in &synced.refused {
        lines.push(("skipped", format!("{name}: {why}")));
    }
    let unlisted = synced.refused_count.saturating_sub(synced.refused.len() as u64);
    lines.extend((unlisted > 0).then(|| ("skipped", format!("{unlisted} more"))));
    lines.extend(references::lines(&synced.references));
    let heading = match dry_run {
        true => "Nothing was changed. A synchronisation would do this:\n\n",
        false => "",
    };
    format!("{heading}{}", facts(&lines))
}
