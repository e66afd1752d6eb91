//! The handlers under `/api/v1`, one file per subject. Each parses the request, calls the use case in
//! `quorate-app`, and formats the result. They contain no business rules.

pub(crate) mod address_data;
pub(crate) mod api_tokens;
pub(crate) mod audit;
pub(crate) mod authority;
pub(crate) mod backups;
pub(crate) mod cluster;
pub(crate) mod cluster_settings;
pub(crate) mod configuration;
pub(crate) mod configured;
pub(crate) mod console;
mod device_problems;
pub(crate) mod devices;
pub(crate) mod directories;
pub(crate) mod drain;
pub(crate) mod evidence;
pub(crate) mod exceptions;
pub(crate) mod exports;
pub(crate) mod groups;
pub(crate) mod helpdesk;
pub(crate) mod imports;
pub(crate) mod invitations;
mod isolated_users;
pub(crate) mod isolation;
pub(crate) mod join_tokens;
pub(crate) mod kept_restrictions;
pub(crate) mod keys;
pub(crate) mod lockouts;
pub(crate) mod logins;
pub(crate) mod machine_tokens;
pub(crate) mod machines;
mod mirror;
pub(crate) mod own_tokens;
mod paging;
mod password_rules;
pub(crate) mod pending;
pub(crate) mod plans;
pub(crate) mod policy;
pub(crate) mod radius_sessions;
pub(crate) mod ratings;
pub(crate) mod references;
pub(crate) mod relink;
pub(crate) mod restart_turn;
pub(crate) mod risk_what_if;
pub(crate) mod roles;
pub(crate) mod rollout;
pub(crate) mod sessions;
pub(crate) mod statistics;
pub(crate) mod texts;
mod token_spec;
pub(crate) mod tokens;
pub(crate) mod upgrade;
pub(crate) mod users;
pub(crate) mod vitals;
pub(crate) mod weakest;

use quorate_api::{CodedMessage, Examination, ExaminedStep, FieldProblem, ProblemKind};
use quorate_app::AdminError;
use quorate_core::{Configured, Settings, State, UserId};
use quorate_message::{FieldError, msg};

use crate::failure::Failure;

