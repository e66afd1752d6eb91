//! LDAP against OpenLDAP, Samba, and controllers that send invalid data.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod hostile;
mod root;
mod slapd_examine;
mod slapd_failover;
mod slapd_forest;
mod slapd_groups;
mod slapd_lines;
mod slapd_nt_hash;
mod slapd_passwords;
mod slapd_people;
mod slapd_recovery;
mod slow_groups;
mod support;
