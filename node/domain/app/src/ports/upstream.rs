//! Other RADIUS servers that check credentials during a login.

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_chap::{Response, Success};
use quorate_core::Upstream;
use tokio::time::Instant;

/// Sends Access-Requests to upstreams.
#[async_trait]
pub trait Upstreams: Send + Sync {
    /// Asks the upstream's servers in turn. Returns `None` if none has answered by the deadline.
    async fn check(
        &self,
        upstream: &Upstream,
        request: UpstreamRequest<'_>,
        deadline: Instant,
    ) -> Option<UpstreamReply>;
}

/// The credentials that an upstream is asked to check.
pub struct UpstreamRequest<'a> {
    pub user_name: &'a [u8],
    pub password: UpstreamPassword<'a>,
    pub calling_station_id: Option<&'a [u8]>,
    /// The state of the [`UpstreamReply::Challenge`] that this request answers.
    pub state: Option<&'a [u8]>,
}

/// The form in which a password is passed on.
pub enum UpstreamPassword<'a> {
    Pap(&'a [u8]),
    Response(&'a Response),
}

/// An upstream's reply.
#[derive(Clone, Encode, Decode)]
pub enum UpstreamReply {
    /// An accepted MS-CHAPv2 response comes with its keys. Such a login is never forwarded.
    #[n(0)]
    Accept(#[cbor(skip)] Option<Success>),
    #[n(1)]
    Reject,
    #[n(2)]
    Challenge {
        /// The State attribute, after one byte that identifies the server that sent it.
        #[cbor(n(0), with = "minicbor::bytes")]
        state: Vec<u8>,
        #[n(1)]
        prompt: String,
    },
}
