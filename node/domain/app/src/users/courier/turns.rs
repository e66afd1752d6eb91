//! Turns at gateways that take only so many messages at a time, from all nodes together.
//!
//! The log grants the turns (`quorate_core::command::HoldTurn`), as only it sees the messages of every node. A node
//! holds a turn for as long as one message may be on its way, and gives it back. The turn of a node that died ends by
//! itself, later than any message that was sent with it: the log holds it for longer than [`Turn::until`] says.
//!
//! The messages of one node wait in a line, so that only the first of them asks the log.
//!
//! Caveats
//! - A turn that is given back late, or not at all, keeps others waiting, but lets no one through.
//! - A process that stands still, as in a virtual machine that is being moved, cannot hang up when its turn ends. If it
//!   stands still for longer than the turn lasts in the log, the provider sees one connection too many.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use quorate_core::command::HoldTurn;
use quorate_core::{Command, GatewayId, NodeId, Outcome, Refusal};
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout_at};

use crate::limits;
use crate::ports::propose::propose_until_known;
use crate::ports::{Entropy, ProposeError, Replica, random};

/// Takes turns for the messages of one node.
pub struct Turns {
    replica: Arc<dyn Replica>,
    entropy: Arc<dyn Entropy>,
    node: NodeId,
    lines: Mutex<HashMap<GatewayId, Arc<Line>>>,
}

/// The messages of this node that wait for a turn at one gateway.
#[derive(Default)]
struct Line {
    first: tokio::sync::Mutex<()>,
    /// Whether the log did not answer the last time that it was asked.
    is_cut_off: AtomicBool,
}

/// A turn, which is given back when it is dropped.
pub struct Turn {
    /// When the message must no longer be on its way; none if the gateway has no limit.
    pub until: Option<Instant>,
    held: Option<HeldTurn>,
}

struct HeldTurn {
    replica: Arc<dyn Replica>,
    command: HoldTurn,
}

/// Why there is no turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoTurn {
    /// All are taken.
    Taken,
    /// The log did not answer, so no one knows.
    Unanswered,
}

impl Turns {
    #[must_use]
    pub fn new(replica: Arc<dyn Replica>, entropy: Arc<dyn Entropy>, node: NodeId) -> Self {
        Self {
            replica,
            entropy,
            node,
            lines: Mutex::default(),
        }
    }

    /// Waits until the deadline for a turn that lasts as long as `lasts`.
    ///
    /// # Errors
    /// [`NoTurn`].
    pub async fn take(&self, gateway: GatewayId, lasts: Duration, deadline: Instant) -> Result<Turn, NoTurn> {
        if !self.is_limited(gateway) {
            return Ok(Turn {
                until: None,
                held: None,
            });
        }
        let line = self.lines.lock().entry(gateway).or_default().clone();
        let Ok(_first) = timeout_at(deadline, line.first.lock()).await else {
            return Err(match line.is_cut_off.load(Ordering::Relaxed) {
                true => NoTurn::Unanswered,
                false => NoTurn::Taken,
            });
        };
        let mut applied = self.replica.applied();
        // Turns that end by themselves are no news, so the log is asked now and then in any case.
        let mut asks_anyway = false;
        loop {
            applied.mark_unchanged();
            if asks_anyway || self.may_have_turn(gateway) {
                let asked = self.ask(gateway, lasts, deadline).await;
                let is_cut_off = matches!(asked, Err(NoTurn::Unanswered));
                line.is_cut_off.store(is_cut_off, Ordering::Relaxed);
                if !matches!(asked, Err(NoTurn::Taken)) {
                    return asked;
                }
            }
            let next = deadline.min(Instant::now() + limits::TURN_RETRY);
            asks_anyway = match timeout_at(next, applied.changed()).await {
                Ok(Ok(())) => false,
                Ok(Err(_)) => return Err(NoTurn::Unanswered),
                Err(_) => true,
            };
            if Instant::now() >= deadline {
                return Err(NoTurn::Taken);
            }
        }
    }

    /// Proposes a turn.
    async fn ask(&self, gateway: GatewayId, lasts: Duration, deadline: Instant) -> Result<Turn, NoTurn> {
        let lasts_in_log = lasts + limits::TURN_MARGIN;
        let command = HoldTurn {
            gateway,
            turn: u64::from_be_bytes(random(&*self.entropy)),
            node: self.node,
            lasts_ms: lasts_in_log.as_millis().try_into().unwrap_or(u64::MAX),
        };
        // Counted from before the log could know of it.
        let begun = Instant::now();
        let deadline = deadline.min(begun + limits::TURN_ANSWER);
        let proposed = propose_until_known(&*self.replica, &Command::HoldTurn(command.clone()), deadline).await;
        // If the outcome is unknown, it may have been granted: dropped here, it is given back unused.
        let turn = Turn {
            until: Some(begun + lasts),
            held: Some(HeldTurn {
                replica: self.replica.clone(),
                command,
            }),
        };
        match proposed.map(|proposed| proposed.outcome) {
            Ok(Outcome::Refused(refusal)) => {
                turn.forget();
                Err(match refusal {
                    Refusal::LimitReached => NoTurn::Taken,
                    // The gateway was deleted, or this node is about to learn of a change.
                    _ => NoTurn::Unanswered,
                })
            }
            Ok(_) => Ok(turn),
            Err(ProposeError::Unknown) => Err(NoTurn::Unanswered),
            Err(
                ProposeError::NoLeader
                | ProposeError::Overloaded
                | ProposeError::DiskFull
                | ProposeError::Behind { .. },
            ) => {
                turn.forget();
                Err(NoTurn::Unanswered)
            }
        }
    }

