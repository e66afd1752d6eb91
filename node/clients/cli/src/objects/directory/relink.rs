//! `quorate directory relink`: linking users to their recreated entries.

use clap::Args;
use quorate_api::{RelinkUsers, RelinkedUser, RelinkedUsers, endpoints};
use quorate_message::counted;

use crate::{
    Context,
    api::Api,
    exit::Done,
    limits,
    output::{Table, joined_or},
};

#[derive(Debug, Args)]
#[command(after_help = "\
Without --confirm, this only shows the users and changes nothing.

Examples:
  quorate directory relink office
  quorate directory relink office --user alice@example.org
  quorate directory relink office --user alice@example.org --confirm DIGEST")]
pub struct Relink {
    directory: String,
    /// Only relink this user; repeat for more
    #[arg(long)]
    user: Vec<String>,
    /// Do not relink this user; repeat for more
    #[arg(long, value_name = "USER")]
    except: Vec<String>,
    /// Relink exactly the users from the preview that printed this digest. Requires the super_admin role
    #[arg(long, value_name = "DIGEST")]
    confirm: Option<String>,
}

impl Relink {
    pub async fn perform(self, api: Api, context: &Context) -> Done {
        let ask = RelinkUsers {
            users: self.user,
            except: self.except,
            confirm: self.confirm,
        };
        let api = api.with_timeout(limits::SYNC_TIMEOUT);
        let relinked = api.tell(endpoints::RELINK_USERS, &[&self.directory], &ask).await?;
        if relinked.linked {
            api.warn_of_permanent_change();
        }
        context.format.show(&relinked, text);
        Ok(())
    }
}

fn text(relinked: &RelinkedUsers) -> String {
    if relinked.users.is_empty() {
        return "No user needs to be linked again.".to_owned();
    }
    let table = Table::of(&relinked.users)
        .column("USER", |user| &user.name)
        .column("ROLE", |user| user.role)
        .column("TOKENS", |user| user.tokens)
        .column("NEW UNIQUE ID", |user| &user.new.unique_id)
        .column("DIFFERENCES", differences)
        .render("");
    let users = counted(relinked.users.len() as u64, "user");
    let result = match relinked.linked {
        true => format!("Linked {users} again."),
        false => format!(
            "Nothing was changed. Verify that each new entry belongs to the same user.\n\
             To link {users}, repeat the command with --confirm {}",
            relinked.digest
        ),
    };
    match relinked.remaining {
        0 => format!("{table}\n\n{result}"),
        more => format!("{table}\n\n{result}\nThe next preview will show the remaining {more}."),
    }
}

fn differences(user: &RelinkedUser) -> String {
    let mut changes = Vec::from_iter(user.differences().map(|(old, new)| format!("{old:?} -> {new:?}")));
    if user.disabled_in_directory {
        changes.push("disabled in the directory".to_owned());
    }
    joined_or(&changes, "-")
}
