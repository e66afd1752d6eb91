//! Large revocation lists, lists from a URL, delta lists, and certificates that cannot be verified.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Request, respond};
use cluster_tests::{
    Cluster, Expect,
    cluster::{Sources, audit_of},
    limits::READY,
    wait,
};

use super::{Wifi, with_wifi};
use crate::programs::guide::shell;

/// Answers every request with the current content of a file, or with 404. Returns the URL.
pub fn serve_file(file: PathBuf) -> Result<String> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let url = format!("http://{}/users.crl", listener.local_addr()?);
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let _ = Request::read(&stream);
            let (status, body) = fs::read(&file).map_or(("404 Not Found", Vec::new()), |body| ("200 OK", body));
            let _ = respond(&stream, status, &[], &body);
        }
    });
    Ok(url)
}

impl Wifi<'_> {
    fn logs_in(&self, file: &Path, node: usize) -> Result<()> {
        let device = self.supplicant("eap-tls", "anonymous").certificate(file);
        device.run(self.cluster.nodes[node].radius)?.must_succeed().map(drop)
    }

    fn is_rejected(&self, file: &Path, node: usize, reason: &str) -> Result<()> {
        let device = self.supplicant("eap-tls", "anonymous").certificate(file);
        self.explains(reason, || {
            device.run(self.cluster.nodes[node].radius)?.must_be_rejected()
        })
    }

    fn until_profile_has(&self, words: &str) -> Result<()> {
        let shown = || self.cluster.nodes[0].cli("tls-profile show wifi --json");
        wait::until_true(words, READY, || Ok(shown()?.contains(words)))?;
        self.cluster.converged()
    }
}

#[test]
fn a_list_with_100_000_entries_is_uploaded_and_then_refreshed_from_a_url() {
    with_wifi(2, |wifi| {
        wifi.user("alice")?;
        let (alice, bob) = (wifi.device_ca.issue("alice")?, wifi.device_ca.issue("bob")?);
        let (folder, node) = (wifi.cluster.folder().to_owned(), &wifi.cluster.nodes[0]);
        let large = wifi.device_ca.revoke_among("bob", 99_999, 2)?;
        wifi.change(&format!("tls-profile change wifi --crl-file {}", large.display()))?;
        wifi.logs_in(&alice, 1)?;
        wifi.is_rejected(&bob, 1, "certificate_revoked")?;
        // The export has only a placeholder for the list, which keeps it.
        let reapply = "quorate config export | sed 's/^tls13 = true/tls13 = false/' >all.toml
            test $(wc -c <all.toml) -lt 100000
            quorate config apply all.toml --yes
            quorate tls-profile show wifi";
        shell(node, &folder, reapply)?.must_have(["100000 revoked"])?;

        let served = folder.join("served.crl");
        let publish = |list: &Path| Ok::<_, anyhow::Error>(fs::rename(list, &served)?);
        let url = serve_file(served.clone())?;
        let with_url = format!("tls-profile change wifi --no-crl --crl-refresh-s 1 --crl-url {url}");
        node.exits_with(3, &Vec::from_iter(with_url.split(' ')), "404 Not Found")?;
        publish(&wifi.device_ca.revoke_among("bob", 0, 3)?)?;
        wifi.change(&with_url)?;
        wifi.is_rejected(&bob, 1, "certificate_revoked")?;
        wifi.logs_in(&alice, 1)?;

        publish(&wifi.device_ca.revoke_among("alice", 20_000, 4)?)?;
        wifi.until_profile_has("20001")?;
        // Neither an older list nor one of another CA with the same name brings alice back.
        let other = super::DeviceCa::new(&folder, "Devices")?;
        publish(&wifi.device_ca.revoke_among("bob", 0, 3)?)?;
        wifi.until_profile_has("older than the stored one")?;
        publish(&other.revoke_among("bob", 0, 5)?)?;
        wifi.until_profile_has("none of the trusted CAs")?;
        (0..2).try_for_each(|node| wifi.is_rejected(&alice, node, "certificate_revoked"))?;

        // A restored cluster has the downloaded list although its URL fails, and continues to refresh it.
        let backup = folder.join("quorate.backup");
        node.cli(&format!("backup create {}", backup.display()))?;
        let mut restored = Cluster::empty(Sources::LOOPBACK)?;
        let machine = crate::product::backup::new_machine(&restored, node, None)?;
        machine.cli(&format!("restore {}", backup.display()))?;
        crate::product::backup::start(&mut restored, machine)?;
        let (node, device) = (
            &restored.nodes[0],
            wifi.supplicant("eap-tls", "anonymous").certificate(&alice),
        );
        device.run(node.radius)?.must_be_rejected()?;
        wait::until_true("the reject", READY, || {
            let rejects = audit_of(&node.api(), "kind=login_rejected")?;
            Ok(rejects.last().is_some_and(|it| it["reason"] == "certificate_revoked"))
        })?;
        publish(&wifi.device_ca.revoke_among("bob", 76, 6)?)?;
        wait::until_true("the next list", READY, || {
            Ok(node.cli("tls-profile show wifi")?.contains("77 revoked"))
        })?;
        device.run(node.radius)?.must_succeed().map(drop)
    });
}

