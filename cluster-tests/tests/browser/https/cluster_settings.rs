//! Certificates from the cluster's settings, each verified by curl, and the console's pages for these settings.

use std::{fs, mem, net::Ipv4Addr, path::Path, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, Node, limits::READY, process, repository, wait, with_cluster};

use super::certificates::{CLUSTER_CA, awaited, is_strict, pebble};
use crate::harness::Stage;
use crate::harness::servers::{certificate, command, configure};

/// The name in the certificates of [`make_files`].
const NAME: &str = "radius.example.org";

#[test]
fn an_upload_is_checked_and_then_served_by_every_node_that_has_the_key() {
    with_cluster(1, |cluster| {
        let folder = &cluster.folder().to_owned();
        make_files(folder)?;
        join(cluster, &[])?;
        join(cluster, &["--witness"])?;
        let [first, sealed, witness] = [0, 1, 2].map(|node| &cluster.nodes[node]);
        for (options, cause) in [
            ("server.crt --key short.key", "does not match the certificate"),
            ("server.crt --key encrypted.key", "is protected by a passphrase"),
            ("server.crt --key users.crt", "contains no private key"),
            ("server.crt", "is required"),
            ("server.pfx", "PKCS #12"),
            (
                "server.crt --certificate impostor.crt --key server.key",
                "not part of the chain",
            ),
            (
                "server.crt --key server.key --name mfa.test",
                "is not valid for mfa.test",
            ),
        ] {
            https(first, folder, &format!("--certificate {options}"))?.must_have([cause])?;
        }
        https(first, folder, "--certificate notepad.pem")?.must_have(["uploaded"])?;
        ensure!(!first.cli("settings https --json")?.contains("PRIVATE KEY"));
        let uploaded = awaited(folder, first.https, NAME, "root.crt")?;
        ensure!(is_strict(first.https, NAME, "127.0.0.1")?);
        first.metrics()?.must_have(["certificate=\"https\""])?;
        for node in [first, sealed, witness] {
            awaited(folder, node.https, "127.0.0.1", CLUSTER_CA)?;
        }
        with_passphrase(sealed, &["unseal"])?;
        ensure!(awaited(folder, sealed.https, NAME, "root.crt")? == uploaded);
        ensure!(certificate(folder, witness.https, NAME, "root.crt").is_err());

        first.cli(&format!("console change --url https://{NAME}"))?;
        let wildcard = "--certificate wildcard.crt --key server.key --name mfa.wild.test";
        https(first, folder, wildcard)?.must_have(["is not valid for radius.example.org"])?;
        first.cli("settings https --cluster-ca --name other.test")?;
        awaited(folder, sealed.https, NAME, CLUSTER_CA)?;
        awaited(folder, sealed.https, "other.test", CLUSTER_CA)?;
        https(first, folder, wildcard)?.must_have(["uploaded"])?;
        awaited(folder, first.https, "mfa.wild.test", "wildcard.crt")?;

        // Administrators need the console most when there is no quorum. A killed node knows only from a later entry
        // that the upload was committed.
        first.cli("settings backup --keep 8")?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        cluster.nodes[0].start()?;
        awaited(folder, cluster.nodes[0].https, "mfa.wild.test", "wildcard.crt").map(drop)
    });
}

#[test]
fn acme_is_turned_on_without_a_restart_and_a_mistake_keeps_the_previous_certificate() {
    with_cluster(2, |cluster| {
        let (folder, node) = (cluster.folder(), &cluster.nodes[0]);
        make_files(folder)?;
        let (_authority, settings) = pebble(folder, node.https, 3_600)?;
        let url = settings
            .split('\'')
            .find(|part| part.ends_with("/dir"))
            .context("no directory")?;
        https(node, folder, &format!("--acme {url}"))?.must_have(["must be accepted"])?;
        let acme = format!("--acme {url} --agree-to-terms --server-ca pebble.pem");
        https(node, folder, &acme)?.must_have(["ACME needs a host name"])?;
        node.cli(&format!("console change --url https://{NAME}"))?;
        https(node, folder, "--certificate notepad.pem")?;
        awaited(folder, node.https, NAME, "root.crt")?;

        https(node, folder, &acme)?;
        wait::until_true("a refused order", READY, || {
            Ok(cluster.has_logged("cannot get a certificate by ACME"))
        })?;
        certificate(folder, node.https, NAME, "root.crt")?;
        https(node, folder, "--eab-key-id bank --eab-key-file eab.key")?;
        let issued = awaited(folder, node.https, NAME, "root.pem")?;
        ensure!(awaited(folder, cluster.nodes[1].https, NAME, "root.pem")? == issued);
        Ok(())
    });
}

