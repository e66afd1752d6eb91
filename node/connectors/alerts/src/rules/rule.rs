//! Alert rules, as plain data.

use std::ops::RangeInclusive;

use quorate_message::{FieldError, msg};
use serde::Serialize;

use super::Urgency;
use crate::limits;
use crate::problem::none_of;

/// One rule. Omitted fields have the defaults of their kind.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rule {
    /// What the rule monitors.
    pub rule: RuleKind,
    /// `lockouts`: number of lockouts; `failure_rate`: minimum number of logins.
    pub count: Option<u32>,
    /// `failure_rate`: percentage of rejected logins.
    pub percent: Option<u32>,
    /// `lockouts` and `failure_rate`: time window in seconds.
    pub within_s: Option<u64>,
    /// `certificate_expires` and `disk_filling`: how many days ahead to warn.
    pub days: Option<u32>,
    /// `backup_old`: hours without a backup.
    pub hours: Option<u32>,
    /// For states: how long it must last before it is reported, in seconds.
    pub after_s: Option<u64>,
    /// Hold-down in seconds: at most one message per subject in this time, plus one when it is over.
    /// A critical condition that returns after that is reported at once.
    pub interval_s: u64,
}

/// What a rule monitors.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, strum::IntoStaticStr, strum::EnumIter, strum::EnumString,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum RuleKind {
    /// The codes of many users are locked.
    Lockouts,
    /// Many logins are rejected.
    FailureRate,
    /// A gateway does not respond, or refuses all messages.
    GatewayDown,
    /// A directory hides the state of accounts from its service account.
    DirectoryUnreadable,
    /// A directory does not respond.
    DirectoryDown,
    /// An outside service that has no rule of its own does not respond.
    ServiceDown,
    /// A certificate expires soon or has expired.
    CertificateExpires,
    /// The node reaches no quorum.
    QuorumLost,
    /// Another member, other than a replica, does not answer this node.
    MemberDown,
    /// A replica does not answer this node.
    ReplicaDown,
    /// Another member answers this node, and says that it cannot commit.
    MemberBlocked,
    /// A backup failed.
    BackupFailed,
    /// There has been no backup for too long.
    BackupOld,
    /// A background job fails, or has missed its deadline.
    JobFailing,
    /// The node is fenced because of its clock.
    ClockFenced,
    /// The cluster's time has jumped, so deletion by age is paused.
    ClockJumped,
    /// Accounts or API tokens will soon reach their end date or the idle limit.
    AccountsEnding,
    /// The audit will fill the node's disk soon.
    DiskFilling,
    /// The node's disk is full.
    DiskFull,
    /// The audit is damaged or incomplete.
    AuditDamaged,
    /// A user says that a login was somebody else's.
    LoginDisowned,
    /// A node of the cluster from before a recovery has called.
    FormerNode,
    /// A risk policy rated a login High.
    HighRiskLogin,
    /// One address is trying passwords for many user names.
    PasswordSpraying,
    /// The node has no data for an address source, or its refresh is overdue.
    AddressSourceStale,
    /// A copy of a node has called, or a node's history conflicts with the leader's.
    NodeConflict,
    /// Users who have not enrolled will be locked out within a week, or have just been.
    EnrolmentDeadline,
    /// The next cluster level will reject logins that work today, or ask for more.
    StricterUpgrade,
    /// A name in the configuration no longer matches the same entries of a directory.
    ReferenceChanged,
    /// The node serves clients without a quorum.
    NodeIsolated,
    /// Another member may be serving clients without a quorum.
    MemberIsolated,
    /// The isolated node has stopped serving, or will soon.
    IsolationEnding,
    /// A code was accepted both by an isolated node and elsewhere.
    IsolationCodeReused,
    /// When a node returned, access was withdrawn or journal entries were missing.
    IsolationNeedsReview,
}

impl RuleKind {
    /// The rules that nodes enable once a client allows isolation.
    pub const OF_ISOLATION: [RuleKind; 5] = [
        RuleKind::NodeIsolated,
        RuleKind::MemberIsolated,
        RuleKind::IsolationEnding,
        RuleKind::IsolationCodeReused,
        RuleKind::IsolationNeedsReview,
    ];

