//! Who receives what a super admin enters.

use quorate_core::{Factor, Mfa, RadiusOptions, Reason, Role, UpstreamId, UpstreamSettings};

use super::directory::ALICE;
use super::network::office;
use crate::administer::{AccessChange, Edit, SyncOrder};
use crate::authenticate::{Decision, Silence};
use crate::testing::{CONNECTION, ROOT, TWO_STEP, World, client, directory, new_user};

pub(super) async fn promote(world: &World, name: &str) {
    let access = AccessChange {
        role: Some(Role::SuperAdmin),
        mfa: Some(Mfa::Exempt),
        ..AccessChange::default()
    };
    let user = world.admin.users.find_user(name).unwrap();
    world
        .admin
        .access
        .change_access(ROOT, user.id, None, access)
        .await
        .unwrap();
}

/// The node has no way to reach upstreams, so it is silent exactly if it tries to ask one.
#[tokio::test]
async fn an_upstream_is_asked_about_a_super_admin_only_if_it_is_allowed_to() {
    let world = World::current();
    let configured = &world.admin.configured;
    let settings = UpstreamSettings {
        name: "nps".into(),
        servers: ["nps.test:1812".into()].into(),
        ..UpstreamSettings::default()
    };
    let mut edit = configured.begin::<UpstreamId>(ROOT, settings);
    configured.set_upstream_secret(&mut edit, "between us");
    let upstream = configured.save(edit).await.unwrap();
    world.add_user(new_user("bob")).await;
    promote(&world, "bob").await;
    let mut settings = client(
        "vpn",
        "192.0.2.0/24",
        world.application("vpn", &[Factor::Password]).await,
    );
    settings.modes = TWO_STEP;
    settings.set_radius(RadiusOptions {
        password_upstream: Some(upstream.id),
        ..RadiusOptions::default()
    });
    let (vpn, node) = (world.add_client(settings).await, world.authenticator());
    let log_in = async || node.authenticate(world.packet(&vpn, "bob", "pw", None)).await.decision;
    assert_eq!(log_in().await, Decision::Reject(Reason::UpstreamUntrusted));
    // A local user does not stand in for a super admin who has the same name in a directory.
    let office = directory("office", "example.org");
    let office = configured.create_directory(ROOT, office, CONNECTION).await.unwrap();
    world.directories.put("alice", "pw", None);
    let other_names = vec!["boss@mail.example".to_owned()];
    world
        .directories
        .change("alice", |alice| alice.other_names = other_names);
    let synchronised = world.admin.directories.sync_directory(&office, SyncOrder::default());
    synchronised.await.unwrap();
    promote(&world, "alice@example.org").await;
    world.add_user(new_user("boss@mail.example")).await;
    let as_namesake = node.authenticate(world.packet(&vpn, "boss@mail.example", "pw", None));
    assert_eq!(as_namesake.await.decision, Decision::Reject(Reason::UpstreamUntrusted));

    let mut edit: Edit<UpstreamId> = Edit::of(ROOT, upstream, None);
    edit.draft.settings.checks_super_admins = true;
    configured.save(edit).await.unwrap();
    assert_eq!(log_in().await, Decision::Silent(Silence::Upstream));
}

#[tokio::test]
async fn another_directory_gets_no_password_by_claiming_a_super_admins_address() {
    let office = office(Factor::Password, quorate_core::RadiusMethod::Pap).await;
    let (world, address) = (&office.world, "boss@mail.example");
    world
        .directories
        .change("alice", |alice| alice.other_names = vec![address.to_owned()]);
    office.synchronise().await;
    promote(world, ALICE).await;
    let other = directory("other", "mail.example");
    world
        .admin
        .configured
        .create_directory(ROOT, other, CONNECTION)
        .await
        .unwrap();
    assert_ne!(office.ask(address, "pw").await, Decision::ACCEPT);
    assert!(world.directories.asked.lock().is_empty());
}
