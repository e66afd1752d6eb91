//! Backups in a real S3 server, with AWS's rules for signatures: retention, verifying and restoring, damage, wrong
//! settings and temporary credentials.

use std::fs;

use anyhow::{Result, bail, ensure};
use cluster_tests::minio::{KEY_ID, Minio, REGION, SECRET};
use cluster_tests::{Cluster, Node, with_cluster};
use quorate_gateways::{Certificates, aws_rules_in_front_of, tls_in_front_of};

use crate::product::backup::{new_machine, refused};
use crate::product::backup_schedule::{listed, restart_with};

#[test]
fn backups_are_kept_in_a_bucket_and_restored_from_it() {
    with_cluster(1, |cluster| {
        let (minio, certificates) = (Minio::with_bucket("backups")?, Certificates::new());
        let aws = aws_rules_in_front_of(minio.address.port());
        let front = tls_in_front_of(aws.port("port"), &certificates);
        let [secret, ca] = ["s3.secret", "s3.pem"].map(|name| cluster.folder().join(name));
        fs::write(&secret, format!("{SECRET}\n"))?;
        fs::write(cluster.folder().join("wrong.secret"), "wrong")?;
        fs::write(&ca, &certificates.ca_pem)?;
        let settings = format!(
            "[backup]\nkeep = 2\ns3_bucket = 's3://backups/mfa'\ns3_endpoint = 'https://localhost:{}'\n\
             s3_region = '{REGION}'\ns3_key_id = '{KEY_ID}'\ns3_secret_file = {secret:?}\ns3_ca = {ca:?}\n",
            front.port("tls")
        );
        let name = cluster.nodes[0].name.clone();
        let earlier = [(1, "another"), (2, &name), (3, &name)]
            .map(|(day, node)| format!("backups/mfa/quorate-2020-01-0{day}T00-00-00Z-{node}.backup"));
        for key in &earlier {
            minio.curl(key, &["-X", "PUT", "-d", "earlier"])?;
        }
        cluster.nodes[0].quorate(&["user", "create", "alice.example", "--no-password"])?;
        restart_with(cluster, &settings)?;
        let requests = aws.recorded();
        let upload = requests.iter().find(|request| request["method"] == "PUT");
        ensure!(
            upload.is_some_and(|it| it["signed"][0] == "content-md5"),
            "{requests:?}"
        );

        let mut restored = Cluster::empty(cluster.sources)?;
        let mut machine = new_machine(&restored, &cluster.nodes[0], None)?;
        refused(&machine, &["restore", "s3://backups/mfa/x"], "backup.s3_bucket")?;
        machine.sections = settings;
        wrong_settings_are_explained(&machine)?;
        let found = listed(&machine)?;
        let [foreign, kept, new] = &found[..] else {
            bail!("{found:?}")
        };
        ensure!(
            foreign.ends_with(&earlier[0]) && kept.ends_with(&earlier[2]),
            "{found:?}"
        );
        ensure!(machine.json(&["backup", "verify", new, "--json"])?["users"] == 1);
        damage_is_refused(&minio, &machine, new.trim_start_matches("s3://"))?;

        cluster.nodes[0].stop()?;
        machine.quorate(&["restore", new])?;
        machine.start()?;
        restored.nodes.push(machine);
        restored.nodes[0].ready()?;
        restored.nodes[0].quorate(&["user", "show", "alice.example"]).map(drop)
    });
}

#[test]
fn temporary_credentials_are_read_for_each_request() {
    with_cluster(1, |cluster| {
        let minio = Minio::with_bucket("backups")?;
        let aws = aws_rules_in_front_of(minio.address.port());
        let (file, mut credentials) = (cluster.folder().join("s3.json"), minio.assume_role()?);
        fs::write(&file, credentials.to_string())?;
        let settings = format!(
            "[backup]\ns3_bucket = 's3://backups'\ns3_endpoint = 'http://127.0.0.1:{}'\n\
             s3_region = '{REGION}'\ns3_credentials_file = {file:?}\n",
            aws.port("port")
        );
        restart_with(cluster, &settings)?;
        let node = &cluster.nodes[0];
        ensure!(listed(node)?.len() == 1);

        credentials["SessionToken"].take();
        fs::write(&file, credentials.to_string())?;
        refused(node, &["backup", "list"], "backup.s3_credentials_file")?;
        fs::write(&file, SECRET)?;
        refused(node, &["backup", "list"], "is not a JSON file")?;
        fs::write(&file, minio.assume_role()?.to_string())?;
        ensure!(listed(node)?.len() == 1);

        node.write_config_with("s3_region", "s3_key_id")?;
        refused(node, &["backup", "list"], "cannot be used with s3_credentials_file")
    });
}

fn wrong_settings_are_explained(machine: &Node) -> Result<()> {
    for (right, wrong, said) in [
        ("s3.secret", "wrong.secret", "backup.s3_secret_file"),
        ("s3_key_id = '", "s3_key_id = 'no", "backup.s3_key_id"),
        (REGION, "eu-test-2", "backup.s3_region"),
        ("s3://backups", "s3://missing", "404"),
        ("s3_ca =", "#", "certificate"),
    ] {
        machine.write_config_with(right, wrong)?;
        refused(machine, &["backup", "list"], said)?;
    }
    machine.write_config()
}

fn damage_is_refused(minio: &Minio, machine: &Node, key: &str) -> Result<()> {
    let copy = machine.home.join("copy").display().to_string();
    minio.curl(key, &["--output", &copy])?;
    let whole = fs::read(&copy)?;
    ensure!(!String::from_utf8_lossy(&whole).contains("alice.example"));
    let mut altered = whole.clone();
    altered[whole.len() / 2] ^= 1;
    for bytes in [&altered[..], &whole[..whole.len() - 1]] {
        fs::write(&copy, bytes)?;
        minio.curl("backups/mfa/copy", &["--upload-file", &copy])?;
        refused(machine, &["backup", "verify", "s3://backups/mfa/copy"], "block")?;
        refused(machine, &["restore", "s3://backups/mfa/copy"], "block")?;
    }
    refused(machine, &["restore", "s3://backups/mfa/not there"], "404")?;
    ensure!(!machine.data_dir().exists(), "a refused restore left something behind");
    Ok(())
}
