//! `quorate directory set`, and the released `quorate directory change`.

use clap::Args;
use quorate_api::{Directory, DirectorySettings};
use serde_json::{Value, json};

use super::{AllSettings, connection::ConnectionOptions, invitations::InvitationOptions, replacement};
use crate::{
    durations::{DurationArg, Span, Unit::Hours},
    exit::{Done, Failure},
    objects::{Change, Session, Update, resets},
    options::{filled, given},
};

#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate directory set office --sync-every 10m
  quorate directory set office --member-filter \"\" --referrals=false
  quorate directory set office --account-password-stdin < new-password
  # CORP\\alice and alice then refer to alice@example.org:
  quorate directory set office --alias CORP --default")]
pub struct DirectoryUpdate {
    /// Alternative name of the domain that users may type, such as CORP; repeat for more, "" for none
    #[arg(long, value_name = "DOMAIN")]
    alias: Vec<String>,
    /// Look up names without a domain in this directory, unless a local user has that name
    #[arg(long)]
    default: Option<bool>,
    /// Cache correct passwords for this long, at most 7d, to allow logins during a directory outage. 0 turns caching
    /// off and deletes all cached passwords
    #[arg(long = "remember-passwords", duration = Span::<u16>::of(Hours))]
    remember_passwords_h: Option<u16>,
    #[command(flatten)]
    connection: ConnectionOptions,
    #[command(flatten)]
    invitations: InvitationOptions,
}

impl Update<Directory> for DirectoryUpdate {
    async fn apply(self, session: &Session<'_>, object: &str, name: Option<String>) -> Done {
        let assumes_groups = self.connection.assumes_groups();
        let request = DirectorySettings {
            name,
            aliases: given(self.alias).map(filled),
            is_default: self.default,
            remember_passwords_h: self.remember_passwords_h,
            settings_patch: Some(self.connection.patch()?).filter(|patch| !patch.is_empty()),
            ..self.invitations.added_to(DirectorySettings::default())
        };
        if !assumes_groups {
            return session.change::<Directory>(object, &request).await.map(drop);
        }
        // The patch would turn groups on, which no option has asked for.
        let current: Directory = session.read(object).await?;
        if current.settings.groups.is_none() {
            let problem = format!(
                "the directory {} does not look up groups; nothing was changed",
                current.name
            );
            return Err(Failure::refused(problem).advise("to turn that on, add --groups"));
        }
        session.change_from(&current, &request).await
    }
}

/// Replaces all connection settings, and names those that this resets.
pub async fn replace(session: &Session<'_>, change: Change<Directory, AllSettings>) -> Done {
    let named = Value::Object(change.options.connection.fields()?);
    let request = replacement(change.name, named.clone())?;
    let before = session.read::<Directory>(&change.object).await;
    let after = session.change::<Directory>(&change.object, &request).await?;
    if let Ok(before) = before {
        // After a preview, the request stands for the result.
        let after = after.map_or_else(|| json!(request.settings), |after| json!(after.settings));
        resets::warn(
            "directory",
            &resets::unnamed_changes(&json!(before.settings), &after, &named),
        );
    }
    Ok(())
}
