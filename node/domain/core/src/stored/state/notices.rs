//! The notices that wait to be sent.

use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::state::State,
    values::ids::{CodeId, Sealed},
};

/// One message.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Notice {
    /// Random.
    #[n(0)]
    pub id: CodeId,
    /// Its address and what it says. Only the nodes that send messages read it.
    #[n(1)]
    pub content: Sealed,
}

impl State {
    /// The notices that wait, the oldest first.
    pub fn notices(&self) -> impl DoubleEndedIterator<Item = CodeId> + '_ {
        self.memory.notices.keys_by_expiry().map(CodeId)
    }

    /// How many notices wait.
    pub fn notice_count(&self) -> usize {
        self.memory.notices.len()
    }

    /// The content of a notice that waits.
    pub fn notice(&self, id: CodeId) -> Option<&Sealed> {
        self.memory.notices.find(&id.0)
    }

    /// A full queue never stops a change. The oldest notice gives way, and the node that proposed the change logs that.
    pub(crate) fn queue_notice(&mut self, notice: &Notice) {
        let (expires_ms, notices) = (
            self.stamp.ms.saturating_add(limits::NOTICE_MS),
            &mut self.memory.notices,
        );
        notices.insert(notice.id.0, notice.content.clone(), expires_ms);
        if notices.len() > limits::NOTICES {
            notices.prune(u64::MAX, 1);
        }
    }
}
