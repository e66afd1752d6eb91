//! Active Directory accepts the previous password for an hour after a change. Samba runs with that default here.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, otp, radclient, with_cluster};
use quorate_directories::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, Authority, DOMAIN, DOMAIN_DN, PASSWORD, Samba, account,
};
use serde_json::json;

const NEW: &str = "another-Passw0rd";
const THIRD: &str = "third-Passw0rd";

/// The reply to a password: a challenge for the code, a reject, or none.
const RIGHT: Option<u8> = Some(11);
const WRONG: Option<u8> = Some(3);
const SILENCE: Option<u8> = None;

#[test]
fn the_previous_password_is_refused_on_every_node_and_never_remembered() {
    with_cluster(3, |cluster| {
        let mut samba = connect(cluster, &["reset", "own", "elsewhere", "twice"])?;
        let api = cluster.api()?;
        for name in ["reset", "twice"] {
            let path = format!("/api/v1/users/{name}@{DOMAIN}/password");
            api.put(&path, &json!({"password": NEW}))?;
        }
        let change = json!({"old_password": PASSWORD, "new_password": NEW});
        api.post(&format!("/api/v1/users/own@{DOMAIN}/own-password"), &change)?;
        cluster.converged()?;
        for node in 0..3 {
            for name in ["reset", "own"] {
                expect(cluster, node, name, NEW, RIGHT)?;
                expect(cluster, node, name, PASSWORD, WRONG)?;
            }
        }

        // A later change in the directory itself is not held against Quorate's password.
        samba.set_password("twice", THIRD)?;
        expect(cluster, 1, "twice", THIRD, RIGHT)?;

        // After a change that Quorate did not make, it cannot tell the two passwords apart.
        samba.set_password("elsewhere", NEW)?;
        expect(cluster, 1, "elsewhere", NEW, RIGHT)?;
        expect(cluster, 1, "elsewhere", PASSWORD, RIGHT)?;

        cluster.converged()?;
        samba.kill();
        expect(cluster, 2, "reset", NEW, RIGHT)?;
        expect(cluster, 2, "reset", PASSWORD, WRONG)?;
        expect(cluster, 2, "elsewhere", PASSWORD, SILENCE)
    });
}

/// Creates users with a token and an old password, which is remembered.
fn connect(cluster: &Cluster, names: &[&str]) -> Result<Samba> {
    let authority = Authority::new("Example CA")?;
    let samba = Samba::start(&authority.certify(&["127.0.0.1"])?)?;
    for name in names {
        samba.add(&account(name, PASSWORD, "userAccountControl: 66048\n"))?;
        samba.age_password(name)?;
    }
    let settings = json!({
        "kind": "active_directory", "controllers": [format!("ldaps://{}", samba.tls_address()?)], "base": DOMAIN_DN,
        "account": ADMINISTRATOR, "account_password": ADMINISTRATOR_PASSWORD, "ca_pem": authority.pem,
        "reset_passwords": true, "change_passwords": true,
    });
    let api = cluster.api()?;
    let directory = json!({"name": "domain", "domain": DOMAIN, "remember_passwords_h": 8, "settings": settings});
    api.post("/api/v1/directories", &directory)?;
    api.post("/api/v1/directories/domain/sync", &json!({}))?;
    for name in names {
        let token = json!({"secret_base32": otp::seed_to_base32(&[9; 20])});
        api.post(&format!("/api/v1/users/{name}@{DOMAIN}/tokens"), &token)?;
        cluster.converged()?;
        expect(cluster, 0, name, PASSWORD, RIGHT)?;
    }
    Ok(samba)
}

fn expect(cluster: &Cluster, node: usize, name: &str, password: &str, code: Option<u8>) -> Result<()> {
    let asked = radclient::ask(cluster.nodes[node].radius, &format!("{name}@{DOMAIN}"), password, None);
    let reply = asked.with_context(|| format!("{name} with {password}"))?;
    ensure!(
        reply.as_ref().map(|reply| reply.code) == code,
        "{name} with {password} at n{}: {reply:?}",
        node + 1
    );
    Ok(())
}
