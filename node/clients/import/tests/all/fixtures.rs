//! Files written by other products (see fixtures/README.md), and what is read from them: each fixture has a `.golden`
//! file next to it. After an intended change, `QUORATE_GOLDEN=write cargo test -p quorate-import` rewrites these files;
//! review them before committing.

use std::{fs, path::PathBuf};

use quorate_import::formats::{Format, Options, detect, dry_run, read};
use zeroize::Zeroizing;

use crate::shown;

/// A fixture, its format, and its key: a file, or the bytes themselves.
pub const FIXTURES: [(&str, Format, Key); 33] = [
    ("users.csv", Format::UsersCsv, Key::None),
    ("get-aduser.csv", Format::UsersCsv, Key::None),
    ("csvde.csv", Format::UsersCsv, Key::None),
    ("openldap.ldif", Format::Ldif, Key::None),
    ("ldapsearch.ldif", Format::Ldif, Key::None),
    ("ldifde.ldf", Format::Ldif, Key::None),
    ("privacyidea.csv", Format::PrivacyideaCsv, Key::None),
    ("privacyidea-base32.csv", Format::PrivacyideaCsv, Key::None),
    (
        "privacyidea.export",
        Format::PrivacyideaExport,
        Key::File("privacyidea.export.key"),
    ),
    (
        "privacyidea.sql",
        Format::PrivacyideaTables,
        Key::File("privacyidea.enckey"),
    ),
    (
        "privacyidea-tables.csv",
        Format::PrivacyideaTables,
        Key::File("privacyidea.enckey"),
    ),
    ("privacyidea.pskc", Format::Pskc, Key::File("privacyidea.pskc.key")),
    ("freeradius.csv", Format::Freeradius, Key::None),
    ("freeradius.sql", Format::Freeradius, Key::None),
    ("freeradius-complete.sql", Format::Freeradius, Key::None),
    ("freeradius-pg.sql", Format::Freeradius, Key::None),
    ("encrypted-numbers.pskc", Format::Pskc, Key::Counting(16)),
    ("freeradius-replies.sql", Format::Freeradius, Key::None),
    ("python-pskc-aes128.pskc", Format::Pskc, Key::Counting(16)),
    ("python-pskc-aes192.pskc", Format::Pskc, Key::Counting(24)),
    ("python-pskc-aes256.pskc", Format::Pskc, Key::Counting(32)),
    (
        "python-pskc-password.pskc",
        Format::Pskc,
        Key::Password("invented password\n"),
    ),
    ("safenet.xml", Format::SafenetXml, Key::None),
    ("oath.csv", Format::OathCsv, Key::None),
    ("linotp.csv", Format::OathCsv, Key::None),
    ("multiotp.csv", Format::OathCsv, Key::None),
    ("privacyidea-owners.csv", Format::OathCsv, Key::None),
    ("serials.txt", Format::OathCsv, Key::None),
    ("oath-header.csv", Format::OathCsv, Key::None),
    ("yubico-traditional.csv", Format::YubicoCsv, Key::None),
    ("yubico.csv", Format::YubicoCsv, Key::None),
    ("otpauth.txt", Format::Otpauth, Key::None),
    ("migration.txt", Format::Otpauth, Key::None),
];

