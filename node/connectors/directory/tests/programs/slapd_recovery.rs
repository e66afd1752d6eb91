//! Against OpenLDAP with `pwdMustChange`: a self-service reset, with each kind of service account.

use quorate_directories::{
    Authority, PASSWORD, PASSWORD_ADMINISTRATOR, ROOT, ROOT_PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person,
};
use quorate_directory::{AuthenticateError, ChangeError, Denied, Directory, PasswordRefused, ServiceAccount};

use crate::support::{secret, settings, slapd, soon};

const NEW: &str = "another-Passw0rd";

fn as_account(authority: &Authority, slapd: &Slapd, name: &str, password: &str) -> Directory {
    let mut settings = settings(authority, &[slapd]);
    settings.account = ServiceAccount {
        name: name.to_owned(),
        password: secret(password),
    };
    Directory::new(settings).unwrap()
}

async fn log_in(directory: &Directory, name: &str, password: &str) -> Result<(), Denied> {
    match directory.authenticate(name, &secret(password), soon()).await {
        Ok(_) => Ok(()),
        Err(AuthenticateError::Denied(denied)) => Err(denied),
        Err(other) => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn a_password_that_the_user_has_chosen_needs_no_further_change() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 3).unwrap();
    for (name, account, password) in [
        ("p1", SERVICE, SERVICE_PASSWORD),
        ("p2", PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD),
        ("p3", ROOT, ROOT_PASSWORD),
    ] {
        let directory = as_account(&authority, &slapd, account, password);
        directory.recover_password(name, &secret(NEW), soon()).await.unwrap();
        assert_eq!(log_in(&directory, name, NEW).await, Ok(()), "{account}");
        assert_eq!(log_in(&directory, name, PASSWORD).await, Err(Denied::WrongPassword));
    }
}

#[tokio::test]
async fn a_password_that_an_administrator_has_chosen_must_still_be_changed() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 1).unwrap();
    let directory = as_account(&authority, &slapd, PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD);
    directory.reset_password("p1", &secret(NEW), soon()).await.unwrap();
    assert_eq!(log_in(&directory, "p1", NEW).await, Err(Denied::MustChangePassword));
}

#[tokio::test]
async fn a_refused_password_can_be_followed_by_another_one() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 2).unwrap();
    for (name, account) in [("p1", SERVICE), ("p2", PASSWORD_ADMINISTRATOR)] {
        let directory = as_account(&authority, &slapd, account, SERVICE_PASSWORD);
        let short = directory.recover_password(name, &secret("short"), soon()).await;
        assert!(
            matches!(short, Err(ChangeError::Refused(PasswordRefused::TooShort))),
            "{account}: {short:?}"
        );
        if account == SERVICE {
            assert_eq!(
                log_in(&directory, name, PASSWORD).await,
                Ok(()),
                "no random password was set"
            );
        }
        directory.recover_password(name, &secret(NEW), soon()).await.unwrap();
        assert_eq!(log_in(&directory, name, NEW).await, Ok(()), "{account}");
    }
}

#[tokio::test]
async fn a_user_who_may_not_change_the_password_is_not_left_with_a_random_one() {
    let (authority, slapd) = slapd();
    let directory = as_account(&authority, &slapd, PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD);
    for name in ["fixed", "young"] {
        let policy = format!("pwdPolicySubentry: cn={name},ou=policies,{SUFFIX}\n");
        slapd.add(&person(name, &policy)).unwrap();
        directory.recover_password(name, &secret(NEW), soon()).await.unwrap();
        assert_eq!(log_in(&directory, name, NEW).await, Ok(()), "{name}");
    }
}

#[tokio::test]
async fn a_service_account_without_the_right_is_named_as_the_cause() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 2).unwrap();
    let directory = as_account(&authority, &slapd, &format!("uid=p2,ou=people,{SUFFIX}"), PASSWORD);
    let refused = directory.recover_password("p1", &secret(NEW), soon()).await;
    assert!(matches!(refused, Err(ChangeError::NoRight(_))), "{refused:?}");
    assert_eq!(log_in(&directory, "p1", PASSWORD).await, Ok(()));
}
