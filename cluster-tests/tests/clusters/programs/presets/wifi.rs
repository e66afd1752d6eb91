//! Wi-Fi controllers, with eapol_test as the access point and the user's device.

use std::net::UdpSocket;

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, eapol::Supplicant, limits, users::PASSWORD, with_cluster};

use super::{SECRET, create_client, create_member, prepare};

pub struct Controller {
    pub preset: &'static str,
    /// In the syntax of eapol_test's `-N`. It adds NAS-IP-Address, NAS-Port-Type and a few others itself.
    attributes: &'static [&'static str],
    /// The encoded attribute that assigns the role `staff`. eapol_test does not print all attributes.
    role: &'static [u8],
}

pub const CONTROLLERS: [Controller; 2] = [
    // The FreeRADIUS log in https://github.com/openwisp/openwisp-radius/issues/475.
    Controller {
        preset: "aruba",
        attributes: &[
            "5:d:0",                     // NAS-Port
            "32:s:192.0.2.1",            // NAS-Identifier
            "31:s:020000000001",         // Calling-Station-Id
            "30:s:020000000002",         // Called-Station-Id
            "6:d:1",                     // Service-Type
            "12:d:1100",                 // Framed-MTU
            "26:x:000039e70506636f7270", // Aruba-Essid-Name
            "26:x:000039e7060661702d31", // Aruba-Location-Id
            "26:x:000039e70a066d61696e", // Aruba-AP-Group
            "26:x:000039e70c064e4f4650", // Aruba-Device-Type
        ],
        role: b"\x1a\x0d\x00\x00\x39\xe7\x01\x07staff", // Aruba-User-Role
    },
    // A user's FreeRADIUS log of a hotspot login through Virtual SmartZone. No source shows an 802.1X request.
    Controller {
        preset: "ruckus",
        attributes: &[
            "26:x:000061dd090600000001",   // Ruckus-VLAN-ID
            "26:x:000061dd0306636f7270",   // Ruckus-SSID
            "26:x:000061dd8706636f7270",   // Ruckus-Wlan-Name
            "26:x:000061dd86066d61696e",   // Ruckus-Zone-Name
            "30:s:02-00-00-00-00-02:corp", // Called-Station-Id
            "32:s:02-00-00-00-00-02",      // NAS-Identifier
            "44:s:1a2b3c4d",               // Acct-Session-Id
            "33:s:249",                    // Proxy-State
        ],
        role: b"\x0b\x07staff", // Filter-Id
    },
];

#[test]
fn every_controller_gets_keys_and_a_role_with_each_method() {
    with_cluster(1, |cluster| {
        prepare(cluster)?;
        cluster.nodes[0].cli("policy change --keep-nt-hashes true")?;
        for (number, controller) in (1..).zip(&CONTROLLERS) {
            let source = format!("127.31.0.{number}");
            create_client(cluster, controller.preset, &source)?;
            let socket = UdpSocket::bind((source, 0))?;
            socket.connect(cluster.nodes[0].radius)?;
            socket.set_read_timeout(Some(limits::LAST_REPLY))?;
            for method in ["peap-mschapv2", "peap-gtc", "ttls-pap"] {
                log_in(cluster, controller, &socket, method).context(format!("{}, {method}", controller.preset))?;
            }
        }
        Ok(())
    });
}

fn log_in(cluster: &Cluster, controller: &Controller, socket: &UdpSocket, method: &str) -> Result<()> {
    let name = format!("{}-{method}", controller.preset);
    let mut user = create_member(cluster, &name)?;
    let mut reply = Vec::new();
    let mut connect = |code: String| {
        let mut supplicant = Supplicant::new(method, &format!("{name},{code}"))
            .password(PASSWORD)
            .argument(format!("-s{SECRET}"));
        for attribute in controller.attributes {
            supplicant = supplicant.argument(format!("-N{attribute}"));
        }
        supplicant.run_through(|request| {
            socket.send(request)?;
            let mut buffer = [0; 4096];
            let length = socket.recv(&mut buffer)?;
            reply = buffer[..length].to_vec();
            Ok(reply.clone())
        })
    };
    connect(user.wrong_code(0))?.must_be_rejected()?;
    connect(user.code())?.must_succeed()?;
    let has_role = reply.windows(controller.role.len()).any(|it| it == controller.role);
    ensure!(has_role, "no role in {}", reply.escape_ascii());
    Ok(())
}
