//! The serial numbers of revocation lists. Profiles with the same list share its blocks.

use std::{collections::BTreeSet, sync::Arc};

use imbl::OrdMap;

use crate::stored::{
    configured::{SerialBlock, SerialBlockId},
    state::State,
};

/// Each block with the time at which it was last stored.
pub(crate) type SerialBlocks = OrdMap<SerialBlockId, (u64, Arc<SerialBlock>)>;

impl State {
    /// A block that a revocation list refers to.
    pub fn serial_block(&self, id: SerialBlockId) -> Option<&Arc<SerialBlock>> {
        self.serial_blocks.get(&id).map(|(_, block)| block)
    }

    pub(crate) fn serial_blocks(&self) -> &SerialBlocks {
        &self.serial_blocks
    }

    pub(crate) fn put_serial_block(&mut self, block: Arc<SerialBlock>, stored_ms: u64) {
        self.serial_blocks.insert(block.id(), (stored_ms, block));
    }

    pub(crate) fn drop_serial_blocks(&mut self, ids: &BTreeSet<SerialBlockId>) {
        for id in ids {
            self.serial_blocks.remove(id);
        }
    }
}
