//! Stages the entries of a document, and the deletions, in an order in which they can be made.

use std::collections::BTreeSet;
use std::time::Instant;

use quorate_api::configuration::{Configuration, ConfigurationEntry, GeneratedSecret, PlanConfiguration, PlanWarning};
use quorate_api::{CodedMessage, FieldProblem, ProblemKind};
use quorate_app::Stage;
use quorate_core::Actor;
use quorate_message::{Message, msg};
use serde_json::Value;

use super::entry::{Entry, label};
use super::sections::{Job, SECTIONS, Section};
use super::tree;
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

pub(super) struct Planner {
    pub stage: Stage,
    /// Shows and changes the staged state.
    pub site: Site,
    pub generated: Vec<GeneratedSecret>,
    /// The paths of the stored secrets that are replaced.
    pub replaced: Vec<(ConfigurationEntry, String)>,
    pub warnings: Vec<PlanWarning>,
    actor: Actor,
    /// The sections and names in the document.
    listed: BTreeSet<(&'static str, String)>,
    deadline: Instant,
    /// The mistakes so far that no other entry can fix.
    mistake_count: usize,
}

impl Planner {
    pub(super) fn new(site: &Site, stage: Stage, actor: Actor) -> Self {
        Self {
            site: site.staging(&stage),
            stage,
            generated: Vec::new(),
            replaced: Vec::new(),
            warnings: Vec::new(),
            actor,
            listed: BTreeSet::new(),
            deadline: Instant::now() + limits::PLANNING,
            mistake_count: 0,
        }
    }

    /// Stages as much as possible, and returns the mistakes. If there are too many, the last one says so.
    pub(super) fn run(&mut self, asked: PlanConfiguration) -> Result<Vec<FieldProblem>, Failure> {
        let (mut entries, mut mistakes) = self.read(asked.configuration);
        self.mistake_count = mistakes.len() + entries.iter().map(Entry::mistake_count).sum::<usize>();
        let mut waiting = Vec::from_iter(&mut entries);
        // An entry may need one that comes later, or an address that another one gives up.
        let undeletable = loop {
            let count = waiting.len();
            waiting.iter_mut().try_for_each(|entry| self.try_entry(entry))?;
            if self.mistake_count > limits::MISTAKES {
                // An entry may have been refused only because another one was not staged yet.
                waiting.iter_mut().for_each(|entry| entry.refused.clear());
                let found = entries.iter().flat_map(|entry| entry.mistakes(&[]));
                return Ok(cut_off(mistakes.into_iter().chain(found)));
            }
            waiting.retain(|entry| !entry.refused.is_empty());
            if waiting.len() == count {
                let unlisted = if asked.prune { self.unlisted() } else { Vec::new() };
                let undeletable = self.delete(&unlisted)?;
                if undeletable.len() == unlisted.len() {
                    break undeletable;
                }
            }
        };
        let failed = Vec::from_iter(entries.iter().filter(|entry| !entry.refused.is_empty()));
        let found = entries.iter().flat_map(|entry| entry.mistakes(&failed));
        mistakes.extend(found.take(limits::MISTAKES + 1));
        // These are usually just consequences of the other mistakes.
        if mistakes.is_empty() {
            mistakes.extend(failed.iter().flat_map(|entry| entry.mistakes(&[])).chain(undeletable));
        }
        Ok(match mistakes.len() > limits::MISTAKES {
            true => cut_off(mistakes.into_iter()),
            false => mistakes,
        })
    }

    /// Clients with the same warning are listed together.
    pub(super) fn warn(&mut self, client: &str, warning: &Message) {
        let Some(message) = CodedMessage::of(warning) else {
            return;
        };
        match self.warnings.iter_mut().find(|it| it.message == message) {
            Some(same) => same.clients.push(client.to_owned()),
            None => self.warnings.push(PlanWarning {
                message,
                clients: vec![client.to_owned()],
            }),
        }
    }

