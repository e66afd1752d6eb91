//! Requests between nodes besides consensus: for audit segments, to evaluate a login, for detours, and for reports. The
//! first byte says which.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_app::Authenticator;
use quorate_app::detours::Detours;
use quorate_app::nodes::Nodes;
use quorate_core::NodeId;
use quorate_raft::PeerService;
use zeroize::Zeroizing;

use crate::archive::Archive;
use crate::peer::SegmentService;

/// What a request is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Topic {
    Segment = 1,
    Login = 2,
    /// A node's report, and orders to it.
    Node = 3,
    /// The certificates of the nodes.
    NodeCertificate = 12,
    /// The application key.
    Keys = 7,
    /// The certificate of the HTTPS listener.
    Certificate = 5,
    /// A file that the console of one node holds.
    Import = 6,
    /// The first audit segment that is still kept.
    FirstKept = 21,
    /// A packet of an EAP conversation that the other node owns.
    Eap = 79,
    /// Work at an outside service that the other node cannot reach.
    Detour = 80,
}

impl Topic {
    /// Encodes a request. It may have a password in it, so it is wiped after it was sent.
    pub fn question(self, about: &[u8]) -> Bytes {
        Bytes::from_owner(Zeroizing::new([&[self as u8], about].concat()))
    }
}

/// Answers other nodes.
pub struct PeerAnswers {
    others: Mutex<BTreeMap<u8, Arc<dyn PeerService>>>,
    segments: SegmentService,
    logins: OnceLock<Arc<Authenticator>>,
}

impl PeerAnswers {
    /// Answers requests for this archive's segments; logins are judged only after [`PeerAnswers::judge_with`].
    pub fn new(archive: Arc<Archive>) -> Arc<Self> {
        Arc::new(PeerAnswers {
            others: Mutex::default(),
            segments: SegmentService::new(archive),
            logins: OnceLock::new(),
        })
    }

    /// From now on, requests on this topic go to `service`, without their first byte.
    pub fn serve(&self, topic: Topic, service: Arc<dyn PeerService>) {
        self.others.lock().insert(topic as u8, service);
    }

    /// From now on, this node reports on itself and takes orders.
    pub fn report_with(&self, nodes: Arc<Nodes>) {
        self.serve(Topic::Node, Arc::new(NodeService(nodes)));
    }

    /// From now on, this node uses outside services for nodes that cannot reach them.
    pub fn help_with(&self, detours: Arc<Detours>) {
        self.serve(Topic::Detour, Arc::new(DetourService(detours)));
    }

    /// From now on, logins that other nodes pass on are judged too.
    pub fn judge_with(&self, logins: Arc<Authenticator>) {
        let _ = self.logins.set(logins);
    }
}

#[async_trait]
impl PeerService for PeerAnswers {
    async fn answer(&self, from: u64, request: Bytes) -> Bytes {
        let Some((topic, about)) = request.split_first() else {
            return Bytes::new();
        };
        let service = self.others.lock().get(topic).cloned();
        if let Some(service) = service {
            return service.answer(from, request.slice(1..)).await;
        }
        if *topic == Topic::Segment as u8 {
            return self.segments.answer(about).await;
        }
        if *topic == Topic::FirstKept as u8 {
            return self.segments.first_kept();
        }
        match self.logins.get() {
            Some(logins) if *topic == Topic::Login as u8 => logins.evaluate_forwarded(about).await.into(),
            _ => Bytes::new(),
        }
    }
}

struct NodeService(Arc<Nodes>);

#[async_trait]
impl PeerService for NodeService {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        self.0.answer(&request).await.into()
    }
}

struct DetourService(Arc<Detours>);

#[async_trait]
impl PeerService for DetourService {
    async fn answer(&self, from: u64, request: Bytes) -> Bytes {
        Bytes::from_owner(self.0.answer(NodeId(from), &request).await.0)
    }
}
