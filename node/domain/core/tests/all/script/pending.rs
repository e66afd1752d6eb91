//! Pending changes in scripts.

use quorate_core::{Command, NodeId, PendingId, command::*};

use super::{
    World, admin, show,
    words::{Words, duration_ms, id},
};

impl World {
    /// `try first 60s disable-rule guests by=script`, `confirm first`, `take-back first by=script`, `overdue first`.
    /// `apply` is like `try`, for several changes; with `version=old` they were staged on another configuration.
    pub fn pending(&mut self, verb: &str, rest: &str) {
        let (name, rest) = rest.split_once(' ').unwrap_or((rest, ""));
        let pending = PendingId(id(name));
        let node = NodeId(1);
        let (within, line) = match verb {
            "try" | "apply" => rest.split_once(' ').unwrap(),
            _ => ("0s", rest),
        };
        let words = Words::parse(line);
        let request = self.fingerprint(&words);
        let actor = self.actor(&words);
        let command = match verb {
            "try" => Command::TryChange(TryChange {
                request,
                actor,
                node,
                change: admin::change(self, &words),
                pending,
                within_ms: duration_ms(within),
            }),
            "apply" => Command::ApplyConfiguration(ApplyConfiguration {
                staged: Administer {
                    request,
                    actor,
                    node,
                    changes: line
                        .split(" ; ")
                        .map(|it| admin::change(self, &Words::parse(it)))
                        .collect(),
                },
                version: match line.contains("version=old") {
                    true => request,
                    false => quorate_core::configuration::version(&self.state),
                },
                confirmation: Some((pending, duration_ms(within))),
            }),
            "confirm" => Command::ConfirmChange(ConfirmChange {
                request,
                actor,
                node,
                pending,
            }),
            "take-back" => Command::TakeBack(TakeBack {
                request,
                actor,
                node,
                pending,
            }),
            _ => Command::TakeBackOverdue(TakeBackOverdue { node, pending }),
        };
        self.apply_and_say(&command);
    }

    /// The pending changes, and how long each still waits.
    pub fn show_pending(&self) -> Option<String> {
        let line = |pending: &quorate_core::Pending| {
            let left_ms = pending.until_ms as i64 - self.now_ms as i64;
            let (kind, object, name) = (pending.kind.into_str(), pending.object(), &pending.name);
            format!("{kind} {object} {name}, {left_ms} ms left, by {:?}", pending.actor)
        };
        show::joined(self.state.pending().map(|pending| line(pending)), "\n")
    }

    /// All rules, in their order.
    pub fn show_rules(&self) -> Option<String> {
        let line = |rule: &quorate_core::Rule| {
            let (name, position, enabled) = (&rule.name, rule.position, rule.enabled);
            let (then, revision) = (&rule.then, rule.revision);
            format!("{position} {name} enabled={enabled} {then:?} revision={revision}")
        };
        show::joined(self.state.rules().map(|rule| line(rule)), "\n")
    }
}
