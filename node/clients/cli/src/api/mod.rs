//! The client for a node's API. It uses HTTP over this machine's Unix socket, which only root may use, or TLS with an
//! API token to any node. Both serve the same `/api/v1`.
//!
//! One request per connection: a command sends one or two, so pooling connections would gain nothing.

mod connection;
mod problem;

use std::{io::Write, path::PathBuf, sync::Once, time::Duration};

use hyper::{Request, body::Bytes, header};
use quorate_address::url::percent_encode;
use quorate_api::{
    Binary, Endpoint, LOCKED_OUT_HEADER, Method, Nothing, Page, PageQuery, PendingChange, Previewed, Safeguard,
    UNCONFIRMED_HEADER, UNHEARD_HEADER, WEAKENED_HEADER, endpoint::ROOT, endpoints, limits::PAGE_MAX,
};
use quorate_outbound::http::{self, Response};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Map, Value};

use self::{connection::Target, problem::from_answer};
use crate::{
    commands::{isolation, pending, weakest},
    exit::{Done, Exit, Failure, OrFail},
    limits,
    lockouts::{self, LockoutOptions},
    output::{Format, remark, say_aside},
};

pub use self::connection::Connection;

/// A client for a node's API.
#[derive(Clone)]
pub struct Api {
    target: Target,
    /// How long to wait for an answer.
    timeout: Duration,
    /// After how long changes are undone unless they are confirmed; `None` for never.
    confirm_within_ms: Option<u64>,
    /// Whether `--preview` was given, so that no request may change anything.
    is_preview: bool,
    /// The revision that an object must still have for a change to be made.
    expected_revision: Option<u64>,
    /// Whether the node is asked to check each change for weaker ways to log in.
    checks_ways_in: bool,
    /// How lists and previews are printed.
    pub(crate) format: Format,
}

impl Api {
    /// The API of the node that listens on this admin socket.
    pub fn at_socket(path: PathBuf) -> Api {
        Api::new(Target::Socket(path), Format::Text)
    }

    fn new(target: Target, format: Format) -> Api {
        Api {
            target,
            format,
            timeout: limits::REQUEST_TIMEOUT,
            confirm_within_ms: None,
            is_preview: false,
            expected_revision: None,
            checks_ways_in: true,
        }
    }

    /// Skips the check for weaker ways to log in, which delays each change by up to a second.
    #[must_use]
    pub fn without_checking_ways_in(self) -> Api {
        Api {
            checks_ways_in: false,
            ..self
        }
    }

    /// Sets how long to wait for an answer.
    #[must_use]
    pub fn with_timeout(self, timeout: Duration) -> Api {
        Api { timeout, ..self }
    }

    /// Makes changes pending: they are undone after this time unless they are confirmed.
    #[must_use]
    pub fn until_confirmed(self, confirm_within_ms: Option<u64>) -> Api {
        Api {
            confirm_within_ms,
            ..self
        }
    }

    /// With `true`, refuses every request that could change something.
    #[must_use]
    pub fn previewing(self, is_preview: bool) -> Api {
        Api { is_preview, ..self }
    }

    /// Makes changes fail unless their object still has this revision.
    #[must_use]
    pub fn at_revision(self, revision: u64) -> Api {
        Api {
            expected_revision: Some(revision),
            ..self
        }
    }

    /// Calls an endpoint that takes no body; `names` fill the `{names}` in its path.
    ///
    /// # Errors
    /// The node cannot be reached (exit code 4), or reports a problem, which determines the exit code. The same holds
    /// for the methods below.
    pub async fn ask<T: DeserializeOwned>(&self, endpoint: Endpoint<Nothing, T>, names: &[&str]) -> Done<T> {
        self.ask_with(endpoint, names, &()).await
    }

