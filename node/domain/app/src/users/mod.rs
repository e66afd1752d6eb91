//! Users: how they are found, what they prove themselves with, and how they are reached.
//!
//! What logins, sessions and administration share about a user belongs here: names, groups and directory entries;
//! passwords, passkeys and phones; addresses, and the courier that sends messages to them.

pub(crate) mod address;
pub(crate) mod binding;
pub(crate) mod courier;
pub(crate) mod directory_passwords;
mod directory_route;
pub(crate) mod directory_user;
pub(crate) mod groups;
pub(crate) mod mailbox;
pub(crate) mod names;
pub(crate) mod outages;
pub(crate) mod passwords;
pub(crate) mod phones;
pub(crate) mod renames;
pub mod webauthn;
