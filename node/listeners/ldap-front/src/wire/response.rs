//! The responses that the front end makes by itself.

use quorate_directory::ber;

use super::request::Request;
use super::{PAGED_RESULTS, START_TLS, WHO_AM_I, message, string, tag};

/// A result code (RFC 4511, appendix A) and its diagnostic message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LdapResult {
    pub code: u8,
    text: &'static str,
}

impl LdapResult {
    pub const SUCCESS: Self = Self::new(0, "");
    pub const TLS_STARTED: Self = Self::new(1, "TLS has already been started.");
    pub const OLD_VERSION: Self = Self::new(2, "Use LDAP version 3.");
    pub const UNKNOWN_EXTENSION: Self = Self::new(2, "This extended operation is not supported.");
    pub const NOT_SIMPLE: Self = Self::new(7, "Use a simple bind.");
    pub const UNKNOWN_CONTROL: Self = Self::new(12, "A critical control is not supported.");
    pub const TLS_REQUIRED: Self = Self::new(13, "Use LDAPS or StartTLS.");
    pub const REFERRED: Self = Self::new(32, "The entry is on another server.");
    /// It has no text, because the reason for a rejected login is only for the audit log.
    pub const INVALID_CREDENTIALS: Self = Self::new(49, "");
    /// Applications look for the sub-code of Active Directory.
    pub const PASSWORD_DUE: Self = Self::new(
        49,
        "The password must be changed. AcceptSecurityContext error, data 773",
    );
    pub const BIND_FIRST: Self = Self::new(50, "Bind before you search.");
    pub const NO_SEARCHES: Self = Self::new(50, "Searches require a bind with a password of the client's directory.");
    pub const UNAVAILABLE: Self = Self::new(52, "This node cannot check logins now. Try another node.");
    pub const NO_DIRECTORY: Self = Self::new(52, "The directory is unavailable.");
    pub const READ_ONLY: Self = Self::new(53, "This server is read-only.");
    pub const WITHHELD: Self = Self::new(53, "This attribute cannot be tested. Use a bind to check a password.");

    const fn new(code: u8, text: &'static str) -> Self {
        Self { code, text }
    }

    /// The response that ends `request` with this result.
    pub fn encode(self, request: &Request<'_>) -> Vec<u8> {
        self.encode_with(request, &[])
    }

    fn encode_with(self, request: &Request<'_>, further: &[u8]) -> Vec<u8> {
        let fields: [&[u8]; 4] = [
            &[ber::ENUMERATED, 1, self.code],
            &string(""),
            &string(self.text),
            further,
        ];
        message(request.id, &ber::encode(request.response_tag, &fields), &[])
    }
}

/// RFC 4532 §2.2.
pub(crate) fn who_am_i(request: &Request<'_>, identity: &str) -> Vec<u8> {
    LdapResult::SUCCESS.encode_with(request, &ber::encode(0x8b, &[identity.as_bytes()]))
}

/// RFC 4511 §4.14.2.
pub(crate) fn start_tls(request: &Request<'_>) -> Vec<u8> {
    LdapResult::SUCCESS.encode_with(request, &ber::encode(0x8a, &[START_TLS.as_bytes()]))
}

/// The front end's own root DSE with the `wanted` attributes, and the end of the search.
pub(crate) fn root_dse(request: &Request<'_>, wanted: &[&[u8]], base: Option<&str>) -> Vec<u8> {
    let all: [(&str, &[&str]); 6] = [
        ("objectClass", &["top"]),
        ("vendorName", &["Quorate"]),
        ("supportedLDAPVersion", &["3"]),
        ("supportedExtension", &[START_TLS, WHO_AM_I]),
        ("supportedControl", &[PAGED_RESULTS]),
        ("namingContexts", base.as_slice()),
    ];
    let is_listed = |name: &str| wanted.iter().any(|it| it.eq_ignore_ascii_case(name.as_bytes()));
    let mut attributes = Vec::new();
    for (name, values) in all {
        if !values.is_empty() && (wanted.is_empty() || [name, "*", "+"].into_iter().any(is_listed)) {
            let values = ber::encode(ber::SET, &[&Vec::from_iter(values.iter().flat_map(string))]);
            attributes.extend(ber::encode(ber::SEQUENCE, &[&string(name), &values]));
        }
    }
    let entry = ber::encode(tag::ENTRY, &[&string(""), &ber::encode(ber::SEQUENCE, &[&attributes])]);
    [message(request.id, &entry, &[]), LdapResult::SUCCESS.encode(request)].concat()
}
