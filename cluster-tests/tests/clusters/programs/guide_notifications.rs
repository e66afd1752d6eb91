//! The guide's chapters on syslog and alerts: their files are used as written, with the servers of the examples
//! replaced by ours, and the promised messages arrive.

use std::{fs, path::Path, process::Command};

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, limits, process, rsyslog::Rsyslog, wait, with_cluster};
use quorate_directories::Authority;

use crate::programs::alerts::{self, Receiver};
use crate::programs::guide::{Stage, block, blocks, perform};

#[test]
fn the_chapter_on_syslog_works_as_it_is_written() {
    with_cluster(1, |cluster| {
        let authority = Authority::new("Example CA")?;
        let certified = authority.certify(&["127.0.0.1"])?;
        let files = [
            ("ca.pem", authority.pem.as_str()),
            ("logs.pem", &certified.certificate_pem),
            ("logs.key", &certified.key_pem),
        ];
        let written = block("operate/syslog", "rsyslog")?;
        let over_tls = Rsyslog::configured(&files, |folder, port| placed(&written, folder, port))?;
        let over_udp = Rsyslog::started()?;
        let section = block("operate/syslog", "toml")?
            .replace("logs.example.org:6514", &over_tls.address.to_string())
            .replace("192.0.2.7:514", &over_udp.address.to_string())
            .replace("/etc/quorate/syslog-ca.pem", &path(&over_tls.folder().join("ca.pem")));
        let here = vec![
            ("logs.example.org:6514", over_tls.address.to_string()),
            ("ca.pem", path(&over_tls.folder().join("ca.pem"))),
        ];
        configured(cluster, "operate/syslog", &section, here)?;
        cluster.nodes[0].quorate(&["user", "create", "alice", "--no-password"])?;
        wait::until_ok("the record to arrive over TLS and UDP", limits::VOTER, || {
            let log = fs::read_to_string(over_tls.folder().join("quorate.log"))?;
            ensure!(log.contains("quorate") && log.contains("alice"), "over TLS: {log}");
            let arrived = over_udp.arrived()?;
            let created = |message: &&serde_json::Value| message["id"] == "create_user";
            ensure!(arrived.iter().filter(created).count() == 1, "over UDP: {arrived:?}");
            Ok(())
        })
    });
}

#[test]
fn the_chapter_on_alerts_works_as_it_is_written() {
    let receiver = Receiver::started().expect("a receiver");
    with_cluster(1, |cluster| {
        let sections = blocks("operate/alerts", "toml")?
            .join("\n")
            .replace("https://alerts.example.org", &format!("http://{}", receiver.address))
            .replace("/etc/quorate/webhook.secret", &path(&receiver.secret_file()));
        let here = vec![
            ("https://alerts.example.org", format!("http://{}", receiver.address)),
            ("webhook.secret", path(&receiver.secret_file())),
        ];
        configured(cluster, "operate/alerts", &sections, here)?;
        alerts::lockouts(cluster, &receiver, 10)?;
        the_example_of_a_receiver_verifies_signatures(&receiver)
    });
}

/// Adds a chapter's sections to the node's configuration, restarts the node, and runs its commands.
fn configured(cluster: &mut Cluster, chapter: &str, sections: &str, here: Vec<(&'static str, String)>) -> Result<()> {
    cluster.nodes[0].sections = format!("\n{sections}\n");
    cluster.nodes[0].write_config()?;
    cluster.nodes[0].stop()?;
    cluster.restart(0)?;
    perform(cluster, chapter, &Stage::replacing(here))
}

/// Runs the chapter's verification function on a received alert, unchanged and tampered with.
fn the_example_of_a_receiver_verifies_signatures(receiver: &Receiver) -> Result<()> {
    let program = format!(
        "import hashlib, hmac, json, sys, time\n{}\n\
         request = json.loads(open(sys.argv[1]).readline())\n\
         secret = open(sys.argv[2], 'rb').read().strip()\n\
         header, body = request['signature'], request['raw'].encode()\n\
         assert genuine(header, body, secret), 'a genuine alert was refused'\n\
         assert not genuine(header, body + b' ', secret), 'an altered alert was accepted'\n\
         assert not genuine(header, body, b'another secret'), 'another secret was accepted'\n",
        block("operate/alerts", "python")?
    );
    let mut python = Command::new("/usr/bin/python3");
    python.args(["-c", &program]);
    python.args([receiver.file(), receiver.secret_file()]);
    process::succeed(python).map(drop)
}

fn path(file: &Path) -> String {
    file.display().to_string()
}

/// The guide's configuration of rsyslog, for this folder and port.
pub fn placed(written: &str, folder: &Path, port: u16) -> String {
    let folder = folder.display().to_string();
    written
        .replace("/etc/rsyslog.d", &folder)
        .replace("/var/log", &folder)
        .replace("port=\"6514\"", &format!("address=\"127.0.0.1\" port=\"{port}\""))
}
