//! The options of `quorate client` for RADIUS and LDAP, and their lines in its output.

use clap::Args;
use quorate_address::list;
use quorate_api::{LdapSettings, RadiusSettings};

use crate::{
    durations::{DurationArg, Span},
    options::{filled, given},
    output::{duration, yes_no},
};

#[derive(Debug, Args)]
pub struct RadiusOptions {
    /// Set the modes, methods, timeouts and group attribute for this kind of device, and show what to enter on it.
    /// Other options take precedence. For a list, run: quorate client presets
    #[arg(long)]
    preset: Option<String>,
    /// Allowed methods, in order of preference: pap, chap, mschapv2, eap-mschapv2, eap-gtc, ttls-pap, ttls-mschapv2,
    /// peap-mschapv2, peap-gtc, eap-tls; separate several with commas [default: pap]
    #[arg(long, value_delimiter = ',')]
    method: Vec<String>,
    /// Attribute in which accepts list the user's groups, such as Filter-Id={group}; "" for none
    #[arg(long, value_name = "NAME=VALUE")]
    group_attribute: Option<String>,
    /// TLS profile for PEAP, EAP-TTLS and EAP-TLS [default: the only profile]
    #[arg(long, value_name = "PROFILE")]
    eap_profile: Option<String>,
    /// How long a device can re-authenticate without a new code, up to 7d; 0 turns this off [default: 12h]
    #[arg(long, duration = Span::<u64>::ms(None))]
    reauthentication: Option<u64>,
    /// Whether a device that re-authenticates is recognised by its MAC address, which can be forged. Otherwise it has
    /// to resume its TLS session [default: false]
    #[arg(long)]
    remember_stations: Option<bool>,
    /// Whether an EAP-TLS certificate replaces the code as well as the password [default: false]
    #[arg(long)]
    certificate_alone: Option<bool>,
    /// Whether PEAP fails without cryptobinding [default: false]
    #[arg(long)]
    require_cryptobinding: Option<bool>,
    /// Whether the outer name of an EAP login must be the user's own, and not for example "anonymous" [default: false]
    #[arg(long)]
    require_own_outer_name: Option<bool>,
    /// Active Directory whose computers can log in by EAP-TLS; "" for none
    #[arg(long, value_name = "DIRECTORY")]
    computer_directory: Option<String>,
    /// Accept a device such as a printer by its MAC address alone, which can be forged. Replaces the whole list; repeat
    /// or separate with commas for more, "" for none
    #[arg(long, value_name = "ADDRESS[=GROUP]")]
    mac_bypass: Vec<String>,
    /// TLS profile with which the client connects by RadSec; "" for UDP
    #[arg(long, value_name = "PROFILE")]
    radsec_profile: Option<String>,
    /// DNS name or IP address in the client's RadSec certificate
    #[arg(long, value_name = "NAME")]
    radsec_name: Option<String>,
    /// Proxy requests for this upstream's realms to it; repeat for more, "" for none
    #[arg(long, value_name = "UPSTREAM")]
    proxy_to: Vec<String>,
    /// Upstream that checks passwords, while Quorate checks the second factor; "" for none
    #[arg(long, value_name = "UPSTREAM")]
    password_upstream: Option<String>,
    /// Upstream that checks all factors of users who have no token in Quorate; "" for none
    #[arg(long, value_name = "UPSTREAM")]
    migration_upstream: Option<String>,
    /// UDP port on which the device accepts Disconnect-Requests, usually 3799; 0 for none
    #[arg(long, value_name = "PORT")]
    disconnect_port: Option<u16>,
}

impl RadiusOptions {
    pub fn request(self) -> RadiusSettings {
        RadiusSettings {
            preset: self.preset,
            methods: given(self.method),
            reauthentication_ms: self.reauthentication,
            proxy_to: given(self.proxy_to).map(filled),
            group_attribute: self.group_attribute,
            eap_profile: self.eap_profile,
            remember_stations: self.remember_stations,
            certificate_alone: self.certificate_alone,
            require_cryptobinding: self.require_cryptobinding,
            require_own_outer_name: self.require_own_outer_name,
            computer_directory: self.computer_directory,
            // A node of release 0.4 would not split them.
            mac_bypass: given(list::flattened(&self.mac_bypass, list::devices)).map(filled),
            radsec_profile: self.radsec_profile,
            radsec_name: self.radsec_name,
            password_upstream: self.password_upstream,
            migration_upstream: self.migration_upstream,
            disconnect_port: self.disconnect_port,
        }
    }
}

