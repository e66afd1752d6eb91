//! Groups, names and accounts of OpenLDAP users, as a gateway sees them. Unless a test changes it, the service account
//! has the server's default size limit.

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request};
use cluster_tests::{Cluster, api::Api, limits, otp, radclient, wait, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::{Value, json};

const ACCEPT: &str = "accept";

/// The tests exclude users on purpose.
const GATEWAY: &str = "/api/v1/clients/gateway?allow_lockout=true";

/// One node whose client asks for the password, and a directory for `example.org`.
struct Office<'a> {
    cluster: &'a Cluster,
    api: Api,
    slapd: Slapd,
    settings: Value,
}

fn with_office(test: impl FnOnce(&Office<'_>) -> Result<()>) {
    with_cluster(1, |cluster| {
        let (authority, slapd) = Slapd::with_authority()?;
        slapd.add(&person("reader", ""))?;
        let settings = json!({
            "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
            "account": dn("reader"), "account_password": PASSWORD, "groups": {},
        });
        let api = cluster.api()?;
        api.add_directory("office", "example.org", &settings)?;
        api.add_application("plain", &["password"])?;
        api.patch("/api/v1/clients/gateway", &json!({"application": "plain"}))?;
        test(&Office {
            cluster,
            api,
            slapd,
            settings,
        })
    });
}

impl Office<'_> {
    /// [`ACCEPT`], or the reason in the audit.
    fn login(&self, name: &str, typed: &str) -> Result<String> {
        let reply = self.cluster.nodes[0].radclient(name, typed, None)?;
        if reply.code == 2 {
            return Ok(ACCEPT.to_owned());
        }
        let page = self.api.get("/api/v1/audit?last=1&result=rejected")?;
        let reason = page["items"][0]["reason"].as_str();
        Ok(reason.with_context(|| format!("{page}"))?.to_owned())
    }

    fn expect(&self, name: &str, typed: &str, expected: &str) -> Result<()> {
        let result = self.login(name, typed)?;
        ensure!(result == expected, "{name}: {result} instead of {expected}");
        Ok(())
    }

    fn sync(&self) -> Result<Value> {
        self.api.post("/api/v1/directories/office/sync", &json!({}))
    }

    fn require(&self, group: &str) -> Result<()> {
        let change = json!({"required_groups": [group]});
        self.api.patch(GATEWAY, &change).map(drop)
    }

    fn change(&self, more: &Value) -> Result<Value> {
        let mut settings = self.settings.clone();
        for (field, value) in more.as_object().into_iter().flatten() {
            settings[field] = value.clone();
        }
        self.api
            .patch("/api/v1/directories/office", &json!({"settings": settings}))
    }

    fn replace(&self, dn: &str, attribute: &str, value: &str) -> Result<()> {
        self.slapd.modify(&format!(
            "dn: {dn}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}\n"
        ))
    }

    /// The last step of `directory test`.
    fn test(&self, name: &str) -> Result<Value> {
        let login = json!({"user": name, "password": PASSWORD});
        let examined = self.api.post("/api/v1/directories/office/test", &login)?;
        let steps = examined["steps"].as_array().context("no steps")?;
        steps.last().cloned().context("no steps")
    }
}

fn dn(name: &str) -> String {
    format!("uid={name},ou=people,{SUFFIX}")
}

fn group(name: &str, unit: &str, member: &str) -> String {
    format!("dn: cn={name},ou={unit},{SUFFIX}\nobjectClass: groupOfNames\ncn: {name}\nmember: {member}\n\n")
}

#[test]
fn a_login_without_a_password_uses_the_groups_of_the_last_sync_or_reads_them() {
    with_office(|office| {
        let (slapd, api) = (&office.slapd, &office.api);
        slapd.add(&person("alice", ""))?;
        slapd.add(&group("team", "groups", &dn("alice")))?;
        let [team, vpn] = ["team", "vpn"].map(|name| format!("cn={name},ou=groups,{SUFFIX}"));
        slapd.add(&group("vpn", "groups", &team))?;
        office.sync()?;
        let token = json!({"kind": "hotp", "secret_base32": otp::seed_to_base32(&[7; 20])});
        api.add_token("alice@example.org", &token)?;
        api.add_application("code", &["hotp"])?;
        let modes = json!({"one_step": false, "two_step": false, "passcode_only": true});
        api.patch(GATEWAY, &json!({"application": "code", "modes": modes}))?;
        office.require("vpn")?;
        let log_in = |counter| office.login("alice@example.org", &otp::code(&[7; 20], counter));
        ensure!(log_in(0)? == ACCEPT, "the sync has not read a nested group");

        office.replace(&vpn, "member", &dn("reader"))?;
        ensure!(office.sync()?["updated"] == 2);
        ensure!(log_in(1)? == "not_in_groups");

        office.change(&json!({"groups": {"max_age_s": 1}}))?;
        office.replace(&vpn, "member", &team)?;

        wait::until_ok("the groups are read again", limits::COMMAND, || {
            let result = log_in(1)?;
            ensure!(result == ACCEPT, "{result}");
            Ok(())
        })
    });
}

