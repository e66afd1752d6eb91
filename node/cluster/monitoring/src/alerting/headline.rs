//! The subject line of an alert's email.
//!
//! An alert also ends when its object is disabled or deleted, so no line claims that something was repaired.

use quorate_alerts::{Phase, RuleKind};

/// Stands for the alert's subject, such as the name of a directory.
const NAME: &str = "{name}";

pub(super) fn headline(rule: RuleKind, phase: Phase, subject: &str) -> String {
    let [begun, continues, over] = lines(rule, subject);
    let line = match phase {
        Phase::Begun => begun,
        Phase::Continues => continues,
        Phase::Over => over,
    };
    line.replace(NAME, subject)
}

/// For a condition that begins, continues and is over.
fn lines(rule: RuleKind, subject: &str) -> [&'static str; 3] {
    match rule {
        RuleKind::Lockouts => [
            "Many users were locked out",
            "Many users are still being locked out",
            "Resolved: Many users were locked out",
        ],
        RuleKind::FailureRate => [
            "Many logins are failing",
            "Many logins are still failing",
            "Resolved: Many logins were failing",
        ],
        RuleKind::GatewayDown => [
            "Message gateway {name} is down",
            "Message gateway {name} is still down",
            "Resolved: Message gateway {name} was down",
        ],
        RuleKind::DirectoryUnreadable => [
            "Directory {name} hides the state of accounts",
            "Directory {name} still hides the state of accounts",
            "Resolved: Directory {name} hid the state of accounts",
        ],
        RuleKind::ServiceDown => [
            "Outside service {name} is down",
            "Outside service {name} is still down",
            "Resolved: Outside service {name} was down",
        ],
        RuleKind::DirectoryDown => [
            "Directory {name} is down",
            "Directory {name} is still down",
            "Resolved: Directory {name} was down",
        ],
        RuleKind::CertificateExpires if super::expiries::is_about_lists(subject) => [
            "The {name} need attention",
            "The {name} still need attention",
            "Resolved: The {name} needed attention",
        ],
        RuleKind::CertificateExpires if subject.starts_with(super::expiries::FIDO_METADATA) => [
            "The {name} is out of date",
            "The {name} is still out of date",
            "Resolved: The {name} was out of date",
        ],
        RuleKind::CertificateExpires => [
            "The certificate of {name} must be renewed",
            "The certificate of {name} must still be renewed",
            "Resolved: The certificate of {name} had to be renewed",
        ],
        RuleKind::QuorumLost => [
            "This node has no quorum",
            "This node still has no quorum",
            "Resolved: This node had no quorum",
        ],
        RuleKind::MemberDown => [
            "Node {name} is down",
            "Node {name} is still down",
            "Resolved: Node {name} was down",
        ],
        RuleKind::ReplicaDown => [
            "Replica {name} is unreachable",
            "Replica {name} is still unreachable",
            "Resolved: Replica {name} was unreachable",
        ],
        RuleKind::MemberBlocked => [
            "Node {name} cannot commit",
            "Node {name} still cannot commit",
            "Resolved: Node {name} could not commit",
        ],
        RuleKind::BackupFailed => [
            "A backup failed",
            "Backups are still failing",
            "Resolved: A backup had failed",
        ],
        RuleKind::JobFailing => [
            "The background job {name} is failing",
            "The background job {name} is still failing",
            "Resolved: The background job {name} was failing",
        ],
        RuleKind::BackupOld => [
            "The last backup is too old",
            "The last backup is still too old",
            "Resolved: The last backup was too old",
        ],
        RuleKind::AccountsEnding => [
            "Accounts or API tokens end soon",
            "Reminder: Accounts or API tokens end soon",
            "Accounts or API tokens have ended or were extended",
        ],
        RuleKind::ClockJumped => [
            "The cluster's time has jumped",
            "Deletion by age is still paused after a time jump",
            "Resolved: Deletion by age was paused after a time jump",
        ],
        RuleKind::ClockFenced => [
            "This node's clock is wrong",
            "This node's clock is still wrong",
            "Resolved: This node's clock was wrong",
        ],
        RuleKind::DiskFilling => [
            "The audit log is filling this node's disk",
            "The audit log is still filling this node's disk",
            "Resolved: The audit log was filling this node's disk",
        ],
        RuleKind::DiskFull => [
            "This node's disk is full",
            "This node's disk is still full",
            "Resolved: This node's disk was full",
        ],
        RuleKind::AuditDamaged => [
            "The audit log is damaged",
            "The audit log is still damaged",
            "Resolved: The audit log was damaged",
        ],
        // These two end by themselves, even if no one has acted.
        RuleKind::LoginDisowned => [
            "User {name} reported a login by someone else",
            "User {name} reported another login by someone else",
            "User {name} has reported no further logins by someone else",
        ],
        RuleKind::HighRiskLogin => [
            "A login as {name} was rated High risk",
            "Another login as {name} was rated High risk",
            "No further logins as {name} were rated High risk",
        ],
        RuleKind::FormerNode => [
            "Node {name} from before the recovery is running",
            "Node {name} from before the recovery is still running",
            "Resolved: Node {name} from before the recovery was running",
        ],
        RuleKind::PasswordSpraying => [
            "Password spraying was detected",
            "Password spraying continues",
            "Password spraying has stopped",
        ],
        RuleKind::AddressSourceStale => [
            "The address data of {name} is missing or out of date",
            "The address data of {name} is still missing or out of date",
            "Resolved: The address data of {name} was missing or out of date",
        ],
        RuleKind::EnrolmentDeadline => [
            "Users have not enrolled for {name}",
            "Users have still not enrolled for {name}",
            "The alert about the enrolment deadline of {name} has ended",
        ],
        RuleKind::NodeConflict => [
            "Node {name} was cloned or conflicts with the leader",
            "Node {name} still has a clone or conflicts with the leader",
            "Resolved: Node {name} was cloned or conflicted with the leader",
        ],
        RuleKind::NodeIsolated => [
            "This node is serving in isolation",
            "This node is still serving in isolation",
            "This node is no longer serving in isolation",
        ],
        RuleKind::MemberIsolated => [
            "Node {name} may be serving in isolation",
            "Node {name} may still be serving in isolation",
            "Node {name} is back, or its time in isolation has ended",
        ],
        RuleKind::IsolationEnding => [
            "Logins at this isolated node have stopped or will stop soon",
            "Reminder: Logins at this isolated node have stopped or will stop soon",
            "Resolved: Logins at this isolated node had stopped or were about to",
        ],
        // These two end by themselves, even if no one has acted.
        RuleKind::IsolationCodeReused => [
            "A code was used on both sides of an isolation",
            "Reminder: A code was used on both sides of an isolation",
            "The alert about reused codes in the isolation {name} has expired",
        ],
        RuleKind::IsolationNeedsReview => [
            "Review what happened while a node was isolated",
            "Reminder: Review what happened while a node was isolated",
            "The alert about the isolation {name} has expired",
        ],
        RuleKind::ReferenceChanged => [
            "A directory change affects the configuration",
            "Reminder: A directory change affects the configuration",
            "A directory change no longer needs attention",
        ],
        RuleKind::StricterUpgrade => [
            "Finalizing the upgrade will change some logins",
            "Reminder: Finalizing the upgrade will change some logins",
            "A warning about the upgrade no longer applies",
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_phase_is_a_sentence_with_the_name() {
        let phases = [Phase::Begun, Phase::Continues, Phase::Over];
        assert_eq!(
            phases.map(|phase| headline(RuleKind::DirectoryDown, phase, "Acme LDAP")),
            [
                "Directory Acme LDAP is down",
                "Directory Acme LDAP is still down",
                "Resolved: Directory Acme LDAP was down"
            ]
        );
        let expiry = |subject| headline(RuleKind::CertificateExpires, Phase::Begun, subject);
        assert_eq!(
            expiry("directory office"),
            "The certificate of directory office must be renewed"
        );
        assert_eq!(
            expiry("revocation lists of wifi"),
            "The revocation lists of wifi need attention"
        );
    }
}