/// Writes `base.crl`, which names `$url` as AD CS does. `delta.crl` revokes alice, and `gap.crl` has a later base.
const DELTA_LISTS: &str = r"
    printf '%s\n' '[ca]' default_ca=ca database=index crlnumber=number default_md=sha256 default_crl_days=7 \
        '[base]' freshestCRL=URI:ldap:///CN=Company,URI:$url \
        '[delta]' 2.5.29.27=critical,ASN1:INTEGER:1 '[gap]' 2.5.29.27=critical,ASN1:INTEGER:3 >ca.cnf
    req() { openssl req -x509 -config /dev/null -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 $*; }
    ca() { openssl ca -config ca.cnf -cert ca.crt -keyfile ca.key $*; }
    req -days 365 -keyout ca.key -out ca.crt -subj /CN=Company -addext basicConstraints=critical,CA:true
    req -CA ca.crt -CAkey ca.key -keyout alice.key -out alice.pem -subj /CN=alice -addext extendedKeyUsage=clientAuth
    cat alice.key >>alice.pem
    : >index; echo 01 >number
    ca -gencrl -crlexts base -out base.crl
    ca -revoke alice.pem
    ca -gencrl -crlexts delta -out delta.crl
    : >index; echo 04 >number
    ca -gencrl -crlexts gap -out gap.crl";

#[test]
fn a_delta_list_is_followed_or_uploaded_and_its_revocations_outlast_its_url() {
    with_wifi(1, |wifi| {
        wifi.user("alice")?;
        let (folder, node) = (wifi.cluster.folder(), &wifi.cluster.nodes[0]);
        let (base_url, delta_url) = (serve_file(folder.join("base.crl"))?, serve_file(folder.join("served"))?);
        let (alice, run) = (folder.join("alice.pem"), |script: &str| shell(node, folder, script));
        let set = |options: &str| run(&format!("quorate tls-profile set wifi {options} 2>&1"));
        run(&format!("url={delta_url}{DELTA_LISTS}"))?;

        let options = format!("--peer-ca-file ca.crt --crl-refresh-s 1 --crl-url {base_url}");
        set(&options)?.must_have(["no current delta list of CN=Company"])?;
        wifi.until_profile_has("404 Not Found")?;
        wifi.logs_in(&alice, 0)?;
        run("cp delta.crl served")?;
        wait::until_true("the delta list", READY, || {
            Ok(node.cli_json("tls-profile show wifi")?["warnings"][0].is_null())
        })?;
        run("cp gap.crl served")?;
        wifi.until_profile_has("has_no_matching_delta_list")?;
        wifi.is_rejected(&alice, 0, "certificate_revoked")?;

        run("! quorate tls-profile set wifi --no-crl-url --crl-file base.crl 2>&1")?.must_have(["would drop"])?;
        run("cp delta.crl served")?;
        for options in [
            "--no-crl-url --crl-file base.crl --crl-file delta.crl".to_owned(),
            format!("--crl-file base.crl --crl-url {delta_url}"),
            format!("--no-crl --crl-url {base_url}"),
        ] {
            set(&options)?.must_have(["delta list", "1 revoked"])?;
            wifi.is_rejected(&alice, 0, "certificate_revoked")?;
        }
        Ok(())
    });
}

#[test]
fn the_audit_names_what_is_unsupported_and_rsa_pss_can_be_turned_off() {
    with_wifi(1, |wifi| {
        wifi.user("alice")?;
        let (folder, node) = (wifi.cluster.folder(), &wifi.cluster.nodes[0]);
        let script = "req() { openssl req -x509 -config /dev/null -nodes \"$@\" 2>&1; }
            req -newkey ec -pkeyopt ec_paramgen_curve:P-384 -sha512 -keyout ca.key -out ca.crt -subj /CN=Company \\
                -addext basicConstraints=critical,CA:true
            openssl genrsa -out alice.key 2048
            for hash in sha256 sha512; do
                req -CA ca.crt -CAkey ca.key -key alice.key -$hash -subj /CN=alice -out $hash.pem \\
                    -addext extendedKeyUsage=clientAuth
                cat alice.key >>$hash.pem
            done
            quorate tls-profile change wifi --peer-ca-file ca.crt 2>&1";
        shell(node, folder, script)?.must_have(["ECDSA with SHA-512"])?;
        wifi.is_rejected(&folder.join("sha512.pem"), 0, "certificate_unsupported")?;
        let reject = wifi.rejects()?.pop().context("no reject")?;
        let named = &reject["details"]["rejected_certificate"];
        ensure!(
            named == "unsupported: the signature algorithm ECDSA with SHA-512",
            "{reject}"
        );

        // The request lists rsa_pss_rsae_sha512, 384 and 256 in a row. eapol_test prints it in hexadecimal.
        let offers_pss = || {
            let device = wifi
                .supplicant("eap-tls", "anonymous")
                .certificate(&folder.join("sha256.pem"));
            Ok::<_, anyhow::Error>(device.run(wifi.server())?.must_succeed()?.count("08 06 08 05 08 04") > 0)
        };
        ensure!(offers_pss()?);
        wifi.change("tls-profile change wifi --tls13 false --rsa-pss false")?;
        ensure!(!offers_pss()?);
        Ok(())
    });
}
