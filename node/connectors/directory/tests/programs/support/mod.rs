//! Settings for real directories, and polling.

pub mod mschap;

use std::{future::Future, net::SocketAddr, time::Duration};

use quorate_directories::{Authority, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_directory::{
    Attributes, Controller, Directory, Groups, Kind, Security, ServiceAccount, Settings, Timeouts, Trust,
};
use tokio::time::Instant;
use zeroize::Zeroizing;

/// A deadline that no test should reach.
pub fn soon() -> Instant {
    Instant::now() + Duration::from_secs(60)
}

pub fn secret(password: &str) -> Zeroizing<String> {
    Zeroizing::new(password.to_owned())
}

pub fn controller(address: SocketAddr, security: Security) -> Controller {
    Controller {
        host: address.ip().to_string(),
        port: address.port(),
        security,
    }
}

/// One slapd with TLS and a matching certificate.
pub fn slapd() -> (Authority, Slapd) {
    let authority = Authority::new("Example CA").unwrap();
    let slapd = Slapd::start(&authority.certify(&["127.0.0.1"]).unwrap()).unwrap();
    (authority, slapd)
}

pub fn settings(authority: &Authority, slapds: &[&Slapd]) -> Settings {
    let controllers = slapds
        .iter()
        .map(|slapd| controller(slapd.tls_address(), Security::Ldaps));
    Settings {
        name: "example".to_owned(),
        domain: "example.org".to_owned(),
        kind: Kind::Ldap,
        controllers: controllers.collect(),
        trust: Trust::Authority(authority.pem.clone()),
        client_certificate: None,
        account: ServiceAccount {
            name: SERVICE.to_owned(),
            password: secret(SERVICE_PASSWORD),
        },
        base: SUFFIX.to_owned(),
        user_filter: "(&(objectClass=inetOrgPerson)(uid={name}))".to_owned(),
        member_filter: None,
        attributes: Attributes::usual(Kind::Ldap),
        login_attributes: vec!["mail".to_owned()],
        groups: Some(Groups::usual(Kind::Ldap)),
        referrals: false,
        timeouts: Timeouts::default(),
        width: 16,
        mschap: None,
    }
}

pub fn directory(authority: &Authority, slapds: &[&Slapd]) -> Directory {
    Directory::new(settings(authority, slapds)).unwrap()
}

/// Polls until there is a value.
pub async fn until<T, F: Future<Output = Option<T>>>(what: &str, mut probe: impl FnMut() -> F) -> T {
    let deadline = soon();
    loop {
        if let Some(found) = probe().await {
            return found;
        }
        assert!(Instant::now() < deadline, "timed out waiting for {what}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Rechecks a directory so much later. Needs a runtime with a single thread.
pub async fn recheck_after(directory: &Directory, minutes: u64) {
    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(minutes * 60)).await;
    tokio::time::resume();
    directory.recheck().await;
}
