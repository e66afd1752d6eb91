//! Against two slapds: one dies or hangs, and comes back. Also: a directory that hangs does not affect another.
use std::{sync::Arc, time::Duration};

use crate::support::{controller, recheck_after, secret, settings, soon, until};
use quorate_directories::{Authority, PASSWORD, SERVICE, SERVICE_PASSWORD, Slapd};
use quorate_directory::{
    AuthenticateError, Directory, Failure, Health, Outcome, Security, Step, Timeouts, Unavailable,
};
use tokio::{task::JoinSet, time::Instant};

fn two() -> (Authority, Slapd, Slapd) {
    let authority = Authority::new("Example CA").unwrap();
    let start = || {
        let slapd = Slapd::start(&authority.certify(&["127.0.0.1"]).unwrap()).unwrap();
        slapd.add_people("p", 3).unwrap();
        slapd
    };
    let (first, second) = (start(), start());
    (authority, first, second)
}

async fn log_in(directory: &Directory) {
    directory.authenticate("p1", &secret(PASSWORD), soon()).await.unwrap();
}

fn active(directory: &Directory) -> Option<usize> {
    directory
        .status()
        .controllers
        .iter()
        .position(|controller| controller.is_active)
}

fn is_down(directory: &Directory, at: usize) -> bool {
    matches!(directory.status().controllers[at].health, Health::Down { .. })
}

