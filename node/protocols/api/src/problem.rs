//! Error responses: `application/problem+json` (RFC 9457).
//!
//! `type` is `urn:quorate:problem:<kind>` and stable, for programs; `title` is a sentence for people; `errors` lists
//! all invalid fields at once. A response never discloses internal details; these are in the node's log, under the same
//! `request_id`.

use quorate_message::Message;
use serde::{Deserialize, Serialize};

use crate::{CodedMessage, Lockouts};

/// The media type of all error responses (RFC 9457 section 3).
pub const CONTENT_TYPE: &str = "application/problem+json";

/// An error response.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Problem {
    #[serde(rename = "type")]
    pub kind: ProblemKind,
    /// A description of this type of error.
    pub title: String,
    /// The HTTP status code.
    pub status: u16,
    /// What is wrong with this request, and how to fix it.
    pub detail: Option<String>,
    /// The code and arguments of `detail`.
    pub detail_message: Option<CodedMessage>,
    /// The invalid fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub errors: Vec<FieldProblem>,
    /// The missing permission, if the request was forbidden because of it.
    pub permission: Option<String>,
    /// The users whom the change would lock out, if it was refused for that reason.
    pub lockouts: Option<Lockouts>,
    /// With the type `no-quorum`: the cause is that the disk of this node, or of too many others, is full.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disk_full: bool,
    /// Identifies the request in the node's log.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub request_id: String,
}

/// An invalid field.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct FieldProblem {
    /// The path of the field: `name`, `networks[1]`, `users[17].token.secret_base32`.
    pub field: String,
    /// What is wrong with it.
    pub problem: String,
    /// How to fix it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub hint: String,
    /// The code and arguments of `problem`.
    pub problem_message: Option<CodedMessage>,
    /// The code and arguments of `hint`.
    pub hint_message: Option<CodedMessage>,
}

impl FieldProblem {
    pub fn new(field: impl Into<String>, problem: Message, hint: impl Into<Option<Message>>) -> Self {
        let hint = hint.into();
        Self {
            field: field.into(),
            problem: problem.to_string(),
            hint: hint.as_deref().unwrap_or_default().to_owned(),
            problem_message: CodedMessage::of(&problem),
            hint_message: hint.as_ref().and_then(CodedMessage::of),
        }
    }

    pub fn problem(&self) -> Message {
        CodedMessage::or_text(self.problem_message.as_ref(), &self.problem)
    }

    pub fn hint(&self) -> Option<Message> {
        (!self.hint.is_empty()).then(|| CodedMessage::or_text(self.hint_message.as_ref(), &self.hint))
    }
}

/// The types of error. Programs should rely only on these.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub enum ProblemKind {
    /// 400: the body is not JSON, or does not match this endpoint.
    #[serde(rename = "urn:quorate:problem:malformed")]
    Malformed,
    /// 401: the bearer token is missing, invalid or no longer valid.
    #[serde(rename = "urn:quorate:problem:unauthorized")]
    Unauthorized,
    /// 403: authenticated, but not allowed to do this.
    #[serde(rename = "urn:quorate:problem:forbidden")]
    Forbidden,
    /// 404: no such object or path.
    #[serde(rename = "urn:quorate:problem:not-found")]
    NotFound,
    /// 405: the path does not support this method.
    #[serde(rename = "urn:quorate:problem:method-not-allowed")]
    MethodNotAllowed,
    /// 408: the request did not arrive in time.
    #[serde(rename = "urn:quorate:problem:request-timeout")]
    RequestTimeout,
    /// 409: the name is taken, the object is in use, or the state of the cluster does not permit the change.
    #[serde(rename = "urn:quorate:problem:conflict")]
    Conflict,
    /// 409: the change would lock out users; see `lockouts`. Nothing was changed.
    #[serde(rename = "urn:quorate:problem:would-lock-out")]
    WouldLockOut,
    /// 412: the object has changed since the revision in `If-Match`.
    #[serde(rename = "urn:quorate:problem:stale")]
    Stale,
    /// 413: the body is larger than 1 MiB.
    #[serde(rename = "urn:quorate:problem:too-large")]
    TooLarge,
    /// 415: the body is not `application/json`.
    #[serde(rename = "urn:quorate:problem:unsupported-media-type")]
    UnsupportedMediaType,
    /// 422: one or more fields are invalid; see `errors`.
    #[serde(rename = "urn:quorate:problem:invalid")]
    Invalid,
    /// 429: too many requests; slow down.
    #[serde(rename = "urn:quorate:problem:too-many-requests")]
    TooManyRequests,
    /// 500: internal error of the node; see its log.
    #[serde(rename = "urn:quorate:problem:internal")]
    Internal,
    /// 503: no quorum or no leader at the moment, or a full disk; see `disk_full`. Nothing was changed. Retry, or use
    /// another node.
    #[serde(rename = "urn:quorate:problem:no-quorum")]
    NoQuorum,

    /// 503: the node is overloaded. Nothing was changed. Retry later.
    #[serde(rename = "urn:quorate:problem:overloaded")]
    Overloaded,
    /// 503: this node cannot verify the login now. Send the same request, with its idempotency key, to another node.
    #[serde(rename = "urn:quorate:problem:no-verdict")]
    NoVerdict,
    /// The node has no application key; another node can answer.
    #[serde(rename = "urn:quorate:problem:sealed")]
    Sealed,
    /// 504: no response from the quorum in time. The change **may or may not** have been made: check before you retry.
    #[serde(rename = "urn:quorate:problem:outcome-unknown")]
    OutcomeUnknown,
}

