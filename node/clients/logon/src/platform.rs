//! Everything that this crate asks of Windows. No method makes a decision.

use std::io;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::{Event, LogonName};

/// Windows, or a stand-in for it.
pub trait Platform: Send + Sync {
    /// The system clock, in seconds since 1970.
    fn now(&self) -> u64;
    /// The NetBIOS name of this computer, which is also the domain of its local accounts.
    fn computer_name(&self) -> String;
    /// The NetBIOS name of the domain that this computer has joined.
    fn joined_domain(&self) -> Option<String>;
    /// A value in the key `HKEY_LOCAL_MACHINE\<key>`. The empty name is the key's default value.
    fn registry(&self, key: &str, name: &str) -> Option<Value>;
    /// Writes a `REG_DWORD` there, and returns once it is on disk.
    fn write_registry(&self, key: &str, name: &str, number: u32) -> io::Result<()>;
    /// Whether Windows knows an account. `name.user` may be a SID.
    fn has_account(&self, name: &LogonName) -> bool;
    /// Checks a password as an interactive logon would, so that cached domain credentials count.
    fn check_password(&self, name: &LogonName, password: &str) -> PasswordCheck;
    /// The sessions that have a user, including locked and disconnected ones.
    fn sessions(&self) -> Vec<Session>;
    /// All registered credential providers.
    fn providers(&self) -> Vec<Provider>;
    /// The folder for the agent's files. Fails unless it exists and only SYSTEM and Administrators have access.
    fn state_dir(&self) -> io::Result<PathBuf>;
    /// Encrypts and authenticates bytes for this machine (DPAPI).
    fn protect(&self, plain: &[u8]) -> io::Result<Vec<u8>>;
    /// Reverses [`Self::protect`]. Fails if the bytes were changed.
    fn unprotect(&self, protected: &[u8]) -> io::Result<Zeroizing<Vec<u8>>>;
    /// Prepares a password for a buffer that goes to LSA (`CredProtectW`), without a terminating zero.
    fn protect_password(&self, password: &str) -> io::Result<Zeroizing<Vec<u16>>>;
    /// Decrypts a password that Remote Desktop passed on, if it is encrypted (`CredIsProtectedW`, `CredUnprotectW`).
    fn unprotect_password(&self, password: &[u16]) -> io::Result<Zeroizing<String>>;
    /// Writes to the event log.
    fn log(&self, event: Event, text: &str);
}

/// A registry value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// `REG_DWORD`.
    Number(u32),
    /// `REG_SZ`, or the strings of a `REG_MULTI_SZ` joined by line feeds.
    Text(String),
}

/// What Windows says about a name and a password.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PasswordCheck {
    /// The password is correct, although it may have expired.
    Correct(Account),
    /// The password is correct, but Windows needs a domain controller to name the account with this SID.
    Unnamed(String),
    /// The name or the password is incorrect.
    Incorrect,
    /// The account cannot log on, for example because it is locked. Holds Windows' own sentence.
    Refused(String),
}

/// An account as Windows names it, however the user typed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// For example `S-1-5-21-1-2-3-1104`.
    pub sid: String,
    /// The NetBIOS name of the domain, or of this computer.
    pub domain: String,
    /// The SAM account name.
    pub user: String,
}

/// A Windows session that has a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// Windows' session ID.
    pub id: u32,
    /// The user.
    pub account: Account,
    /// Whether Remote Desktop is attached to it.
    pub remote: bool,
}

/// A registered credential provider.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Provider {
    /// The CLSID, as `GUID::to_u128` gives it.
    pub id: u128,
    /// The default value of its registry key.
    pub name: String,
}
