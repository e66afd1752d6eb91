//! Real directories for tests: OpenLDAP's slapd and Samba's Active Directory. Each runs in a temporary folder, on ports
//! that the test can reach from its network namespace, with certificates from an authority that the test created. A
//! server stops when its value is dropped.
//!
//! A test that needs two controllers of one directory starts two and fills both alike ([`Slapd`]), or copies one
//! ([`Samba`]). Controllers can be killed, paused (they accept connections and never answer) and restarted on the same
//! port.
//!
//! Caveats: slapd and Samba must be installed (`ops/test` checks that), and Samba needs root for its own network
//! namespace.

#![forbid(unsafe_code)]

mod authority;
mod forward;
mod ports;
mod process;
mod samba;
mod slapd;

pub use authority::{Authority, Certified};
pub use ports::free_port;
pub use process::{Server, run};
pub use samba::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, DOMAIN, DOMAIN_DN, Samba, account, computer, security_group,
    unicode_password,
};
pub use slapd::{
    PASSWORD, PASSWORD_ADMINISTRATOR, ROOT, ROOT_PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person,
};
