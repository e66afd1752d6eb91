//! Keys of 80 bits, which are imported only on request.

use quorate_import::formats::{Options, read};

#[test]
fn a_short_key_needs_the_option_in_every_format() {
    let pskc = r#"<KeyContainer Version="1.0" xmlns="urn:ietf:params:xml:ns:keyprov:pskc"><KeyPackage>
        <Key Id="1" Algorithm="urn:ietf:params:xml:ns:keyprov:pskc:totp">
        <Data><Secret><PlainValue>SGVsbG8h3q2+7w==</PlainValue></Secret></Data></Key></KeyPackage></KeyContainer>"#;
    for file in [
        "otpauth://totp/alice?secret=JBSWY3DPEHPK3PXP\n",
        "username,secret\nalice,JBSWY3DPEHPK3PXP\n",
        "OATH0001,48656c6c6f21deadbeef,totp,6,30\n",
        pskc,
    ] {
        let refused = read(file.as_bytes(), &Options::default()).expect(file);
        assert!(refused.tokens.is_empty(), "{file}");
        assert!(format!("{:?}", refused.report).contains("--allow-short-key"), "{file}");
        let allowed = read(file.as_bytes(), &Options::with_short_keys(true)).expect(file);
        let keys = Vec::from_iter(allowed.tokens.iter().map(|token| token.secret.to_vec()));
        assert_eq!(keys, [b"Hello!\xde\xad\xbe\xef"], "{file}");
    }
}
