//! A connection whose directory this node alone cannot reach: a peer answers its requests, from one bind to the next.
//!
//! A search needs the connection to the directory on which its account has bound, so single checks cannot be passed on.
//! TLS ends at the node that the application has connected to. The peer keeps the identity between two requests.

use std::net::IpAddr;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_app::detours::{Connector, Detours, Outside, OwnRoute, Passed, Ticket, Wiped};
use quorate_app::limits::DETOUR_PART_BYTES;
use quorate_core::NodeId;
use quorate_outbound::BoxStream;
use tokio::io::{AsyncReadExt, DuplexStream, duplex};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use crate::bind::Identity;
use crate::connection::answer_for_peer;
use crate::metrics::Dropped;
use crate::wire::send;
use crate::{FrontEnd, limits};

/// Nodes of different releases exchange it.
#[derive(Encode, Decode)]
enum Work {
    #[n(0)]
    Request {
        #[n(0)]
        identity: Option<Ticket>,
        #[n(1)]
        source: IpAddr,
        #[n(2)]
        is_protected: bool,
        #[n(3)]
        message: Wiped,
    },
    #[n(1)]
    More(#[n(0)] Ticket),
    /// The bind has ended.
    #[n(2)]
    Forget(#[n(0)] Ticket),
}

/// Bytes for the application, and what follows them.
#[derive(Encode, Decode)]
struct Part(#[n(0)] Wiped, #[n(1)] Next);

#[derive(Encode, Decode)]
enum Next {
    #[n(0)]
    More(#[n(0)] Ticket),
    /// The request is answered. The ticket is for the identity, if someone has bound.
    #[n(1)]
    Done(#[n(0)] Option<Ticket>),
    #[n(2)]
    Close,
}

/// A bind that a peer holds.
pub(crate) struct RemoteBind {
    detours: Arc<Detours>,
    peer: NodeId,
    service: Outside,
    identity: Option<Ticket>,
}

/// A request of an application, and where it comes from.
pub(crate) struct Received<'a> {
    pub message: &'a [u8],
    pub source: IpAddr,
    pub is_protected: bool,
}

impl RemoteBind {
    /// Has a peer answer a bind. `None` if no peer has taken it.
    pub async fn begin(
        detours: &Arc<Detours>,
        service: Outside,
        bind: &Received<'_>,
        application: &mut BoxStream,
    ) -> Result<Option<Self>, Dropped> {
        let to = (Connector::LdapFront, service);
        let (peer, part) = match detours.pass_on(to, &bind.work(None), part_deadline()).await {
            Passed::Done(peer, part) => (peer, part),
            Passed::Lost => return Err(Dropped::Detour),
            Passed::Kept => return Ok(None),
        };
        let mut remote = Self {
            detours: detours.clone(),
            peer,
            service,
            identity: None,
        };
        remote.deliver(part, application).await?;
        Ok(Some(remote))
    }

    pub fn is_bound(&self) -> bool {
        self.identity.is_some()
    }

    /// Has the peer answer a later request.
    pub async fn answer(&mut self, request: &Received<'_>, application: &mut BoxStream) -> Result<(), Dropped> {
        let work = request.work(self.identity.take());
        let part = self.ask(&work).await?;
        self.deliver(part, application).await
    }

    async fn deliver(&mut self, mut part: Part, application: &mut BoxStream) -> Result<(), Dropped> {
        loop {
            send(application, &part.0.0).await?;
            part = match part.1 {
                Next::More(rest) => self.ask(&Work::More(rest)).await?,
                Next::Close => return Err(Dropped::Detour),
                Next::Done(identity) => {
                    self.identity = identity;
                    return Ok(());
                }
            };
        }
    }

    async fn ask(&self, work: &Work) -> Result<Part, Dropped> {
        let to = (Connector::LdapFront, self.service);
        match self.detours.pass_to(self.peer, to, work, part_deadline()).await {
            Passed::Done(_, part) => Ok(part),
            Passed::Lost | Passed::Kept => Err(Dropped::Detour),
        }
    }
}

/// The peer would otherwise keep the password until the bind has been idle for too long.
impl Drop for RemoteBind {
    fn drop(&mut self) {
        let (Some(identity), Ok(runtime)) = (self.identity, tokio::runtime::Handle::try_current()) else {
            return;
        };
        let (detours, peer, to) = (self.detours.clone(), self.peer, (Connector::LdapFront, self.service));
        runtime.spawn(async move {
            let _: Passed<Part> = detours
                .pass_to(peer, to, &Work::Forget(identity), part_deadline())
                .await;
        });
    }
}

impl Received<'_> {
    fn work(&self, identity: Option<Ticket>) -> Work {
        Work::Request {
            identity,
            source: self.source,
            is_protected: self.is_protected,
            message: Wiped::new(self.message),
        }
    }
}

fn part_deadline() -> Instant {
    Instant::now() + limits::PEER_PART
}

/// Answers the requests that peers pass on.
pub(crate) struct ForPeers(pub Arc<FrontEnd>);

/// A request whose responses are not complete. Dropping it ends the request.
struct Answering {
    responses: DuplexStream,
    task: JoinSet<Result<Option<Identity>, Dropped>>,
}

#[async_trait::async_trait]
impl OwnRoute for ForPeers {
    async fn perform(&self, _: Outside, work: &[u8], deadline: Instant) -> Option<Wiped> {
        let answering = match minicbor::decode(work).ok()? {
            Work::More(rest) => self.0.detours.parked.take(rest)?,
            Work::Forget(identity) => {
                self.0.detours.parked.take::<Identity>(identity);
                return None;
            }
            Work::Request {
                identity,
                source,
                is_protected,
                message,
            } => {
                let identity = match identity {
                    Some(ticket) => Some(self.0.detours.parked.take(ticket)?),
                    None => None,
                };
                let ((application, responses), front) = (duplex(DETOUR_PART_BYTES), self.0.clone());
                let mut task = JoinSet::new();
                task.spawn(async move {
                    let request = Received {
                        message: &message.0,
                        source,
                        is_protected,
                    };
                    answer_for_peer(&front, &request, identity, Box::new(application)).await
                });
                Answering { responses, task }
            }
        };
        Some(Wiped::encoded(&self.next_part(answering, deadline).await))
    }
}

impl ForPeers {
    /// A request that takes longer, such as a bind that waits for a phone, continues in the next part.
    async fn next_part(&self, mut answering: Answering, deadline: Instant) -> Part {
        let (parked, mut bytes) = (&self.0.detours.parked, Zeroizing::new(Vec::new()));
        let mut part = (&mut answering.responses).take(DETOUR_PART_BYTES as u64);
        let mut is_complete = false;
        while !is_complete && part.limit() > 0 {
            match timeout_at(deadline, part.read_buf(&mut *bytes)).await {
                Ok(read) => is_complete = !matches!(read, Ok(1..)),
                Err(_) => break,
            }
        }
        let next = if !is_complete {
            parked
                .put(answering, limits::TRANSFER + limits::PEER_PART)
                .map_or(Next::Close, Next::More)
        } else {
            match answering.task.join_next().await {
                Some(Ok(Ok(None))) => Next::Done(None),
                Some(Ok(Ok(Some(identity)))) => match parked.put(identity, limits::IDLE) {
                    Some(ticket) => Next::Done(Some(ticket)),
                    None => Next::Close,
                },
                Some(Ok(Err(_)) | Err(_)) | None => Next::Close,
            }
        };
        Part(Wiped(bytes), next)
    }
}
