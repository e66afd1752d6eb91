//! Sends one-time codes and messages to people, by email, SMS and voice call.
//!
//! ```text
//! MessageTemplate  ── put ──────► Texts ── render ──► Message ┐
//!                                                             ├─► Routes::send ──► Sent::Delivered | Sent::Failed
//! Gateway (settings) ── check ──► Routes ─────────────────────┘      │
//!                                                                    ├─ SMTP      smtp/        own client
//!                                                                    ├─ HTTP      http/        templates; presets.rs
//!                                                                    ├─ SMPP      smpp/        own client; rusmpp-core
//!                                                                    └─ console   gateway.rs
//! ```
//!
//! A message is sent through the first gateway that accepts it. The crate knows nothing of users, nodes or the log:
//! which node sends what, once in the whole cluster, is decided by the outbox in the replicated state before
//! [`Routes::send`] is called.
//!
//! The invariant is *at most one message*: once a gateway may have accepted a message, no other is tried. Every attempt
//! therefore ends in one of three ways: accepted, certainly not sent, or unknown ([`Outcome`]). Unknown is never
//! treated as a failure.
//!
//! A code, a full phone number or a password must never appear in an error, an attempt, a status or a log line. All
//! text from outside goes through one mask (`mask.rs`); settings and messages have no `Debug`.
//!
//! Caveats
//! - "Accepted" is the gateway's word. Whether a phone received the message is not known: delivery reports are not
//!   read.
//! - Emails without a [`Layout`], such as alerts, are plain text.
//! - Nothing is queued. When all gateways fail, the caller is told whether another try may help, and when.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

pub mod limits;
pub mod presets;

mod attempt;
mod connect;
mod escape;
mod gateway;
mod health;
mod http;
mod layout;
mod mask;
mod message;
mod probe;
mod problem;
mod routes;
mod secret;
mod segments;
mod settings;
mod smpp;
mod smtp;
mod template;
mod texts;
mod turnstile;

pub use attempt::{Attempt, Outcome, Sent, Step, StepName};
pub use gateway::ConsoleWriter;
pub use health::{Counters, GatewayStatus};
pub use layout::{Layout, Logo};
pub use message::{Channel, Message, MessageError, Recipient};
pub use probe::Probed;
pub use quorate_address::{MailAddress, Phone};
pub use routes::{Routes, ServerTest};
pub use secret::Secret;
pub use segments::{Alphabet, Segments};
pub use settings::{
    AnswerRule, Body, ClientCredentials, CredentialsLocation, Field, Gateway, Grant, Http, HttpAuthentication, Kind,
    LongMessages, Method, NumberingPlan, OAuth2, Proxy, Rate, Smpp, SmppCoding, SmppDestination, SmppSender,
    SmppServer, Smtp, SmtpAuthentication, SmtpServer, SmtpTls, StatusRange, Success, Token, Trust, TypeOfNumber,
};
pub use texts::{MessageTemplate, PLACEHOLDERS, RenderError, Rendered, SAMPLE, Texts, Values};
pub use turnstile::{Entering, Entry, Turn, Turnstile};
