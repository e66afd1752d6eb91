//! An endpoint as a typed constant, used by clients to call it, by the server to route it, and to generate the OpenAPI
//! document.

use std::marker::PhantomData;

use quorate_address::url::percent_encode;
use serde::{Deserialize, Serialize};

use crate::described::Query;
use crate::{Previewed, Safeguard};

/// The root of all API paths.
pub const ROOT: &str = "/api/v1";

/// The HTTP methods in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Method {
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

impl Method {
    /// The method as written in a request line.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Patch => "PATCH",
            Self::Delete => "DELETE",
        }
    }
}

/// No body. Serialised as `null` where a value is required.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Nothing;

/// An endpoint that takes a `Req` and returns a `Res`.
pub struct Endpoint<Req, Res> {
    /// The operation ID, such as `createUser`.
    pub id: &'static str,
    pub method: Method,
    /// The path below [`ROOT`], with `{names}` as placeholders: `/users/{user}`.
    pub path: &'static str,
    /// The group in the documentation.
    pub tag: &'static str,
    pub summary: &'static str,
    /// The status code on success.
    pub success: u16,
    /// Whether `If-Match` can make the request conditional.
    pub conditional: bool,
    /// Whether no API token is needed, because the body itself proves who sends it.
    pub is_open: bool,
    /// Whether the response is a file instead of JSON.
    pub binary: bool,
    /// For a change to a configured object: the safeguards that its query offers.
    pub safeguard: Option<Safeguard>,
    #[cfg(test)]
    pub(crate) query: Option<fn() -> Vec<utoipa::openapi::path::Parameter>>,
    shape: PhantomData<fn(Req) -> Res>,
}

/// An endpoint without its types.
pub type AnyEndpoint = Endpoint<(), ()>;

impl<Req, Res> Clone for Endpoint<Req, Res> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Req, Res> Copy for Endpoint<Req, Res> {}

impl<Req, Res> Endpoint<Req, Res> {
    pub(crate) const fn new(
        method: Method,
        path: &'static str,
        id: &'static str,
        tag: &'static str,
        summary: &'static str,
    ) -> Self {
        Self {
            id,
            method,
            path,
            tag,
            summary,
            success: 200,
            conditional: false,
            is_open: false,
            binary: false,
            safeguard: None,
            #[cfg(test)]
            query: None,
            shape: PhantomData,
        }
    }

    pub(crate) const fn success(mut self, status: u16) -> Self {
        self.success = status;
        self
    }

    pub(crate) const fn conditional(mut self) -> Self {
        self.conditional = true;
        self
    }

    pub(crate) const fn open(mut self) -> Self {
        self.is_open = true;
        self
    }

    /// Marks the response as a file.
    pub(crate) const fn binary(mut self) -> Self {
        self.binary = true;
        self
    }

    pub(crate) const fn safeguard(mut self, safeguard: Safeguard) -> Self {
        self.safeguard = Some(safeguard);
        self
    }

    /// Names the type of the query, for the OpenAPI document.
    #[cfg_attr(not(test), allow(clippy::extra_unused_type_parameters))]
    pub(crate) const fn query<Q: Query>(self) -> Self {
        Self {
            #[cfg(test)]
            query: Some(crate::openapi::shapes::query_parameters::<Q>),
            ..self
        }
    }

    /// The path with `{names}` replaced by `segments`, in order and escaped.
    ///
    /// # Panics
    /// If the number of segments differs from the number of names, which is a bug in the caller.
    pub fn path_with(&self, segments: &[&str]) -> String {
        fill_path(self.path, segments)
    }

    /// The same endpoint with other types.
    pub(crate) const fn cast<NewReq, NewRes>(self) -> Endpoint<NewReq, NewRes> {
        Endpoint {
            id: self.id,
            method: self.method,
            path: self.path,
            tag: self.tag,
            summary: self.summary,
            success: self.success,
            conditional: self.conditional,
            is_open: self.is_open,
            binary: self.binary,
            safeguard: self.safeguard,
            #[cfg(test)]
            query: self.query,
            shape: PhantomData,
        }
    }
}

fn fill_path(template: &str, segments: &[&str]) -> String {
    let mut path = ROOT.to_owned();
    let mut segments = segments.iter();
    for part in template.split('/').skip(1) {
        path.push('/');
        match part.starts_with('{') {
            true => path += &percent_encode(segments.next().expect("invariant: a segment for each name")).to_string(),
            false => path.push_str(part),
        }
    }
    assert!(segments.next().is_none(), "more segments than names in {template}");
    path
}

impl<Req, Res> Endpoint<Req, Previewed<Res>> {
    /// The same endpoint for a caller that does not ask for a preview, and so always gets a `Res`.
    #[must_use]
    pub const fn without_preview(self) -> Endpoint<Req, Res> {
        self.cast()
    }
}

#[cfg(test)]
mod tests {
    use crate::endpoints;

    #[test]
    fn a_hostile_name_stays_one_segment() {
        let path = endpoints::DELETE_USER.path_with(&["../clients/x?y#z"]);
        assert_eq!(path, "/api/v1/users/..%2Fclients%2Fx%3Fy%23z");
    }

    #[test]
    fn a_path_escapes_the_names_in_it() {
        let path = endpoints::SHOW_USER.path_with(&["EXAMPLE\\alice"]);
        assert_eq!(path, "/api/v1/users/EXAMPLE%5Calice");
    }
}