pub(super) fn in_the_console(stage: &mut Stage) -> Result<()> {
    let mut own = Cluster::on_loopback(2)?;
    configure(
        &mut own.nodes[1..],
        "names = 'own.test'\n[backup]\nkeep = 3\n[web_push]\nservices = []",
    )?;
    let shared = mem::replace(&mut stage.cluster, own);
    let result = upload(stage).and_then(|()| other_forms(stage));
    stage.cluster = shared;
    result
}

fn upload(stage: &Stage) -> Result<()> {
    let folder = stage.cluster.folder();
    make_files(folder)?;
    let load = |field: &str, file: &str| {
        let before = stage.value(field)?;
        stage.upload(&format!("Load from files: {field}"), &folder.join(file))?;
        wait::until_true(file, READY, || Ok(stage.value(field)? != before))
    };
    // The IP address is the way in when browsers reject the certificate for the console's name.
    let node = &stage.cluster.nodes[0];
    node.cli(&format!("console change --url https://{NAME}"))?;
    stage.open(&format!("https://{}/sign-in", node.https))?;
    stage.open_as("super_admin", "/https")?;
    stage.see("On n2, “https.names” in the configuration file takes precedence over this page.")?;
    stage.click("Upload a certificate")?;
    load("Certificate", "notepad.pem")?;
    load("Private key", "short.key.der")?;
    stage.click("Save")?;
    stage.see("does not match the certificate")?;
    stage.inspect("https-upload")?;
    load("Private key", "server.key")?;
    stage.click("Save")?;
    stage.see("The settings were saved.")?;
    awaited(folder, stage.cluster.nodes[1].https, NAME, "root.crt")?;
    stage.click("Save")?;
    stage.see("The settings were saved.")?;
    stage.see("CN=Users")?;
    stage.click("The cluster’s own CA")?;
    stage.click("Save")?;
    stage.see("Save again to confirm.")?;
    stage.click("Save")?;
    stage.see("The settings were saved.")
}

fn other_forms(stage: &Stage) -> Result<()> {
    for (page, field, value) in [
        ("/web-push", "Contact email address", "it@example.org"),
        ("/backups", "Backups to keep per node", "30"),
    ] {
        stage.open(page)?;
        stage.see("On n2, “")?;
        stage.fill(field, value)?;
        stage.click("Save")?;
        stage.see("The settings were saved.")?;
    }
    stage.click("Compare node settings")?;
    for shown in [
        "Some settings differ.",
        "Backups to keep per node: 30",
        "it@example.org",
        "Heartbeat interval",
    ] {
        stage.see(shown)?;
    }
    stage.lacks(" = ")?;
    stage.lacks("drain_wait_s")?;
    stage.pick("Preferred sites", "def", "default")?;
    stage.click("Save")?;
    stage.see("The settings were saved.")?;
    ensure!(stage.api()?.get("/api/v1/sites")?["preferred"][0] == "default");
    stage.inspect("node-settings-differ")
}

/// `notepad.pem` has a byte order mark, CRLF, the key first and the chain backwards.
fn make_files(folder: &Path) -> Result<()> {
    let mut script = Command::new(repository("node/domain/tls-profile/tests/pki.sh"));
    script.current_dir(folder);
    process::succeed(script)?;
    for line in [
        "openssl pkey -in server.key -aes256 -passout pass:secret -out encrypted.key",
        "openssl req -config ca.cnf -x509 -key server.key -subj /CN=wild -out wildcard.crt \
         -addext subjectAltName=DNS:*.wild.test -addext extendedKeyUsage=serverAuth",
    ] {
        process::succeed(command(folder, line))?;
    }
    let mut text = "\u{feff}".to_owned();
    for file in ["server.key", "root.crt", "users.crt", "server.crt"] {
        text += &fs::read_to_string(folder.join(file))?.replace('\n', "\r\n");
    }
    Ok(fs::write(folder.join("notepad.pem"), text)?)
}

/// What `quorate settings https` says, whether or not it succeeds.
fn https(node: &Node, folder: &Path, options: &str) -> Result<String> {
    let mut command = node.command(&["settings", "https"])?;
    command.current_dir(folder).args(options.split(' '));
    Ok(process::words(&process::finish(command)?))
}

/// Adds a node that starts without the application key.
fn join(cluster: &mut Cluster, options: &[&str]) -> Result<()> {
    let (token, host) = (cluster.join_token(0)?, cluster.nodes[0].cluster.to_string());
    let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    node.write_config_with(&format!("file = {:?}", node.key_file()), "unseal = true")?;
    with_passphrase(&node, &[&["join", &host, "--token", &token][..], options].concat())?;
    node.start()?;
    cluster.nodes.push(node);
    cluster.nodes[cluster.nodes.len() - 1].wait_for_log("this node is a voter")
}

fn with_passphrase(node: &Node, arguments: &[&str]) -> Result<()> {
    let output = process::finish_with_input(node.command(arguments)?, Some(b"a long passphrase for this test\n"))?;
    ensure!(output.status.success(), "{}", process::text(&output));
    Ok(())
}
