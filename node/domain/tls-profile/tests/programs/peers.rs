//! The certificates of peers: their names, and their revocation.

use std::time::Duration;

use quorate_tls_profile::{Tls, UserField, describe, names_of, now_s, read_key, read_revocation_lists, user_name};
use rustls::CertificateError::{ExpiredRevocationListContext, Revoked, UnknownRevocationStatus};
use rustls::Error::InvalidCertificate;
use rustls::pki_types::UnixTime;

use crate::{DAY_S, Folder, assert_fails};

#[test]
fn a_sid_is_read_from_the_extension_and_from_the_uri() {
    use quorate_tls_profile::{SecurityId, security_id};
    let folder = Folder::empty();
    let read = |extensions: &[&str]| {
        let config = format!(
            "[req]\ndistinguished_name=dn\n[dn]\n[own]\nkeyUsage=digitalSignature\n{}\n\
             [sid]\nname=IMPLICIT:0,SEQUENCE:other\n[other]\nkind=OID:1.3.6.1.4.1.311.25.2.1\n\
             value=EXPLICIT:0,OCTETSTRING:S-1-5-21-7\n[same]\nURI=tag:microsoft.com,2022-09-14:sid:S-1-5-21-7\n\
             [different]\nURI=tag:microsoft.com,2022-09-14:sid:S-1-5-21-8\n",
            extensions.join("\n")
        );
        security_id(&folder.run(&format!(
            "echo '{config}' > sid.cnf && openssl req -x509 -newkey ed25519 -nodes -keyout sid.key -subj /CN=a \
             -config sid.cnf -extensions own -outform der"
        )))
    };
    let (extension, uri) = ("1.3.6.1.4.1.311.25.2=ASN1:SEQUENCE:sid", "subjectAltName=@same");
    assert_eq!(read(&[]), SecurityId::None);
    for extensions in [&[extension][..], &[uri], &[extension, uri]] {
        assert_eq!(read(extensions), SecurityId::One("S-1-5-21-7".to_owned()));
    }
    assert_eq!(read(&[extension, "subjectAltName=@different"]), SecurityId::Unusable);
    assert_eq!(read(&["1.3.6.1.4.1.311.25.2=ASN1:NULL"]), SecurityId::Unusable);
}

#[test]
fn a_field_names_a_user_only_if_it_has_one_value() {
    let pki = Folder::with_pki();
    for (field, name) in [
        (UserField::Upn, "alice@corp.test"),
        (UserField::Email, "am@example.org"),
        (UserField::CommonName, "Alice Müller"),
    ] {
        assert_eq!(user_name(&pki.der("alice"), field).unwrap(), name);
        assert_eq!(user_name(&pki.der("twins"), field), None);
    }
    assert_eq!(user_name(&pki.der("server"), UserField::Upn), None);
    assert_eq!(names_of(&pki.der("server")), ["radius.example.org", "192.0.2.1"]);
    assert_eq!(names_of(&pki.der("nameless")), ["switch-7"]);
    assert!(names_of(&pki.der("twins")).is_empty());
    let alice = pki.der("alice");
    assert!(
        describe(&alice, 253)
            .unwrap()
            .starts_with("O=Example, CN=Alice Müller, serial ")
    );
    assert!((0..99).all(|max| describe(&alice, max).is_none_or(|text| text.len() <= max)));
}

#[test]
fn revocation_fails_closed_with_a_distinct_error_for_each_cause() {
    let pki = Folder::with_pki();
    let (cas, key) = (
        pki.cat("root.crt users.crt"),
        read_key(&pki.cat("server.key")).unwrap().unwrap(),
    );
    let lists = |files: &str| read_revocation_lists(&pki.cat(files), &cas);
    let verify = |name: &str, files: &str, days: u64| {
        let lists = (!files.is_empty()).then(|| lists(files).unwrap().0);
        let tls = Tls::new(&pki.cat("server.crt"), &key, Some(&cas), lists).unwrap();
        let at = UnixTime::since_unix_epoch(Duration::from_secs(now_s() + days * DAY_S));
        let verifier = tls.client_verifier().unwrap();
        verifier
            .verify_client_cert(&pki.der(name).into(), &[pki.der("users").into()], at)
            .err()
    };
    assert_eq!(verify("twins", "", 0), None);
    assert_eq!(verify("alice", "users.crl", 0), None);
    assert_eq!(verify("twins", "earlier.crl users.crl", 0), Some(Revoked.into()));
    assert_eq!(
        verify("alice", "users.crl root-revokes-users.crl", 0),
        Some(Revoked.into())
    );
    assert_eq!(verify("alice", "root.crl", 0), Some(UnknownRevocationStatus.into()));
    let late = verify("alice", "users.crl", 8);
    assert!(
        matches!(late, Some(InvalidCertificate(ExpiredRevocationListContext { .. }))),
        "{late:?}"
    );

    assert_fails(lists("impostor.crl"), "has_foreign_revocation_list");
    assert_fails(lists("version-1.crl"), "has_unusable_revocation_list");
    assert_fails(lists("users.crt"), "has_no_revocation_list");
}