#[test]
fn every_group_counts_beyond_the_size_limit_of_the_server_and_beyond_our_own() {
    with_office(|office| {
        office.slapd.add(&person("alice", ""))?;
        let groups = |numbers: std::ops::Range<u32>| -> String {
            numbers
                .map(|number| group(&format!("g{number:04}"), "groups", &dn("alice")))
                .collect()
        };
        let refuse = |name: &str| {
            let rule = json!({"name": name, "when": {"groups": [name]}, "refuse": true});
            office.api.post("/api/v1/rules?allow_lockout=true", &rule)
        };
        office.slapd.add(&groups(0..600))?;
        office.sync()?;
        let login = json!({"user": "alice@example.org", "client": "gateway"});
        let members = office.api.post("/api/v1/explain", &login)?;
        ensure!(members["groups"].as_array().map(Vec::len) == Some(600), "{members}");
        office.slapd.add(&groups(600..601))?;
        office.require("g0600")?;
        office.expect("alice@example.org", PASSWORD, ACCEPT)?;

        // This account has no size limit. Otherwise slapd would compare each group with all that it has returned, which
        // takes longer than a login may on a busy machine.
        office.change(&json!({"account": SERVICE, "account_password": SERVICE_PASSWORD}))?;
        office.slapd.add(&groups(601..2_060))?;
        office.require("g2058")?;
        refuse("strangers")?;
        office.expect("alice@example.org", PASSWORD, ACCEPT)?;
        refuse("g2059")?;
        office.expect("alice@example.org", PASSWORD, "refused_by_rule")
    });
}

#[test]
fn a_rule_tells_groups_apart_by_entry_and_by_directory() {
    with_office(|office| {
        office.slapd.add(&person("alice", ""))?;
        office.slapd.add(&group("Élèves", "people", &dn("alice")))?;
        office.slapd.add(&group("Élèves", "groups", &dn("reader")))?;
        office.api.add_directory("other", "other.example", &office.settings)?;
        for (required, expected) in [
            ("élèves", ACCEPT),
            ("CN=ÉLÈVES, OU=People, DC=example, DC=org", ACCEPT),
            ("cn=élèves,ou=groups,dc=example,dc=org", "not_in_groups"),
            ("EXAMPLE.ORG\\élèves", ACCEPT),
            ("other.example\\élèves", "not_in_groups"),
        ] {
            office.require(required)?;
            office
                .expect("alice@example.org", PASSWORD, expected)
                .context(required)?;
        }
        Ok(())
    });
}

#[test]
fn every_name_of_an_entry_leads_to_the_same_user() {
    with_office(|office| {
        let (slapd, api) = (&office.slapd, &office.api);
        let names = ["alice.smith@example.org", "Alice@Mail.Example", "alice@example.org"];
        slapd.add(&person("alice", &format!("mail: {}\nmail: {}", names[0], names[1])))?;
        for name in names {
            ensure!(office.test(name)?["outcome"] == "ok", "{name}: {}", office.test(name)?);
            office.expect(name, PASSWORD, ACCEPT)?;
        }
        for name in names {
            ensure!(api.get(&format!("/api/v1/users/{name}"))?["name"] == "alice@example.org");
            let logins = api.get(&format!("/api/v1/audit?user={name}&result=accepted"))?;
            ensure!(logins["items"].as_array().map(Vec::len) == Some(3), "{name}: {logins}");
        }
        api.add_totp("alice@example.org", &[7; 20])?;
        api.add_application("both", &["password", "totp"])?;
        let modes = json!({"one_step": true, "two_step": false, "passcode_only": false});
        api.patch(GATEWAY, &json!({"application": "both", "modes": modes}))?;
        // Five wrong codes lock a user. No name gets more than two.
        for (attempt, name) in (0..5).zip(names.iter().cycle()) {
            let code = otp::wrong_code(&[7; 20], attempt);
            office.expect(name, &format!("{PASSWORD}{code}"), "wrong_code")?;
        }
        for name in names {
            let code = otp::code(&[7; 20], otp::timestep());
            office.expect(name, &format!("{PASSWORD}{code}"), "locked")?;
        }
        Ok(())
    });
}

