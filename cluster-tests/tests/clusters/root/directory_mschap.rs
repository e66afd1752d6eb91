//! MS-CHAPv2 logins of directory users with radclient: by Netlogon at Samba, and against an NT hash in OpenLDAP.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::eapol::Supplicant;
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::{Cluster, Expect, otp, wire, with_cluster};
use data_encoding::HEXLOWER;
use quorate_chap::{MsChapV2, NtHash};
use quorate_directories::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, Authority, DOMAIN, DOMAIN_DN, PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX,
    Samba, Slapd, account, computer, person,
};
use serde_json::json;

use crate::programs::eap::certificates::DeviceCa;

pub const COMPUTER_PASSWORD: &str = "computer Passw0rd";
pub const NTLM_AUTH: &str = "mschapv2-and-ntlmv2-only";
const SEED: [u8; 20] = [9; 20];

#[test]
fn directory_users_log_in_with_mschapv2() {
    with_cluster(3, |cluster| {
        let mut samba = connect_domain(cluster)?;
        for (node, name) in [(0, "alice"), (1, "bob"), (0, "carol"), (1, "dave")] {
            enrol(cluster, node, name, &format!("{name}@{DOMAIN}"))?;
        }
        let code = otp::code(&SEED, otp::timestep());
        rejected(cluster, 0, &format!("alice,{code}"), "wrong")?;
        rejected(cluster, 0, &format!("alice,{}", otp::wrong_code(&SEED, 0)), PASSWORD)?;
        accepted(cluster, 0, &format!("alice,{code}"))?;
        rejected(cluster, 1, &format!("alice,{code}"), PASSWORD).context("with a used code")?;

        let disable = "changetype: modify\nreplace: userAccountControl\nuserAccountControl: 514\n";
        samba.modify(&format!("dn: CN=carol,CN=Users,{DOMAIN_DN}\n{disable}"))?;
        rejected(cluster, 0, &with_code("carol"), PASSWORD)?;

        samba.restart_with_netlogon(NTLM_AUTH)?;
        accepted(cluster, 1, &with_code(r"QUORATE\bob"))?;

        a_node_uses_a_peer_until_it_has_an_account(cluster)?;
        a_password_that_is_due_is_named_only_after_the_code(cluster, &samba)?;
        a_computer_logs_in_by_eap_tls(cluster, &samba)?;
        an_nt_hash_is_checked(cluster)?;
        a_first_login_has_keys(cluster)
    });
}

/// Only the first two nodes get a computer account.
fn connect_domain(cluster: &Cluster) -> Result<Samba> {
    let authority = Authority::new("Example CA")?;
    let mut samba = Samba::start(&authority.certify(&["127.0.0.1"])?)?;
    let users = ["alice", "bob", "carol", "dave", "frank", "hugo"].map(|name| account(name, PASSWORD, ""));
    let computers = ["Q1", "Q2", "Q3"].map(|name| computer(name, COMPUTER_PASSWORD));
    samba.add(&(users.concat() + &computers.concat()))?;
    let port = samba.restart_with_netlogon(NTLM_AUTH)?;
    let directory = json!({"name": "corp", "domain": DOMAIN, "aliases": ["quorate"], "is_default": true, "settings": {
        "kind": "active_directory", "controllers": [format!("ldaps://{}", samba.tls_address()?)], "base": DOMAIN_DN,
        "account": ADMINISTRATOR, "account_password": ADMINISTRATOR_PASSWORD, "ca_pem": authority.pem,
        "sync_every_s": 0,
    }});
    let api = cluster.api()?;
    api.post("/api/v1/directories", &directory)?;
    api.patch("/api/v1/clients/gateway", &json!({"radius": {"methods": ["mschapv2"]}}))?;
    cluster.converged()?;
    let accounts = format!("n1 q1 {COMPUTER_PASSWORD}\nn2  Q2$  {COMPUTER_PASSWORD}\n");
    let options = format!("--netlogon-domain quorate --netlogon-mapper-port {port}");
    set_accounts(cluster, &accounts, &options)?;
    Ok(samba)
}

fn set_accounts(cluster: &Cluster, accounts: &str, options: &str) -> Result<()> {
    let file = cluster.folder().join("accounts");
    std::fs::write(&file, accounts)?;
    let command = format!("directory set corp --netlogon-accounts {} {options}", file.display());
    cluster.nodes[0].cli(command.trim_end())?;
    cluster.converged()
}

