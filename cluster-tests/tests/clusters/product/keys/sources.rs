//! Keys that are typed after the start, and keys that systemd hands over.

use std::os::unix::fs::PermissionsExt;
use std::{fs, net::Ipv4Addr};

use anyhow::{Result, ensure};
use cluster_tests::cluster::{audit_of, with_cluster_on};
use cluster_tests::http::{Client, Request, Response};
use cluster_tests::{Node, application::Application, limits, process, users, wait};
use serde_json::json;

use super::scan::Needles;
use super::{ROTATE, ground, logs_in, reaches, says, typing};

const PASSPHRASE: &str = "seven seals on a scroll";
const NEXT: &str = "an eighth that nobody knew";

fn configure(node: &Node, source: &str) -> Result<()> {
    let file = format!("file = \"{}/application.key\"", node.home.display());
    node.write_config_with(&file, source)
}

/// For a visitor who reads German.
fn portal_page(node: &Node) -> Result<Response> {
    let client = Client::unverified(node.https).with_host("register.example.org");
    client.send(&Request::get("/sign-in").header("accept-language", "de"))
}

#[test]
fn a_sealed_node_votes_and_accepts_no_login_until_it_has_its_passphrase() {
    with_cluster_on(ground(), 1, |cluster| {
        let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        configure(&node, "unseal = true")?;
        let (host, token) = (cluster.nodes[0].cluster.to_string(), cluster.join_token(0)?);
        let join = ["join", &host, "--token", &token];
        says(&typing(&node, "short", &join)?, 1, "too short")?;
        says(&typing(&node, PASSPHRASE, &join)?, 0, "")?;
        node.start()?;
        cluster.nodes.push(node);
        let (open, sealed) = (&cluster.nodes[0], &cluster.nodes[1]);
        wait::until_true("the sealed node to vote", limits::VOTER, || {
            Ok(cluster_tests::cluster::role_of(&sealed.status()?, 2) == Some("voter"))
        })?;

        // Of two voters, both are needed for every entry.
        let mut people = users::import(&open.api(), "u", 4)?;
        let shop = Application::create(cluster, "shop")?;
        logs_in(cluster, 0, &mut people[0])?;
        let mut client = cluster.passcode_client();
        let request = people[1].login(client.secret());
        ensure!(
            cluster.ask(&mut client, 1, request)?.is_none(),
            "a sealed node has answered"
        );
        let login = shop.ask(sealed, &json!({"user": people[1].name, "typed": users::PASSWORD}))?;
        for answer in [login, shop.try_path(sealed, "GET", "users")?, sealed.readiness()?] {
            ensure!(
                answer.status == 503 && answer.body.to_string().contains("is sealed"),
                "{answer}"
            );
        }
        open.quorate(&["portal", "create", "register", "--url", "https://register.example.org"])?;
        cluster.converged()?;
        let page = portal_page(sealed)?;
        ensure!(
            page.status == 503 && page.body.contains("<html lang=\"de\""),
            "{page:?}"
        );
        ensure!(
            !page.head.contains("sealed") && !page.body.contains("sealed"),
            "{page:?}"
        );
        for path in ["/manual/operate/keys", "/manual/style.css"] {
            Client::of(sealed).get(path)?.text()?;
        }
        sealed.exits_with(4, &["join-token", "create"], "is sealed")?;
        open.exits_with(3, &ROTATE, "n2 is sealed")?;
        open.exits_with(3, &["leave", "--yes"], "no other voter serves logins")?;
        says(&typing(sealed, NEXT, &["unseal"])?, 3, "passphrase is wrong")?;
        ensure!(sealed.metric("quorate_sealed")? == 1.0 && open.metric("quorate_sealed")? == 0.0);

        says(&typing(open, PASSPHRASE, &["unseal", "n2"])?, 0, "is unsealed")?;
        says(&typing(sealed, NEXT, &["unseal"])?, 3, "not sealed")?;
        sealed.ready()?;
        logs_in(cluster, 1, &mut people[2])?;
        ensure!(portal_page(sealed)?.status == 200);
        ensure!(audit_of(&open.api(), "kind=node_unsealed")?.len() == 1);
        sealed.quorate(&["key", "rotate", "--no-wait"])?;

        // The new key is on disk under the passphrase, which can be changed. Unsealing needs no quorum.
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        let node = &mut cluster.nodes[1];
        let file = node.data_dir().join("certificates/keys.sealed");
        let import = ["key", "import", &file.to_string_lossy()];
        let refused = typing(node, &format!("{NEXT}\n{NEXT}"), &import)?;
        says(&refused, 1, "wrong passphrase")?;
        says(&typing(node, &format!("{PASSPHRASE}\n{NEXT}"), &import)?, 0, "stored")?;
        node.start()?;
        wait::until_ok("the node to listen", limits::READY, || node.status())?;
        says(&typing(node, PASSPHRASE, &["unseal"])?, 3, "passphrase is wrong")?;
        says(&typing(node, NEXT, &["unseal"])?, 0, "is unsealed")?;
        cluster.restart(0)?;
        reaches(&cluster.nodes[1], "grace", 2)?;
        logs_in(cluster, 1, &mut people[3])?;

        cluster.nodes[1].kill()?;
        ensure!(
            !file.with_extension("former").exists(),
            "the former passphrase still opens a file"
        );
        let mut secrets = Needles::default();
        secrets.add_keys(&cluster.nodes[0].key_file())?;
        secrets.add(PASSPHRASE.as_bytes());
        secrets.add(NEXT.as_bytes());
        secrets.are_not_in(&cluster.nodes[1].home)
    });
}

#[test]
fn a_credential_is_rotated_to_the_key_that_the_operator_has_added() {
    with_cluster_on(ground(), 1, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 1)?;
        let node = &mut cluster.nodes[0];
        node.stop()?;
        configure(node, "credential = \"application.key\"")?;
        node.exits_with(1, &["run"], "LoadCredential=application.key")?;
        // What systemd does for `LoadCredential=`.
        let (service, credential) = (node.home.join("service"), node.key_file());
        let (folder, program) = (node.home.display(), process::quorate()?);
        let script = format!(
            "#!/bin/sh\nCREDENTIALS_DIRECTORY={folder} exec {} \"$@\"\n",
            program.display()
        );
        fs::write(&service, script)?;
        fs::set_permissions(&service, fs::Permissions::from_mode(0o700))?;
        node.program = Some(service);
        node.start_and_wait()?;
        node.exits_with(3, &ROTATE, "quorate key generate")?;

        let new = node.quorate(&["key", "generate"])?;
        fs::write(&credential, fs::read_to_string(&credential)? + &new)?;
        node.stop()?;
        node.start_and_wait()?;
        ensure!(node.metric("quorate_key_id")? == 1.0);
        node.quorate(&ROTATE)?;
        node.exits_with(3, &ROTATE, "quorate key generate")?;

        // The former key is no longer needed.
        node.kill()?;
        fs::write(&credential, new)?;
        cluster.restart(0)?;
        logs_in(cluster, 0, &mut people[0])
    });
}
