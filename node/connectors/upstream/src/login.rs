//! The port through which logins have their credentials checked by an upstream.

use async_trait::async_trait;
use quorate_app::{UpstreamPassword, UpstreamReply, UpstreamRequest, Upstreams};
use quorate_core::Upstream;
use quorate_radius::{AttributeType, Code, Request};
use tokio::time::Instant;

use crate::{SendError, UpstreamClient};

/// RFC 2865 §4.1 requires an identifier or an address. Every node sends the same, so that one policy matches them all.
const NAS_IDENTIFIER: &[u8] = b"quorate";

#[async_trait]
impl Upstreams for UpstreamClient {
    async fn check(
        &self,
        upstream: &Upstream,
        request: UpstreamRequest<'_>,
        deadline: Instant,
    ) -> Option<UpstreamReply> {
        let answered = match self
            .ask(upstream, access_request(&request), request.state, deadline)
            .await
        {
            Ok(answered) => answered,
            Err(SendError::TooLong(_)) => return Some(UpstreamReply::Reject),
            Err(_) => return None,
        };
        let reply = &answered.reply;
        Some(match reply.code {
            Code::AccessAccept => UpstreamReply::Accept(reply.mschap_success()),
            Code::AccessChallenge => UpstreamReply::Challenge {
                state: answered.conversation(),
                prompt: String::from_utf8_lossy(&Vec::from_iter(reply.all(AttributeType::REPLY_MESSAGE)).concat())
                    .into(),
            },
            _ => UpstreamReply::Reject,
        })
    }
}

fn access_request(asked: &UpstreamRequest<'_>) -> Request {
    let mut request = Request::new(Code::AccessRequest)
        .attribute(AttributeType::USER_NAME, asked.user_name)
        .attribute(AttributeType::NAS_IDENTIFIER, NAS_IDENTIFIER);
    if let Some(station) = asked.calling_station_id.filter(|station| !station.is_empty()) {
        request = request.attribute(AttributeType::CALLING_STATION_ID, station);
    }
    match asked.password {
        UpstreamPassword::Pap(password) => request.password(password),
        UpstreamPassword::Response(response) => request.response(response),
    }
}
