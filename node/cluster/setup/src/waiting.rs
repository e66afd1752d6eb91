//! Waits until an empty data directory has a node, and runs the orders of the setup pages in the meantime.

use std::path::Path;

use async_trait::async_trait;
use quorate_console::setup::{Cause, Founded, Founder, NotFounded, Order};
use quorate_storage::{DataDir, DataDirError};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{sleep, timeout};

use crate::{is_vacant, limits};

/// Receives what the setup pages order through the [`SetupQueue`].
pub struct Waiting {
    orders: mpsc::Receiver<(Order, Answer)>,
    hand_over: HandOver,
}

impl Waiting {
    pub fn new() -> (Waiting, SetupQueue) {
        let (sender, orders) = mpsc::channel(1);
        let (hand_over, started) = watch::channel(false);
        let hand_over = HandOver(hand_over);
        (
            Waiting { orders, hand_over },
            SetupQueue {
                orders: sender,
                started,
            },
        )
    }

    /// Returns when an order or a command has created the node, or with `None` if `stop` completes first.
    pub async fn until_node(
        mut self,
        data_dir: &Path,
        mut stop: impl Future<Output = ()> + Unpin,
        carry_out: impl AsyncFn(Order) -> Result<Founded, NotFounded>,
    ) -> Option<HandOver> {
        // Each order runs alone and to its end, so that neither a closed browser nor a signal leaves half a node.
        loop {
            tokio::select! {
                () = &mut stop => return None,
                Some((order, answer)) = self.orders.recv() => {
                    let result = if is_vacant(data_dir) { carry_out(order).await } else { Err(taken()) };
                    if let Err(refused) = &result {
                        tracing::warn!(why = refused.detail, "the setup could not create the node");
                    }
                    let _ = answer.send(result);
                }
                () = sleep(limits::LOOK) => {}
            }
            if has_node(data_dir) {
                return Some(self.hand_over);
            }
        }
    }
}

/// Holds back the answer to the browser that has ordered the node, so that its next request finds the node.
#[derive(Default)]
pub struct HandOver(watch::Sender<bool>);

impl HandOver {
    /// The node listens.
    pub fn complete(self) {
        self.0.send_replace(true);
    }
}

/// Whether a node was made, and its maker has let go of it. What else is wrong with it, its start will say.
fn has_node(data_dir: &Path) -> bool {
    !matches!(
        DataDir::open(data_dir),
        Err(DataDirError::Missing { .. } | DataDirError::Locked { .. })
    )
}

fn taken() -> NotFounded {
    NotFounded {
        cause: Cause::Taken,
        detail: "the data directory is no longer empty".to_owned(),
    }
}

type Answer = oneshot::Sender<Result<Founded, NotFounded>>;

/// Takes orders from the pages to the waiting loop.
pub struct SetupQueue {
    orders: mpsc::Sender<(Order, Answer)>,
    started: watch::Receiver<bool>,
}

#[async_trait]
impl Founder for SetupQueue {
    async fn found(&self, order: Order) -> Result<Founded, NotFounded> {
        let (answer, answered) = oneshot::channel();
        // If the loop has ended, `answer` is dropped.
        let _ = self.orders.send((order, answer)).await;
        let result = answered.await;
        if !matches!(result, Ok(Err(_))) {
            let _ = timeout(limits::HAND_OVER, self.started.clone().changed()).await;
        }
        result.unwrap_or_else(|_| Err(taken()))
    }
}
