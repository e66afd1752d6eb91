//! One connection of an application: reads its requests, and answers them in order.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_app::detours::Outside;
use quorate_core::Client;
use quorate_directory::frame::{self, NoFrame};
use quorate_outbound::BoxStream;
use quorate_queue::on_behalf_of;
use tokio::io::AsyncRead;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsAcceptor;
use zeroize::Zeroizing;

use crate::bind::{Identity, Validity};
use crate::detour::{Received, RemoteBind};
use crate::metrics::Dropped;
use crate::wire::request::{Operation, Request};
use crate::wire::response::{self, LdapResult};
use crate::wire::send;
use crate::{FrontEnd, limits};

struct Connection<'a> {
    front: &'a FrontEnd,
    /// Not buffered, so that clear text behind a StartTLS request can never be taken for protected data.
    stream: BoxStream,
    source: IpAddr,
    is_protected: bool,
    /// `None` while the connection is anonymous.
    identity: Option<Identity>,
    /// The bind, if a peer has answered it.
    remote: Option<RemoteBind>,
}

/// Serves a connection until the application closes it or the node stops.
pub(crate) async fn serve(
    front: &FrontEnd,
    stream: TcpStream,
    source: IpAddr,
    is_ldaps: bool,
    mut stop: watch::Receiver<bool>,
) -> Result<(), Dropped> {
    // If this fails, responses are only slower.
    let _ = stream.set_nodelay(true);
    let mut connection = Connection {
        front,
        stream: Box::new(stream),
        source,
        is_protected: false,
        identity: None,
        remote: None,
    };
    let mut wants_tls = is_ldaps;
    loop {
        if wants_tls {
            connection = connection.protect().await?;
        }
        let is_bound = connection.identity.is_some() || connection.remote.is_some();
        let read = tokio::select! {
            biased;
            _ = stop.changed() => None,
            read = next_message(&mut connection.stream, is_bound) => read?,
        };
        let Some(message) = read else { return Ok(()) };
        let request = Request::parse(&message).map_err(|_| Dropped::Malformed)?;
        wants_tls = match request.operation {
            Operation::Unbind => return Ok(()),
            Operation::Abandon => false,
            Operation::StartTls => connection.answer(&request).await? == 0,
            _ => connection.answer_anywhere(&request, &message).await.map(|()| false)?,
        };
    }
}

/// Answers one request of a connection at another node. Returns who has bound afterwards.
pub(crate) async fn answer_for_peer(
    front: &FrontEnd,
    received: &Received<'_>,
    identity: Option<Identity>,
    application: BoxStream,
) -> Result<Option<Identity>, Dropped> {
    let mut connection = Connection {
        front,
        stream: application,
        source: received.source,
        is_protected: received.is_protected,
        identity,
        remote: None,
    };
    let request = Request::parse(received.message).map_err(|_| Dropped::Malformed)?;
    connection.answer(&request).await?;
    Ok(connection.identity)
}

/// `None` if the application has closed the connection.
async fn next_message(
    stream: &mut (impl AsyncRead + Unpin),
    is_bound: bool,
) -> Result<Option<Zeroizing<Vec<u8>>>, Dropped> {
    let idle = if is_bound { limits::IDLE } else { limits::ANONYMOUS_IDLE };
    match timeout(idle, frame::read(stream, limits::REQUEST_BYTES)).await {
        Ok(Ok(message)) => Ok(Some(message)),
        Ok(Err(NoFrame::Closed | NoFrame::Io(_))) => Ok(None),
        Ok(Err(NoFrame::Malformed(_))) => Err(Dropped::Malformed),
        Err(_) => Err(Dropped::Idle),
    }
}

