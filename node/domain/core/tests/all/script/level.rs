//! `raise to=LEVEL [by=TOKEN]`, and the states that scripts begin with at each level.

use quorate_core::{Command, Level, NodeId, State, command::RaiseLevel};

use super::{World, words::Words};

impl World {
    pub fn raise(&mut self, words: &Words) {
        let actor = words.key("by").map(|_| self.actor(words));
        self.apply_and_say(&Command::RaiseLevel(RaiseLevel {
            actor,
            node: NodeId(1),
            to: Level(words.number("to", 2) as u16),
        }));
    }
}

/// The state before the first command, in a cluster of this level.
pub fn nothing_at(level: Level) -> State {
    let mut rows: Vec<_> = State::new().rows().collect();
    if level > Level::FIRST {
        rows.push((vec![0], vec![level.0 as u8]));
    }
    State::from_rows(rows).unwrap()
}
