//! CAs as companies run them: with renewed keys, partitioned lists, and algorithms that are not supported.

use quorate_tls_profile::{Tls, Unsupported, read_downloaded_lists, read_key, read_revocation_lists};
use rustls::CertificateError::{Revoked, UnknownRevocationStatus};
use rustls::Error;
use rustls::pki_types::UnixTime;

use crate::{Folder, assert_fails};

/// The usual files, and those of a script that uses the same functions.
fn pki_with(script: &str) -> Folder {
    let folder = Folder::empty();
    let numbered = "sed -i 's/^database.*/&\\ncrlnumber = number/' ca.cnf";
    folder.run(&format!("{}\n{numbered}\n{script}", include_str!("../pki.sh")));
    folder
}

fn verify(pki: &Folder, cas: &str, lists: &str, name: &str) -> Option<Error> {
    let (cas, key) = (pki.cat(cas), read_key(&pki.cat("server.key")).unwrap().unwrap());
    let lists = (!lists.is_empty()).then(|| read_revocation_lists(&pki.cat(lists), &cas).unwrap().0);
    let tls = Tls::new(&pki.cat("server.crt"), &key, Some(&cas), lists).unwrap();
    let (verifier, intermediates) = (tls.client_verifier().unwrap(), [pki.der("users").into()]);
    let result = verifier.verify_client_cert(&pki.der(name).into(), &intermediates, UnixTime::now());
    result.err()
}

#[test]
fn each_key_of_a_renewed_ca_has_its_own_list() {
    let pki = pki_with(
        ": >index
        issue renewed root /CN=Users -addext $ca
        issue bob renewed /CN=bob -addext $usage
        issue eve renewed /CN=eve -addext $usage
        as renewed -revoke eve.crt
        as renewed -gencrl -out renewed.crl
        as renewed -revoke alice.crt
        as renewed -gencrl -out both-keys.crl",
    );
    let cas = "users.crt renewed.crt";
    for (name, expected) in [
        ("alice", None),
        ("bob", None),
        ("twins", Some(Revoked)),
        ("eve", Some(Revoked)),
    ] {
        let expected = expected.map(Error::from);
        assert_eq!(verify(&pki, cas, "users.crl renewed.crl", name), expected, "{name}");
    }
    assert_eq!(
        verify(&pki, cas, "users.crl both-keys.crl", "alice"),
        Some(Revoked.into())
    );
    // The list of the new key can revoke the certificates of the old one, but does not vouch for them.
    let unknown = Some(UnknownRevocationStatus.into());
    assert_eq!(verify(&pki, cas, "renewed.crl", "twins"), unknown);
}

#[test]
fn a_partitioned_list_covers_only_the_certificates_that_name_it() {
    let pki = pki_with(
        "for part in a b; do
            printf '[%s]\\nissuingDistributionPoint = critical,@%s_point\\n' $part $part >>ca.cnf
            printf '[%s_point]\\nfullname = URI:http://pki.test/%s\\n' $part $part >>ca.cnf
            issue $part users /CN=$part -addext crlDistributionPoints=URI:http://pki.test/$part
        done
        as users -revoke a.crt
        as users -gencrl -crlexts a -out a.crl
        : >index
        as users -gencrl -crlexts b -out b.crl",
    );
    assert_eq!(verify(&pki, "users.crt", "a.crl b.crl", "a"), Some(Revoked.into()));
    assert_eq!(verify(&pki, "users.crt", "a.crl b.crl", "b"), None);
    let unknown = Some(UnknownRevocationStatus.into());
    assert_eq!(verify(&pki, "users.crt", "b.crl", "a"), unknown);
}

