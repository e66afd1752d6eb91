//! A call of an endpoint: the request as its handler sees it, and the handler's response.
//!
//! This is the only place where bytes are parsed into types. It ties a handler to the types of its [`Endpoint`], so
//! that a handler with other types than the API defines does not compile.
//!
//! Generic code is compiled once for each route. To keep the build short, only [`Handler::new`] is generic over the
//! handler, and it does as little as possible.

use std::future::Future;
use std::net::{IpAddr, Ipv6Addr};
use std::pin::Pin;
use std::sync::Arc;

use axum::Json;
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{FromRequestParts, RawPathParams, Request};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header, request::Parts};
use axum::response::{IntoResponse, Response};
use quorate_api::endpoints::{APPLY_CONFIGURATION, PLAN_CONFIGURATION};
use quorate_api::lockouts::PreviewQuery;
use quorate_api::{
    AttestationSource, Binary, ConfiguredObject, Endpoint, LOCKED_OUT_HEADER, ProblemKind, TlsProfile,
    UNCONFIRMED_HEADER, UNHEARD_HEADER, WEAKENED_HEADER, limits as contract,
};
use quorate_app::federation::ApiAccess;
use quorate_app::{AdminError, Stored, WeakeningPolicy, inherit_capture, watch_lockouts, watch_weakening};
use quorate_core::{Actor, Configured, Revision, Token, User};
use quorate_message::{Message, msg};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::admin::{isolation, lockouts, weakest};
use crate::failure::Failure;
use crate::guard;
use crate::limits;
use crate::peer::Peer;
use crate::serve::Caller;
use crate::site::Site;

/// Marks a request of the console's pages.
#[derive(Clone, Copy)]
pub(crate) struct FromConsole;

/// An authorised and valid request.
pub(crate) struct Call<Req> {
    pub(crate) site: Site,
    /// Who makes the request, as determined by the guard.
    pub(crate) actor: Actor,
    /// The session behind a user's access token.
    pub(crate) session: Option<quorate_app::Session>,
    /// Whether an administrator can be asked for confirmation.
    pub(crate) is_from_console: bool,
    pub(crate) body: Req,
    /// The revision in `If-Match`.
    pub(crate) expected: Option<Revision>,
    /// When the response is due.
    pub(crate) deadline: Instant,
    segments: Vec<String>,
    query: String,
}

impl<Req> Call<Req> {
    /// A call from another handler, which is responsible for checking the permission.
    pub(crate) fn internal(site: &Site, actor: Actor, body: Req, segments: &[&str], query: &str) -> Self {
        Self {
            site: site.clone(),
            actor,
            session: None,
            is_from_console: false,
            body,
            expected: None,
            deadline: Instant::now() + limits::REQUEST,
            segments: segments.iter().map(ToString::to_string).collect(),
            query: query.to_owned(),
        }
    }

    /// The value of the first `{name}` in the path.
    pub(crate) fn name(&self) -> &str {
        self.segments.first().map(String::as_str).unwrap_or_default()
    }

    /// The value of the second `{name}`.
    pub(crate) fn second_name(&self) -> &str {
        self.segments.get(1).map(String::as_str).unwrap_or_default()
    }

    /// The user that the path names.
    pub(crate) fn user(&self) -> Result<Arc<User>, AdminError> {
        self.site.administrator.users.find_user(self.name())
    }

    /// The token that the path names.
    pub(crate) fn token(&self) -> Result<Arc<Token>, AdminError> {
        self.site.administrator.tokens.find_token(self.name())
    }

    /// The configured object that the path names.
    pub(crate) fn object<Id: Configured>(&self) -> Result<Stored<Id>, AdminError> {
        self.site.administrator.configured.find(self.name())
    }

    /// Parses the query.
    ///
    /// # Errors
    /// `invalid`, if a parameter is unknown or has the wrong type.
    pub(crate) fn query<Q: DeserializeOwned>(&self) -> Result<Q, Failure> {
        parse_query(&self.query)
    }
}

/// A valid request to an endpoint that needs no API token; the sender is not authenticated yet.
pub(crate) struct OpenCall<Req> {
    pub(crate) site: Site,
    pub(crate) body: Req,
    /// The address that it comes from; loopback for the Unix socket.
    pub(crate) source: IpAddr,
    /// When the response is due.
    pub(crate) deadline: Instant,
    segments: Vec<String>,
    caller: Option<Arc<Caller>>,
}

impl<Req> OpenCall<Req> {
    /// The sender is authenticated now, so its connection does not have to make room for others.
    pub(crate) fn has_authenticated(&self) {
        if let Some(caller) = &self.caller {
            caller.has_authenticated();
        }
    }

