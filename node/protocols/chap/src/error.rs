//! What an MS-CHAPv2 peer is told about a failure (RFC 2759 §6).

/// Why an MS-CHAPv2 login has failed, as far as its peer may know.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MsChapError {
    AuthenticationFailed,
    /// Every factor was right, but the password must be changed first.
    PasswordExpired,
}

impl MsChapError {
    /// The message. It allows no retry, so `challenge` is never used.
    #[must_use]
    pub fn message(self, challenge: &[u8; 16]) -> String {
        let (code, text) = match self {
            Self::AuthenticationFailed => (691, "Authentication failed"),
            Self::PasswordExpired => (648, "Password expired"),
        };
        format!("E={code} R=0 C={:032X} V=3 M={text}", u128::from_be_bytes(*challenge))
    }
}
