//! Resets that are written to OpenLDAP and to Samba's Active Directory, for people whom the cluster has never seen.

use anyhow::{Result, ensure};
use quorate_directories::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, Authority, DOMAIN, DOMAIN_DN, PASSWORD, PASSWORD_ADMINISTRATOR,
    SERVICE_PASSWORD, SUFFIX, Samba, Slapd, account, person,
};
use serde_json::json;

use super::reset::{DONE, NEW, answer, ask, audited, offer, pin_from};
use super::{Portal, play_on_three_nodes};

mod root {
    use super::*;

    #[test]
    fn in_directories_with_rules_of_their_own() {
        play_on_three_nodes(directories);
    }
}

const LONG: &str = "Seven otters, 2 canoes and a very long paddle";

fn directories(portal: &mut Portal) -> Result<()> {
    let (ldap, _ad) = connect(portal)?;
    offer(
        portal,
        "reset-ldap",
        &["--directory", "reset-ldap", "--directory", "reset-ad"],
    )?;

    // Both have a ronja. The first directory's is meant, and has had this password before.
    prove(portal, "ronja", "ronja@example.org", PASSWORD)?;
    portal.see("this password was used before")?;
    portal.look("reset-directory-refuses")?;
    portal.kill_a_node()?;
    answer(portal, "New password", NEW)?;
    portal.see(DONE)?;
    signs_in(portal, "ronja@ldap.reset.test", NEW)?;

    prove(portal, "radek", "radek@ad.example", NEW)?;
    portal.see("Your organisation has additional rules")?;
    answer(portal, "New password", LONG)?;
    portal.see(DONE)?;
    signs_in(portal, "radek@quorate.test", LONG)?;
    portal.open("/")?;
    crate::sign_in::enter(portal, "radek@quorate.test", PASSWORD)?;
    ensure!(portal.path()? != "/enrol", "the previous password still signs in");
    audited(portal, "directory_password_refused", "radek")?;

    // The page does not wait for a directory, and her namesake in the next one gets no PIN.
    ldap.pause()?;
    ask(portal, "ronja")?;
    portal.see("Enter your PIN")?;
    drop(ldap);
    audited(portal, "reset_no_directory", "ronja")?;
    ensure!(portal.inbox.all("ronja@ad.example")?.is_empty());
    for directory in ["reset-ldap", "reset-ad"] {
        portal.quorate(&["directory", "disable", directory])?;
    }
    Ok(())
}

/// Takes someone without a factor through both codes.
fn prove(portal: &Portal, name: &str, address: &str, password: &str) -> Result<()> {
    ask(portal, name)?;
    pin_from(portal, address)?;
    answer(portal, "New password", password)?;
    portal.see("Enter the second code")?;
    portal.look("reset-second-code")?;
    portal.fill("Code", &portal.inbox.next(address)?.code()?)
}

fn signs_in(portal: &Portal, user: &str, password: &str) -> Result<()> {
    portal.click("Sign in")?;
    crate::sign_in::enter(portal, user, password)?;
    ensure!(
        portal.path()? == "/enrol",
        "the directory does not have the new password"
    );
    portal.forget_cookies()
}

fn connect(portal: &Portal) -> Result<(Slapd, Samba)> {
    let authority = Authority::new("Example CA")?;
    let certified = authority.certify(&["127.0.0.1"])?;
    let (ldap, ad) = (Slapd::start(&certified)?, Samba::start(&certified)?);
    ldap.add(&person("ronja", ""))?;
    for name in ["ronja", "radek"] {
        ad.add(&account(name, PASSWORD, &format!("mail: {name}@ad.example\n")))?;
    }
    let longer = "changetype: modify\nreplace: minPwdLength\nminPwdLength: 30\n";
    ad.modify(&format!("dn: {DOMAIN_DN}\n{longer}"))?;

    // With `pwdMustChange`, OpenLDAP demands another change of each password that this account sets.
    let of_ldap = json!({"kind": "ldap", "base": SUFFIX,
        "account": PASSWORD_ADMINISTRATOR, "account_password": SERVICE_PASSWORD});
    let of_ad = json!({"kind": "active_directory", "base": DOMAIN_DN,
        "account": ADMINISTRATOR, "account_password": ADMINISTRATOR_PASSWORD});
    for (name, domain, address, mut settings) in [
        ("reset-ldap", "ldap.reset.test", ldap.tls_address(), of_ldap),
        ("reset-ad", DOMAIN, ad.tls_address()?, of_ad),
    ] {
        settings["controllers"] = json!([format!("ldaps://{address}")]);
        settings["ca_pem"] = json!(authority.pem);
        let api = portal.api()?;
        api.add_directory(name, domain, &settings)?;
        let profile = json!({"name": "early", "directories": [name]});
        let refused = api.ask("POST", "/api/v1/reset-profiles", Some(&profile))?.body;
        ensure!(
            refused.to_string().contains("does not allow password resets"),
            "{refused}"
        );
        settings["reset_passwords"] = json!(true);
        api.patch(&format!("/api/v1/directories/{name}"), &json!({"settings": settings}))?;
    }
    Ok((ldap, ad))
}
