//! Stores the serial numbers of revocation lists, and the results of downloads.
//!
//! Any node issues [`StoreSerials`], before the change or the download that refers to the block. The leader issues
//! [`NoteCrlDownload`]. Neither is audited, or changes a revision.

use std::{collections::BTreeSet, sync::Arc};

use minicbor::{Decode, Encode};
use quorate_message::Message;

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        configured::{CrlHeader, Registered, SerialBlock, SerialBlockId, Settings, TlsProfile, TlsProfileId},
        event::{ClusterEvent, Event},
        state::State,
    },
    values::{
        level::Level,
        outcome::{Field, Refusal},
    },
};

/// Stores a block, and removes those that are no longer used.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct StoreSerials {
    #[n(0)]
    pub block: SerialBlock,
}

/// A download has brought other lists, or another problem than the previous one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NoteCrlDownload {
    #[n(0)]
    pub profile: TlsProfileId,
    #[n(1)]
    pub url: Box<str>,
    /// An edition that is not newer than the stored one is ignored.
    #[n(2)]
    pub lists: Vec<CrlHeader>,
    #[n(3)]
    pub problem: Option<Message>,
}

impl StoreSerials {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        Refusal::Invalid(Field::Certificate).unless(self.block.is_valid())?;
        let (id, unused) = (self.block.id(), unused_blocks(state, now_ms));
        let others = state.serial_blocks().iter();
        let others = others.filter(|(other, _)| **other != id && !unused.contains(*other));
        let blocks = others.map(|(_, (_, block))| &**block).chain([&self.block]);
        // A small block counts as a larger one, which limits the number of blocks too.
        let serials = blocks.map(|block| block.digests().len().max(limits::BLOCK_SERIALS / 16));
        Refusal::LimitReached.unless(serials.sum::<usize>() <= limits::STORED_SERIALS)?;
        let block = Arc::new(self.block.clone());
        let stored = ClusterEvent::SerialsStored { block, now_ms, unused };
        Ok(Decided::done(state.revision(), vec![Event::Cluster(stored)]))
    }
}

fn unused_blocks(state: &State, now_ms: u64) -> BTreeSet<SerialBlockId> {
    // Undoing a pending change can bring back a list.
    if state.pending().next().is_some() {
        return BTreeSet::new();
    }
    let lists = state.tls_profiles().flat_map(|profile| profile.crl_headers());
    let used = BTreeSet::from_iter(lists.flat_map(|list| list.blocks.iter().copied()));
    let blocks = state.serial_blocks().iter();
    let old = blocks.filter(|(_, (stored_ms, _))| now_ms.abs_diff(*stored_ms) > limits::UNUSED_BLOCK_MS);
    old.map(|(id, _)| *id).filter(|id| !used.contains(id)).collect()
}

impl NoteCrlDownload {
    pub(crate) fn required_level(&self) -> Level {
        let levels = self.lists.iter().map(CrlHeader::required_level);
        levels.fold(Level::FOURTH, Level::max)
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let mut profile = TlsProfile::clone(state.tls_profile(self.profile).ok_or(Refusal::NotFound)?);
        let mut urls = profile.settings.crl_urls.iter_mut();
        let url = urls.find(|it| it.url == self.url).ok_or(Refusal::NotFound)?;
        let new = self.lists.iter().filter(|list| url.lacks(list));
        let is_complete = new
            .flat_map(|list| &list.blocks)
            .all(|id| state.serial_block(*id).is_some());
        Refusal::Stale.unless(is_complete)?;
        url.store(&self.lists, now_ms / 1_000);
        url.problem.clone_from(&self.problem);
        profile.settings.check(state).refuse()?;
        Ok(Decided::done(state.revision(), vec![TlsProfileId::saved(profile)]))
    }
}
