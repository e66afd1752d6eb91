//! Against several OpenLDAP servers that refer to each other, as the domains of a forest do.

use std::time::Duration;

use quorate_directories::{Authority, PASSWORD, SUFFIX, Slapd};
use quorate_directory::{
    AuthenticateError, Directory, Failure, FindError, Health, Outcome, Person, Step, Unavailable, limits,
};

use crate::support::{secret, settings, slapd, soon, until};

fn server(authority: &Authority, stem: &str, people: usize) -> Slapd {
    let slapd = Slapd::start(&authority.certify(&["127.0.0.1"]).unwrap()).unwrap();
    slapd.add_people(stem, people).unwrap();
    slapd
}

fn url(slapd: &Slapd) -> String {
    format!("ldap://{}/{SUFFIX}", slapd.address())
}

fn forest(authority: &Authority, root: &Slapd) -> Directory {
    let mut settings = settings(authority, &[root]);
    settings.referrals = true;
    Directory::new(settings).unwrap()
}

fn group(name: &str, member: &str) -> String {
    format!("dn: cn={name},ou=groups,{SUFFIX}\nobjectClass: groupOfNames\nmember: {member},{SUFFIX}\n")
}

/// Everyone who was listed, and how the listing ended.
async fn list(directory: &Directory) -> (Vec<Person>, Result<(), Unavailable>) {
    let (mut listing, mut all) = (directory.people(), Vec::new());
    loop {
        match listing.next(soon()).await {
            Ok(Some(page)) => all.extend(page),
            end => return (all, end.map(drop)),
        }
    }
}

fn is_outage_elsewhere(why: &Unavailable) -> bool {
    matches!(why, Unavailable::Refused(_, failure @ Failure::NotFoundSoFar(_)) if failure.is_outage())
}

#[tokio::test]
async fn the_users_of_children_and_grandchildren_are_listed_with_their_groups() {
    let (authority, root) = slapd();
    let (child, grandchild) = (server(&authority, "c", 501), server(&authority, "g", 1));
    let dead = format!("ldap://127.0.0.1:{}", quorate_directories::free_port());
    root.add_people("r", 1).unwrap();
    root.refer("dns", &[format!("{dead}/DC=DomainDnsZones,{SUFFIX}")])
        .unwrap();
    root.refer("child", &[format!("{dead}/{SUFFIX}"), url(&child)]).unwrap();
    child.refer("grandchild", &[url(&grandchild)]).unwrap();
    grandchild.refer("cycle", &[url(&child)]).unwrap();
    child.add(&group("local", "uid=c1,ou=people")).unwrap();
    root.add(&group("universal", "cn=local,ou=groups")).unwrap();
    let directory = forest(&authority, &root);

    let (all, end) = list(&directory).await;
    end.unwrap();
    assert_eq!(all.len(), 503);
    let found = directory.authenticate("c1", &secret(PASSWORD), soon()).await.unwrap();
    assert_eq!(
        Vec::from_iter(found.groups.iter().map(|it| &it.cn)),
        ["local", "universal"]
    );
    assert_eq!(all.iter().find(|it| it.name == "c1").unwrap().groups, found.groups);
    assert!(matches!(
        directory.find("no one", soon()).await,
        Err(FindError::NotFound)
    ));
    let new = secret("another-Passw0rd");
    directory.recover_password("g1", &new, soon()).await.unwrap();
    directory.authenticate("g1", &new, soon()).await.unwrap();
}

#[tokio::test]
async fn a_child_that_is_down_is_an_outage_of_its_own() {
    let (authority, root) = slapd();
    let (mut first, second) = (server(&authority, "a", 1), server(&authority, "b", 1));
    root.add_people("r", 1).unwrap();
    root.refer("a", &[url(&first)]).unwrap();
    root.refer("b", &[url(&second)]).unwrap();
    let directory = forest(&authority, &root);
    assert!(!directory.find("b1", soon()).await.unwrap().may_have_namesake);

    first.kill();
    let refused = directory.authenticate("a1", &secret(PASSWORD), soon()).await;
    assert!(
        matches!(&refused, Err(AuthenticateError::Unavailable(why)) if is_outage_elsewhere(why)),
        "{refused:?}"
    );
    let missing = directory.find("a1", soon()).await;
    assert!(
        matches!(&missing, Err(FindError::Unavailable(why)) if is_outage_elsewhere(why)),
        "{missing:?}"
    );
    let status = directory.status();
    assert!(matches!(status.controllers[0].health, Health::Up), "{status:?}");
    assert!(matches!(status.referred[0].health, Health::Down { .. }), "{status:?}");
    assert!(!directory.find("r1", soon()).await.unwrap().may_have_namesake);
    let sibling = directory.authenticate("b1", &secret(PASSWORD), soon()).await;
    assert!(sibling.unwrap().may_have_namesake);
    let reset = directory
        .reset_password("b1", &secret("another-Passw0rd"), soon())
        .await;
    assert!(reset.is_err(), "the entry may be a namesake of the intended one");
    let (all, end) = list(&directory).await;
    assert_eq!(Vec::from_iter(all.iter().map(|it| &it.name)), ["r1", "b1"]);
    assert!(is_outage_elsewhere(&end.unwrap_err()));
    let reports = directory.examine(None, None, soon()).await;
    let referrals = reports.iter().filter(|it| it.step == Step::Referral);
    assert_eq!(
        Vec::from_iter(referrals.map(|it| it.outcome)),
        [Outcome::Warning, Outcome::Passed]
    );

    first.start_again().unwrap();
    until("a recheck to find the child again", || async {
        directory.recheck().await;
        matches!(directory.status().referred[0].health, Health::Up).then_some(())
    })
    .await;

    // A child that hangs uses only a part of the time.
    first.pause().unwrap();
    let deadline = tokio::time::Instant::now() + Duration::from_secs(6);
    directory.authenticate("b1", &secret(PASSWORD), deadline).await.unwrap();
}

#[tokio::test]
async fn referrals_beyond_the_limit_are_a_failure() {
    let (authority, root) = slapd();
    let child = server(&authority, "c", 1);
    let units = 0..=limits::REFERRALS_MAX;
    let unit = |number| format!("dn: ou={number},{SUFFIX}\nobjectClass: organizationalUnit\n\n");
    child.add(&String::from_iter(units.clone().map(unit))).unwrap();
    let reference = |number| {
        format!(
            "dn: ou={number},{SUFFIX}\nobjectClass: referral\nobjectClass: extensibleObject\n\
             ref: ldap://{}/ou={number},{SUFFIX}\n\n",
            child.address()
        )
    };
    root.add(&String::from_iter(units.map(reference))).unwrap();
    let directory = forest(&authority, &root);
    let is_too_many = |why: &Unavailable| why.to_string().contains("more than 64 referrals");
    assert!(matches!(directory.find("c1", soon()).await, Err(FindError::Unavailable(why)) if is_too_many(&why)));
    assert!(is_too_many(&list(&directory).await.1.unwrap_err()));
}