    /// Whether all nodes see the same facts, so that only one of them should raise the alert.
    #[must_use]
    pub fn is_of_the_cluster(self) -> bool {
        matches!(
            self,
            RuleKind::Lockouts
                | RuleKind::FailureRate
                | RuleKind::AccountsEnding
                | RuleKind::LoginDisowned
                | RuleKind::EnrolmentDeadline
                | RuleKind::HighRiskLogin
                | RuleKind::PasswordSpraying
        )
    }

    /// Whether administrators get such alerts by default.
    #[must_use]
    pub fn is_important(self) -> bool {
        self.urgency() == Urgency::Critical
            || self == RuleKind::EnrolmentDeadline
            || self == RuleKind::ClockJumped
            || self == RuleKind::AccountsEnding
            || self == RuleKind::StricterUpgrade
            || self == RuleKind::ReferenceChanged
            || RuleKind::OF_ISOLATION.contains(&self)
            || Rule::built_in().any(|rule| rule.rule == self)
    }

    /// How soon someone should react.
    #[must_use]
    pub fn urgency(self) -> Urgency {
        match self {
            RuleKind::QuorumLost
            | RuleKind::AuditDamaged
            | RuleKind::ClockFenced
            | RuleKind::DiskFull
            | RuleKind::NodeConflict
            | RuleKind::IsolationEnding
            | RuleKind::IsolationCodeReused
            | RuleKind::FormerNode => Urgency::Critical,
            RuleKind::Lockouts
            | RuleKind::FailureRate
            | RuleKind::GatewayDown
            | RuleKind::DirectoryUnreadable
            | RuleKind::DirectoryDown
            | RuleKind::ServiceDown
            | RuleKind::MemberDown
            | RuleKind::ReplicaDown
            | RuleKind::MemberBlocked
            | RuleKind::CertificateExpires
            | RuleKind::BackupFailed
            | RuleKind::BackupOld
            | RuleKind::JobFailing
            | RuleKind::DiskFilling
            | RuleKind::AddressSourceStale
            | RuleKind::LoginDisowned
            | RuleKind::EnrolmentDeadline
            | RuleKind::HighRiskLogin
            | RuleKind::ClockJumped
            | RuleKind::AccountsEnding
            | RuleKind::StricterUpgrade
            | RuleKind::ReferenceChanged
            | RuleKind::NodeIsolated
            | RuleKind::MemberIsolated
            | RuleKind::IsolationNeedsReview
            | RuleKind::PasswordSpraying => Urgency::Warning,
        }
    }

    /// The settings that apply to this kind, besides `interval_s`.
    fn settings(self) -> &'static [&'static str] {
        match self {
            RuleKind::Lockouts => &["count", "within_s"],
            RuleKind::FailureRate => &["count", "percent", "within_s"],
            RuleKind::CertificateExpires | RuleKind::DiskFilling => &["days"],
            RuleKind::BackupOld => &["hours"],
            RuleKind::GatewayDown
            | RuleKind::DirectoryDown
            | RuleKind::ServiceDown
            | RuleKind::MemberDown
            | RuleKind::ReplicaDown
            | RuleKind::MemberBlocked
            | RuleKind::QuorumLost
            | RuleKind::ClockFenced
            | RuleKind::DiskFull
            | RuleKind::AddressSourceStale
            | RuleKind::JobFailing
            | RuleKind::NodeIsolated
            | RuleKind::MemberIsolated
            | RuleKind::AuditDamaged => &["after_s"],
            RuleKind::BackupFailed
            | RuleKind::LoginDisowned
            | RuleKind::DirectoryUnreadable
            | RuleKind::FormerNode
            | RuleKind::NodeConflict
            | RuleKind::EnrolmentDeadline
            | RuleKind::HighRiskLogin
            | RuleKind::ClockJumped
            | RuleKind::AccountsEnding
            | RuleKind::StricterUpgrade
            | RuleKind::ReferenceChanged
            | RuleKind::IsolationEnding
            | RuleKind::IsolationCodeReused
            | RuleKind::IsolationNeedsReview
            | RuleKind::PasswordSpraying => &[],
        }
    }
}

