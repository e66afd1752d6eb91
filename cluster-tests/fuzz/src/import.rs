//! Files of users and tokens, in every import format.
//!
//! The input is three bytes that select the key file, the format and the character set, followed by the file. If the
//! key is that of a privacyIDEA export, the file is first encrypted with it, so that mutations reach the JSON inside.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use aes::Aes128;
use cbc::cipher::{BlockModeDecrypt, BlockModeEncrypt, KeyIvInit, block_padding::Pkcs7};
use data_encoding::BASE64URL;
use hmac::{Hmac, KeyInit, Mac};
use quorate_import::clients::ClientFile;
use quorate_import::formats::{
    Format, Import, ImportedPassword, ImportedToken, ImportedUser, Options, TokenKind, UserName, detect, dry_run,
    oath_csv, read,
};
use quorate_import::limits;
use sha2::Sha256;
use strum::IntoEnumIterator;

const CHARSETS: [&str; 3] = ["windows-1252", "shift_jis", "utf-16le"];

static FIXTURES: LazyLock<BTreeMap<String, Vec<u8>>> = LazyLock::new(|| {
    crate::fixtures("node/clients/import/tests/fixtures")
        .into_iter()
        .collect()
});

/// The key files of the fixtures.
static KEYS: LazyLock<[Vec<u8>; 7]> = LazyLock::new(|| {
    [
        FIXTURES["privacyidea.export.key"].clone(),
        FIXTURES["privacyidea.enckey"].clone(),
        FIXTURES["privacyidea.pskc.key"].clone(),
        (0..16).collect(),
        (0..24).collect(),
        (0..32).collect(),
        b"invented password\n".to_vec(),
    ]
});

/// The position of the export's key in [`KEYS`].
const EXPORT_KEY: u8 = 0;

pub fn run(input: &[u8]) -> bool {
    let Some((&[key, format, charset], file)) = input.split_first_chunk() else {
        return false;
    };
    if asks_for_slow_key_derivation(file) {
        return false;
    }
    let file = if key == EXPORT_KEY { &encrypt(file) } else { file };
    let options = options(key, format, charset);
    drop(ClientFile::read(file, options.charset));
    let import = read(file, &options);
    assert_eq!(
        import.as_ref().map(|import| &import.report),
        dry_run(file, &options).as_ref()
    );
    import.is_ok_and(|import| {
        check(&import);
        import.report.totals().ok > 0
    })
}

/// A selector beyond the end of its list leaves the option unset.
fn options(key: u8, format: u8, charset: u8) -> Options {
    let charset = CHARSETS.get(usize::from(charset));
    Options {
        key_file: KEYS.get(usize::from(key)).cloned().map(Into::into),
        format: Format::iter().nth(format.into()),
        charset: charset.map(|name| name.parse().expect("a character set")),
        now_s: Some(1_800_000_000),
        ..Options::default()
    }
}

/// A file may ask for seconds of PBKDF2. That is within its limit, but it would stall the search.
fn asks_for_slow_key_derivation(file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(file).to_ascii_lowercase();
    let mut counts = text.split("iterationcount>").skip(1);
    counts.any(|rest| rest.split('<').next().is_some_and(|count| count.trim().len() > 2))
}

/// Everything that is imported must be within the documented limits.
fn check(import: &Import) {
    assert_eq!(import.users.len(), import.user_rows.len());
    assert_eq!(import.tokens.len(), import.token_rows.len());
    assert!(import.report.rows.iter().all(|row| row.line >= 1 && row.row >= 1));
    import.users.iter().for_each(check_user);
    import.tokens.iter().for_each(check_token);
}

fn check_user(user: &ImportedUser) {
    check_user_name(&user.name);
    assert!(user.groups.len() <= limits::GROUPS_PER_USER);
    user.groups.iter().for_each(|group| check_name(group));
    check_texts(&[&user.display_name, &user.mail, &user.mobile, &user.language]);
    if let Some(ImportedPassword::Clear(password)) = &user.password {
        assert!(limits::PASSWORD_BYTES.contains(&password.len()));
    }
}

fn check_token(token: &ImportedToken) {
    token.owner.iter().for_each(check_user_name);
    check_texts(&[&token.serial, &token.name, &token.issuer, &token.manufacturer]);
    assert!(limits::SECRET_BYTES.contains(&token.secret.len()));
    assert!((-limits::DRIFT_STEPS..=limits::DRIFT_STEPS).contains(&token.drift));
    match &token.kind {
        TokenKind::Totp { digits, period_s, .. } => {
            assert!(limits::DIGITS.contains(digits) && limits::PERIOD_S.contains(period_s));
        }
        TokenKind::Hotp { digits, .. } => assert!(limits::DIGITS.contains(digits)),
        TokenKind::YubikeyOtp { public_id, .. } => {
            assert!(limits::YUBIKEY_PUBLIC_ID_BYTES.contains(&public_id.len()));
            assert_eq!(token.secret.len(), limits::YUBIKEY_KEY_BYTES);
            return;
        }
    }
    check_round_trip(token);
}