#[test]
fn a_delta_list_revokes_until_it_is_included_and_releases_only_while_it_is_current() {
    let pki = pki_with(
        r#"printf '[delta]\n2.5.29.27 = critical,ASN1:INTEGER:0x80\n' >>ca.cnf
        echo 80 >number
        as users -revoke short.crt -crl_reason certificateHold
        as users -gencrl -out base.crl
        : >index
        as users -revoke alice.crt -crl_reason certificateHold
        as users -revoke short.crt -crl_reason removeFromCRL
        as users -gencrl -crlexts delta -out delta.crl
        as users -gencrl -crlexts delta -out stale.crl -crl_nextupdate "$(at '1 hour ago')"
        as impostor -gencrl -crlexts delta -out forged.crl
        : >index
        as users -gencrl -out next.crl"#,
    );
    for (lists, name, expected) in [
        ("base.crl delta.crl", "alice", Some(Revoked)),
        ("base.crl delta.crl", "twins", Some(Revoked)),
        ("base.crl delta.crl", "short", None),
        ("base.crl stale.crl", "alice", Some(Revoked)),
        ("base.crl stale.crl", "short", Some(Revoked)),
        ("base.crl stale.crl", "server", None),
        ("next.crl delta.crl", "alice", None),
        ("delta.crl", "twins", Some(UnknownRevocationStatus)),
    ] {
        let expected = expected.map(Error::from);
        assert_eq!(verify(&pki, "users.crt", lists, name), expected, "{name}: {lists}");
    }
    let forged = read_revocation_lists(&pki.cat("forged.crl"), &pki.cat("users.crt"));
    assert_fails(forged, "has_foreign_revocation_list");
}

#[test]
fn what_is_unsupported_is_named_for_the_ca_its_list_and_its_certificates() {
    let pki = pki_with(
        "openssl ecparam -name secp521r1 -genkey -out p521.key
        issue p521 p521 /CN=p521 -addext $ca
        issue sha512 sha512 /CN=sha512 -addext $ca -sha512
        issue mail mail /CN=mail -addext $ca -addext 'nameConstraints=critical,permitted;email:example.org'
        issue upn upn /CN=upn -addext $ca -addext \"nameConstraints=critical,permitted;$upn:@corp.test\"
        issue dns dns /CN=dns -addext $ca -addext 'nameConstraints=critical,permitted;DNS:example.com'
        issue of-p521 p521 /CN=a -addext $usage
        issue of-sha512 sha512 /CN=a -addext $usage -sha512
        issue of-mail mail /CN=a -addext subjectAltName=email:a@example.org
        issue of-upn upn /CN=a -addext \"subjectAltName=$upn:a@corp.test\"
        issue of-dns dns /CN=a -addext $host
        issue policy users /CN=a -addext certificatePolicies=critical,1.2.3
        issue application users /CN=a -addext 1.3.6.1.4.1.311.21.10=critical,DER:3000
        as p521 -gencrl -out p521.crl
        as sha512 -gencrl -md sha512 -out sha512.crl",
    );
    let cause = |cas: &str, name: &str| {
        let error = verify(&pki, cas, "", name).unwrap();
        Unsupported::of_error(&error).map(|it| it.0.to_string())
    };
    for (ca, words) in [
        ("p521", "the key type ECDSA P-521"),
        ("sha512", "the signature algorithm ECDSA with SHA-512"),
        ("mail", "a name constraint of the type rfc822Name (email)"),
        ("upn", "a name constraint of the type otherName (UPN)"),
    ] {
        assert_eq!(Unsupported::in_authority(&pki.der(ca)).unwrap().0, words);
        assert_eq!(cause(&format!("{ca}.crt"), &format!("of-{ca}")).unwrap(), words);
        if ["p521", "sha512"].contains(&ca) {
            let list = pki.run(&format!("openssl crl -in {ca}.crl -outform der"));
            let error = read_downloaded_lists(&list, &pki.cat(&format!("{ca}.crt"))).unwrap_err();
            assert!(error.problem.ends_with(words), "{error}");
        }
    }
    assert_eq!(
        cause("root.crt", "policy").unwrap(),
        "the critical extension certificatePolicies"
    );
    assert_eq!(
        cause("users.crt", "application").unwrap(),
        "the critical extension applicationPolicies"
    );
    // Another CA, and a violation of a supported constraint, are the true causes.
    assert_eq!(cause("p521.crt", "policy"), None);
    assert_eq!(cause("dns.crt", "of-dns"), None);
    for ca in ["root", "dns", "sha1"] {
        assert_eq!(Unsupported::in_authority(&pki.der(ca)), None);
    }
}
