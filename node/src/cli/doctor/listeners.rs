//! The listeners of any node that have had all their places taken lately. They make room, so this is only a warning.

use quorate_cli::status::View;
use quorate_message::counted;

use super::checks;
use super::finding::{Finding, warning};

pub fn check(view: &View) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (node, report) in view.nodes() {
        for full in report.map_or(&[][..], |it| &it.full_listeners) {
            let found = format!(
                "{}: the {} listener is full; it has closed {} to make room, and has refused {}",
                node.name,
                full.listener,
                counted(full.closed, "connection"),
                full.refused,
            );
            let remedy = "find out who keeps connections open, or spread them over more nodes";
            findings.push(warning(checks::LISTENERS, found, remedy));
        }
    }
    findings
}
