//! TLS profiles on the command line, with files from OpenSSL.

use std::{fs, net::TcpStream, process::Command};

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Node, limits, ports, process::Background, repository, wait, with_cluster_on};
use tempfile::TempDir;

use crate::programs::alerts::Receiver;
use crate::programs::guide::{blocks, shell};

const RULE: &str = "certificate_expires";

struct Operator<'a> {
    node: &'a Node,
    folder: TempDir,
}

#[test]
fn profiles_are_created_checked_and_watched() {
    let receiver = Receiver::started().expect("a receiver");
    let rules = format!("[[alert]]\nrule = '{RULE}'\ninterval_s = 1");
    with_cluster_on(receiver.ground(&rules, "quorate"), 1, |cluster| {
        let operator = Operator {
            node: &cluster.nodes[0],
            folder: tempfile::tempdir()?,
        };
        operator.shell(&fs::read_to_string(repository("node/domain/tls-profile/tests/pki.sh"))?)?;
        let served = operator.folder.path().join("served.crl");
        let url = crate::programs::eap::company_cas::serve_file(served)?;
        operator.shell("cp users.crl.der served.crl")?;
        for block in blocks("connect/tls-profiles", "sh")? {
            operator.shell(&block.replace("http://pki.example.org/users.crl", &url))?;
        }
        operator.a_failed_download_is_reported(&receiver)?;
        operator.a_list_is_downloaded_over_https()?;
        operator.mistakes_change_nothing()?;
        operator.expiry_is_reported(&receiver)?;
        operator.the_ca_outlasts_a_key_rotation_and_a_new_name()
    });
}

impl Operator<'_> {
    fn shell(&self, script: &str) -> Result<String> {
        shell(self.node, self.folder.path(), script)
    }

    fn change(&self, options: &str) -> Result<String> {
        self.shell(&format!("quorate tls-profile change {options} 2>&1"))
    }

    fn a_failed_download_is_reported(&self, receiver: &Receiver) -> Result<()> {
        let subject = "downloads of revocation lists for wifi";
        self.shell("echo '<html>' >served.crl")?;
        self.change("wifi --crl-refresh-s 1")?;
        let alert = receiver.until(RULE, "begun", |alert| alert["subject"] == subject)?;
        alert.to_string().must_have(["contains no revocation list"])?;
        self.shell("cp users.crl served.crl")?;
        receiver.until(RULE, "over", |alert| alert["subject"] == subject)?;
        self.shell(
            "sed -i 's/^database.*/&\\ncrlnumber = number/' ca.cnf
             openssl ca -config ca.cnf -cert users.crt -keyfile users.key -gencrl -out future.crl \
             -crl_lastupdate 20900101000000Z -crl_nextupdate 20900201000000Z 2>&1",
        )?;
        let url = crate::programs::eap::company_cas::serve_file(self.folder.path().join("future.crl"))?;
        self.shell(&format!("! quorate tls-profile change wifi --crl-url {url} 2>&1"))?
            .must_have(["future:"])?;
        self.change("wifi --no-crl-url").map(drop)
    }

    /// The web server's certificate must come from a CA that the profile or the system trusts.
    fn a_list_is_downloaded_over_https(&self) -> Result<()> {
        for (ca, words) in [("impostor", "cannot be downloaded"), ("users", "1 revoked")] {
            self.shell(&format!(
                "openssl req -config ca.cnf -x509 -key short.key -CA {ca}.crt -CAkey {ca}.key -subj /CN=web \\
                 -addext subjectAltName=IP:127.0.0.1 -out web.crt"
            ))?;
            let (address, mut openssl) = (ports::free(), Command::new("openssl"));
            let arguments = format!("s_server -WWW -cert web.crt -key short.key -accept {address}");
            openssl.args(arguments.split(' ')).current_dir(self.folder.path());
            let _server = Background::logging_to(&self.folder.path().join("web.log"), &mut openssl)?;
            wait::until("the web server", limits::READY, || TcpStream::connect(address).ok())?;
            self.shell(&format!(
                "quorate tls-profile change wifi --no-crl --crl-url https://{address}/users.crl 2>&1 || true"
            ))?
            .must_have([words])?;
        }
        self.change("wifi --no-crl-url --crl-file users.crl").map(drop)
    }

    fn mistakes_change_nothing(&self) -> Result<()> {
        // What `>` writes in Windows PowerShell.
        self.shell("cat root.crt server.key server.crt | sed 's/$/\\r/' | iconv -t utf-16 >all.txt; : >empty")?;
        self.change("office --certificate-file all.txt --certificate-file users.crt.der")?;
        self.shell("quorate tls-profile ca office | cmp - root.crt")?;
        let before = self.node.cli("tls-profile list --json")?;
        ensure!(!before.contains("PRIVATE"), "{before}");
        for (options, words) in [
            ("office --certificate-file server.pfx", "PFX"),
            ("office --certificate-file short.crt", "does not match"),
            ("office --server-name other.example.org", "radius.example.org"),
            ("wifi --server-name 192.0.2.1", "DNS name"),
            ("wifi --certificate-file all.txt", "its own CA"),
            ("wifi --crl-url ldap:///CN=Users", "LDAP URLs are not supported"),
            ("wifi --crl-file empty", "neither PEM nor DER"),
            ("wifi --crl-file expired.crl", "has expired"),
            ("wifi --peer-ca-file impostor.crt", "none of the trusted CAs"),
        ] {
            self.shell(&format!("! quorate tls-profile change {options} 2>&1"))?
                .must_have([words])?;
        }
        ensure!(self.node.cli("tls-profile list --json")? == before);
        Ok(())
    }

    fn expiry_is_reported(&self, receiver: &Receiver) -> Result<()> {
        let alerts = |phase| {
            let until = |subject| {
                receiver
                    .until(RULE, phase, |alert| alert["subject"] == subject)
                    .map(drop)
            };
            ["TLS profile office", "revocation lists of wifi"]
                .into_iter()
                .try_for_each(until)
        };
        self.change("office --certificate-file short.crt --key-file short.key.der")?;
        self.change("wifi --crl-file overdue.crl")?;
        let findings = self.shell("quorate doctor --json || true")?;
        findings.must_have(["office: the certificate of CN=short expires", "wifi: a revocation list"])?;
        alerts("begun")?;
        self.node.cli("tls-profile delete office")?;
        self.change("wifi --crl-file users.crl.der")?.must_have(["1 revoked"])?;
        alerts("over")?;
        let said = self.change("wifi --peer-ca-file root.crt --peer-ca-file users.crt --crl-file root.crl")?;
        said.must_have(["CN=Users has no revocation list"])?;
        ensure!(self.node.cli_json("tls-profile change wifi --no-peer-ca")?["crl_pem"] == "");
        Ok(())
    }

    fn the_ca_outlasts_a_key_rotation_and_a_new_name(&self) -> Result<()> {
        self.shell("echo secret | quorate upstream create nps --host 127.0.0.1:1 --secret-stdin")?;
        self.node.cli("key rotate --grace 0")?;
        crate::product::keys::reaches(self.node, "settled", 1)?;
        self.shell(
            "quorate tls-profile change wifi --server-name Wifi.example.org. --json | jq -r .certificate_pem |
             openssl verify -trusted wifi-ca.crt -verify_hostname wifi.example.org",
        )?;
        Ok(())
    }
}
