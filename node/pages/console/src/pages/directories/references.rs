//! The configured names whose entries have changed in a directory, and their confirmation.

use quorate_api::{ConfirmReference, Directory, DirectoryReference};
use quorate_app::limits::REFERENCES_SHOWN;
use quorate_message::Message;

use super::DIRECTORIES;
use crate::prelude::*;

pub(super) fn card(visit: &Visit, directory: &Directory, all: &[DirectoryReference]) -> Html {
    let own = Vec::from_iter(all.iter().filter(|it| it.directory == directory.id));
    let row = |it: &DirectoryReference| {
        let digest = it.digest.as_ref().filter(|_| visit.may(DIRECTORIES.permission()));
        let button = digest.map(|digest| {
            Action::new(t("Confirm"), DIRECTORIES.action(directory, "confirm-reference"))
                .with("digest", digest)
                .confirmed(t(
                    "The name will mean only the entries that have it now. This can grant access and end refusals.",
                ))
                .class("small")
        });
        let said = it.said_message.as_ref().map(Message::from);
        cells![Html::all(said), Html::all(button)]
    };
    let note = t("There may be more changes. They appear when you have resolved these.");
    let table = Table::new([t("Details"), t("Actions")], own.iter().copied().map(row))
        .omitting((own.len() >= REFERENCES_SHOWN).then_some(note));
    Html::all((!own.is_empty()).then(|| Card::new(t("Changes that affect the configuration")).part(table)))
}

pub(super) async fn confirm(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let order = ConfirmReference {
        digest: visit.form.get("digest").to_owned(),
    };
    visit.api(CONFIRM_REFERENCE).send(&order).await?;
    visit.done(
        &format!("/directories/{}", directory.id),
        t("The entries were confirmed."),
    )
}
