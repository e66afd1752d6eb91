use quorate_core::{Level, NodeId};

use super::upgrade::*;
use crate::administer::*;
use crate::testing::{ROOT, World};

const NEW: Option<Level> = Some(Level::CURRENT);
const OLD: Option<Level> = Some(Level::FIRST);
const PATIENCE: std::time::Duration = std::time::Duration::from_secs(3_600);

async fn finalized(releases: &[Option<Level>]) -> (World, Result<Level, AdminError>) {
    let world = World::founded();
    world.replica.run_releases(releases);
    let result = world.admin.cluster.finalize_upgrade(ROOT).await;
    (world, result)
}

#[tokio::test]
async fn the_level_rises_when_every_member_knows_it() {
    let (world, result) = finalized(&[NEW, NEW, NEW]).await;
    assert_eq!(result.unwrap(), Level::CURRENT);
    assert_eq!(world.admin.state().level(), Level::CURRENT);
    let again = world.admin.cluster.finalize_upgrade(ROOT).await;
    assert_eq!(again.unwrap(), Level::CURRENT, "doing it twice is no error");
}

#[tokio::test]
async fn members_that_are_old_or_silent_hold_it_back_by_name() {
    let (world, result) = finalized(&[NEW, OLD, None]).await;
    let why = result.unwrap_err().to_string();
    assert!(why.contains("n2 still runs version 0.1.0: upgrade it"), "{why}");
    assert!(why.contains("n3 does not answer"), "{why}");
    assert_eq!(world.admin.state().level(), Level::FIRST);
}

#[tokio::test]
async fn force_leaves_behind_only_replicas_that_do_not_answer() {
    let world = World::founded();
    let cluster = &world.admin.cluster;
    for held_back in [[NEW, None, None], [NEW, NEW, OLD]] {
        world.replica.run_releases(&held_back);
        world.replica.make_replica(2);
        assert!(matches!(
            cluster.force_upgrade(ROOT).await,
            Err(AdminError::HeldBack(_))
        ));
    }
    world.replica.run_releases(&[NEW, NEW, None]);
    world.replica.make_replica(2);
    let why = cluster.finalize_upgrade(ROOT).await.unwrap_err().to_string();
    assert!(
        why.contains("the replica n3 does not answer") && why.contains("--force"),
        "{why}"
    );
    assert_eq!(cluster.force_upgrade(ROOT).await.unwrap(), Level::CURRENT);
}

#[tokio::test]
async fn the_level_rises_only_as_far_as_the_oldest_member_knows() {
    let (world, result) = finalized(&[NEW, Some(Level::SECOND), NEW]).await;
    assert_eq!(result.unwrap(), Level::SECOND);
    let again = world.admin.cluster.finalize_upgrade(ROOT).await;
    let why = again.unwrap_err().to_string();
    assert!(why.contains("n2 still runs version 0.2.0: upgrade it"), "{why}");
    assert_eq!(world.admin.state().level(), Level::SECOND);

    world.replica.run_releases(&[NEW, NEW, NEW]);
    assert_eq!(
        world.admin.cluster.finalize_upgrade(ROOT).await.unwrap(),
        Level::CURRENT
    );
}

#[tokio::test(start_paused = true)]
async fn it_rises_by_itself_once_every_member_has_known_it_long_enough() {
    let world = World::founded();
    world.replica.run_releases(&[NEW, NEW]);
    let keeper = LevelKeeper::new(world.replica.clone(), NodeId(1), PATIENCE);
    let running = tokio::spawn(async move { keeper.run().await });
    tokio::time::sleep(PATIENCE / 2).await;
    // A member that is gone for a while starts the time anew.
    world.replica.run_releases(&[NEW, None]);
    tokio::time::sleep(PATIENCE / 4).await;
    world.replica.run_releases(&[NEW, NEW]);
    tokio::time::sleep(PATIENCE * 3 / 4).await;
    assert_eq!(world.admin.state().level(), Level::FIRST);
    tokio::time::sleep(PATIENCE / 2).await;
    assert_eq!(world.admin.state().level(), Level::CURRENT);
    running.abort();
}

#[tokio::test(start_paused = true)]
async fn only_the_leader_raises_it() {
    let world = World::founded();
    world.replica.run_releases(&[NEW, NEW]);
    let keeper = LevelKeeper::new(world.replica.clone(), NodeId(2), PATIENCE);
    let running = tokio::spawn(async move { keeper.run().await });
    tokio::time::sleep(2 * PATIENCE).await;
    assert_eq!(world.admin.state().level(), Level::FIRST);
    running.abort();
}
