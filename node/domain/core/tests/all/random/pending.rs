//! Random pending changes.

use quorate_core::{change::*, command::*, *};

use super::Dice;

impl Dice<'_> {
    /// Makes a pending change, or confirms or takes back one.
    pub fn settling(&mut self, state: &State) -> Command {
        let (request, node) = (Fingerprint(self.digest(200)), NodeId(self.roll(3)));
        let waiting: Vec<PendingId> = state.pending().map(|pending| pending.id).collect();
        let actor = self.actor();
        let pending = match waiting.is_empty() {
            true => PendingId(0),
            false => waiting[self.roll(waiting.len() as u64) as usize],
        };
        match self.roll(8) {
            0 => Command::ConfirmChange(ConfirmChange {
                request,
                actor,
                node,
                pending,
            }),
            1 => Command::TakeBack(TakeBack {
                request,
                actor,
                node,
                pending,
            }),
            2 | 3 => Command::TakeBackOverdue(TakeBackOverdue { node, pending }),
            _ => Command::TryChange(TryChange {
                request,
                actor,
                node,
                change: self.configuration(),
                pending: PendingId(self.roll(32)),
                within_ms: self.pick(&[1_000, 60_000, 600_000, 0]),
            }),
        }
    }

    fn naming(&mut self) -> Naming {
        let alias = self.pick(&["corp", "one", "lan"]);
        Naming {
            aliases: self.maybe(|_| alias.into()).into_iter().collect(),
            is_default: self.roll(3) == 0,
        }
    }

    /// Only a new directory has a domain.
    fn directory(&mut self, is_new: bool) -> DirectorySettings {
        DirectorySettings {
            name: self.text(),
            domain: if is_new { self.pick(&["one", "two"]) } else { "" }.into(),
            adapter: Sealed::from(vec![if is_new { 1 } else { 2 }; 8]),
            naming: self.naming(),
            memory: PasswordMemory {
                hours: self.roll(2) as u16,
                forgotten_ms: 0,
            },
            ..DirectorySettings::default()
        }
    }

    /// Mostly a change that can be pending.
    pub fn configuration(&mut self) -> Change {
        let (directory, expected) = (DirectoryId(1 + self.roll(2)), None);
        match self.roll(12) {
            0 => directory.create(self.directory(true)),
            1 => directory.configure(expected, self.directory(false)),
            2 => directory.disable(expected),
            3 => directory.delete(expected),
            4 => Change::SetPolicy(SetPolicy {
                max_code_failures: 1 + self.roll(9) as u32,
                lock_ms: 60_000,
                challenge_ms: 60_000,
                sent_code_ms: 60_000,
                sends_per_user: 10,
                sends_per_prefix: 10,
                local_domains: match self.roll(4) {
                    0 => self.naming().aliases.into(),
                    _ => LocalDomains::default(),
                },
                ..SetPolicy::to(&Policy::default(), expected)
            }),
            5 => ClientId(self.roll(3)).delete(expected),
            6 => ApplicationId(self.roll(4)).delete(expected),
            7 => ApplicationId(self.roll(4)).create(self.application_settings()),
            8 | 9 => self.rule_change(UserId(1), expected),
            _ => self.change(),
        }
    }
}
