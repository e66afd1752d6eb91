//! A faulty file gets every mistake with its line, and changes nothing.

use cluster_tests::with_cluster;

use super::*;

/// Each line with a mistake has a comment with words from its message.
const FAULTY: &str = r#"
[[captcha]]
name = "valid"

[polcy]                                 # did you mean "policy"?

[policy]
totp_windw = 1                          # did you mean "totp_window"?
pins = true                             # wrong type
lock_ms = "long"                        # wrong type
max_code_failures = 0                   # max_code_failures
issuer = “Example”                      # curly quotes

[portal]                                # [[portal]]

[[application]]
name = "broken"
factors = [["password"], ["code"]]
risk_policy = "none"                    # does not exist

[[client]]
name = "only refers to a broken one"
application = "broken"
api = true

[[client]]
name = "vpn"
application = "none"                    # does not exist
secret = { env = "QUORATE_UNSET" }      # QUORATE_UNSET
networks = [
    1,                                  # wrong type
    "192.0.2.1",
    true,                               # wrong type
    "192.0.2.300",                      # networks[3]
]

[[client]]
name = "gateway"
networks = ["192.0.2.9"]
secret = { file = "missing" }           # does not exist

[[gateway]]
name = "screen"
settings.kind = "console"
settings.colour = "red"                 # not a known key
settings.size = 3                       # not a known key

[backup.storage.s3]                     # key_id
bucket = "s3://backups"
endpoint = "ftp://s3.example.org"       # endpoint
secret = "a secret"

[[rule]]                                # position
name = "guests"
refuse = true

[[captcha]]
name = "valid"                          # listed twice
"#;

#[test]
fn every_mistake_is_reported_with_its_line() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let before = export(node)?;
        let printed = apply(node, FAULTY, "--yes", 5)?;
        let expected = Vec::from_iter(
            (1..)
                .zip(FAULTY.lines())
                .filter_map(|(at, it)| Some((at, it.split_once("# ")?.1))),
        );
        let found = mistakes(node, FAULTY)?;
        ensure!(found.len() == expected.len(), "{printed}");
        for ((line, text), (at, words)) in found.iter().zip(expected) {
            ensure!(*line == at && text.contains(words), "line {at}: {printed}");
        }
        apply(node, "", "--prune --yes", 5)?.must_have(["no settings"])?;
        exports(node, &before)
    });
}

#[test]
fn missing_keys_hide_neither_each_other_nor_wrong_values() {
    with_cluster(1, |cluster| {
        let file = "[[directory]]\nname = 'office'\n\
                    [directory.settings]\naccount_password = 'a password'\nsync_every_s = 1\n\
                    [[gateway]]\nname = 'email'\n[gateway.settings.kind.smtp]\nreply_to = 'nobody'";
        let found = mistakes(&cluster.nodes[0], file)?;
        let expected = [
            (3, "account"),
            (3, "base"),
            (3, "controllers"),
            (5, "sync_every_s"),
            (8, "from"),
            (8, "servers"),
            (9, "reply_to"),
        ];
        ensure!(found.len() == expected.len(), "{found:?}");
        for ((line, text), (at, key)) in found.iter().zip(expected) {
            ensure!(*line == at && text.contains(key), "{found:?}");
        }
        Ok(())
    });
}

#[test]
fn the_kind_of_a_gateway_does_not_hide_the_values_next_to_it() {
    with_cluster(1, |cluster| {
        for (kind, first) in [
            ("", 3),
            ("kind = 'pigeon'", 4),
            ("kind.pigeon.loft = 1", 4),
            ("preset = 'pigeon'", 4),
        ] {
            let file = format!(
                "[[gateway]]\nname = 'sms'\n[gateway.settings]\n{kind}\nretries = 99\ntimeout_ms = 'x'\npriority = 1"
            );
            let found = mistakes(&cluster.nodes[0], file)?;
            ensure!(found.iter().map(|it| it.0).eq([first, 5, 6, 7]), "{kind}: {found:?}");
        }
        Ok(())
    });
}

#[test]
fn another_encoding_is_reported_together_with_the_other_mistakes() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let text = "[appearance]\nname = 'Zürich'\ncolour = 1\nhelpdesk = 'Büro'\n";
        let utf16 = |unit: fn(u16) -> [u8; 2]| Vec::from_iter(format!("\u{feff}{text}").encode_utf16().flat_map(unit));
        for (bytes, lines) in [
            (format!("\u{feff}{}", text.replace('\n', "\r\n")).into_bytes(), &[3][..]),
            (text.chars().map(|latin1| latin1 as u8).collect(), &[2, 3, 4]),
            (utf16(u16::to_le_bytes), &[1, 3]),
            (utf16(u16::to_be_bytes), &[1, 3]),
        ] {
            let found = mistakes(node, bytes)?;
            ensure!(found.iter().map(|(line, _)| line).eq(lines), "{found:?}");
        }
        Ok(())
    });
}

#[test]
fn the_search_stops_at_a_hundred_mistakes_and_says_so() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let keys = |count| String::from_iter((0..count).map(|number| format!("key{number} = 1\n")));
        let entries = String::from_iter((0..500).map(|number| format!("[[captcha]]\nname = 'c{number}'\nkey = 1\n")));
        for file in [format!("[policy]\n{}", keys(5_000)), keys(5_000), entries] {
            apply(node, file, "--preview", 5)?.must_have(["100 errors in", "The file has more errors."])?;
        }
        let printed = apply(node, format!("[policy]\n{}", keys(100)), "--preview", 5)?;
        ensure!(
            printed.contains("100 errors in") && !printed.contains("more errors"),
            "{printed}"
        );
        Ok(())
    });
}

#[test]
fn a_webhook_without_its_url_is_one_mistake() {
    with_cluster(1, |cluster| {
        let file = "[[alert_receiver]]\nname = 'chat'\nemail = ''\nurl = { env = 'QUORATE_UNSET', keep = true }";
        let found = mistakes(&cluster.nodes[0], file)?;
        ensure!(found.iter().map(|it| it.0).eq([4]), "{found:?}");
        Ok(())
    });
}

fn mistakes(node: &Node, file: impl AsRef<[u8]>) -> Result<Vec<(u64, String)>> {
    let report = preview(node, file)?;
    let text = |it: &Value| {
        ["setting", "problem", "right"]
            .map(|key| it[key].as_str().unwrap_or_default())
            .join(" ")
    };
    let all = report["mistakes"].as_array().into_iter().flatten();
    Ok(all
        .map(|it| (it["line"].as_u64().unwrap_or_default(), text(it)))
        .collect())
}
