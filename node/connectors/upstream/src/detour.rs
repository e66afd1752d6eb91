//! Requests that a peer sends for this node, and those that this node sends for a peer.

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_app::detours::{Connector, Outside, OwnRoute, Passed, RouteHealth, Wiped};
use quorate_core::Upstream;
use quorate_radius::{Code, ReceivedAttribute, ReceivedReply, Request};
use tokio::time::Instant;

use crate::{Answered, SendError, UpstreamClient};

/// An Access-Request. Nodes of different releases exchange it.
#[derive(Encode, Decode)]
struct Work {
    #[n(0)]
    attributes: Wiped,
    #[n(1)]
    password: Option<Wiped>,
    #[n(2)]
    conversation: Option<Wiped>,
}

/// An [`Answered`]. The peer has verified and decrypted it.
#[derive(Encode, Decode)]
struct PassedReply {
    #[n(0)]
    code: u8,
    #[n(1)]
    is_signed: bool,
    /// Vendor, type and value.
    #[n(2)]
    attributes: Vec<(u32, u8, Wiped)>,
    #[n(3)]
    server: u8,
}

impl UpstreamClient {
    /// Sends an Access-Request that has no State. With an [`Answered::conversation`], only its server gets it. It
    /// leaves from one node only, because the upstream may use up a code.
    ///
    /// # Errors
    /// The [`SendError`] of the last server that was tried.
    pub async fn ask(
        &self,
        upstream: &Upstream,
        request: Request,
        conversation: Option<&[u8]>,
        deadline: Instant,
    ) -> Result<Answered, SendError> {
        let service = Outside::Upstream(upstream.id);
        // A peer would send the password to the present servers, which the caller has not approved.
        let is_current =
            (self.detours.state().upstream(upstream.id)).is_some_and(|it| it.revision == upstream.revision);
        if is_current && let Some((attributes, password)) = request.parts() {
            let work = Work {
                attributes: Wiped::new(attributes),
                password: password.map(Wiped::new),
                conversation: conversation.map(Wiped::new),
            };
            let to = (Connector::Upstreams, service);
            match self
                .detours
                .pass_on::<Result<PassedReply, String>>(to, &work, deadline)
                .await
            {
                Passed::Done(_, Ok(reply)) => return Ok(reply.into()),
                Passed::Done(_, Err(why)) => return Err(SendError::AtPeer(why)),
                Passed::Lost => return Err(SendError::AtPeer("no result".to_owned())),
                Passed::Kept => {}
            }
        }
        let asked = self.ask_here(upstream, request, conversation, deadline);
        let answered = self.detours.watch(service, asked).await;
        if let Err(SendError::Timeout | SendError::Unreachable(_) | SendError::Closed(_)) = answered {
            self.detours.note_failure(service);
        }
        answered
    }
}

#[async_trait]
impl OwnRoute for UpstreamClient {
    async fn probe(&self, service: Outside) -> Option<RouteHealth> {
        let (Outside::Upstream(id), state) = (service, self.detours.state()) else {
            return None;
        };
        self.probe_servers(state.upstream(id)?, Instant::now() + service.pace().patience)
            .await
    }

    async fn perform(&self, service: Outside, work: &[u8], deadline: Instant) -> Option<Wiped> {
        let (Outside::Upstream(id), state) = (service, self.detours.state()) else {
            return None;
        };
        let work: Work = minicbor::decode(work).ok()?;
        let request = Request::from_parts(&work.attributes.0, work.password.as_ref().map(|it| &it.0[..]))?;
        let conversation = work.conversation.as_ref().map(|it| &it.0[..]);
        let result = match self
            .ask_here(state.upstream(id)?, request, conversation, deadline)
            .await
        {
            // The other node finds that out by itself, and rejects the login.
            Err(SendError::TooLong(_)) => return None,
            Err(why) => Err(why.to_string()),
            Ok(answered) => Ok(PassedReply::from(answered)),
        };
        Some(Wiped::encoded(&result))
    }
}

impl From<Answered> for PassedReply {
    fn from(Answered { reply, server }: Answered) -> Self {
        let attributes = reply.attributes.into_iter();
        Self {
            code: reply.code.octet(),
            is_signed: reply.is_signed,
            attributes: attributes.map(|it| (it.vendor, it.kind, Wiped(it.value))).collect(),
            server,
        }
    }
}

impl From<PassedReply> for Answered {
    fn from(passed: PassedReply) -> Self {
        let attribute = |(vendor, kind, Wiped(value))| ReceivedAttribute { vendor, kind, value };
        let mut codes = [Code::AccessAccept, Code::AccessChallenge].into_iter();
        let code = codes.find(|it| it.octet() == passed.code).unwrap_or(Code::AccessReject);
        let attributes = passed.attributes.into_iter().map(attribute).collect();
        Self {
            reply: ReceivedReply::verified_by_peer(code, passed.is_signed, attributes),
            server: passed.server,
        }
    }
}
