//! The LDAP front end before slapd, with OpenLDAP's tools and Apache as its applications.

mod connections;

use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::process::Command;
use std::{fs, thread};

use anyhow::{Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::http::{Client, Request};
use cluster_tests::process::{self, Background};
use cluster_tests::{Cluster, Expect, Person, limits, ports, users, wait, with_cluster};
use quorate_directories::{PASSWORD, PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::json;

use crate::programs::guide::{Stage, perform};
use crate::programs::phones::Phone;

/// The application's service account. The directory lets it read password hashes.
const EXEMPT: (&str, &str) = (PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD);
const ANONYMOUS: (&str, &str) = ("", "");

/// One node's front end, as an application at `source` reaches it.
#[derive(Clone)]
pub struct Front {
    plain: SocketAddr,
    url: String,
    source: &'static str,
    ca: PathBuf,
}

impl Front {
    pub fn open(cluster: &mut Cluster, node: usize) -> Result<Self> {
        let (plain, ldaps) = (ports::free(), ports::free());
        cluster.nodes[node].sections = format!("[ldap]\nlisten = \"{plain}\"\nldaps_listen = \"{ldaps}\"\n");
        cluster.nodes[node].write_config()?;
        cluster.nodes[node].stop()?;
        cluster.nodes[node].start_and_wait()?;
        Ok(Self {
            plain,
            url: format!("ldaps://{ldaps}"),
            source: "127.0.0.1",
            ca: cluster.nodes[node].ca_file(),
        })
    }

    fn reached_from(&self, source: &'static str) -> Self {
        Self { source, ..self.clone() }
    }

    /// Runs one of OpenLDAP's tools, whose exit code is the result code.
    pub fn run(&self, code: i32, (name, password): (&str, &str), line: &str) -> Result<String> {
        let mut words = line.split(' ');
        let mut command = Command::new(words.next().unwrap_or_default());
        command
            .args(["-x", "-H", &self.url, "-D", name, "-w", password])
            .args(words);
        command
            .env("LDAPTLS_CACERT", &self.ca)
            .env("LDAPSOCKET_BIND_ADDRESSES", self.source);
        let output = process::finish(command)?;
        let said = process::text(&output);
        ensure!(
            output.status.code() == Some(code),
            "{line} as {name}: {}, not {code}: {said}",
            output.status
        );
        Ok(said)
    }

    pub fn bind(&self, code: i32, name: &str, password: &str) -> Result<String> {
        self.run(code, (name, password), "ldapwhoami")
    }
}

fn dn(name: &str) -> String {
    format!("uid={name},ou=people,{SUFFIX}")
}

/// Gives a user of the directory a token, and returns the password with a code.
fn passcode(cluster: &Cluster, name: &str) -> Result<String> {
    let mut user = Person::new(format!("{name}@example.org"));
    cluster.api()?.add_totp(&user.name, &user.seed)?;
    cluster.converged()?;
    Ok(format!("{PASSWORD}{}", user.code()))
}

/// The same for a user who was not synchronised, and whom the first bind creates.
fn passcode_of_new(cluster: &Cluster, front: &Front, name: &str) -> Result<String> {
    front.bind(49, name, PASSWORD)?;
    passcode(cluster, name)
}

#[test]
fn binds_are_logins_and_searches_pass_through() {
    with_cluster(3, |cluster| {
        let (front, second) = (Front::open(cluster, 0)?, Front::open(cluster, 1)?);
        let (authority, mut slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 6)?;
        slapd.add(&format!(
            "dn: cn=staff,ou=groups,{SUFFIX}\nobjectClass: groupOfNames\nmember: {}\n",
            dn("p5")
        ))?;
        let api = cluster.api()?;
        crate::programs::directory::create(&api, "office", "example.org", &authority, &[&slapd])?;
        api.post("/api/v1/directories/office/sync", &json!({}))?;
        for (name, network, ldap) in [
            (
                "wiki",
                "127.0.0.0/29",
                json!({"directory": "office", "exempt_dns": [EXEMPT.0], "remember_bind_ms": 300_000}),
            ),
            ("other", "127.0.0.2/32", json!({"directory": "office"})),
            ("local", "127.0.0.3/32", json!({"remember_bind_ms": 0})),
        ] {
            api.post(
                "/api/v1/clients",
                &json!({"name": name, "networks": [network], "application": users::APPLICATION, "ldap": ldap}),
            )?;
        }
        codes(cluster, &front, &second)?;
        push(cluster, &front, &second)?;
        namesakes(cluster, &front, &slapd)?;
        searches(cluster, &front, &slapd)?;
        connections::admission(cluster, &front)?;
        apache(cluster, &front)?;
        connections::start_tls(&front)?;
        connections::end_of_rights(cluster, &front, &slapd)?;
        password_change_in_directory(cluster, &front, &slapd)?;
        due_password(cluster, &front.reached_from("127.0.0.3"))?;
        guide(cluster, &front)?;
        service_account_names(cluster, &front, &slapd)?;
        service_accounts(cluster, &front, &second)?;

        slapd.kill();
        front.bind(52, &dn("p6"), PASSWORD)?;
        front.bind(52, EXEMPT.0, EXEMPT.1)?;
        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        front
            .reached_from("127.0.0.3")
            .bind(52, "p3", "without a quorum")
            .map(drop)
    });
}

fn codes(cluster: &Cluster, front: &Front, second: &Front) -> Result<()> {
    let typed = passcode(cluster, "p1")?;
    for wrong in ["", PASSWORD] {
        front.bind(49, &dn("p1"), wrong)?;
    }
    front.bind(0, &dn("p1"), &typed)?;
    for name in [
        "UID=P1, ou=People,dc=example,dc=org",
        "p1@example.org",
        "example.org\\p1",
        "p1",
    ] {
        second
            .bind(0, name, &typed)?
            .must_have([&*format!("dn:{}", dn("p1"))])?;
    }
    cluster.converged()?;
    let accepts = audit_of(&cluster.api()?, "kind=login_accepted")?;
    ensure!(accepts.len() == 1, "{accepts:?}");
    front.reached_from("127.0.0.2").bind(49, &dn("p1"), &typed)?;
    // Another address of the same client.
    front.reached_from("127.0.0.4").bind(49, &dn("p1"), &typed)?;
    second.bind(0, &dn("p1"), &typed)?;
    cluster.nodes[0].cli("user disable p1@example.org")?;
    second.bind(49, &dn("p1"), &typed).map(drop)
}

fn push(cluster: &Cluster, front: &Front, second: &Front) -> Result<()> {
    let phone = Phone::given_to(cluster, "p2@example.org", 1)?;
    let node = &cluster.nodes[0];
    thread::scope(|scope| {
        let waiting = scope.spawn(|| front.bind(0, &dn("p2"), PASSWORD));
        phone.ask(cluster, 1, &["wait"])?.must_have(json!({"client": "wiki"}))?;
        let drain = node.command(&["drain"])?;
        let draining = scope.spawn(|| process::succeed(drain));
        node.wait_for_log("draining at an administrator's request")?;
        ensure!(
            !waiting.is_finished() && !draining.is_finished(),
            "the bind or the drain did not wait for the phone"
        );
        phone.ask(cluster, 1, &["approve"])?;
        waiting.join().expect("ldapwhoami's thread")?;
        second.bind(0, &dn("p2"), PASSWORD)?;
        draining.join().expect("the drain's thread")
    })?;
    front.bind(0, EXEMPT.0, EXEMPT.1)?;
    node.cli("drain --undo").map(drop)
}

/// The cluster is not told about such a change.
fn password_change_in_directory(cluster: &Cluster, front: &Front, slapd: &Slapd) -> Result<()> {
    let typed = passcode_of_new(cluster, front, "many2")?;
    front.bind(0, "many2", &typed)?;
    front.bind(0, "many2", &typed)?;
    slapd.modify(&format!(
        "dn: {}\nchangetype: modify\nreplace: userPassword\nuserPassword: other-Passw0rd\n",
        dn("many2")
    ))?;
    front.bind(49, "many2", &typed).map(drop)
}

fn due_password(cluster: &Cluster, front: &Front) -> Result<()> {
    let api = cluster.api()?;
    let mut user = users::create(&api, "dana")?;
    api.patch("/api/v1/users/dana", &json!({"must_change_password": true}))?;
    cluster.converged()?;
    let without_code = front.bind(49, "dana", users::PASSWORD)?;
    ensure!(!without_code.contains("773"), "{without_code}");
    let typed = format!("{}{}", users::PASSWORD, user.code());
    front.bind(49, "dana", &typed)?.must_have(["data 773"])?;
    Ok(())
}

/// The directory's user filter finds the first of these accounts, but not the second.
fn service_account_names(cluster: &Cluster, front: &Front, slapd: &Slapd) -> Result<()> {
    let accounts = [dn("many9"), format!("uid=robot,{SUFFIX}")];
    slapd.add(&format!(
        "dn: {}\nobjectClass: account\nobjectClass: simpleSecurityObject\nuserPassword: {PASSWORD}\n",
        accounts[1]
    ))?;
    slapd.modify(&format!(
        "dn: {}\nchangetype: modify\nreplace: mail\nmail: boss@example.org\n",
        accounts[0]
    ))?;
    let ldap = json!({"directory": "office", "exempt_dns": accounts});
    cluster.api()?.post(
        "/api/v1/clients",
        &json!({"name": "names", "networks": ["127.0.0.5/32"], "application": users::APPLICATION, "ldap": ldap}),
    )?;
    cluster.converged()?;
    let exempting = front.reached_from("127.0.0.5");
    for (name, account) in [
        ("many9@example.org", 0),
        ("EXAMPLE.ORG\\many9", 0),
        ("Robot@example.org", 1),
    ] {
        exempting.bind(0, name, PASSWORD)?.must_have([&*accounts[account]])?;
    }
    exempting.bind(49, "robot@example.org", "wrong")?;
    for other in [
        "boss@example.org",
        "robot@elsewhere.example",
        "robot",
        "many8@example.org",
    ] {
        exempting.bind(49, other, PASSWORD)?;
    }
    front.bind(49, "robot@example.org", PASSWORD)?;
    let typed = passcode_of_new(cluster, front, "many9")?;
    exempting.bind(49, "many9@example.org", PASSWORD)?;
    exempting.bind(0, "many9@example.org", &typed)?;
    exempting.bind(0, &accounts[0], PASSWORD).map(drop)
}

#[test]
fn an_exemption_stays_with_its_renamed_entry() {
    with_cluster(1, |cluster| {
        let front = Front::open(cluster, 0)?;
        let ((authority, slapd), api) = (Slapd::with_authority()?, cluster.api()?);
        slapd.add_people("p", 1)?;
        crate::programs::directory::create(&api, "office", "example.org", &authority, &[&slapd])?;
        let ldap = json!({"directory": "office", "exempt_dns": [dn("p1")]});
        api.post(
            "/api/v1/clients",
            &json!({"name": "wiki", "networks": ["127.0.0.0/29"], "application": users::APPLICATION, "ldap": ldap}),
        )?;
        slapd.modify(&format!(
            "dn: {}\nchangetype: modrdn\nnewrdn: uid=robot\ndeleteoldrdn: 1\n",
            dn("p1")
        ))?;
        slapd.add_people("p", 1)?;
        front.bind(49, &dn("p1"), PASSWORD)?;
        api.post("/api/v1/directories/office/sync", &json!({}))?;
        front.bind(0, &dn("robot"), PASSWORD)?;
        front.bind(49, &dn("p1"), PASSWORD).map(drop)
    });
}

fn service_accounts(cluster: &Cluster, front: &Front, second: &Front) -> Result<()> {
    let (api, account) = (cluster.api()?, dn("p6"));
    api.patch("/api/v1/clients/other", &json!({"ldap": {"exempt_dns": [account]}}))?;
    cluster.converged()?;
    let (front, second) = (front.reached_from("127.0.0.2"), second.reached_from("127.0.0.2"));
    front.bind(0, &account, PASSWORD)?;
    cluster.nodes[0].cli("user disable p6@example.org")?;
    second.bind(49, &account, PASSWORD)?;
    let rejects = |reason: &str| audit_of(&api, &format!("kind=exempt_bind_rejected&client=other&reason={reason}"));
    wait::until_ok("wrong passwords to cause a delay", limits::READY, || {
        second.bind(49, &account, "wrong")?;
        ensure!(!rejects("password_delayed")?.is_empty());
        Ok(())
    })?;
    ensure!(rejects("user_disabled")?.len() == 1 && rejects("wrong_password")?.len() >= 4);
    ensure!(audit_of(&api, "kind=exempt_bind_accepted&client=other")?.len() == 1);
    Ok(())
}

fn guide(cluster: &mut Cluster, front: &Front) -> Result<()> {
    let typed = passcode_of_new(cluster, front, "many3")?;
    let stage = Stage::default()
        .replace("create wiki", "create guide")
        .replace("192.0.2.40", "127.0.0.1")
        .replace("staff", users::APPLICATION)
        .replace(
            "ldapwhoami",
            format!("LDAPTLS_CACERT={} ldapwhoami", front.ca.display()),
        )
        .replace("ldaps://mfa-1.example.org", &front.url)
        .replace("alice -W", format!("many3 -w '{typed}'"));
    perform(cluster, "connect/ldap-front-end", &stage)?;
    cluster.nodes[0].cli("client delete guide --yes").map(drop)
}

fn namesakes(cluster: &Cluster, front: &Front, slapd: &Slapd) -> Result<()> {
    let local = format!("{}{}", users::PASSWORD, users::create(&cluster.api()?, "p3")?.code());
    let typed = passcode(cluster, "p3")?;
    front.bind(49, "p3", &local)?;
    let without_directory = front.reached_from("127.0.0.3");
    without_directory.bind(49, &dn("p3"), &local)?;
    without_directory.bind(0, "p3", &local)?.must_have(["u:p3"])?;
    without_directory.bind(49, "p3", &local)?;

    front.bind(0, "p3", &typed)?;
    for name in [
        "uid=p3,dc=elsewhere",
        "unknown=p3",
        "p3@elsewhere.example",
        "elsewhere\\p3",
        "p*",
    ] {
        front.bind(49, name, &typed)?;
    }
    slapd.add(&person("p3", "").replace("ou=people", "ou=groups"))?;
    front.bind(49, &format!("uid=p3,ou=groups,{SUFFIX}"), &typed).map(drop)
}

fn searches(cluster: &Cluster, front: &Front, slapd: &Slapd) -> Result<()> {
    front.bind(0, "CN=Passwords, DC=example,dc=org", EXEMPT.1)?;
    front.bind(49, EXEMPT.0, "wrong")?;
    front.bind(49, EXEMPT.0, "")?;
    front.reached_from("127.0.0.2").bind(49, EXEMPT.0, EXEMPT.1)?;

    let search = format!("ldapsearch -b ou=people,{SUFFIX}");
    front.run(50, ANONYMOUS, &search)?;
    front
        .run(0, ANONYMOUS, "ldapsearch -b  -s base +")?
        .must_have(["namingContexts", SUFFIX])?;
    let pages = front.run(0, EXEMPT, &format!("{search} -E !pr=2/noprompt (uid=*)"))?;
    pages.must_have(["numEntries: 6", "numResponses: 9"])?;
    ensure!(!pages.contains("userPassword"), "{pages}");
    front.run(53, EXEMPT, &format!("{search} (userPassword={PASSWORD})"))?;
    front.run(53, EXEMPT, &format!("ldapcompare {} userPassword:{PASSWORD}", dn("p4")))?;
    front.run(53, EXEMPT, &format!("ldapdelete {}", dn("p4")))?;
    front
        .run(1, EXEMPT, &format!("ldappasswd -s other-Passw0rd {}", dn("p4")))?
        .must_have(["not supported"])?;

    // Quorate's own account has no size limit, whereas a user gets 500 entries.
    slapd.add_people("many", 500)?;
    front
        .run(4, ("p4", &passcode(cluster, "p4")?), &format!("{search} (uid=*) 1.1"))?
        .must_have(["numEntries: 500"])
}

/// Apache searches for the user, binds, and compares the group's members. Without its cache, it does so for each request.
fn apache(cluster: &Cluster, front: &Front) -> Result<()> {
    let (folder, address) = (cluster.folder().join("apache"), ports::free());
    fs::create_dir(&folder)?;
    fs::write(folder.join("page"), "for staff")?;
    let modules = [
        "mpm_event",
        "authn_core",
        "authz_core",
        "auth_basic",
        "ldap",
        "authnz_ldap",
    ];
    let modules = modules.map(|name| format!("LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n"));
    let settings = format!(
        "ServerName 127.0.0.1\nListen {address}\nPidFile pid\nErrorLog log\nDefaultRuntimeDir .\nDocumentRoot .\n\
         LDAPTrustedGlobalCert CA_BASE64 {}\nLDAPCacheEntries 0\n\
         <Location />\nAuthType Basic\nAuthName wiki\nAuthBasicProvider ldap\n\
         AuthLDAPURL {}/ou=people,{SUFFIX}?uid\nAuthLDAPBindDN {}\nAuthLDAPBindPassword {}\n\
         Require ldap-group cn=staff,ou=groups,{SUFFIX}\n</Location>\n",
        front.ca.display(),
        front.url,
        EXEMPT.0,
        EXEMPT.1
    );
    fs::write(folder.join("conf"), modules.concat() + &settings)?;
    let mut apache = Command::new("/usr/sbin/apache2");
    let _apache = Background::logging_to(
        &folder.join("log"),
        apache.args(["-X", "-f", "conf", "-d"]).arg(&folder),
    )?;
    wait::until("Apache to listen", limits::READY, || TcpStream::connect(address).ok())?;
    let (member, outsider) = (passcode(cluster, "p5")?, passcode(cluster, "p6")?);
    for (name, typed, page) in [
        ("p5", PASSWORD, "401"),
        ("p5", &member, "for staff"),
        ("p5", &member, "for staff"),
        ("p6", &outsider, "401"),
    ] {
        let shown = Client::plain(address)
            .send(&Request::get("/page").basic(name, typed))?
            .body;
        ensure!(
            shown.contains(page),
            "{name}: {shown}\n{}",
            fs::read_to_string(folder.join("log"))?
        );
    }
    Ok(())
}