impl Rule {
    /// A rule of this kind with default settings.
    #[must_use]
    pub fn of(rule: RuleKind) -> Self {
        Rule {
            rule,
            count: None,
            percent: None,
            within_s: None,
            days: None,
            hours: None,
            after_s: None,
            interval_s: limits::INTERVAL_S,
        }
    }

    /// The rules that apply unless another rule has their condition. They are slow enough to ignore a restart.
    pub fn built_in() -> impl Iterator<Item = Rule> {
        let rules = [
            (RuleKind::QuorumLost, Some(10)),
            (RuleKind::MemberDown, Some(180)),
            (RuleKind::ReplicaDown, Some(600)),
            (RuleKind::MemberBlocked, Some(180)),
            (RuleKind::ClockFenced, Some(60)),
            (RuleKind::DiskFull, None),
            (RuleKind::DiskFilling, None),
            (RuleKind::AuditDamaged, None),
            (RuleKind::CertificateExpires, None),
            (RuleKind::DirectoryUnreadable, None),
            (RuleKind::DirectoryDown, Some(120)),
            (RuleKind::GatewayDown, Some(120)),
            (RuleKind::ServiceDown, Some(120)),
            (RuleKind::BackupFailed, None),
            (RuleKind::BackupOld, None),
            (RuleKind::JobFailing, None),
            (RuleKind::AddressSourceStale, None),
        ];
        rules.into_iter().map(|(kind, after_s)| Rule {
            after_s,
            ..Rule::of(kind)
        })
    }

    /// A rule with the thresholds that `value` has for their names.
    pub fn with_thresholds(rule: RuleKind, value: impl Fn(&str) -> Option<u32>) -> Self {
        Rule {
            rule,
            count: value("count"),
            percent: value("percent"),
            within_s: value("within_s").map(u64::from),
            days: value("days"),
            hours: value("hours"),
            after_s: value("after_s").map(u64::from),
            interval_s: value("interval_s").map_or(limits::INTERVAL_S, u64::from),
        }
    }

    /// The settings that apply to this rule's condition, with defaults filled in.
    #[must_use]
    pub fn thresholds(&self) -> Vec<(&'static str, u64)> {
        let mut all = vec![
            ("count", self.count().into()),
            ("percent", self.percent().into()),
            ("within_s", self.within_ms() / 1_000),
            ("days", self.ahead_ms() / 86_400_000),
            ("hours", self.backup_within_ms() / 3_600_000),
            ("after_s", self.after_ms() / 1_000),
        ];
        all.retain(|(name, _)| self.rule.settings().contains(name));
        all.push(("interval_s", self.interval_s));
        all
    }

    /// The valid range of a field; unlimited for an unknown name.
    #[must_use]
    pub fn bounds(field: &str) -> RangeInclusive<u64> {
        match field {
            "count" => 1..=u64::from(limits::EVENTS_MAX),
            "percent" => 1..=100,
            "within_s" => 1..=limits::SPAN_MAX_S,
            "days" => 1..=3_650,
            "hours" => 1..=24 * 365,
            "after_s" => 0..=limits::SPAN_MAX_S,
            "interval_s" => limits::INTERVAL_MIN_S..=limits::SPAN_MAX_S,
            _ => 0..=u64::MAX,
        }
    }

