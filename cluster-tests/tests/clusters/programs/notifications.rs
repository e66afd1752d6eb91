//! Emails about password resets and changed factors, through three nodes and a real mail server. The portal's
//! scenarios cover the changes that users make there.

use std::cell::Cell;

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, otp, users, with_cluster};
use quorate_gateways::{Server, mail_server};
use serde_json::json;

use crate::product::enrolment;

const OLD: &str = "old@example.org";
const NEW: &str = "new@example.org";

struct Mailbox {
    server: Server,
    read: Cell<usize>,
}

impl Mailbox {
    /// Checks that exactly these addresses have received an email since the last call.
    fn expect(&self, addresses: &[&str], words: &str) -> Result<()> {
        let read = self.read.replace(self.read.get() + addresses.len());
        let mails = self.server.wait_for(self.read.get()).split_off(read);
        ensure!(mails.len() == addresses.len(), "{mails:?}");
        for address in addresses {
            let mail = mails.iter().find(|mail| mail["to"][0] == *address);
            mail.with_context(|| format!("{mails:?}"))?["content"]
                .to_string()
                .must_have([words])?;
        }
        Ok(())
    }
}

#[test]
fn each_change_to_a_password_or_factor_is_emailed_once() {
    with_cluster(3, |cluster| {
        let mailbox = Mailbox {
            server: mail_server(&["--notices"], None),
            read: Cell::new(0),
        };
        let api = cluster.nodes[0].api();
        api.add_mail_gateway(mailbox.server.port("port"))?;
        api.add_user("nora")?;
        let add_address =
            |address| api.add_token("nora", &json!({"kind": "email", "address": address, "verified": true}));
        let old = add_address(OLD)?;
        mailbox.expect(&[OLD], "Method: Email")?;
        add_address(NEW)?;
        mailbox.expect(&[OLD, NEW], "was added")?;
        cluster.converged()?;
        cluster.nodes[1].cli(&format!(
            "token delete {} --yes",
            old["token"]["id"].as_str().context("no ID")?
        ))?;
        mailbox.expect(&[OLD, NEW], "was removed")?;

        // An import sends nothing, and neither does a node that replays its log.
        let file = cluster.folder().join("tokens.csv");
        std::fs::write(
            &file,
            "name,token_secret_base32\nnora,GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ\n",
        )?;
        cluster.nodes[0].cli(&format!("import {}", file.display()))?;
        cluster.nodes[1].kill()?;
        cluster.restart(1)?;
        cluster.converged()?;
        api.post("/api/v1/users/nora/replace", &json!({}))?;
        mailbox.expect(&[NEW], "was removed or disabled")?;

        cluster.nodes[0].cli("policy change --notify-users false")?;
        api.add_totp("nora", &[7; 20])?;
        cluster.nodes[0].cli("policy change --notify-users true")?;
        cluster.nodes[0].cli("user change nora --language de-AT")?;
        api.put(
            "/api/v1/users/nora/password",
            &json!({"password": "Seven otters, 2 canoes"}),
        )?;
        mailbox.expect(&[NEW], "Ihres Kontos nora wurde zurückgesetzt")?;

        // A first token during a login, with a custom template.
        cluster.nodes[0].cli("text set email.factor_added en --subject New --text {user}:{method}")?;
        enrolment::allow(cluster, "password")?;
        api.add_user("omar")?;
        api.add_token("omar", &json!({"kind": "email", "address": "omar@example.org"}))?;
        cluster.converged()?;
        let shown = cluster.gateway_login(1, "omar", users::PASSWORD, None)?;
        let code = otp::code(&enrolment::key(&shown)?, otp::timestep());
        ensure!(cluster.gateway_login(2, "omar", &code, shown.state())?.is_accept());
        mailbox.expect(&["omar@example.org"], "omar:Authenticator app")
    });
}
