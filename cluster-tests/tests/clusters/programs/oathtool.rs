//! A node accepts the codes of Debian's oathtool, which shares no code with it.

use std::process::Command;

use anyhow::{Result, ensure};
use cluster_tests::{otp, wire::Request, with_cluster};
use serde_json::json;

/// Each token's kind, hash, digits and bytes of seed, and the mode of oathtool for it.
const TOKENS: [(&str, &str, u8, u8, &str); 4] = [
    ("totp", "sha1", 6, 10, "--totp=SHA1"),
    ("totp", "sha256", 7, 32, "--totp=SHA256"),
    ("totp", "sha512", 8, 64, "--totp=SHA512"),
    ("hotp", "sha1", 6, 20, "--hotp"),
];

#[test]
fn a_node_accepts_each_code_of_oathtool_once() {
    with_cluster(1, |cluster| {
        let (api, mut client) = (cluster.api()?, cluster.passcode_client());
        for (kind, algorithm, digits, seed_bytes, mode) in TOKENS {
            let user = format!("{kind}-{algorithm}");
            let seed = otp::seed_to_base32(&Vec::from_iter(1..=seed_bytes));
            let token = json!({
                "kind": kind, "algorithm": algorithm, "digits": digits, "secret_base32": seed, "allow_short_key": true,
            });
            api.post("/api/v1/users", &json!({"name": user}))?;
            api.add_token(&user, &token)?;
            let code = oathtool(&[mode, &format!("--digits={digits}"), "--base32", &seed])?;
            for is_first in [true, false] {
                let request = Request::access(client.secret(), &user, code.as_bytes(), None);
                let reply = cluster.ask(&mut client, 0, request)?;
                ensure!(
                    reply.is_some_and(|it| it.is_accept() == is_first),
                    "{user}, first use: {is_first}"
                );
            }
        }
        Ok(())
    });
}

fn oathtool(arguments: &[&str]) -> Result<String> {
    let output = Command::new("oathtool").args(arguments).output()?;
    ensure!(output.status.success(), "{output:?}");
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}