    fn is_limited(&self, gateway: GatewayId) -> bool {
        let state = self.replica.state();
        state.gateway(gateway).is_some_and(|gateway| gateway.at_once.is_some())
    }

    fn may_have_turn(&self, gateway: GatewayId) -> bool {
        let state = self.replica.state();
        state.gateway(gateway).is_none_or(|gateway| state.has_turn(gateway))
    }
}

impl Turn {
    /// Drops a turn that was not granted.
    fn forget(mut self) {
        self.held = None;
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        // Without a runtime, the node is stopping: the turn ends by itself.
        if let (Some(held), Ok(runtime)) = (self.held.take(), Handle::try_current()) {
            runtime.spawn(held.give_back());
        }
    }
}

impl HeldTurn {
    async fn give_back(self) {
        let command = Command::HoldTurn(HoldTurn {
            lasts_ms: 0,
            ..self.command
        });
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        if let Err(error) = propose_until_known(&*self.replica, &command, deadline).await {
            tracing::debug!(%error, "a turn at a gateway was not given back; it ends by itself");
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::{Channel, Gateway, GatewaySettings, Level};
    use tokio::time::{advance, pause};

    use super::*;
    use crate::testing::{Fault, ROOT, World};

    const LASTS: Duration = Duration::from_secs(15);

    fn settings(at_once: Option<u16>) -> GatewaySettings {
        GatewaySettings {
            name: "provider".into(),
            channels: [Channel::Sms].into(),
            at_once,
            ..GatewaySettings::default()
        }
    }

    /// A cluster with a gateway that takes two messages at a time, and two of its nodes.
    async fn two_nodes() -> (World, Arc<Gateway>, [Turns; 2]) {
        let world = World::founded();
        world.raise_level_to(Level::SECOND);
        let created = world.admin.configured.create_gateway(ROOT, settings(Some(2)), b"{}");
        let gateway = created.await.unwrap();
        let nodes = [1, 2].map(|node| Turns::new(world.replica.clone(), world.entropy.clone(), NodeId(node)));
        pause();
        (world, gateway, nodes)
    }

    async fn take(node: &Turns, gateway: &Gateway) -> Result<Turn, NoTurn> {
        node.take(gateway.id, LASTS, Instant::now() + Duration::from_secs(5))
            .await
    }

    #[tokio::test]
    async fn all_nodes_together_hold_no_more_turns_than_there_are() {
        let (_world, gateway, [one, other]) = two_nodes().await;
        let first = take(&one, &gateway).await.unwrap();
        let second = take(&other, &gateway).await.unwrap();
        for node in [&one, &other] {
            assert_eq!(take(node, &gateway).await.err(), Some(NoTurn::Taken));
        }
        drop(second);
        let third = take(&one, &gateway).await;
        assert!(third.is_ok(), "a turn that was given back is free for every node");
        assert_eq!(take(&other, &gateway).await.err(), Some(NoTurn::Taken));
        drop((first, third));
    }

    #[tokio::test]
    async fn whoever_waits_gets_the_turn_that_is_given_back() {
        let (_world, gateway, [one, other]) = two_nodes().await;
        let held = [take(&one, &gateway).await.unwrap(), take(&one, &gateway).await.unwrap()];
        let (got, ()) = tokio::join!(take(&other, &gateway), async { drop(held) });
        assert!(got.is_ok());
    }

    #[tokio::test]
    async fn the_turn_of_a_dead_node_ends_later_than_its_message() {
        let (world, gateway, [one, other]) = two_nodes().await;
        let dead = [take(&one, &gateway).await.unwrap(), take(&one, &gateway).await.unwrap()];
        let until = dead[0].until.unwrap();
        // A dead node gives nothing back.
        dead.into_iter().for_each(Turn::forget);
        let pass = async |time: Duration| {
            advance(time).await;
            world.clock.advance_ms(time.as_millis() as u64);
        };
        pass(LASTS).await;
        assert!(Instant::now() >= until, "its message is no longer on its way");
        let early = take(&other, &gateway).await.err();
        assert_eq!(early, Some(NoTurn::Taken), "the clocks of leaders may differ");
        pass(limits::TURN_MARGIN).await;
        assert!(take(&other, &gateway).await.is_ok());
    }

    #[tokio::test]
    async fn without_a_quorum_no_turn_is_granted() {
        let (world, gateway, [one, _]) = two_nodes().await;
        world.replica.fail_next(std::iter::repeat_n(Fault::NoLeader, 10_000));
        let (first, second) = tokio::join!(take(&one, &gateway), take(&one, &gateway));
        assert_eq!([first.err(), second.err()], [Some(NoTurn::Unanswered); 2]);
        world.replica.take_faults();
        assert!(take(&one, &gateway).await.is_ok());
    }

    #[tokio::test]
    async fn without_a_limit_nothing_is_written() {
        let (world, gateway, [one, _]) = two_nodes().await;
        let change = world.admin.configured.change_gateway(ROOT, gateway.id, settings(None));
        change.await.unwrap();
        world.replica.take_commands();
        for _ in 0..3 {
            assert!(take(&one, &gateway).await.is_ok_and(|turn| turn.until.is_none()));
        }
        assert!(world.replica.take_commands().is_empty());
    }
}