    /// Like [`Api::ask`], with the fields of `query` that are set.
    pub async fn ask_with<T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<Nothing, T>,
        names: &[&str],
        query: &impl Serialize,
    ) -> Done<T> {
        let path = endpoint.path_with(names) + &query_string(query);
        read(self.succeed(endpoint.method, &path, None).await?)
    }

    /// Sends a body and returns the answer.
    pub async fn tell<B: Serialize, T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<B, T>,
        names: &[&str],
        body: &B,
    ) -> Done<T> {
        let path = endpoint.path_with(names);
        read(self.succeed(endpoint.method, &path, Some(encode(body)?)).await?)
    }

    /// Like [`Api::tell`], for a change that can be pending. With `--confirm-within`, tells how to confirm it.
    pub(crate) async fn tell_and_announce<B: Serialize, T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<B, T>,
        names: &[&str],
        body: &B,
    ) -> Done<T> {
        let path = endpoint.path_with(names);
        read(self.succeed_and_announce(endpoint.method, &path, encode(body)?).await?)
    }

    /// Sends a body to an endpoint that returns nothing.
    pub async fn tell_silent<B: Serialize>(&self, endpoint: Endpoint<B, Nothing>, names: &[&str], body: &B) -> Done {
        let path = endpoint.path_with(names);
        self.succeed(endpoint.method, &path, Some(encode(body)?))
            .await
            .map(drop)
    }

    /// Makes a change that could lock out users. With `--preview`, shows whom it would lock out and returns `None`.
    pub(crate) async fn tell_carefully<B: Serialize, T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<B, Previewed<T>>,
        names: &[&str],
        body: &B,
        lockouts: &LockoutOptions,
    ) -> Done<Option<T>> {
        let path = endpoint.path_with(names) + &query_string(&lockouts.query());
        let answer = match lockouts.is_preview() {
            true => {
                self.check_previews(endpoint.id, endpoint.safeguard).await?;
                self.answer(endpoint.method, &path, Some(encode(body)?)).await?
            }
            false if endpoint.safeguard == Some(Safeguard::Preview) => {
                let answer = self.succeed(endpoint.method, &path, Some(encode(body)?)).await?;
                self.warn_of_permanent_change();
                answer
            }
            false => self.succeed_and_announce(endpoint.method, &path, encode(body)?).await?,
        };
        match read(answer)? {
            Previewed::Made(made) => Ok(Some(made)),
            Previewed::Preview(found) => {
                self.format.show(&found, lockouts::text);
                remark("This was a preview. Nothing was changed.");
                Ok(None)
            }
        }
    }

    /// For configured objects, releases 0.1 and 0.2 can only preview changes that have a lockout check. They make all
    /// other changes despite `preview`, so the node's own OpenAPI document is consulted first. Release 0.1 has none.
    async fn check_previews(&self, operation_id: &str, safeguard: Option<Safeguard>) -> Done {
        if matches!(safeguard, None | Some(Safeguard::LockoutCheck)) {
            return Ok(());
        }
        let (_, body) = self.get(&format!("{ROOT}/openapi.json")).await?;
        match offers_preview(&serde_json::from_slice(&body).unwrap_or_default(), operation_id) {
            true => Ok(()),
            false => Err(
                Failure::refused("this node cannot preview this change; nothing was changed")
                    .advise("upgrade the node, or run the command on a node that has been upgraded"),
            ),
        }
    }

    /// Calls an endpoint that takes no body and returns nothing.
    pub async fn order(&self, endpoint: Endpoint<Nothing, Nothing>, names: &[&str]) -> Done {
        let path = endpoint.path_with(names);
        self.succeed(endpoint.method, &path, None).await.map(drop)
    }

    /// Up to `limit` items of a list, fetched page by page, and whether there are more.
    pub async fn list<T: DeserializeOwned>(
        &self,
        endpoint: Endpoint<Nothing, Page<T>>,
        names: &[&str],
        limit: usize,
    ) -> Done<(Vec<T>, bool)> {
        self.list_by(endpoint, names, limit, |page| page).await
    }

    /// Like [`Api::list`]; `query` builds the query for each page.
    pub async fn list_by<T: DeserializeOwned, Q: Serialize>(
        &self,
        endpoint: Endpoint<Nothing, Page<T>>,
        names: &[&str],
        limit: usize,
        query: impl Fn(PageQuery) -> Q,
    ) -> Done<(Vec<T>, bool)> {
        let mut items = Vec::new();
        let mut after = None;
        loop {
            let page_size = (limit - items.len()).min(PAGE_MAX as usize);
            let wanted = PageQuery {
                limit: u32::try_from(page_size).ok(),
                after,
            };
            let page = self.ask_with(endpoint, names, &query(wanted)).await?;
            items.extend(page.items);
            after = page.next;
            if after.is_none() || items.len() >= limit {
                return Ok((items, after.is_some()));
            }
        }
    }

    /// Sends a request to any path, and returns the body of a successful response.
    pub async fn succeed(&self, method: Method, path: &str, body: Option<Bytes>) -> Done<Bytes> {
        if self.is_preview && method != Method::Get {
            return Err(Failure::refused(
                "this command does not support --preview; nothing was changed",
            ));
        }
        let Some(within_ms) = self.confirm_within_ms.filter(|_| method != Method::Get) else {
            return self.answer(method, path, body).await;
        };
        let sign = if path.contains('?') { '&' } else { '?' };
        let path = format!("{path}{sign}confirm_within_ms={within_ms}");
        self.answer(method, &path, body).await
    }

    async fn answer(&self, method: Method, path: &str, body: Option<Bytes>) -> Done<Bytes> {
        successful(self.send(self.request(method, path, body)?, read_answer).await?)
    }

    /// Makes a change that can be pending, and tells how to confirm it. Responses do not name the pending change, so
    /// the list is compared before and after.
    async fn succeed_and_announce(&self, method: Method, path: &str, body: Bytes) -> Done<Bytes> {
        let earlier = self.pending_changes().await;
        let answer = self.succeed(method, path, Some(body)).await?;
        if let Some(announcement) = pending::announcement(&earlier, &self.pending_changes().await) {
            say_aside(announcement);
        }
        Ok(answer)
    }

    /// The pending changes; empty without `--confirm-within`. Errors are ignored, so that a note cannot fail a command.
    async fn pending_changes(&self) -> Vec<PendingChange> {
        if self.confirm_within_ms.is_none() {
            return Vec::new();
        }
        let list = endpoints::LIST_PENDING_CHANGES;
        let answer = self.answer(list.method, &list.path_with(&[]), None).await;
        let page = answer.and_then(read::<Page<PendingChange>>);
        page.map_or(Vec::new(), |page| page.items)
    }

    /// With `--confirm-within`, warns that the change that was just made cannot be pending.
    pub(crate) fn warn_of_permanent_change(&self) {
        if self.confirm_within_ms.is_some() {
            remark("warning: --confirm-within does not apply to this change; it is permanent and will not be undone");
        }
    }

    /// Writes the file that an endpoint returns to `to`, piece by piece.
    pub async fn fetch(
        &self,
        endpoint: Endpoint<Nothing, Binary>,
        names: &[&str],
        query: &impl Serialize,
        to: &mut (dyn Write + Send),
    ) -> Done {
        let path = endpoint.path_with(names) + &query_string(query);
        let request = self.request(endpoint.method, &path, None)?;
        let answer = self.send(request, async |response| write_answer(response, to).await);
        successful(answer.await?).map(drop)
    }

    /// The status and body of the answer to a GET request, whatever the status is.
    ///
    /// # Errors
    /// No answer came.
    pub async fn get(&self, path: &str) -> Done<(u16, Bytes)> {
        let request = self.request(Method::Get, path, None)?;
        self.send(request, read_answer).await
    }

    /// The node's metrics, in the text format of Prometheus.
    pub async fn metrics(&self) -> Done<String> {
        let body = successful(self.get("/metrics").await?)?;
        Ok(String::from_utf8_lossy(&body).into_owned())
    }

    async fn send(
        &self,
        request: Request<Bytes>,
        read: impl AsyncFnOnce(Response) -> Done<(u16, Bytes)>,
    ) -> Done<(u16, Bytes)> {
        let talk = async {
            let response = http::exchange(self.target.open().await?, request).await;
            let closed = |e| outcome_unknown(format!("the node closed the connection before it answered ({e})"));
            read(response.map_err(closed)?).await
        };
        let late = format!("the node did not answer within {} s", self.timeout.as_secs());
        let answer = tokio::time::timeout(self.timeout, talk).await;
        answer.unwrap_or_else(|_| Err(outcome_unknown(late)))
    }

    fn request(&self, method: Method, path: &str, body: Option<Bytes>) -> Done<Request<Bytes>> {
        let mut request = Request::builder()
            .method(method.as_str())
            .uri(path)
            .header(header::ACCEPT, "application/json")
            .header(header::CONNECTION, "close");
        if self.checks_ways_in {
            request = request.header(WEAKENED_HEADER, "1");
        }
        if let Some(revision) = self.expected_revision.filter(|_| method != Method::Get) {
            request = request.header(header::IF_MATCH, format!("\"{revision}\""));
        }
        request = match &self.target {
            Target::Socket(_) => request.header(header::HOST, "localhost"),
            Target::Tls { host, bearer, .. } => {
                let request = request.header(header::HOST, host);
                match bearer {
                    Some(bearer) => request.header(header::AUTHORIZATION, format!("Bearer {}", bearer.as_str())),
                    None => request,
                }
            }
        };
        let body = match body {
            None => Bytes::new(),
            Some(body) => {
                request = request.header(header::CONTENT_TYPE, "application/json");
                body
            }
        };
        request
            .body(body)
            .map_err(|e| Failure::refused(format!("cannot build the request: {e}")))
    }
}

