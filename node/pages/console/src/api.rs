//! Calls of the API's handlers in this process, so that pages have the permissions, defaults and errors of scripts.

use std::marker::PhantomData;

use axum::body::Body;
use axum::http::{Request, header};
use quorate_address::url::percent_encode;
use quorate_api::endpoint::ROOT;
use quorate_api::{
    Endpoint, IsolatedNode, Method, Page, ProblemKind, UNHEARD_HEADER, WEAKENED_HEADER, limits::PAGE_MAX,
};
use quorate_app::WeakeningPolicy;
use quorate_core::{Actor, Role};
use quorate_ui::Refused;
use quorate_ui::browser::Values;
use quorate_ui::form::Form;
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;

use crate::Console;
use crate::visit::Visit;
use crate::{isolation, ways_in};

/// A call that is being put together.
#[must_use]
pub(crate) struct Call<'a, Req, Res> {
    untyped: Untyped<'a>,
    types: PhantomData<fn(Req) -> Res>,
}

struct Untyped<'a> {
    console: &'a Console,
    actor: Actor,
    /// None in the setup, before anyone has signed in.
    visit: Option<&'a Visit>,
    method: Method,
    path: String,
    query: Values,
    revision: Option<u64>,
    /// None if the visitor has confirmed the weaker ways in already.
    weakening: Option<WeakeningPolicy>,
}

impl<'a, Req, Res> Call<'a, Req, Res> {
    pub(crate) fn new(visit: &'a Visit, endpoint: Endpoint<Req, Res>) -> Self {
        let mut call = Self::by(&visit.console, visit.actor(), endpoint);
        call.untyped.visit = Some(visit);
        call
    }

    /// A call that does not come from a session.
    pub(crate) fn by(console: &'a Console, actor: Actor, endpoint: Endpoint<Req, Res>) -> Self {
        let untyped = Untyped {
            console,
            actor,
            visit: None,
            method: endpoint.method,
            path: format!("{ROOT}{}", endpoint.path),
            query: Values::default(),
            revision: None,
            weakening: Some(WeakeningPolicy::Warn),
        };
        Self {
            untyped,
            types: PhantomData,
        }
    }

    /// Fills in the next `{placeholder}` of the path, if there is one.
    pub(crate) fn at(mut self, segment: &str) -> Self {
        self.untyped.fill_in(segment);
        self
    }

    /// Sets a parameter of the query, unless the value is empty.
    pub(crate) fn query(mut self, name: &str, value: impl ToString) -> Self {
        self.untyped.query = self.untyped.query.with(name, value);
        self
    }

    /// Takes from the visitor's form which revision it showed, and whether it confirms lockouts and weaker logins.
    pub(crate) fn on_form_terms(self) -> Self {
        match self.untyped.visit {
            Some(visit) => self.on_terms_of(&visit.form),
            None => self,
        }
    }

    pub(crate) fn on_terms_of(mut self, form: &Values) -> Self {
        self.untyped.revision = form.get("revision").parse().ok();
        self.untyped.weakening = (!form.has("allow_weaker")).then_some(WeakeningPolicy::Refuse);
        self.query("allow_lockout", form.get("allow_lockout"))
    }

    /// For a change whose weaker ways in the visitor has accepted in its preview.
    pub(crate) fn allowing_weaker(mut self) -> Self {
        self.untyped.weakening = None;
        self
    }

    /// Changes nothing, and answers with whom the change would lock out and what it would weaken.
    pub(crate) fn previewed(mut self) -> Self {
        self.untyped.weakening = Some(WeakeningPolicy::Warn);
        self.query("allow_lockout", "").query("preview", 1)
    }

    /// Calls an endpoint that answers with a file.
    pub(crate) async fn file(self) -> Result<Body, Refused> {
        self.untyped.call(&Value::Null).await
    }
}

impl<'a> Call<'a, Value, Value> {
    /// The request that the API has named for ending an exception.
    pub(crate) fn ending(visit: &'a Visit, end: &quorate_api::ExceptionEnd) -> Self {
        let mut untyped = Call::new(visit, quorate_api::endpoints::LIST_EXCEPTIONS).untyped;
        untyped.method = if end.method == "POST" {
            Method::Post
        } else {
            Method::Patch
        };
        untyped.path = format!("{ROOT}{}", end.path);
        Self {
            untyped,
            types: PhantomData,
        }
    }
}

