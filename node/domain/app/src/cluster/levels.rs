//! Which levels the members know.

use std::fmt;

use quorate_core::Level;

use crate::ports::{ClusterStatus, MemberKind};

/// Members that prevent a higher level.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct UpgradeBlockers {
    /// Names of members that do not answer, so that their release is not known.
    pub silent: Vec<String>,
    /// The same for replicas, which an administrator may leave behind.
    pub silent_replicas: Vec<String>,
    /// Names of members that know no higher level, with their versions.
    pub outdated: Vec<(String, String)>,
}

impl fmt::Display for UpgradeBlockers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let outdated = self.outdated.iter();
        let outdated = outdated.map(|(name, version)| format!("{name} still runs version {version}: upgrade it"));
        let silent = self.silent.iter();
        let silent = silent
            .map(|name| format!("{name} does not answer: start or reconnect it, and remove it only if it is lost"));
        let replicas = self.silent_replicas.iter().map(|name| {
            format!("the replica {name} does not answer: start it, or continue with `quorate upgrade finalize --force`")
        });
        f.write_str(&outdated.chain(silent).chain(replicas).collect::<Vec<_>>().join("; "))
    }
}

/// The highest level that every member knows.
///
/// # Errors
/// The members that know no level above the one in force, or do not answer.
pub fn common_level(status: &ClusterStatus, in_force: Level) -> Result<Level, UpgradeBlockers> {
    let mut holdouts = UpgradeBlockers::default();
    let mut common = Level::CURRENT;
    for member in &status.members {
        match &member.release {
            None if member.kind == MemberKind::Replica => holdouts.silent_replicas.push(member.name.clone()),
            None => holdouts.silent.push(member.name.clone()),
            Some(release) if release.level <= in_force && in_force < Level::CURRENT => {
                let version = release.version.to_string();
                holdouts.outdated.push((member.name.clone(), version));
            }
            Some(release) => common = common.min(release.level),
        }
    }
    match holdouts == UpgradeBlockers::default() {
        true => Ok(common),
        false => Err(holdouts),
    }
}