#[tokio::test]
async fn the_next_controller_answers_when_one_dies_and_the_first_when_it_is_back() {
    let (authority, mut first, second) = two();
    let directory = Directory::new(settings(&authority, &[&first, &second])).unwrap();
    assert_eq!(active(&directory), None);
    assert!(matches!(directory.status().controllers[0].health, Health::Untried));
    log_in(&directory).await;
    assert_eq!(active(&directory), Some(0));
    assert!(
        directory.status().controllers[0].idle_connections > 0,
        "the service connection is kept"
    );

    first.kill();
    log_in(&directory).await;
    assert_eq!(active(&directory), Some(1));
    assert!(is_down(&directory, 0) && !is_down(&directory, 1));
    first.start_again().unwrap();
    until("the first to recover", || async {
        log_in(&directory).await;
        (active(&directory) == Some(0) && !is_down(&directory, 0)).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_restarted_controller_fails_no_login() {
    let (authority, mut first, _) = two();
    let directory = Directory::new(settings(&authority, &[&first])).unwrap();
    log_in(&directory).await;
    for _ in 0..3 {
        first.kill();
        first.start_again().unwrap();
        // The kept connection is dead, which shows only when it is used.
        log_in(&directory).await;
        assert!(!is_down(&directory, 0));
    }
}

#[tokio::test]
async fn a_controller_that_hangs_is_skipped_within_the_deadline() {
    let (authority, first, second) = two();
    let mut quick = settings(&authority, &[&first, &second]);
    quick.timeouts = Timeouts {
        connect: Duration::from_millis(600),
        operation: Duration::from_millis(600),
    };
    let directory = Directory::new(quick).unwrap();
    log_in(&directory).await;
    first.pause().unwrap();
    log_in(&directory).await;
    assert_eq!(active(&directory), Some(1));
    match &directory.status().controllers[0].health {
        Health::Down {
            reason: Failure::TimedOut(_),
            failures: 1,
            ..
        } => {}
        other => panic!("{other:?}"),
    }
    first.resume().unwrap();
    until("the first to recover", || async {
        log_in(&directory).await;
        (active(&directory) == Some(0)).then_some(())
    })
    .await;
}

#[tokio::test]
async fn without_any_controller_logins_fail_with_the_reason_and_soon_recover() {
    let (authority, mut first, mut second) = two();
    let directory = Directory::new(settings(&authority, &[&first, &second])).unwrap();
    first.kill();
    second.kill();
    let both = [first.tls_address().to_string(), second.tls_address().to_string()];
    for _ in 0..3 {
        match directory.authenticate("p1", &secret(PASSWORD), soon()).await {
            Err(AuthenticateError::Unavailable(Unavailable::Controllers(failures))) => {
                assert_eq!(failures.len(), 2);
                for ((named, failure), address) in failures.iter().zip(&both) {
                    assert!(
                        named.contains(address) && matches!(failure, Failure::Connect { .. }),
                        "{named}: {failure}"
                    );
                }
            }
            other => panic!("{other:?}"),
        }
    }
    second.start_again().unwrap();
    until("the second to answer", || async {
        directory.authenticate("p1", &secret(PASSWORD), soon()).await.ok()
    })
    .await;
    assert_eq!(active(&directory), Some(1));
}

#[tokio::test]
async fn a_wrong_service_password_is_reported_and_not_retried_at_once() {
    let (authority, first, second) = two();
    let mut wrong = settings(&authority, &[&first, &second]);
    wrong.account.password = secret("wrong");
    let directory = Directory::new(wrong).unwrap();
    // The policy locks the account after three wrong passwords at a controller.
    let burst = futures_util::future::join_all((0..20).map(|_| directory.find("p1", soon()))).await;
    assert!(burst.iter().all(Result::is_err));
    let health = &directory.status().controllers[0].health;
    assert!(matches!(health, Health::Down { failures: 1, .. }), "{health:?}");
    for _ in 0..10 {
        match directory.find("p1", soon()).await {
            Err(quorate_directory::FindError::Unavailable(Unavailable::Controllers(failures))) => {
                let said = failures[0].1.to_string();
                assert!(said.contains("cn=quorate,dc=example,dc=org cannot log in"), "{said}");
            }
            other => panic!("{other:?}"),
        }
    }
    let right = Directory::new(settings(&authority, &[&first, &second])).unwrap();
    log_in(&right).await;
    assert_eq!(active(&right), Some(0), "the account is not locked");
}

/// A promise of the product: when one directory hangs, users of another can still log in.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_directory_that_hangs_does_not_affect_another() {
    let (authority, well, hangs) = two();
    let mut narrow = settings(&authority, &[&hangs]);
    narrow.width = 4;
    narrow.timeouts.operation = Duration::from_secs(8);
    let hung = Arc::new(Directory::new(narrow).unwrap());
    log_in(&hung).await;
    hangs.pause().unwrap();
    let mut wide = settings(&authority, &[&well]);
    wide.width = 32;
    let well = Arc::new(Directory::new(wide).unwrap());

    // Callers keep coming to the directory that hangs.
    let mut waiting = JoinSet::new();
    for _ in 0..200 {
        let hung = Arc::clone(&hung);
        waiting.spawn(async move {
            let deadline = Instant::now() + Duration::from_secs(8);
            hung.authenticate("p1", &secret(PASSWORD), deadline).await
        });
    }
    let (mut full, mut late) = (0, 0);
    until("its bulkhead to be full, and callers to be refused", || async {
        let load = hung.status().load;
        (load.working == 4 && load.waiting == 16 && load.refused_total > 0).then_some(())
    })
    .await;

    let (begun, mut logins) = (Instant::now(), JoinSet::new());
    for number in 0..1_000 {
        let well = Arc::clone(&well);
        logins.spawn(async move {
            well.authenticate(&format!("p{}", 1 + number % 3), &secret(PASSWORD), soon())
                .await
        });
        // As many at once as its own bulkhead accepts.
        if logins.len() >= 64 {
            logins.join_next().await.unwrap().unwrap().unwrap();
        }
    }
    while let Some(login) = logins.join_next().await {
        login.unwrap().unwrap();
    }
    assert_eq!(well.status().load.refused_total, 0);
    println!("1,000 logins beside a directory that hangs: {:?}", begun.elapsed());

    while let Some(answered) = waiting.join_next().await {
        match answered.unwrap() {
            Err(AuthenticateError::Unavailable(Unavailable::Full)) => full += 1,
            Err(AuthenticateError::Unavailable(_)) => late += 1,
            other => panic!("{other:?}"),
        }
    }
    assert_eq!(full + late, 200);
    assert!(late >= 20, "four worked and sixteen waited");
    assert_eq!(hung.status().load.refused_total, full);
    hangs.resume().unwrap();
    until("the other to recover", || async {
        hung.authenticate("p1", &secret(PASSWORD), soon()).await.ok()
    })
    .await;
}

#[tokio::test]
async fn a_referral_is_followed_only_if_configured() {
    let (authority, first, second) = two();
    second.add_people("far", 1).unwrap();
    let reference = format!(
        "dn: ou=far,dc=example,dc=org\nobjectClass: referral\nobjectClass: extensibleObject\nou: far\n\
         ref: ldap://{}/ou=people,dc=example,dc=org\n",
        second.address()
    );
    first.add(&reference).unwrap();
    let near = Directory::new(settings(&authority, &[&first])).unwrap();
    assert!(near.find("far1", soon()).await.is_err());
    let mut wide = settings(&authority, &[&first]);
    wide.controllers = vec![controller(first.address(), Security::StartTls)];
    wide.referrals = true;
    let wide = Directory::new(wide).unwrap();
    let far = wide.authenticate("far1", &secret(PASSWORD), soon()).await.unwrap();
    assert_eq!(far.name, "far1");
    log_in(&wide).await;
}

#[tokio::test]
async fn a_rejected_account_is_rechecked_only_after_a_controller_has_accepted_it() {
    let (authority, first, second) = two();
    let set_password = |password: &str| {
        let ldif = format!(
            "dn: {SERVICE}\nchangetype: modify\nreplace: userPassword\nuserPassword: {password}\n\
             -\nreplace: pwdReset\npwdReset: FALSE\n"
        );
        [&first, &second].iter().for_each(|slapd| slapd.modify(&ldif).unwrap());
    };
    let directory = Directory::new(settings(&authority, &[&first, &second])).unwrap();
    set_password("another-Passw0rd");
    for _ in 0..2 {
        assert!(directory.authenticate("p1", &secret(PASSWORD), soon()).await.is_err());
    }
    set_password(SERVICE_PASSWORD);
    recheck_after(&directory, 48 * 60).await;
    assert!(is_down(&directory, 0) && is_down(&directory, 1));
    log_in(&directory).await;
    assert!(is_down(&directory, 1));
    directory.recheck().await;
    assert!(!is_down(&directory, 1));
}

#[tokio::test]
async fn the_certificate_of_a_standby_is_read_and_a_test_warns_before_it_expires() {
    let (authority, first) = crate::support::slapd();
    let second = Slapd::start(&authority.certify_expiring(&["127.0.0.1"]).unwrap()).unwrap();
    let directory = Directory::new(settings(&authority, &[&first, &second])).unwrap();
    directory.recheck().await;
    let is_near = |at: usize| directory.status().controllers[at].certificate.unwrap().is_near();
    assert_eq!([0, 1].map(is_near), [false, true]);
    let mut reports = directory.examine(None, None, soon()).await;
    reports.retain(|it| it.step == Step::Tls && it.says.contains("expires on"));
    assert_eq!(
        Vec::from_iter(reports.iter().map(|it| it.outcome)),
        [Outcome::Passed, Outcome::Warning]
    );
}
