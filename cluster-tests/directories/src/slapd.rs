//! OpenLDAP's slapd with the overlays memberof and ppolicy, a service account and policies. Tests add the people and
//! groups.

use std::net::{Ipv4Addr, SocketAddr};
use std::process::{Command, Stdio};
use std::{fmt::Write, fs, path::PathBuf};

use anyhow::{Context, Result};
use tempfile::TempDir;

use crate::authority::{Authority, Certified};
use crate::ports::free_port;
use crate::process::{Server, run};

/// The DN below which everything is.
pub const SUFFIX: &str = "dc=example,dc=org";
/// May read everything but passwords, and write passwords, mobile numbers and mail addresses.
pub const SERVICE: &str = "cn=quorate,dc=example,dc=org";
/// Has `manage` access to passwords, which makes it a password administrator, and can write nothing else.
pub const PASSWORD_ADMINISTRATOR: &str = "cn=passwords,dc=example,dc=org";
/// The password of the service account, and of the password administrator.
pub const SERVICE_PASSWORD: &str = "service-Passw0rd";
/// The password of everyone added by [`Slapd::add_people`].
pub const PASSWORD: &str = "people-Passw0rd";

/// May do everything.
pub const ROOT: &str = "cn=root,dc=example,dc=org";
/// The password of [`ROOT`].
pub const ROOT_PASSWORD: &str = "root-Passw0rd";

/// How often to try to start a server, in case another test takes its port first.
const TRIES: usize = 5;

/// A running slapd on 127.0.0.1.
pub struct Slapd {
    folder: TempDir,
    port: u16,
    tls_port: u16,
    server: Option<Server>,
}

impl Slapd {
    /// Starts a server with this certificate.
    ///
    /// # Errors
    /// If slapd is not installed or does not start.
    pub fn start(certified: &Certified) -> Result<Self> {
        let mut last = None;
        for _ in 0..TRIES {
            match Self::try_start(certified) {
                Ok(slapd) => return Ok(slapd),
                Err(error) => last = Some(error),
            }
        }
        Err(last.context("no attempt was made")?)
    }

    /// Starts a server for 127.0.0.1, and returns it with the new authority that signed its certificate.
    ///
    /// # Errors
    /// As [`Slapd::start`].
    pub fn with_authority() -> Result<(Authority, Self)> {
        let authority = Authority::new("Example CA")?;
        let slapd = Self::start(&authority.certify(&["127.0.0.1"])?)?;
        Ok((authority, slapd))
    }

