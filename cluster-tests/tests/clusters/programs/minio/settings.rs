//! The secret for S3 as a setting that all nodes share.

use std::fs;

use anyhow::ensure;
use cluster_tests::Expect;
use cluster_tests::cluster::audit_of;
use cluster_tests::limits::VOTER;
use cluster_tests::minio::{KEY_ID, Minio, REGION, SECRET};
use cluster_tests::{process, wait, with_cluster};
use serde_json::json;

use crate::product::cluster_settings::until_stored;

#[test]
fn the_secret_for_s3_is_sealed_survives_a_rotation_and_stays_with_its_server() {
    with_cluster(1, |cluster| {
        let (minio, node) = (Minio::with_bucket("backups")?, &cluster.nodes[0]);
        let (file, port) = (cluster.folder().join("s3.secret"), minio.address.port());
        let change = format!(
            "settings backup --s3-bucket backups/mfa --s3-endpoint http://{} --s3-region {REGION} \
             --s3-key-id {KEY_ID} --s3-secret-file {}",
            minio.address,
            file.display()
        );
        fs::write(&file, "a wrong secret")?;
        node.cli(&change)?;
        node.wait_for_log("its secret is wrong")?;
        fs::write(&file, format!("{SECRET}\r\n"))?;
        node.cli(&change)?;
        node.quorate(&["backup", "verify", &until_stored(node, 1)?[0]])?;
        ensure!(node.api().status("POST", "/api/v1/backups/other.backup/download")? == 404);

        node.cli("key rotate --grace 0")?;
        wait::until_true("the rotation to end", VOTER, || {
            Ok(node.metric("quorate_key_id")? == 2.0 && node.metric("quorate_key_rotating")? == 0.0)
        })?;
        let shown = node.cli("settings backup --s3-bucket s3://backups/moved --json")?;
        ensure!(until_stored(node, 1)?[0].starts_with("s3://backups/moved/"));
        let audit = serde_json::to_string(&audit_of(&node.api(), "")?)?;
        audit.must_have(["backup.storage.s3.secret"])?;
        ensure!(
            ![shown, audit, node.cli("settings compare --json")?]
                .concat()
                .contains(SECRET)
        );

        let moved = node.try_quorate(&[
            "settings",
            "backup",
            "--s3-endpoint",
            &format!("http://localhost:{port}"),
        ])?;
        process::words(&moved).must_have(["secret", "is required"])?;
        let wrong = json!({"keep": 0, "storage": {"directory": {"path": "backups"}}});
        let answer = node.api().ask("PATCH", "/api/v1/backup-schedule", Some(&wrong))?;
        ensure!(
            answer.invalid_fields() == ["storage.directory.path", "keep"],
            "{answer}"
        );
        Ok(())
    });
}
