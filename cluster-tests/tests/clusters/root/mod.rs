//! Tests that need root, for network namespaces, mounts, FUSE or other users. Most also need outside programs.

mod bad_input;
mod cut_off;
mod directory_administrator;
pub mod directory_mschap;
mod directory_previous_password;
mod doctor;
mod firewalls;
mod host_names;
mod namespaces;
mod new_replica;
mod openvpn;
mod outages;
mod outside_services;
mod package;
pub mod pam;
pub mod quiet;
pub mod repairs;
mod role_mappings;
mod sick_disk;
