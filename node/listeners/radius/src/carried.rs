//! The attributes that reply rules add to an accept. What cannot be sent is left out, with a line in the log: a user
//! without a VLAN can still call somebody, and a broken packet helps nobody.

use std::time::Instant;

use quorate_core::reply;
use quorate_radius::{Reply, ReplyTo, SharedSecret};

use crate::drops::Line;

/// Adds the attributes in their order, as far as they fit. Returns what is left out, with the reasons.
pub(crate) fn add(reply: &mut Reply, carried: &reply::Reply, to: &ReplyTo, secret: &SharedSecret) -> Vec<String> {
    let known_before = carried.left_out.iter();
    let mut left_out: Vec<String> = known_before
        .map(|one| format!("{} {} (reply rule {})", one.attribute, one.why, one.rule))
        .collect();
    for sent in &carried.attributes {
        let definition = &sent.definition;
        if let Err(why) = reply.try_add(to, secret, definition.vendor, definition.number, &sent.value) {
            left_out.push(format!("{}: {why} (reply rule {})", definition.name(), sent.rule));
        }
    }
    left_out
}

/// Logs what accepts lack, at the same limited rate as dropped datagrams.
pub(crate) struct LeftOutLog {
    started: Instant,
    line: Line,
}

impl LeftOutLog {
    pub(crate) fn new() -> Self {
        Self {
            started: Instant::now(),
            line: Line::default(),
        }
    }

    pub(crate) fn note(&self, left_out: &[String], client: &str) {
        if left_out.is_empty() {
            return;
        }
        if let Some(suppressed) = self.line.due(self.started.elapsed().as_millis()) {
            let what = left_out.join("; ");
            tracing::warn!(client, suppressed, "attributes left out of an accept: {what}");
        }
    }
}