    /// The value of the first `{name}` in the path.
    pub(crate) fn name(&self) -> &str {
        self.segments.first().map(String::as_str).unwrap_or_default()
    }
}

/// A response: a body, and the revision of the object in it, if it has one.
pub(crate) struct Reply<Res> {
    body: Res,
    /// Sent instead of the body.
    file: Option<Body>,
    revision: Option<u64>,
    /// Replaces the endpoint's usual status.
    status: Option<StatusCode>,
    /// The value of [`WEAKENED_HEADER`].
    weakened: Option<HeaderValue>,
    /// The value of [`LOCKED_OUT_HEADER`].
    locked_out: Option<HeaderValue>,
    /// Whether to send [`UNCONFIRMED_HEADER`].
    is_unconfirmed: bool,
}

impl<Res> Reply<Res> {
    /// A response without a revision.
    pub(crate) fn plain(body: Res) -> Self {
        Self {
            body,
            file: None,
            revision: None,
            status: None,
            weakened: None,
            locked_out: None,
            is_unconfirmed: false,
        }
    }

    /// The preview of a change; nothing was changed.
    pub(crate) fn previewed(body: Res, weakened: Option<HeaderValue>) -> Self {
        Self {
            weakened,
            status: Some(StatusCode::OK),
            ..Self::plain(body)
        }
    }

    /// An object with its revision, which is sent as `ETag`.
    pub(crate) fn revised(body: Res, revision: u64) -> Self {
        Self {
            revision: Some(revision),
            ..Self::plain(body)
        }
    }

    /// With `true`, marks the response as having data that no quorum has confirmed.
    pub(crate) fn unconfirmed(self, is_unconfirmed: bool) -> Self {
        Self { is_unconfirmed, ..self }
    }

    /// Adds the warning, if any, that the change has locked out users.
    pub(crate) fn locked_out(mut self, header: Option<HeaderValue>) -> Self {
        self.locked_out = header.or(self.locked_out);
        self
    }

    pub(crate) fn into_body(self) -> Res {
        self.body
    }

    /// Converts the body.
    pub(crate) fn map<Other>(self, shape: impl FnOnce(Res) -> Other) -> Reply<Other> {
        Reply {
            body: shape(self.body),
            file: self.file,
            revision: self.revision,
            status: self.status,
            weakened: self.weakened,
            locked_out: self.locked_out,
            is_unconfirmed: self.is_unconfirmed,
        }
    }
}

impl Reply<Binary> {
    /// A file, sent as a stream.
    pub(crate) fn file(file: Body) -> Self {
        Self {
            file: Some(file),
            ..Self::plain(Binary)
        }
    }
}

/// The result of a handler.
pub(crate) type Answer<Res> = Result<Reply<Res>, Failure>;

/// A call whose body has been read, but not yet parsed.
pub(crate) trait Unparsed {
    /// The same call with a body of the type `Req`.
    type Parsed<Req>;

    /// Parses the body.
    ///
    /// # Errors
    /// `malformed` if the body is not JSON, and `invalid` if it is not a `Req`.
    fn parse<Req: DeserializeOwned>(self) -> Result<Self::Parsed<Req>, Failure>;
}

impl Unparsed for Call<Bytes> {
    type Parsed<Req> = Call<Req>;

    fn parse<Req: DeserializeOwned>(self) -> Result<Call<Req>, Failure> {
        Ok(Call {
            body: parse(&self.body)?,
            site: self.site,
            actor: self.actor,
            session: self.session,
            is_from_console: self.is_from_console,
            expected: self.expected,
            deadline: self.deadline,
            segments: self.segments,
            query: self.query,
        })
    }
}

impl Unparsed for OpenCall<Bytes> {
    type Parsed<Req> = OpenCall<Req>;

    fn parse<Req: DeserializeOwned>(self) -> Result<OpenCall<Req>, Failure> {
        Ok(OpenCall {
            body: parse(&self.body)?,
            site: self.site,
            source: self.source,
            deadline: self.deadline,
            segments: self.segments,
            caller: self.caller,
        })
    }
}

/// A handler at work. The body of its reply is already serialised.
type Running = Pin<Box<dyn Future<Output = Answer<Response>> + Send>>;

/// The handler of an endpoint, with the types of its request and response erased.
pub(crate) struct Handler<C> {
    /// The endpoint's usual status.
    success: u16,
    start: Box<dyn Fn(C) -> Result<Running, Failure> + Send + Sync>,
}

