//! Users and tokens of other products are imported with the command that an operator types, and then log in.

use std::process::{Command, Stdio};
use std::{fs, os::unix::fs::PermissionsExt};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, Node, limits, otp, process, repository, with_cluster};
use serde_json::{Value, json};

/// The seed of RFC 6238's test vectors, which all these files use.
const SEED: &[u8; 20] = b"12345678901234567890";

#[test]
fn freeradius_users_are_imported_and_log_in_with_password_and_code() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let file = fixture("freeradius.csv");
        // Two of its rows are refused.
        node.exits_with(3, &["import", "--dry-run", &file], "")?;
        let nobody = node.try_quorate(&["user", "show", "alice"])?;
        ensure!(nobody.status.code() == Some(7), "a dry run changed something");
        // Some passwords from the old system violate the rules here. An operator who wants to import them anyway
        // relaxes the rules meanwhile.
        node.cli("policy change --password-upper false --password-digit false")?;
        let taken = node.json(&["import", "--json", "--partial", &file])?;
        ensure!(
            taken["users_created"].as_u64() > Some(5) && taken["tokens_created"] == 1,
            "{taken}"
        );
        taken.must_have(json!({"passwords_left_out": 0}))?;
        let again = node.json(&["import", "--json", "--partial", &file])?;
        ensure!(again["users_created"] == 0 && again["tokens_created"] == 0, "{again}");
        ensure!(again["users_there_before"] == taken["users_created"], "{again}");
        ensure!(again["tokens_there_before"] == 1, "{again}");

        let code = otp::code(SEED, otp::timestep());
        ensure!(logs_in(node, "alice", "correct horse battery", &code)?);
        let disabled = node.json(&["user", "show", "frank", "--json"])?;
        disabled.must_have(json!({"enabled": false}))?;
        repeated_import_names_differences(node)?;
        short_keys_need_the_option(node)
    });
}

fn repeated_import_names_differences(node: &Node) -> Result<()> {
    let script = "printf 'name,account_ends\\nalice,2020-01-31\\ngone,2020-01-31\\n' >ended.csv
        quorate import ended.csv";
    let said = crate::programs::guide::shell(node, &node.home, script)?;
    said.must_have(["but stays enabled here (alice)"])?;
    node.cli_json("user show alice")?.must_have(json!({"enabled": true}))?;
    node.cli_json("user show gone")?.must_have(json!({"enabled": false}))
}

fn short_keys_need_the_option(node: &Node) -> Result<()> {
    let script = "quorate token short-keys
        echo 'otpauth://totp/shorty?secret=JBSWY3DPEHPK3PXP' >short.txt
        for user in shorty brevis; do echo 'Correct 9 horse' | quorate user create $user --password-stdin; done
        if quorate import short.txt >refused 2>&1; then exit 1; fi
        grep -q -e --allow-short-key refused
        quorate import short.txt --allow-short-key
        if echo GEZDGNBVGY3TQOJQ | quorate token create brevis --seed-stdin 2>refused; then exit 1; fi
        grep -q -e --allow-short-key refused
        echo GEZDGNBVGY3TQOJQ | quorate token create brevis --seed-stdin --allow-short-key";
    crate::programs::guide::shell(node, &node.home, script)?.must_have(["No tokens have short keys."])?;
    node.cli("token short-keys")?.must_have(["shorty", "brevis"])?;
    ensure!(length(&node.cli_json("token short-keys")?) == 2);
    let code = otp::code(b"Hello!\xde\xad\xbe\xef", otp::timestep());
    ensure!(logs_in(node, "shorty", "Correct 9 horse", &code)?);
    Ok(())
}

