//! `note-deadline USER warning=86400s`, with a time from the script's start; `note-deadline USER`, which confirms the
//! warning; and `note-deadline USER stopped=CLIENT`.

use quorate_core::{
    ClientId, Command, NodeId, UserId,
    command::{DeadlineStep, NoteDeadline},
};

use super::{
    START_MS, World,
    words::{Words, duration_ms, id},
};

impl World {
    pub fn note_deadline(&mut self, words: &Words) {
        let step = match (words.key("warning"), words.key("stopped")) {
            (Some(after), _) => DeadlineStep::Warning(START_MS + duration_ms(after)),
            (None, Some(client)) => DeadlineStep::Stopped(ClientId(id(client)), [192, 0, 2, 1].into()),
            (None, None) => DeadlineStep::Warned,
        };
        let (user, node) = (UserId(id(&words.plain[0])), NodeId(1));
        self.apply_and_say(&Command::NoteDeadline(NoteDeadline { user, node, step }));
    }
}
