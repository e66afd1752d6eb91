//! Calls every operation of the API.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Connection, Request, Response};
use serde_json::{Value, json};

use super::site::{Site, Target};

const OPENAPI: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/openapi.json");

struct Operation {
    id: String,
    method: String,
    route: String,
    has_body: bool,
}

pub struct Caller<'a> {
    connection: Connection,
    bearer: &'a str,
}

impl<'a> Caller<'a> {
    pub fn new(site: &Site<'_>, bearer: &'a str) -> Result<Self> {
        let connection = Client::of(site.node).connect()?;
        Ok(Self { connection, bearer })
    }

    pub fn call(&mut self, method: &str, address: &str, body: Option<&Value>) -> Result<Response> {
        let request = Request::new(method, address).bearer(self.bearer);
        let request = body.map_or_else(|| request.clone(), |body| request.clone().json(body));
        self.connection.exchange(&request)
    }
}

/// What the responses show of the outside: a mark, or a difference between what is outside and what does not exist.
pub fn traces(site: &Site<'_>, bearer: &str, may_change: bool) -> Result<Vec<String>> {
    let (mut traces, mut shown_inside) = (Vec::new(), 0);
    for operation in operations()?.iter().filter(|it| may_change || it.method == "GET") {
        // A refused request closes its connection if it has a body.
        let mut call = |(address, body): &(String, Option<Value>)| -> Result<Response> {
            let response = Caller::new(site, bearer)?.call(&operation.method, address, body.as_ref())?;
            let request = format!("{} {address} {}", operation.method, json!(body));
            traces.extend(
                site.mark_in(&request, &response.body)
                    .map(|it| format!("{request} shows {it}")),
            );
            Ok(response)
        };
        let (mut differences, mut is_reached) = (Vec::new(), false);
        for (outside, missing) in operation
            .requests(&site.outside)
            .iter()
            .zip(operation.requests(&site.missing))
        {
            let response = call(outside)?;
            is_reached |=
                !(matches!(response.status, 400 | 422) && operation.has_body && operation.route.contains('{'));
            if response.status == 403 && response.body.contains("This requires the permission") {
                break;
            }
            let other = call(&missing)?;
            if *outside != missing && normal(&response, &site.outside) != normal(&other, &site.missing) {
                differences.push(format!("{outside:?}: {response}, but {other} if it does not exist"));
            }
        }
        ensure!(is_reached, "{} needs a valid body in this test", operation.id);
        if operation.method == "GET" && operation.route.contains('{') {
            for request in operation.requests(&site.inside).iter().take(1) {
                shown_inside += usize::from(call(request)?.status == 200);
            }
        }
        traces.extend(differences);
    }
    ensure!(shown_inside >= 6, "only {shown_inside} operations show the user inside");
    Ok(traces)
}

/// A count has no mark, so no answer may change when there are more users outside.
pub fn does_not_depend_on_the_outside(site: &Site<'_>, bearer: &str) -> Result<()> {
    let mut addresses = Vec::new();
    for operation in operations()?.iter().filter(|it| it.method == "GET") {
        addresses.extend(site.inside.addresses(&operation.route));
    }
    let read = || -> Result<Vec<String>> {
        let mut caller = Caller::new(site, bearer)?;
        let mut read = |address| Ok(normal(&caller.call("GET", address, None)?, &site.inside));
        addresses.iter().map(|address| read(address)).collect()
    };
    let before = read()?;
    site.grow_outside()?;
    for (address, (before, after)) in addresses.iter().zip(before.iter().zip(read()?)) {
        ensure!(*before == after, "{address} was {before}, and is {after}");
    }
    Ok(())
}

/// A response without what identifies its request, and without the position in the audit log.
fn normal(response: &Response, target: &Target) -> String {
    let mut body: Value = serde_json::from_str(&response.body).unwrap_or_default();
    if let Some(fields) = body.as_object_mut() {
        fields.retain(|name, value| !(name == "request_id" || name == "next" && value.is_number()));
    }
    format!("{} {body}", response.status).replace(&target.name, "NAME")
}

fn operations() -> Result<Vec<Operation>> {
    let (document, mut operations): (Value, _) = (serde_json::from_slice(&std::fs::read(OPENAPI)?)?, Vec::new());
    for (route, methods) in document["paths"].as_object().context("no paths")? {
        for (method, operation) in methods.as_object().context("no methods")? {
            // The others take no API token.
            if operation.get("security").is_none() && operation["operationId"].is_string() {
                operations.push(Operation {
                    id: super::site::text(&operation["operationId"]),
                    method: method.to_uppercase(),
                    route: route.clone(),
                    has_body: operation.get("requestBody").is_some(),
                });
            }
        }
    }
    ensure!(operations.len() > 250, "only {} operations", operations.len());
    Ok(operations)
}

impl Operation {
    fn requests(&self, target: &Target) -> Vec<(String, Option<Value>)> {
        let mut addresses = target.addresses(&self.route);
        if self.method == "GET" && !self.route.contains('{') {
            addresses.extend(target.queries().map(|query| format!("{}{query}", self.route)));
        }
        let body = self.has_body.then(|| self.body(target));
        Vec::from_iter(addresses.into_iter().map(|address| (address, body.clone())))
    }

    fn body(&self, target: &Target) -> Value {
        match &*self.id {
            "explain" => json!({"client": "gateway", "user": target.name}),
            "invite" => json!({"users": [target.name]}),
            "gatherRows" => json!({"rows": [{"user": {"name": target.name}}]}),
            "verifyToken" | "identifyCaller" => json!({"code": "123456"}),
            "resyncToken" => json!({"codes": ["123456", "654321"]}),
            "changeOwnPassword" => json!({"old_password": "old", "new_password": "a long new password"}),
            "setTrip" => json!({"countries": ["FR"], "until_ms": 1}),
            _ => json!({}),
        }
    }
}
