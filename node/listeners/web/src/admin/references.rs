//! Names in the configuration whose directory entries have changed.

use std::collections::BTreeMap;

use quorate_api::{CodedMessage, ConfirmReference, DirectoryReference, DirectoryReferences, Nothing};
use quorate_app::limits::REFERENCES_SHOWN;
use quorate_core::references::{Finding, findings};
use quorate_core::{DirectoryId, State, change};
use quorate_message::msg;

use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<DirectoryReferences> {
    let references = listed(&call.site.replica.state(), None);
    Ok(Reply::plain(DirectoryReferences { references }))
}

pub(crate) async fn confirm(call: Call<ConfirmReference>) -> Answer<DirectoryReferences> {
    let change = confirmation(&call.site.replica.state(), call.body.digest.trim());
    let change = change.ok_or_else(|| Failure::conflict(msg::reference_outdated()))?;
    call.site
        .administrator
        .directories
        .confirm_reference(call.actor, change)
        .await?;
    let references = listed(&call.site.replica.state(), None);
    Ok(Reply::plain(DirectoryReferences { references }))
}

/// Those of one directory, or of all. Each has its own limit, so that one cannot hide the findings of another.
pub(super) fn listed(state: &State, directory: Option<DirectoryId>) -> Vec<DirectoryReference> {
    let own = findings(state)
        .into_iter()
        .filter(|it| directory.is_none_or(|id| id == it.binding.directory));
    let mut counts = BTreeMap::<DirectoryId, usize>::new();
    let shown = own.filter(|it| {
        let count = counts.entry(it.binding.directory).or_default();
        *count += 1;
        *count <= REFERENCES_SHOWN
    });
    shown.map(|it| shape(state, &it)).collect()
}

fn shape(state: &State, finding: &Finding<'_>) -> DirectoryReference {
    let said = finding.message(state);
    DirectoryReference {
        object: finding.subject(state),
        object_id: finding.object.to_string(),
        name: finding.name.to_owned(),
        directory: finding.binding.directory.to_string(),
        status: finding.status.into_str().to_owned(),
        said: said.to_string(),
        said_message: CodedMessage::of(&said),
        digest: digest(finding),
    }
}

fn confirmation(state: &State, asked: &str) -> Option<change::ConfirmReference> {
    let found = findings(state)
        .into_iter()
        .find(|it| digest(it).as_deref() == Some(asked))?;
    Some(change::ConfirmReference {
        object: found.object,
        finding: found.digest(),
    })
}

fn digest(finding: &Finding<'_>) -> Option<String> {
    finding
        .can_be_confirmed()
        .then(|| format!("{:032x}", u128::from_be_bytes(finding.digest().0)))
}
