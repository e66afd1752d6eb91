//! The administrators' endpoints for callers in this process, who have authenticated their user in another way.

use axum::{Router, extract::Request, response::Response};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use quorate_api::{AuditQuery, Problem};
use quorate_app::{AdminError, AuditFilter};
use quorate_core::{Actor, State};

use crate::{Web, admin::audit, call::FromConsole, failure::Failure, routes};

/// The API without a listener. Every endpoint checks its permission as usual.
pub struct InProcessApi(TowerToHyperService<Router>);

impl Web {
    /// The API for the console's pages.
    pub fn inside(&self) -> InProcessApi {
        InProcessApi(TowerToHyperService::new(routes::inside(self.site.clone())))
    }
}

impl InProcessApi {
    /// Makes a request as this actor.
    ///
    /// # Errors
    /// What a client of the API would be told.
    pub async fn call(&self, actor: Actor, mut request: Request) -> Result<Response, Box<Problem>> {
        request.extensions_mut().insert(actor);
        request.extensions_mut().insert(FromConsole);
        let Ok(mut response) = self.0.call(request).await;
        match response.extensions_mut().remove() {
            Some(failure) => Err(told(failure)),
            None => Ok(response),
        }
    }
}

/// What a client of the API is told about the error of a use case.
pub fn problem_of(error: AdminError) -> Box<Problem> {
    told(error.into())
}

/// Which records the filters of a query select.
///
/// # Errors
/// What a client of the API would be told.
pub fn audit_filter(state: &State, query: &AuditQuery) -> Result<AuditFilter, Box<Problem>> {
    audit::filter(state, query).map_err(told)
}

fn told(failure: Failure) -> Box<Problem> {
    if let Some(cause) = failure.cause {
        tracing::warn!(cause, "a request of the console failed");
    }
    failure.problem
}
