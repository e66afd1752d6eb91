//! The names of alert conditions and their thresholds.

use crate::prelude::*;

pub(crate) static THRESHOLDS: [(&str, Text); 7] = [
    ("after_s", t("Alert after")),
    ("count", t("Minimum number of events")),
    ("percent", t("Rejected logins in percent")),
    ("within_s", t("Time window")),
    ("days", t("Days of advance warning")),
    ("hours", t("Hours without a backup")),
    ("interval_s", t("Time between messages")),
];

pub(crate) fn label(name: &str) -> Text {
    THRESHOLDS
        .iter()
        .find(|it| it.0 == name)
        .map_or_else(|| name.text(), |it| it.1.clone())
}

pub(crate) fn threshold(name: &str, value: u64) -> Text {
    let value = if name.ends_with("_s") {
        Text::duration(value * 1_000)
    } else {
        value.text()
    };
    Text::Joined(vec![label(name), value], ": ")
}

pub(crate) fn condition(label: &str) -> Text {
    match label {
        "lockouts" => t("Many users are locked"),
        "failure_rate" => t("Many logins are failing"),
        "gateway_down" => t("A message gateway is down"),
        "directory_unreadable" => t("A directory hides the state of accounts"),
        "service_down" => t("An outside service is down"),
        "directory_down" => t("A directory is down"),
        "certificate_expires" => t("A certificate expires soon"),
        "member_down" => t("A node is down"),
        "member_blocked" => t("A node cannot commit"),
        "replica_down" => t("A replica is unreachable"),
        "quorum_lost" => t("A node has no quorum"),
        "login_disowned" => t("User reported a login as not theirs"),
        "high_risk_login" => t("A login was rated High risk"),
        "password_spraying" => t("Password spraying"),
        "address_source_stale" => t("Address data is missing or out of date"),
        "backup_failed" => t("A backup failed"),
        "job_failing" => t("A background job is failing"),
        "backup_old" => t("The last backup is too old"),
        "accounts_ending" => t("Accounts or API tokens end soon"),
        "clock_jumped" => t("The cluster’s time has jumped"),
        "clock_fenced" => t("A node’s clock is wrong"),
        "disk_filling" => t("The audit log is filling a disk"),
        "disk_full" => t("A node’s disk is full"),
        "audit_damaged" => t("The audit log is damaged"),
        "node_conflict" => t("A node was cloned or reverted"),
        "reference_changed" => t("A directory change affects the configuration"),
        "enrolment_deadline" => t("Users have not enrolled, and lose access at their deadline"),
        "stricter_upgrade" => t("The upgrade will change some logins"),
        "node_isolated" => t("A node is serving in isolation"),
        "member_isolated" => t("A node may be serving in isolation"),
        "isolation_ending" => t("An isolated node is about to stop serving"),
        "isolation_code_reused" => t("A code was used on both sides of an isolation"),
        "isolation_needs_review" => t("An isolation needs a review"),
        "former_node" => t("A node from before the recovery was started"),
        of_a_later_release => of_a_later_release.text(),
    }
}
