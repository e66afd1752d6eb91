//! Connections to other systems: directories, mail servers, gateways, webhooks, syslog servers, and the API of a node.
//!
//! ```text
//! host_and_port ──► resolve ──► connect ──► proxy::tunnel ──► Tls::connect ──► http::exchange
//! ```
//!
//! Each step stands alone, because its users differ between them: SMTP and LDAP start TLS in the middle of a
//! conversation, a gateway test reports every step, and syslog needs no HTTP. None of them retries; what a failure
//! means for a message or a login is for the caller to decide.
//!
//! [`HttpsClient`] combines the steps for callers that only need a response, and records the health of each [`Server`].
//! An [`Account`] keeps a refused password from being sent too often.
//!
//! Certificates are always verified; there is no switch to turn that off.
//!
//! The crate depends on only other crates of `base`, and knows none of Quorate's settings.

#![forbid(unsafe_code)]
#![warn(missing_docs)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod account;
mod certificate;
mod client;
mod connect;
mod content;
mod host;
pub mod http;
pub mod limits;
mod next_attempt;
#[cfg(test)]
mod programs;
pub mod proxy;
mod proxy_login;
mod server;
mod tls;
mod trust;

use tokio::io::{AsyncRead, AsyncWrite};

pub use account::{Account, LoginResult, LoginTurn, OtherNodes};
pub use certificate::{CertificateRefused, Leaf};
pub use client::{BoxError, HttpsClient, reach, reach_node};
pub use connect::{ConnectError, ConnectTimeout, connect, plain};
pub use content::Content;
pub use host::{ServerUrl, authority, host_and_port};
pub use next_attempt::with_next_attempt;
pub use proxy::Proxy;
pub use quorate_pacing::ServiceKind;
pub use quorate_sockets::{keep_names, name_health, resolve};
pub use server::{Attempt, Server};
pub use tls::{ACME_PROTOCOL, CertificateRequest, ENDORSEMENTS_PROTOCOL, Identity, Tls, TlsError, is_server_name};
pub use trust::{Authorities, NoSystemAuthorities, Trust, Unusable, read_pem};

/// A byte stream to and from another system.
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// A stream over TCP, a proxy or TLS.
pub type BoxStream = Box<dyn Stream>;