    fn try_start(certified: &Certified) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("slapd-").tempdir()?;
        let at = |name: &str| folder.path().join(name);
        fs::create_dir(at("data"))?;
        fs::write(at("certificate.pem"), &certified.certificate_pem)?;
        fs::write(at("key.pem"), &certified.key_pem)?;
        fs::write(
            at("slapd.conf"),
            configuration(folder.path().to_str().context("the path is not UTF-8")?),
        )?;
        let mut slapd = Self {
            folder,
            port: free_port(),
            tls_port: free_port(),
            server: None,
        };
        slapd.start_again()?;
        slapd.add(&skeleton())?;
        Ok(slapd)
    }

    /// Restarts it with its data, on the same ports.
    pub fn start_again(&mut self) -> Result<()> {
        let urls = format!("ldap://127.0.0.1:{}/ ldaps://127.0.0.1:{}/", self.port, self.tls_port);
        let mut command = Command::new(installed("slapd"));
        command.args(["-h", &urls, "-d", "0", "-f"]);
        command.arg(self.file("slapd.conf"));
        command
            .stdout(Stdio::null())
            .stderr(fs::File::create(self.file("log"))?);
        let ready = [self.address(), self.tls_address()];
        self.server = Some(Server::start(command, &ready)?);
        Ok(())
    }

    /// Restarts it with these further global settings.
    pub fn reconfigure(&mut self, global: &str) -> Result<()> {
        self.restart_with(global, "database ")
    }

    /// Restarts it so that only [`ROOT`] can read `what`, which is written as in slapd.access(5).
    pub fn hide(&mut self, what: &str) -> Result<()> {
        self.restart_with(&format!("access to {what} by * none"), "access to *")
    }

    /// Undoes [`Self::hide`].
    pub fn reveal(&mut self, what: &str) -> Result<()> {
        self.restart_replacing(&format!("access to {what} by * none"), "")
    }

    /// Restarts it with these settings, before the first line that starts with `next`.
    fn restart_with(&mut self, lines: &str, next: &str) -> Result<()> {
        self.restart_replacing(&format!("\n{next}"), &format!("\n{lines}\n{next}"))
    }

    fn restart_replacing(&mut self, old: &str, new: &str) -> Result<()> {
        let text = fs::read_to_string(self.file("slapd.conf"))?;
        fs::write(self.file("slapd.conf"), text.replacen(old, new, 1))?;
        self.kill();
        self.start_again()
    }

    /// Restarts it so that TLS requires a client certificate from this authority.
    pub fn demand_certificate(&mut self, authority: &Authority) -> Result<()> {
        let file = self.file("clients.pem");
        fs::write(&file, &authority.pem)?;
        let lines = format!("TLSCACertificateFile {}\nTLSVerifyClient demand", file.display());
        self.reconfigure(&lines)
    }

    /// Adds a reference named `ou={name}`, with these alternative URLs.
    pub fn refer(&self, name: &str, urls: &[String]) -> Result<()> {
        let urls = String::from_iter(urls.iter().map(|url| format!("ref: {url}\n")));
        self.add(&format!(
            "dn: ou={name},{SUFFIX}\nobjectClass: referral\nobjectClass: extensibleObject\nou: {name}\n{urls}"
        ))
    }

    /// Kills it.
    pub fn kill(&mut self) {
        self.server = None;
    }

    /// Pauses it: it accepts connections and does not answer.
    pub fn pause(&self) -> Result<()> {
        self.server.as_ref().context("it is not running")?.pause()
    }

    pub fn resume(&self) -> Result<()> {
        self.server.as_ref().context("it is not running")?.resume()
    }

    /// Its process ID.
    pub fn pid(&self) -> Result<u32> {
        Ok(self.server.as_ref().context("it is not running")?.pid())
    }

    /// The address for plain connections and StartTLS.
    pub fn address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.port).into()
    }

    /// The address for TLS.
    pub fn tls_address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.tls_port).into()
    }

    /// Adds the entries of this LDIF through the server, so that its overlays see them.
    pub fn add(&self, ldif: &str) -> Result<()> {
        self.client("ldapadd", ldif)
    }

    /// Applies the changes of this LDIF.
    pub fn modify(&self, ldif: &str) -> Result<()> {
        self.client("ldapmodify", ldif)
    }

    /// Adds people named `{stem}1` to `{stem}{count}`, whose password is [`PASSWORD`].
    pub fn add_people(&self, stem: &str, count: usize) -> Result<()> {
        let mut ldif = String::new();
        for number in 1..=count {
            write!(ldif, "{}", person(&format!("{stem}{number}"), ""))?;
        }
        self.add(&ldif)
    }

    /// Loads the entries of this LDIF directly into the database, without the server's overlays; the server is stopped
    /// meanwhile. Fast enough for a hundred thousand people.
    pub fn load(&mut self, ldif: &str) -> Result<()> {
        self.kill();
        let mut command = Command::new(installed("slapadd"));
        command.arg("-q").arg("-f").arg(self.file("slapd.conf"));
        run(command, ldif)?;
        self.start_again()
    }

    fn client(&self, command: &str, ldif: &str) -> Result<()> {
        let mut client = Command::new(installed(command));
        client.args(["-x", "-D", ROOT, "-w", ROOT_PASSWORD]);
        client.args(["-H", &format!("ldap://{}", self.address())]);
        run(client, ldif).map(drop)
    }

    fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }
}

/// LDIF for a person whose password is [`PASSWORD`], with the additional lines `more`.
pub fn person(name: &str, more: &str) -> String {
    format!(
        "dn: uid={name},ou=people,{SUFFIX}\nobjectClass: inetOrgPerson\nuid: {name}\ncn: {name} of Example\n\
         sn: {name}\nmail: {name}@example.org\nmobile: +49 170 {}\ntelephoneNumber: +49 30 1\n\
         preferredLanguage: de\nuserPassword: {PASSWORD}\n{more}\n",
        name.len()
    )
}

