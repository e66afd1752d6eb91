//! Notices in scripts: `notice unlock USER id=1 request=NAME` unlocks a user with a notice, and `notice settle id=1`
//! takes it out of the queue. Both show what waits.

use quorate_core::{
    Change, CodeId, Command, State, UserId,
    change::UnlockUser,
    command::{Administer, Notice, SettleNotice, WithNotices},
};

use super::{
    World,
    words::{Words, fingerprint, id},
};

impl World {
    pub fn notice(&mut self, words: &Words) {
        let notice = CodeId(words.number("id", 1));
        self.apply_and_say(&match words.word(0) {
            "settle" => Command::SettleNotice(SettleNotice { id: notice }),
            _ => Command::WithNotices(WithNotices {
                command: Box::new(Command::Administer(Administer {
                    request: fingerprint(&words.or("request", "")),
                    actor: self.actor(words),
                    node: words.node(),
                    changes: vec![Change::UnlockUser(UnlockUser {
                        user: UserId(id(words.word(1))),
                        expected: None,
                    })],
                })),
                notices: vec![Notice {
                    id: notice,
                    content: vec![1; 8].into(),
                }],
            }),
        });
        let stored = State::from_rows(self.state.rows()).unwrap();
        self.say(format_args!(
            "waiting: {:?}",
            Vec::from_iter(stored.notices().map(|it| it.0))
        ));
    }
}
