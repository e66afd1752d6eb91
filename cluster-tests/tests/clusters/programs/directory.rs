//! Logins of OpenLDAP users through three nodes: first login, codes, failover, a directory that hangs, and users who
//! leave.

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Expect, Person, api::Api, cluster::audit_of, crowd::Login, limits, otp, radclient, users, wait,
    with_cluster,
};
use quorate_directories::{Authority, PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::mail_server;
use serde_json::{Value, json};

/// Number of local users who log in while a directory hangs.
const UNAFFECTED: usize = 60;

#[test]
fn directory_users_log_in_through_every_node_and_after_a_controller_has_died() {
    with_cluster(3, |cluster| {
        let (authority, mut first, second) = controllers()?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&first, &second])?;
        cluster.converged()?;
        for node in 0..3 {
            let name = format!("p{}@example.org", node + 1);
            no_challenge(cluster, node, &name, PASSWORD)?;
        }
        // The first login created each of them as a user, on any node. Now they get a token.
        let seed = [9; 20];
        for node in 0..3 {
            api.add_totp(&format!("p{}@example.org", node + 1), &seed)?;
        }
        cluster.converged()?;
        for node in 0..3 {
            let name = format!("p{}@example.org", node + 1);
            let state = challenge(cluster, node, &name, PASSWORD)?;
            let other = cluster.nodes[(node + 1) % 3].radius;
            let code = otp::code(&seed, otp::timestep());
            let accepted = radclient::ask(other, &name, &code, Some(&state))?.context("no answer")?;
            ensure!(accepted.code == 2, "{name}: {accepted:?}");
        }
        let wrong = cluster.nodes[0].radclient("p1@example.org", "not it", None)?;
        ensure!(wrong.code == 3, "a wrong password was answered with {wrong:?}");

        first.kill();
        challenge(cluster, 0, "p2@example.org", PASSWORD).context("with one controller left")?;
        let shown = api.get("/api/v1/directories/office")?;
        shown["controllers"][0].must_have(json!({"well": false}))?;
        Ok(())
    });
}

#[test]
fn doctor_names_a_refused_service_account_and_a_test_ends_the_pause_on_every_node() {
    with_cluster(3, |cluster| {
        let authority = Authority::new("Example CA")?;
        let slapd = Slapd::start(&authority.certify_expiring(&["127.0.0.1"])?)?;
        slapd.add_people("p", 1)?;
        let set_password = |password: &str| {
            slapd.modify(&format!(
                "dn: {SERVICE}\nchangetype: modify\nreplace: userPassword\nuserPassword: {password}\n\
                 -\nreplace: pwdReset\npwdReset: FALSE\n"
            ))
        };
        set_password("another-Passw0rd")?;
        create(&cluster.api()?, "office", "example.org", &authority, &[&slapd])?;
        cluster.converged()?;
        let follower = cluster.follower()?;
        let (tester, other) = (&cluster.nodes[(follower + 1) % 3], &cluster.nodes[follower]);
        // The policy would lock the account if each of the three nodes sent the password.
        for node in &cluster.nodes {
            ensure!(node.cli("directory sync office").is_err());
        }
        let doctor: Vec<Value> = serde_json::from_slice(&other.try_quorate(&["doctor", "--json"])?.stdout)?;
        let finding = doctor.iter().find(|it| it["check"] == "services").context("no check")?;
        ensure!(finding["ok"] == false, "{finding}");
        (finding.to_string()).must_have(["directory office", "cannot log in", "the next attempt is due"])?;

        set_password(SERVICE_PASSWORD)?;
        ensure!(other.cli("directory sync office").is_err(), "there is no pause");
        tester.cli("directory test office")?;
        let shown = String::from_utf8(tester.try_quorate(&["directory", "show", "office", "--json"])?.stdout)?;
        shown.must_have(["certificate_expires_ms", "replace it now"])?;
        no_challenge(cluster, follower, "p1@example.org", PASSWORD)
    });
}

