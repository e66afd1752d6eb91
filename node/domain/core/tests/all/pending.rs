//! Taking a change back restores what was there before, whatever was done meanwhile.

use std::collections::{BTreeMap, BTreeSet};

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    Command, Configured, Directory, Level, NodeId, Outcome, PendingId, Record, Refusal, Revision, RuleAction, Stamp,
    State, apply,
    audit::Entry,
    command::{Actor, Administer, TakeBackOverdue},
};

use crate::{
    properties::populated,
    random::{self, Dice},
    script::{START_MS, World, last_entry},
    share_of,
};

/// Every object whose changes can be pending, by name, with everything that an administrator can see and a login is
/// judged by.
fn configuration(state: &State) -> BTreeMap<String, String> {
    let mut policy = state.policy().clone();
    policy.revision = Revision(0);
    let mut all = BTreeMap::from([("policy".to_owned(), format!("{policy:?}"))]);
    all.extend(state.rules().map(|rule| described(rule)));
    all.extend(state.clients().map(|client| described(client)));
    all.extend(state.applications().map(|application| described(application)));
    all.extend(state.directories().map(|directory| {
        let mut directory = Directory::clone(directory);
        // Forgotten passwords stay forgotten.
        directory.settings.memory.forgotten_ms = 0;
        described(&directory)
    }));
    all
}

/// Leaves out the revision and the epoch, which never go back.
fn described<Id: Configured>(record: &Record<Id, Id::Settings>) -> (String, String) {
    let visible = (record.enabled, &record.settings);
    (record.id.to_string(), format!("{visible:?}"))
}

/// What no sequence of commands may leave behind: dangling references and duplicate names.
fn unsound(state: &State) -> Vec<String> {
    let mut faults = Vec::new();
    for client in state.clients() {
        if state.application(client.application).is_none() {
            faults.push(format!("{} has no application", client.name));
        }
        if state.client_by_name(&client.name).map(|named| named.id) != Some(client.id) {
            faults.push(format!("two clients are called {}", client.name));
        }
    }
    for rule in state.rules() {
        if let RuleAction::Application(application) = rule.then
            && state.application(application).is_none()
        {
            faults.push(format!("{} leads nowhere", rule.name));
        }
        if rule.when.client.is_some_and(|client| state.client(client).is_none()) {
            faults.push(format!("{} names no client", rule.name));
        }
    }
    let twice = |names: Vec<&str>| names.iter().collect::<BTreeSet<_>>().len() < names.len();
    let rules = twice(state.rules().map(|rule| &*rule.name).collect());
    let applications = twice(state.applications().map(|application| &*application.name).collect());
    let directories = twice(state.directories().map(|directory| &*directory.name).collect());
    let domains = twice(state.directories().map(|directory| &*directory.domain).collect());
    let local = &state.policy().local_domains;
    let is_local = |directory: &Directory| local.iter().any(|name| directory.is_called(name));
    if state.directories().any(|directory| is_local(directory)) {
        faults.push("a domain is local and a directory's".to_owned());
    }
    if rules || applications || directories || domains {
        faults.push("two objects have the same name".to_owned());
    }
    faults
}

/// What was there before each pending change.
type Formers = BTreeMap<PendingId, (String, Option<String>)>;

/// How often each kind of proposal succeeded.
#[derive(Debug, Default)]
struct Counts {
    tried: usize,
    confirmed: usize,
    taken_back: usize,
    overdue: usize,
    stood_aside: usize,
    changed_meanwhile: usize,
}

/// A cluster with two applications, three clients and two rules, and what a model knows about its pending changes.
struct Model {
    state: State,
    formers: Formers,
    counts: Counts,
    faults: Vec<String>,
}

impl Model {
    fn new() -> Self {
        Model {
            state: populated(),
            formers: Formers::new(),
            counts: Counts::default(),
            faults: Vec::new(),
        }
    }

    /// Applies one command, and compares the result with what it has to be.
    fn apply(&mut self, command: &Command, now_ms: u64) {
        let (before, waiting) = (configuration(&self.state), self.waiting());
        let overdue = self.state.pending().filter(|pending| now_ms >= pending.until_ms);
        let overdue = Vec::from_iter(overdue.map(|pending| pending.id));
        let bytes = command.to_bytes();
        let outcome = apply(&mut self.state, Stamp { ms: now_ms }, &bytes).unwrap();
        let (after, now_waiting) = (configuration(&self.state), self.waiting());
        let settled: Vec<PendingId> = waiting.difference(&now_waiting).copied().collect();
        match command {
            Command::TryChange(_) => {
                for id in now_waiting.difference(&waiting) {
                    let object = self.state.pending_change(*id).unwrap().object().to_string();
                    let former = before.get(&object).cloned();
                    self.formers.insert(*id, (object, former));
                    self.counts.tried += 1;
                }
                self.require(settled.is_empty(), "a change settled another");
            }
            Command::ConfirmChange(_) => {
                self.require(before == after, "a confirmation changed something");
                self.counts.confirmed += settled.len();
                settled.iter().for_each(|id| drop(self.formers.remove(id)));
            }
            Command::TakeBack(_) | Command::TakeBackOverdue(_) => {
                if let Command::TakeBackOverdue(by) = command {
                    self.require(settled.is_empty() || overdue.contains(&by.pending), "taken back early");
                    self.counts.overdue += settled.len();
                }
                self.counts.taken_back += settled.len();
                settled.iter().for_each(|id| self.restored(*id, &before, &after));
                self.require(!settled.is_empty() || before == after, "something else was changed");
            }
            _ => {
                self.require(waiting == now_waiting, "another command settled a change");
                for (object, _) in self.formers.values() {
                    if before.get(object) != after.get(object) {
                        self.faults
                            .push(format!("{object} was changed while it waited by {command:?}"));
                    }
                }
                self.counts.changed_meanwhile += usize::from(!waiting.is_empty() && before != after);
            }
        }
        if let Outcome::ChangeRefused {
            refusal: Refusal::Waits(_),
            ..
        } = outcome
        {
            self.counts.stood_aside += 1;
        }
        self.faults.extend(unsound(&self.state));
    }

