//! What a source says to restrict a user or a token is kept, or else named in the summary.

use quorate_api::ImportRow;
use quorate_core::PasswordRules;
use quorate_import::formats::{Import, Options, read};
use quorate_import::{Choices, Plan};
use quorate_message::utc;

const NOW_MS: u64 = 1_800_000_000_000;
const KEY: &str = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";

fn import(file: &str) -> Import {
    read(file.as_bytes(), &Options::default()).expect("a readable file")
}

fn end_of(file: &str) -> String {
    let import = import(file);
    if import.report.totals().wrong > 0 {
        return "refused".to_owned();
    }
    import.users[0]
        .ends_s
        .map_or("never".to_owned(), |it| utc(it.cast_unsigned() * 1_000))
}

fn ldif(lines: &str) -> String {
    format!("dn: uid=ann,dc=example\nobjectClass: inetOrgPerson\nuid: ann\n{lines}\n")
}

fn radcheck(attribute: &str, op: &str, value: &str) -> String {
    format!("username,attribute,op,value\nann,TOTP-Secret,:=,{KEY}\nann,{attribute},{op},\"{value}\"\n")
}

fn warnings(import: Import, choices: &Choices) -> (Vec<String>, Plan) {
    let plan = Plan::new(import, &PasswordRules::default(), choices, NOW_MS);
    let line = |it: quorate_import::Warning| format!("{} {}", it.message.code, it.subjects.join(" "));
    (plan.warnings().into_iter().map(line).collect(), plan)
}

#[test]
fn files_read_the_table_of_dates() {
    for line in include_str!("../../../../base/message/src/times/dates.txt")
        .lines()
        .skip(1)
    {
        let (text, meaning) = line.split_once(" | ").unwrap();
        let text = text.trim();
        assert_eq!(
            end_of(&format!("name,account_ends\nann,\"{text}\"\n")),
            meaning,
            "{text}"
        );
        // FreeRADIUS also counts seconds.
        if text.parse::<u32>().is_err() {
            assert_eq!(end_of(&radcheck("Expiration", ":=", text)), meaning, "{text}");
        }
    }
}

#[test]
fn each_product_ends_an_account_in_its_own_way() {
    let expiring_group =
        "username,groupname\nann,guests\ngroupname,attribute,op,value\nGuests,Expiration,:=,31 Mar 2026\n";
    for file in [
        "\"SamAccountName\",\"Enabled\",\"AccountExpirationDate\"\n\"ann\",\"True\",\"3/31/2026 12:00:00 AM\"\n",
        "sAMAccountName,AccountExpirationDate,accountExpires\nann,4/1/2026,134193888000000000\n",
        &radcheck("Expiration", "==", "1774915200"),
        expiring_group,
        &ldif("accountExpires: 134193888000000000"),
        &ldif("shadowExpire: 20543\nsambaKickoffTime: 2147483647"),
        &ldif("krbPrincipalExpiration: 20260331000000Z\npwdEndTime: 203001010000Z"),
    ] {
        assert_eq!(end_of(file), "2026-03-31 00:00:00", "{file}");
    }
    for never in [
        "accountExpires: 0",
        "accountExpires: 9223372036854775807",
        "shadowExpire: -1",
    ] {
        assert_eq!(end_of(&ldif(never)), "never", "{never}");
    }
    assert!(!import(&radcheck("Expiration", ":=", "03/04/2026")).users[0].enabled);
}

#[test]
fn every_column_that_disables_is_read() {
    for (column, value) in [("disabled", "yes"), ("Gesperrt", "ja"), ("Status", "Locked Out")] {
        assert!(
            !import(&format!("name,{column}\nann,{value}\n")).users[0].enabled,
            "{column}"
        );
    }
    let fobs = import(&format!("serial,secret,status,expires\nfob1,{KEY},lost,2030-03-31\n"));
    assert_eq!(
        (fobs.tokens[0].enabled, fobs.tokens[0].valid_until_s),
        (false, Some(1_901_145_600))
    );
}