/// A token that was imported can be exported and imported again, and then generates the same codes.
fn check_round_trip(token: &ImportedToken) {
    let written = oath_csv(&[ImportedToken::new(token.kind.clone(), token.secret.clone())]).text;
    let again = read(written.as_bytes(), &Options::default()).expect("our own export");
    let is_same = matches!(&again.tokens[..], [again] if again.kind == token.kind && again.secret == token.secret);
    assert!(is_same, "{}{:?}", *written, again.report);
}

fn check_user_name(name: &UserName) {
    check_name(&name.name);
    name.domain.iter().for_each(|domain| check_name(domain));
}

fn check_name(name: &str) {
    let is_clean = name.trim() == name && !name.contains(char::is_control);
    assert!(is_clean && (1..=limits::NAME_BYTES).contains(&name.len()), "{name:?}");
}

fn check_texts(texts: &[&Option<String>]) {
    for text in texts.iter().copied().flatten() {
        assert!(
            text.len() <= limits::TEXT_BYTES && !text.contains(char::is_control),
            "{text:?}"
        );
    }
}

/// Wraps a text in a Fernet envelope: version, time, IV, ciphertext and HMAC.
fn encrypt(plain: &[u8]) -> Vec<u8> {
    let (key, iv) = (export_key(), [0; 16]);
    let mut buffer = [plain, &[0; 16]].concat();
    let cipher = cbc::Encryptor::<Aes128>::new_from_slices(&key[16..], &iv).expect("an AES key");
    let ciphertext = cipher.encrypt_padded::<Pkcs7>(&mut buffer, plain.len());
    let mut envelope = [&[0x80][..], &[0; 8], &iv, ciphertext.expect("room for padding")].concat();
    let mac = <Hmac<Sha256> as KeyInit>::new_from_slice(&key[..16]).expect("HMAC takes any key");
    envelope.extend(mac.chain_update(&envelope).finalize().into_bytes());
    BASE64URL.encode(&envelope).into_bytes()
}

fn decrypt(envelope: &[u8]) -> Vec<u8> {
    let mut envelope = BASE64URL.decode(envelope.trim_ascii()).expect("an envelope");
    let mac_at = envelope.len() - 32;
    let (iv, ciphertext) = envelope[9..mac_at].split_at_mut(16);
    let cipher = cbc::Decryptor::<Aes128>::new_from_slices(&export_key()[16..], iv).expect("an AES key");
    cipher.decrypt_padded::<Pkcs7>(ciphertext).expect("padding").to_vec()
}

fn export_key() -> Vec<u8> {
    BASE64URL.decode(&KEYS[usize::from(EXPORT_KEY)]).expect("a Fernet key")
}

/// Every fixture that has a golden file, with the key that opens most of its rows.
pub fn seeds() -> Vec<Vec<u8>> {
    let names = FIXTURES.keys().filter_map(|name| name.strip_suffix(".golden"));
    let seed = |file: &Vec<u8>| {
        let (key, file) = match detect(file) {
            Some(Format::PrivacyideaExport) => (EXPORT_KEY, decrypt(file)),
            _ => (best_key(file), file.clone()),
        };
        [vec![key, u8::MAX, u8::MAX], file].concat()
    };
    let files = names.map(|name| &FIXTURES[name]);
    let mut seeds: Vec<_> = files
        .filter(|file| !asks_for_slow_key_derivation(file))
        .map(seed)
        .collect();
    seeds.push(seed(&with_fast_key_derivation()));
    seeds
}

fn best_key(file: &[u8]) -> u8 {
    let rows = |key: &u8| dry_run(file, &options(*key, u8::MAX, u8::MAX)).map_or(0, |report| report.totals().ok);
    (EXPORT_KEY + 1..=KEYS.len() as u8).max_by_key(rows).expect("a key")
}

/// A PSKC file whose key is derived from a password in a single iteration.
fn with_fast_key_derivation() -> Vec<u8> {
    br#"<KeyContainer Version="1.0"><EncryptionKey><DerivedKey>
<KeyDerivationMethod Algorithm="http://www.rsasecurity.com/rsalabs/pkcs/schemas/pkcs-5v2-0#pbkdf2"><PBKDF2-params>
<Salt><Specified>c2FsdA==</Specified></Salt><IterationCount>1</IterationCount><KeyLength>16</KeyLength>
<PRF Algorithm="http://www.w3.org/2000/09/xmldsig#hmac-sha1"/></PBKDF2-params></KeyDerivationMethod></DerivedKey>
</EncryptionKey><KeyPackage><Key Id="1" Algorithm="urn:ietf:params:xml:ns:keyprov:pskc:hotp">
<Data><Secret><PlainValue>MTIzNDU2Nzg5MDEyMzQ1Njc4OTA=</PlainValue></Secret></Data></Key></KeyPackage></KeyContainer>"#
        .to_vec()
}
