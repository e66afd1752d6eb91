//! The notes and warnings of the commands that start a roll-out.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::with_cluster;

#[test]
fn commands_say_what_is_missing_or_blocked() {
    with_cluster(1, |cluster| {
        let (node, file) = (&cluster.nodes[0], cluster.folder().join("users.csv"));
        let remarks = |line: &str| -> Result<String> {
            let output = node.command(&Vec::from_iter(line.split(' ')))?.output()?;
            let text = String::from_utf8(output.stderr)?;
            ensure!(output.status.success(), "{line}: {text}");
            Ok(text)
        };
        let rows = [
            "name,mail,groups,password,token_secret_base32,token_name",
            "ann,,pilot,Correct horse 9!,GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ,old-phone",
            "ben,ben@example.org,pilot,,,",
        ];
        fs::write(&file, rows.join("\n"))?;
        remarks(&format!("import {}", file.display()))?;

        let said = remarks("application create remote --factor password --factor code --wave pilto=14d")?;
        ensure!(said.contains("no user is in the group"), "{said}");
        let start = "application set remote --wave pilot=14d --rollout-emails";
        let warnings = ["no user is in the group", "no portal", "no message gateway"];
        let said = remarks(start)?;
        ensure!(warnings.map(|it| said.contains(it)) == [false, true, true], "{said}");
        remarks("portal create self --url https://mfa.example.org")?;
        let said = remarks(start)?;
        ensure!(warnings.map(|it| said.contains(it)) == [false, false, true], "{said}");

        remarks("application set remote --others-wait")?;
        remarks("client create gate --network 192.0.2.8 --application remote")?;
        remarks("rollout set sales 30d")?;
        ensure!(node.cli_json("application show remote")?["waves"][1]["group"] == "sales");
        let said = remarks("rollout delete sales")?;
        ensure!(said.contains("removed these deadlines: sales in remote"), "{said}");
        ensure!(
            node.cli("policy exceptions")?
                .contains("quorate rollout set pilot 0s --application remote")
        );
        remarks("application create light --factor password")?;
        remarks("rule create ann --user ann --client gateway --application light")?;
        cluster_tests::radclient::ask(node.radius, "ann", "Correct horse 9!", None)?;
        let listed = node.cli_json("policy exceptions")?;
        ensure!(
            listed["items"][0]["owner_name"] == "ann" && listed["items"][0]["uses"] == 1,
            "{listed}"
        );
        ensure!(remarks("client create vpn --network 192.0.2.9")?.contains("Next, set up the client"));
        let said = remarks("client set vpn --required-group pilto --allow-lockout")?;
        ensure!(
            said.contains("required groups: - → pilto") && said.contains("no user is in the group"),
            "{said}"
        );
        let zip = cluster.folder().join("evidence.zip");
        remarks(&format!(
            "audit evidence --since 1d --format zip --output {}",
            zip.display()
        ))?;
        let read = "import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(z.testzip(), z.namelist())";
        let listed = std::process::Command::new("python3")
            .args(["-c", read])
            .arg(&zip)
            .output()?;
        let listed = String::from_utf8(listed.stdout)?;
        ensure!(
            listed.starts_with("None") && listed.contains("/report.html"),
            "{listed}"
        );

        ensure!(remarks("invitation send ben")?.contains("also need their password"));
        let said = remarks("invitation link ann --lost-phone")?;
        ensure!(said.contains("old-phone  LOST"), "{said}");
        Ok(())
    });
}
