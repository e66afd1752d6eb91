//! Whether a second factor is really enforced, and what a credential provider cannot cover.

use std::{fmt, path::Path};

use crate::offline::Profile;
use crate::settings::format_clsid;
use crate::{Agent, FILTER_ID, PROVIDER_ID, Provider, Scenario, Value};

pub(crate) const AUTHENTICATION: &str = r"SOFTWARE\Microsoft\Windows\CurrentVersion\Authentication";
/// Windows' password provider, and its predecessor from Windows 7.
pub(crate) const PASSWORD_PROVIDERS: [u128; 2] = [
    0x60B78E88_EAD8_445C_9CFD_0B87F74EA6CD,
    0x6F45DC1E_5384_457A_BC13_2CD81B0D28ED,
];

const NOT_COVERED: [&str; 6] = [
    "Safe Mode, and anyone who can change the disk from another system",
    "Remote Desktop with Restricted Admin mode or Remote Credential Guard",
    "Run as different user, runas, and credential dialogs in users' own programs",
    "UAC prompts that ask only for consent",
    "PowerShell remoting, SSH and other remote management",
    "Network logons such as file shares, and logons of services and scheduled tasks",
];

/// The result of the self-check. `Display` gives the text for administrators.
pub struct Report {
    /// Whether a password alone is refused for both local and remote logons.
    pub enforced: bool,
    sections: [(&'static str, Vec<String>); 5],
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "MFA is {}enforced on this machine.",
            if self.enforced { "" } else { "not " }
        )?;
        for (heading, lines) in self.sections.iter().filter(|(_, lines)| !lines.is_empty()) {
            writeln!(f, "\n{heading}:")?;
            lines.iter().try_for_each(|line| writeln!(f, "  - {line}"))?;
        }
        Ok(())
    }
}

impl Agent {
    /// Examines the machine, and checks in to test the connection.
    pub fn self_check(&self) -> Report {
        let gaps = self.gaps();
        let others = self
            .platform
            .providers()
            .into_iter()
            .filter(|provider| provider.id != PROVIDER_ID);
        let (hidden, visible) = others.partition(|provider| {
            [false, true]
                .iter()
                .any(|&remote| self.hides(Scenario::Logon, remote, provider.id))
        });
        let names = |providers: Vec<Provider>| {
            providers
                .iter()
                .map(|provider| format!("{} {}", format_clsid(provider.id), provider.name))
                .collect()
        };
        Report {
            enforced: gaps.is_empty(),
            sections: [
                ("Reasons", gaps),
                ("Warnings", self.warnings()),
                ("Hidden providers", names(hidden)),
                ("Providers that work without Quorate", names(visible)),
                ("Not covered", NOT_COVERED.map(str::to_owned).into()),
            ],
        }
    }

    /// The reasons why a second factor is not enforced.
    pub(crate) fn gaps(&self) -> Vec<String> {
        let settings = &self.settings;
        let requires = |remote| settings.requires_factor(Scenario::Logon, remote);
        let mut gaps = applicable([
            (
                settings.fail_open,
                "FailOpen is on, so disconnecting the network avoids the second factor.",
            ),
            (
                !self.is_registered("Credential Provider Filters", FILTER_ID),
                "The filter is not registered, or is disabled, so Remote Desktop uses Windows' own provider.",
            ),
            (
                PASSWORD_PROVIDERS
                    .iter()
                    .any(|id| settings.allowed_providers.contains(id)),
                "AllowedProviders contains Windows' password provider.",
            ),
            (!requires(false) || !requires(true), "LogonLocal or LogonRemote is off."),
        ]);
        gaps.extend(self.why_not_filtering().map(str::to_owned));
        gaps
    }

    pub(crate) fn has_provider(&self) -> bool {
        self.is_registered("Credential Providers", PROVIDER_ID)
    }

    fn is_registered(&self, list: &str, id: u128) -> bool {
        let clsid = format_clsid(id);
        let entry = format!(r"{AUTHENTICATION}\{list}\{clsid}");
        let class = format!(r"SOFTWARE\Classes\CLSID\{clsid}\InprocServer32");
        matches!(self.platform.registry(&class, ""), Some(Value::Text(dll)) if Path::new(&dll).exists())
            && self.platform.registry(&entry, "").is_some()
            && self.number(&entry, "Disabled") != Some(1)
    }

    fn warnings(&self) -> Vec<String> {
        let settings = &self.settings;
        let restricted_admin = self.number(r"SYSTEM\CurrentControlSet\Control\Lsa", "DisableRestrictedAdmin");
        let prompt = self.number(
            r"SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System",
            "ConsentPromptBehaviorAdmin",
        );
        let mut warnings = applicable([
            (
                !self.has_emergency_account(),
                "EmergencyAccount names no existing account, so an outage can lock administrators out.",
            ),
            (
                restricted_admin == Some(0),
                "Restricted Admin mode is enabled, so Remote Desktop can avoid the second factor.",
            ),
            (
                !matches!(prompt, Some(1 | 3)),
                "UAC does not ask administrators for credentials, so they elevate without a second factor.",
            ),
        ]);
        warnings.extend(
            settings
                .switched_off
                .iter()
                .map(|name| format!("{name} is off, so a password is enough there.")),
        );
        warnings.extend(self.timeout_warnings());
        warnings.extend(settings.mistakes.iter().cloned());
        warnings.extend(
            self.exchange_reports()
                .unwrap_or_else(|error| Some(format!("The check-in failed: {error}"))),
        );
        for sid in self.store().list(Profile::PREFIX).unwrap_or_default() {
            if let Err(error) = self.store().read::<Profile>(&Profile::file(&sid)) {
                warnings.push(format!("A user cannot log on offline: {error}."));
            }
        }
        warnings
    }

    pub(crate) fn number(&self, key: &str, name: &str) -> Option<u32> {
        match self.platform.registry(key, name)? {
            Value::Number(number) => Some(number),
            Value::Text(text) => text.parse().ok(),
        }
    }
}

fn applicable<const N: usize>(findings: [(bool, &str); N]) -> Vec<String> {
    findings
        .iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, text)| (*text).to_owned())
        .collect()
}
