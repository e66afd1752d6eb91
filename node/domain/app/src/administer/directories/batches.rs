//! What synchronising and relinking share: they read a directory in pages, and write to the log in batches.

use quorate_core::change::SyncPerson;
use quorate_core::{Change, Group};
use quorate_message::msg;
use tokio::sync::mpsc::Receiver;

use crate::administer::AdminError;
use crate::ports::propose::batches_by_size;
use crate::ports::{People, Person};

/// The next page of a directory's users, or `None` once the directory has confirmed that the list is complete.
pub(super) async fn next_page(people: &mut Receiver<People>) -> Result<Option<Vec<Person>>, AdminError> {
    page_of(people.recv().await)
}

/// The same for a message that has been received.
pub(super) fn page_of(said: Option<People>) -> Result<Option<Vec<Person>>, AdminError> {
    match said {
        Some(People::Page(page)) => Ok(Some(page)),
        Some(People::End) => Ok(None),
        Some(People::Failed(why) | People::EndWithoutReferred(why)) => Err(AdminError::Directory(why)),
        None => Err(AdminError::Directory(msg::directory_listing_incomplete())),
    }
}

/// Splits items by the size of their changes.
pub(super) fn batches<T>(items: impl IntoIterator<Item = T>, change: impl Fn(&T) -> &Change) -> Vec<Vec<T>> {
    batches_by_size(items, |item| size(change(item)))
}

/// Approximate size in a command, in bytes.
fn size(change: &Change) -> usize {
    match change {
        Change::SyncPerson(sync) => size_of_person(sync),
        Change::RelinkUser(link) => 64 + link.unique_id.len(),
        _ => 64,
    }
}

fn size_of_person(sync: &SyncPerson) -> usize {
    let origin = &sync.origin;
    let texts = [
        &sync.display_name,
        &origin.unique_id,
        &origin.mail,
        &origin.mobile,
        &origin.language,
    ];
    let names = origin
        .other_names
        .iter()
        .flatten()
        .map(|name| name.name.len() + name.domain.len() + 5);
    let login_name = origin.login_name.iter().map(|name| name.len() + 2);
    let groups = origin.groups.iter().map(Group::size).chain(names).chain(login_name);
    let attributes = origin.attributes.iter().flat_map(|all| all.iter());
    let attributes = attributes.map(|(name, value)| name.len() + value.len() + 5);
    let addresses = sync.addresses.iter();
    let addresses = addresses.map(|one| one.address.as_bytes().len() + one.hint.len() + 16);
    64 + sync.name.name.len()
        + texts.iter().map(|text| text.len() + 2).sum::<usize>()
        + groups.chain(addresses).chain(attributes).sum::<usize>()
}