impl ProblemKind {
    /// The HTTP status code for this type.
    pub const fn status(self) -> u16 {
        match self {
            Self::Malformed => 400,
            Self::Unauthorized => 401,
            Self::Forbidden => 403,
            Self::NotFound => 404,
            Self::MethodNotAllowed => 405,
            Self::RequestTimeout => 408,
            Self::Conflict | Self::WouldLockOut => 409,
            Self::Stale => 412,
            Self::TooLarge => 413,
            Self::UnsupportedMediaType => 415,
            Self::Invalid => 422,
            Self::TooManyRequests => 429,
            Self::Internal => 500,
            Self::NoQuorum | Self::Overloaded | Self::NoVerdict | Self::Sealed => 503,
            Self::OutcomeUnknown => 504,
        }
    }

    /// The title for this type.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Malformed => "The request is malformed.",
            Self::Unauthorized => "A valid bearer token is required.",
            Self::Forbidden => "This is not allowed.",
            Self::NotFound => "The object or path does not exist.",
            Self::MethodNotAllowed => "This path does not support the method.",
            Self::RequestTimeout => "The request did not arrive in time.",
            Self::Conflict => "The change conflicts with the current state.",
            Self::WouldLockOut => "The change would lock out users.",
            Self::Stale => "The object has changed in the meantime.",
            Self::TooLarge => "The request is too large.",
            Self::UnsupportedMediaType => "Only application/json is supported.",
            Self::Invalid => "Some fields are invalid.",
            Self::TooManyRequests => "Too many requests.",
            Self::Internal => "Internal error; see the node's log.",
            Self::NoQuorum => "This node cannot reach a quorum; nothing was changed.",

            Self::Overloaded => "The node is overloaded; nothing was changed.",
            Self::NoVerdict => "This node cannot verify the login now; use another node.",
            Self::Sealed => "This node has no application key; use another node.",
            Self::OutcomeUnknown => "No response in time; the change may or may not have been made.",
        }
    }
}

impl Problem {
    /// A problem of this kind, without details.
    pub fn new(kind: ProblemKind) -> Self {
        Self {
            kind,
            title: kind.title().to_owned(),
            status: kind.status(),
            detail: None,
            detail_message: None,
            errors: Vec::new(),
            permission: None,
            lockouts: None,
            disk_full: false,
            request_id: String::new(),
        }
    }

    /// A full disk. It has no type of its own, because existing clients know what to do after `no-quorum`.
    pub fn of_full_disk() -> Self {
        Self {
            title: "The disk of this node, or of too many others, is full; nothing was changed.".to_owned(),
            disk_full: true,
            ..Self::new(ProblemKind::NoQuorum)
        }
    }

    /// The detail or, if there is none, the title.
    pub fn message(&self) -> Message {
        CodedMessage::or_text(
            self.detail_message.as_ref(),
            self.detail.as_ref().unwrap_or(&self.title),
        )
    }

    #[must_use]
    pub fn detail(mut self, detail: Message) -> Self {
        self.detail = Some(detail.to_string());
        self.detail_message = CodedMessage::of(&detail);
        self
    }

    #[must_use]
    pub fn errors(mut self, errors: Vec<FieldProblem>) -> Self {
        self.errors = errors;
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_is_written_as_rfc_9457_says() {
        let problem = Problem::new(ProblemKind::Invalid).errors(vec![FieldProblem::new(
            "name",
            quorate_message::msg::is_empty(),
            None,
        )]);
        let text = serde_json::to_value(&problem).expect("serialises");
        assert_eq!(text["type"], "urn:quorate:problem:invalid");
        assert_eq!(text["status"], 422);
        assert_eq!(text["errors"][0]["field"], "name");
        assert_eq!(text["errors"][0]["problem"], "is empty");
        assert_eq!(text["errors"][0]["problem_message"]["code"], "is_empty");
        assert!(text.get("detail").is_none(), "absent members are not sent as null");
        assert_eq!(serde_json::from_value::<Problem>(text).expect("parses"), problem);
    }
}
