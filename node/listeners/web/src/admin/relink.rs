//! Linking users again whose entry in a directory has a new unique ID.

use std::collections::BTreeSet;

use quorate_api::{LinkedEntry, RelinkUsers, RelinkedUser, RelinkedUsers, Role};
use quorate_app::{AdminError, Relink, RelinkSelection};
use quorate_core::{DirectoryId, Origin, UserId};

use super::mirror::Mirror;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn relink(call: Call<RelinkUsers>) -> Answer<RelinkedUsers> {
    let administrator = &call.site.administrator;
    let directory = call.object::<DirectoryId>()?;
    let ids = |names: &[String]| -> Result<BTreeSet<UserId>, AdminError> {
        let find = |name: &String| Ok(administrator.users.find_user(name)?.id);
        names.iter().map(find).collect()
    };
    let selection = RelinkSelection {
        only: ids(&call.body.users)?,
        except: ids(&call.body.except)?,
    };
    let directories = &administrator.directories;
    let plan = match &call.body.confirm {
        None => directories.preview_relink(&directory, &selection).await?,
        Some(digest) => directories.relink(call.actor, &directory, &selection, digest).await?,
    };
    Ok(Reply::plain(RelinkedUsers {
        users: plan.links.iter().map(shape).collect(),
        remaining: plan.remaining,
        digest: plan.digest,
        linked: call.body.confirm.is_some(),
    }))
}

fn shape(link: &Relink) -> RelinkedUser {
    let user = &link.user;
    RelinkedUser {
        id: user.id.to_string(),
        name: user.name.to_string(),
        role: Role::from_internal(user.role),
        tokens: u32::try_from(user.tokens.len()).unwrap_or(u32::MAX),
        previous: entry(&user.display_name, &link.previous),
        new: entry(&link.entry.display_name, &link.entry.origin),
        disabled_in_directory: !link.entry.origin.active,
    }
}

fn entry(display_name: &str, origin: &Origin) -> LinkedEntry {
    LinkedEntry {
        unique_id: origin.unique_id.to_string(),
        display_name: display_name.to_owned(),
        mail: origin.mail.to_string(),
        mobile: origin.mobile.to_string(),
    }
}
