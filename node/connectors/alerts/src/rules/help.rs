//! The section of the manual for each alert.

use quorate_message::manual::Help;

use super::RuleKind;

/// The section for a test alert.
pub const TEST_HELP: Help = Help::at("docs/guide/operate/alerts.md");

impl RuleKind {
    /// The section that says what to do about this alert.
    #[must_use]
    pub fn help(self) -> Help {
        match self {
            Self::Lockouts => Help::at("docs/guide/operate/alerts.md#many-users-are-locked-out"),
            Self::FailureRate => Help::at("docs/guide/operate/alerts.md#many-logins-are-failing"),
            Self::GatewayDown => Help::at("docs/guide/operate/alerts.md#a-message-gateway-is-down"),
            Self::DirectoryUnreadable => Help::at("docs/guide/users/directories.md#read-permissions"),
            Self::ServiceDown => Help::at("docs/guide/operate/alerts.md#an-outside-service-is-down"),
            Self::DirectoryDown => Help::at("docs/guide/operate/alerts.md#a-directory-is-down"),
            Self::CertificateExpires => Help::at("docs/guide/operate/alerts.md#a-certificate-expires"),
            Self::QuorumLost => Help::at("docs/guide/operate/runbooks/lost-majority.md"),
            Self::MemberDown => Help::at("docs/guide/operate/runbooks/dead-node.md"),
            Self::MemberBlocked => Help::at("docs/guide/install/sites.md#a-node-cannot-commit"),
            Self::ReplicaDown => Help::at("docs/guide/install/replicas.md#a-replica-is-down"),
            Self::JobFailing => Help::at("docs/guide/operate/monitoring.md#background-jobs"),
            Self::BackupFailed | Self::BackupOld => Help::at("docs/guide/operate/backup.md#failed-or-overdue-backups"),
            Self::AccountsEnding => Help::at("docs/guide/users/end-dates.md#warnings"),
            Self::ClockJumped => Help::at("docs/guide/operate/runbooks/wrong-clock.md#if-the-time-has-jumped"),
            Self::ClockFenced => Help::at("docs/guide/operate/runbooks/wrong-clock.md"),
            Self::DiskFilling => Help::at("docs/guide/operate/runbooks/full-disk.md#advance-warning"),
            Self::DiskFull => Help::at("docs/guide/operate/runbooks/full-disk.md"),
            Self::AuditDamaged => Help::at("docs/guide/operate/audit.md#damaged-segments"),
            Self::LoginDisowned => Help::at("docs/guide/operate/alerts.md#a-user-reported-a-login"),
            Self::FormerNode => Help::at("docs/guide/operate/runbooks/lost-majority.md#if-an-old-node-returns"),
            Self::HighRiskLogin => Help::at("docs/guide/operate/alerts.md#a-login-was-rated-high"),
            Self::PasswordSpraying => Help::at("docs/guide/operate/alerts.md#password-spraying"),
            Self::AddressSourceStale => Help::at("docs/guide/operate/address-data.md#refreshes-and-failures"),
            Self::EnrolmentDeadline => Help::at("docs/guide/users/rollout.md#before-a-deadline"),
            Self::NodeConflict => Help::at("docs/guide/operate/runbooks/reverted-or-cloned.md"),
            Self::NodeIsolated | Self::MemberIsolated => Help::at("docs/guide/operate/alerts.md#a-node-is-isolated"),
            Self::IsolationEnding => Help::at("docs/guide/operate/alerts.md#an-isolation-is-ending"),
            Self::IsolationCodeReused => Help::at("docs/guide/operate/alerts.md#a-code-was-used-on-both-sides"),
            Self::IsolationNeedsReview => Help::at("docs/guide/operate/alerts.md#an-isolation-needs-a-review"),
            Self::ReferenceChanged => Help::at("docs/guide/users/renames.md"),
            Self::StricterUpgrade => Help::at("docs/guide/operate/upgrade.md#see-which-logins-will-change"),
        }
    }
}