impl From<AdminError> for Failure {
    fn from(error: AdminError) -> Self {
        let said = error.to_string();
        match error {
            AdminError::Invalid(errors) => Failure::invalid(errors.into_iter().map(field_problem).collect()),
            AdminError::NotFound { what } => Failure::new(ProblemKind::NotFound).detail(msg::not_found(what)),
            AdminError::NameTaken => {
                let mut failure = Failure::conflict(msg::name_taken());
                failure.problem.errors = vec![FieldProblem::new("name", msg::is_taken(), msg::choose_another_name())];
                failure
            }
            AdminError::Conflict => Failure::new(ProblemKind::Stale).detail(msg::object_changed()),
            AdminError::InUse(by) => Failure::conflict(msg::object_in_use(&by)),
            AdminError::OfDirectory => Failure::conflict(msg::object_managed_by_directory()),
            AdminError::WrongPassword => {
                Failure::field("old_password", msg::is_incorrect(), msg::use_current_password())
            }
            AdminError::TooManyTries => {
                Failure::new(ProblemKind::TooManyRequests).detail(msg::too_many_wrong_passwords())
            }
            AdminError::NotAllowed => Failure::new(ProblemKind::Forbidden),
            AdminError::Missing(permission) => Failure::missing(permission),
            AdminError::BeyondScope(limit) => {
                Failure::new(ProblemKind::Forbidden).detail(msg::request_refused(limit.message()))
            }
            AdminError::AboveRole => Failure::new(ProblemKind::Forbidden).detail(msg::object_above_role()),
            AdminError::WouldLockOut(found) => {
                // Only the handlers of such changes know the names; see `lockouts::reply`.
                let detail = match found.users {
                    1 => msg::would_lock_out_one_user(),
                    users => msg::would_lock_out_users(users),
                };
                Failure::new(ProblemKind::WouldLockOut).detail(detail)
            }
            // `call::report_weakening` adds the ways.
            AdminError::WouldWeaken => Failure::new(ProblemKind::WouldLockOut),
            // Only handlers that support previews can return one.
            AdminError::Previewed(..) => Failure::internal(said),
            AdminError::LastSuperAdmin => Failure::conflict(msg::last_super_admin()),
            AdminError::HeldBack(holdouts) => Failure::conflict(msg::level_not_raised(holdouts)),
            AdminError::WouldStopLogins(why) => Failure::conflict(msg::would_stop_logins(why)),
            AdminError::RemovalNotComplete => {
                Failure::new(ProblemKind::OutcomeUnknown).detail(msg::removal_not_complete())
            }
            AdminError::RoleChangeNotComplete => {
                Failure::new(ProblemKind::OutcomeUnknown).detail(msg::role_change_not_complete())
            }
            AdminError::LevelTooLow => Failure::conflict(msg::level_too_low()),
            AdminError::Waits(id) => Failure::conflict(msg::change_pending(id)),
            AdminError::Refused(quorate_core::Refusal::OutlastsActor) => {
                Failure::new(ProblemKind::Forbidden).detail(msg::outlasts_own_end())
            }
            AdminError::Refused(quorate_core::Refusal::ProtectedAdmin) => {
                Failure::new(ProblemKind::Forbidden).detail(msg::admin_is_protected())
            }
            AdminError::Refused(refusal) => Failure::conflict(msg::request_refused(refusal.message())),
            AdminError::NoQuorum => Failure::new(ProblemKind::NoQuorum).because(said),
            AdminError::DiskFull => Failure::of_full_disk().because(said),
            AdminError::Behind => Failure::new(ProblemKind::Overloaded).detail(msg::node_behind()),
            AdminError::NotApplied => Failure::new(ProblemKind::OutcomeUnknown).detail(msg::change_not_applied_here()),
            AdminError::Overloaded => Failure::new(ProblemKind::Overloaded).because(said),
            AdminError::Key(why) => Failure::conflict(why),
            AdminError::Unknown => Failure::new(ProblemKind::OutcomeUnknown).because(said),
            AdminError::Directory(why) => Failure::conflict(msg::directory_request_failed(why)),
            AdminError::RowsWrong(rows) => Failure::conflict(msg::import_has_invalid_rows(rows)),
            AdminError::Authority(why) => Failure::conflict(msg::request_refused(why)),
            AdminError::DirectoryRefuses(why) => Failure::conflict(msg::directory_refused_change(&why)),
            AdminError::TooManyLeave { leaving, of, allowed } => {
                Failure::conflict(msg::too_many_leavers(leaving, of, allowed))
            }
            AdminError::Seal(cause) => Failure::internal(format!("{said}: {cause}")),
        }
    }
}

/// The steps of a test of a directory or gateway.
fn examination(steps: Vec<quorate_app::ExaminedStep>) -> Examination {
    let steps = steps.into_iter().map(|step| ExaminedStep {
        step: step.step,
        outcome: step.outcome.to_owned(),
        took_ms: step.took_ms,
        said: step.said.to_string(),
        said_message: CodedMessage::of(&step.said),
    });
    Examination { steps: steps.collect() }
}

fn field_problem(error: FieldError) -> FieldProblem {
    FieldProblem::new(error.field, error.problem, error.hint)
}

/// The current name of a configured object, or its ID if it no longer exists.
fn name_of<Id: Configured>(state: &State, id: Id) -> String {
    let found = id.find(state);
    found.map_or_else(|| id.to_string(), |object| object.settings.name().to_owned())
}

/// The same for a user.
fn user_name(state: &State, id: UserId) -> String {
    let found = state.user(id);
    found.map_or_else(|| id.to_string(), |user| user.name.to_string())
}

fn strings<T: ToString>(items: impl IntoIterator<Item = T>) -> Vec<String> {
    items.into_iter().map(|item| item.to_string()).collect()
}
