//! Notes that the cluster has run for a while. Issued by the leader, which measures that without the wall clock.
//!
//! The entry also keeps the log's time current in an idle cluster, so that only a jump leaves a long gap.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        state::State,
    },
};

/// Raises the running time, by at most [`limits::RUNNING_TIME_STEP_MS`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct NoteRunningTime {
    /// The new total, so that a repeated proposal adds nothing.
    #[n(0)]
    pub running_ms: u64,
}

impl NoteRunningTime {
    pub(crate) fn decide(self, state: &State) -> Decided {
        let most_ms = state.running_ms().saturating_add(limits::RUNNING_TIME_STEP_MS);
        let running_ms = self.running_ms.clamp(state.running_ms(), most_ms);
        let noted = Event::Cluster(ClusterEvent::RunningTimeNoted { running_ms });
        Decided::done(state.revision(), vec![noted])
    }
}
