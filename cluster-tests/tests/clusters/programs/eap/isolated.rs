//! The Wi-Fi users of the test of an isolated site.

use std::net::SocketAddr;
use std::sync::Arc;

use anyhow::{Result, ensure};
use cluster_tests::eapol::Supplicant;
use cluster_tests::{Cluster, Person, users::PASSWORD};
use quorate_nas::ReplyCode;
use rustls::{ClientConfig, version::TLS12};

use super::Wifi;
use super::scripted::{self, PEAP, Script, Tunnel};

pub struct Devices {
    /// Rita's, which has logged in before the isolation.
    resuming: Arc<ClientConfig>,
    /// Carl's.
    with_certificate: Supplicant,
    paula: Person,
}

impl Devices {
    pub fn prepare(cluster: &mut Cluster) -> Result<Self> {
        let wifi = Wifi::set_up(cluster)?;
        let (resuming, code) = (scripted::device(&wifi, &TLS12)?, wifi.user("rita")?.code());
        let mut tunnel = Tunnel::open(wifi.server(), PEAP, &resuming)?;
        ensure!(tunnel.peap_login(&format!("rita,{code}"), PASSWORD, &[])?.code == ReplyCode::Accept);
        Ok(Self {
            resuming,
            with_certificate: wifi.device_of(&mut wifi.user("carl")?, "eap-tls")?,
            paula: wifi.user("paula")?,
        })
    }

    /// Rita resumes her session, Carl logs in, and Paula logs in and resumes.
    pub fn connect(&self, server: SocketAddr) -> Result<()> {
        let mut tunnel = Tunnel::greet(Script::new(server)?, PEAP, &self.resuming)?;
        ensure!(tunnel.is_resumed(), "the session from before the isolation is lost");
        ensure!(tunnel.peap_resume()?.code == ReplyCode::Accept);
        self.with_certificate.run(server)?.must_succeed()?;
        let identity = format!("paula,{}", crate::programs::isolation::next_code(&self.paula));
        let device = Supplicant::new("peap-mschapv2", &identity).password(PASSWORD);
        let run = device.argument("-r1").run(server)?.must_succeed()?;
        ensure!(run.count("Handshake finished - resumed=1") == 1, "{}", run.output);
        Ok(())
    }
}
