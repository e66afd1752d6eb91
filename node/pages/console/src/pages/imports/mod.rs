//! Imports: drop a file, read the dry run, apply it.

mod job;
mod jobs;
mod upload;
mod view;

use quorate_core::NodeId;
use quorate_ui::protect;

pub use self::jobs::{ImportPeers, Imports};
use self::jobs::{ImportRequest, Snapshot, Wish};
use crate::limits;
use crate::prelude::*;

pub(crate) fn routes(routes: Routes) -> Routes {
    routes
        .page("/imports", Permission::ManageUsers, upload::show)
        .upload("/imports", Permission::ManageUsers, limits::IMPORT_BYTES, upload::take)
        .page("/imports/{node}/{number}", Permission::ManageUsers, show)
        .dangerous("/imports/{node}/{number}/apply", Permission::ManageUsers, apply)
        .change("/imports/{node}/{number}/discard", Permission::ManageUsers, discard)
}

async fn show(visit: Visit) -> Outcome {
    let from = visit.query.get("from").parse().unwrap_or(0);
    let snapshot = ask(&visit, Wish::Show { from }).await?;
    visit.show(view::page(&visit, snapshot, from))
}

async fn apply(visit: Visit) -> Outcome {
    ask(&visit, Wish::Apply).await?;
    Ok(protect::redirect(visit.path().trim_end_matches("/apply")))
}

async fn discard(visit: Visit) -> Outcome {
    match ask(&visit, Wish::Discard).await?.map(|snapshot| snapshot.stage) {
        Some(job::Stage::Waiting) => visit.done("/imports", t("The file was discarded. Nothing was changed.")),
        _ => Ok(protect::redirect(visit.path().trim_end_matches("/discard"))),
    }
}

async fn ask(visit: &Visit, wish: Wish) -> Result<Option<Snapshot>, Refused> {
    let (Ok(node), Ok(number)) = (visit.segment(0).parse(), visit.segment(1).parse()) else {
        return Err(ProblemKind::NotFound.into());
    };
    let (imports, user) = (&visit.console.imports, visit.session.user.id.0);
    let question = ImportRequest { user, number, wish };
    Ok(match NodeId(node) == visit.console.node {
        true => imports.grant(question).await,
        false => imports.ask(NodeId(node), &question).await,
    })
}
