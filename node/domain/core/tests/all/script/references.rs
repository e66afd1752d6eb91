//! `look-up DIRECTORY found=it/desk:1,… [renamed=it/desk:1]` and `confirm-reference OBJECT`.

use quorate_core::{
    Change, Command, DirectoryId, Group, NodeId, RuleId, State,
    audit::Object,
    change::ConfirmReference,
    command::{BindNames, Rebinding},
    references::{Binding, BoundEntry, EntryPresence, EntryTie, NameKind, findings},
};

use super::{
    World,
    role_mappings::group,
    words::{Words, id},
};

impl World {
    /// Binds every group, and shows the findings.
    pub fn look_up(&mut self, words: &Words) {
        let directory = DirectoryId(id(words.word(0)));
        let names = self
            .state
            .group_uses()
            .map(|(object, wanted)| rebinding(directory, object, wanted, words));
        let names = names.filter(|it| it.binding != it.previous).collect();
        self.apply_and_say(&Command::BindNames(BindNames {
            node: NodeId(1),
            directory,
            names,
        }));
        let state = self.state.clone();
        for it in findings(&state) {
            self.say(format_args!("{}: {}", it.status.into_str(), it.subject(&state)));
        }
    }
}

pub fn confirmation(state: &State, name: &str) -> Change {
    let found = findings(state)
        .into_iter()
        .find(|it| it.object.configured_name(state) == Some(name))
        .unwrap();
    Change::ConfirmReference(ConfirmReference {
        object: found.object,
        finding: found.digest(),
    })
}

pub fn sample() -> Command {
    let (directory, words) = (DirectoryId(2), Words::parse("found=it/desk:1"));
    let names = vec![rebinding(directory, Object::Rule(RuleId(7)), &group("it/desk"), &words)];
    Command::BindNames(BindNames {
        node: NodeId(2),
        directory,
        names,
    })
}

fn rebinding(directory: DirectoryId, object: Object, wanted: &Group, words: &Words) -> Rebinding {
    let found = words.list("found", |path| BoundEntry {
        id: group(path).id(),
        unique_id: path.split_once(':').map_or("", |it| it.1).into(),
        name: path.into(),
        dn: group(path).entry_in(directory),
        presence: match wanted.names(&group(path), Some(directory)) {
            true => EntryPresence::Named,
            false => EntryPresence::Elsewhere,
        },
        tie: match words.key("renamed") == Some(path) {
            true => EntryTie::Unrelated,
            false => EntryTie::Unconfirmed,
        },
        ..BoundEntry::default()
    });
    let previous = wanted.name().binding(directory).cloned();
    let empty = Binding::new(directory, wanted.entry_in(directory).is_some());
    Rebinding {
        object,
        kind: NameKind::Group,
        name: wanted.to_string().into(),
        binding: Some(previous.clone().unwrap_or(empty).updated(&found, previous.is_none())),
        previous,
    }
}