/// Debian installs servers in places that are not in everyone's PATH.
fn installed(command: &str) -> PathBuf {
    let places = ["/usr/sbin", "/usr/bin", "/usr/lib/slapd"];
    let found = places
        .iter()
        .map(|place| PathBuf::from(place).join(command))
        .find(|file| file.exists());
    found.unwrap_or_else(|| command.into())
}

fn configuration(folder: &str) -> String {
    format!(
        "include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
attributetype ( 1.3.6.1.4.1.7165.2.1.25 NAME 'sambaNTPassword' SYNTAX 1.3.6.1.4.1.1466.115.121.1.26 )
attributetype ( 1.3.6.1.4.1.7165.2.1.26 NAME 'sambaAcctFlags' SYNTAX 1.3.6.1.4.1.1466.115.121.1.26 )
attributetype ( 2.16.840.1.113730.3.8.11.5 NAME 'ipaNTHash' SYNTAX 1.3.6.1.4.1.1466.115.121.1.40 )
attributetype ( 2.16.840.1.113719.1.301.4.37.1 NAME 'krbPasswordExpiration' SYNTAX 1.3.6.1.4.1.1466.115.121.1.24 )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload memberof
moduleload ppolicy
pidfile {folder}/pid
TLSCertificateFile {folder}/certificate.pem
TLSCertificateKeyFile {folder}/key.pem
threads 4

database mdb
maxsize 1073741824
suffix \"{SUFFIX}\"
directory {folder}/data
dbnosync
rootdn \"{ROOT}\"
rootpw {ROOT_PASSWORD}
index objectClass,uid,member,memberUid eq
limits dn.exact=\"{SERVICE}\" size=unlimited
access to attrs=userPassword by dn.exact=\"{SERVICE}\" write by dn.exact=\"{PASSWORD_ADMINISTRATOR}\" manage
  by self write by anonymous auth by * none
access to attrs=mobile,mail by dn.exact=\"{SERVICE}\" write by self write by users read by * none
access to * by users read by * none

overlay memberof
memberof-group-oc groupOfNames

overlay ppolicy
ppolicy_default \"cn=default,ou=policies,{SUFFIX}\"
ppolicy_hash_cleartext
"
    )
}

fn skeleton() -> String {
    let mut ldif = format!("dn: {SUFFIX}\nobjectClass: dcObject\nobjectClass: organization\no: Example\n\n");
    for unit in ["people", "groups", "policies"] {
        ldif += &format!("dn: ou={unit},{SUFFIX}\nobjectClass: organizationalUnit\n\n");
    }
    ldif += &policy(
        "default",
        "pwdMinLength: 8\npwdInHistory: 3\npwdMaxFailure: 3\npwdLockout: TRUE\npwdMustChange: TRUE\n",
    );
    ldif += &policy("fixed", "pwdAllowUserChange: FALSE\n");
    ldif += &policy("young", "pwdMinAge: 86400\n");
    ldif += &policy("short-lived", "pwdMaxAge: 1\n");
    ldif += &policy("graceful", "pwdMaxAge: 1\npwdGraceAuthNLimit: 3\n");
    ldif += &policy("ending", "pwdMaxAge: 1000\npwdExpireWarning: 1000\n");
    for account in [SERVICE, PASSWORD_ADMINISTRATOR] {
        ldif += &format!(
            "dn: {account}\nobjectClass: organizationalRole\nobjectClass: simpleSecurityObject\n\
             userPassword: {SERVICE_PASSWORD}\n\n"
        );
    }
    ldif
}

fn policy(name: &str, rules: &str) -> String {
    format!(
        "dn: cn={name},ou=policies,{SUFFIX}\nobjectClass: device\nobjectClass: pwdPolicy\ncn: {name}\n\
         pwdAttribute: userPassword\npwdCheckQuality: 2\n{rules}\n"
    )
}
