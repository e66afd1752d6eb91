//! `key step=switch|reseal|retire|cleaned|unsealed to=N [by=TOKEN] [holder=NODE] [from=backup]`.
//!
//! The first four bytes of a value name its key, so the keys here are `~k1:`, `~k2:` …, which sort after all clear text.

use quorate_core::{
    Command, NodeId, Sealed,
    command::{KeepKey, KeyStep, Resealed},
};

use super::{
    World,
    words::{Words, duration_ms},
};

impl World {
    pub fn key(&mut self, words: &Words) {
        let prefix = [b'~', b'k', b'0' + words.number("to", 1) as u8, b':'];
        let (node, key) = (NodeId(1), u32::from_be_bytes(prefix));
        let step = match words.key("step").unwrap() {
            "switch" => KeyStep::Switch {
                actor: self.actor(words),
                holders: [NodeId(words.number("holder", 1))].into(),
                grace_ms: words.key("grace").map_or(0, duration_ms),
            },
            "reseal" => {
                let seen = words.key("from").and(self.backup.as_ref()).unwrap_or(&self.state);
                let values = seen.not_sealed_by(key).map(|(place, former)| Resealed {
                    place,
                    former: former.digest(),
                    sealed: Sealed::from([&prefix[..], former.as_bytes()].concat()),
                });
                KeyStep::Reseal(values.collect())
            }
            "retire" => KeyStep::Retire,
            "cleaned" => KeyStep::Cleaned,
            "unsealed" => KeyStep::Unsealed(self.actor(words), node),
            other => panic!("no such step: {other}"),
        };
        self.apply_and_say(&Command::KeepKey(KeepKey { node, key, step }));
        let Some(keys) = self.state.keys() else { return };
        let left = self.state.not_sealed_by(keys.current);
        let left = Vec::from_iter(left.map(|(_, sealed)| String::from_utf8_lossy(sealed.as_bytes())));
        let (rotating, clean) = (keys.is_rotating(), keys.clean.len());
        let line = format!("rotating: {rotating}, clean nodes: {clean}, left: {left:?}");
        self.say(line);
    }
}
