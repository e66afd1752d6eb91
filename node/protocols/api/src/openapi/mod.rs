//! The OpenAPI document, generated from [`crate::endpoints`] and committed as `docs/openapi.json`.
//!
//! Nothing is written by hand: paths, parameters and types come from the constants and the derived schemas,
//! descriptions from the doc comments. Only the tests build this module. Nodes serve the committed file.

pub mod shapes;
mod tests;

use std::collections::BTreeMap;

use quorate_agent_api as agent;
use utoipa::ToSchema;
use utoipa::openapi::header::HeaderBuilder;
use utoipa::openapi::path::{HttpMethod, Operation, OperationBuilder, Parameter, ParameterBuilder, ParameterIn};
use utoipa::openapi::request_body::RequestBodyBuilder;
use utoipa::openapi::schema::{ObjectBuilder, Type};
use utoipa::openapi::security::{HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::openapi::{
    ComponentsBuilder, ContentBuilder, InfoBuilder, LicenseBuilder, OpenApi, OpenApiBuilder, Paths, Ref, RefOr,
    Required, Response, ResponseBuilder, Schema, SecurityRequirement,
};

use self::shapes::{Schemas, Shape, query_parameters};
use crate::endpoint::{AnyEndpoint, Endpoint, Method, ROOT};
use crate::endpoints::{Visitor, visit_all};
use crate::problem::{self, Problem};
use crate::{ConfirmQuery, LockoutQuery, PreviewQuery, Safeguard};

const BEARER: &str = "bearer";
const MACHINE: &str = "machine";

/// The document as committed: pretty-printed JSON with a final line break.
fn document() -> String {
    let mut text = serde_json::to_string_pretty(&describe()).expect("invariant: the document is plain data");
    text.push('\n');
    text
}

/// The document as a value.
fn describe() -> OpenApi {
    let mut gathered = Gathered {
        paths: Paths::new(),
        schemas: Vec::new(),
    };
    Problem::describe(&mut gathered.schemas);
    visit_all(&mut gathered);
    gathered.agent::<agent::Enrol, agent::Enrolled>(agent::ENROL_PATH, "agentEnrol", "Enrol with a machine token");
    gathered.agent::<agent::Login, agent::LoginResult>(agent::LOGINS_PATH, "agentLogin", "Verify a second factor");
    gathered.agent::<agent::CheckIn, agent::CheckedIn>(agent::CHECK_IN_PATH, "agentCheckIn", "Report to the cluster");
    let mut schemas: BTreeMap<String, RefOr<Schema>> = gathered.schemas.into_iter().collect();
    for name in crate::shared::NAMES {
        if let Some(RefOr::T(Schema::Object(object))) = schemas.get_mut(*name) {
            object.additional_properties = None;
        }
    }
    OpenApiBuilder::new()
        .info(info())
        .paths(gathered.paths)
        .components(Some(
            ComponentsBuilder::new()
                .schemas_from_iter(schemas)
                .security_scheme(BEARER, bearer(API_TOKENS))
                .security_scheme(
                    MACHINE,
                    bearer("A machine token to enrol, and then the machine's credential."),
                )
                .response("Problem", problem_response())
                .build(),
        ))
        .security(Some([SecurityRequirement::new(BEARER, Vec::<String>::new())]))
        .build()
}

fn info() -> utoipa::openapi::Info {
    InfoBuilder::new()
        .title("Quorate")
        .version("1")
        .description(Some(
            "Administration of a Quorate cluster. You can send requests to any node; a change is confirmed once a \
             quorum has written it to disk. The API is available over TLS with a bearer token, and for root over a \
             Unix socket without one. Later releases add fields to responses. An unknown field in a request is an error.",
        ))
        .license(Some(LicenseBuilder::new().name("Apache-2.0 OR MIT").build()))
        .build()
}

const API_TOKENS: &str =
    "An API token, or an access token from /api/v1/oauth/token. Not needed on the root-only Unix socket.";

fn bearer(description: &str) -> SecurityScheme {
    let scheme = HttpBuilder::new()
        .scheme(HttpAuthScheme::Bearer)
        .description(Some(description))
        .build();
    SecurityScheme::Http(scheme)
}

fn problem_response() -> Response {
    ResponseBuilder::new()
        .description("An error (RFC 9457).")
        .content(
            problem::CONTENT_TYPE,
            content(Some(Ref::from_schema_name(Problem::name()).into())),
        )
        .build()
}

struct Gathered {
    paths: Paths,
    schemas: Schemas,
}

impl Visitor for Gathered {
    fn visit<Req: Shape, Res: Shape>(&mut self, endpoint: &Endpoint<Req, Res>) {
        let request = Req::describe(&mut self.schemas);
        let response = Res::describe(&mut self.schemas);
        self.add(&endpoint.cast(), request, response);
    }
}

impl Gathered {
    /// Adds an endpoint of the agent API, which has its own root and its own bearer tokens.
    fn agent<Req: Shape, Res: Shape>(&mut self, path: &'static str, id: &'static str, summary: &'static str) {
        let (request, response) = (Req::describe(&mut self.schemas), Res::describe(&mut self.schemas));
        let mut operation = operation(
            &Endpoint::new(Method::Post, path, id, "Agents", summary),
            request,
            response,
        );
        operation.security = Some(vec![SecurityRequirement::new(MACHINE, Vec::<String>::new())]);
        self.paths.add_path_operation(path, vec![HttpMethod::Post], operation);
    }

    fn add(&mut self, endpoint: &AnyEndpoint, request: Option<RefOr<Schema>>, response: Option<RefOr<Schema>>) {
        let path = format!("{ROOT}{}", endpoint.path);
        let operation = operation(endpoint, request, response);
        self.paths
            .add_path_operation(path, vec![http_method(endpoint.method)], operation);
    }
}

fn operation(endpoint: &AnyEndpoint, request: Option<RefOr<Schema>>, response: Option<RefOr<Schema>>) -> Operation {
    let body = request.map(|schema| {
        RequestBodyBuilder::new()
            .content(JSON, content(Some(schema)))
            .required(Some(Required::True))
            .build()
    });
    let success = success(endpoint, response);
    let nobody_asked = endpoint.is_open.then(|| [SecurityRequirement::default()]);
    let operation = OperationBuilder::new()
        .securities(nobody_asked)
        .operation_id(Some(endpoint.id))
        .tag(endpoint.tag)
        .summary(Some(endpoint.summary))
        .parameters(Some(parameters(endpoint)))
        .request_body(body)
        .response("default", Ref::from_response_name("Problem"));
    // A request without a result can still return a preview, with status 200.
    let operation = match endpoint.success == 204 && !success.content.is_empty() {
        true => {
            let done = ResponseBuilder::new().description("Success.").build();
            operation.response("200", success).response("204", done)
        }
        false => operation.response(endpoint.success.to_string(), success),
    };
    operation.build()
}

const JSON: &str = "application/json";

const BINARY: &str = "application/octet-stream";

fn content(schema: Option<RefOr<Schema>>) -> utoipa::openapi::Content {
    ContentBuilder::new().schema(schema).build()
}

fn success(endpoint: &AnyEndpoint, schema: Option<RefOr<Schema>>) -> Response {
    let response = ResponseBuilder::new().description("Success.");
    let response = match schema {
        Some(schema) if endpoint.binary => response.content(BINARY, content(Some(schema))),
        Some(schema) => response.content(JSON, content(Some(schema))),
        None => response,
    };
    match endpoint.conditional && endpoint.success != 204 {
        true => response.header(
            "ETag",
            HeaderBuilder::new().description(Some("The revision, quoted.")).build(),
        ),
        false => response,
    }
    .build()
}

fn parameters(endpoint: &AnyEndpoint) -> Vec<Parameter> {
    let mut parameters: Vec<Parameter> = endpoint.path.split('/').filter_map(path_parameter).collect();
    if endpoint.conditional {
        parameters.push(if_match());
    }
    parameters.extend(endpoint.query.map(|of| of()).unwrap_or_default());
    parameters.extend(endpoint.safeguard.map(safeguard_parameters).unwrap_or_default());
    parameters
}

fn safeguard_parameters(safeguard: Safeguard) -> Vec<Parameter> {
    match safeguard {
        Safeguard::Preview => query_parameters::<PreviewQuery>(),
        Safeguard::Confirmation => [query_parameters::<PreviewQuery>(), query_parameters::<ConfirmQuery>()].concat(),
        Safeguard::LockoutCheck => query_parameters::<LockoutQuery>(),
    }
}

fn path_parameter(segment: &str) -> Option<Parameter> {
    let name = segment.strip_prefix('{')?.strip_suffix('}')?;
    let what = match name {
        "node" => "The number of the node.",
        "token" => "The ID of the token.",
        "session" => "The ID of the session.",
        "machine_token" => "The ID of the machine token.",
        "device" => "The ID of the device.",
        "phone" => "The ID of the token that was created for the phone.",
        "change" => "The ID of the pending change.",
        "directory" => "The ID or name of the directory.",
        "channel" => "`sms`, `email` or `voice`.",
        "language" => "A language tag such as `de` or `pt-BR`.",
        "gateway" => "The ID or name of the gateway.",
        _ => "The ID or name.",
    };
    Some(parameter(name, ParameterIn::Path, Required::True, what))
}

fn if_match() -> Parameter {
    let what = "The expected revision of the object, in quotes. \
                If the object has changed, the request fails. Default: no check.";
    parameter("If-Match", ParameterIn::Header, Required::False, what)
}

fn parameter(name: &str, place: ParameterIn, required: Required, what: &str) -> Parameter {
    ParameterBuilder::new()
        .name(name)
        .parameter_in(place)
        .required(required)
        .description(Some(what))
        .schema(Some(ObjectBuilder::new().schema_type(Type::String).build()))
        .build()
}

fn http_method(method: Method) -> HttpMethod {
    match method {
        Method::Get => HttpMethod::Get,
        Method::Post => HttpMethod::Post,
        Method::Put => HttpMethod::Put,
        Method::Patch => HttpMethod::Patch,
        Method::Delete => HttpMethod::Delete,
    }
}
