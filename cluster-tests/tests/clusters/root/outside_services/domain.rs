//! A domain controller with a user and a computer account for each cell of Netlogon.

use std::net::Ipv4Addr;

use anyhow::Result;
use quorate_directories::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, Authority, DOMAIN_DN, PASSWORD, Samba, account, computer,
};
use serde_json::{Value, json};
use strum::IntoEnumIterator;

use super::{Fault, Front, PORT};
use crate::root::directory_mschap::{COMPUTER_PASSWORD, NTLM_AUTH};

const MAPPER_PORT: u16 = 135;

pub struct Domain {
    pub samba: Samba,
    ca_pem: String,
    mapper_port: u16,
}

impl Domain {
    /// Each user is named after a fault.
    pub fn start() -> Result<Self> {
        let authority = Authority::new("Domain CA")?;
        let mut samba = Samba::start(&authority.certify(&["*.outside.test"])?)?;
        let entries = |fault: Fault| {
            account(&fault.to_string(), PASSWORD, "") + &computer(&computer_name(fault), COMPUTER_PASSWORD)
        };
        samba.add(&String::from_iter(Fault::iter().map(entries)))?;
        let mapper_port = samba.restart_with_netlogon(NTLM_AUTH)?;
        Ok(Self {
            samba,
            ca_pem: authority.pem,
            mapper_port,
        })
    }

    /// Relays to LDAP and to the endpoint mapper.
    pub fn other_fronts(&self, ip: Ipv4Addr) -> Result<Vec<Front>> {
        Ok(vec![
            Front::start(ip, PORT, self.samba.tls_address()?)?,
            Front::start(ip, MAPPER_PORT, (Ipv4Addr::LOCALHOST, self.mapper_port).into())?,
        ])
    }

    pub fn settings(&self, address: &str, fault: Fault) -> Value {
        let own = json!({"node": "n1", "computer": computer_name(fault), "password": COMPUTER_PASSWORD});
        json!({
            "kind": "active_directory", "controllers": [format!("ldaps://{address}")], "base": DOMAIN_DN,
            "account": ADMINISTRATOR, "account_password": ADMINISTRATOR_PASSWORD, "ca_pem": self.ca_pem,
            "sync_every_s": 0, "netlogon": {"domain": "QUORATE", "accounts": [own]},
        })
    }
}

fn computer_name(fault: Fault) -> String {
    format!("Q{}", fault as u8)
}
