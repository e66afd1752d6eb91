//! Windows, as `quorate-logon` sees it.

pub mod accounts;
pub mod event_log;
mod protection;
mod registry;
pub mod sessions;
pub mod state_dir;

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use quorate_logon::{Agent, Event, LogonName, PasswordCheck, Platform, Provider, Session, Value};
use zeroize::Zeroizing;

/// The agent of this machine, with the current settings.
pub fn agent() -> Agent {
    Agent::new(Arc::new(Windows))
}

struct Windows;

impl Platform for Windows {
    fn now(&self) -> u64 {
        UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
    }

    fn computer_name(&self) -> String {
        accounts::computer_name().unwrap_or_default()
    }

    fn joined_domain(&self) -> Option<String> {
        accounts::joined_domain()
    }

    fn registry(&self, key: &str, name: &str) -> Option<Value> {
        registry::value(key, name).ok()
    }

    fn write_registry(&self, key: &str, name: &str, number: u32) -> io::Result<()> {
        Ok(registry::write(key, name, number)?)
    }

    fn has_account(&self, name: &LogonName) -> bool {
        accounts::exists(name)
    }

    fn check_password(&self, name: &LogonName, password: &str) -> PasswordCheck {
        accounts::check_password(name, password)
    }

    fn sessions(&self) -> Vec<Session> {
        sessions::with_users()
    }

    fn providers(&self) -> Vec<Provider> {
        registry::providers().unwrap_or_default()
    }

    fn state_dir(&self) -> io::Result<PathBuf> {
        state_dir::verified()
    }

    fn protect(&self, plain: &[u8]) -> io::Result<Vec<u8>> {
        Ok(protection::protect(plain)?)
    }

    fn unprotect(&self, protected: &[u8]) -> io::Result<Zeroizing<Vec<u8>>> {
        Ok(protection::unprotect(protected)?)
    }

    fn protect_password(&self, password: &str) -> io::Result<Zeroizing<Vec<u16>>> {
        Ok(protection::protect_password(password)?)
    }

    fn unprotect_password(&self, password: &[u16]) -> io::Result<Zeroizing<String>> {
        Ok(protection::unprotect_password(password)?)
    }

    fn log(&self, event: Event, text: &str) {
        event_log::write(event, text);
    }
}