async fn read_answer(response: Response) -> Done<(u16, Bytes)> {
    let status = response.status().as_u16();
    warn_if_unconfirmed(&response);
    let locked_out = response.head().headers.get(LOCKED_OUT_HEADER);
    if let Some(found) = locked_out.and_then(|json| serde_json::from_slice(json.as_bytes()).ok()) {
        remark(lockouts::warning(&found));
    }
    let weakened = response.head().headers.get(WEAKENED_HEADER);
    if let Some(weakened) = weakened.and_then(|json| serde_json::from_slice(json.as_bytes()).ok()) {
        remark(weakest::warning(&weakened));
    }
    let unheard = response.head().headers.get(UNHEARD_HEADER);
    if let Some(nodes) = unheard.and_then(|json| serde_json::from_slice::<Vec<_>>(json.as_bytes()).ok()) {
        remark(isolation::unheard_warning(&nodes));
    }
    let body = response.read(limits::ANSWER_MAX_BYTES).await;
    match body.cut {
        None => Ok((status, body.bytes.into())),
        Some(why) => Err(Failure::system("the node's response was cut off", why)),
    }
}

fn warn_if_unconfirmed(response: &Response) {
    if response.head().headers.contains_key(UNCONFIRMED_HEADER) {
        // Once for each command, which may read many pages.
        static WARNED: Once = Once::new();
        WARNED.call_once(|| remark("warning: this node cannot reach a quorum, so its data may be out of date"));
    }
}