impl<C: Unparsed> Handler<C> {
    /// Boxes a handler that has the types of this endpoint.
    pub(crate) fn new<Req, Res, F, Fut>(endpoint: Endpoint<Req, Res>, handler: F) -> Self
    where
        Req: DeserializeOwned,
        Res: Serialize,
        F: Fn(C::Parsed<Req>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Answer<Res>> + Send + 'static,
    {
        let start = move |call: C| -> Result<Running, Failure> {
            let answer = handler(call.parse()?);
            Ok(Box::pin(async move { serialise(answer.await) }))
        };
        Self {
            success: endpoint.success,
            start: Box::new(start),
        }
    }

    /// Runs the handler to its end, even if the client disconnects, so that no work is left half done. For
    /// `warnings`, see [`with_warnings`].
    async fn run(&self, call: C, warnings: Option<(Site, Option<Watcher>)>) -> Result<Response, Failure> {
        let mut running = (self.start)(call)?;
        if let Some((site, watcher)) = warnings {
            running = with_warnings(running, site, watcher);
        }
        match tokio::spawn(inherit_capture(running)).await {
            Ok(answer) => Ok(write(self.success, answer?)),
            Err(error) => Err(Failure::internal(error)),
        }
    }
}

/// Who wants to know which ways in a change weakens.
type Watcher = (Actor, WeakeningPolicy);

/// Makes a handler's reply warn of lockouts, and tell a `watcher` which ways in are weaker.
fn with_warnings(running: Running, site: Site, watcher: Option<Watcher>) -> Running {
    let running: Running = match watcher {
        Some(watcher) => Box::pin(report_weakening(running, site.clone(), watcher)),
        None => running,
    };
    Box::pin(report_lockouts(running, site))
}

/// Adds the users whom a handler has locked out to its reply.
async fn report_lockouts(running: Running, site: Site) -> Answer<Response> {
    let (answer, found) = watch_lockouts(running).await;
    Ok(answer?.locked_out(found.and_then(|found| lockouts::header(&site.replica.state(), &found))))
}

/// Adds the ways in that a handler has weakened to its reply, or those that it would weaken to its refusal.
async fn report_weakening(running: Running, site: Site, (actor, policy): Watcher) -> Answer<Response> {
    let (mut answer, weakened) = watch_weakening(policy, running).await;
    if let (Err(failure), Some(ways)) = (&mut answer, &weakened)
        && failure.problem.kind == ProblemKind::WouldLockOut
    {
        let shown = weakest::shape(&site.replica.state(), actor, ways, 0, 0);
        failure.problem.lockouts.get_or_insert_default().weakened = Some(shown);
    }
    Ok(Reply {
        weakened: weakened.and_then(|ways| weakest::header(&site.replica.state(), actor, &ways)),
        ..answer?
    })
}

/// Checks the permission and runs the handler.
pub(crate) async fn run(
    needs: guard::Needs,
    handler: Arc<Handler<Call<Bytes>>>,
    site: Site,
    request: Request,
) -> Response {
    let actor = request.extensions().get::<Actor>().copied();
    let policy = match request.extensions().get::<WeakeningPolicy>() {
        Some(of_console) => Some(*of_console),
        None => request
            .headers()
            .contains_key(WEAKENED_HEADER)
            .then_some(WeakeningPolicy::Warn),
    };
    let watcher = actor.zip(policy);
    let is_change = !is_preview(&request);
    let answer = async {
        let call = read_call(request, site.clone(), actor, needs).await?;
        let withdraws = is_change && isolation::may_withdraw_access(needs.operation_id, &call.body);
        let mut response = handler.run(call, Some((site.clone(), watcher))).await?;
        if withdraws && let Some(unheard) = isolation::unheard_header(&site).await {
            response.headers_mut().insert(UNHEARD_HEADER, unheard);
        }
        Ok::<_, Failure>(response)
    };
    let mut response = answer.await.into_response();
    // For the log line, which an outer layer writes.
    if let Some(actor) = actor {
        response.extensions_mut().insert(actor);
    }
    response
}

fn is_preview(request: &Request) -> bool {
    parse_query::<PreviewQuery>(request.uri().query().unwrap_or_default()).is_ok_and(|query| query.preview)
}

/// Runs the handler of an endpoint that needs no API token.
pub(crate) async fn run_open(
    handler: Arc<Handler<OpenCall<Bytes>>>,
    site: Site,
    request: Request,
) -> Result<Response, Failure> {
    let (mut parts, body) = request.into_parts();
    let call = OpenCall {
        deadline: Instant::now() + limits::REQUEST,
        source: source(&parts),
        segments: segments(&mut parts).await?,
        caller: parts.extensions.get().cloned(),
        body: read(&parts.headers, body, limits::OPEN_BODY_BYTES).await?,
        site,
    };
    handler.run(call, None).await
}

pub(crate) fn source(parts: &Parts) -> IpAddr {
    match parts.extensions.get::<Peer>() {
        Some(Peer::Tls(address)) => address.ip(),
        Some(Peer::Unix { .. }) | None => Ipv6Addr::LOCALHOST.into(),
    }
}

async fn read_call(
    request: Request,
    site: Site,
    actor: Option<Actor>,
    needs: guard::Needs,
) -> Result<Call<Bytes>, Failure> {
    let deadline = Instant::now() + limits::REQUEST;
    // A route without its guard fails closed.
    let actor = actor.ok_or_else(|| Failure::new(ProblemKind::Unauthorized).because("this route has no guard"))?;
    // Checked before the request is parsed or anything is looked up, so that unauthorised callers learn nothing.
    let (mut parts, body) = request.into_parts();
    let access = parts.extensions.remove::<ApiAccess>();
    let site = guard::permit(&site, actor, access.as_ref(), needs)?;
    Ok(Call {
        session: access.and_then(|access| access.session),
        is_from_console: parts.extensions.get::<FromConsole>().is_some(),
        segments: segments(&mut parts).await?,
        expected: expected_revision(&parts.headers)?,
        body: read(&parts.headers, body, body_max_bytes(needs.operation_id)).await?,
        query: parts.uri.query().unwrap_or_default().to_owned(),
        site,
        actor,
        deadline,
    })
}

fn body_max_bytes(operation_id: &str) -> usize {
    if [AttestationSource::CREATE.id, AttestationSource::CHANGE.id].contains(&operation_id) {
        return contract::FIDO_METADATA_MAX_BYTES;
    }
    let with_lists = [TlsProfile::CREATE.id, TlsProfile::CHANGE.id];
    match [PLAN_CONFIGURATION.id, APPLY_CONFIGURATION.id].contains(&operation_id) || with_lists.contains(&operation_id)
    {
        true => contract::CONFIGURATION_MAX_BYTES,
        false => contract::BODY_MAX_BYTES,
    }
}

async fn segments(parts: &mut Parts) -> Result<Vec<String>, Failure> {
    let params = RawPathParams::from_request_parts(parts, &()).await;
    let params = params.map_err(|error| malformed(msg::path_not_utf8()).because(error))?;
    Ok(params.iter().map(|(_, value)| value.to_owned()).collect())
}

/// Parses `If-Match` (RFC 9110 section 13.1.1): `"42"`, or `*` for any revision.
fn expected_revision(headers: &HeaderMap) -> Result<Option<Revision>, Failure> {
    let Some(value) = headers.get(header::IF_MATCH) else {
        return Ok(None);
    };
    match value.as_bytes() {
        b"*" => Ok(None),
        quoted => std::str::from_utf8(quoted)
            .ok()
            .and_then(|text| text.strip_prefix('"')?.strip_suffix('"')?.parse().ok())
            .map(|revision| Some(Revision(revision)))
            .ok_or_else(|| Failure::field("If-Match", msg::is_not_a_revision(), msg::send_etag())),
    }
}

pub(crate) async fn read(headers: &HeaderMap, body: Body, max_bytes: usize) -> Result<Bytes, Failure> {
    let bytes = read_bytes(body, max_bytes).await?;
    match bytes.is_empty() || is_json(headers) {
        true => Ok(bytes),
        false => Err(Failure::new(ProblemKind::UnsupportedMediaType)),
    }
}

pub(crate) async fn read_bytes(body: Body, max_bytes: usize) -> Result<Bytes, Failure> {
    if body.size_hint().lower() > max_bytes as u64 {
        return Err(too_large(max_bytes));
    }
    let bytes = tokio::time::timeout(limits::BODY, axum::body::to_bytes(body, max_bytes)).await;
    bytes
        .map_err(|_| Failure::new(ProblemKind::RequestTimeout))?
        .map_err(|error| unreadable(error, max_bytes))
}

fn too_large(max_bytes: usize) -> Failure {
    Failure::new(ProblemKind::TooLarge).detail(msg::body_too_large(max_bytes))
}

fn unreadable(error: axum::Error, max_bytes: usize) -> Failure {
    match error.into_inner().is::<http_body_util::LengthLimitError>() {
        true => too_large(max_bytes),
        false => malformed(msg::body_incomplete()),
    }
}

fn is_json(headers: &HeaderMap) -> bool {
    let value = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let essence = value.unwrap_or_default().split(';').next().unwrap_or_default().trim();
    essence.eq_ignore_ascii_case("application/json")
}

/// An empty body is parsed as `null`, which only [`quorate_api::Nothing`] accepts.
pub(crate) fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Failure> {
    let text: &[u8] = if bytes.is_empty() { b"null" } else { bytes };
    let mut deserializer = serde_json::Deserializer::from_slice(text);
    let parsed =
        serde_path_to_error::deserialize(&mut deserializer).map_err(|error| parse_failure(bytes.is_empty(), &error))?;
    deserializer.end().map_err(|error| not_json(&error))?;
    Ok(parsed)
}

fn parse_failure(empty: bool, error: &serde_path_to_error::Error<serde_json::Error>) -> Failure {
    match error.inner() {
        _ if empty => malformed(msg::body_required()),
        inner if inner.is_data() => shape_problem(error.path(), inner),
        inner => not_json(inner),
    }
}

fn malformed(detail: Message) -> Failure {
    Failure::new(ProblemKind::Malformed).detail(detail)
}

fn not_json(error: &serde_json::Error) -> Failure {
    malformed(msg::body_not_json(error.line(), error.column()))
}

pub(crate) fn shape_problem(path: &serde_path_to_error::Path, error: &serde_json::Error) -> Failure {
    let (problem, hint) = serde_problem(&error.to_string());
    match path.iter().len() {
        0 => Failure::field("body", problem, hint),
        _ => Failure::field(path.to_string(), problem, hint),
    }
}

/// serde's message without the position that it appends, and without the value, which may be a secret in the wrong
/// place.
pub(crate) fn serde_problem(sentence: &str) -> (Message, Option<Message>) {
    let sentence = sentence.split(" at line ").next().unwrap_or_default();
    let (problem, hint) = match sentence.split_once(", expected ") {
        Some((problem, expected)) => (problem, Some(msg::expected_in_body(expected))),
        None => (sentence, None),
    };
    let problem = match problem.strip_suffix('`').and_then(|problem| problem.split_once(" `")) {
        _ if problem.starts_with("invalid ") => msg::has_wrong_type(),
        Some(("unknown field", name)) => msg::unknown_body_field(name),
        Some(("missing field", name)) => msg::missing_body_field(name),
        Some(("duplicate field", name)) => msg::duplicate_body_field(name),
        Some(("unknown variant", name)) => msg::unknown_body_variant(name),
        _ => msg::is_invalid_because(Message::verbatim(problem)),
    };
    (problem, hint)
}

/// Parses a query.
pub(crate) fn parse_query<Q: DeserializeOwned>(query: &str) -> Result<Q, Failure> {
    let pairs = serde_urlencoded::Deserializer::new(form_urlencoded::parse(query.as_bytes()));
    serde_path_to_error::deserialize(pairs).map_err(|error| {
        let path = error.path().to_string();
        let field = if path == "." { "query".to_owned() } else { path };
        let problem = msg::is_invalid_because(Message::verbatim(error.inner()));
        Failure::field(field, problem, msg::see_api_documentation())
    })
}

fn serialise<Res: Serialize>(answer: Answer<Res>) -> Answer<Response> {
    Ok(answer?.map(|body| Json(body).into_response()))
}

fn write(status: u16, reply: Reply<Response>) -> Response {
    let usual = StatusCode::from_u16(status).unwrap_or(StatusCode::OK);
    let status = reply.status.unwrap_or(usual);
    let mut response = match (status, reply.file) {
        (StatusCode::NO_CONTENT, _) => status.into_response(),
        (_, Some(file)) => (status, [(header::CONTENT_TYPE, "application/octet-stream")], file).into_response(),
        _ => (status, reply.body).into_response(),
    };
    if let Some(revision) = reply.revision
        && let Ok(etag) = HeaderValue::from_str(&format!("\"{revision}\""))
    {
        response.headers_mut().insert(header::ETAG, etag);
    }
    if reply.is_unconfirmed {
        response
            .headers_mut()
            .insert(UNCONFIRMED_HEADER, HeaderValue::from_static("1"));
    }
    if let Some(locked_out) = reply.locked_out {
        response.headers_mut().insert(LOCKED_OUT_HEADER, locked_out);
    }
    if let Some(weakened) = reply.weakened {
        response.headers_mut().insert(WEAKENED_HEADER, weakened);
    }
    response
}