#[test]
fn the_manager_of_the_directory_approves_while_a_device_without_challenges_waits() {
    with_cluster(3, |cluster| {
        let (authority, slapd) = controller()?;
        let manager = format!("manager: UID=P1, ou=people,{SUFFIX}\n");
        slapd.add(&quorate_directories::person("alice", &manager))?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        cluster.converged()?;
        cluster.nodes[0].quorate(&["directory", "sync", "office"])?;
        let phone = crate::programs::phones::Phone::given_to(cluster, "p1@example.org", 1)?;
        api.post(
            "/api/v1/applications",
            &json!({"name": "vault", "factors": [["password"]], "approval": {"manager": true}}),
        )?;
        crate::programs::phones::without_challenges(&api)?;
        // The manager has no manager who could approve.
        api.patch(
            "/api/v1/clients/gateway?allow_lockout=true",
            &json!({"application": "vault"}),
        )?;
        cluster.converged()?;
        let server = cluster.nodes[0].radius;
        for (word, code) in [("approve", 2), ("deny", 3)] {
            let waiting = std::thread::spawn(move || radclient::ask(server, "alice@example.org", PASSWORD, None));
            let asked = phone.ask(cluster, 1, &["wait"])?;
            asked.must_have(json!({"user": "alice@example.org", "is_approval": true}))?;
            ensure!(!waiting.is_finished(), "the reply was not delayed");
            phone.ask(cluster, 2, &[word])?;
            let reply = waiting.join().expect("radclient's thread")?.context("no answer")?;
            ensure!(reply.code == code, "{word}: {reply:?}");
            cluster.converged()?;
        }
        Ok(())
    });
}

#[test]
fn a_directory_that_hangs_delays_only_its_own_users() {
    with_cluster(1, |cluster| {
        let (authority, hung, well) = controllers()?;
        let api = cluster.api()?;
        create(&api, "hung", "hung.example", &authority, &[&hung])?;
        create(&api, "office", "example.org", &authority, &[&well])?;
        let mut locals = users::import(&api, "u", UNAFFECTED)?;
        hung.pause()?;
        // More than its bulkhead admits, so nothing waits for them.
        let mut gateway = cluster.gateway();
        for number in 0..200 {
            let request = Person::new(format!("p{number}@hung.example")).login_with(gateway.secret(), PASSWORD);
            gateway.send((), Login::once(request, cluster.nodes[0].radius))?;
        }
        let (mut client, server) = (cluster.passcode_client(), cluster.nodes[0].radius);
        for (number, person) in locals.iter_mut().enumerate() {
            let request = person.login(client.secret());
            client.send(number, Login::once(request, server))?;
        }
        let ended = client.all_ended()?;
        let accepted = ended.iter().filter(|one| one.is_accept());
        ensure!(
            accepted.count() == UNAFFECTED,
            "local users were delayed by a directory that hangs"
        );
        // The other directory answers: its user has no token, and is rejected.
        first_login(cluster, "p1@example.org")?;
        hung.resume()?;
        Ok(())
    });
}

