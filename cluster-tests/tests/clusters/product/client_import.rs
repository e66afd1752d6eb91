//! `quorate client import` and `quorate client bulk`.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::{users::APPLICATION, with_cluster};

#[test]
fn two_hundred_switches_take_a_line_each_and_a_bad_row_changes_nothing() {
    with_cluster(1, |cluster| {
        let (node, file) = (&cluster.nodes[0], cluster.folder().join("switches.csv"));
        let run = |line: &str, code: i32| -> Result<String> {
            let output = node.command(&Vec::from_iter(line.split(' ')))?.output()?;
            let text = String::from_utf8([output.stdout, output.stderr].concat())?;
            ensure!(output.status.code() == Some(code), "{line}: {text}");
            Ok(text)
        };
        let options = format!("--application {APPLICATION} --preset cisco-ios --label switches --yes");
        let import = format!("client import {} {options}", file.display());
        let rows = Vec::from_iter((1..=200).map(|n| format!("sw-{n},198.51.100.{n},secret-of-{n}"))).join("\n");

        fs::write(&file, format!("name,address,secret\n{rows}\nlast,,secret-of-last"))?;
        let refused = run(&import, 5)?;
        ensure!(
            refused.contains("line 202") && refused.contains("last: address"),
            "{refused}"
        );

        fs::write(&file, format!("name,address,secret\n{rows}"))?;
        let refused = run(&format!("client import {}", file.display()), 5)?;
        ensure!(
            refused.contains("Use --application") && refused.lines().count() < 5,
            "{refused}"
        );
        let plan = run(&format!("{import} --dry-run"), 0)?;
        ensure!(plan.lines().count() < 260 && !plan.contains("secret-of"), "{plan}");
        ensure!(plan.contains("is for administrators"), "{plan}");
        ensure!(run(&import, 0)?.contains("Applied 200 changes."));
        ensure!(run("client bulk --with-label switches --delete --allow-lockout --yes", 0)?.contains("200 to delete"));
        Ok(())
    });
}
