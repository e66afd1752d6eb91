//! A stand-in for Windows: the computer `PC` in the domain `CORP`, with the provider installed.
//!
//! Every account but `missing` exists, and has the password that [`password_of`] gives.
//! The clock moves only when a test sets it.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use zeroize::Zeroizing;

use crate::buffer::{INTERACTIVE_LOGON, pack, wide};
use crate::self_check::{AUTHENTICATION, PASSWORD_PROVIDERS};
use crate::settings::{KEYS, format_clsid};
use crate::{
    Account, Context, Event, FILTER_ID, Language, LogonName, PROVIDER_ID, PasswordCheck, Platform, Provider, Scenario,
    Session, Value,
};

pub const PASSWORD_PROVIDER: u128 = PASSWORD_PROVIDERS[0];
pub const FIDO_PROVIDER: u128 = 0xF8A1793B_7873_4046_B2A7_1F318747F427;
/// What marks a password as encrypted.
pub const PROTECTED: &str = "protected:";
/// A logon at the machine itself.
pub const CONSOLE: Context = Context {
    scenario: Scenario::Logon,
    remote: false,
    session: 1,
    address: None,
    language: Language::English,
};

pub struct FakeWindows {
    pub dir: PathBuf,
    state: Mutex<State>,
}

#[derive(Default)]
pub struct State {
    pub now: u64,
    /// Values by key and name.
    pub registry: BTreeMap<(String, String), Value>,
    pub sessions: Vec<Session>,
    pub no_controller: bool,
    /// A password that is also correct, as after a change.
    pub new_password: Option<&'static str>,
    /// Every name now belongs to the account with this SID.
    pub moved_to: Option<String>,
    /// How many wrong passwords have counted towards a lockout.
    pub wrong_passwords: u32,
    pub events: Vec<(Event, String)>,
}

impl FakeWindows {
    pub fn new(dir: &Path, now: u64) -> Arc<Self> {
        let mut state = State {
            now,
            ..State::default()
        };
        // Any existing file can stand for the DLL.
        let dll = std::env::current_exe().unwrap_or_default().display().to_string();
        for (list, id) in [
            ("Credential Providers", PROVIDER_ID),
            ("Credential Provider Filters", FILTER_ID),
        ] {
            let id = format_clsid(id);
            for key in [
                format!(r"{AUTHENTICATION}\{list}\{id}"),
                format!(r"SOFTWARE\Classes\CLSID\{id}\InprocServer32"),
            ] {
                state.registry.insert((key, String::new()), Value::Text(dll.clone()));
            }
        }
        Arc::new(Self {
            dir: dir.to_owned(),
            state: Mutex::new(state),
        })
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes a local setting.
    pub fn set(&self, name: &str, text: &str) {
        self.set_registry(KEYS[1], name, Value::Text(text.to_owned()));
    }

    pub fn set_registry(&self, key: &str, name: &str, value: Value) {
        self.state().registry.insert((key.to_owned(), name.to_owned()), value);
    }
}

/// The account that Windows finds for a name.
pub fn account(name: &str) -> Account {
    let name = name.to_lowercase();
    let (domain, user) = match name.split_once('\\') {
        Some(("." | "microsoftaccount", user)) => ("pc", user),
        Some(("", user)) => ("corp", user),
        other => other.unwrap_or(("corp", &name)),
    };
    let user = user.split_once('@').map_or(user, |(user, _)| user);
    Account {
        sid: format!("S-1-5-21-{}", hash((domain, user))),
        domain: domain.to_uppercase(),
        user: user.to_owned(),
    }
}

pub fn password_of(name: &str) -> String {
    format!("password of {}", account(name))
}

/// A logon buffer with an encrypted password, as Remote Desktop passes it on and as LSA expects it.
pub fn serialization(domain: &str, user: &str, password: &str) -> Vec<u8> {
    pack(
        INTERACTIVE_LOGON,
        &[domain, user, &format!("{PROTECTED}{password}")].map(wide),
    )
    .unwrap_or_default()
    .to_vec()
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl Platform for FakeWindows {
    fn now(&self) -> u64 {
        self.state().now
    }

    fn computer_name(&self) -> String {
        "PC".to_owned()
    }

    fn joined_domain(&self) -> Option<String> {
        Some("CORP".to_owned())
    }

    fn registry(&self, key: &str, name: &str) -> Option<Value> {
        assert!(
            !KEYS.contains(&key) || crate::SETTINGS.contains(&name),
            "{name} is missing from SETTINGS"
        );
        self.state().registry.get(&(key.to_owned(), name.to_owned())).cloned()
    }

    fn write_registry(&self, key: &str, name: &str, number: u32) -> io::Result<()> {
        self.set_registry(key, name, Value::Number(number));
        Ok(())
    }

    fn has_account(&self, name: &LogonName) -> bool {
        name.user != "missing"
    }

    fn check_password(&self, name: &LogonName, password: &str) -> PasswordCheck {
        let name = format!("{}\\{}", name.domain, name.user);
        let (mut account, mut state) = (account(&name), self.state());
        account.sid = state.moved_to.clone().unwrap_or(account.sid);
        if password != password_of(&name) && Some(password) != state.new_password {
            state.wrong_passwords += 1;
            PasswordCheck::Incorrect
        } else if state.no_controller && account.domain != "PC" {
            PasswordCheck::Unnamed(account.sid)
        } else {
            PasswordCheck::Correct(account)
        }
    }

    fn sessions(&self) -> Vec<Session> {
        self.state().sessions.clone()
    }

    fn providers(&self) -> Vec<Provider> {
        let providers = [
            (PROVIDER_ID, "Quorate"),
            (PASSWORD_PROVIDER, "Password"),
            (FIDO_PROVIDER, "FIDO"),
        ];
        providers
            .map(|(id, name)| Provider {
                id,
                name: name.to_owned(),
            })
            .into()
    }

    fn state_dir(&self) -> io::Result<PathBuf> {
        self.dir.canonicalize()
    }

    fn protect(&self, plain: &[u8]) -> io::Result<Vec<u8>> {
        Ok(hash(plain)
            .to_le_bytes()
            .into_iter()
            .chain(plain.iter().map(|byte| !byte))
            .collect())
    }

    fn unprotect(&self, protected: &[u8]) -> io::Result<Zeroizing<Vec<u8>>> {
        let plain = Vec::from_iter(protected.iter().skip(8).map(|byte| !byte));
        (self.protect(&plain)? == protected)
            .then(|| plain.into())
            .ok_or(io::ErrorKind::InvalidData.into())
    }

    fn protect_password(&self, password: &str) -> io::Result<Zeroizing<Vec<u16>>> {
        Ok(wide(&format!("{PROTECTED}{password}")))
    }

    fn unprotect_password(&self, password: &[u16]) -> io::Result<Zeroizing<String>> {
        Ok(String::from_utf16_lossy(password).replace(PROTECTED, "").into())
    }

    fn log(&self, event: Event, text: &str) {
        self.state().events.push((event, text.to_owned()));
    }
}
