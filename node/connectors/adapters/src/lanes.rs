//! Limits the requests to each service separately, so that one that hangs does not hold up the others.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

pub(crate) struct Lanes {
    width: usize,
    in_use: Mutex<HashMap<String, Arc<Semaphore>>>,
}

impl Lanes {
    pub(crate) fn new(width: usize) -> Self {
        let in_use = Mutex::default();
        Self { width, in_use }
    }

    /// Waits for a place. The service's name must come from the settings, or users could add lanes.
    pub(crate) async fn enter(&self, service: &str) -> OwnedSemaphorePermit {
        let lane = {
            let mut lanes = self.in_use.lock();
            lanes.retain(|_, lane| Arc::strong_count(lane) > 1);
            let new = || Arc::new(Semaphore::new(self.width));
            lanes.entry(service.to_owned()).or_insert_with(new).clone()
        };
        lane.acquire_owned().await.expect("invariant: no lane is closed")
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[tokio::test]
    async fn a_full_lane_holds_up_only_its_own_service() {
        let lanes = Lanes::new(1);
        let _hanging = lanes.enter("a").await;
        for (service, has_room) in [("b", true), ("a", false)] {
            let entered = tokio::time::timeout(Duration::ZERO, lanes.enter(service)).await;
            assert_eq!(entered.is_ok(), has_room);
        }
    }
}