#[test]
fn no_entry_takes_the_name_of_another() {
    with_office(|office| {
        let (slapd, api) = (&office.slapd, &office.api);
        let other = "other-Passw0rd";
        let impostor = |name: &str, more: &str| slapd.add(&person(name, more).replace(PASSWORD, other));
        impostor("bob@example.org", "")?;
        impostor("bob@partner.example", "")?;
        let addresses = "mail: ceo@example.org\nmail: root@example.org\nmail: shared@mail.example";
        impostor("mallory", addresses)?;
        slapd.add(&person("bob", "mail: shared@mail.example"))?;
        slapd.add(&person("ceo", ""))?;
        api.patch("/api/v1/directories/office", &json!({"is_default": true}))?;
        office.change(&json!({"member_filter": "(!(uid=ceo))"}))?;
        office.expect("bob@partner.example", other, ACCEPT)?;
        let synced = office.sync()?;
        ensure!(
            synced["refused_count"] == 1 && synced["refused"][0][0] == "bob@example.org",
            "{synced}"
        );
        office.expect("bob@example.org", PASSWORD, ACCEPT)?;
        office.expect("bob@partner.example", other, ACCEPT)?;
        for name in [
            "bob@example.org",
            "ceo@example.org",
            "root",
            "EXAMPLE.ORG\\root",
            "shared@mail.example",
        ] {
            ensure!(office.login(name, other)? != ACCEPT, "an impostor logged in as {name}");
        }
        ensure!(office.test("shared@mail.example")?["outcome"] == "failed");
        let disabled = api.ask("POST", "/api/v1/users/root@example.org/disable", None)?;
        ensure!(disabled.status == 404, "a change has found a user by an email address");
        Ok(())
    });
}

#[test]
fn a_reopened_account_logs_in_at_once_and_a_recreated_one_is_named_as_such() {
    with_office(|office| {
        let entry = person("alice", "objectClass: shadowAccount");
        office.slapd.add(&entry)?;
        office.expect("alice@example.org", PASSWORD, ACCEPT)?;
        office.replace(&dn("alice"), "shadowExpire", "1")?;
        ensure!(office.sync()?["gone"] == 1);
        office.expect("alice@example.org", PASSWORD, "disabled_in_directory")?;
        office.replace(&dn("alice"), "shadowExpire", "-1")?;
        office.expect("alice@example.org", PASSWORD, ACCEPT)?;

        office
            .slapd
            .modify(&format!("dn: {}\nchangetype: delete\n", dn("alice")))?;
        office.slapd.add(&entry)?;
        office.expect("alice@example.org", PASSWORD, "replaced_in_directory")?;
        ensure!(office.test("alice")?["outcome"] == "failed");
        ensure!(office.sync()?["gone"] == 0, "the login has not stored the refusal");
        office.expect("alice@example.org", PASSWORD, "replaced_in_directory")
    });
}

#[test]
fn a_user_is_found_in_the_directorys_spelling_and_after_a_rename() {
    with_office(|office| {
        let entry = format!("cn=p1,{SUFFIX}");
        office.slapd.add(&format!(
            "dn: {entry}\nobjectClass: inetOrgPerson\ncn: p1\nsn: p1\nuid:: xLBzbWFpbA==\nuserPassword: {PASSWORD}\n"
        ))?;
        // The first login creates the user.
        for typed in ["İsmail@example.org", "İSMAIL@example.org"] {
            office.expect(typed, PASSWORD, ACCEPT)?;
        }
        office.replace(&entry, "uid", "mia")?;
        ensure!(office.login("İsmail@example.org", PASSWORD)? != ACCEPT);
        let renamed = office.api.get("/api/v1/users/mia@example.org")?;
        ensure!(renamed["disabled_in_directory"].is_null(), "{renamed}");
        Ok(())
    });
}

#[test]
fn a_new_directory_keeps_its_hourly_sync_until_another_schedule_is_chosen() {
    with_office(|office| {
        for (asked, expected) in [
            (json!({}), json!(3_600)),
            (json!({"sync_every_s": 3_600}), json!(3_600)),
            (json!({}), json!(3_600)),
            (json!({"sync_every_s": 0}), Value::Null),
            (json!({"sync_every_s": 3_600}), json!(3_600)),
            (json!({}), Value::Null),
        ] {
            let shown = office.change(&asked)?;
            ensure!(shown["settings"]["sync_every_s"] == expected, "{asked}: {shown}");
        }
        Ok(())
    });
}

