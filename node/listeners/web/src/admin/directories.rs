//! Directories in operation: tests, synchronisation and cached passwords.

use quorate_api::{Directory, DirectorySync, Examination, ExamineDirectory, Nothing, SyncDirectory};
use quorate_app::SyncOrder;
use quorate_core::DirectoryId;

use super::{configured, examination, references};
use crate::call::{Answer, Call, Reply};
use crate::secret;

pub(crate) async fn forget_passwords(call: Call<Nothing>) -> Answer<Directory> {
    let directory = call.object::<DirectoryId>()?.id;
    let directories = &call.site.administrator.directories;
    let changed = directories
        .forget_passwords(call.actor, directory, call.expected)
        .await?;
    configured::reply::<Directory>(&call.site, &changed)
}

pub(crate) async fn examine(call: Call<ExamineDirectory>) -> Answer<Examination> {
    let directory = call.object::<DirectoryId>()?;
    let password = call.body.password.as_ref().map(secret::clear);
    let person = call.body.user.map(|user| (user, password));
    let directories = &call.site.administrator.directories;
    let steps = directories.examine_directory(&directory, person).await;
    Ok(Reply::plain(examination(steps)))
}

pub(crate) async fn sync(call: Call<SyncDirectory>) -> Answer<DirectorySync> {
    let directory = call.object::<DirectoryId>()?;
    let order = SyncOrder {
        only_look: call.body.dry_run,
        allow_leavers: call.body.allow_leavers,
    };
    let directories = &call.site.administrator.directories;
    let report = directories.sync_directory(&directory, order).await?;
    Ok(Reply::plain(DirectorySync {
        seen: report.seen,
        created: report.created,
        updated: report.updated,
        gone: report.gone,
        gone_allowed: report.gone_allowed,
        references: references::listed(&call.site.replica.state(), Some(directory.id)),
        refused_count: report.refused_count,
        refused: report.refused.into_iter().map(|(name, why)| [name, why]).collect(),
    }))
}