#[test]
fn one_invalid_row_prevents_the_import_unless_it_may_be_partial() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let file = fixture("oath.csv");
        let refused = node.try_quorate(&["import", &file])?;
        let said = String::from_utf8_lossy(&refused.stdout).into_owned();
        ensure!(refused.status.code() == Some(3), "{refused:?}");
        said.must_have(["OATH0004", "INVALID"])?;
        ensure!(
            length(&node.json(&["token", "stock", "--json"])?) == 0,
            "a refused import wrote something"
        );
        let taken = node.json(&["import", "--json", "--partial", &file])?;
        ensure!(taken["tokens_created"].as_u64() > Some(1), "{taken}");
        let stock = node.json(&["token", "stock", "--json"])?;
        ensure!(
            Some(length(&stock) as u64) == taken["tokens_created"].as_u64(),
            "the tokens are not all in stock: {stock}"
        );
        let (export, key) = (fixture("privacyidea.export"), fixture("privacyidea.export.key"));
        let wrong = node.try_quorate(&["import", &export, "--key-file", &file])?;
        ensure!(wrong.status.code() == Some(3), "a wrong key: {wrong:?}");
        let ownerless = node.try_quorate(&["import", "--dry-run", &export, "--key-file", &key])?;
        let said = String::from_utf8_lossy(&ownerless.stdout).into_owned();
        ensure!(
            ownerless.status.code() == Some(3) && said.contains("owner does not exist"),
            "{ownerless:?}"
        );
        for name in ["alice@example", "bob@example"] {
            node.quorate(&["user", "create", name, "--no-password"])?;
        }
        node.quorate(&["import", "--dry-run", &export, "--key-file", &key])?;
        let taken = node.json(&["import", "--json", &export, "--key-file", &key])?;
        ensure!(taken["tokens_created"] == 5, "{taken}");
        let hers = node.json(&["token", "list", "alice@example", "--json"])?;
        ensure!(length(&hers) == 2, "not a phone and a YubiKey: {hers}");
        Ok(())
    });
}

/// The tests of the crate `import` check such a file without a node.
mod extended {
    use super::*;

    /// Only a node can tell that two spellings are the same name, so the node has to find row 50,001.
    #[test]
    fn an_invalid_row_50_001_is_named_and_nothing_is_written() {
        with_cluster(1, |cluster| {
            let node = &cluster.nodes[0];
            let folder = tempfile::tempdir()?;
            let file = folder.path().join("users.csv");
            let name = |row: usize| match row {
                7 => "\u{e9}mile".to_owned(),
                50_001 => "\u{c9}MILE".to_owned(),
                row => format!("u{row}"),
            };
            let mut text = "name,groups\n".to_owned();
            (1..=51_000).for_each(|row| text += &format!("{},staff\n", name(row)));
            fs::write(&file, text)?;
            let file = file.to_string_lossy().into_owned();
            let import = |options: &[&str], code: i32| -> Result<Value> {
                let command = node.command(&[&["import", "--json", &file], options].concat())?;
                let output = process::finish_within(limits::LARGE_IMPORT, command, None)?;
                let (status, errors) = (output.status, String::from_utf8_lossy(&output.stderr));
                ensure!(status.code() == Some(code), "{status}: {errors}");
                Ok(serde_json::from_slice(&output.stdout)?)
            };
            for options in [&["--dry-run"][..], &[]] {
                let report = import(options, 3)?;
                let rows = report["rows"].as_array().context("no rows")?;
                let wrong: Vec<&Value> = rows.iter().filter(|row| row["outcome"] == "wrong").collect();
                ensure!(rows.len() == 51_000 && wrong.len() == 1, "{wrong:?}");
                ensure!(wrong[0]["row"] == 50_001 && wrong[0]["line"] == 50_002, "{wrong:?}");
                ensure!(
                    length(&node.json(&["user", "list", "--json"])?) == 0,
                    "a refused import wrote something"
                );
            }
            let taken = import(&["--partial"], 0)?;
            ensure!(taken["users_created"] == 50_999 && taken["rows_wrong"] == 1, "{taken}");
            let again = import(&["--partial"], 0)?;
            again.must_have(json!({"users_created": 0, "users_there_before": 51_000}))?;
            Ok(())
        });
    }
}

