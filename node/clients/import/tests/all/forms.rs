//! Files as people have them: the same content as Windows, spreadsheets and old Macs save it, and what they leave in
//! it.

use std::str::from_utf8;

use quorate_import::formats::{Import, ImportError, Options, read};
use strum::IntoEnumIterator;

use crate::{
    fixtures::{FIXTURES, bytes, options},
    shown,
};

fn import(text: &str) -> Import {
    read(text.as_bytes(), &Options::default()).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn failed(text: &str) -> String {
    let error = read(text.as_bytes(), &Options::default()).err();
    error.unwrap_or_else(|| panic!("it is read:\n{text}")).to_string()
}

/// The users and tokens, without notes and lines.
fn content(import: &Import) -> String {
    let users = import.users.iter().map(shown::user);
    users.chain(import.tokens.iter().map(shown::token)).collect()
}

/// The reasons why rows are invalid or skipped.
fn refusals(import: &Import) -> Vec<String> {
    let refused = import.report.rows.iter().filter(|row| !row.outcome.is_ok());
    refused.map(|row| row.outcome.sentence()).collect()
}

#[test]
fn every_fixture_reads_the_same_in_every_encoding_and_with_every_line_end() {
    for (name, format, key) in FIXTURES {
        let original = bytes(name);
        let read = |bytes: &[u8]| {
            let import = read(bytes, &options(key)).unwrap_or_else(|error| panic!("{name}: {error}"));
            assert_eq!(import.report.format, format, "{name}");
            shown::import(&import)
        };
        let right = read(&original);
        let unix: Vec<u8> = original.iter().copied().filter(|byte| *byte != b'\r').collect();
        let with_ends = |end: &[u8]| unix.split(|byte| *byte == b'\n').collect::<Vec<_>>().join(end);
        for end in [&b"\n"[..], b"\r\n", b"\r"] {
            assert!(read(&with_ends(end)) == right, "{name} with {end:?}");
        }
        // One fixture has a byte in it that is not UTF-8.
        let Ok(text) = from_utf8(&original) else { continue };
        let text = text.trim_start_matches('\u{feff}');
        let units = |unit: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(unit).collect::<Vec<u8>>();
        for (encoding, bytes) in [
            ("UTF-8 with a mark", [b"\xef\xbb\xbf", text.as_bytes()].concat()),
            ("UTF-16", [&b"\xff\xfe"[..], &units(u16::to_le_bytes)].concat()),
            (
                "UTF-16, big-endian",
                [&b"\xfe\xff"[..], &units(u16::to_be_bytes)].concat(),
            ),
            ("UTF-16 without a mark", units(u16::to_le_bytes)),
        ] {
            assert!(read(&bytes) == right, "{name} in {encoding}");
        }
    }
}

#[test]
fn a_code_page_is_read_if_it_is_named() {
    let file = b"username;display name\r\nnora;Nora M\xfcller\r\n";
    let unnamed = read(file, &Options::default()).unwrap();
    let sentence = &refusals(&unnamed)[0];
    assert!(
        sentence.contains("save the file as UTF-8") && sentence.contains("--encoding windows-1252"),
        "{sentence}"
    );
    let named = |charset: &str| {
        let charset = Some(charset.parse().unwrap());
        let options = Options {
            charset,
            ..Options::default()
        };
        read(file, &options).map(|import| import.users[0].display_name.clone().unwrap())
    };
    assert_eq!(named("windows-1252"), Ok("Nora Müller".to_owned()));
    assert_eq!(named("windows-1250"), Ok("Nora Müller".to_owned()));
    assert_eq!(
        named("windows-1251"),
        Ok("Nora Mьller".to_owned()),
        "only the operator knows"
    );
    assert!(matches!(
        named("shift_jis"),
        Err(ImportError::NotInCharset { line: 2, .. })
    ));
}

#[test]
fn what_spreadsheets_leave_around_a_table_is_skipped() {
    let right = content(&import(
        "username;display name;mail\nnora;Nora Example;nora@example.org\n",
    ));
    for table in [
        "sep=;\r\nusername;display name;mail\r\nnora;Nora Example;nora@example.org\r\n",
        "Users as of today;;\r\n;;\r\nusername;display name;mail\r\n\
         nora;Nora Example;nora@example.org\r\n;;\r\n   \r\n",
        "# Exported today\n# by nobody\nusername,display name,mail\nnora,Nora Example,nora@example.org\n",
        "username, display name, mail\nnora, \"Nora Example\", nora@example.org\n",
        "username\tdisplay name\tmail\t\nnora\tNora Example\tnora@example.org\t\n",
        "| username | display name | mail |\n|----------|--------------|------|\n\
         | nora | Nora Example | nora@example.org |\n",
        "username;first name;last name;mail\nnora;Nora;Example;nora@example.org\n",
        "Benutzername;Name;E-Mail;Aktiv\r\nnora;Nora Example;nora@example.org;WAHR\r\n",
        "Nom d'utilisateur;Nom complet;Courriel;Actif\nnora;Nora Example;nora@example.org;VRAI\n",
    ] {
        assert_eq!(content(&import(table)), right, "{table}");
    }
}

#[test]
fn spaces_after_separators_belong_to_no_password() {
    let passwords = |table: &str| import(table).users.iter().map(shown::user).collect::<String>();
    assert!(passwords("name, password\nnora, back to back\n").contains("clear \"back to back\""));
    assert!(passwords("name,password\nnora, back to back\n").contains("clear \" back to back\""));
}

#[test]
fn a_full_name_is_no_login_name() {
    let error = failed(
        "\"Name\",\"GivenName\",\"Surname\",\"mail\"\n\"Nora Example\",\"Nora\",\"Example\",\"n@example.org\"\n",
    );
    assert!(error.contains("login names"), "{error}");
}

#[test]
fn a_type_name_of_powershell_is_no_group() {
    let collection = "Microsoft.ActiveDirectory.Management.ADPropertyValueCollection";
    let table = import(&format!("sAMAccountName,memberOf\nnora,{collection}\n"));
    assert!(refusals(&table)[0].contains("join them"), "{:?}", refusals(&table));
}

#[test]
fn what_a_spreadsheet_rounded_is_refused_by_name() {
    let table = import("serial,secret,type\n2.3E+12,3132333435363738393031323334353637383930,totp\n");
    assert_eq!(table.report.rows[0].subject, "2.3E+12");
    assert!(
        refusals(&table)[0].contains("“2.3E+12” was rounded by a spreadsheet"),
        "{:?}",
        refusals(&table)
    );
    let seed = import("serial,secret,type\nT1,3.13233343536374E+39,totp\n");
    assert!(!refusals(&seed)[0].contains("3.13"), "a seed is not shown");
}

#[test]
fn a_dump_without_anything_to_import_is_an_error() {
    for dump in [
        "CREATE TABLE `radcheck` (`id` int);\nLOCK TABLES `radcheck` WRITE;\nUNLOCK TABLES;\n",
        "COPY public.radcheck (id, username, attribute, op, value) FROM stdin;\n\\.\n",
    ] {
        assert!(failed(dump).contains("the file has no rows of the tables"), "{dump}");
    }
}

#[test]
fn the_last_programming_of_a_yubikey_counts() {
    let log = "Yubico OTP,12.12.24 08:43,1,vvccccbtlhhc,83cebdfb7b93,a47c5bf9c152202f577be6721c0113af,,,0,0,0\n\
               Yubico OTP,12.12.24 09:10,1,vvccccbtlhhc,11cebdfb7b93,b47c5bf9c152202f577be6721c0113af,,,0,0,0\n";
    let found = import(log);
    assert_eq!(refusals(&found), ["the key was programmed again in line 2"]);
    assert!(found.tokens.len() == 1 && found.tokens[0].secret[0] == 0xb4);
}

#[test]
fn accounts_without_codes_that_we_know_are_skipped_and_the_others_come() {
    let uris = "otpauth://totp/nora?secret=GEZD+GNBV+GY3T+QOJQ+GEZD+GNBV+GY3T+QOJQ&issuer&algorithm=SHA1\n\
                otpauth://steam/Steam:nora?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ\n\
                otpauth://totp/Steam:nora?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&encoder=steam\n\
                otpauth://totp/old:nora?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&algorithm=MD5\n";
    let found = import(uris);
    assert_eq!(
        (
            found.tokens.len(),
            found.report.totals().skipped,
            found.report.totals().wrong
        ),
        (1, 3, 0)
    );
    assert!(*found.tokens[0].secret == b"12345678901234567890");
}

#[test]
fn a_user_comes_although_the_token_is_of_another_kind() {
    let found = import("name,secret,type\nnora,3132333435363738393031323334353637383930,push\n");
    assert_eq!((found.users.len(), found.tokens.len()), (1, 0));
    assert!(
        found.report.rows[0].notes[0].contains("“push” is not supported"),
        "{:?}",
        found.report.rows[0]
    );
}

#[test]
fn columns_in_an_unknown_order_are_named_and_no_secret_is_shown() {
    let secret = "6b6c6d6e6f707172737475767778797a6b6c6d6e";
    for row in [
        format!("T1,vendor,{secret},6"),
        format!("{secret},T1,totp,6,30"),
        format!("T1,model,totp,{secret}"),
        format!("T1,,totp,6,{secret}"),
    ] {
        for format in quorate_import::formats::Format::iter() {
            let options = Options {
                format: Some(format),
                ..Options::default()
            };
            let said = match read(row.as_bytes(), &options) {
                Ok(import) => shown::report(&import.report),
                Err(error) => error.to_string(),
            };
            assert!(!said.contains("6b6c6d"), "{format}: {said}");
        }
    }
    let options = Options {
        format: Some(quorate_import::formats::Format::OathCsv),
        ..Options::default()
    };
    let said = refusals(&read(format!("T1,vendor,,{secret}").as_bytes(), &options).unwrap());
    assert!(
        said[0].contains("secret in column 4") && said[0].contains("serial, secret, type"),
        "{said:?}"
    );
}

#[test]
fn a_key_whose_policy_is_not_understood_is_refused() {
    let policy = |policy: &str| {
        let document = format!(
            "<KeyContainer Version='1.0' xmlns:x='urn:x'><KeyPackage><Key Id='1' \
             Algorithm='urn:ietf:params:xml:ns:keyprov:pskc:totp'><Data><Secret>\
             <PlainValue>MTIzNDU2Nzg5MDEyMzQ1Njc4OTA=</PlainValue></Secret></Data><Policy>{policy}</Policy>\
             </Key></KeyPackage></KeyContainer>"
        );
        refusals(&import(&document)).pop().unwrap_or_default()
    };
    for (allowed, sentence) in [
        (
            "<StartDate>2006-05-01T00:00:00Z</StartDate><KeyUsage>OTP</KeyUsage><KeyUsage>CR</KeyUsage>",
            "",
        ),
        ("<PINPolicy MinLength='4' PINUsageMode='Prepend'/>", ""),
        ("<KeyUsage>CR</KeyUsage>", "does not allow one-time codes"),
        (
            "<KeyUsage>OTP</KeyUsage><KeyUsage>Magic</KeyUsage>",
            "“Magic”, which is unknown",
        ),
        ("<NumberOfTransactions>5</NumberOfTransactions>", "how often"),
        ("<PINPolicy PINUsageMode='Algorithmic'/>", "a part of the code"),
        ("<PINPolicy Colour='red'/>", "“colour”, which is unknown"),
        ("<x:OnlyOnMondays/>", "“onlyonmondays”, which is unknown"),
    ] {
        let said = policy(allowed);
        assert!(
            said.contains(sentence) && said.is_empty() == sentence.is_empty(),
            "{allowed}: {said}"
        );
    }
}

#[test]
fn the_drift_of_privacyideas_tokens_comes_along() {
    let drifts = |name: &str, key: crate::fixtures::Key, from: &str, to: &str| {
        let file = String::from_utf8(bytes(name)).unwrap().replacen(from, to, 1);
        let found = read(file.as_bytes(), &options(key)).unwrap();
        let drifts: Vec<i8> = found
            .tokens
            .iter()
            .map(|token| token.drift)
            .filter(|drift| *drift != 0)
            .collect();
        (drifts, shown::report(&found.report))
    };
    let enckey = crate::fixtures::Key::File("privacyidea.enckey");
    assert_eq!(
        drifts(
            "privacyidea.sql",
            enckey,
            "(5,'timeShift','0.0'",
            "(5,'timeShift','-138.0'"
        )
        .0,
        [-4]
    );
    let (none, report) = drifts(
        "privacyidea.sql",
        enckey,
        "(5,'timeShift','0.0'",
        "(5,'timeShift','4000.0'",
    );
    assert!(
        none.is_empty() && report.contains("resynchronise or replace the token"),
        "{report}"
    );
    let key = crate::fixtures::Key::File("privacyidea.pskc.key");
    assert_eq!(
        drifts("privacyidea.pskc", key, "<plainvalue>0.0<", "<plainvalue>75.0<").0,
        [3]
    );
}

/// Lists without a header: OATH, privacyIDEA and Yubico.
fn lists(serial: &str) -> [String; 3] {
    let seed = "3132333435363738393031323334353637383930";
    [
        format!("{serial},{seed},totp,6,30\n"),
        format!("nora,{serial},{seed},totp,6,30\n"),
        format!("{serial},vvccccbtlhhc,0a0b0c0d0e0f,000102030405060708090a0b0c0d0e0f,,2026-01-01T10:00:00,\n"),
    ]
}

#[test]
fn a_title_above_a_list_without_a_header_is_skipped() {
    for list in lists("4711") {
        let titled = import(&format!("Delivery of March,,\n\n{list}"));
        assert_eq!((refusals(&titled), titled.tokens.len()), (vec![], 1), "{list}");
        assert_eq!(content(&titled), content(&import(&list)));
    }
}

#[test]
fn a_serial_that_a_spreadsheet_has_spoilt_is_named_in_every_list() {
    for serial in ["2.3E+12", "#N/A", "#REF!"] {
        for list in lists(serial) {
            let refused = refusals(&import(&list)).concat();
            assert!(
                refused.contains(serial) && refused.contains("spreadsheet"),
                "{list}: {refused}"
            );
        }
    }
}

#[test]
fn a_remark_does_not_turn_a_secret_into_base_64() {
    let read = import("serial,secret\nT1,GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ lost\n");
    assert_eq!((read.tokens.len(), refusals(&read).len()), (0, 1));
}

#[test]
fn a_group_has_the_name_that_is_typed_in_rules() {
    let read = import("username,groups\nnora,Invite\u{301}s\u{a0}VPN\n");
    assert!(read.users[0].groups.iter().eq(["Invités VPN"]));
}
