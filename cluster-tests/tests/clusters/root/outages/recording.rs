//! Records the metrics of real nodes, and has `promtool` evaluate the shipped rules against them.

use std::{collections::BTreeMap, fs, process::Command};

use anyhow::{Context, Result};
use cluster_tests::{Cluster, process, repository};
use serde_json::{Value, json};

/// How long each scrape is taken to last, in minutes: longer than any rule waits before it fires.
const MINUTES_PER_SCRAPE: usize = 25;

/// The scrapes of one outage, and the alerts that are expected after each.
#[derive(Default)]
pub struct Recording {
    scrapes: Vec<BTreeMap<String, String>>,
    expectations: Vec<Value>,
}

impl Recording {
    /// Scrapes every node. Exactly these alerts must fire if things stay so, each given without its prefix `Quorate`
    /// and with its instance, if it has one.
    pub fn expect(&mut self, cluster: &Cluster, alerts: &[(&str, &str)]) -> Result<()> {
        self.scrapes.push(scrape(cluster)?);
        let sample = |(name, instance): &(&str, &str)| {
            let labels = match *instance {
                "" => format!(r#"{{alertname="Quorate{name}"}}"#),
                _ => format!(r#"{{alertname="Quorate{name}", instance="{instance}"}}"#),
            };
            json!({"labels": labels, "value": 1})
        };
        // Left out: these nodes take no backups and their simulated disks are small, in an outage or not. A job
        // counts as failing until its next round, which a single scrape would stretch to minutes.
        let firing = r#"ALERTS{alertstate="firing", alertname!~"QuorateBackupOld|QuorateDiskLow|QuorateJobFailing"}"#;
        self.expectations.push(json!({
            "expr": format!("group by (alertname, instance) ({firing})"),
            "eval_time": format!("{}m", self.scrapes.len() * MINUTES_PER_SCRAPE - 1),
            "exp_samples": Vec::from_iter(alerts.iter().map(sample)),
        }));
        Ok(())
    }

    /// Fails unless the rules fire as expected.
    pub fn replay(self, cluster: &Cluster) -> Result<()> {
        let mut series = BTreeMap::new();
        for name in self.scrapes.iter().flat_map(BTreeMap::keys) {
            let values = self.scrapes.iter().map(|scrape| match scrape.get(name) {
                Some(value) => format!("{value} ").repeat(MINUTES_PER_SCRAPE),
                None => "stale ".repeat(MINUTES_PER_SCRAPE),
            });
            series.insert(
                name,
                json!({"series": name, "values": String::from_iter(values).trim()}),
            );
        }
        let test = json!({
            "rule_files": [repository("ops/prometheus/rules.yml")],
            "tests": [{
                "interval": "1m",
                "input_series": Vec::from_iter(series.into_values()),
                "promql_expr_test": self.expectations,
            }],
        });
        let file = cluster.folder().join("recorded.yml");
        fs::write(&file, serde_json::to_string_pretty(&test)?)?;
        let mut promtool = Command::new("promtool");
        promtool.args(["test", "rules"]).arg(file);
        process::succeed(promtool).map(drop)
    }
}

/// The value of every series, with the labels that Prometheus adds. Histograms are left out: they would report the
/// speed of the test's machine.
fn scrape(cluster: &Cluster) -> Result<BTreeMap<String, String>> {
    let mut samples = BTreeMap::new();
    for node in &cluster.nodes {
        let target = format!(r#"job="quorate",instance="{}""#, node.name);
        samples.insert(format!("up{{{target}}}"), u8::from(node.is_running()).to_string());
        if !node.is_running() {
            continue;
        }
        let metrics = node.metrics()?;
        let lines = metrics.lines();
        for line in lines.filter(|line| !line.starts_with('#') && !line.contains("_bucket{")) {
            let (series, value) = line.rsplit_once(' ').context("a sample has no value")?;
            let series = match series.split_once('{') {
                Some((name, labels)) => format!("{name}{{{target},{labels}"),
                None => format!("{series}{{{target}}}"),
            };
            samples.insert(series, value.to_owned());
        }
    }
    Ok(samples)
}