    /// The object is what it was before, and nothing else was changed.
    fn restored(&mut self, id: PendingId, before: &BTreeMap<String, String>, after: &BTreeMap<String, String>) {
        let (object, former) = self.formers.remove(&id).unwrap();
        let mut wanted = before.clone();
        match former {
            Some(former) => drop(wanted.insert(object, former)),
            None => drop(wanted.remove(&object)),
        }
        self.require(*after == wanted, "what was taken back is not what was there");
    }

    fn require(&mut self, holds: bool, otherwise: &str) {
        if !holds {
            self.faults.push(otherwise.to_owned());
        }
    }

    fn waiting(&self) -> BTreeSet<PendingId> {
        self.state.pending().map(|pending| pending.id).collect()
    }

    /// Makes random changes, some of them pending.
    fn run(&mut self, bytes: &[u8]) -> u64 {
        let mut dice = Dice::new(bytes);
        let mut now_ms = START_MS;
        while !dice.is_empty() {
            now_ms += dice.pick(&[0, 0, 50, 1_000, 30_000, 200_000]);
            let command = match dice.roll(3) {
                0 => Command::Administer(Administer {
                    request: quorate_core::Fingerprint(now_ms.to_be_bytes().repeat(2).try_into().unwrap()),
                    actor: Actor::Root { uid: 0 },
                    node: NodeId(1),
                    changes: (0..dice.roll(2) + 1).map(|_| dice.configuration()).collect(),
                }),
                _ => dice.settling(&self.state),
            };
            self.apply(&command, now_ms);
        }
        now_ms
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(300)))]

    /// Whatever is changed, confirmed and taken back, in any order: taking a change back restores what was there before
    /// it, and a node that reads the state from its image takes back the same.
    #[test]
    fn what_is_taken_back_is_what_was_there(bytes in vec(any::<u8>(), 0..3_000)) {
        let mut model = Model::new();
        let end_ms = model.run(&bytes) + 86_400_000;
        let mut read = State::from_rows(model.state.rows()).unwrap();
        for pending in model.waiting() {
            let overdue = Command::TakeBackOverdue(TakeBackOverdue { node: NodeId(1), pending });
            apply(&mut read, Stamp { ms: end_ms }, &overdue.to_bytes()).unwrap();
            model.apply(&overdue, end_ms);
        }
        prop_assert!(model.formers.is_empty() && model.waiting().is_empty(), "{:?}", model.formers);
        prop_assert!(model.faults.is_empty(), "{:?}", model.faults);
        prop_assert_eq!(read.digest(), model.state.digest());
    }
}

/// The random runs prove nothing if every command in them is refused.
#[test]
fn random_changes_wait_and_are_settled_every_way() {
    let mut counts = Counts::default();
    for seed in 0..120u64 {
        let mut model = Model { counts, ..Model::new() };
        model.run(&random::seeded_bytes(seed, 3_000));
        assert_eq!(model.faults, Vec::<String>::new());
        counts = model.counts;
    }
    println!("{counts:?}");
    assert!(counts.tried > 200 && counts.confirmed > 50 && counts.taken_back > 100 && counts.overdue > 50);
    assert!(counts.stood_aside > 100 && counts.changed_meanwhile > 100);
}

/// The audit says who made the change, and that no one confirmed it.
#[test]
fn the_audit_names_who_let_the_time_pass() {
    let mut world = World::founded(Level::FIRST);
    world.run_lines(&[
        "admin create-application app ; create-api-token script",
        "try new 60s create-rule blocked then=refuse by=script",
        "wait 60s",
        "overdue new",
    ]);
    let Some(Entry::Changed(entry)) = last_entry(&world.state) else {
        panic!("the last record is of another kind");
    };
    assert_eq!(entry.kind.into_str(), "change_not_confirmed");
    assert_eq!(&*entry.name, "blocked");
    assert!(matches!(entry.actor, Actor::ApiToken { .. }));
}