    /// Every setting by its name; none where the default applies.
    #[must_use]
    pub fn fields(&self) -> [(&'static str, Option<u64>); 7] {
        let whole = |value: Option<u32>| value.map(u64::from);
        [
            ("count", whole(self.count)),
            ("percent", whole(self.percent)),
            ("within_s", self.within_s),
            ("days", whole(self.days)),
            ("hours", whole(self.hours)),
            ("after_s", self.after_s),
            ("interval_s", Some(self.interval_s)),
        ]
    }

    /// Checks that every value is in range and applies to this kind of rule.
    ///
    /// # Errors
    /// All invalid fields.
    pub fn check(&self) -> Result<(), Vec<FieldError>> {
        let meant = self.rule.settings();
        let problem = |(field, value): (&'static str, Option<u64>)| {
            let value = value?;
            if field != "interval_s" && !meant.contains(&field) {
                let problem = msg::has_no_effect_with("rule", self.rule.into_str());
                return Some(FieldError::new(field, problem, msg::remove_line()));
            }
            let bounds = Self::bounds(field);
            let hint = msg::write_whole_number(bounds.start(), bounds.end());
            (!bounds.contains(&value)).then(|| FieldError::new(field, msg::number_out_of_range(value), hint))
        };
        none_of(self.fields().into_iter().filter_map(problem).collect())
    }

    /// Ten locked users are more than a few forgetful people; a rate needs at least twenty logins to be meaningful.
    pub(super) fn count(&self) -> u32 {
        let default = if self.rule == RuleKind::FailureRate { 20 } else { 10 };
        self.count.unwrap_or(default)
    }

    pub(super) fn percent(&self) -> u32 {
        self.percent.unwrap_or(50)
    }

    pub(super) fn within_ms(&self) -> u64 {
        self.within_s.unwrap_or(300).saturating_mul(1_000)
    }

    /// Default: a month, enough time to order a certificate or a disk.
    pub(super) fn ahead_ms(&self) -> u64 {
        u64::from(self.days.unwrap_or(30)).saturating_mul(86_400_000)
    }

    /// Default: a nightly backup was missed.
    pub(super) fn backup_within_ms(&self) -> u64 {
        u64::from(self.hours.unwrap_or(26)).saturating_mul(3_600_000)
    }

    /// Defaults: half a minute for gateways and directories that restart; five seconds for an election; ten minutes for
    /// the audit, address sources and jobs, which try again in that time; none for the rest.
    pub(super) fn after_ms(&self) -> u64 {
        let default = match self.rule {
            RuleKind::GatewayDown | RuleKind::DirectoryDown | RuleKind::ServiceDown | RuleKind::MemberIsolated => 30,
            RuleKind::QuorumLost
            | RuleKind::MemberDown
            | RuleKind::ReplicaDown
            | RuleKind::MemberBlocked
            | RuleKind::ClockFenced => 5,
            RuleKind::AuditDamaged | RuleKind::AddressSourceStale | RuleKind::JobFailing => 600,
            _ => 0,
        };
        self.after_s.unwrap_or(default).saturating_mul(1_000)
    }

    pub(super) fn interval_ms(&self) -> u64 {
        self.interval_s.saturating_mul(1_000)
    }
}

#[cfg(test)]
mod tests {
    use strum::IntoEnumIterator;

    use super::*;

    #[test]
    fn every_kind_is_right_with_its_defaults() {
        for kind in RuleKind::iter() {
            assert_eq!(Rule::of(kind).check(), Ok(()));
            assert_eq!(serde_json::to_value(kind).unwrap(), kind.into_str());
        }
    }

    #[test]
    fn every_wrong_field_is_named() {
        let wrong = Rule {
            count: Some(0),
            percent: Some(101),
            within_s: Some(u64::MAX),
            days: Some(3),
            interval_s: 0,
            ..Rule::of(RuleKind::FailureRate)
        };
        let problems = wrong.check().unwrap_err();
        let fields: Vec<&str> = problems.iter().map(|problem| problem.field.as_str()).collect();
        assert_eq!(fields, ["count", "percent", "within_s", "days", "interval_s"]);
        assert_eq!(problems[3].problem, "has no effect with rule = \"failure_rate\"");
    }

    #[test]
    fn omitted_fields_have_their_defaults() {
        let mut rule = Rule::of(RuleKind::Lockouts);
        rule.count = Some(3);
        assert_eq!((rule.count(), rule.within_ms(), rule.interval_s), (3, 300_000, 900));
    }
}
