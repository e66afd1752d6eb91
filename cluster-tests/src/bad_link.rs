//! The ways in which the line of one node can be bad rather than dead.

use std::time::Duration;

use crate::dice::Dice;
use crate::relay::{Conditions, Relay};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Default, strum::EnumIter)]
pub enum BadLink {
    /// Datagrams overtake each other and arrive twice.
    #[default]
    Shuffled,
    /// Datagrams arrive in bursts, together with their retransmissions.
    LateBursts,
    /// All datagrams are lost for a moment, again and again.
    LossBursts,
    Narrow,
    /// Large packets vanish.
    BlackHole,
    /// A NAT device forgets its mappings.
    NewPorts,
}

impl BadLink {
    /// Description for reports.
    pub fn words(self) -> &'static str {
        match self {
            Self::Shuffled => "one node's line: datagrams duplicated and reordered",
            Self::LateBursts => "one node's line: datagrams delivered in late bursts",
            Self::LossBursts => "one node's line: bursts of loss",
            Self::Narrow => "one node's line: 32 to 512 kbit/s",
            Self::BlackHole => "one node's line: large packets dropped",
            Self::NewPorts => "one node's NAT ports changed",
        }
    }

    /// Starts it on the links between `node` and all other members.
    pub fn begin(self, relay: &Relay, node: usize, members: usize, dice: &mut Dice) {
        let mut conditions = Conditions::default();
        match self {
            Self::Shuffled => {
                conditions.jitter = Duration::from_millis(dice.of(3..100));
                (conditions.duplicate_percent, conditions.reorder_percent) = (25, 25);
            }
            Self::LateBursts => conditions.late_bursts = true,
            Self::LossBursts => conditions.flaps = Some([0; 2].map(|_| Duration::from_millis(dice.of(50..1_500)))),
            Self::Narrow => conditions.kilobits_per_second = *dice.pick(&[32, 64, 128, 512]),
            // Below QUIC's minimum, or only below what a connection has discovered.
            Self::BlackHole => conditions.largest_bytes = *dice.pick(&[576, 1_200, 1_300]),
            Self::NewPorts => relay.change_ports(node),
        }
        relay.set_around(node, members, conditions);
    }
}
