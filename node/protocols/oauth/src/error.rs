//! Error responses.

use serde_json::{Value, json};

/// The values of `error`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ErrorCode {
    AccessDenied,
    AuthorizationPending,
    ExpiredToken,
    InsufficientScope,
    InvalidClient,
    InvalidGrant,
    InvalidRequest,
    InvalidScope,
    InvalidToken,
    LoginRequired,
    RequestNotSupported,
    RequestUriNotSupported,
    ServerError,
    SlowDown,
    TemporarilyUnavailable,
    TooManyRequests,
    UnauthorizedClient,
    UnmetAuthenticationRequirements,
    UnsupportedGrantType,
    UnsupportedResponseType,
    UnsupportedTokenType,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{description}")]
pub struct Error {
    pub code: ErrorCode,
    /// For the client's developer. It has only the characters that RFC 6749, section 5.2, allows.
    pub description: String,
}

impl ErrorCode {
    pub fn because(self, description: impl ToString) -> Error {
        let is_forbidden = |c| !matches!(c, ' '..='~') || matches!(c, '"' | '\\');
        Error {
            code: self,
            description: description.to_string().replace(is_forbidden, "?"),
        }
    }
}

impl Error {
    /// The HTTP status.
    pub fn status(&self) -> u16 {
        match self.code {
            ErrorCode::InvalidClient | ErrorCode::InvalidToken => 401,
            ErrorCode::InsufficientScope => 403,
            ErrorCode::TooManyRequests => 429,
            ErrorCode::ServerError => 500,
            ErrorCode::TemporarilyUnavailable => 503,
            _ => 400,
        }
    }

    /// The HTTP header that its status requires, if any.
    pub fn header(&self) -> Option<(&'static str, &'static str)> {
        match self.code {
            ErrorCode::InvalidClient => Some(("www-authenticate", r#"Basic realm="Quorate""#)),
            ErrorCode::InvalidToken => Some(("www-authenticate", r#"Bearer error="invalid_token""#)),
            ErrorCode::InsufficientScope => Some(("www-authenticate", r#"Bearer error="insufficient_scope""#)),
            ErrorCode::TooManyRequests | ErrorCode::TemporarilyUnavailable => Some(("retry-after", "1")),
            _ => None,
        }
    }

    pub fn body(&self) -> Value {
        json!({"error": self.code.into_str(), "error_description": self.description})
    }
}
