//! Samba as an Active Directory domain controller.
//!
//! Its ports cannot be changed, so it runs in its own network namespace, which goes away with it; a [`Forwarder`]
//! connects the test to it. Each test gets a copy of a new domain in a temporary folder. A second controller is a
//! [copy](Samba::copy) of the first: it starts with the same data and does not replicate.

use std::{
    fs::{self, File},
    net::{SocketAddr, TcpListener},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};
use data_encoding::BASE64;
use tempfile::TempDir;

use crate::{
    authority::Certified,
    forward::{Forwarder, listener, listens},
    process::{Server, run},
};

/// The DNS name of the domain.
pub const DOMAIN: &str = "quorate.test";
/// The DN of its root.
pub const DOMAIN_DN: &str = "DC=quorate,DC=test";
/// An account with all rights.
pub const ADMINISTRATOR: &str = "administrator@quorate.test";
/// The administrator's password.
pub const ADMINISTRATOR_PASSWORD: &str = "Admin-Passw0rd";

/// How long Samba may take until it serves.
const READY: Duration = Duration::from_secs(90);

/// How long a provisioned domain is used again. Its passwords expire, and Samba may be upgraded.
const DOMAIN_REUSE: Duration = Duration::from_secs(6 * 3_600);

const LDAP: u16 = 389;
const LDAPS: u16 = 636;
const MAPPER: u16 = 135;

/// A running domain controller.
pub struct Samba {
    folder: TempDir,
    running: Option<Running>,
}

struct Running {
    /// To LDAP and LDAPS and, if it serves Netlogon, to the endpoint mapper and Netlogon.
    forwarders: Vec<Forwarder>,
    server: Server,
}

impl Samba {
    /// Starts the controller of a new domain with this certificate. Needs root.
    ///
    /// # Errors
    /// If Samba is not installed or fails.
    pub fn start(certified: &Certified) -> Result<Self> {
        let (domain, _lock) = provisioned()?;
        Self::start_from(&domain, certified)
    }

    /// Starts another controller with a copy of the present data.
    pub fn copy(&mut self, certified: &Certified) -> Result<Self> {
        let was_running = self.running.take().is_some();
        let copy = Self::start_from(self.folder.path(), certified)?;
        if was_running {
            self.start_again()?;
        }
        Ok(copy)
    }

