//! Handing an approved attempt to Windows, and changing its password if that has expired.

use zeroize::Zeroizing;

use super::{Approval, Attempt, Logon, Stage};
use crate::buffer::{CHANGE_PASSWORD, INTERACTIVE_LOGON, UNLOCK_LOGON, pack, wide};
use crate::store::Flag;
use crate::{Account, Buffer, Error, Event, PasswordCheck, Scenario, Text};

// NTSTATUS values, from [MS-ERREF] 2.3.1.
const SUCCESS: u32 = 0;
const ILL_FORMED_PASSWORD: u32 = 0xC000_006B;
const PASSWORD_RESTRICTION: u32 = 0xC000_006C;
const PASSWORD_EXPIRED: u32 = 0xC000_0071;
const PASSWORD_MUST_CHANGE: u32 = 0xC000_0224;

impl Logon {
    /// Takes Windows' verdict on the latest buffer. After a failure, nothing is submitted until the user asks for it.
    ///
    /// Failures other than an expired or unacceptable password set no error, because Windows' own is more exact.
    pub fn report(&mut self, status: u32, substatus: u32) {
        let is = |code| status == code || substatus == code;
        self.take_secrets();
        match self.take_stage() {
            Some(Stage::Submitted(approval)) if status == SUCCESS => self.note_test_logon(&approval),
            Some(Stage::Submitted(approval)) if is(PASSWORD_EXPIRED) || is(PASSWORD_MUST_CHANGE) => {
                self.stage = Stage::NewPassword(approval);
            }
            Some(Stage::Changing(mut approval, new)) if status == SUCCESS => {
                approval.attempt.password = new;
                self.stage = Stage::Approved(approval);
            }
            Some(Stage::Changing(approval, _)) if is(PASSWORD_RESTRICTION) || is(ILL_FORMED_PASSWORD) => {
                self.show(Text::PasswordRefused);
                self.stage = Stage::NewPassword(approval);
            }
            _ => {}
        }
    }

    pub(super) fn log_on(&mut self, approval: Approval) -> Option<Buffer> {
        let attempt = &approval.attempt;
        let buffer = self
            .confirm_account(attempt)
            .and_then(|()| self.pack_logon(attempt))
            .map_err(|error| self.deny(attempt, error))
            .ok()?;
        if self.context.scenario != Scenario::Elevation {
            self.agent.expect_session(&attempt.account.sid, self.context.remote);
        }
        self.stage = Stage::Submitted(approval);
        Some(buffer)
    }

    /// A buffer holds a name, which must still belong to the approved SID. A lookup could be answered from a cache, so
    /// this checks the password again.
    fn confirm_account(&self, attempt: &Attempt) -> Result<(), Error> {
        match self.agent.platform.check_password(&attempt.name, &attempt.password) {
            PasswordCheck::Correct(Account { sid, .. }) | PasswordCheck::Unnamed(sid) if sid == attempt.account.sid => {
                Ok(())
            }
            _ => Err(Text::WrongPassword.into()),
        }
    }

    fn pack_logon(&self, Attempt { name, password, .. }: &Attempt) -> Result<Buffer, Error> {
        let (message_type, password) = match self.context.scenario {
            Scenario::Logon => (INTERACTIVE_LOGON, self.agent.platform.protect_password(password)?),
            Scenario::Unlock => (UNLOCK_LOGON, self.agent.platform.protect_password(password)?),
            // The caller of a credential dialog may not be able to decrypt a password.
            Scenario::Elevation => (INTERACTIVE_LOGON, wide(password)),
        };
        let bytes = pack(message_type, &[wide(&name.domain), wide(&name.user), password]);
        Ok(Buffer::Logon(bytes.ok_or(Text::Failed)?))
    }

    pub(super) fn change_password(
        &mut self,
        approval: Approval,
        new: Zeroizing<String>,
        confirmation: &str,
    ) -> Option<Buffer> {
        if new.is_empty() || *new != confirmation {
            self.show(Text::PasswordsDiffer);
            self.stage = Stage::NewPassword(approval);
            return None;
        }
        let Attempt { account, password, .. } = &approval.attempt;
        let bytes = pack(
            CHANGE_PASSWORD,
            &[wide(&account.domain), wide(&account.user), wide(password), wide(&new)],
        )?;
        self.stage = Stage::Changing(approval, new);
        Some(Buffer::ChangePassword(bytes))
    }

    fn note_test_logon(&self, approval: &Approval) {
        let store = self.agent.store();
        let counts = approval.by_cluster && self.context.scenario != Scenario::Elevation && !store.has(Flag::Tested);
        if counts && self.agent.has_emergency_account() && self.agent.or_log(store.set(Flag::Tested, true)).is_some() {
            self.agent.platform.log(
                Event::Tested,
                &format!("{} completed the test logon.", approval.attempt.account),
            );
        }
    }
}
