//! The roll-out of MFA: enrolment deadlines, and who has not enrolled yet.

use serde::{Deserialize, Serialize};

/// A group with its own enrolment deadline in an application.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct Wave {
    pub group: String,
    /// In ms since 1970.
    pub until_ms: u64,
}

/// The progress of all roll-outs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RolloutProgress {
    /// By application, and then by date.
    pub groups: Vec<RolloutGroup>,
    /// Absent unless invitations or reminders wait to be emailed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub emails: Option<EmailQueue>,
}

/// The invitations and reminders that wait for their turn, or for room in the daily limit of a message gateway.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct EmailQueue {
    pub waiting: u64,
    /// When the last one is expected to be sent, in ms since 1970.
    pub ends_ms: u64,
    /// The users whose first notice of their deadline is expected after that deadline.
    pub too_late: u64,
}

/// The active users who get their date in one application from the same wave, or from none.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RolloutGroup {
    pub application: String,
    /// Absent for everyone else.
    pub group: Option<String>,
    /// In ms since 1970. Absent if there is no date yet.
    pub deadline_ms: Option<u64>,
    pub enrolled: u64,
    pub missing: u64,
}

/// A user who still has to enrol.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RolloutUser {
    pub user: String,
    pub user_id: String,
    /// The user's next deadline, or else the last that has passed, in ms since 1970. Absent if there is no date yet.
    /// 0 for a user who requires MFA, and therefore has no grace period.
    pub deadline_ms: Option<u64>,
    /// The application that has this deadline.
    pub application: String,
    /// Why no email reaches the user, as in the result of an invitation, such as `no_address`. Absent if one does.
    pub unreachable: Option<String>,
    /// When the last automatic email was sent, in ms since 1970. Absent unless a message gateway has accepted it.
    pub warned_ms: Option<u64>,
}

/// Which of the users who still have to enrol are listed.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct RolloutQuery {
    /// Maximum number of items, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
    /// Only users whose deadline is at this time or earlier, in ms since 1970.
    pub until_ms: Option<u64>,
    /// `true`: only users whom no email reaches.
    pub unreachable: Option<bool>,
}

impl crate::Application {
    /// The request that gives a group, or everyone else, this deadline and keeps the others. An application that asks
    /// only for a password will also ask for a code, and its users without a deadline keep logging in as they do.
    pub fn with_deadline(&self, group: Option<&str>, until_ms: u64) -> crate::ApplicationSettings {
        use crate::Way::{Code, Password};
        let is_password_only = self.factors == [[Password]];
        let mut request = crate::ApplicationSettings {
            factors: is_password_only.then(|| vec![vec![Password], vec![Code]]),
            ..Default::default()
        };
        match group {
            Some(group) => {
                request.waves = self.without_deadline(Some(group)).waves;
                let group = group.to_owned();
                request.waves.get_or_insert_default().push(Wave { group, until_ms });
                request.others_wait = is_password_only.then_some(true);
            }
            None => (request.passthru_until_ms, request.others_wait) = (Some(until_ms), Some(false)),
        }
        request
    }

    /// The request that removes a group's deadline and keeps the others. Without a group, everyone else needs a token.
    pub fn without_deadline(&self, group: Option<&str>) -> crate::ApplicationSettings {
        let is_kept = |wave: &&Wave| group.is_none_or(|group| wave.group.to_lowercase() != group.to_lowercase());
        let mut request = crate::ApplicationSettings {
            waves: Some(self.waves.iter().filter(is_kept).cloned().collect()),
            ..Default::default()
        };
        if group.is_none() {
            (request.passthru_until_ms, request.rollout_emails) = (Some(0), Some(self.rollout_emails));
        }
        request
    }
}
