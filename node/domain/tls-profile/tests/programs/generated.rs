//! A profile's own CA.

use quorate_tls_profile::{Authority, Certificate, Chain, KeyType, limits::APPLE_LIFETIME_S, now_s};

use crate::{DAY_S, Folder};

const NAME: &str = "radius.example.org";

#[test]
fn every_node_renews_to_the_same_certificate_which_openssl_accepts() {
    let (folder, start_s) = (Folder::empty(), now_s());
    let ca = Authority::generate("Quorate CA", start_s).unwrap();
    std::fs::write(folder.0.path().join("ca.crt"), &ca.certificate_pem).unwrap();
    for key_type in [KeyType::Rsa, KeyType::P256] {
        let key = key_type.generate().unwrap();
        let first = ca.issue(NAME, &key, start_s).unwrap();
        let mut serials = Vec::new();
        for at_s in [0, 729, 730, 25 * 365].map(|day| start_s + day * DAY_S) {
            let (pem, current_s) = ca.renew(&first, NAME, &key, at_s).unwrap();
            assert_eq!(pem, ca.renew(&first, NAME, &key, current_s.end - 1).unwrap().0);
            let validity_s = Certificate::all_in(&pem).remove(0).validity_s;
            assert!(validity_s.end - validity_s.start < APPLE_LIFETIME_S);
            assert!(validity_s.end > current_s.end + 80 * DAY_S);

            let chain = Chain::read(&pem).unwrap();
            chain.check(at_s - DAY_S).and(chain.check_key(&key)).unwrap();
            std::fs::write(folder.0.path().join("chain.crt"), pem).unwrap();
            for purpose in ["sslserver", "sslclient"] {
                folder.run(&format!(
                    "openssl verify -x509_strict -auth_level 2 -trusted ca.crt -attime {at_s} -purpose {purpose} \
                     -verify_hostname {NAME} chain.crt"
                ));
            }
            serials.push(folder.run("openssl x509 -in chain.crt -noout -serial"));
        }
        serials.dedup();
        assert_eq!(serials.len(), 3);
    }
}
