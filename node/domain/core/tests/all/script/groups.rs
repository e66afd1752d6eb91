//! `fold-groups NAME…` and `note-sync DIRECTORY`.

use quorate_core::{
    Command, DirectoryId, Group, GroupKeys,
    command::{FoldGroups, NoteSync},
};

use super::{
    World,
    words::{Words, id},
};

impl World {
    pub fn fold_groups(&mut self, words: &Words) {
        let group = |name: &String| {
            let folded = Some(name.to_lowercase().into());
            let keys = GroupKeys {
                folded,
                ..GroupKeys::default()
            };
            Group::new(name.as_str(), keys)
        };
        let groups = words.plain.iter().map(group).collect();
        self.apply_and_say(&Command::FoldGroups(FoldGroups { groups }));
    }

    pub fn note_sync(&mut self, words: &Words) {
        self.apply_and_say(&Command::NoteSync(NoteSync {
            directory: DirectoryId(id(&words.plain[0])),
            started_ms: self.state.stamp().ms,
            group_changes: None,
        }));
    }
}