    /// What pruning would delete now.
    pub(super) fn unlisted(&self) -> Vec<(&'static dyn Section, String)> {
        let named = |section: &&'static dyn Section| std::iter::repeat(*section).zip(section.names(&self.site));
        let mut all = Vec::from_iter(SECTIONS.iter().rev().flat_map(named));
        all.retain(|(section, name)| {
            !self.listed.contains(&(section.key(), name.clone())) && section.is_prunable(&self.site, name)
        });
        all
    }

    fn read(&mut self, Configuration(mut document): Configuration) -> (Vec<Entry>, Vec<FieldProblem>) {
        let (mut entries, mut mistakes) = (Vec::new(), Vec::new());
        for &section in SECTIONS {
            let Some(value) = document.remove(section.key()) else {
                continue;
            };
            let tables = tables(section, value, &mut mistakes);
            for (id, (path, table)) in self.stage.draw_ids(tables.len()).into_iter().zip(tables) {
                let mut entry = Entry::new(section, path, table, id);
                if !self.listed.insert((section.key(), entry.name.clone())) {
                    entry.add(FieldProblem::new("name", msg::is_listed_twice(), msg::specify_once()));
                }
                entries.push(entry);
            }
        }
        let known = Vec::from_iter(SECTIONS.iter().map(|it| format!("`{}`", it.key()))).join(", ");
        let unknown = |key: &String| FieldProblem::new(key, msg::unknown_body_field(key), msg::use_one_of(&known));
        mistakes.extend(document.keys().take(limits::MISTAKES + 1).map(unknown));
        (entries, mistakes)
    }

    fn try_entry(&mut self, entry: &mut Entry) -> Result<(), Failure> {
        while Instant::now() < self.deadline {
            if self.mistake_count > limits::MISTAKES {
                return Ok(());
            }
            let (start, count) = (self.stage.checkpoint(), entry.mistake_count());
            let errors = match self.stage_entry(entry) {
                Ok(()) => Vec::new(),
                Err(failure) => {
                    self.stage.roll_back(start);
                    errors_of(failure, &entry.label())?
                }
            };
            let may_get_further = entry.refuse(errors);
            self.mistake_count += entry.mistake_count() - count;
            if !may_get_further {
                return Ok(());
            }
        }
        Err(Failure::new(ProblemKind::Overloaded))
    }

    fn stage_entry(&mut self, entry: &mut Entry) -> Result<(), Failure> {
        let (section, site) = (entry.section, &self.site);
        let (current, mut asked) = (section.show(site, &entry.name)?, entry.value.clone());
        let mut differing = Vec::new();
        if let Some((current, defaults)) = current.as_ref().zip(section.defaults(site, &entry.name)?) {
            differing = section.omitted(&asked).fill(&mut asked, current, &defaults, "");
            if differing.is_empty() {
                return Ok(());
            }
        }
        // The log checks this too, but only after a request has generated keys or fetched URLs.
        site.administrator.permit(self.actor, section.permission())?;
        let mut supplied = resolve_secrets(entry, &mut asked, current.as_ref());
        let job = Job {
            site,
            actor: self.actor,
            name: &entry.name,
            id: entry.id,
            differing: &differing,
        };
        let start = self.stage.checkpoint();
        let generated = section.write(&job, asked)?;
        if job.may_compare_secrets() && !self.stage.has_new_secrets(&start) {
            supplied.clear();
        }
        // The document may only have spelt the same values differently.
        if supplied.is_empty() && current.is_some() && section.show(site, &entry.name)? == current {
            self.stage.roll_back(start);
        }
        self.replaced
            .extend(supplied.into_iter().map(|path| (entry.label(), path)));
        self.generated.extend(generated.map(|secret| GeneratedSecret {
            entry: entry.label(),
            secret,
        }));
        Ok(())
    }

