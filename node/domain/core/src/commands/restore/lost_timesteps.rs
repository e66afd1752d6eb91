//! The time-based codes that were used in log entries which a recovery leaves out.
//!
//! A restore uses up the timesteps around the present. Those entries may have moved a token's clock or widened the
//! window, and then accepted later ones. They cannot always be applied, so the commands are only read.

use std::collections::BTreeMap;

use crate::{
    change::Change,
    command::{Command, OwnAction},
    method::Use,
    values::ids::TokenId,
};

/// The highest timestep or counter of each token.
#[derive(Debug, Clone, Default)]
pub(super) struct LostTimesteps(BTreeMap<TokenId, u64>);

impl LostTimesteps {
    pub(super) fn take(&mut self, command: &Command) {
        match command {
            Command::WithNotices(noticed) => self.take(&noticed.command),
            Command::ConsumeCode(consume) => consume.codes.iter().for_each(|it| self.take_use(it.token, it.used)),
            Command::Administer(administer) => administer.changes.iter().for_each(|it| self.take_change(it)),
            Command::ChangeOwn(own) => {
                if let OwnAction::Resync(token, used) = own.change {
                    self.note(token, used.last());
                }
            }
            _ => {}
        }
    }

    pub(super) fn last_of(&self, token: TokenId) -> Option<u64> {
        self.0.get(&token).copied()
    }

    fn take_change(&mut self, change: &Change) {
        match change {
            Change::ResyncToken(resync) => self.note(resync.token, resync.used.last()),
            Change::VerifyToken(verify) => self.take_use(verify.token, verify.used),
            Change::IdentifyCaller(caller) => caller.proof.iter().for_each(|it| self.take_use(it.token, it.used)),
            _ => {}
        }
    }

    fn take_use(&mut self, token: TokenId, used: Use) {
        if let Use::Counter(timestep) | Use::InStep(timestep) = used {
            self.note(token, Some(timestep));
        }
    }

    fn note(&mut self, token: TokenId, timestep: Option<u64>) {
        if let Some(last) = timestep.max(self.last_of(token)) {
            self.0.insert(token, last);
        }
    }
}