#[test]
fn a_challenge_cannot_be_answered_under_the_name_of_another_entry() {
    with_office(|office| {
        let (api, server) = (&office.api, office.cluster.nodes[0].radius);
        office.slapd.add(&person("mallory", "mail: ceo@example.org"))?;
        office.sync()?;
        office.slapd.add(&person("ceo", ""))?;
        api.add_totp("mallory@example.org", &[7; 20])?;
        api.add_application("both", &["password", "totp"])?;
        api.patch(GATEWAY, &json!({"application": "both"}))?;
        let asked = radclient::ask(server, "mallory@example.org", PASSWORD, None)?.context("no answer")?;
        let (state, code) = (asked.attribute("State"), otp::code(&[7; 20], otp::timestep()));
        for (name, expected) in [("ceo@example.org", 3), ("mallory@example.org", 2)] {
            let reply = radclient::ask(server, name, &code, state)?.context("no answer")?;
            ensure!(reply.code == expected, "{name}: {reply:?}");
        }
        Ok(())
    });
}

#[test]
fn an_address_that_two_directories_claim_leads_to_no_one() {
    with_office(|office| {
        office.slapd.add(&person("alice", "mail: alice@mail.example"))?;
        office.expect("alice@mail.example", PASSWORD, ACCEPT)?;
        let mut settings = office.settings.clone();
        settings["member_filter"] = json!("(uid=reader)");
        office.api.add_directory("other", "other.example", &settings)?;
        office.expect("alice@mail.example", PASSWORD, "unknown_user")?;
        office
            .api
            .patch("/api/v1/directories/office", &json!({"aliases": ["mail.example"]}))?;
        office.expect("alice@mail.example", PASSWORD, ACCEPT)
    });
}

#[test]
fn a_preview_does_not_tell_an_admin_whether_a_guessed_password_is_right() {
    with_office(|office| {
        office.slapd.add(&person("alice", ""))?;
        office.sync()?;
        let access = "/api/v1/users/alice@example.org/access?allow_lockout=true";
        office.api.patch(access, &json!({"role": "super_admin"}))?;
        let node = &office.cluster.nodes[0];
        let token = node.json(&["api-token", "create", "guesser", "--role", "admin", "--json"])?;
        let bearer = token["bearer"].as_str().context("no bearer")?;
        let preview = |patch: Value| -> Result<u16> {
            let request = Request::new("PATCH", "/api/v1/directories/office?preview=1").bearer(bearer);
            Ok(Client::of(node)
                .send(&request.json(&json!({"settings_patch": patch})))?
                .status)
        };
        for (patch, expected) in [
            (json!({}), 200),
            (json!({"account_password": "wrong"}), 403),
            (json!({"account_password": PASSWORD}), 403),
        ] {
            let status = preview(patch.clone())?;
            ensure!(status == expected, "{patch}: {status}");
        }
        Ok(())
    });
}

#[test]
fn a_new_member_of_the_chosen_group_is_invited_after_a_synchronisation() {
    with_office(|office| {
        let (node, mail) = (&office.cluster.nodes[0], quorate_gateways::mail_server(&[], None));
        office.api.add_mail_gateway(mail.port("port"))?;
        node.cli("portal create register --url https://register.example.org")?;
        node.cli("directory set office --invite-new-users --invited-group sales")?;
        office.sync()?;
        for name in ["nina", "tom"] {
            office.slapd.add(&person(name, ""))?;
        }
        office.slapd.add(&group("sales", "groups", &dn("nina")))?;
        office.sync()?;
        let email = wait::until("the invitation", limits::READY, || mail.recorded().pop())?;
        let greets = email["content"].to_string().contains("Guten Tag nina of Example,");
        ensure!(email["to"][0] == "nina@example.org" && greets, "{email}");
        ensure!(
            node.cli("audit list --user nina@example.org --json")?
                .contains("invite_new_user")
        );
        ensure!(!node.cli("invitation list")?.contains("tom"));

        let refused = office
            .change(&json!({"groups": null}))
            .err()
            .context("no one would be invited")?;
        ensure!(format!("{refused:#}").contains("invited_groups"), "{refused:#}");
        Ok(())
    });
}
