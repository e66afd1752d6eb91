//! The error of a handler.

use std::ops::Deref;

use quorate_api::{Problem, ProblemKind};
use quorate_app::{AdminError, StoryError};

/// Why a request was not carried out. A form shows it at its fields; returned by a handler, it becomes a page.
#[derive(Debug)]
pub struct Refused(pub Box<Problem>);

impl Refused {
    /// A fault of this node, whose cause is only for its log.
    pub fn internal(cause: impl std::fmt::Display) -> Self {
        tracing::error!(%cause, "a page of the console failed");
        ProblemKind::Internal.into()
    }
}

impl Deref for Refused {
    type Target = Problem;

    fn deref(&self) -> &Problem {
        &self.0
    }
}

impl From<ProblemKind> for Refused {
    fn from(kind: ProblemKind) -> Self {
        Self(Box::new(Problem::new(kind)))
    }
}

impl From<AdminError> for Refused {
    fn from(error: AdminError) -> Self {
        Self(quorate_web::problem_of(error))
    }
}

impl From<StoryError> for Refused {
    fn from(error: StoryError) -> Self {
        match error {
            StoryError::Admin(error) => error.into(),
            StoryError::Audit(error) => Refused::internal(error),
        }
    }
}
