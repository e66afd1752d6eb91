//! The turn to restart, and upgrades of machines.

use quorate_core::{
    Command,
    command::{Maintain, Maintenance, NodeOrder},
};

use super::{World, words::Words};

impl World {
    /// `maintain take turn=1 node=2`, `maintain end turn=1`, `maintain drain`, `maintain demote`, `maintain upgrade`.
    pub fn maintain(&mut self, words: &Words) {
        let step = match &*words.plain[0] {
            "take" => Maintenance::TakeTurn(words.number("turn", 1)),
            "end" => Maintenance::EndTurn(words.number("turn", 1)),
            "drain" => Maintenance::Order(NodeOrder::Drain),
            "promote" => Maintenance::Promote,
            "demote" => Maintenance::Demote,
            _ => Maintenance::Upgrade([7; 32]),
        };
        let (actor, node) = (self.actor(words), words.node());
        self.apply_and_say(&Command::Maintain(Maintain { actor, node, step }));
    }
}
