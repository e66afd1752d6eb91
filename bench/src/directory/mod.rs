//! An office whose people are in a directory: a slapd of its own on this machine, over TLS, and the cluster that asks
//! it.

mod binds;
pub mod ldap;
pub mod sync;

use std::time::Duration;

use anyhow::Result;
use cluster_tests::api::Api;
use quorate_directories::{Authority, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::{Value, json};

/// The domain of its people.
pub const DOMAIN: &str = "example.org";

const NAME: &str = "office";

/// Which entries are people, each and all.
const PERSON: &str = "(&(objectClass=inetOrgPerson)(uid={name}))";
const EVERYBODY: &str = "(&(objectClass=inetOrgPerson)(uid=*))";

/// As long as a synchronisation may take before it is given up: the CLI waits so long.
const PATIENCE: Duration = Duration::from_secs(840);

/// The password of the tests' users, as slapd stores it.
const PASSWORD_HASH: &str = "{SSHA}vDPlYoWZtbBy2Hhvx45dcGZj9H5zYWx0";

pub struct Office {
    pub slapd: Slapd,
    authority: Authority,
}

impl Office {
    pub fn open() -> Result<Self> {
        let (authority, slapd) = Slapd::with_authority()?;
        Ok(Self { slapd, authority })
    }

    /// Adds the users `p1`, `p2` and so on, with the password of the tests' users.
    pub fn load_people(&mut self, numbers: impl Iterator<Item = usize>) -> Result<()> {
        let ldif = String::from_iter(numbers.map(|it| quorate_directories::person(&format!("p{it}"), "")));
        self.slapd
            .load(&ldif.replace(quorate_directories::PASSWORD, PASSWORD_HASH))
    }

    /// Makes the directory known to a cluster. Groups are not asked for: they are a search more, of whatever depth.
    pub fn make_known(&self, api: &Api) -> Result<()> {
        api.add_directory(NAME, DOMAIN, &self.settings()).map(drop)
    }

    /// The same, with the groups that list a user directly.
    pub fn make_known_with_groups(&self, api: &Api) -> Result<()> {
        let mut settings = self.settings();
        settings["groups"] = json!({"nested": false});
        api.add_directory(NAME, DOMAIN, &settings).map(drop)
    }

    fn settings(&self) -> Value {
        json!({
            "kind": "ldap", "controllers": [format!("ldaps://{}", self.slapd.tls_address())], "base": SUFFIX,
            "account": SERVICE, "account_password": SERVICE_PASSWORD, "ca_pem": self.authority.pem,
            "user_filter": PERSON, "attributes": {"display_name": "displayName"},
        })
    }
}

pub fn synchronise(api: &Api) -> Result<Value> {
    let api = api.clone().with_patience(PATIENCE);
    api.post(&format!("/api/v1/directories/{NAME}/sync"), &json!({}))
}
