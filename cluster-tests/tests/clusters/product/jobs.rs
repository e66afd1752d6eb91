//! The background jobs of a healthy node.

use anyhow::{Context, ensure};
use cluster_tests::{limits, wait, with_cluster};

/// A loop that never ends a round would be reported as hanging after ten minutes.
#[test]
fn every_background_job_reports_a_success() {
    with_cluster(1, |cluster| {
        wait::until_ok("all jobs to succeed", limits::READY, || {
            let status = cluster.nodes[0].quorate(&["status", "--json"])?;
            let status: serde_json::Value = serde_json::from_str(&status)?;
            let jobs = status["vitals"]["nodes"][0]["jobs"].as_array().context("no jobs")?;
            let is_well = |job: &serde_json::Value| job["problem"].is_null() && job["last_success_ms"].is_u64();
            ensure!(jobs.len() > 20 && jobs.iter().all(is_well), "{jobs:?}");
            Ok(())
        })
    });
}