#[test]
fn a_synchronisation_creates_four_hundred_users_and_removes_those_who_left() {
    with_cluster(1, |cluster| {
        let (authority, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 400)?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        let sync = |dry_run: bool| api.post("/api/v1/directories/office/sync", &json!({"dry_run": dry_run}));
        ensure!(
            sync(true)?["created"] == 400,
            "a dry run reports the wrong number of users"
        );
        ensure!(
            api.get("/api/v1/directories/office")?["enabled"] == true,
            "the directory is no longer enabled"
        );
        ensure!(sync(false)?["created"] == 400, "the wrong number of users was created");
        let again = sync(false)?;
        again.must_have(json!({"created": 0, "updated": 0, "gone": 0}))?;
        slapd.modify(&format!("dn: uid=p7,ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        ensure!(sync(false)?["gone"] == 1, "the wrong number of users was removed");
        let rejected = cluster.nodes[0].radclient("p7@example.org", PASSWORD, None)?;
        ensure!(rejected.code == 3, "a removed user was answered with {rejected:?}");

        // More than a fifth of the users at once: no one is removed until that is confirmed.
        let leave = |number: usize| format!("dn: uid=p{number},ou=people,{SUFFIX}\nchangetype: delete\n\n");
        slapd.modify(&(100..200).map(leave).collect::<String>())?;
        let refused = api.ask("POST", "/api/v1/directories/office/sync", Some(&json!({})))?;
        let detail = refused.body["detail"].as_str().unwrap_or_default();
        ensure!(
            refused.status == 409 && detail.contains("100 of 399"),
            "removing a hundred users at once: {refused:?}"
        );
        let node = &cluster.nodes[0];
        let sync = ["directory", "sync", "office", "--json"];
        ensure!(node.quorate(&sync).is_err(), "the command did not refuse it");
        let look = node.json(&["directory", "sync", "office", "--dry-run", "--json"])?;
        ensure!(look["gone"] == 100 && look["gone_allowed"] == 79, "dry run: {look}");
        let told = node.json(&[&sync[..], &["--allow-leavers", "100"]].concat())?;
        ensure!(told["gone"] == 100, "{told}");
        Ok(())
    });
}

#[test]
fn mistakes_in_a_directory_are_named() {
    with_cluster(1, |cluster| {
        let (authority, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 2)?;
        let api = cluster.api()?;
        let wrong = json!({"name": "x", "domain": "a b@", "settings": {"controllers": ["dc1:1389"], "base": "here", "account": ""}});
        let answer = api.ask("POST", "/api/v1/directories", Some(&wrong))?;
        let fields = answer.invalid_fields();
        for field in ["domain", "settings.controllers[0]", "settings.base", "settings.account"] {
            ensure!(fields.contains(&field), "{field} is not among {fields:?}");
        }
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        let test = |body: Value| api.post("/api/v1/directories/office/test", &body);
        let good = test(json!({"user": "p1", "password": PASSWORD}))?;
        ensure!(failures(&good).is_empty(), "{good}");
        ensure!(
            !failures(&test(json!({"user": "p1", "password": "not it"}))?).is_empty(),
            "a wrong password passed the test"
        );

        let stranger = Authority::new("Somebody else")?;
        change(&api, settings(&stranger, &[&slapd], SERVICE_PASSWORD))?;
        failures(&test(json!({}))?).must_have(["ertificate"])?;
        change(&api, settings(&authority, &[&slapd], "wrong"))?;
        failures(&test(json!({}))?).must_have(["password"])?;
        let shown = api.get("/api/v1/directories/office")?.to_string();
        ensure!(!shown.contains("account_password"), "the password is shown: {shown}");
        Ok(())
    });
}

#[test]
fn codes_are_sent_to_addresses_from_the_directory_in_the_users_language() {
    with_cluster(1, |cluster| {
        let (authority, slapd) = controller()?;
        let (api, mailbox) = (cluster.api()?, mail_server(&[], None));
        api.add_mail_gateway(mailbox.port("port"))?;
        let mut settings = settings(&authority, &[&slapd], SERVICE_PASSWORD);
        settings["send_codes_to"] = json!(["email", "pigeon"]);
        let directory = |settings: &Value| json!({"name": "office", "domain": "example.org", "settings": settings});
        let wrong = api.ask("POST", "/api/v1/directories", Some(&directory(&settings)))?;
        ensure!(
            wrong.body["errors"][0]["field"] == "settings.send_codes_to[1]",
            "{wrong}"
        );
        settings["send_codes_to"] = json!(["email"]);
        api.post("/api/v1/directories", &directory(&settings))?;

        // Nobody has created p1 as a user or given them a token.
        let state = challenge(cluster, 0, "p1@example.org", PASSWORD)?;
        let letter = mailbox.wait_for(1)[0].clone();
        ensure!(letter["to"] == json!(["p1@example.org"]), "{letter}");
        let text = letter["content"].as_str().context("no text")?;
        ensure!(text.contains("Subject: Ihr Anmeldecode"), "{text}");
        let path = "/api/v1/users/p1@example.org";
        ensure!(api.get(path)?["language"] == "de", "{}", api.get(path)?);
        let kept_here = api.ask("PATCH", path, Some(&json!({"language": "fr"})))?;
        ensure!(
            kept_here.status == 422 && kept_here.body["errors"][0]["field"] == "language",
            "an attribute from the directory was changed here: {kept_here:?}"
        );
        let (_, code) = text.split_once("\r\n    ").context("no code")?;
        let accepted = radclient::ask(cluster.nodes[0].radius, "p1@example.org", &code[..6], Some(&state))?;
        let accepted = accepted.context("no answer")?;
        ensure!(accepted.code == 2, "{accepted:?}");
        Ok(())
    });
}

#[test]
fn names_without_a_domain_and_domain_aliases_refer_to_directory_users() {
    with_cluster(3, |cluster| {
        let (authority, slapd) = controller()?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        api.add_totp(&first_login(cluster, "p1@example.org")?, &[9; 20])?;
        cluster.converged()?;
        no_challenge(cluster, 1, "CORP\\\\p1", PASSWORD)?;
        let node = &cluster.nodes[0];
        node.cli("directory names office --alias CORP --alias corp.example --default")?;
        cluster.converged()?;
        for (node, name) in ["CORP\\\\p1", "P1@corp.example", "p1"].into_iter().enumerate() {
            challenge(cluster, node, name, PASSWORD).with_context(|| name.to_owned())?;
        }
        // A local user with the same name takes precedence.
        let local = json!({"name": "p1", "password": "Mine is 4 this"});
        api.post("/api/v1/users", &local)?;
        cluster.converged()?;
        no_challenge(cluster, 2, "p1", PASSWORD)?;
        challenge(cluster, 2, "CORP\\\\p1", PASSWORD)?;
        let taken =
            json!({"name": "other", "domain": "corp", "settings": settings(&authority, &[&slapd], SERVICE_PASSWORD)});
        let refused = api.ask("POST", "/api/v1/directories", Some(&taken))?;
        ensure!(refused.status == 409, "{refused:?}");
        Ok(())
    });
}

#[test]
fn passwords_and_contacts_are_changed_in_a_directory_that_allows_it() {
    with_cluster(3, |cluster| {
        let (authority, slapd) = controller()?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        let p1 = first_login(cluster, "p1@example.org")?;
        api.add_totp(&p1, &[9; 20])?;
        let put = |path: &str, body: Value| api.ask("PUT", &format!("/api/v1/users/{p1}/{path}"), Some(&body));
        let new = json!({"password": "another-Passw0rd"});
        ensure!(
            put("password", new.clone())?.status == 409,
            "the password was changed although the settings do not allow it"
        );

        let mut settings = settings(&authority, &[&slapd], SERVICE_PASSWORD);
        for allowed in ["reset_passwords", "change_passwords", "write_contacts"] {
            settings[allowed] = json!(true);
        }
        change(&api, settings)?;
        let begun = challenge(cluster, 0, "p1@example.org", PASSWORD)?;
        let done = put("password", new)?;
        ensure!(done.status == 200, "{done:?}");
        cluster.converged()?;
        no_challenge(cluster, 1, "p1@example.org", PASSWORD)?;
        challenge(cluster, 1, "p1@example.org", "another-Passw0rd")?;
        let code = otp::code(&[9; 20], otp::timestep());
        let void = cluster.nodes[2].radclient("p1@example.org", &code, Some(&begun))?;
        ensure!(
            void.code == 3,
            "a challenge from before the change was answered with {void:?}"
        );
        let short = put("password", json!({"password": "short"}))?;
        ensure!(short.body["errors"][0]["problem"] == "is too short", "{short:?}");

        let node = &cluster.nodes[1];
        let before = audited(&api)?.len();
        let own = |old: &str, new: &str| {
            let change = json!({"old_password": old, "new_password": new});
            api.ask("POST", &format!("/api/v1/users/{p1}/own-password"), Some(&change))
        };
        ensure!(
            own("not it", "third-Passw0rd")?.status == 422,
            "a wrong old password was accepted"
        );
        ensure!(
            own("another-Passw0rd", "short")?.status == 422,
            "a password that violates the directory's policy was accepted"
        );
        ensure!(
            own("another-Passw0rd", "third-Passw0rd")?.status == 200,
            "the password was not changed"
        );
        let ordered = "order_directory_password";
        let ends = [
            "own_password_wrong",
            "directory_password_refused",
            "change_own_password",
        ];
        let right: Vec<&str> = ends.iter().flat_map(|end| [ordered, *end]).collect();
        let kinds = audited(&api)?;
        ensure!(
            kinds[before..] == right,
            "not every change was ordered and concluded: {kinds:?}"
        );
        cluster.converged()?;
        challenge(cluster, 2, "p1@example.org", "third-Passw0rd")?;

        node.quorate(&[
            "user",
            "change",
            "p1@example.org",
            "--mobile",
            "+49 151 2",
            "--mail",
            "new@example.org",
        ])?;
        let found = api.post("/api/v1/directories/office/sync", &json!({}))?;
        ensure!(found["updated"] == 0, "the change was not applied at once: {found}");
        let kinds = audited(&api)?;
        for kind in [
            "order_directory_password",
            "directory_password_set",
            "directory_password_refused",
            "own_password_wrong",
            "change_own_password",
            "directory_contact_written",
        ] {
            ensure!(kinds.contains(&json!(kind)), "{kind} is not in the audit: {kinds:?}");
        }
        Ok(())
    });
}

#[test]
fn a_password_that_is_due_in_a_directory_is_changed_there_in_a_dialogue_with_three_nodes() {
    const NEW: &str = "another-Passw0rd";
    with_cluster(3, |cluster| {
        let (authority, slapd) = controller()?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        let mut settings = settings(&authority, &[&slapd], SERVICE_PASSWORD);
        settings["change_passwords"] = json!(true);
        change(&api, settings)?;
        slapd.modify(&format!(
            "dn: uid=p1,ou=people,{SUFFIX}\nchangetype: modify\nreplace: pwdReset\npwdReset: TRUE\n"
        ))?;
        cluster.converged()?;
        let name = "p1@example.org";
        // The attempt creates her as a user, but she has no token yet.
        let unknown = cluster.nodes[0].radclient(name, PASSWORD, None)?;
        ensure!(unknown.code == 3, "without a token: {unknown:?}");
        let p1 = api.get(&format!("/api/v1/users/{name}"))?;
        api.add_totp(p1["id"].as_str().context("no ID")?, &[9; 20])?;
        cluster.converged()?;
        let mut reply = cluster.nodes[0].radclient(name, PASSWORD, None)?;
        let code = otp::code(&[9; 20], otp::timestep());
        // After the code, a password that is too short for the directory, and then one that it accepts.
        for (node, typed) in [(2, &*code), (1, "short"), (2, "short"), (0, NEW), (1, NEW)] {
            let state = reply.state().with_context(|| format!("before {typed}"))?.to_owned();
            reply = cluster.nodes[node].radclient(name, typed, Some(&state))?;
            cluster.converged()?;
        }
        ensure!(reply.code == 2, "{reply:?}");
        no_challenge(cluster, 2, name, PASSWORD)?;
        challenge(cluster, 2, name, NEW)?;
        let kinds = audited(&api)?;
        for kind in [
            "order_directory_password",
            "directory_password_refused",
            "change_own_password",
        ] {
            ensure!(kinds.contains(&json!(kind)), "{kind} is not in the audit: {kinds:?}");
        }
        Ok(())
    });
}

#[test]
fn a_password_is_remembered_while_no_controller_answers_and_until_it_is_forgotten() {
    with_cluster(3, |cluster| {
        let (authority, mut slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 2)?;
        let api = cluster.api()?;
        create(&api, "office", "example.org", &authority, &[&slapd])?;
        let quorate = |arguments: &[&str]| cluster.nodes[0].quorate(arguments);
        quorate(&["directory", "remember-passwords", "office", "--hours", "8"])?;
        for name in ["p1@example.org", "p2@example.org"] {
            api.add_totp(&first_login(cluster, name)?, &[9; 20])?;
        }
        cluster.converged()?;
        challenge(cluster, 0, "p1@example.org", PASSWORD)?;
        cluster.converged()?;
        slapd.kill();
        // Through other nodes than the one that checked the password, with challenge and code.
        let state = challenge(cluster, 1, "p1@example.org", PASSWORD)?;
        let code = otp::code(&[9; 20], otp::timestep());
        let accepted = radclient::ask(cluster.nodes[2].radius, "p1@example.org", &code, Some(&state))?;
        ensure!(
            accepted.context("no answer")?.code == 2,
            "the remembered password was not accepted"
        );
        let login = api.get("/api/v1/audit?limit=1000&kind=login_accepted")?;
        ensure!(
            login.to_string().contains("remembered"),
            "the audit does not mention the remembered password: {login}"
        );
        let wrong = cluster.nodes[1].radclient("p1@example.org", "not it", None)?;
        ensure!(wrong.code == 3, "{wrong:?}");
        quorate(&["directory", "forget-passwords", "office"])?;
        cluster.converged()?;
        let silent = radclient::ask(cluster.nodes[1].radius, "p1@example.org", PASSWORD, None)?;
        ensure!(silent.is_none(), "a password is still remembered: {silent:?}");
        Ok(())
    });
}

#[test]
fn a_directory_is_synchronised_on_schedule() {
    with_cluster(3, |cluster| {
        let (authority, slapd) = controller()?;
        let api = cluster.api()?;
        let mut settings = settings(&authority, &[&slapd], SERVICE_PASSWORD);
        settings["sync_every_s"] = json!(60);
        api.add_directory("office", "example.org", &settings)?;
        wait::until_ok("people of the directory", limits::VOTER, || {
            for node in &cluster.nodes {
                let user = node.api().get("/api/v1/users/p3@example.org")?;
                ensure!(user["enabled"] == true, "{user}");
            }
            Ok(())
        })
    });
}

fn controller() -> Result<(Authority, Slapd)> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add_people("p", 3)?;
    Ok((authority, slapd))
}

fn controllers() -> Result<(Authority, Slapd, Slapd)> {
    let (authority, first) = controller()?;
    let second = Slapd::start(&authority.certify(&["127.0.0.1"])?)?;
    second.add_people("p", 3)?;
    Ok((authority, first, second))
}

fn settings(authority: &Authority, slapds: &[&Slapd], password: &str) -> Value {
    let controllers: Vec<String> = slapds
        .iter()
        .map(|slapd| format!("ldaps://{}", slapd.tls_address()))
        .collect();
    json!({
        "kind": "ldap", "controllers": controllers, "base": SUFFIX, "account": SERVICE, "account_password": password,
        "ca_pem": authority.pem, "user_filter": "(&(objectClass=inetOrgPerson)(uid={name}))", "groups": {},
        // The two servers are filled separately, so their entryUUIDs differ, unlike those of real replicas.
        "attributes": {"unique_id": "uid"},
    })
}

pub fn create(api: &Api, name: &str, domain: &str, authority: &Authority, slapds: &[&Slapd]) -> Result<Value> {
    let settings = settings(authority, slapds, SERVICE_PASSWORD);
    api.add_directory(name, domain, &settings)
}

fn change(api: &Api, settings: Value) -> Result<Value> {
    api.patch("/api/v1/directories/office", &json!({"settings": settings}))
}

fn challenge(cluster: &Cluster, node: usize, name: &str, password: &str) -> Result<String> {
    let reply = cluster.nodes[node].radclient(name, password, None)?;
    Ok(reply.state()?.to_owned())
}

/// Checks that a password gets no challenge.
fn no_challenge(cluster: &Cluster, node: usize, name: &str, password: &str) -> Result<()> {
    let state = challenge(cluster, node, name, password);
    ensure!(state.is_err(), "{name} was challenged after {password:?}");
    Ok(())
}

/// A first login, which creates somebody without a token as a user.
fn first_login(cluster: &Cluster, name: &str) -> Result<String> {
    let answer = cluster.nodes[0].radclient(name, PASSWORD, None)?;
    ensure!(answer.code == 3, "{name} has no token: {answer:?}");
    Ok(name.to_owned())
}

/// The kinds of all audit records, oldest first.
fn audited(api: &Api) -> Result<Vec<Value>> {
    let records = audit_of(api, "since_ms=0")?;
    Ok(records.iter().map(|record| record["kind"].clone()).collect())
}

/// What the failed steps of a directory test said.
pub fn failures(examined: &Value) -> String {
    let steps = examined["steps"].as_array().into_iter().flatten();
    let failed = steps.filter(|step| step["outcome"] == "failed");
    String::from_iter(failed.map(|step| format!("{} {}", step["step"], step["said"])))
}
