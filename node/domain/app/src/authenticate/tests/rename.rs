//! Users whose entry has another name than when it was last read.

use quorate_core::{Channel, Factor, RadiusMethod, Reason};

use super::account::present;
use super::directory::ALICE;
use super::network::office;
use crate::administer::SyncOrder;
use crate::authenticate::{AccountStatus, Decision};

const BOB: &str = "bob@example.org";
const HOUR_MS: u64 = 3_600_000;

#[tokio::test]
async fn a_renamed_user_stays_signed_in() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    office.synchronise().await;
    let before = office.user(ALICE).unwrap();
    office.world.directories.rename("alice", "bob");
    office.world.clock.advance_ms(HOUR_MS);
    assert_eq!(office.node.account_status(before.id, 0).await, AccountStatus::Allowed);
    office.world.directories.rename("bob", "carol");
    assert_ne!(office.ask(BOB, "pw").await, Decision::ACCEPT);
    let after = office.user("carol@example.org").unwrap();
    assert_eq!((after.id, after.epoch), (before.id, before.epoch));
}

#[tokio::test]
async fn a_certificate_for_a_previous_name_means_its_new_holder() {
    let office = office(Factor::Password, RadiusMethod::EapTls).await;
    let directories = &office.world.directories;
    office.synchronise().await;
    directories.rename("alice", "bob");
    directories.put("new", "pw", None);
    directories.change("new", |new| new.is_locked = true);
    directories.rename("new", "alice");
    let locked = Decision::Reject(Reason::LockedInDirectory);
    assert_eq!(present(&office, ALICE, None).await, locked);
    assert!(office.user(BOB).unwrap().is_active());
}

#[tokio::test]
async fn users_swap_names_at_a_login_or_a_synchronisation_and_keep_their_tokens() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    let directories = &office.world.directories;
    directories.put("bob", "his", None);
    directories.change("bob", |bob| bob.addresses = vec![(Channel::Email, BOB.to_owned())]);
    office.synchronise().await;
    let swap = || {
        for (from, to) in [("alice", "x"), ("bob", "alice"), ("x", "bob")] {
            directories.rename(from, to);
        }
    };
    let holders =
        |names: [&str; 2]| names.map(|name| office.user(name).map(|it| (it.id, it.epoch, it.tokens.to_vec())));
    let before = holders([ALICE, BOB]);
    swap();
    assert_eq!(office.ask(ALICE, "his").await, Decision::ACCEPT);
    assert_eq!(holders([BOB, ALICE]), before);
    swap();
    let report = office.synchronise().await;
    assert_eq!((report.updated, report.gone, report.refused_count), (2, 0, 0));
    assert_eq!(holders([ALICE, BOB]), before);
}

#[tokio::test]
async fn a_deleted_user_leaves_although_a_renamed_one_has_the_name() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    office.world.directories.put("bob", "pw", None);
    office.synchronise().await;
    office.world.directories.part_with("alice");
    office.world.directories.rename("bob", "alice");
    office.synchronise().await;
    assert!(!office.user(ALICE).unwrap().is_active());
    assert!(office.user(BOB).unwrap().is_active());
}

#[tokio::test]
async fn a_hidden_unique_id_neither_accepts_nor_removes_a_user() {
    let office = office(Factor::Password, RadiusMethod::Pap).await;
    office.synchronise().await;
    office
        .world
        .directories
        .change("alice", |alice| alice.unique_id.clear());
    assert_ne!(office.ask(ALICE, "pw").await, Decision::ACCEPT);
    assert!(office.sync(SyncOrder::default()).await.is_err());
    assert!(office.user(ALICE).unwrap().is_active());
}
