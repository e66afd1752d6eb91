//! Setup and assertions that the tests of several subjects share.

use std::sync::Arc;

use quorate_core::{Actor, Directory, Role, User};

use super::{NewUser, SyncOrder};
use crate::administer::AdminError;
use crate::testing::{CONNECTION, ROOT, World, directory};

/// A user with only a name.
pub(super) fn named(name: &str) -> NewUser {
    NewUser {
        name: name.to_owned(),
        ..NewUser::default()
    }
}

/// A script that has a new API token with this role.
pub(super) async fn script(world: &World, role: Role) -> Actor {
    let access = &world.admin.access;
    let issued = access
        .create_api_token(ROOT, "script".into(), role, None, None)
        .await
        .unwrap();
    access.authenticate_bearer(&issued.text, [192, 0, 2, 1].into()).unwrap()
}

/// Creates the directory `office`, whose only entry is alice with this password. It is not synchronised yet.
pub(super) async fn create_office(world: &World, password: &str) -> Arc<Directory> {
    let settings = directory("office", "example.org");
    let office = world.admin.configured.create_directory(ROOT, settings, CONNECTION);
    let office = office.await.unwrap();
    world.directories.put("alice", password, None);
    office
}

/// Synchronises that directory, and returns its user.
pub(super) async fn synchronised_alice(world: &World, office: &Directory) -> Arc<User> {
    let directories = &world.admin.directories;
    directories.sync_directory(office, SyncOrder::default()).await.unwrap();
    world.admin.users.find_user("alice@example.org").unwrap()
}

/// The invalid fields of a request, in the order in which they are reported.
#[track_caller]
pub(super) fn invalid_fields<T>(result: Result<T, AdminError>) -> Vec<String> {
    match result.err() {
        Some(AdminError::Invalid(errors)) => errors.into_iter().map(|error| error.field).collect(),
        other => panic!("{other:?}"),
    }
}