#[test]
fn exported_users_and_tokens_log_in_after_the_import() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name).to_string_lossy().into_owned();
    let (users, tokens, password) = (path("users.csv"), path("tokens.pskc"), path("password"));
    fs::write(&password, "correct horse battery staple\n").expect("a password");
    let rows = format!(
        "name,password,mobile,groups,enabled,token_secret_hex,token_name\n\
         alice,Correct 9 horse,+491712345667,staff;vpn,yes,{},phone\nbob,,,,no,,\n",
        data_encoding::HEXLOWER.encode(SEED)
    );
    fs::write(path("people.csv"), rows).expect("people");
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.quorate(&["import", &path("people.csv"), "--send-codes-to", "sms"])?;
        node.quorate(&["user", "export", "--password-hashes", "--output", &users])?;
        let export = ["token", "export", "--password-file", &password, "--output", &tokens];
        node.quorate(&export)?;
        let mode = fs::metadata(&tokens)?.permissions().mode() & 0o777;
        ensure!(mode == 0o600, "readable by others: {mode:o}");
        ensure!(
            node.try_quorate(&export)?.status.code() == Some(3),
            "an existing file was overwritten"
        );
        let table = fs::read_to_string(&users)?;
        table.must_have(["$argon2id$", "+491712345667"])?;
        ensure!(!table.contains("Correct 9 horse") && !fs::read_to_string(&tokens)?.contains("GEZDGNBVGY3TQOJQ"));
        let clear = node.quorate(&["token", "export", "--format", "otpauth", "--user", "alice"])?;
        clear.must_have(["secret=GEZDGNBVGY3TQOJQ"])?;
        let line = "quorate token export --format csv";
        let binary = node.command(&[])?.get_program().to_owned();
        let on_a_terminal = |line: &str| -> anyhow::Result<Option<i32>> {
            let line = line.replacen("quorate", &binary.to_string_lossy(), 1);
            let mut script = Command::new("script");
            script
                .args(["-qec", &line, "/dev/null"])
                .env("QUORATE_CONFIG", node.config_file());
            Ok(script.stdin(Stdio::null()).output()?.status.code())
        };
        ensure!(on_a_terminal(line)? == Some(3), "secrets were printed to a terminal");
        ensure!(
            on_a_terminal(&format!("{line} --to-terminal"))? == Some(0),
            "secrets were not printed despite --to-terminal"
        );
        let audit = node.quorate(&["audit", "list", "--json"])?;
        ensure!(
            audit.matches("\"export_token\"").count() == 3,
            "not one record per export: {audit}"
        );
        ensure!(audit.matches("\"export_password\"").count() == 1 && audit.matches("\"export_user\"").count() == 2);
        Ok(())
    });
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.quorate(&["import", &users, "--send-codes-to", "sms"])?;
        node.quorate(&["import", &tokens, "--key-file", &password])?;
        let alice = node.json(&["user", "show", "alice", "--json"])?;
        ensure!(
            alice["groups"] == serde_json::json!(["staff", "vpn"]) && alice["tokens"] == 2,
            "{alice}"
        );
        ensure!(node.json(&["user", "show", "bob", "--json"])?["enabled"] == false);
        let code = otp::code(SEED, otp::timestep());
        ensure!(logs_in(node, "alice", "Correct 9 horse", &code)?);
        Ok(())
    });
}

/// A YubiKey is exported with its counters: a code that was used here is refused there.
#[test]
fn used_codes_of_an_exported_yubikey_are_refused_after_the_import() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name).to_string_lossy().into_owned();
    let (tokens, password) = (path("tokens.pskc"), path("password"));
    fs::write(&password, "correct horse battery staple\n").expect("a password");
    let (key, private_id) = ([7u8; 16], [9u8; 6]);
    let typed = |press| otp::yubikey(&key, &private_id, press);
    let is_accepted = |node: &Node, code: &str| logs_in(node, "toucher", "Correct 9 horse", code);
    let people = path("people.csv");
    fs::write(&people, "name,password\ntoucher,Correct 9 horse\n").expect("people");
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.quorate(&["import", &people])?;
        let yubikey = serde_json::json!({
            "kind": "yubikey", "public_id": "cccccccccccd",
            "aes_key": data_encoding::HEXLOWER.encode(&key), "private_id": data_encoding::HEXLOWER.encode(&private_id),
        });
        cluster.api()?.add_token("toucher", &yubikey)?;
        ensure!(is_accepted(node, &typed(5)?)?, "an unused code was refused");
        node.quorate(&["token", "export", "--password-file", &password, "--output", &tokens])?;
        Ok(())
    });
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        node.quorate(&["import", &people])?;
        node.quorate(&["import", &tokens, "--key-file", &password])?;
        ensure!(
            !is_accepted(node, &typed(5)?)?,
            "a code that was used before the export was accepted"
        );
        ensure!(!is_accepted(node, &typed(4)?)?, "an even older code was accepted");
        ensure!(is_accepted(node, &typed(6)?)?, "the next code was refused");
        Ok(())
    });
}

/// Whether the code is accepted. The password must get a challenge.
fn logs_in(node: &Node, user: &str, password: &str, code: &str) -> Result<bool> {
    let challenge = node.radclient(user, password, None)?;
    Ok(node.radclient(user, code, Some(challenge.state()?))?.code == 2)
}

fn length(listed: &Value) -> usize {
    listed.as_array().map_or(0, Vec::len)
}

fn fixture(name: &str) -> String {
    let folder = repository("node/clients/import/tests/fixtures");
    folder.join(name).display().to_string()
}
