//! Members that run but are sick, and what to do about each cause.
//!
//! These are only warnings: the cluster serves, and a node that cannot serve fails other checks.

use quorate_app::Ailment;
use quorate_cli::status::{View, sicknesses};

use super::checks;
use super::finding::{Finding, warning};

pub fn check(view: &View) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (node, report) in view.nodes() {
        for sickness in sicknesses(node, report) {
            let found = format!("{}: {}", node.name, sickness.text);
            findings.push(warning(checks::HEALTH, found, remedy(sickness.cause, &node.name)));
        }
    }
    findings
}

fn remedy(cause: &str, name: &str) -> String {
    match cause.parse() {
        Ok(Ailment::SlowDisk) => format!("take other load off the disk of {name}, or move its data to a local SSD"),
        Ok(Ailment::StalledDisk) => format!("check the storage of {name}, and its kernel's log"),
        Ok(Ailment::FullDisk) => format!("free some disk space on {name}"),
        Ok(Ailment::SlowLine) => format!("look for other traffic on the line of {name}, such as a backup"),
        Ok(Ailment::LossyLine) => format!("check the line of {name}, and its load"),
        Ok(Ailment::WrongClock) => format!("correct the clock of {name}, and check its time service"),
        Ok(Ailment::Starved) => format!("check the load of {name}, and its limits on processor time and memory"),
        Err(_) => format!("on {name}, run: quorate doctor"),
    }
}
