//! Certificates and keys from another CA.

use quorate_signing::pem;
use quorate_tls_profile::{Chain, now_s, read_key};

use crate::{DAY_S, Folder, assert_fails};

#[test]
fn a_chain_is_read_however_it_was_saved() {
    let pki = Folder::with_pki();
    let sorted = pki.cat("server.crt users.crt root.crt");
    for text in [
        format!("\u{feff}{}", sorted.replace('\n', "\r\n")),
        sorted.replace('\n', " "),
        sorted.replace("-\n-", "--"),
        pki.cat("root.crt server.key users.crt server.crt users.crt"),
        pki.text("openssl pkcs12 -in server.pfx -passin pass:secret -nodes; openssl x509 -text -in root.crt")
            + &pki.cat("users.crt"),
    ] {
        assert_eq!(Chain::read(&text).unwrap().to_pem(), sorted);
    }
    let chain = Chain::read(&sorted).unwrap();
    chain.check(now_s()).unwrap();
    assert_eq!(chain.server_name().unwrap(), "radius.example.org");
    chain.check_name("radius.example.org").unwrap();
    assert_fails(chain.check_name("example.org"), "is_not_in_certificate");
    assert_fails(chain.check(now_s() + 366 * DAY_S), "has_certificate_out_of_date");
}

#[test]
fn an_unsuitable_certificate_is_explained() {
    let pki = Folder::with_pki();
    for (text, code) in [
        (pki.cat("nameless.crt"), "has_no_dns_name"),
        (pki.cat("useless.crt"), "has_no_server_auth"),
        (pki.cat("sha1.crt"), "has_weak_signature"),
        (pki.cat("server.crt root.crt"), "has_unrelated_certificate"),
        (pki.cat("server.crt impostor.crt"), "has_unrelated_certificate"),
        (pki.cat("server.key"), "has_no_pem_certificate"),
        (pki.text("head -5 server.crt"), "has_damaged_pem"),
        (pki.text("openssl crl2pkcs7 -nocrl -certfile server.crt"), "is_pkcs7"),
        (pem("CERTIFICATE", &pki.run("cat server.pfx")), "is_pkcs12"),
    ] {
        assert_fails(Chain::read(&text).and_then(|chain| chain.check(now_s())), code);
    }
}

#[test]
fn a_key_is_read_in_every_unencrypted_format() {
    let pki = Folder::with_pki();
    let check =
        |name: &str, key: &str| Chain::read(&pki.cat(&format!("{name}.crt")))?.check_key(&read_key(key)?.unwrap());
    for name in ["server", "short"] {
        let key = |command: &str| pki.text(&format!("openssl {command} -in {name}.key"));
        for text in [
            pki.cat(&format!("{name}.crt {name}.key")),
            key("pkey"),
            key("pkey -traditional"),
        ] {
            check(name, &text).unwrap();
        }
        for command in ["pkcs8 -topk8", "pkey -traditional -aes128"] {
            assert_fails(
                check(name, &key(&format!("{command} -passout pass:secret"))),
                "is_encrypted_key",
            );
        }
        assert_fails(check(name, &pki.cat("alice.key")), "is_key_of_other_certificate");
    }
    for command in ["openssl genrsa 1024", "openssl genpkey -algorithm ed25519"] {
        assert_fails(read_key(&pki.text(command)), "has_unsupported_key");
    }
    assert_fails(read_key(&pem("PRIVATE KEY", &pki.der("server"))), "has_no_private_key");
}