fn a_node_uses_a_peer_until_it_has_an_account(cluster: &Cluster) -> Result<()> {
    let (third, problem) = (&cluster.nodes[2], "node n3 has no computer account");
    let reply = send(cluster, 2, &response(&with_code("dave"), PASSWORD), 1)?;
    ensure!(reply.is_none(), "{reply:?}");
    third.wait_for_log(problem)?;
    let shown = third.cli("directory show corp")?;
    ensure!(shown.contains(problem), "{shown}");

    third.wait_for_log("a peer now uses an outside service for this node")?;
    enrol(cluster, 0, "hugo", &format!("hugo@{DOMAIN}"))?;
    accepted(cluster, 2, &with_code("hugo"))?;

    set_accounts(cluster, &format!("n1 Q1\nn2 Q2\nn3 Q3 {COMPUTER_PASSWORD}\n"), "")?;
    accepted(cluster, 2, &with_code("dave"))?;
    let login = json!({"user": "dave", "password": PASSWORD});
    let test = cluster.nodes[0].api().post("/api/v1/directories/corp/test", &login)?;
    let mut steps = test["steps"].as_array().into_iter().flatten();
    let logon = steps.find(|it| it["step"].to_string().contains("MS-CHAPv2"));
    logon
        .with_context(|| test.to_string())?
        .must_have(json!({"outcome": "ok"}))?;
    Ok(())
}

fn a_password_that_is_due_is_named_only_after_the_code(cluster: &Cluster, samba: &Samba) -> Result<()> {
    samba.add(&account("gina", PASSWORD, ""))?;
    enrol(cluster, 0, "gina", &format!("gina@{DOMAIN}"))?;
    let must_change = "changetype: modify\nreplace: pwdLastSet\npwdLastSet: 0\n";
    samba.modify(&format!("dn: CN=gina,CN=Users,{DOMAIN_DN}\n{must_change}"))?;
    let wrong = format!("gina,{}", otp::wrong_code(&SEED, 0));
    for (typed, error) in [("gina", "E=691"), (&*wrong, "E=691"), (&*with_code("gina"), "E=648")] {
        let reply = send(cluster, 0, &response(typed, PASSWORD), Habits::default().timeout_s)?.context("no answer")?;
        let said = reply.attribute("MS-CHAP-Error").unwrap_or_default();
        ensure!(said.contains(error), "{typed}: {reply:?}");
    }
    Ok(())
}

fn a_computer_logs_in_by_eap_tls(cluster: &Cluster, samba: &Samba) -> Result<()> {
    let (api, node, ca) = (
        cluster.api()?,
        &cluster.nodes[0],
        DeviceCa::new(cluster.folder(), "Devices")?,
    );
    let (dns_name, entry) = (format!("pc1.{DOMAIN}"), format!("dn: CN=PC1,CN=Computers,{DOMAIN_DN}"));
    let replace = |attribute: &str, value: &str| {
        samba.modify(&format!(
            "{entry}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}\n"
        ))
    };
    samba.add(&computer("PC1", COMPUTER_PASSWORD))?;
    replace("dNSHostName", &dns_name)?;
    let profile = json!({"name": "wired", "server_name": "radius.test", "key_type": "ecdsa", "peer_ca_pem": ca.pem()});
    api.post("/api/v1/tls-profiles", &profile)?;
    let ca_file = cluster.folder().join("wired-ca.pem");
    std::fs::write(&ca_file, node.cli("tls-profile ca wired")?)?;
    node.cli("directory set corp --groups")?;
    node.quorate(&[
        "reply",
        "create",
        "computers",
        "--group",
        "Domain Computers",
        "--vlan",
        "40",
    ])?;
    node.cli("client change gateway --method mschapv2,eap-tls")?;
    let certificate = ca.issue_to_computer(&dns_name)?;
    let device = |name: &str| {
        Supplicant::new("eap-tls", name)
            .trusting(&ca_file)
            .certificate(&certificate)
    };
    let computer = device(&format!("host/PC1.{DOMAIN}"));
    computer.run(node.radius)?.must_be_rejected()?;

    node.cli("client change gateway --computer-directory corp")?;
    let mut has_vlan = false;
    let run = computer.run_through(|request| {
        let reply = crate::programs::eap::exchange(node.radius, request)?;
        // Tunnel-Private-Group-Id.
        has_vlan |= reply[0] == wire::ACCESS_ACCEPT && reply.windows(4).any(|it| it == b"\x51\x0440");
        Ok(reply)
    });
    run?.must_succeed()?;
    ensure!(has_vlan, "the reply rule for its primary group does not apply");
    device("alice").run(node.radius)?.must_be_rejected()?;
    replace("userAccountControl", "4098")?;
    computer.run(node.radius)?.must_be_rejected()?;
    cluster.converged()?;
    let rejects = audit_of(&api, "kind=computer_login_rejected")?;
    let reasons = Vec::from_iter(rejects.iter().map(|it| &it["reason"]));
    ensure!(
        reasons == ["outer_name_mismatch", "disabled_in_directory"],
        "{rejects:?}"
    );
    Ok(())
}