#[derive(Clone, Copy)]
pub enum Key {
    None,
    File(&'static str),
    /// This many bytes: 0, 1, 2, …
    Counting(u8),
    Password(&'static str),
}

pub fn path(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("tests/fixtures")
        .join(name)
}

pub fn bytes(name: &str) -> Vec<u8> {
    fs::read(path(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

pub fn options(key: Key) -> Options {
    let key = match key {
        Key::None => None,
        Key::File(name) => Some(bytes(name)),
        Key::Counting(len) => Some((0..len).collect()),
        Key::Password(text) => Some(text.as_bytes().to_vec()),
    };
    Options {
        key_file: key.map(Zeroizing::new),
        now_s: Some(1_800_000_000),
        ..Options::default()
    }
}

#[test]
fn every_fixture_is_read_as_in_its_golden_file() {
    let update = std::env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write");
    let mut different = Vec::new();
    for (name, format, key) in FIXTURES {
        let input = bytes(name);
        assert_eq!(detect(&input), Some(format), "{name}");
        let import = read(&input, &options(key)).unwrap_or_else(|error| panic!("{name}: {error}"));
        let text = shown::import(&import);
        let golden = path(&format!("{name}.golden"));
        if update {
            fs::write(golden, text).unwrap();
        } else if fs::read_to_string(golden).unwrap_or_default() != text {
            different.push(format!("{name}:\n{text}"));
        }
    }
    assert!(different.is_empty(), "not as in the golden files: {different:#?}");
}

/// privacyIDEA writes `%Y-%m-%dT%H:%M%z` into a token's info.
#[test]
fn a_validity_period_of_privacyidea_is_read() {
    let tables = String::from_utf8(bytes("privacyidea-tables.csv")).unwrap();
    let with = |start: &str| {
        let rows = format!("36,validity_period_start,{start},,,2\n37,validity_period_end,2031-01-01T00:00+0000,,,2\n");
        let file = format!("{}\n{rows}", tables.trim_end());
        read(file.as_bytes(), &options(Key::File("privacyidea.enckey"))).unwrap()
    };
    let found = with("2030-06-01T08:00+0200");
    let periods: Vec<_> = found
        .tokens
        .iter()
        .map(|token| (token.valid_from_s, token.valid_until_s))
        .collect();
    assert_eq!(
        periods
            .iter()
            .filter(|period| **period == (Some(1_906_524_000), Some(1_924_992_000)))
            .count(),
        1
    );
    assert_eq!(
        periods.iter().filter(|period| **period == (None, None)).count(),
        periods.len() - 1
    );
    let wrong: Vec<_> = with("soon").report.wrong().map(|row| row.outcome.sentence()).collect();
    assert_eq!(wrong, ["validity_period_start “soon” is not a date and time"]);
}

#[test]
fn a_dry_run_gives_the_same_report() {
    for (name, format, key) in FIXTURES {
        let options = Options {
            format: Some(format),
            ..options(key)
        };
        let input = bytes(name);
        let import = read(&input, &options).unwrap();
        assert_eq!(dry_run(&input, &options).unwrap(), import.report, "{name}");
    }
}

#[test]
fn a_report_is_json_for_a_script() {
    let report = dry_run(&bytes("oath.csv"), &Options::default()).unwrap();
    let json = serde_json::to_value(&report).unwrap();
    assert_eq!(json["format"], "oath-csv");
    assert_eq!(json["rows"][0]["outcome"], "ok");
    assert_eq!(json["rows"][0]["subject"], "OATH0001");
    assert_eq!(json["rows"][3]["outcome"], "wrong");
    assert_eq!(json["rows"][3]["field"], "secret");
    assert_eq!(json["rows"][3]["line"], 5);
    assert_eq!(serde_json::to_value(report.totals()).unwrap()["wrong"], 2);
}

/// No report contains a secret of a fixture.
#[test]
fn no_report_contains_a_secret() {
    for (name, _, key) in FIXTURES {
        let report = shown::report(&dry_run(&bytes(name), &options(key)).unwrap());
        for secret in [
            "GEZDGNBV",
            "gezd gnbv",
            "31323334353637383930",
            "6162636465",
            "correct horse",
            "0CB6948805",
            "$6$invented",
            "invented password",
            "MTIzNDU2Nzg5",
            "better than",
            "0f1e2d3c4b5a",
            "a1b2c3d4e5f6",
            "IFAUCQKB",
            "in the clear",
            "e1NTSEF9",
            "6b6c6d6e",
            "6B6C6D6E",
            "back\\slash",
            "no header",
            "kept out",
        ] {
            assert!(!report.contains(secret), "{name} shows {secret}");
        }
    }
}
