//! The machine's agent, and its decisions on which providers Windows shows.

use std::sync::Arc;

use crate::settings::Settings;
use crate::store::{Flag, Store};
use crate::{Error, Event, Platform, Scenario, buffer};

/// The CLSID of the credential provider.
pub const PROVIDER_ID: u128 = 0xB2B0BB6B_8CBE_4B83_BD46_5D8843059980;
/// The CLSID of the filter.
pub const FILTER_ID: u128 = 0xCB36D04E_979C_458B_8F80_D540E00D23A2;

/// A machine, with its settings as they were when this value was created.
#[derive(Clone)]
pub struct Agent {
    pub(crate) platform: Arc<dyn Platform>,
    pub(crate) settings: Arc<Settings>,
}

impl Agent {
    /// Reads the settings. It touches neither files nor the network.
    pub fn new(platform: Arc<dyn Platform>) -> Self {
        Self {
            settings: Arc::new(Settings::read(&*platform)),
            platform,
        }
    }

    /// Whether the provider shows its tile.
    pub fn offers(&self, scenario: Scenario, remote: bool) -> bool {
        let requires = |scenario| self.settings.requires_factor(scenario, remote);
        match scenario {
            // Which of the two it is depends on the account, which is not known yet.
            Scenario::Logon | Scenario::Unlock => requires(Scenario::Logon) || requires(Scenario::Unlock),
            Scenario::Elevation => requires(scenario),
        }
    }

    /// Whether the filter hides a provider.
    pub fn hides(&self, scenario: Scenario, remote: bool, provider: u128) -> bool {
        let allowed = provider == PROVIDER_ID || self.settings.allowed_providers.contains(&provider);
        !allowed && self.offers(scenario, remote) && self.why_not_filtering().is_none()
    }

    /// Whether the credential that Remote Desktop passes on should go to this provider. It does as soon as the machine
    /// is enrolled, because otherwise a server without a console could never have its test logon.
    ///
    /// A credential for a hidden provider never reaches that provider, whatever its format.
    pub fn takes_remote(&self, provider: u128, serialization: &[u8]) -> bool {
        if self.hides(Scenario::Logon, true, provider) {
            return true;
        }
        let active = self.why_not_filtering().is_none() || (self.is_enrolled() && !self.store().has(Flag::Suspended));
        active
            && self.has_provider()
            && self.offers(Scenario::Logon, true)
            && buffer::unpack_logon(serialization).is_some()
    }

    /// Shows all providers again whatever the settings say, or ends that.
    pub fn suspend(&self, suspended: bool) -> Result<(), Error> {
        self.store().set(Flag::Suspended, suspended)?;
        let what = if suspended { "suspended" } else { "resumed" };
        self.platform
            .log(Event::Enforcement, &format!("An administrator {what} enforcement."));
        Ok(())
    }

    pub(crate) fn why_not_filtering(&self) -> Option<&'static str> {
        if !self.has_provider() {
            Some("The credential provider is not registered, is disabled, or its DLL is missing.")
        } else if !self.store().has(Flag::Tested) {
            Some("There has been no test logon. Set EmergencyAccount, then log on with a second factor.")
        } else if !self.settings.enforce {
            Some("The setting Enforce is off, so users can choose Windows' own providers.")
        } else if self.store().has(Flag::Suspended) {
            Some("Enforcement is suspended. Run `quorate-agent enforce on` to resume it.")
        } else {
            None
        }
    }

    pub(crate) fn has_emergency_account(&self) -> bool {
        let name = self.settings.emergency.as_ref();
        name.is_some_and(|name| self.platform.has_account(name))
    }

    pub(crate) fn store(&self) -> Store<'_> {
        Store(&*self.platform)
    }

    /// For work with files whose failure must not stop the caller.
    pub(crate) fn or_log<T>(&self, result: Result<T, Error>) -> Option<T> {
        result
            .inspect_err(|error| {
                self.platform
                    .log(Event::Storage, &format!("Cannot update the agent's files: {error}"))
            })
            .ok()
    }
}
