//! An isolated node in scripts. It is always node 1.
//!
//! - `isolation allow CLIENT [level=2] [for=3600s] [groups=…] [nodes=…] [by=…]`, `isolation renew`, `isolation unheard`.
//! - `isolation begin` forks the state. `isolation cluster` and `isolation node` choose where the next lines run.
//! - `isolation bar|unbar|unlock USER`, `isolation end`, `isolation restart`.
//! - `isolation hear` rebuilds the fork on the cluster's present state, and continues at the node.
//! - `isolation record [part=N] [lose=N]` commits the journal or its first entries, and `isolation return` also drops it.

use std::sync::Arc;

use quorate_core::{
    ClientId, Command, Configured, NodeId, Outcome, Refusal, State, UserId,
    audit::{IsolationAct, IsolationEntry},
    command::Administer,
    isolation::{
        Fork, IsolationId, IsolationLevel, IsolationOptions, JournalEntry, Premise, Prepared, RecordIsolation,
        RenewIsolation, Start,
    },
};

use super::{
    World,
    words::{Words, duration_ms, id},
};

const NODE: NodeId = NodeId(1);

#[derive(Clone)]
pub struct IsolatedNode {
    start: Start,
    base: Arc<State>,
    fork: Fork,
    journal: Vec<(JournalEntry, Option<Command>, Option<Premise>)>,
    /// The cluster's state, while lines run at the node.
    cluster: Option<State>,
}

impl World {
    pub fn isolation(&mut self, words: &Words) {
        let (user, uid) = (UserId(id(words.word(1))), 0);
        match words.word(0) {
            "allow" => self.allow_isolation(words),
            "renew" => {
                let terms = self.state.isolation_terms(NODE);
                self.apply_and_say(&Command::RenewIsolation(RenewIsolation { node: NODE, terms }));
            }
            "unheard" => {
                let unheard = self.state.unheard_of(self.state.revision(), self.now_ms);
                let left = |it: &quorate_core::isolation::Allowance| (it.until_ms() - self.now_ms) / 1_000;
                let nodes = Vec::from_iter(unheard.map(|it| format!("{} for {} s", it.name, left(it))));
                self.say(format_args!("may serve without the last change: {nodes:?}"));
            }
            "begin" => self.begin_isolation(),
            "cluster" => self.go_to_cluster(),
            "node" => self.go_to_node(),
            "bar" => self.act_in_isolation(IsolationAct::Barred { user, uid }),
            "unbar" => self.act_in_isolation(IsolationAct::Unbarred { user, uid }),
            "unlock" => self.act_in_isolation(IsolationAct::Unlocked { user, uid }),
            "end" => self.act_in_isolation(IsolationAct::Ended { uid }),
            "restart" => self.restart_in_isolation(words.has("without-commands")),
            "hear" => self.hear_in_isolation(),
            "record" => self.record_isolation(words),
            "return" => {
                self.record_isolation(words);
                self.isolated = None;
            }
            other => panic!("isolation {other}"),
        }
    }

    /// None unless lines run at an isolated node. There, a command that needs the cluster is refused.
    pub(super) fn apply_in_isolation(&mut self, command: &Command) -> Option<Outcome> {
        let node = self.isolated.as_ref().filter(|it| it.cluster.is_some())?;
        Some(match node.fork.prepare(command, self.now_ms) {
            Some(prepared) => self.continue_with(prepared, Some(command)),
            None => Outcome::Refused(Refusal::NotAllowed),
        })
    }

    fn continue_with(&mut self, prepared: Prepared, command: Option<&Command>) -> Outcome {
        let node = self.isolated.as_mut().unwrap();
        let entry = prepared
            .entry
            .map(|it| minicbor::decode(&minicbor::to_vec(it).unwrap()).unwrap());
        if let Some(entry) = entry {
            node.journal.push((entry, command.cloned(), prepared.premise));
        }
        node.fork = prepared.next;
        self.state = State::clone(node.fork.state());
        prepared.outcome
    }

