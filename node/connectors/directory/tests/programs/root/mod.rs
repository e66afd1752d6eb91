//! Samba runs in its own network namespace, which needs root.

mod samba;
mod samba_netlogon;