#[derive(Debug, Args)]
pub struct LdapOptions {
    /// Directory that searches are passed to; "" to answer only binds
    #[arg(long, value_name = "DIRECTORY")]
    ldap_directory: Option<String>,
    /// DN of a service account that needs no second factor; repeat for more, "" for none
    #[arg(long, value_name = "DN")]
    exempt_dn: Vec<String>,
    /// How long an accepted bind can be repeated with the same code, up to 5m; 0 turns this off [default: 10s]
    #[arg(long, duration = Span::<u64>::ms(None))]
    remember_bind: Option<u64>,
    /// Whether binds are accepted without TLS [default: false]
    #[arg(long)]
    allow_plaintext: Option<bool>,
}

impl LdapOptions {
    pub fn request(self) -> LdapSettings {
        LdapSettings {
            directory: self.ldap_directory,
            exempt_dns: given(self.exempt_dn).map(filled),
            remember_bind_ms: self.remember_bind,
            allow_plaintext: self.allow_plaintext,
        }
    }
}

type Lines = Vec<(&'static str, String)>;

/// Only the options that are in use, so that a plain PAP client stays short.
pub fn radius_lines(radius: &RadiusSettings) -> Lines {
    let if_on = |switch: Option<bool>| switch.filter(|is_on| *is_on).map(yes_no);
    let reauthenticates = radius.eap_profile.is_some() || radius.remember_stations == Some(true);
    let reauthentication_ms = radius.reauthentication_ms.filter(|_| reauthenticates);
    present([
        ("preset", radius.preset.clone()),
        ("methods", radius.methods.as_deref().map(methods_text)),
        ("group attribute", radius.group_attribute.clone()),
        ("EAP profile", radius.eap_profile.clone()),
        ("re-authentication", reauthentication_ms.map(duration_or_off)),
        ("stations remembered", if_on(radius.remember_stations)),
        ("certificate alone", if_on(radius.certificate_alone)),
        ("cryptobinding required", if_on(radius.require_cryptobinding)),
        ("own outer name required", if_on(radius.require_own_outer_name)),
        ("computers from", radius.computer_directory.clone()),
        ("MAC bypass", radius.mac_bypass.as_ref().map(|all| all.join(", "))),
        ("RadSec profile", radius.radsec_profile.clone()),
        ("RadSec name", radius.radsec_name.clone()),
        ("proxies to", radius.proxy_to.as_ref().map(|all| all.join(", "))),
        ("password upstream", radius.password_upstream.clone()),
        ("migration upstream", radius.migration_upstream.clone()),
        ("disconnect port", radius.disconnect_port.map(|port| port.to_string())),
    ])
}

pub fn ldap_lines(ldap: &LdapSettings) -> Lines {
    present([
        ("directory for searches", ldap.directory.clone()),
        ("exempt DNs", ldap.exempt_dns.as_ref().map(|all| all.join("; "))),
        ("binds remembered", ldap.remember_bind_ms.map(duration_or_off)),
        ("binds without TLS", ldap.allow_plaintext.map(yes_no)),
    ])
}

/// The methods as `--method` spells them.
pub fn methods_text(methods: &[String]) -> String {
    methods.join(", ").replace('_', "-")
}

fn duration_or_off(ms: u64) -> String {
    if ms == 0 { "off".to_owned() } else { duration(ms) }
}

fn present(lines: impl IntoIterator<Item = (&'static str, Option<String>)>) -> Lines {
    let lines = lines.into_iter().map(|(name, value)| (name, value.unwrap_or_default()));
    lines.filter(|(_, value)| !value.is_empty()).collect()
}