impl<Req, Res: DeserializeOwned> Call<'_, Req, Res> {
    /// Calls without a body.
    pub(crate) async fn call(self) -> Result<Res, Refused> {
        self.json(&Value::Null).await
    }

    pub(crate) async fn send(self, body: &Req) -> Result<Res, Refused>
    where
        Req: Serialize,
    {
        self.json(&serde_json::to_value(body).map_err(Refused::internal)?).await
    }

    /// Sends what is typed in a form; the API says what is wrong with it.
    pub(crate) async fn form(self, form: &Form) -> Result<Res, Refused> {
        self.json(&form.read()?).await
    }

    pub(crate) async fn json(self, body: &Value) -> Result<Res, Refused> {
        quorate_api::response::decode(&self.untyped.read(body).await?).map_err(Refused::internal)
    }
}

impl<Req, Item: DeserializeOwned> Call<'_, Req, Page<Item>> {
    /// One page, or the whole list for an export.
    pub(crate) async fn page(self) -> Result<Page<Item>, Refused> {
        if !self.untyped.visit.is_some_and(|visit| visit.is_export()) {
            return self.call().await;
        }
        let items = self.query("after", "").all().await?;
        Ok(Page { items, next: None })
    }

    /// The items of all pages, for lists that the cluster keeps short.
    pub(crate) async fn all(self) -> Result<Vec<Item>, Refused> {
        let (mut call, mut items) = (self.query("limit", PAGE_MAX), Vec::new());
        loop {
            let bytes = call.untyped.read(&Value::Null).await?;
            let page: Page<Item> = quorate_api::response::decode(&bytes).map_err(Refused::internal)?;
            items.extend(page.items);
            let Some(next) = page.next else { return Ok(items) };
            call = call.query("after", next);
        }
    }
}

impl Untyped<'_> {
    fn fill_in(&mut self, segment: &str) {
        let path = &mut self.path;
        if let (Some(from), Some(to)) = (path.find('{'), path.find('}')) {
            path.replace_range(from..=to, &percent_encode(segment).to_string());
        }
    }

    async fn read(&self, body: &Value) -> Result<axum::body::Bytes, Refused> {
        let bytes = axum::body::to_bytes(self.call(body).await?, usize::MAX).await;
        let bytes = bytes.map_err(Refused::internal)?;
        Ok(if bytes.is_empty() { "null".into() } else { bytes })
    }

    async fn call(&self, body: &Value) -> Result<Body, Refused> {
        let revision = self.revision.map_or("*".into(), |revision| format!("\"{revision}\""));
        let mut request = Request::builder()
            .method(self.method.as_str())
            .uri(self.query.at(&self.path))
            .header(header::CONTENT_TYPE, "application/json")
            .header(header::IF_MATCH, revision)
            .body(Body::from(body.to_string()))
            .map_err(|_| ProblemKind::Malformed)?;
        if let Some(policy) = self.weakening {
            request.extensions_mut().insert(policy);
        }
        let response = self.console.api.call(self.actor, request).await;
        let response = response.map_err(Refused)?;
        let weakened = response.headers().get(WEAKENED_HEADER);
        if let Some(weakened) = weakened.and_then(|json| serde_json::from_slice(json.as_bytes()).ok())
            && let Some(visit) = self.visit
        {
            visit.warn(ways_in::PATH, &ways_in::weakened(&weakened));
        }
        let unheard = response.headers().get(UNHEARD_HEADER);
        if let Some(nodes) = unheard.and_then(|json| serde_json::from_slice::<Vec<IsolatedNode>>(json.as_bytes()).ok())
            && let Some(visit) = self.visit
        {
            let nodes = nodes.iter().map(|node| (node.name.as_str(), node.until_ms));
            visit.warn(isolation::PATH, &isolation::unheard(nodes));
        }
        Ok(response.into_body())
    }
}

/// The same role as the core knows it.
pub(crate) fn core_role(role: quorate_api::Role) -> Role {
    match role {
        quorate_api::Role::User => Role::User,
        quorate_api::Role::Helpdesk => Role::Helpdesk,
        quorate_api::Role::Auditor => Role::Auditor,
        quorate_api::Role::Admin => Role::Admin,
        quorate_api::Role::SuperAdmin => Role::SuperAdmin,
    }
}