impl Connection<'_> {
    async fn protect(mut self) -> Result<Self, Dropped> {
        let handshake = TlsAcceptor::from(self.front.tls.clone()).accept(self.stream);
        let stream = timeout(limits::TRANSFER, handshake).await.ok().and_then(Result::ok);
        self.stream = Box::new(stream.ok_or(Dropped::Tls)?);
        self.is_protected = true;
        Ok(self)
    }

    /// Answers here, or has a peer answer if this node alone cannot reach the client's directory.
    async fn answer_anywhere(&mut self, request: &Request<'_>, message: &[u8]) -> Result<(), Dropped> {
        let client = self.front.client_at(self.source).ok_or(Dropped::UnknownClient)?;
        let (detours, directory) = (&self.front.detours, client.ldap.as_ref().and_then(|it| it.directory));
        let received = Received {
            message,
            source: self.source,
            is_protected: self.is_protected,
        };
        if request.is_bind() {
            (self.identity, self.remote) = (None, None);
        }
        // A peer knows nothing of what this node allows or bars during an isolation.
        if self.front.replica.state().isolation().is_some() {
            return match self.remote {
                Some(_) => Err(Dropped::Detour),
                None => self.answer(request).await.map(drop),
            };
        }
        if let Some(remote) = &mut self.remote {
            return remote.answer(&received, &mut self.stream).await;
        }
        let Some(service) = directory.map(Outside::Directory) else {
            return self.answer(request).await.map(drop);
        };
        if !detours.peers_for(service).is_empty() {
            // The application then connects and binds again, as it does when a node has died.
            if request.is_query() && self.identity.as_ref().is_some_and(|it| it.relay.is_some()) {
                return Err(Dropped::Detour);
            }
            if request.is_bind() {
                let _in_progress = self.front.drain.note_login();
                if let Some(remote) = RemoteBind::begin(detours, service, &received, &mut self.stream).await? {
                    self.remote = remote.is_bound().then_some(remote);
                    return Ok(());
                }
            }
        }
        if detours.watch(service, self.answer(request)).await? == LdapResult::NO_DIRECTORY.code {
            detours.suspect(service);
        }
        Ok(())
    }

    /// Returns the result code.
    async fn answer(&mut self, request: &Request<'_>) -> Result<u8, Dropped> {
        let client = self.front.client_at(self.source).ok_or(Dropped::UnknownClient)?;
        // Even a bind that fails ends the previous one (RFC 4511 §4.2.1).
        if request.is_bind() {
            self.identity = None;
        }
        let check = |validity: &Validity| validity.check(&*self.front.replica, client.id, self.front.clock.now_ms());
        if let Some(identity) = &self.identity {
            check(&identity.validity)?;
        }
        let _in_progress = request.is_bind().then(|| self.front.drain.note_login());
        let (code, response) = match &mut self.identity {
            Some(Identity {
                relay: Some(relay),
                validity,
                ..
            }) if request.is_query() => {
                relay
                    .forward(self.front, request, &mut self.stream, || check(validity))
                    .await?
            }
            _ => match self.perform(request, &client).await {
                Ok(response) => (0, response),
                Err(result) => (result.code, result.encode(request)),
            },
        };
        let labels = [request.operation.into_str(), &code.to_string()];
        self.front.metrics.requests.with_label_values(&labels).inc();
        send(&mut self.stream, &response).await?;
        Ok(code)
    }

    /// Performs a request that does not go to the directory, and returns the response.
    async fn perform(&mut self, request: &Request<'_>, client: &Arc<Client>) -> Result<Vec<u8>, LdapResult> {
        let options = client.ldap.as_deref().ok_or(LdapResult::UNAVAILABLE)?;
        match &request.operation {
            Operation::Search | Operation::Compare if self.identity.is_some() => Err(LdapResult::NO_SEARCHES),
            Operation::Search | Operation::Compare => Err(LdapResult::BIND_FIRST),
            Operation::Unsupported(result) => Err(*result),
            _ if request.has_critical_control => Err(LdapResult::UNKNOWN_CONTROL),
            Operation::Bind { name: [], password: [] } => Ok(LdapResult::SUCCESS.encode(request)),
            Operation::Bind { .. } if !self.is_protected && !options.allows_plaintext => Err(LdapResult::TLS_REQUIRED),
            Operation::Bind { name, password } => {
                let ticket =
                    self.front
                        .authenticator
                        .ticket_of((client, self.source), (name, None), Instant::now(), None);
                let bind = Box::pin(self.front.bind(client, options, self.source, name, password));
                self.identity = Some(on_behalf_of(ticket, bind).await?);
                Ok(LdapResult::SUCCESS.encode(request))
            }
            Operation::RootDse { attributes } => {
                let directory = options.directory.and_then(|id| self.front.directory(id).ok());
                Ok(response::root_dse(
                    request,
                    attributes,
                    directory.as_ref().map(|(_, it)| it.base()),
                ))
            }
            Operation::WhoAmI => Ok(response::who_am_i(
                request,
                self.identity.as_ref().map_or("", |it| &it.name),
            )),
            Operation::StartTls if self.is_protected => Err(LdapResult::TLS_STARTED),
            Operation::StartTls => Ok(response::start_tls(request)),
            Operation::Unbind | Operation::Abandon => Ok(Vec::new()),
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncWriteExt, duplex};
    use tokio::time::{Instant, sleep};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_request_that_trickles_in_does_not_extend_the_idle_time() {
        for (is_bound, idle) in [(false, limits::ANONYMOUS_IDLE), (true, limits::IDLE)] {
            let ((mut application, mut stream), start) = (duplex(64), Instant::now());
            tokio::spawn(async move {
                while application.write_u8(0x30).await.is_ok() {
                    sleep(idle / 4).await;
                }
            });
            assert_eq!(next_message(&mut stream, is_bound).await, Err(Dropped::Idle));
            assert_eq!(start.elapsed(), idle);
        }
    }
}