    fn start_from(data: &Path, certified: &Certified) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("samba-").tempdir()?;
        for part in ["private", "state"] {
            let mut copy = Command::new("cp");
            copy.arg("-a").arg(data.join(part)).arg(folder.path());
            run(copy, "")?;
        }
        let mut samba = Self { folder, running: None };
        samba.certify(certified)?;
        samba.start_again()?;
        Ok(samba)
    }

    /// Restarts it with its data, on new ports.
    pub fn start_again(&mut self) -> Result<()> {
        self.launch(vec![listener()?, listener()?], &[LDAP, LDAPS], &[])
    }

    /// Restarts it on the same ports, with Netlogon and this value of `ntlm auth`. Returns the endpoint mapper's port.
    pub fn restart_with_netlogon(&mut self, ntlm_auth: &str) -> Result<u16> {
        let forwarders = self.running.take().context("it is not running")?.forwarders;
        let mut listeners = Vec::from_iter(forwarders.into_iter().map(Forwarder::into_listener));
        while listeners.len() < 4 {
            listeners.push(listener()?);
        }
        // The endpoint mapper announces the port of Netlogon, so it must be the same in both namespaces.
        let (mapper, netlogon) = (listeners[2].local_addr()?.port(), listeners[3].local_addr()?.port());
        let options = [
            "server services=ldap, kdc, rpc",
            "dcerpc endpoint servers=epmapper, netlogon",
            &format!("rpc server port:netlogon={netlogon}"),
            &format!("ntlm auth={ntlm_auth}"),
        ];
        self.launch(listeners, &[LDAP, LDAPS, MAPPER, netlogon], &options)?;
        Ok(mapper)
    }

    /// Starts it, and forwards from each listener to the corresponding port.
    fn launch(&mut self, listeners: Vec<Arc<TcpListener>>, ports: &[u16], options: &[&str]) -> Result<()> {
        let mut command = Command::new("unshare");
        command.args([
            "--net",
            "sh",
            "-c",
            "ip link set lo up && exec samba --interactive --model=single --debug-stdout --configfile=\"$0\" \"$@\"",
        ]);
        command.arg(self.folder.path().join("smb.conf"));
        command.args(options.iter().map(|option| format!("--option={option}")));
        command.env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        let log = File::create(self.folder.path().join("log"))?;
        command.stdout(log.try_clone()?).stderr(log).stdin(Stdio::null());
        let server = Server::start(command, &[])?;
        let namespace = self.wait_for(server.pid(), ports)?;
        let open = |(listener, port): (_, &u16)| Forwarder::open(listener, Arc::clone(&namespace), *port);
        let forwarders = listeners.into_iter().zip(ports).map(open).collect::<Result<_>>()?;
        self.running = Some(Running { forwarders, server });
        Ok(())
    }

    /// Kills it. Its ports no longer lead anywhere.
    pub fn kill(&mut self) {
        self.running = None;
    }

    /// Pauses it: it accepts connections and does not answer.
    pub fn pause(&self) -> Result<()> {
        self.running()?.server.pause()
    }

    pub fn resume(&self) -> Result<()> {
        self.running()?.server.resume()
    }

    /// The address for plain connections and StartTLS.
    pub fn address(&self) -> Result<SocketAddr> {
        Ok(self.running()?.forwarders[0].address())
    }

    /// The address for TLS.
    pub fn tls_address(&self) -> Result<SocketAddr> {
        Ok(self.running()?.forwarders[1].address())
    }

    /// The address of Netlogon, after [`Samba::restart_with_netlogon`].
    pub fn netlogon_address(&self) -> Result<SocketAddr> {
        let forwarder = self.running()?.forwarders.get(3);
        Ok(forwarder.context("it does not serve Netlogon")?.address())
    }

    /// Adds the entries of this LDIF.
    pub fn add(&self, ldif: &str) -> Result<()> {
        self.client("ldapadd", ldif)
    }

    /// Applies the changes of this LDIF.
    pub fn modify(&self, ldif: &str) -> Result<()> {
        self.client("ldapmodify", ldif)
    }

    /// Resets the password of a user in CN=Users, as the domain's administrator.
    pub fn set_password(&self, name: &str, password: &str) -> Result<()> {
        let (dn, value) = (format!("CN={name},CN=Users,{DOMAIN_DN}"), unicode_password(password));
        self.modify(&format!(
            "dn: {dn}\nchangetype: modify\nreplace: unicodePwd\nunicodePwd:: {value}\n"
        ))
    }

    /// Makes the password of a user in CN=Users several years old.
    pub fn age_password(&self, name: &str) -> Result<()> {
        // Debian's Python, which has Samba's modules.
        let mut python = Command::new("/usr/bin/python3");
        python.arg("-").arg(self.folder.path().join("smb.conf"));
        python.arg(format!("CN={name},CN=Users,{DOMAIN_DN}"));
        run(python, include_str!("age_password.py")).map(drop)
    }

    fn client(&self, command: &str, ldif: &str) -> Result<()> {
        let mut client = Command::new(command);
        client.env("LDAPTLS_REQCERT", "never");
        client.args(["-x", "-H", &format!("ldaps://{}", self.tls_address()?)]);
        client.args(["-D", ADMINISTRATOR, "-w", ADMINISTRATOR_PASSWORD]);
        run(client, ldif).map(drop)
    }

    fn running(&self) -> Result<&Running> {
        self.running.as_ref().context("it is not running")
    }

    /// Writes its certificate, and a configuration for its folder.
    fn certify(&self, certified: &Certified) -> Result<()> {
        let at = |name: &str| self.folder.path().join(name);
        fs::write(at("certificate.pem"), &certified.certificate_pem)?;
        fs::write(at("key.pem"), &certified.key_pem)?;
        fs::set_permissions(at("key.pem"), fs::Permissions::from_mode(0o600))?;
        for folder in ["cache", "lock", "run", "ncalrpc"] {
            fs::create_dir_all(at(folder))?;
        }
        fs::write(at("smb.conf"), configuration(self.folder.path()))?;
        Ok(())
    }

    /// Waits until it serves these ports in its namespace.
    fn wait_for(&self, pid: u32, ports: &[u16]) -> Result<Arc<File>> {
        let own = fs::read_link("/proc/self/ns/net")?;
        let path = format!("/proc/{pid}/ns/net");
        let deadline = Instant::now() + READY;
        while Instant::now() < deadline {
            // The process starts in our namespace.
            if fs::read_link(&path).context("Samba ended")? != own {
                let namespace = Arc::new(File::open(&path)?);
                if ports.iter().all(|port| listens(&namespace, *port)) {
                    return Ok(namespace);
                }
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        let log = fs::read_to_string(self.folder.path().join("log")).unwrap_or_default();
        bail!("Samba does not serve: {log}")
    }
}

/// The folder of a new domain, and a lock that keeps it unchanged. Provisioning takes far longer than a copy, so all
/// tests share one domain below `target`.
fn provisioned() -> Result<(PathBuf, File)> {
    let shared = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../target/samba");
    fs::create_dir_all(&shared)?;
    let (domain, finished) = (shared.canonicalize()?.join("domain"), shared.join("finished"));
    let lock = File::create(shared.join("lock"))?;
    lock.lock()?;
    let age = fs::metadata(&finished)
        .ok()
        .and_then(|it| it.modified().ok()?.elapsed().ok());
    if age.is_none_or(|age| age > DOMAIN_REUSE) {
        if domain.exists() {
            fs::remove_dir_all(&domain)?;
        }
        let mut provision = Command::new("samba-tool");
        provision.args(["domain", "provision", "--realm=QUORATE.TEST", "--domain=QUORATE"]);
        provision.args(["--server-role=dc", "--dns-backend=NONE"]);
        provision.args(["--host-name=dc1", "--host-ip=127.0.0.1"]);
        provision.arg(format!("--adminpass={ADMINISTRATOR_PASSWORD}"));
        provision.arg(format!("--targetdir={}", domain.display()));
        provision.args(["--option=interfaces=lo", "--option=bind interfaces only=yes"]);
        run(provision, "")?;
        File::create(finished)?;
    }
    Ok((domain, lock))
}

/// LDIF for a person or service account in CN=Users, with the additional lines `more`.
pub fn account(name: &str, password: &str, more: &str) -> String {
    format!(
        "dn: CN={name},CN=Users,{DOMAIN_DN}\nobjectClass: user\ncn: {name}\nsAMAccountName: {name}\n\
         userPrincipalName: {name}@{DOMAIN}\nunicodePwd:: {}\n{more}{}\n",
        unicode_password(password),
        if more.contains("userAccountControl") {
            ""
        } else {
            "userAccountControl: 512\n"
        },
    )
}

/// LDIF for a computer account.
pub fn computer(name: &str, password: &str) -> String {
    format!(
        "dn: CN={name},CN=Computers,{DOMAIN_DN}\nobjectClass: computer\nsAMAccountName: {name}$\n\
         userAccountControl: 4096\nunicodePwd:: {}\n\n",
        unicode_password(password),
    )
}

/// LDIF for a group in CN=Users.
pub fn security_group(name: &str, members: &[&str]) -> String {
    let members: String = members
        .iter()
        .map(|member| format!("member: CN={member},CN=Users,{DOMAIN_DN}\n"))
        .collect();
    format!("dn: CN={name},CN=Users,{DOMAIN_DN}\nobjectClass: group\ncn: {name}\nsAMAccountName: {name}\n{members}\n")
}

/// A password as Active Directory expects it in LDIF: quoted, UTF-16, base64.
pub fn unicode_password(password: &str) -> String {
    let quoted = format!("\"{password}\"");
    let bytes: Vec<u8> = quoted.encode_utf16().flat_map(u16::to_le_bytes).collect();
    BASE64.encode(&bytes)
}

fn configuration(folder: &Path) -> String {
    let folder = folder.display();
    format!(
        "[global]
netbios name = DC1
realm = QUORATE.TEST
workgroup = QUORATE
server role = active directory domain controller
server services = ldap, kdc
interfaces = lo
bind interfaces only = yes
private dir = {folder}/private
state directory = {folder}/state
cache directory = {folder}/cache
lock directory = {folder}/lock
pid directory = {folder}/run
ncalrpc dir = {folder}/ncalrpc
log file = {folder}/log.samba
tls enabled = yes
tls certfile = {folder}/certificate.pem
tls keyfile = {folder}/key.pem
tls cafile =
[sysvol]
path = {folder}/state/sysvol
"
    )
}
