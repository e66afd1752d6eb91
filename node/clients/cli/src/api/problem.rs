//! Turns the API's error responses into messages and exit codes.

use quorate_api::{Problem, ProblemKind};

use crate::{
    commands::status::FULL_DISK_ADVICE,
    exit::{Exit, Failure},
};

/// Describes an answer that is not a success.
pub(super) fn from_answer(status: u16, body: &[u8]) -> Failure {
    match serde_json::from_slice::<Problem>(body) {
        Ok(problem) => from_problem(&problem),
        Err(_) => Failure::failed(format!("the node answered with HTTP status {status}")),
    }
}

fn from_problem(problem: &Problem) -> Failure {
    let exit = match problem.kind {
        ProblemKind::Unauthorized | ProblemKind::Forbidden => Exit::NotAllowed,
        ProblemKind::NotFound => Exit::NotFound,
        ProblemKind::Conflict | ProblemKind::WouldLockOut | ProblemKind::Stale | ProblemKind::Invalid => Exit::Refused,
        ProblemKind::NoQuorum
        | ProblemKind::Overloaded
        | ProblemKind::NoVerdict
        | ProblemKind::Sealed
        | ProblemKind::TooManyRequests => Exit::Unavailable,
        ProblemKind::OutcomeUnknown => Exit::OutcomeUnknown,
        ProblemKind::Malformed
        | ProblemKind::MethodNotAllowed
        | ProblemKind::RequestTimeout
        | ProblemKind::TooLarge
        | ProblemKind::UnsupportedMediaType
        | ProblemKind::Internal => Exit::Failed,
    };
    let said = problem.detail.as_deref().unwrap_or(&problem.title);
    let mut failure = Failure::new(exit, said.trim_end_matches('.'));
    failure.conflict = problem.kind == ProblemKind::Conflict;
    for wrong in &problem.errors {
        let hint = match wrong.hint.as_str() {
            "" => String::new(),
            hint => format!(" ({hint})"),
        };
        failure
            .fields
            .push((wrong.field.clone(), format!("{}{hint}", wrong.problem)));
    }
    for lockout in problem.lockouts.iter().flat_map(|found| found.first.iter().take(10)) {
        failure = failure.advise(format!("{} would lose access to {}", lockout.user, lockout.application));
    }
    if problem.disk_full {
        failure = failure.advise(FULL_DISK_ADVICE);
    }
    if problem.kind == ProblemKind::WouldLockOut {
        failure = failure.advise("--preview lists them all; --allow-lockout makes the change anyway");
    }
    match (problem.kind, problem.request_id.as_str()) {
        (ProblemKind::Internal, id) if !id.is_empty() => failure.advise(format!("search the node's log for {id}")),
        _ => failure,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_problem_is_told_field_by_field() {
        let problem = Problem::new(ProblemKind::Invalid).errors(vec![quorate_api::FieldProblem {
            field: "networks[1]".into(),
            problem: "is not a network".into(),
            hint: "as in 192.0.2.0/24".into(),
            problem_message: None,
            hint_message: None,
        }]);
        let failure = from_problem(&problem);
        assert_eq!(failure.exit, Exit::Refused);
        let wanted = "\n  networks[1]: is not a network (as in 192.0.2.0/24)";
        assert!(failure.to_string().ends_with(wanted));
    }
}
