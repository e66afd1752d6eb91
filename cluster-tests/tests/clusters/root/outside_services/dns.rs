//! A name server whose faults affect single names, so that the other cells do not notice them.

use std::collections::HashMap;
use std::fs::{self, Permissions};
use std::net::{Ipv4Addr, UdpSocket};
use std::os::unix::fs::{FileExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;

use anyhow::Result;
use cluster_tests::process;

use super::{Fault, front::DELAY};

const OLD_ADDRESS: &str = "127.0.53.1";
const NEW_ADDRESS: &str = "127.0.53.2";

const HEADER_BYTES: usize = 12;
const REFUSED: u8 = 5;

#[derive(Clone)]
pub struct Dns {
    resolv_conf: PathBuf,
    names: Arc<Mutex<HashMap<String, Name>>>,
}

#[derive(Clone, Copy)]
struct Name {
    ip: Ipv4Addr,
    fault: Option<Fault>,
    was_asked: bool,
}

impl Dns {
    pub fn start(folder: &Path) -> Result<Self> {
        let dns = Self {
            resolv_conf: folder.join("resolv.conf"),
            names: Arc::default(),
        };
        fs::write(&dns.resolv_conf, format!("nameserver {OLD_ADDRESS}\n"))?;
        for address in [OLD_ADDRESS, NEW_ADDRESS] {
            let (dns, socket) = (dns.clone(), UdpSocket::bind((address, 53))?);
            thread::spawn(move || dns.serve(&socket, address));
        }
        Ok(dns)
    }

    /// A script that runs `quorate` with this name server.
    pub fn program(&self) -> Result<PathBuf> {
        let (script, file) = (self.resolv_conf.with_file_name("quorate"), &self.resolv_conf);
        let mount = r#"exec unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"'"#;
        fs::write(
            &script,
            format!("#!/bin/sh\n{mount} {file:?} {:?} \"$@\"\n", process::quorate()?),
        )?;
        fs::set_permissions(&script, Permissions::from_mode(0o755))?;
        Ok(script)
    }

    /// Overwrites the file in place, so that no lookup finds it empty.
    pub fn use_new_address(&self) -> Result<()> {
        let file = fs::File::options().write(true).open(&self.resolv_conf)?;
        Ok(file.write_all_at(format!("nameserver {NEW_ADDRESS}\n").as_bytes(), 0)?)
    }

    pub fn publish(&self, host: &str, ip: Ipv4Addr, fault: Option<Fault>) {
        let was_asked = false;
        self.names().insert(host.to_owned(), Name { ip, fault, was_asked });
    }

    pub fn address_of(&self, host: &str) -> Ipv4Addr {
        self.names()[host].ip
    }

    pub fn was_asked(&self, host: &str) -> bool {
        self.names()[host].was_asked
    }

    fn names(&self) -> MutexGuard<'_, HashMap<String, Name>> {
        self.names.lock().expect("the name server has not panicked")
    }

    fn serve(&self, socket: &UdpSocket, address: &'static str) -> Result<()> {
        let mut query = [0; 512];
        loop {
            let (from, dns, socket) = (socket.recv_from(&mut query)?.1, self.clone(), socket.try_clone()?);
            thread::spawn(move || socket.send_to(&dns.answer(&query, address)?, from).ok());
        }
    }

    /// RFC 1035, section 4.1.
    fn answer(&self, query: &[u8], address: &str) -> Option<Vec<u8>> {
        let (mut labels, mut at) = (Vec::new(), HEADER_BYTES);
        while let length @ 1.. = usize::from(query[at]) {
            labels.push(String::from_utf8_lossy(&query[at + 1..][..length]));
            at += length + 1;
        }
        let mut name = self.names().get_mut(&labels.join(".")).map(|name| {
            name.was_asked = true;
            *name
        });
        match name.and_then(|it| it.fault) {
            Some(Fault::Hanging) => return None,
            Some(Fault::Moving) if address == OLD_ADDRESS => return None,
            Some(Fault::Refusing) => name = None,
            Some(Fault::Slow) => thread::sleep(DELAY),
            Some(Fault::Moving) | None => {}
        }
        let (code, wants_ipv4) = (name.map_or(REFUSED, |_| 0), query[at + 2] == 1);
        let ip = name.filter(|_| wants_ipv4).map(|it| it.ip.octets());
        let header = [0x81, 0x80 | code, 0, 1, 0, ip.is_some().into(), 0, 0, 0, 0];
        let record = ip.map(|ip| [&[0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4][..], &ip].concat());
        Some(
            [
                &query[..2],
                &header,
                &query[HEADER_BYTES..at + 5],
                &record.unwrap_or_default(),
            ]
            .concat(),
        )
    }
}
