//! Waits for the stages of an isolation.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{Expect, api::Api, limits, wait};

impl Api {
    /// Waits until this node knows that the node `name` may serve in isolation, and has all changes.
    pub fn until_allowed(&self, name: &str) -> Result<()> {
        wait::until_ok("an allowance with all changes", limits::READY, || {
            let status = self.get("/api/v1/cluster/isolation")?;
            let mut allowances = status["allowances"].as_array().into_iter().flatten();
            let allowance = allowances.find(|it| it["name"] == name).context("none")?;
            allowance.must_have(json!({"has_all_changes": true}))
        })
    }

    /// Waits until this node serves in isolation, and returns that isolation.
    pub fn until_isolated(&self) -> Result<Value> {
        wait::until_ok("the node to serve in isolation", limits::ISOLATION, || {
            let isolation = self.get("/api/v1/cluster/isolation")?["isolation"].take();
            ensure!(isolation["serving"] == true, "{isolation}");
            Ok(isolation)
        })
    }

    /// Waits until the cluster has recorded this node's journal.
    pub fn until_returned(&self) -> Result<()> {
        wait::until_ok("the journal to be recorded", limits::READY, || {
            self.get("/api/v1/cluster/isolation")?
                .must_have(json!({"isolation": null}))
        })
    }
}
