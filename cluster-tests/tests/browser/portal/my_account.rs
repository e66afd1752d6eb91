//! A user's own page: devices, trusted browsers, last logins.

use anyhow::{Result, ensure};
use cluster_tests::{limits, users::PASSWORD, wait};

use super::enrol::{accepts, code, confirm, key};
use super::{Portal, play, play_on_three_nodes};
use crate::sign_in::{answer, enter};

#[test]
fn devices_and_trusted_browsers() {
    play(devices);
}

#[test]
fn this_was_not_me() {
    play_on_three_nodes(not_me);
}

fn devices(portal: &mut Portal) -> Result<()> {
    let mut person = portal.person("nadia")?;
    portal.enter_as_newcomer("nadia")?;
    portal.click("Trust this browser")?;
    answer(portal, "Code", &person.code())?;
    portal.click("Authenticator app")?;
    portal.see("You need this method to sign in")?;
    portal.open("/enrol")?;
    portal.click("Authenticator app")?;
    let seed = key(portal)?;
    confirm(portal, &code(&seed, 0))?;
    portal.click("Go to my account")?;
    portal.click("Authenticator app 2")?;
    portal.look("my-factor")?;
    portal.fill("Name", " ")?;
    portal.click("Rename")?;
    portal.see("Use a short name")?;
    portal.fill("Name", "Tablet <home>")?;
    portal.click("Rename")?;
    portal.see("you need only your password")?;
    portal.look("my-account")?;
    portal.click("Revoke")?;
    portal.see("No trusted browsers")?;
    portal.click("Tablet <home>")?;
    portal.click_and_confirm("Remove")?;
    portal.see("The sign-in method was removed")?;
    ensure!(!accepts(portal, "nadia", &code(&seed, 1))? && accepts(portal, "nadia", &person.code())?);
    Ok(())
}

fn not_me(portal: &mut Portal) -> Result<()> {
    let (mut person, intruder) = (portal.person("oskar")?, portal.other_browser()?);
    intruder.open("/")?;
    enter(&intruder, "oskar", PASSWORD)?;
    intruder.click("Trust this browser")?;
    answer(&intruder, "Code", &person.code())?;
    intruder.see("Recent sign-ins")?;
    portal.enter(&mut person)?;
    portal.kill_a_node()?;
    portal.click_and_confirm("This was not me")?;
    portal.see("Your helpdesk has been notified")?;
    portal.look("my-not-me")?;
    intruder.reload()?;
    enter(&intruder, "oskar", PASSWORD)?;
    intruder.see("Trust this browser")?;
    intruder.finish()?;
    wait::until_true("the alert", limits::PAGE, || {
        Ok(portal.cluster.has_logged("oskar reported a login by someone else"))
    })?;
    portal.open_at(portal.cluster.leader()?, "/sign-in")?;
    portal.sign_in("helpdesk")?;
    portal.see("User reported a login as not theirs")?;
    portal.inspect("home-not-me")?;
    portal.click("oskar")?;
    portal.click("Show the login")?;
    portal.see("register")
}
