//! Backups and restores in scripts: `back-up [by=TOKEN]`, `restore [audit=yes] [lowered=yes] [restricted=yes]
//! [cluster=NAME]`. With `gone=NAME [strict=yes]`, the backup stands for a surviving node.

use quorate_core::{
    Command, NodeId, Sealed, TokenId,
    audit::{AuditRecord, ChangeEntry},
    command::{BackUp, Genesis},
    restore::{self, LaterAudit, RecoveryDetails},
};

use super::{
    World, show,
    words::{Words, digest},
};

impl World {
    pub fn back_up(&mut self, words: &Words) {
        let actor = words.key("by").map(|_| self.actor(words));
        self.apply_and_say(&Command::BackUp(BackUp { actor, node: NodeId(1) }));
        self.backup = Some(self.state.clone());
    }

    /// The current state is the former cluster's. Its audit is taken into account if the script says so.
    pub fn restore(&mut self, words: &Words) {
        let backup = self.backup.clone().unwrap();
        let mut since = words.key("gone").map_or_else(LaterAudit::default, |gone| {
            LaterAudit::default().of_survivor(RecoveryDetails {
                gone: [gone.into()].into(),
                first_segment: 0,
                strict: words.has("strict"),
            })
        });
        if words.has("audit") {
            let from = backup.audit().next_seq();
            let records = self.state.audit().open_records().filter(|(seq, _)| *seq >= from);
            records.for_each(|(_, record)| since.take(&AuditRecord::from_bytes(record).unwrap()));
        }
        let founding = Genesis {
            cluster_id: digest(&words.or("cluster", "another cluster")),
            ca_cert: b"another certificate"[..].into(),
            ca_key: Sealed::from(b"another key".to_vec()),
            node: restore::first_node(&backup),
            node_name: "new".into(),
            site: "".into(),
            key_digest: [2; 32],
        };
        let restored = restore::restore(backup, &founding, self.now_ms, &since).unwrap();
        let names = |tokens: &[TokenId]| {
            let mut names = Vec::from_iter(tokens.iter().map(|id| &*restored.state.token(*id).unwrap().name));
            names.sort();
            names.join(" ")
        };
        let changes = |changes: &[ChangeEntry]| {
            let line = |change: &ChangeEntry| format!("{} {}", change.kind.into_str(), change.name);
            let mut said = Vec::from_iter(changes.iter().map(line));
            said.sort();
            said.join(", ")
        };
        let (node, taken_back) = (founding.node, restored.taken_back);
        self.say(format_args!("node {node} of another cluster; taken back: {taken_back}"));
        let (suspended, used_up) = (names(&restored.suspended), names(&restored.used_up));
        self.say(format_args!("suspended: {suspended}; used up: {used_up}"));
        let (again, undone) = (changes(&restored.withdrawn), changes(&restored.undone));
        self.say(format_args!("again: {again}; undone: {undone}"));
        let lost = restored.lost.iter().map(|it| format!("{} {}", it.kind, it.name));
        if let Some(lost) = show::joined(lost, ", ") {
            self.say(format_args!("lost: {lost}"));
        }
        let removed = restored
            .removed
            .iter()
            .map(|it| format!("{} {}", it.kind.into_str(), it.name));
        if let Some(removed) = show::joined(removed, ", ") {
            self.say(format_args!("removed: {removed}"));
        }
        let enrolled = restored
            .enrolled
            .iter()
            .map(|id| restored.state.user(*id).unwrap().name.to_string());
        if let Some(names) = show::joined(enrolled, " ").filter(|_| words.has("enrolled")) {
            self.say(format_args!("had a factor: {names}"));
        }
        let narrowed = restored.narrowed.iter();
        let narrowed = narrowed.map(|id| restored.state.application(*id).unwrap().name.to_string());
        if let Some(names) = show::joined(narrowed, " ") {
            self.say(format_args!("no more by password alone: {names}"));
        }
        if words.has("grace") {
            for id in &restored.grace_ended {
                self.say(format_args!("grace ended: {}", restored.state.user(*id).unwrap().name));
            }
        }
        if words.has("restricted") {
            self.say(format_args!("restricted: {}", changes(&restored.restricted)));
        }
        if words.has("lowered") {
            self.say(format_args!("lowered: {}", changes(&restored.lowered)));
        }
        self.state = restored.state;
    }
}
