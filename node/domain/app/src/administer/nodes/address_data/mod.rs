//! Gives all nodes the same address data, without putting it into the log.
//!
//! One node coordinates a refresh: the leader if it is scheduled, otherwise the node that was asked. The coordinator
//! has one node read the file or URL, and then has the others copy the result from there. Each node also compares its
//! versions with the others regularly, so it catches up after a restart or when a coordinator has failed.
//!
//! Caveats: members are trusted, and a refresh is logged but not audited. Witnesses have no address data.

mod keeper;
mod survey;

use std::cmp::Reverse;
use std::sync::Arc;

use bytes::Bytes;
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};
use quorate_core::{Actor, AddressSource, AddressSourceId, Configured, NodeId};
use quorate_message::{Message, msg};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

pub use self::survey::{AddressSurvey, CopyState, SourceState};
use super::{NodeRequest, Nodes};
use crate::{AddressReport, AddressStore, AdminError, CopyVersion, SourceReport, limits};

#[derive(Encode, Decode)]
pub(super) enum AddressRequest {
    #[n(0)]
    Report,
    /// When the node's file for this source was last changed.
    #[n(1)]
    Modified(#[n(0)] AddressSourceId),
    /// Starts to read the file or URL, for this generation.
    #[n(2)]
    Fetch(#[n(0)] AddressSourceId, #[n(1)] u64),
    /// Starts to copy the newest version from another node.
    #[n(3)]
    CatchUp(#[n(0)] AddressSourceId),
    /// A part of this version's content, from an offset.
    #[n(4)]
    Piece(#[n(0)] AddressSourceId, #[n(1)] CopyVersion, #[n(2)] usize),
}

impl Nodes {
    /// Asks all members except witnesses about their address data. Needs no quorum.
    pub async fn address_survey(&self) -> AddressSurvey {
        let mut asked = JoinSet::new();
        for member in self.replica.status().members.into_iter().filter(|it| !it.witness) {
            let this = self.clone();
            asked.spawn(async move {
                let report = match member.release {
                    Some(_) => this.ask_addresses(member.id, AddressRequest::Report).await,
                    None => None,
                };
                (member, report)
            });
        }
        let mut nodes = asked.join_all().await;
        nodes.sort_by_key(|(member, _)| member.id);
        AddressSurvey { nodes }
    }

    /// Refreshes a source on all nodes, even a disabled one. A refresh that takes long continues after this returns.
    ///
    /// # Errors
    /// The actor may not change address sources.
    pub async fn refresh_address_source(&self, actor: Actor, source: Arc<AddressSource>) -> Result<(), AdminError> {
        actor.permit(&self.replica.state(), AddressSourceId::PERMISSION)?;
        if let Some(store) = self.host.address_store().filter(|_| source.is_fetched()) {
            tracing::info!(?actor, source = %source.name, "refreshing an address source at an administrator's request");
            let refresh = tokio::spawn(self.clone().coordinate(store, source));
            let _ = timeout(limits::ADDRESS_REFRESH_WAIT, refresh).await;
        }
        Ok(())
    }

    async fn coordinate(self, store: Arc<AddressStore>, source: Arc<AddressSource>) {
        let (id, _coordinating) = (source.id, store.coordinate(source.id));
        let survey = self.address_survey().await;
        // The time also outranks the versions of nodes that are down.
        let next = survey.newest(id).map_or(0, |it| it.generation.saturating_add(1));
        let generation = next.max(store.now_ms());
        let nodes = Vec::from_iter(survey.reports(id).map(|(member, _)| member.id));
        for node in self.fetchers(&source, nodes.clone()).await {
            let started: Option<()> = self.ask_addresses(node, AddressRequest::Fetch(id, generation)).await;
            let is_settled = self.finished(node, id).await.is_some_and(|report| {
                report.version.is_some_and(|version| version.generation >= generation)
                    || (started.is_some() && report.has_rejected_file())
            });
            if is_settled {
                break;
            }
        }
        for node in &nodes {
            let _: Option<()> = self.ask_addresses(*node, AddressRequest::CatchUp(id)).await;
        }
        for node in nodes {
            self.finished(node, id).await;
        }
    }

    /// The nodes that try in turn until one gets a file. For a URL these are all, because only some may reach it. For a
    /// file it is only the node with the newest one, so that a damaged file does not bring back an old one.
    async fn fetchers(&self, source: &AddressSource, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        let here = self.replica.status().node;
        nodes.sort_by_key(|node| *node != here);
        if source.file.is_none() {
            return nodes;
        }
        let mut files: Vec<(NodeId, Option<u64>)> = Vec::new();
        for node in nodes {
            files.push((
                node,
                self.ask_addresses(node, AddressRequest::Modified(source.id)).await,
            ));
        }
        let newest = files.into_iter().min_by_key(|(_, modified_ms)| Reverse(*modified_ms));
        Vec::from_iter(newest.map(|(node, _)| node))
    }

    /// Waits while a node works on a source, and returns its report afterwards.
    async fn finished(&self, node: NodeId, id: AddressSourceId) -> Option<SourceReport> {
        let deadline = Instant::now() + quorate_core::limits::ADDRESS_FETCH_DEADLINE;
        loop {
            let mut report: AddressReport = self.ask_addresses(node, AddressRequest::Report).await?;
            let source = report.sources.remove(&id)?;
            if !source.is_working || Instant::now() > deadline {
                return Some(source);
            }
            sleep(limits::ADDRESS_PROGRESS_INTERVAL).await;
        }
    }

    fn start_catch_up(&self, store: &Arc<AddressStore>, source: Arc<AddressSource>) {
        let copying = self.clone().copy_newest(store.clone(), source.id);
        store.start(source, copying);
    }

    /// None if this node already has the newest version.
    async fn copy_newest(
        self,
        store: Arc<AddressStore>,
        id: AddressSourceId,
    ) -> Result<Option<(CopyVersion, Bytes)>, Message> {
        let survey = self.address_survey().await;
        let Some(newest) = survey.newer_than(self.replica.status().node, id) else {
            return Ok(None);
        };
        if let Some(unchanged) = store.content(id, newest.digest) {
            return Ok(Some((newest, unchanged)));
        }
        for holder in survey.holders(id, newest) {
            if let Some(content) = self.copy_from(holder, id, newest).await {
                return Ok(Some((newest, content)));
            }
        }
        Err(msg::address_data_not_copied())
    }

    async fn copy_from(&self, node: NodeId, id: AddressSourceId, version: CopyVersion) -> Option<Bytes> {
        let size = (usize::try_from(version.bytes).ok()).filter(|size| *size <= limits::ADDRESS_FILE_BYTES)?;
        let mut content = Vec::with_capacity(size);
        while content.len() < size {
            let request = AddressRequest::Piece(id, version, content.len());
            let piece: Option<ByteVec> = self.ask_addresses(node, request).await;
            content.extend_from_slice(&piece.filter(|piece| !piece.is_empty())?);
        }
        Some(content.into())
    }

    async fn ask_addresses<T: for<'a> Decode<'a, ()>>(&self, node: NodeId, request: AddressRequest) -> Option<T> {
        let index = *self.replica.applied().borrow();
        let deadline = Instant::now() + limits::ADDRESS_ANSWER_DEADLINE;
        self.ask(node, NodeRequest::Addresses(index, request), deadline).await
    }

    pub(super) async fn answer_addresses(&self, index: u64, request: AddressRequest) -> Option<Vec<u8>> {
        let store = self.host.address_store()?;
        let deadline = Instant::now() + limits::ADDRESS_CATCH_UP;
        let is_current = self.replica.wait_applied(index, deadline).await.is_ok();
        // A node that is behind could read a file or URL that the source no longer has.
        let source = |id| self.replica.state().address_source(id).filter(|_| is_current).cloned();
        let answer = match request {
            AddressRequest::Report => minicbor::to_vec(store.report()),
            AddressRequest::Modified(id) => minicbor::to_vec(store.modified_ms(&*source(id)?).await?),
            AddressRequest::Fetch(id, generation) => {
                store.start_fetch(source(id)?, generation);
                minicbor::to_vec(())
            }
            AddressRequest::CatchUp(id) => {
                self.start_catch_up(&store, source(id)?);
                minicbor::to_vec(())
            }
            AddressRequest::Piece(id, version, offset) => {
                let content = store.content(id, version.digest)?;
                let piece = content.get(offset..)?.chunks(limits::ADDRESS_PIECE_BYTES).next()?;
                minicbor::to_vec(ByteVec::from(piece.to_vec()))
            }
        };
        answer.ok()
    }
}