    fn allow_isolation(&mut self, words: &Words) {
        let client = ClientId(id(words.word(1)));
        let own_name = self.state.node(NODE).unwrap().name.clone();
        let options = IsolationOptions {
            nodes: words
                .or("nodes", &own_name)
                .split_terminator(',')
                .map(Into::into)
                .collect(),
            level: match words.number("level", 1) {
                1 => IsolationLevel::NoReuse,
                _ => IsolationLevel::Totp,
            },
            lasts_ms: duration_ms(&words.or("for", "3600s")),
            groups: words.list("groups", |name| name.into()),
        };
        let mut settings = self.state.client(client).unwrap().settings.clone();
        settings.isolation = (!words.has("off")).then(|| options.into());
        let command = Command::Administer(Administer {
            request: self.fingerprint(words),
            actor: self.actor(words),
            node: NODE,
            changes: vec![client.configure(None, settings)],
        });
        self.apply_and_say(&command);
    }

    fn begin_isolation(&mut self) {
        let base = Arc::new(self.state.clone());
        let start = Start {
            id: IsolationId(id(&self.next_request())),
            node: NODE,
            began_ms: self.now_ms,
        };
        let Some(fork) = Fork::new(&base, start) else {
            return self.say("the node has no allowance");
        };
        let begun = fork.begin(self.now_ms);
        self.isolated = Some(IsolatedNode {
            start,
            base,
            fork,
            journal: Vec::new(),
            cluster: Some(self.state.clone()),
        });
        self.continue_with(begun, None);
    }

    fn go_to_cluster(&mut self) {
        if let Some(cluster) = self.isolated.as_mut().unwrap().cluster.take() {
            self.state = cluster;
        }
    }

    fn go_to_node(&mut self) {
        let node = self.isolated.as_mut().unwrap();
        let previous = std::mem::replace(&mut self.state, State::clone(node.fork.state()));
        node.cluster.get_or_insert(previous);
    }

    fn act_in_isolation(&mut self, act: IsolationAct) {
        let prepared = self.isolated.as_ref().unwrap().fork.act(act, self.now_ms);
        self.continue_with(prepared, None);
    }

    fn hear_in_isolation(&mut self) {
        self.go_to_cluster();
        let node = self.isolated.as_mut().unwrap();
        node.base = Arc::new(self.state.clone());
        node.fork = Fork::new(&node.base, node.start).unwrap();
        for (entry, command, premise) in &node.journal {
            node.fork.replay(entry, command.as_ref(), premise.as_ref());
        }
        self.go_to_node();
    }

    /// Without its commands, the fork is rebuilt as if none of them had the same result again.
    fn restart_in_isolation(&mut self, is_without_commands: bool) {
        let node = self.isolated.as_mut().unwrap();
        let mut fork = Fork::new(&node.base, node.start).unwrap();
        for (entry, command, premise) in &node.journal {
            fork.replay(
                entry,
                command.as_ref().filter(|_| !is_without_commands),
                premise.as_ref(),
            );
        }
        assert!(is_without_commands || fork.state().users_by_id().eq(node.fork.state().users_by_id()));
        fork.resume(self.now_ms);
        node.fork = fork;
        self.go_to_node();
    }

    fn record_isolation(&mut self, words: &Words) {
        self.go_to_cluster();
        let node = self.isolated.as_ref().unwrap();
        let part = node.journal.iter().take(words.parsed("part").unwrap_or(usize::MAX));
        let entries = part.map(|(entry, ..)| entry.clone());
        let record = RecordIsolation {
            node: NODE,
            isolation: node.start.id,
            entries: entries.filter(|it| Some(it.seq) != words.parsed("lose")).collect(),
            is_complete: !words.has("part"),
        };
        let first_seq = self.state.audit().next_seq();
        self.apply_and_say(&Command::RecordIsolation(record));
        self.show(&format!("audit {}", self.state.audit().next_seq() - first_seq));
        assert!(State::from_rows(self.state.rows()).unwrap() == self.state);
    }

    pub(super) fn show_isolation_entry(&self, entry: &IsolationEntry, label: &str) -> String {
        let name = entry
            .user()
            .and_then(|user| self.state.user(user))
            .map(|user| &user.name);
        let name = name.map_or_else(String::new, |name| format!(" {name}"));
        match &entry.act {
            IsolationAct::AccessWithdrawn { reason, .. } | IsolationAct::NewcomerWithdrawn { reason, .. } => {
                format!("{label}{name}: {reason}")
            }
            IsolationAct::Returned(it) => format!(
                "{label}: {} accepted, {} rejected, {} reused, {} withdrawn, {} lost, in records {} to {}",
                it.accepted, it.rejected, it.reused_codes, it.withdrawn, it.lost_entries, it.first_seq, it.last_seq
            ),
            _ => format!("{label}{name}"),
        }
    }
}