#[test]
fn a_restriction_that_is_lost_is_a_warning() {
    for (file, expected) in [
        (
            radcheck("Login-Time", ":=", "Wk0800-1800"),
            "condition_not_imported ann",
        ),
        (
            ldif("userWorkstations: pc1"),
            "restriction_not_imported uid=ann,dc=example",
        ),
        (
            "name,msNPAllowDialin\nann,False\nbob,True\n".into(),
            "restriction_not_imported ann",
        ),
        ("name,status\nann,2\nbob,active\n".into(), "status_not_understood ann"),
    ] {
        assert_eq!(warnings(import(&file), &Choices::default()).0, [expected], "{file}");
    }
    let unrestricted = ldif("logonHours:: ////////////////////////////\nlockoutTime: 0");
    assert_eq!(warnings(import(&unrestricted), &Choices::default()).0, [""; 0]);
}

#[test]
fn freeradius_tables_keep_their_escaping() {
    let users = import("username,attribute,op,value\no=27brien,Cleartext-Password,:=,'a b'\n").users;
    assert_eq!(users[0].name.name, "o'brien");
    assert!(
        users[0].password
            == Some(quorate_import::formats::ImportedPassword::Clear(
                "a b".to_owned().into()
            ))
    );
}

/// The dump of privacyIDEA, in which the first token has other values.
fn privacyidea(pin_hash: &str, failures: u8) -> Import {
    let dump = include_str!("../fixtures/privacyidea.sql")
        .replace("6,'','abf66c27", &format!("6,'{pin_hash}','abf66c27"))
        .replace("daaff60c',10,1,0,0,0,", &format!("daaff60c',10,1,0,0,{failures},"));
    let options = Options {
        key_file: Some(include_bytes!("../fixtures/privacyidea.enckey").to_vec().into()),
        ..Options::default()
    };
    let mut import = read(dump.as_bytes(), &options).expect("a dump");
    import.tokens[0].owner = Some(self::import("name\nann\n").users.remove(0).name);
    import
}

#[test]
fn a_pin_is_reported_and_becomes_a_password_only_on_request() {
    // Made with argon2-cffi, for the PIN 4711 and for an empty one.
    const PIN: &str = "$argon2id$v=19$m=64,t=1,p=4$Cf+MqkpTcTR04BkKHw0UMw$wji0F0VR+VLnpTR3y5eCMPh5UBoSiUkRUtDPrSu9HoU";
    const EMPTY: &str =
        "$argon2id$v=19$m=64,t=1,p=4$vsBAYQthWsD+sf6ERUjoDA$Ra5yWBZr8RtESJ4nHKJlJGXnJCYwG55PaiQpWD5qoLo";
    let outcome = |pin_hash, failures, pins_as_passwords| {
        let choices = Choices {
            pins_as_passwords,
            ..Choices::default()
        };
        let (mut warnings, plan) = warnings(privacyidea(pin_hash, failures), &choices);
        warnings.retain(|it| it.starts_with("pin"));
        let ImportRow::Token(row) = &plan.rows[0].row else {
            panic!("a token")
        };
        (warnings.concat(), row.owner_password_hash.is_some(), row.disabled)
    };
    assert_eq!(
        outcome(PIN, 0, false),
        ("pin_not_imported TOTP0001".into(), false, false)
    );
    assert_eq!(outcome(PIN, 0, true), (String::new(), true, false));
    assert_eq!(
        outcome(PIN, 10, true),
        ("pin_not_imported TOTP0001".into(), false, true)
    );
    assert_eq!(outcome(EMPTY, 0, true), (String::new(), false, false));
    assert_eq!(
        outcome("@@encrypted", 0, true),
        ("pin_may_be_lost TOTP0001".into(), false, false)
    );
}
