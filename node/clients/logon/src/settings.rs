//! The settings in the registry. Reading never fails, so that a mistake cannot disable the emergency account: an
//! invalid switch takes its stricter value, an invalid entry is skipped, and the self-check lists both.

use quorate_agent_client::Server;

use crate::name::same;
use crate::{Account, LogonName, Platform, Scenario, Value};

/// The names of all settings.
pub const SETTINGS: [&str; 14] = [
    "Nodes",
    "CaFile",
    "Enforce",
    "LogonLocal",
    "LogonRemote",
    "UnlockLocal",
    "UnlockRemote",
    "ElevationLocal",
    "ElevationRemote",
    "EmergencyAccount",
    "AllowedProviders",
    "Domains",
    "LocalAccounts",
    "FailOpen",
];

/// The keys that hold settings. The first that has a value decides.
pub(crate) const KEYS: [&str; 2] = [r"SOFTWARE\Policies\Quorate", r"SOFTWARE\Quorate"];

const USER_PLACEHOLDER: &str = "{user}";

pub(crate) struct Settings {
    pub computer: String,
    pub joined: Option<String>,
    pub nodes: Vec<Server>,
    pub ca_file: Option<String>,
    pub enforce: bool,
    pub fail_open: bool,
    /// The names of the scenarios' switches that are off.
    pub switched_off: Vec<&'static str>,
    /// A SID is held as the name of a local account.
    pub emergency: Option<LogonName>,
    pub allowed_providers: Vec<u128>,
    domains: Vec<(String, String)>,
    local_accounts: Vec<(String, String)>,
    /// One sentence for each invalid value.
    pub mistakes: Vec<String>,
}

impl Settings {
    pub fn read(platform: &dyn Platform) -> Self {
        let mut reader = Reader {
            platform,
            mistakes: Vec::new(),
        };
        let (computer, joined) = (platform.computer_name(), platform.joined_domain());
        let mut domains = reader.list("Domains", |entry| {
            pair(entry).filter(|(_, name)| name.contains(USER_PLACEHOLDER))
        });
        if reader.text("Domains").is_none() {
            // To the cluster, a name without a domain could mean a local user, or a user of another directory.
            domains.extend(
                joined
                    .iter()
                    .map(|domain| (domain.clone(), format!(r"{domain}\{USER_PLACEHOLDER}"))),
            );
        }
        let switches = [Scenario::Logon, Scenario::Unlock, Scenario::Elevation]
            .into_iter()
            .flat_map(switches_of);
        let emergency = |text: &str| LogonName::parse(text, &computer, None).filter(|name| !name.domain.is_empty());
        Self {
            nodes: reader.list("Nodes", Server::parse),
            ca_file: reader.text("CaFile"),
            enforce: reader.text("Enforce").is_some() && reader.switch("Enforce").unwrap_or(true),
            fail_open: reader.switch("FailOpen").unwrap_or(false),
            switched_off: switches.filter(|name| reader.switch(name) == Some(false)).collect(),
            emergency: reader.one("EmergencyAccount", emergency),
            allowed_providers: reader.list("AllowedProviders", parse_clsid),
            local_accounts: reader.list("LocalAccounts", pair),
            mistakes: reader.mistakes,
            domains,
            computer,
            joined,
        }
    }

    pub fn requires_factor(&self, scenario: Scenario, remote: bool) -> bool {
        !self.switched_off.contains(&switches_of(scenario)[usize::from(remote)])
    }

    pub fn is_emergency(&self, account: &Account) -> bool {
        self.emergency
            .as_ref()
            .is_some_and(|name| match name.user.starts_with("S-1-") {
                true => name.user == account.sid,
                false => same(&name.domain, &account.domain) && same(&name.user, &account.user),
            })
    }

    /// The Quorate user whose second factor an account needs.
    pub fn user_of(&self, account: &Account) -> Option<String> {
        let find = |pairs: &[(String, String)], key| Some(pairs.iter().find(|(from, _)| same(from, key))?.1.clone());
        if same(&account.domain, &self.computer) {
            return find(&self.local_accounts, &account.user);
        }
        // The cluster would read what follows an @ as another domain.
        let pattern = find(&self.domains, &account.domain).filter(|_| !account.user.contains('@'))?;
        Some(pattern.replace(USER_PLACEHOLDER, &account.user))
    }
}

fn switches_of(scenario: Scenario) -> [&'static str; 2] {
    match scenario {
        Scenario::Logon => ["LogonLocal", "LogonRemote"],
        Scenario::Unlock => ["UnlockLocal", "UnlockRemote"],
        Scenario::Elevation => ["ElevationLocal", "ElevationRemote"],
    }
}

struct Reader<'a> {
    platform: &'a dyn Platform,
    mistakes: Vec<String>,
}

impl Reader<'_> {
    fn text(&self, name: &str) -> Option<String> {
        KEYS.iter().find_map(|key| match self.platform.registry(key, name)? {
            Value::Number(number) => Some(number.to_string()),
            Value::Text(text) => Some(text.trim().to_owned()).filter(|text| !text.is_empty()),
        })
    }

    fn switch(&mut self, name: &str) -> Option<bool> {
        self.one(name, |text| matches!(text, "0" | "1").then_some(text == "1"))
    }

    fn one<T>(&mut self, name: &str, parse: impl Fn(&str) -> Option<T>) -> Option<T> {
        self.parsed(name, &self.text(name)?, parse)
    }

    fn list<T>(&mut self, name: &str, parse: impl Fn(&str) -> Option<T>) -> Vec<T> {
        let text = self.text(name).unwrap_or_default();
        let entries = text
            .split([',', ';', '\n'])
            .map(str::trim)
            .filter(|entry| !entry.is_empty());
        entries.filter_map(|entry| self.parsed(name, entry, &parse)).collect()
    }

    fn parsed<T>(&mut self, name: &str, text: &str, parse: impl Fn(&str) -> Option<T>) -> Option<T> {
        let value = parse(text);
        if value.is_none() {
            self.mistakes
                .push(format!("The setting {name} has the invalid value \"{text}\"."));
        }
        value
    }
}

fn pair(entry: &str) -> Option<(String, String)> {
    let (from, to) = entry
        .split_once('=')
        .filter(|(from, to)| !from.is_empty() && !to.is_empty())?;
    Some((from.trim().to_owned(), to.trim().to_owned()))
}

fn parse_clsid(text: &str) -> Option<u128> {
    let digits = text.replace(['{', '-', '}'], "");
    u128::from_str_radix(&digits, 16).ok().filter(|_| digits.len() == 32)
}

/// A CLSID as the registry spells it.
pub(crate) fn format_clsid(id: u128) -> String {
    let hex = format!("{id:032X}");
    format!(
        "{{{}}}",
        [0..8, 8..12, 12..16, 16..20, 20..32].map(|part| &hex[part]).join("-")
    )
}
