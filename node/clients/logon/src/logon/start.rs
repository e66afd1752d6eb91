//! From a name and a password to an account, and whether it needs a second factor.

use quorate_agent_api::{LogonKind, ReportKind};
use zeroize::Zeroizing;

use super::{Attempt, Logon, Stage};
use crate::name::same;
use crate::offline::Profile;
use crate::{Account, Field, LogonName, PasswordCheck, Scenario, Text, buffer};

/// The domain that Windows reports for Entra accounts.
const ENTRA_DOMAIN: &str = "AzureAD";

impl Logon {
    /// Takes over the credential that Remote Desktop passes on with NLA. Returns whether it had a password.
    pub fn take_over(&mut self, serialization: &[u8]) -> bool {
        self.reset();
        let Some([domain, user, password]) = buffer::unpack_logon(serialization) else {
            return false;
        };
        let [domain, user] = [domain, user].map(|units| String::from_utf16_lossy(&units));
        let is_complete = domain.is_empty() || user.is_empty() || user.contains('\\');
        self.set(
            Field::User,
            &if is_complete { user } else { format!("{domain}\\{user}") },
        );
        match self.agent.platform.unprotect_password(&password) {
            Ok(password) if !password.is_empty() => self.stage = Stage::Passed(password),
            _ => return false,
        }
        true
    }

    pub(super) fn start(&mut self, password: Zeroizing<String>) -> Stage {
        let (name, account) = match self.identify(&password) {
            Ok(identified) => identified,
            Err(sentence) => {
                self.error = Some(sentence);
                return Stage::Start;
            }
        };
        let scenario = self.scenario_of(&account);
        let kind = match scenario {
            Scenario::Elevation => LogonKind::Elevation,
            _ if self.context.remote => LogonKind::Remote,
            Scenario::Logon => LogonKind::Logon,
            Scenario::Unlock => LogonKind::Unlock,
        };
        let attempt = Attempt {
            name,
            password,
            account,
            kind,
            since_s: self.now(),
            wants_setup: false,
        };
        if self.agent.settings.is_emergency(&attempt.account) {
            self.agent
                .or_log(self.agent.record(&attempt.account, ReportKind::Emergency, kind));
            attempt.approve_locally()
        } else if self.agent.settings.requires_factor(scenario, self.context.remote) {
            self.start_factor(attempt)
        } else {
            attempt.approve_locally()
        }
    }

    /// Has Windows check the password. The error is a sentence for the screen.
    fn identify(&self, password: &str) -> Result<(LogonName, Account), String> {
        let (settings, language) = (&self.agent.settings, self.context.language);
        let incorrect = Text::WrongPassword.get(language);
        let name = LogonName::parse(self.value(Field::User), &settings.computer, settings.joined.as_deref());
        // An empty password is never tried, so that a repeated submit cannot lock the account.
        let name = name
            .filter(|_| !password.is_empty() && !password.contains('\0'))
            .ok_or(incorrect)?;
        let account = match self.agent.platform.check_password(&name, password) {
            PasswordCheck::Correct(account) => account,
            PasswordCheck::Unnamed(sid) => self.recall(sid, &name).map_err(|text| text.get(language))?,
            PasswordCheck::Incorrect => return Err(incorrect.to_owned()),
            PasswordCheck::Refused(sentence) => return Err(sentence),
        };
        // Microsoft and Entra accounts need the name as it was typed.
        if same(&account.domain, &settings.computer) || same(&account.domain, ENTRA_DOMAIN) {
            return Ok((name, account));
        }
        // A UPN can be moved to another account during the attempt.
        let Account { domain, user, .. } = account.clone();
        Ok((LogonName { domain, user }, account))
    }

    /// Names an account without a domain controller.
    fn recall(&self, sid: String, typed: &LogonName) -> Result<Account, Text> {
        let LogonName { domain, user } = typed.clone();
        let typed = Account { sid, domain, user };
        if self.agent.settings.is_emergency(&typed) {
            return Ok(typed);
        }
        let profile: Profile = self
            .agent
            .store()
            .read(&Profile::file(&typed.sid))
            .map_err(|_| Text::OfflineDamaged)?;
        profile.account.ok_or(Text::Unreachable)
    }

    /// An unlock is a logon to the account's own session on this screen. Reconnecting from elsewhere is a logon.
    fn scenario_of(&self, account: &Account) -> Scenario {
        if self.context.scenario == Scenario::Elevation {
            return Scenario::Elevation;
        }
        match self.session_owner() {
            Some(owner) if owner.sid == account.sid => Scenario::Unlock,
            _ => Scenario::Logon,
        }
    }

    pub(super) fn session_owner(&self) -> Option<Account> {
        let mut sessions = self.agent.platform.sessions().into_iter();
        Some(sessions.find(|session| session.id == self.context.session)?.account)
    }
}