    /// Returns one mistake for each entry that cannot be deleted.
    fn delete(&self, unlisted: &[(&dyn Section, String)]) -> Result<Vec<FieldProblem>, Failure> {
        let mut mistakes = Vec::new();
        for (section, name) in unlisted {
            if let Err(failure) = section.delete(&self.site, self.actor, name) {
                let label = label(*section, name);
                let error = errors_of(failure, &label)?.pop();
                mistakes.extend(error.map(|error| FieldProblem {
                    field: label.to_string(),
                    ..error
                }));
            }
        }
        Ok(mistakes)
    }
}

/// The first mistakes, followed by the notice that there are more.
fn cut_off(mistakes: impl Iterator<Item = FieldProblem>) -> Vec<FieldProblem> {
    let notice = FieldProblem::new("mistakes", msg::has_more_entries_than(limits::MISTAKES), None);
    mistakes.take(limits::MISTAKES).chain([notice]).collect()
}

/// The tables of a section, with their paths.
fn tables(section: &dyn Section, value: Value, mistakes: &mut Vec<FieldProblem>) -> Vec<(String, Value)> {
    let key = section.key();
    let header = if section.is_list() {
        format!("[[{key}]]")
    } else {
        format!("[{key}]")
    };
    let all = match (value, section.is_list()) {
        (Value::Array(items), true) => (0..).map(|index| format!("{key}[{index}]")).zip(items).collect(),
        (_, true) => vec![(key.to_owned(), Value::Null)],
        (value, false) => vec![(key.to_owned(), value)],
    };
    let (tables, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|(_, value)| value.is_object());
    for (path, _) in others {
        mistakes.push(FieldProblem::new(
            path,
            msg::has_wrong_type(),
            msg::expected_in_body(&header),
        ));
    }
    tables
}

/// Replaces the placeholders in a request with what keeps a secret. Returns the paths of the stored secrets for which
/// the request has a value instead.
fn resolve_secrets(entry: &mut Entry, asked: &mut Value, current: Option<&Value>) -> Vec<String> {
    let mut stored = current.map(|it| tree::stored_secrets(it, "")).unwrap_or_default();
    // An item can move within its list.
    let unnumbered = |path: &str| path.replace(|letter: char| letter.is_ascii_digit(), "");
    for path in tree::stored_secrets(asked, "") {
        let mut kept = entry.section.kept_secret();
        if !stored.iter().any(|other| unnumbered(other) == unnumbered(&path)) {
            entry.add(FieldProblem::new(&path, msg::has_no_stored_secret(), None));
            kept = entry.section.stand_in(&path).or(kept);
        }
        match kept {
            Some(kept) => tree::set(asked, &path, kept),
            None => drop(tree::remove(asked, &path)),
        }
    }
    // The fields of a gateway's preset become its secrets, under other paths.
    let has_preset = entry.value.pointer("/settings/preset").is_some();
    stored.retain(|path| has_preset || entry.value.pointer(&tree::pointer(path)).is_some_and(Value::is_string));
    stored
}

/// The mistakes that a failure stands for. A failure that editing the document cannot fix ends the plan.
pub(super) fn errors_of(mut failure: Failure, entry: &ConfigurationEntry) -> Result<Vec<FieldProblem>, Failure> {
    let problem = &mut failure.problem;
    let detail = problem
        .detail_message
        .as_ref()
        .map_or_else(|| Message::verbatim(&problem.title), Message::from);
    match problem.kind {
        ProblemKind::Invalid if !problem.errors.is_empty() => Ok(failure.problem.errors),
        ProblemKind::Invalid | ProblemKind::NotFound | ProblemKind::Conflict
            if detail.code() != Some("change_pending") =>
        {
            Ok(vec![FieldProblem::new("", detail, None)])
        }
        _ => {
            problem
                .errors
                .push(FieldProblem::new(entry.to_string(), msg::cannot_be_changed(), None));
            Err(failure)
        }
    }
}
