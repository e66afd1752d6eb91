//! Nodes report their settings with the keys of the configuration file. This puts them into the words of the forms.
//! A key that has no label here, such as one of a later release, is shown as it is.

use crate::pages::cluster::alert_words;
use crate::prelude::*;

pub(super) fn title(setting: &str) -> Text {
    match setting {
        "backup" => t("Backups"),
        "https.names" => t("Host names"),
        "https.certificate" => t("Certificate source"),
        "web_push" => t("Web Push"),
        "cluster.preferred_sites" => t("Preferred sites"),
        "alert" => t("Alert rules"),
        "mail" => t("Alerts by email"),
        "webhook" => t("Alerts by webhook"),
        "syslog" => t("Syslog servers"),
        "cluster.heartbeat_ms" => t("Heartbeat interval"),
        "cluster.election_timeout_min_ms" => t("Shortest election timeout"),
        "cluster.election_timeout_max_ms" => t("Longest election timeout"),
        "cluster.clock_tolerance_ms" => t("Allowed clock difference"),
        "cluster.replace_dead_after_s" => t("Replace a failed node after"),
        "cluster.finalize_after_hours" => t("Finish an upgrade after"),
        "node.drain_wait_s" => t("Wait for load balancers"),
        _ => setting.text(),
    }
}

/// One line for each entry of a list, and for each key of a section.
pub(super) fn lines(setting: &str, value: &str) -> Vec<Text> {
    let lines = value.split("; ").flat_map(|entry| match (setting, entry) {
        (_, "") => vec!["–".text()],
        ("https.certificate", "cluster_ca") => vec![t("The cluster’s own CA")],
        ("https.certificate", "uploaded") => vec![t("Uploaded certificate")],
        ("mail", "alert_administrators") => vec![t("Administrators")],
        ("backup", "enabled = false") | ("cluster.replace_dead_after_s" | "cluster.finalize_after_hours", "0") => {
            vec![t("Off")]
        }
        ("alert", _) => alert_rule(entry),
        _ if entry.contains(" = ") => entry.split(", ").map(|part| pair(setting, part)).collect(),
        _ => vec![timer(setting, entry).unwrap_or_else(|| entry.text())],
    });
    lines.collect()
}

/// In the unit of the file: rounding could hide a difference.
fn timer(setting: &str, value: &str) -> Option<Text> {
    let unit = match setting.rsplit_once('_')?.1 {
        "ms" => t("{n} ms"),
        "s" => t("{n} second|{n} seconds"),
        "hours" => t("{n} hour|{n} hours"),
        _ => return None,
    };
    Some(unit.with("n", value.parse::<u64>().ok()?))
}

/// Reads `lockouts (count = 20, window_s = 60)`.
fn alert_rule(entry: &str) -> Vec<Text> {
    let (rule, thresholds) = entry.trim_end_matches(')').split_once(" (").unwrap_or((entry, ""));
    let thresholds = thresholds.split(", ").filter_map(|pair| {
        let (name, value) = pair.split_once(" = ")?;
        Some(alert_words::threshold(name, value.parse().ok()?))
    });
    [alert_words::condition(rule)].into_iter().chain(thresholds).collect()
}

/// Reads `keep = 30`, or a part of `services = [one, two]`.
fn pair(setting: &str, part: &str) -> Text {
    let Some((key, value)) = part.split_once(" = ") else {
        return part.trim_end_matches(']').text();
    };
    let value = match (key, value) {
        (_, "[]") => t("None"),
        (_, "true") => true.text(),
        ("services", _) => value.trim_matches(['[', ']']).text(),
        _ => value.text(),
    };
    Text::Joined(vec![label(setting, key), value], ": ")
}

fn label(setting: &str, key: &str) -> Text {
    match key {
        "directory" if setting == "backup" => t("Path"),
        "directory" => t("ACME directory URL"),
        "every_hours" => t("Hours between backups"),
        "keep" => t("Backups to keep per node"),
        "s3_bucket" => t("Bucket and folder"),
        "s3_endpoint" => t("S3 endpoint"),
        "s3_region" => t("Region"),
        "s3_key_id" => t("Access key ID"),
        "s3_secret_file" | "s3_credentials_file" => t("Secret access key"),
        "services" => t("Allowed push services"),
        "contact" => t("Contact email address"),
        "proxy" | "s3_proxy" => t("Proxy"),
        "proxy_password_file" | "s3_proxy_password_file" => t("Proxy password"),
        "ca" | "s3_ca" => t("Trusted CAs"),
        "agree_to_terms" => t("I accept the CA’s terms of service"),
        "eab_key_id" => t("External account key ID"),
        "eab_key_file" => t("External account key"),
        "address" => t("Address"),
        "transport" => t("Protocol"),
        "facility" => t("Facility"),
        "certificate" => t("Client certificate"),
        "key" => t("Private key"),
        "server_name" => t("Name in the server’s certificate"),
        _ => key.text(),
    }
}
