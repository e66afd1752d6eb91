//! A client's default domain and allowed domains, with two directories that have the same names.

use std::sync::Arc;

use quorate_core::{Client, Domain, Factor, Reason};

use super::directory::{ALICE, Office};
use super::super_admin::promote;
use crate::authenticate::Decision;
use crate::clients::fields::Draft;
use crate::testing::{CONNECTION, ROOT, TWO_STEP, World, client, directory};

/// The office's directory is the cluster's default. The returned client is for students only.
async fn campus() -> (Office, Arc<Client>) {
    let world = World::current();
    let vpn = world.add_vpn(&[Factor::Password], TWO_STEP).await;
    let office = Office::with_client(world, vpn).await;
    office.change_settings(|it| it.naming.is_default = true).await;
    let (world, draft) = (&office.world, Draft::from(directory("campus", "students.example")));
    let students = world.admin.configured.create_directory(ROOT, draft, CONNECTION);
    let students = students.await.unwrap().id;
    let mut settings = client("lab", "198.51.100.0/24", office.client.application);
    settings.entrance.default_domain = Some(students);
    settings.entrance.allowed_domains = Some([Domain::Directory(students)].into());
    let lab = world.add_client(settings).await;
    world.directories.put("alice", "pw", None);
    (office, lab)
}

async fn ask(office: &Office, client: &Arc<Client>, name: &str) -> Decision {
    let access = office.world.packet(client, name, "pw", None);
    office.node.authenticate(access).await.decision
}

#[tokio::test]
async fn a_plain_name_means_the_user_of_the_clients_own_directory() {
    let (office, lab) = campus().await;
    assert_eq!(ask(&office, &lab, "alice").await, Decision::ACCEPT);
    assert!(office.user("alice@students.example").is_some() && office.user(ALICE).is_none());
    assert_eq!(office.ask("alice", "pw").await, Decision::ACCEPT);
    assert!(office.user(ALICE).is_some());
    assert_eq!(ask(&office, &lab, "alice").await, Decision::ACCEPT);
    assert_eq!(
        ask(&office, &lab, ALICE).await,
        Decision::Reject(Reason::DomainNotAllowed)
    );
}

#[tokio::test]
async fn a_default_domain_neither_leads_to_a_super_admin_nor_away_from_one() {
    for name in [ALICE, "alice@students.example"] {
        let (office, lab) = campus().await;
        for each in [ALICE, "alice@students.example"] {
            assert_eq!(office.ask(each, "pw").await, Decision::ACCEPT);
        }
        promote(&office.world, name).await;
        office.world.directories.asked.lock().clear();
        assert_eq!(
            ask(&office, &lab, "alice").await,
            Decision::Reject(Reason::AmbiguousName)
        );
        assert!(office.world.directories.asked.lock().is_empty());
        assert_eq!(ask(&office, &lab, "alice@students.example").await, Decision::ACCEPT);
    }
}
