//! Single sign-on between web applications.

use anyhow::{Result, ensure};
use cluster_tests::{Expect, users::PASSWORD};
use serde_json::json;

use super::wiki::{Proxy, Wiki};
use super::{arrives, only_a_password};
use crate::portal::Portal;
use crate::sign_in::{answer, enter};

pub fn only_what_is_missing(portal: &mut Portal) -> Result<()> {
    let with_code = || json!({"factors": [["password"], ["code"]]});
    let news = Wiki::behind(Proxy::Nginx, portal, "sso-news", only_a_password())?;
    let pay = Wiki::behind(Proxy::Nginx, portal, "sso-pay", with_code())?;
    let files = Wiki::behind(Proxy::Nginx, portal, "sso-files", with_code())?;
    let mut user = portal.person("sana.oda")?;
    portal.open(&news.url)?;
    enter(portal, "sana.oda", PASSWORD)?;
    arrives(portal, "sana.oda")?;

    portal.open(&pay.url)?;
    answer(portal, "Code", &user.wrong_code(1))?;
    portal.see("The code was not accepted")?;
    portal.look("sso-wrong-code")?;
    portal.kill_a_node()?;
    answer(portal, "Code", &user.code())?;
    arrives(portal, "sana.oda")?;

    let apps = format!("{}/apps", portal.url);
    portal.cli("client change sso-files --single-sign-on false")?;
    portal.open(&files.url)?;
    portal.see("User name")?;
    portal.cli("client change sso-files --single-sign-on true --required-group board --allow-lockout")?;
    portal.open(&files.url)?;
    portal.see("You cannot sign in to this app")?;
    portal.open(&apps)?;
    portal.see("sso-pay")?;
    portal.lacks("sso-files")?;
    portal.cli("user change sana.oda --group board")?;
    portal.open(&apps)?;
    portal.look("sso-apps")?;
    portal.click("sso-files")?;
    arrives(portal, "sana.oda")?;
    portal
        .cli("audit list --method single_sign_on --result accepted --user sana.oda")?
        .must_have(["sso-pay", "sso-files"])?;

    // Self-service asks for everything again.
    portal.open(&portal.url)?;
    portal.see("User name")?;

    portal.open(&pay.at("/.quorate/sign-out"))?;
    portal.look("sso-sign-out")?;
    portal.click("Sign out")?;
    portal.see("You are signed out")?;
    portal.open(&news.url)?;
    portal.see("User name")
}

pub fn sessions(portal: &mut Portal) -> Result<()> {
    // Staff need two factors, so the role is refused as a lockout once the clients below exist.
    portal.user("helpdesk")?;
    let chat = Wiki::behind(Proxy::Nginx, portal, "sso-chat", only_a_password())?;
    let safe = Wiki::behind(Proxy::Nginx, portal, "sso-safe", only_a_password())?;
    portal.cli("application change sso-safe --manager-approves true --allow-lockout")?;
    let mut user = portal.person("sven.ek")?;
    // It fails unless the previous session has ended, because there is no form then.
    let sign_in = || {
        portal.open(&chat.url)?;
        enter(portal, "sven.ek", PASSWORD)?;
        arrives(portal, "sven.ek")
    };
    sign_in()?;
    portal.open(&safe.url)?;
    portal.look("sso-approval")?;
    portal.click("Continue")?;
    portal.see("No one is available to approve")?;
    portal
        .cli("user sessions sven.ek")?
        .must_have(["yes  sso-chat  198.18."])?;
    portal.cli("user sign-out sven.ek")?;

    sign_in()?;
    portal.enter(&mut user)?;
    portal.see("My apps")?;
    portal.look("sso-my-account")?;
    portal.click_in("sso-chat", "End session")?;
    portal.see("The session was ended")?;

    sign_in()?;
    portal.open(&format!("{}/apps", portal.url))?;
    portal.click("Sign out")?;
    portal.see("You are signed out")?;

    sign_in()?;
    portal.open_at(0, "/sign-in")?;
    portal.open_as("helpdesk", "/people/sven.ek")?;
    portal.inspect("sso-user")?;
    portal.click_in("sso-chat", "End session")?;
    portal.click("Yes, continue")?;
    portal.see("The session was ended")?;
    let left = portal.api()?.get("/api/v1/users/sven.ek/sessions")?;
    ensure!(left["items"] == json!([]), "{left}");
    Ok(())
}
