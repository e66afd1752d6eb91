//! A failed request: what the client is told, and what only the log records.
//!
//! A [`Failure`] becomes a response in two steps, because only the outermost layer knows the request ID:
//! `into_response` stores it in the response's extensions, and [`crate::observe`] writes the body and the log line.

use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use quorate_api::{FieldProblem, Problem, ProblemKind};
use quorate_core::Permission;
use quorate_message::{Message, msg};

/// A request that failed.
#[derive(Clone, Debug)]
pub struct Failure {
    pub(crate) problem: Box<Problem>,
    /// For the log only, never for the client.
    pub(crate) cause: Option<String>,
}

impl Failure {
    pub(crate) fn new(kind: ProblemKind) -> Self {
        Self {
            problem: Box::new(Problem::new(kind)),
            cause: None,
        }
    }

    /// An error of the node. Only the log shows its cause.
    pub(crate) fn internal(cause: impl std::fmt::Display) -> Self {
        Self::new(ProblemKind::Internal).because(cause)
    }

    /// The state of the cluster does not allow the request.
    pub(crate) fn conflict(detail: Message) -> Self {
        Self::new(ProblemKind::Conflict).detail(detail)
    }

    pub(crate) fn of_full_disk() -> Self {
        Self {
            problem: Box::new(Problem::of_full_disk()),
            cause: None,
        }
    }

    pub(crate) fn detail(mut self, detail: Message) -> Self {
        *self.problem = self.problem.detail(detail);
        self
    }

    /// Sets the internal cause, for the log.
    pub(crate) fn because(mut self, cause: impl std::fmt::Display) -> Self {
        self.cause = Some(cause.to_string());
        self
    }

    /// One or more fields are invalid.
    pub(crate) fn invalid(errors: Vec<FieldProblem>) -> Self {
        let mut failure = Self::new(ProblemKind::Invalid);
        failure.problem.errors = errors;
        failure
    }

    /// One field is invalid.
    pub(crate) fn field(field: impl Into<String>, problem: Message, hint: impl Into<Option<Message>>) -> Self {
        Self::invalid(vec![FieldProblem::new(field, problem, hint)])
    }

    /// Gives an invalid field the name that it has in the API.
    pub(crate) fn renaming(mut self, internal: &str, name: &str) -> Self {
        for error in self.problem.errors.iter_mut().filter(|error| error.field == internal) {
            name.clone_into(&mut error.field);
        }
        self
    }

    /// A permission is missing. The response says nothing else.
    pub(crate) fn missing(permission: Permission) -> Self {
        let label = permission.into_str();
        let mut failure = Self::new(ProblemKind::Forbidden).detail(msg::permission_missing(label));
        failure.problem.permission = Some(label.to_owned());
        failure
    }

    /// The object does not exist. `what` is its kind.
    pub(crate) fn not_found(what: &str, name: &str) -> Self {
        Self::new(ProblemKind::NotFound).detail(msg::not_found_by_name(what, name))
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.problem.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let mut response = status.into_response();
        let said = match self.problem.kind {
            ProblemKind::Unauthorized => Some((header::WWW_AUTHENTICATE, "Bearer realm=\"quorate\"")),
            // A failover takes less than that, and another node may be able to answer at once.
            ProblemKind::NoQuorum | ProblemKind::Overloaded | ProblemKind::NoVerdict => {
                Some((header::RETRY_AFTER, "1"))
            }
            // A rate limit refills at once. A longer delay, as after wrong passwords, is explained in the detail.
            ProblemKind::TooManyRequests if self.problem.detail.is_none() => Some((header::RETRY_AFTER, "1")),
            _ => None,
        };
        if let Some((name, value)) = said {
            response.headers_mut().insert(name, HeaderValue::from_static(value));
        }
        response.extensions_mut().insert(self);
        response
    }
}
