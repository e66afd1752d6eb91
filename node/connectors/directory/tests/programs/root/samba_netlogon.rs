//! MS-CHAPv2 by Netlogon, against Samba.

use std::net::TcpListener;

use futures_util::future::join_all;
use quorate_chap::NtHash;
use quorate_directories::{Authority, DOMAIN_DN, PASSWORD, Samba, account, computer};
use quorate_directory::Outcome::{Failed, Passed};
use quorate_directory::{AuthenticateError, Denied, Directory, Health, MsChap, Security, Settings, Step};
use quorate_netlogon::Account;

use super::samba::{certified, populate, settings};
use crate::support::mschap::{log_in, response, test_ends_with};
use crate::support::{controller, recheck_after, secret, soon};

const COMPUTER_PASSWORD: &str = "computer-Passw0rd";

struct Domain {
    authority: Authority,
    samba: Samba,
    mapper_port: u16,
}

impl Domain {
    fn directory(&self, change: impl FnOnce(&mut Settings, &mut Account, &mut u16)) -> Directory {
        let (mut settings, mut mapper_port) = (settings(&self.authority, &[&self.samba]), self.mapper_port);
        let mut account = Account {
            domain: "QUORATE".to_owned(),
            computer: "NODE1".to_owned(),
            password: NtHash::of(COMPUTER_PASSWORD),
        };
        change(&mut settings, &mut account, &mut mapper_port);
        settings.mschap = Some(MsChap::Netlogon { account, mapper_port });
        Directory::new(settings).unwrap()
    }
}

#[tokio::test]
async fn a_domain_checks_responses_by_netlogon() {
    let authority = Authority::new("Quorate Test CA").unwrap();
    let mut samba = Samba::start(&certified(&authority)).unwrap();
    populate(&samba);
    samba.add(&computer("NODE1", COMPUTER_PASSWORD)).unwrap();
    let mapper_port = samba.restart_with_netlogon("ntlmv2-only").unwrap();
    let mut domain = Domain {
        authority,
        samba,
        mapper_port,
    };
    let directory = domain.directory(|_, _, _| {});
    let hint = "ntlm auth = mschapv2-and-ntlmv2-only";
    test_ends_with(&directory, "alice", Step::MsChap, Failed, hint).await;

    // The first login after a restart finds a dead channel.
    domain.samba.restart_with_netlogon("mschapv2-and-ntlmv2-only").unwrap();
    for alice in join_all((0..8).map(|_| log_in(&directory, "alice", PASSWORD))).await {
        assert!(alice.unwrap().groups.iter().any(|group| group.cn == "staff"));
    }
    test_ends_with(&directory, "alice", Step::MsChap, Passed, "is correct").await;

    every_denial(&directory).await;
    the_entry_decides_whose_password_is_checked(&domain).await;
    failures_leave_ldap_alone(&domain).await;
    failover(&domain).await;
    // Other sessions have replaced the account's key in the meantime.
    log_in(&directory, "alice", PASSWORD).await.unwrap();
    a_reply_in_several_fragments(&domain).await;
    rejected_accounts_recover_without_a_login(&domain).await;
}

async fn every_denial(directory: &Directory) {
    for (name, password, denied) in [
        ("alice", "wrong", Denied::WrongPassword),
        ("guest", "", Denied::WrongPassword),
        ("stranger", PASSWORD, Denied::NotFound),
        ("closed", PASSWORD, Denied::Disabled),
        ("closed", "wrong", Denied::WrongPassword),
        ("must", PASSWORD, Denied::MustChangePassword),
        ("over", PASSWORD, Denied::Expired),
        ("never", PASSWORD, Denied::NotPermittedNow),
        ("elsewhere", PASSWORD, Denied::NotPermittedHere),
        ("aged", PASSWORD, Denied::PasswordExpired),
        ("node1$", COMPUTER_PASSWORD, Denied::NotPermittedHere),
        ("lock", "first", Denied::WrongPassword),
        ("lock", "second", Denied::WrongPassword),
        ("lock", "third", Denied::WrongPassword),
        ("lock", PASSWORD, Denied::Locked),
    ] {
        let verdict = log_in(directory, name, password).await;
        assert_eq!(verdict, Err(denied), "{name} with {password}");
    }
}

