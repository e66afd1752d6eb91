//! The certificates of peers, and revocation lists as they are downloaded. Each input is read as DER and as PEM.

use quorate_signing::pem;

use quorate_tls_profile::{
    Authority, Certificate, Chain, KeyType, SecurityId, Unsupported, UserField, describe, names_of,
    read_downloaded_lists, security_id, user_name,
};

pub fn run(input: &[u8]) -> bool {
    for field in [UserField::Upn, UserField::Email, UserField::CommonName] {
        assert!(user_name(input, field).is_none_or(|name| !name.is_empty() && !name.contains(char::is_control)));
    }
    if let SecurityId::One(sid) = security_id(input) {
        assert!(sid.is_ascii() && sid.len() <= 253);
    }
    assert!(describe(input, 64).is_none_or(|text| text.len() <= 64));
    assert!(read_downloaded_lists(input, &pem("CERTIFICATE", input)).is_err());
    assert!(Unsupported::in_authority(input).is_none_or(|it| it.to_string().len() <= 253));
    Chain::read(&String::from_utf8_lossy(input)).is_ok() || !names_of(input).is_empty()
}

pub fn seeds() -> Vec<Vec<u8>> {
    let chain = Authority::generate("CA", 0).and_then(|ca| ca.issue("radius.test", &KeyType::P256.generate()?, 0));
    let chain = chain.expect("invariant: the system has random bytes");
    let ders = Certificate::all_in(&chain).into_iter().map(|it| it.der);
    ders.chain([chain.into()]).collect()
}