fn an_nt_hash_is_checked(cluster: &Cluster) -> Result<()> {
    let (authority, slapd) = Slapd::with_authority()?;
    let hash = HEXLOWER.encode(&NtHash::of(PASSWORD).0);
    let attributes = format!("objectClass: extensibleObject\nsambaNTPassword: {hash}\n");
    slapd.add(&person("erin", &attributes))?;
    let directory = json!({"name": "office", "domain": "example.org", "settings": {
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
    }});
    cluster.nodes[0].api().post("/api/v1/directories", &directory)?;
    cluster.nodes[0].cli("directory set office --nt-hash-attribute sambaNTPassword")?;
    cluster.converged()?;
    enrol(cluster, 2, "erin@example.org", "erin@example.org")?;
    let typed = format!("{}@example.org", with_code("erin"));
    rejected(cluster, 0, &typed, "wrong")?;
    accepted(cluster, 1, &typed)
}

/// The user is created between the password check and the verdict.
fn a_first_login_has_keys(cluster: &Cluster) -> Result<()> {
    let api = cluster.api()?;
    let application = json!({"name": "guests", "factors": [["password"]]});
    api.post("/api/v1/applications", &application)?;
    api.patch("/api/v1/clients/gateway", &json!({"application": "guests"}))?;
    cluster.converged()?;
    accepted(cluster, 1, "frank")
}

/// The first login creates the user, and is rejected for lack of a token.
fn enrol(cluster: &Cluster, node: usize, typed: &str, user: &str) -> Result<()> {
    rejected(cluster, node, typed, PASSWORD)?;
    cluster.nodes[node].api().add_totp(user, &SEED)?;
    cluster.converged()
}

fn with_code(name: &str) -> String {
    format!("{name},{}", otp::code(&SEED, otp::timestep()))
}

pub fn accepted(cluster: &Cluster, node: usize, typed: &str) -> Result<()> {
    let response = response(typed, PASSWORD);
    let reply = send(cluster, node, &response, Habits::default().timeout_s)?.context("no answer")?;
    ensure!(reply.code == wire::ACCESS_ACCEPT, "{typed}: {reply:?}");
    let success = response.verify(&NtHash::of(PASSWORD)).context("a wrong response")?;
    for (name, value) in [
        ("MS-CHAP2-Success", hex(&[&[1], success.message().as_bytes()])),
        ("MS-MPPE-Send-Key", hex(&[&success.send_key])),
        ("MS-MPPE-Recv-Key", hex(&[&success.receive_key])),
    ] {
        ensure!(reply.attribute(name) == Some(&value), "{name} is wrong: {reply:?}");
    }
    Ok(())
}

pub fn rejected(cluster: &Cluster, node: usize, typed: &str, password: &str) -> Result<()> {
    let reply = send(cluster, node, &response(typed, password), Habits::default().timeout_s)?;
    let code = reply.as_ref().map(|reply| reply.code);
    ensure!(code == Some(wire::ACCESS_REJECT), "{typed} with {password}: {reply:?}");
    Ok(())
}

/// Each response has its own challenge, as with a real device.
pub fn response(typed: &str, password: &str) -> MsChapV2 {
    let now = std::time::UNIX_EPOCH.elapsed().unwrap_or_default();
    let mut response = MsChapV2 {
        authenticator_challenge: now.as_nanos().to_le_bytes(),
        peer_challenge: [2; 16],
        nt_response: [0; 24],
        user_name: typed.as_bytes().to_vec().into(),
    };
    response.nt_response = NtHash::of(password).respond(response.challenge());
    response
}

/// The request, as radclient reads it.
pub fn attributes(response: &MsChapV2) -> String {
    format!(
        "User-Name = \"{}\"\nMS-CHAP-Challenge = {}\nMS-CHAP2-Response = {}\nMessage-Authenticator = 0x00\n",
        response.user_name.escape_ascii(),
        hex(&[&response.authenticator_challenge]),
        hex(&[&[1, 0], &response.peer_challenge, &[0; 8], &response.nt_response]),
    )
}

fn send(cluster: &Cluster, node: usize, response: &MsChapV2, timeout_s: u32) -> Result<Option<Reply>> {
    let habits = Habits {
        timeout_s,
        ..Habits::default()
    };
    radclient::send(cluster.nodes[node].radius, habits, &attributes(response))
}

fn hex(parts: &[&[u8]]) -> String {
    format!("0x{}", HEXLOWER.encode(&parts.concat()))
}