/// One user's login name is the account name of another.
async fn the_entry_decides_whose_password_is_checked(domain: &Domain) {
    let own = "öther-Passw0rd";
    domain.samba.add(&account("jörg", own, "employeeID: alice\n")).unwrap();
    let directory = domain.directory(|settings, _, _| {
        settings.user_filter = "(employeeID={name})".to_owned();
        settings.attributes.name = "employeeID".to_owned();
    });
    assert_eq!(log_in(&directory, "alice", PASSWORD).await, Err(Denied::WrongPassword));
    let person = log_in(&directory, "alice", own).await.unwrap();
    assert_eq!(person.dn, format!("CN=jörg,CN=Users,{DOMAIN_DN}"));
}

async fn failures_leave_ldap_alone(domain: &Domain) {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let wrong_password = domain.directory(|_, account, _| account.password = NtHash::of("wrong"));
    let wrong_name = domain.directory(|_, account, _| account.computer = "NODE9".to_owned());
    let wrong_domain = domain.directory(|_, account, _| account.domain = "OTHER".to_owned());
    let hanging = domain.directory(|_, _, port| *port = silent.local_addr().unwrap().port());
    test_ends_with(&wrong_password, "alice", Step::Netlogon, Failed, "name and password").await;
    test_ends_with(&wrong_domain, "alice", Step::Netlogon, Failed, "NetBIOS name").await;
    for directory in [wrong_password, wrong_name, wrong_domain, hanging] {
        let verdict = directory
            .check_mschap("alice", &response("alice", PASSWORD), soon())
            .await;
        assert!(matches!(verdict, Err(AuthenticateError::Unavailable(_))));
        assert!(matches!(directory.status().netlogon[0].health, Health::Down { .. }));
        directory
            .authenticate("alice", &secret(PASSWORD), soon())
            .await
            .unwrap();
    }
}

async fn failover(domain: &Domain) {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let first = controller(silent.local_addr().unwrap(), Security::Ldaps);
    let directory = domain.directory(|settings, _, _| settings.controllers.insert(0, first));
    log_in(&directory, "alice", PASSWORD).await.unwrap();
    assert!(directory.status().netlogon[1].is_active);
}

/// The reply includes these paths.
async fn a_reply_in_several_fragments(domain: &Domain) {
    let paths = ["scriptPath", "profilePath", "homeDirectory"].map(|name| format!("{name}: {}\n", "x".repeat(999)));
    domain.samba.add(&account("large", PASSWORD, &paths.concat())).unwrap();
    log_in(&domain.directory(|_, _, _| {}), "large", PASSWORD)
        .await
        .unwrap();
}

async fn rejected_accounts_recover_without_a_login(domain: &Domain) {
    let directory = domain.directory(|settings, account, _| {
        settings.account.name = format!("CN=late,CN=Users,{DOMAIN_DN}");
        settings.account.password = secret(PASSWORD);
        account.computer = "NODE2".to_owned();
    });
    let is_down = || {
        let status = directory.status();
        (status.controllers.iter().chain(&status.netlogon)).any(|it| matches!(it.health, Health::Down { .. }))
    };
    for missing in [account("late", PASSWORD, ""), computer("NODE2", COMPUTER_PASSWORD)] {
        let response = response("alice", PASSWORD);
        assert!(directory.check_mschap("alice", &response, soon()).await.is_err());
        domain.samba.add(&missing).unwrap();
        recheck_after(&directory, 0).await;
        assert!(is_down());
        recheck_after(&directory, 1).await;
        assert!(!is_down(), "{:?}", directory.status());
    }
}
