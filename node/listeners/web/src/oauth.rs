//! The token endpoint for OAuth clients of the API. It speaks the forms and errors of RFC 6749, not the API's JSON.

use axum::Json;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header};
use axum::response::{AppendHeaders, IntoResponse, Response};
use prometheus::{IntCounterVec, Opts, Registry};
use quorate_api::ProblemKind;
use quorate_app::federation::{ApiTokenResponse, Observer, Rejection};
use quorate_oauth::{ErrorCode, Parameters};
use serde_json::Value;

use crate::{call, failure::Failure, limits, observe::registered, site::Site};

pub(crate) async fn token(State(site): State<Site>, request: Request) -> Response {
    let (provider, (parts, body)) = (&site.identity_provider, request.into_parts());
    let mut exchange = provider.exchange(call::source(&parts));
    let issuing = async {
        let body = call::read_bytes(body, limits::OPEN_BODY_BYTES).await;
        let form = Parameters::parse(
            &body.map_err(|_| ErrorCode::InvalidRequest.because("the form is incomplete or too large"))?,
        )?;
        let authorization = parts
            .headers
            .get(header::AUTHORIZATION)
            .and_then(|value| value.to_str().ok());
        provider
            .api_token(
                &mut exchange,
                &site.administrator.geo,
                authorization.unwrap_or_default(),
                &form,
            )
            .await
    };
    let result = issuing.await;
    match provider.conclude(&exchange, result).await {
        Ok(ApiTokenResponse::Issued(body)) => oauth_response(Ok(body)),
        Ok(ApiTokenResponse::Challenge(body)) => (StatusCode::BAD_REQUEST, Json(body)).into_response(),
        Err(rejection) => oauth_response(Err(rejection)),
    }
}

/// The response of an endpoint of OAuth 2.0 or OpenID Connect.
pub fn oauth_response(result: Result<Value, Rejection>) -> Response {
    match result.map_err(|rejection| rejection.error()) {
        Ok(body) => Json(body).into_response(),
        Err(error) => {
            let status = StatusCode::from_u16(error.status()).unwrap_or(StatusCode::BAD_REQUEST);
            (status, AppendHeaders(error.header()), Json(error.body())).into_response()
        }
    }
}

impl From<Rejection> for Failure {
    fn from(rejection: Rejection) -> Self {
        let kind = match rejection.code {
            ErrorCode::TemporarilyUnavailable => ProblemKind::NoQuorum,
            ErrorCode::TooManyRequests => ProblemKind::TooManyRequests,
            ErrorCode::ServerError => ProblemKind::Internal,
            _ => ProblemKind::Unauthorized,
        };
        Failure::new(kind).because(rejection.error())
    }
}

/// Registers the metric of the identity provider.
pub(crate) fn observer(registry: &Registry) -> prometheus::Result<Observer> {
    let options = Opts::new(
        "quorate_federation_events_total",
        "Events of OAuth 2.0, OpenID Connect and SAML, by kind and reason.",
    );
    let events = registered(registry, IntCounterVec::new(options, &["kind", "reason"])?)?;
    Ok(Box::new(move |act, problem| {
        events
            .with_label_values(&[act.into_str(), problem.map_or("", |it| it.into_str())])
            .inc()
    }))
}
