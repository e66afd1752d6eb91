//! The RADIUS protocol without I/O: packets in, packets out.
//!
//! A RADIUS server mostly verifies. A datagram comes from an address that anyone can forge, and only a shared secret
//! tells a firewall from an attacker. The modules follow the order in which a packet earns trust:
//!
//! 1. [`Packet::decode`] (`packet.rs`): turns bytes into a packet with consistent lengths. Nothing is copied, and
//!    nothing is trusted yet.
//! 2. [`Packet::message_authenticator`] (`signature.rs`): checks whether the packet was signed with one of a client's
//!    secrets.
//! 3. [`DuplicateCache`] (`duplicates.rs`): recognises a retransmission before it causes any work.
//! 4. [`AccessRequest::parse`] (`request.rs`): from here on the request is complete, with a revealed password of valid
//!    length, or the [`Protocol`] that was used in its place, and no repeated attributes.
//! 5. [`Reply::encode_signed`] (`reply.rs`): a reply with the Message-Authenticator first, the request's Proxy-States
//!    echoed in order, and the Response Authenticator over all of it. An accept can carry session keys
//!    (`microsoft.rs`).
//!
//! Towards other servers and devices, [`Request`] builds requests and [`ReceivedReply`] verifies their replies.
//!
//! The tests check this crate against `quorate-nas`, which encodes and decodes with another library.
//!
//! This crate must not read a clock (time is a parameter), generate random numbers (authenticators are parameters), use
//! sockets, or log.
//!
//! Caveats:
//! - MS-CHAPv1 is only recognised, so that the device can be corrected.
//! - MD5 and HMAC-MD5 are required by RFC 2865 and RFC 3579. The BlastRADIUS attack (CVE-2024-3596) forges replies
//!   without a Message-Authenticator. Every reply to a login has one as its first attribute.
//! - User-Password is hidden, not authenticated: with a wrong secret, it decodes to noise. Only the
//!   Message-Authenticator proves who sent a request. Between the two secrets of a rotation, [`Legibility`] tells.

#![forbid(unsafe_code)]

pub mod limits;

mod attribute;
mod duplicates;
mod encode;
mod hidden;
mod microsoft;
mod outgoing;
mod packet;
mod password;
mod received;
mod reply;
mod request;
mod signature;

pub use attribute::{Attribute, AttributeType, Attributes};
pub use duplicates::{Admission, DuplicateCache};
pub use encode::EncodeError;
pub use outgoing::Request;
pub use packet::{Code, DecodeError, Packet};
pub use password::Legibility;
pub use received::{ReceivedAttribute, ReceivedReply};
pub use reply::{Reply, ReplyCode, ReplyTo};
pub use request::{AccessRequest, ParseError, Protocol};
pub use signature::{Authenticator, MessageAuthenticator, SharedSecret};
