//! What the directory and root do between the insider's moves.

use quorate_core::CodeKind;

use super::Insider;

#[derive(Clone, Copy)]
pub(super) enum Event {
    /// The victim joins this mapped group, and leaves the other one.
    Join(Group),
    EnableMapping,
    PromoteByHand,
    Demote,
    RenameUser,
    RenameGroups,
    Delete,
    BackUp,
    /// With the newer audit log.
    Restore,
}

/// The first name and the unique ID of a group in the directory.
type Group = (&'static str, u8);

const LEAVERS: Group = ("leavers", 1);
const HELPDESK: Group = ("near", 2);
const ADMINS: Group = ("ops", 3);

/// The insider cannot change an admin, so there is a demotion for each promotion to that role.
pub(super) const EVENTS: [Event; 13] = [
    Event::Join(ADMINS),
    Event::Join(ADMINS),
    Event::Join(HELPDESK),
    Event::EnableMapping,
    Event::PromoteByHand,
    Event::Demote,
    Event::Demote,
    Event::Demote,
    Event::RenameUser,
    Event::RenameGroups,
    Event::Delete,
    Event::BackUp,
    Event::Restore,
];

/// What the directory says. A restore does not take it back.
#[derive(Default)]
pub(super) struct Directory {
    pub is_leaver: bool,
    mapped_group: Option<Group>,
    has_renamed_groups: bool,
}

impl Directory {
    fn paths(&self, groups: impl IntoIterator<Item = Group>) -> String {
        let prefix = if self.has_renamed_groups { "hr/all-" } else { "it/" };
        let paths = groups.into_iter().map(|(name, id)| format!("{prefix}{name}:{id}"));
        Vec::from_iter(paths).join(",")
    }
}

impl Insider<'_> {
    pub(super) fn witness(&mut self, event: Event) {
        match event {
            Event::Join(group) => self.directory.mapped_group = Some(group),
            Event::EnableMapping => {
                self.site.play("admin enable-role-mapping ops");
            }
            Event::PromoteByHand => self.promote_by_hand(),
            Event::Demote => {
                self.directory.mapped_group = None;
                self.site.play(format!("admin set-access {} role=user", self.record));
            }
            Event::RenameUser => self.site.layout_mut().name = "renamed@corp",
            Event::RenameGroups => self.directory.has_renamed_groups = true,
            Event::Delete => self.delete(),
            Event::BackUp => self.back_up(),
            Event::Restore => self.restore(),
        }
        // Long enough for the time-based codes that a restore has used up.
        self.site.play("wait 120s");
        if self.site.dice.one_in(3) {
            self.look_up_groups();
        }
        // Only a deletion can leave the victim without a record until after the next event.
        if !matches!(event, Event::Delete) || self.site.dice.one_in(2) {
            self.synchronise();
        }
    }

    pub(super) fn synchronise(&mut self) {
        let (directory, record) = (&self.directory, &self.record);
        let leavers = directory.is_leaver.then_some(LEAVERS);
        let groups = directory.paths(leavers.into_iter().chain(directory.mapped_group));
        let name = self.site.layout.name.trim_end_matches("@corp");
        self.site.run(format!(
            "sync hq {name} uid=victim id={record} mail=victim@example.org groups={groups}"
        ));
    }

    pub(super) fn look_up_groups(&mut self) {
        let found = self.directory.paths([LEAVERS, HELPDESK, ADMINS]);
        self.site.play(format!("look-up hq found={found}"));
    }

    pub(super) fn back_up(&mut self) {
        self.site.play("back-up");
        self.record_in_backup = self.victim().map(|_| self.record.clone());
    }

    /// Root is shown the credentials, and answers for them from here on. That excludes the codes that staff give out.
    fn promote_by_hand(&mut self) {
        if self.site.tries(format!("admin set-access {} role=admin", self.record)) {
            self.tokens
                .retain(|held| matches!(held.kind, CodeKind::Temporary | CodeKind::Registration));
            (self.has_chosen_password, self.session) = (false, None);
        }
    }

    fn delete(&mut self) {
        if !self.tries("delete-user VICTIM") {
            self.site.run(format!("admin delete-user {}", self.record));
        }
        self.record = self.site.layout.unique("victim");
    }

    fn restore(&mut self) {
        self.site.play("restore audit=yes");
        let restored = self.record_in_backup.take();
        self.record = restored.unwrap_or_else(|| self.site.layout.unique("victim"));
    }
}
