//! Handles requests to a running node from its own process: a reload, and the check of the systemd watchdog (ADR 46).

pub mod limits;
mod reload;

use std::convert::Infallible;

use parking_lot::Mutex;
use quorate_raft::Raft;
use tokio::sync::{mpsc, oneshot};

pub use self::reload::{Reloadable, needs_restart};
use super::BootError;
use crate::config::Config;

/// Reaches the node of this process, from its start until it begins to stop.
#[derive(Default)]
pub struct Remote(Mutex<Option<mpsc::Sender<Order>>>);

enum Order {
    Reload(Box<Config>, oneshot::Sender<Result<(), BootError>>),
    Pulse(oneshot::Sender<()>),
}

impl Remote {
    /// Applies the settings that need no restart: all of them, or none.
    ///
    /// # Errors
    /// A file that they name is unusable, or no node is running.
    pub async fn reload(&self, config: Config) -> Result<(), BootError> {
        let answer = self.order(|answer| Order::Reload(Box::new(config), answer)).await;
        answer.unwrap_or_else(|| {
            Err(BootError::Unavailable(
                "the node is not running yet or is stopping; reload again when it is ready".to_owned(),
            ))
        })
    }

    /// Returns unless the node hangs. It needs neither a quorum nor the disk: a restart would bring back neither.
    pub async fn pulse(&self) {
        self.order(Order::Pulse).await;
    }

    async fn order<T>(&self, order: impl FnOnce(oneshot::Sender<T>) -> Order) -> Option<T> {
        let orders = self.0.lock().clone()?;
        let (answer, answered) = oneshot::channel();
        orders.send(order(answer)).await.ok()?;
        answered.await.ok()
    }

    /// Carries out orders for as long as it is polled.
    pub(super) async fn obey(&self, raft: &Raft, mut parts: Reloadable<'_>) -> Infallible {
        let (sender, mut orders) = mpsc::channel(1);
        *self.0.lock() = Some(sender);
        loop {
            // Whoever asked may be gone by the time of the answer.
            match orders.recv().await.expect("invariant: `self` keeps the sender") {
                Order::Reload(config, answer) => {
                    let _ = answer.send(parts.reload(&config).await);
                }
                Order::Pulse(answer) => {
                    raft.pulse().await;
                    let _ = answer.send(());
                }
            }
        }
    }
}