/// Writes a successful answer to `to`, and returns any other.
async fn write_answer(mut response: Response, to: &mut (dyn Write + Send)) -> Done<(u16, Bytes)> {
    if !response.status().is_success() {
        return read_answer(response).await;
    }
    warn_if_unconfirmed(&response);
    let cut = |e| Failure::system("the node's response was cut off", e);
    while let Some(piece) = response.piece().await.map_err(cut)? {
        to.write_all(&piece).or_fail("cannot write the file")?;
    }
    Ok((response.status().as_u16(), Bytes::new()))
}

/// Whether an OpenAPI document lists the parameter `preview` for an operation.
fn offers_preview(document: &Value, operation_id: &str) -> bool {
    let paths = document["paths"].as_object().into_iter().flat_map(Map::values);
    let operations = paths.filter_map(Value::as_object).flat_map(Map::values);
    let wanted = operations.filter(|operation| operation["operationId"] == operation_id);
    let mut parameters = wanted
        .filter_map(|operation| operation["parameters"].as_array())
        .flatten();
    parameters.any(|parameter| parameter["name"] == "preview")
}

fn successful((status, answer): (u16, Bytes)) -> Done<Bytes> {
    match status {
        200..300 => Ok(answer),
        _ => Err(from_answer(status, &answer)),
    }
}

fn outcome_unknown(message: String) -> Failure {
    Failure::new(Exit::OutcomeUnknown, message)
        .advise("if this was a change, check whether it was made before you retry")
}

/// The fields of `query` that are set, as `?a=b&c=d`; empty if there are none.
fn query_string(query: &impl Serialize) -> String {
    let value = serde_json::to_value(query).expect("invariant: a query serialises");
    let mut out = String::new();
    for (name, value) in value.as_object().into_iter().flatten() {
        let text = match value {
            Value::Null => continue,
            Value::String(s) => s.clone(),
            other => other.to_string(),
        };
        out.push(if out.is_empty() { '?' } else { '&' });
        out += &format!("{name}={}", percent_encode(&text));
    }
    out
}

pub(crate) fn encode(body: &impl Serialize) -> Done<Bytes> {
    Ok(serde_json::to_vec(body).or_fail("cannot encode the request")?.into())
}

/// Parses an answer; an empty one counts as `null`.
pub(crate) fn read<T: DeserializeOwned>(answer: Bytes) -> Done<T> {
    let text: &[u8] = if answer.is_empty() { b"null" } else { &answer };
    quorate_api::response::decode(text).map_err(|e| {
        Failure::system("cannot understand the node's response", e)
            .advise("the node may run a different version; compare it with: quorate --version")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_preview_is_only_sent_to_a_node_that_documents_it() {
        let operation = |id, parameter| serde_json::json!({"operationId": id, "parameters": [{"name": parameter}]});
        let methods =
            serde_json::json!({"patch": operation("change", "preview"), "delete": operation("delete", "rule")});
        let document = serde_json::json!({"paths": {"/rules/{rule}": methods}});
        assert!(offers_preview(&document, "change"));
        assert!(!offers_preview(&document, "delete"));
        assert!(!offers_preview(&Value::Null, "change"));
    }

    #[test]
    fn only_what_is_set_is_asked() {
        let asked = quorate_api::AuditQuery {
            after: Some(7),
            user: Some("a&b".into()),
            ..Default::default()
        };
        assert_eq!(query_string(&asked), "?after=7&user=a%26b");
        assert_eq!(query_string(&quorate_api::AuditQuery::default()), "");
    }
}
