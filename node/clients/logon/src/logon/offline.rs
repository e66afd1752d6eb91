//! Logging on while no node can be reached or has a quorum, and setting up the credential for it.

use quorate_agent_api::{LogonKind, OfflineAllowance, ReportKind};

use super::{Approval, Attempt, Logon, Stage};
use crate::offline::{Credential, Profile, Seed};
use crate::store::Flag;
use crate::{Error, Event, Text};

/// An offline credential that is stored only when the user confirms it with a code.
pub(super) struct Offer {
    pub seed: Seed,
    allowance: OfflineAllowance,
}

impl Logon {
    pub(super) fn start_offline(&mut self, attempt: Attempt, outage: Error) -> Stage {
        let now = self.now();
        match self.with_profile(&attempt, |profile| {
            Ok(profile.usable(now)?.map(|usable| usable.logons_left))
        }) {
            Ok(Some(left)) => Stage::OfflineCode(attempt, left),
            Ok(None) if self.agent.settings.fail_open && outage.is_offline() => {
                self.approve_once_recorded(attempt, ReportKind::Unprotected)
            }
            Ok(None) => self.fail(attempt, outage),
            Err(error) => self.fail(attempt, error),
        }
    }

    pub(super) fn check_offline_code(&mut self, attempt: Attempt, left: u32, code: &str) -> Stage {
        if code.is_empty() {
            return Stage::OfflineCode(attempt, left);
        }
        let now = self.now();
        match self.with_profile(&attempt, |profile| {
            profile.usable(now)?.ok_or(Text::OfflineBlocked)?.consume(code, now)
        }) {
            Ok(()) => self.approve_once_recorded(attempt, ReportKind::Offline),
            Err(Error::Denied(Text::WrongCode)) => {
                self.deny(&attempt, Text::WrongCode);
                Stage::OfflineCode(attempt, left)
            }
            Err(error) => self.fail(attempt, error),
        }
    }

    fn approve_once_recorded(&mut self, attempt: Attempt, how: ReportKind) -> Stage {
        match self.agent.record(&attempt.account, how, attempt.kind) {
            Ok(()) => attempt.approve_locally(),
            Err(error) => self.fail(attempt, error),
        }
    }

    /// Renews the allowance after an online accept, and offers a credential to a user who has none.
    pub(super) fn renew_offline(&self, approval: Approval, allowance: Option<OfflineAllowance>) -> Stage {
        let attempt = &approval.attempt;
        let wanted =
            self.agent
                .store()
                .update_or_reset(&Profile::file(&attempt.account.sid), |profile: &mut Profile| {
                    profile.renew(&attempt.account, allowance.as_ref(), self.now());
                    // At a UAC prompt, the owner of the session may be watching an administrator.
                    let is_new =
                        profile.credential.is_none() && !profile.declined && attempt.kind != LogonKind::Elevation;
                    is_new || attempt.wants_setup
                });
        match (self.agent.or_log(wanted), allowance, Seed::generate()) {
            (Some(true), Some(allowance), Ok(seed)) => Stage::OfflineSetup(approval, Offer { seed, allowance }),
            _ => Stage::Approved(approval),
        }
    }

    pub(super) fn confirm_setup(&mut self, approval: Approval, offer: Offer, code: &str) -> Stage {
        let (attempt, now) = (&approval.attempt, self.now());
        let stored = self.with_profile(attempt, |profile| {
            let timestep = offer.seed.verify(code, 0, now)?;
            profile.credential = Some(Credential::new(offer.seed.clone(), timestep, &offer.allowance, now));
            profile.declined = false;
            Ok(())
        });
        if let Err(error) = stored {
            self.deny(attempt, error);
            return Stage::OfflineSetup(approval, offer);
        }
        self.agent.platform.log(
            Event::OfflineSetUp,
            &format!("{} set up offline logon.", attempt.account),
        );
        Stage::Approved(approval)
    }

    pub(super) fn skip_setup(&self, approval: Approval) -> Stage {
        self.agent.or_log(self.with_profile(&approval.attempt, |profile| {
            profile.declined = true;
            Ok(())
        }));
        Stage::Approved(approval)
    }

    /// Changes the account's file. The change is stored even if it returns an error, so wrong codes always count.
    fn with_profile<T>(
        &self,
        attempt: &Attempt,
        change: impl FnOnce(&mut Profile) -> Result<T, Text>,
    ) -> Result<T, Error> {
        let store = self.agent.store();
        if store.has(Flag::Revoked) {
            return Err(Error::Revoked);
        }
        match store.update(&Profile::file(&attempt.account.sid), change) {
            Err(Error::Damaged(_)) => Err(Text::OfflineDamaged.into()),
            stored => Ok(stored??),
        }
    }
}
