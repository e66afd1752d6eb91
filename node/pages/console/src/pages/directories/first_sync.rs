//! Until a directory is synchronised, Quorate knows only those of its users who have tried to log in.

use quorate_api::{Directory, SyncDirectory};
use quorate_core::Level;
use quorate_ui::trouble;

use super::DIRECTORIES;
use crate::limits;
use crate::objects::change;
use crate::prelude::*;

/// Synchronises the first directory at once, unless its form has turned synchronisation off or skipped the test.
pub(super) async fn created(visit: &Visit, directory: Directory) -> Outcome {
    let address = format!("/directories/{}", directory.id);
    let is_first = visit.state().directories().count() == 1;
    if !is_first || directory.settings.sync_every_s.is_none() || visit.form.has("untested") {
        return change::saved(visit, &address);
    }
    let own = visit.clone();
    let sync = tokio::spawn(async move {
        own.api(SYNC_DIRECTORY)
            .at(&directory.id)
            .send(&SyncDirectory::default())
            .await
    });
    let Ok(ended) = tokio::time::timeout(limits::FIRST_SYNC_WAIT, sync).await else {
        return visit.done(
            &address,
            t("Saved. The users are being synchronised in the background."),
        );
    };
    match ended.map_err(Refused::internal)? {
        Ok(done) => {
            let sentence = t("Saved. Users synchronised: {count} of {all}.").with("all", done.seen);
            visit.done(
                &address,
                sentence.with("count", done.seen.saturating_sub(done.refused_count)),
            )
        }
        Err(refused) => {
            visit.warn("synchronisation", &trouble::sentence(&refused));
            change::saved(visit, &address)
        }
    }
}

/// A notice for each directory whose users are missing from lists and counts.
pub(crate) fn unsynchronised(visit: &Visit) -> Vec<Notice> {
    let state = visit.state();
    let missing = state
        .directories()
        .filter(|directory| match state.level() >= Level::THIRD {
            true => directory.synced_ms.is_none(),
            // Earlier levels do not record synchronisations.
            false => state.people_of(directory.id).next().is_none(),
        });
    let notices = missing.filter(|directory| directory.enabled).map(|directory| {
        let sentence =
            t("{name} has not been synchronised, so some of its users may be missing from lists and counts.");
        let preview = Action::new(
            t("Preview synchronisation"),
            format!("/directories/{}/compare", directory.id),
        );
        let preview = preview.class("small").only_if(visit.may(DIRECTORIES.permission()));
        Notice::new(Tone::Neutral, sentence.with("name", &directory.name)).part(preview)
    });
    notices.collect()
}
